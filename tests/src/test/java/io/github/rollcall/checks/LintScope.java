package io.github.rollcall.checks;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Properties;
import java.util.Set;
import org.jspecify.annotations.NullMarked;

/** The files that a run lints. {@code tests/lint/scope.sh} chooses them. A run without {@code tests/run} lints every file. */
@NullMarked
interface LintScope {
    /** Returns those of the files that are in the scope. Paths are relative to the root. */
    List<String> select(List<String> files) throws IOException;

    /** Returns the scope that the system properties of a run specify. */
    static LintScope of(Properties properties) {
        String list = properties.getProperty("rollcall.lint.only");
        if (list == null) {
            return files -> files;
        }
        return files -> {
            Set<String> changed = Set.copyOf(Files.readAllLines(Path.of(list)));
            return files.stream().filter(changed::contains).toList();
        };
    }
}
