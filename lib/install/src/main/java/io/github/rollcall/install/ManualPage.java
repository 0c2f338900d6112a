package io.github.rollcall.install;

import io.github.rollcall.tool.ExitCode;
import io.github.rollcall.tool.RollcallException;
import io.github.rollcall.tool.Tool;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.stream.Collectors;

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
        Program.run(command.line("picocli.AutoComplete", "-f", "-n", tool, "-o", completion, command.mainClass()));
        Folders.write(root.resolve("share/man/man1").resolve(tool + ".1"), roff(tool, help));
    }

    private static String roff(String tool, String help) {
        String header = help.split("\\s*Usage:")[0].replace('\n', ' ');
        String page = ".TH %s 1 \"\" \"Rollcall %s\"\n.SH NAME\n%s \\- %s\n.SH DESCRIPTION\n.nf\n"
                .formatted(tool.toUpperCase(Locale.ROOT), Tool.version(), escaped(tool), escaped(header));
        return help.lines().map(ManualPage::escaped).collect(Collectors.joining("\n", page, "\n.fi\n"));
    }

    private static String escaped(String line) {
        String text = line.replace("\\", "\\e").replace("-", "\\-");
        return text.startsWith(".") || text.startsWith("'") ? "\\&" + text : text;
    }
}
