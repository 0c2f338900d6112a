package io.github.rollcall.install;

import io.github.rollcall.tool.ExitCode;
import io.github.rollcall.tool.RollcallException;
import io.github.rollcall.tool.Tool;
import java.io.IOException;
import java.net.URI;
import java.net.URL;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** A tool's manual page, from what {@code --help} prints, and completion for bash. */
final class ManualPage {
    private ManualPage() {}

    /**
     * Writes both into the folder {@code share} of a {@link ToolFolder}. For that its command is started: one that does not start
     * must not replace one that does.
     *
     * @throws RollcallException with {@link ExitCode#SOFTWARE} where it does not start
     */
    static void write(JavaCommand command, String tool, Path root) throws IOException, InterruptedException {
        Path launcher = root.resolve("bin").resolve(tool);
        String help;
        try {
            help = Program.run(List.of(launcher.toString(), "--help"));
        } catch (IOException e) {
            // Nothing is executable on a disk that is mounted noexec.
            int exit = Files.isExecutable(launcher) ? ExitCode.SOFTWARE : ExitCode.CONFIG;
            throw RollcallException.of(exit, tool + " does not start, so it was not installed", e);
        }
        String completion = Folders.make(root.resolve("share/bash-completion/completions")) + "/" + tool;
        String subcommands = describe(command, tool, completion);
        Folders.write(root.resolve("share/man/man1").resolve(tool + ".1"), roff(tool, help) + subcommands);
    }

    /** Writes the completion, and returns one section of the manual page for each subcommand. */
    static String describe(JavaCommand command, String tool, String completion)
            throws IOException, InterruptedException {
        URL own = CommandDescriber.class.getProtectionDomain().getCodeSource().getLocation();
        List<Path> jars = new ArrayList<>(command.jars());
        jars.add(Path.of(URI.create(own.toString())));
        String output = Program.run(new JavaCommand(command.home(), command.options(), jars, command.mainClass())
                .line(CommandDescriber.class.getName(), tool, command.mainClass(), completion));
        return Stream.of(output.split(CommandDescriber.SEPARATOR))
                .skip(1)
                .map(part -> part.split("\n", 2))
                .map(part -> section(tool + " " + part[0], part[1]))
                .collect(Collectors.joining());
    }

    private static String roff(String tool, String help) {
        String header = help.split("\\s*Usage:")[0].replace('\n', ' ');
        String page = ".TH %s 1 \"\" \"Rollcall %s\"\n.SH NAME\n%s \\- %s\n"
                .formatted(tool.toUpperCase(Locale.ROOT), Tool.version(), escaped(tool), escaped(header));
        return page + section("description", help);
    }

    private static String section(String title, String help) {
        String heading = ".SH " + escaped(title.toUpperCase(Locale.ROOT)) + "\n.nf\n";
        return help.lines().map(ManualPage::escaped).collect(Collectors.joining("\n", heading, "\n.fi\n"));
    }

    private static String escaped(String line) {
        String text = line.replace("\\", "\\e").replace("-", "\\-");
        return text.startsWith(".") || text.startsWith("'") ? "\\&" + text : text;
    }
}
