package io.github.rollcall.check.internal;

import io.github.rollcall.tool.Log;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;

/** The terminal on which a report is shown. */
@NullMarked
public record Terminal(int columns, boolean hasColor) {
    private static final int DEFAULT_COLUMNS = 80;
    private static final int FEWEST_COLUMNS = 30;

    /** Java cannot tell whether stdout alone is a terminal, or how wide it is. */
    private static final String QUERY = "test -t 1 || exit 1; exec 3<&1; stty size <&3 >&2; exit 0";

    /** Returns the terminal, or empty if stdout is a pipe or a file. */
    static Optional<Terminal> ofStdout() {
        return ofStdout(System.getenv());
    }

    /** Does the same with these variables. */
    public static Optional<Terminal> ofStdout(Map<String, String> environment) {
        try {
            Process shell = new ProcessBuilder("/bin/sh", "-c", QUERY)
                    .redirectOutput(ProcessBuilder.Redirect.INHERIT)
                    .start();
            String size = new String(shell.getErrorStream().readAllBytes(), StandardCharsets.UTF_8);
            return shell.onExit().join().exitValue() == 0 ? Optional.of(of(size, environment)) : Optional.empty();
        } catch (IOException e) {
            Log.of("check").trace(e);
            return Optional.empty();
        }
    }

    /**
     * Describes a terminal.
     *
     * @param size the output of {@code stty size}. A serial console reports 0 columns.
     */
    static Terminal of(String size, Map<String, String> environment) {
        int columns = Stream.of(
                        environment.getOrDefault("COLUMNS", ""), size.strip().replaceFirst("^\\d+ ", ""))
                .filter(text -> text.matches("[1-9]\\d{0,3}"))
                .map(Integer::parseInt)
                .findFirst()
                .orElse(DEFAULT_COLUMNS);
        boolean hasColor =
                environment.getOrDefault("NO_COLOR", "").isEmpty() && !"dumb".equals(environment.get("TERM"));
        return new Terminal(Math.max(FEWEST_COLUMNS, columns), hasColor);
    }
}
