package io.github.rollcall.tiers;

import io.github.rollcall.harness.ToolRunner;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.util.Set;
import java.util.stream.Collectors;
import org.junit.platform.engine.support.descriptor.MethodSource;

/**
 * The end-to-end tests that {@code tests/run} runs in addition to the quick tests.
 *
 * @param entries the test methods, each as {@code SimpleClassName#method}
 */
record CoreList(Set<String> entries) {
    static final String FILE = "tests/core.txt";

    static CoreList read() {
        try {
            return new CoreList(Files.readAllLines(ToolRunner.root().resolve(FILE)).stream()
                    .map(String::strip)
                    .filter(line -> !line.isEmpty() && !line.startsWith("#"))
                    .collect(Collectors.toUnmodifiableSet()));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    static String entryOf(MethodSource test) {
        return test.getJavaClass().getSimpleName() + "#" + test.getMethodName();
    }

    boolean contains(MethodSource test) {
        return entries.contains(entryOf(test));
    }
}
