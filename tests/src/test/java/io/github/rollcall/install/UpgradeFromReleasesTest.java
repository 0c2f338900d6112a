package io.github.rollcall.install;

import static org.assertj.core.api.Assertions.assertThat;

import io.github.rollcall.compatibility.PreviousRelease;
import io.github.rollcall.harness.InProcess;
import io.github.rollcall.harness.Programs;
import io.github.rollcall.harness.ToolRunner;
import io.github.rollcall.harness.ToolRunner.Run;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests upgrade and removal of commands that the real installer of the previous release installed. The commands {@code one} and
 * {@code two} are the installer itself, which is small and needs no training.
 */
@Order(3)
class UpgradeFromReleasesTest {
    @TempDir
    private Path folder;

    private Path bin() {
        return folder.resolve("usr/bin");
    }

    /** Creates a checkout whose script {@code jbang} runs this shell command to describe any tool. */
    private Path checkout(String name, String describe) throws IOException {
        Path checkout = Files.createDirectories(folder.resolve(name));
        Files.writeString(checkout.resolve("jbang-catalog.json"), "{\"aliases\": {\"one\": {}, \"two\": {}}}");
        Programs.write(checkout.resolve("jbang"), "#!/bin/sh\n[ \"$2\" = build ] || exec " + describe + "\n");
        return checkout;
    }

    private void installWithRelease(String... arguments) throws IOException {
        String jbang = ToolRunner.root().resolve("jbang").toString();
        Path script = Files.writeString(folder.resolve("Install.java"), PreviousRelease.file("scripts/Install.java"));
        // JBang is asked only once, because both commands are the same script.
        String describe = "sh -c '[ -s $0 ] || %s --quiet info tools %s >$0; cat $0' %s"
                .formatted(jbang, script, folder.resolve("description"));
        Path checkout = checkout("earlier", describe);
        PreviousRelease.library();
        Run run = ToolRunner.command(jbang, script.toString(), "--from", checkout.toString(), "--to", bin().toString())
                .args(arguments)
                .withOwnJbangCache(folder)
                .run();
        assertThat(run.exit()).as("%s", run).isZero();
    }

    private void install(String... arguments) throws IOException {
        Path checkout = checkout("current", "cat " + ToolRunner.built().resolve("install"));
        InProcess.Run run = InProcess.script("Install")
                .args("--from", checkout.toString(), "--to", bin().toString())
                .args(arguments)
                .start();
        assertThat(run.exit(ToolRunner.LONG_PATIENCE)).as("%s", run).isZero();
    }

    private static String version(Path command) {
        Run run = ToolRunner.command(command.toString(), "--version").run();
        assertThat(run.exit()).as("%s", run).isZero();
        return run.out();
    }

    /** Returns every installed file except the empty lock files. */
    private List<Path> installedFiles() throws IOException {
        try (Stream<Path> files = Files.walk(folder.resolve("usr"))) {
            return files.filter(file -> Files.isRegularFile(file) && !file.endsWith("lock"))
                    .toList();
        }
    }

    @Test
    void removalAndUpgradeLeaveNothingBehind() throws IOException {
        installWithRelease("one", "two");
        Path oldLauncher = Programs.copy(bin().resolve("two"), folder.resolve("old-two"));

        install("--remove", "one");
        assertThat(bin().resolve("one")).doesNotExist();
        assertThat(installedFiles()).noneMatch(file -> file.toString().matches(".*-bin-one/.*"));
        assertThat(version(bin().resolve("two"))).startsWith("install " + PreviousRelease.VERSION);

        install("two");
        assertThat(version(bin().resolve("two"))).startsWith("install " + ToolRunner.version());
        assertThat(version(oldLauncher))
                .as("running daemons keep their files")
                .startsWith("install " + PreviousRelease.VERSION);

        install("--remove", "two");
        assertThat(installedFiles()).isEmpty();
    }
}
