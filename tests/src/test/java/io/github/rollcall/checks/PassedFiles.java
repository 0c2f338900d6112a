package io.github.rollcall.checks;

import io.github.rollcall.harness.Tier;
import io.github.rollcall.harness.ToolRunner;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.UUID;

/** Remembers which files passed a check, so that {@code tests/run --quick} checks only those that changed afterwards. */
final class PassedFiles {
    /** A check that throws if it has a finding. */
    interface Check {
        void run(List<String> files) throws IOException;
    }

    private PassedFiles() {}

    /** The other tiers do not use earlier results, because a change in one file can cause a finding in another. */
    static void check(String name, List<String> files, Check check) throws IOException {
        Path record = ToolRunner.root().resolve("tests/target/passed-" + name + ".txt");
        Set<String> passed = Tier.current() == Tier.QUICK && Files.exists(record)
                ? Set.copyOf(Files.readAllLines(record))
                : Set.of();
        List<String> versions = new ArrayList<>();
        List<String> changed = new ArrayList<>();
        for (String file : files) {
            String version =
                    UUID.nameUUIDFromBytes(Files.readAllBytes(ToolRunner.root().resolve(file))) + " " + file;
            versions.add(version);
            if (!passed.contains(version)) {
                changed.add(file);
            }
        }
        if (!changed.isEmpty()) {
            check.run(changed);
        }
        Files.write(record, versions);
    }
}
