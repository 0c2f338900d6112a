package io.github.rollcall.tests;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.github.rollcall.harness.DockerServer;
import io.github.rollcall.harness.ToolRunner;
import io.github.rollcall.harness.ToolRunner.Run;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The image of {@code examples/docker}: a bundle and what it needs of the C library, and nothing else. */
@Order(3)
class DockerImageTest {
    private static final long MOST_BYTES = 150L * 1024 * 1024;

    /** Fills a folder with programs and the libraries that they, and libraries, load. */
    private static final String COPY =
            """
            set -e
            to=$1; shift
            mkdir -p "$to/bin"
            for program in "$@"; do
              case $program in *.so) file=$program ;; *) file=$(command -v "$program"); cp -L "$file" "$to/bin/" ;; esac
              ldd "$file" | sed -n 's/.*\\(=> \\|^\\t\\)\\(\\/[^ ]*\\) (.*/\\2/p' |
                while read -r library; do cp -L --parents "$library" "$to"; done
            done
            """;

    private final Path bundles = Packed.bundles("elb-presence");

    @TempDir
    private Path folder;

    @Test
    void imageOnAnEmptyBaseRunsAndItsDaemonHearsDockerStop() throws IOException {
        assumeTrue(DockerServer.whyNot() == null, DockerServer.whyNot());
        // Builds are events and containers as well: not for those of other tests to see.
        try (DockerServer docker = DockerServer.start()) {
            build(docker);
            // Where there is a class archive, it fits.
            String strict = "--env=ROLLCALL_JAVA_OPTIONS=" + (Packed.ARCHIVED ? "-Xshare:on" : "");
            assertThat(docker.docker("run", "--rm", "--network", "none", strict, "elb-presence", "--version"))
                    .startsWith("elb-presence " + ToolRunner.version() + ", commit ");
            assertThat(Long.parseLong(inspect(docker, "elb-presence", ".Size"))).isLessThan(MOST_BYTES);

            docker.docker(
                    "run",
                    "-d",
                    "--name",
                    "presence",
                    "--network",
                    "none",
                    "--env=AWS_ACCESS_KEY_ID=AKIAROLLCALLTEST",
                    "--env=AWS_SECRET_ACCESS_KEY=test",
                    "elb-presence",
                    "--elb=web",
                    "--instance-id=i-1",
                    "--region=us-east-1",
                    "--stop-timeout=3s",
                    "--endpoint-url=http://127.0.0.1:9");
            await("started").until(() -> log(docker).contains("retrying"));
            docker.docker("stop", "--time", "60", "presence");

            assertThat(inspect(docker, "presence", ".State.ExitCode")).isEqualTo("75");
            assertThat(log(docker)).contains("stopping reason=SIGTERM");
        }
    }

    /** As the page has it, on a base of this machine's own programs. */
    private void build(DockerServer docker) throws IOException {
        Path base = folder.resolve("base");
        String java = ToolRunner.NEWEST_JDK + "/lib/";
        Run made = ToolRunner.command("bash", "-c", COPY, "bash", base.toString())
                .args("cp", "ln", "mkdir", "readlink", "sed", "sort", java + "libjli.so", java + "server/libjvm.so")
                .run();
        assertThat(made.exit()).as("%s", made).isZero();
        docker.importImage(base, "base", "ENV PATH=/bin");
        String bundle = Packed.bundle("elb-presence", ".tar.gz").getFileName().toString();
        // Of another version and processor, as they stand in a folder that is published.
        Path context = Files.createDirectory(folder.resolve("bundles"));
        Files.copy(bundles.resolve(bundle), context.resolve(bundle));
        Files.writeString(context.resolve("elb-presence-0.0.1-linux-riscv64.tar.gz"), "");
        String file = ToolRunner.root().resolve("examples/docker/Dockerfile").toString();
        docker.docker(
                "build",
                "--network",
                "none",
                "--file",
                file,
                "--build-arg",
                "BASE=base",
                "--build-arg",
                "BUNDLE=" + bundle.replace(".tar.gz", ""),
                "--tag",
                "elb-presence",
                context.toString());
    }

    /** The daemon's log goes to standard error, which the docker command keeps apart. */
    private static String log(DockerServer docker) {
        Run logs = ToolRunner.command("docker", "-H", docker.host(), "logs", "presence")
                .env("PATH", DockerServer.path())
                .run();
        return logs.err();
    }

    private static String inspect(DockerServer docker, String what, String field) {
        return docker.docker("inspect", "--format", "{{" + field + "}}", what).strip();
    }
}
