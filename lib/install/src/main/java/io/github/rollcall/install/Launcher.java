package io.github.rollcall.install;

import java.io.IOException;
import java.nio.file.Path;
import java.util.Map;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;

/** Writes the command of a {@link ToolFolder}: a shell script that replaces itself with the JVM. */
@NullMarked
final class Launcher {
    /** The launcher passes these options through {@code fit_heap}, so that the user's heap sizes take precedence. */
    private static final Predicate<String> HEAP_SIZE =
            Pattern.compile("-Xm[snx]\\w+").asMatchPredicate();

    private Launcher() {}

    /** How a command finds its folder. */
    enum Location {
        /** The command contains the folder's path, so the command can be copied elsewhere. */
        FIXED,
        /** The command uses its own path, so the folder can be moved. */
        MOVABLE
    }

    /**
     * Writes the command into the folder {@code bin} of a tool's folder.
     *
     * @param note a comment for people who read the script
     */
    static void write(Path root, String tool, String note, Location location, JavaCommand command) throws IOException {
        Path lib = root.resolve("lib");
        Path file = root.resolve("bin").resolve(tool);
        String self = switch (location) {
            case FIXED -> quoted(file.toString());
            // The PATH of a crontab often lacks the system's folders.
            case MOVABLE -> "$(PATH=/usr/bin:/bin:$PATH; readlink -f \"$0\")";
        };
        String jars = command.jars().stream()
                .map(jar -> "$here/" + lib.relativize(jar))
                .collect(Collectors.joining(":"));
        // The JVM's own log would go to stdout, for example if the class archive no longer fits.
        String options = Stream.concat(Stream.of("-Xlog:disable", "-Drollcall.exact=true"), command.options().stream())
                .filter(HEAP_SIZE.negate())
                .map(option -> below(lib, option))
                .collect(Collectors.joining(" "));
        Map<String, String> values = Map.of(
                "@NOTE@",
                note.replace('\n', ' '),
                "@TOOL@",
                tool,
                "# @FUNCTIONS@",
                Folders.resource("caller-environment.sh").strip(),
                "@SELF@",
                self,
                "@JARS@",
                jars,
                "@OPTIONS@",
                options,
                "@HEAP@",
                command.options().stream().filter(HEAP_SIZE).collect(Collectors.joining(" ")),
                "@MAIN@",
                quoted(command.mainClass()));
        Folders.write(file, Templates.fill("launcher.sh", values));
    }

    /** Quotes a word for a shell, and replaces the folder in it with {@code $here}. */
    private static String below(Path here, String word) {
        return word.contains(here + "/") ? "\"" + word.replace(here + "/", "$here/") + "\"" : quoted(word);
    }

    /** Quotes a word for a shell if necessary. */
    static String quoted(String word) {
        return word.matches("[\\w@%+=:,./-]+") ? word : "'" + word.replace("'", "'\\''") + "'";
    }
}
