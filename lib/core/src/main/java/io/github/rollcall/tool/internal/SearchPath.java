package io.github.rollcall.tool.internal;

import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;

/**
 * Looks up programs as execvp(3) does, for a run and for its check.
 *
 * @param value the value of PATH
 */
@NullMarked
public record SearchPath(String value) {
    public static SearchPath of(Map<String, String> variables) {
        return new SearchPath(variables.getOrDefault("PATH", "/bin:/usr/bin"));
    }

    /**
     * Returns the existing files that a name can mean, in the order of the search.
     *
     * @throws InvalidPathException if the name or the path is not valid in this locale
     */
    public List<Path> candidates(String name) {
        Stream<String> folders = name.contains("/") ? Stream.of("") : Stream.of(value.split(":", -1));
        return folders.map(folder -> Path.of(folder, name))
                .filter(Files::exists)
                .toList();
    }

    /** Returns true if a name leads to an executable file. */
    public boolean hasProgram(String name) {
        try {
            return candidates(name).stream().anyMatch(SearchPath::isExecutable);
        } catch (InvalidPathException e) {
            return false;
        }
    }

    /** Returns true if a name is known to lead to no executable file. Java cannot look into a folder that the locale cannot name. */
    public boolean lacksProgram(String name) {
        try {
            return candidates(name).stream().noneMatch(SearchPath::isExecutable);
        } catch (InvalidPathException e) {
            return false;
        }
    }

    public static boolean isExecutable(Path file) {
        return Files.isRegularFile(file) && Files.isExecutable(file);
    }
}
