package io.github.rollcall.tests;

import static org.assertj.core.api.Assertions.assertThat;

import io.github.rollcall.harness.Library;
import io.github.rollcall.harness.Programs;
import io.github.rollcall.harness.ToolRunner;
import io.github.rollcall.harness.ToolRunner.Run;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Runs the first {@code ./jbang demo} of a checkout with stand-ins for Maven and {@code tests/servers}. Both stand-ins fail. */
@NullMarked
class DemoPreparationTest {
    @TempDir
    private Path folder;

    @BeforeEach
    void copyCheckout() throws IOException {
        Library.copyCheckout(folder);
        Files.createDirectory(folder.resolve("bin"));
        Files.createDirectory(folder.resolve("tests"));
    }

    @Test
    void theServersAreDownloadedDuringTheBuild() throws IOException {
        // Each side of the named pipe waits for the other, so the run ends only if both stand-ins run at the same time.
        assertThat(ToolRunner.command("mkfifo", folder + "/pipe").run().exit()).isZero();

        Run run = run("echo \"$@\" >pipe", "cat " + folder + "/pipe", "demo --stay");

        assertThat(run.exit()).as("%s", run).isEqualTo(69);
        assertThat(run.out()).isEmpty();
        assertThat(run.err()).containsOnlyOnce("moto etcd");
    }

    @Test
    void theFleetAloneNeedsOnlyMoto() throws IOException {
        run("echo \"$@\" >downloaded", "true", "demo --fleet-only");

        assertThat(folder.resolve("downloaded")).hasContent("moto");
    }

    @ParameterizedTest
    @ValueSource(strings = {"demo --help", "build demo", "clustercron demo"})
    void otherCommandsDownloadNoServer(String arguments) throws IOException {
        Run run = run("touch downloaded", "echo Maven ran", arguments);

        assertThat(run.err()).contains("Maven ran");
        assertThat(Files.exists(folder.resolve("downloaded"))).isFalse();
    }

    private Run run(String servers, String maven, String arguments) throws IOException {
        Programs.write(folder.resolve("tests/servers"), "#!/bin/sh\n" + servers + "\nexit 1\n");
        Programs.write(folder.resolve("bin/mvn"), "#!/bin/sh\n" + maven + "\nexit 1\n");
        Run run = ToolRunner.command(folder.resolve("jbang").toString())
                .args(arguments.split(" ", -1))
                .env("PATH", folder.resolve("bin") + ":" + System.getenv("PATH"))
                .env("XDG_CACHE_HOME", folder.resolve("cache").toString())
                .env("JBANG_REPO", folder.resolve("repository").toString())
                .start(folder, "");
        run.exit();
        return run;
    }
}
