package io.github.rollcall.script;

import io.github.rollcall.maintenance.cordon.ScriptLife;
import io.github.rollcall.script.internal.shell.InteractiveShell;
import io.github.rollcall.script.internal.shell.ScriptRun;
import io.github.rollcall.tool.ExitCode;
import io.github.rollcall.tool.RollcallException;
import io.github.rollcall.tool.TextFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.NullMarked;

/** The command {@code shell}, which is JShell with {@link Rollcall} imported and opened in the variable {@code rc}. */
@NullMarked
public final class ScriptShell {
    private static final Path STANDARD_INPUT = Path.of("/proc/self/fd/0");

    private ScriptShell() {}

    /**
     * Runs a script, or prompts for input. Without a file, standard input is read as a script unless it is a terminal.
     *
     * @param words the script's file and its arguments, or an empty list
     * @return the code that was given to {@code /exit}, or 0
     * @throws Exception a {@link RollcallException} if the script fails, or another exception if JShell cannot start
     */
    public static int run(List<String> words) throws Exception {
        if (!words.isEmpty()) {
            Path file = Path.of(words.get(0));
            if (words.get(0).endsWith(".java")) {
                // JShell would declare the class, and exit with 0 without calling its main method.
                throw new RollcallException(
                        ExitCode.USAGE, file + " is not a JShell script; run it with jbang, without the word shell");
            }
            String script = read(file);
            return runScript(words.get(0), script, words.subList(1, words.size()));
        }
        if (isInputATerminal()) {
            return InteractiveShell.run();
        }
        String script = TextFiles.text("standard input", System.in.readAllBytes());
        return runScript("standard input", script, List.of());
    }

    private static int runScript(String name, String script, List<String> arguments) {
        try (ScriptLife life = ScriptLife.begin()) {
            int code = ScriptRun.run(name, script, arguments);
            life.finish();
            return code;
        }
    }

    private static String read(Path file) {
        try {
            return TextFiles.read(file);
        } catch (IOException e) {
            throw RollcallException.of(ExitCode.CONFIG, "cannot read the script", e);
        }
    }

    /** {@link System#console} is only the fallback, because it depends on standard output and on some JDKs is never null. */
    @SuppressWarnings("SystemConsoleNull")
    private static boolean isInputATerminal() {
        try {
            return Files.readSymbolicLink(STANDARD_INPUT).toString().matches("/dev/(pts/|tty|console).*");
        } catch (IOException withoutProc) {
            return System.console() != null;
        }
    }
}
