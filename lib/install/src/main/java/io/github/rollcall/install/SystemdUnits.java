package io.github.rollcall.install;

import io.github.rollcall.tool.ExitCode;
import io.github.rollcall.tool.Printable;
import io.github.rollcall.tool.RollcallException;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.NullMarked;

/** The systemd units of the tools, which start the installed commands. */
@NullMarked
final class SystemdUnits {
    /** The folder in which the units' templates expect the commands. */
    static final Path BIN = Path.of("/usr/local/bin");

    private static final Map<String, List<String>> OF_TOOLS = Map.of(
            "clustercron", List.of("clustercron@.timer", "clustercron@.service"),
            "elb-presence", List.of("elb-presence@.service", "server-with-presence.service"),
            "etcd-presence", List.of("etcd-presence.service"),
            "lbmanager", List.of("lbmanager.service", "lbmanager-announce@.service"),
            "etcd-aws-cluster", List.of("etcd-in-group.service", "etcd-leave.service", "etcd-watch.service"));
    private static final String NOTE =
            "# The next installation replaces this file. Use 'systemctl edit' to change the unit.\n";

    /** The folders from which systemd loads units, relative to the root of a system. Longer paths come first. */
    private static final List<String> UNIT_FOLDERS = List.of(
            "usr/local/lib/systemd/system", "usr/lib/systemd/system", "etc/systemd/system", "lib/systemd/system");

    private SystemdUnits() {}

    /** Returns the root of the system or the bundle that a folder of units belongs to, if systemd loads units from such a folder. */
    static Optional<Path> rootOf(Path unitFolder) {
        Path folder = unitFolder.toAbsolutePath().normalize();
        return UNIT_FOLDERS.stream()
                .map(Path::of)
                .filter(folder::endsWith)
                .findFirst()
                .map(known -> folder.resolve("../".repeat(known.getNameCount())).normalize());
    }

    /** Returns the file names of a tool's units. */
    static List<String> of(String tool) {
        return OF_TOOLS.getOrDefault(tool, List.of());
    }

    /**
     * Checks that systemd can start commands from a folder.
     *
     * @throws RollcallException with {@link ExitCode#USAGE} if the path has a character that systemd rejects even when quoted
     */
    static void requireUsable(Path bin) {
        if (bin.toString().chars().anyMatch(c -> c == '"' || c == '\'' || c == '\\' || Character.isISOControl(c))) {
            throw new RollcallException(
                    ExitCode.USAGE,
                    "--to is " + Printable.quote(bin.toString())
                            + ": systemd cannot start a command whose path has quotes, backslashes or control characters");
        }
    }

    /**
     * Writes a tool's units so that every user can read them.
     *
     * @param bin the folder of the command that the units start
     * @param scripts {@link UnitScripts#LOCAL} or {@link UnitScripts#PACKAGED}
     */
    static void write(String tool, Path folder, Path bin, Path scripts) throws IOException {
        // In a template, the command is either the program of an Exec line or a word in a single-quoted shell script.
        Pattern uses =
                Pattern.compile("(=[-+!:]*)?" + Pattern.quote(BIN.resolve(tool).toString()));
        String command = bin.resolve(tool).toString();
        for (String name : of(tool)) {
            String template = Folders.resource("systemd/" + name).replace(UnitScripts.LOCAL + "/", scripts + "/");
            String unit = uses.matcher(template)
                    .replaceAll(use -> Matcher.quoteReplacement(
                            use.group(1) != null ? use.group(1) + asProgram(command) : inShellScript(command)));
            Folders.write(folder.resolve(name), NOTE + unit);
        }
    }

    /** In the path of a program, systemd expands specifiers but not variables. */
    private static String asProgram(String path) {
        return isPlain(path) ? path : '"' + path.replace("%", "%%") + '"';
    }

    /** The path is escaped first for the shell's double quotes and then for systemd. */
    private static String inShellScript(String path) {
        String forShell = path.replace("$", "\\$").replace("`", "\\`");
        return isPlain(path)
                ? path
                : '"' + forShell.replace("\\", "\\\\").replace("$", "$$").replace("%", "%%") + '"';
    }

    private static boolean isPlain(String path) {
        return path.matches("[\\w+:,./-]+");
    }
}
