package io.github.rollcall.install.images;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeFalse;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.github.rollcall.harness.DockerServer;
import io.github.rollcall.harness.Servers;
import io.github.rollcall.harness.ToolRunner;
import io.github.rollcall.harness.ToolRunner.Run;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import org.awaitility.core.ThrowingRunnable;

/** One Docker daemon for all tests of the images. With {@code --network host}, its containers reach the servers on loopback. */
final class DockerHost {
    /** The two ways in which each image is run. */
    enum User {
        DEFAULT(""),
        OTHER_AND_READ_ONLY("--read-only --user 4242:4242");

        final String options;

        User(String options) {
            this.options = options;
        }
    }

    private static final Duration PATIENCE = Duration.ofMinutes(3);

    private static DockerHost shared;

    final Images images;
    private final DockerServer docker;

    private DockerHost() {
        // The unpacked Docker has only a broken link in place of the program for --init.
        Path init = Servers.unpacked("tini").resolve("usr/bin/tini-static");
        docker = Files.exists(init)
                ? DockerServer.startOnThisNetwork(Images.storageOption(), "--init-path", init.toString())
                : DockerServer.startOnThisNetwork(Images.storageOption());
        Runtime.getRuntime().addShutdownHook(new Thread(docker::close));
        images = new Images(docker);
    }

    /** Returns the daemon, or skips the test if this machine cannot run it. */
    static synchronized DockerHost shared() {
        assumeTrue(DockerServer.whyNot() == null, DockerServer.whyNot());
        assumeFalse(DockerServer.hasDockerBridge(), "an installed Docker uses this machine's network");
        if (shared == null) {
            shared = new DockerHost();
        }
        return shared;
    }

    /** Returns a command line of {@code docker run} with further options for Docker. Further arguments go to its end. */
    ToolRunner command(String line, String... options) {
        return images.shell(line + " \"$@\"").env("RUN_OPTIONS", String.join(" ", options));
    }

    /** Starts the container of a command line that has {@code -d}. */
    Container start(ToolRunner command) {
        return new Container(Images.succeeds(command.start()).out().strip());
    }

    final class Container implements AutoCloseable {
        private final String id;

        private Container(String id) {
            this.id = id;
        }

        /** Returns stdout and stderr. */
        String log() {
            Run logs = Images.succeeds(images.shell("docker logs " + id).start());
            return logs.out() + logs.err();
        }

        /** Waits until the assertion holds, and shows the log if it never does. */
        void awaitThat(ThrowingRunnable assertion) {
            try {
                await().atMost(PATIENCE).untilAsserted(assertion);
            } catch (RuntimeException e) {
                throw new AssertionError(log(), e);
            }
        }

        void awaitLog(String text) {
            awaitThat(() -> assertThat(log()).contains(text));
        }

        /** Runs {@code docker stop}, and checks the exit code. */
        void stopsWith(int exit) {
            Images.succeeds(images.shell("docker stop --time 120 " + id).start());
            assertThat(docker.docker("inspect", "--format", "{{.State.ExitCode}}", id))
                    .as(this::log)
                    .isEqualTo(exit + "\n");
        }

        @Override
        public void close() {
            docker.docker("rm", "--force", "--volumes", id);
        }
    }
}
