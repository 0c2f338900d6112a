package io.github.rollcall.tests;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.github.rollcall.harness.DockerServer;
import io.github.rollcall.harness.Servers;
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

    private static final String NO_METADATA = "--env=AWS_EC2_METADATA_SERVICE_ENDPOINT=http://127.0.0.1:9";
    private static final String UID =
            "while read -r key id _; do [ $key != Uid: ] || echo $id; done </proc/self/status";

    @TempDir
    private Path folder;

    @Test
    void imageOnAnEmptyBaseRunsAndItsDaemonHearsDockerStop() throws IOException {
        assumeTrue(DockerServer.whyNot() == null, DockerServer.whyNot());
        // Builds are events and containers as well: not for those of other tests to see.
        try (DockerServer docker = DockerServer.start()) {
            build(docker, "elb-presence");
            // Where there is a class archive, it fits.
            String strict = "--env=ROLLCALL_JAVA_OPTIONS=" + (Packed.ARCHIVED ? "-Xshare:on" : "");
            assertThat(docker.docker("run", "--rm", "--network", "none", strict, "elb-presence", "--version"))
                    .startsWith("elb-presence " + ToolRunner.version() + ", commit ");
            assertThat(Long.parseLong(inspect(docker, "elb-presence", ".Size"))).isLessThan(MOST_BYTES);

            assertThat(docker.docker(
                            "run", "--rm", "--network=none", "--entrypoint=/bin/sh", "elb-presence", "-c", UID))
                    .contains("65534");

            // clustercron starts every job with this program, and all images are built alike.
            assertThat(docker.docker(
                            "run",
                            "--rm",
                            "--network=none",
                            "--entrypoint=/usr/bin/setsid",
                            "elb-presence",
                            "--version"))
                    .contains("util-linux");

            // The original's documented line configures everything through variables.
            docker.docker(
                    "run",
                    "-d",
                    "--name",
                    "presence",
                    "--network",
                    "none",
                    "--env=AWS_ACCESS_KEY=AKIAROLLCALLTEST",
                    "--env=AWS_SECRET_KEY=test",
                    "--env=AWS_REGION=us-east-1",
                    "--env=ELB_NAME=ExampleLoadBalancer",
                    "--env=JAVA_TOOL_OPTIONS=-XX:+UseG1GC",
                    NO_METADATA,
                    "elb-presence",
                    "--instance-id=i-1",
                    "--stop-timeout=3s",
                    "--endpoint-url=http://127.0.0.1:9");
            await("started").until(() -> log(docker).contains("retrying"));
            docker.docker("stop", "--time", "60", "presence");

            assertThat(inspect(docker, "presence", ".State.ExitCode")).isEqualTo("75");
            assertThat(log(docker)).contains("stopping reason=SIGTERM");
        }
    }

    /** The original expects Docker's socket at /run/docker.sock, and etcd on port 4001 of the Docker host. */
    @Test
    void theOriginalsRunLineRegistersAContainer() throws IOException {
        assumeTrue(DockerServer.whyNot() == null, DockerServer.whyNot());
        try (DockerServer docker = DockerServer.start()) {
            build(docker, "etcd-presence");
            Path etcd = folder.resolve("etcd");
            Run copied = ToolRunner.command("bash", "-c", COPY, "bash", etcd.toString())
                    .args(Servers.program("etcd-server", "etcd"), Servers.program("etcd-client", "etcdctl"))
                    .run();
            assertThat(copied.exit()).as("%s", copied).isZero();
            docker.importImage(etcd, "etcd", "ENV PATH=/bin");
            // The host network is the private network namespace of this test's Docker daemon.
            docker.docker(("run -d --name etcd --network host etcd etcd --listen-client-urls http://0.0.0.0:4001"
                            + " --advertise-client-urls http://127.0.0.1:4001 --listen-peer-urls http://127.0.0.1:2380")
                    .split(" "));
            docker.runContainer("my_container", "-p", "8080:80");

            docker.docker(("run -d --name presence " + NO_METADATA + " -v " + docker.socket()
                            + ":/run/docker.sock etcd-presence --container my_container")
                    .split(" "));

            String[] keys = "exec etcd etcdctl --endpoints 127.0.0.1:4001 get --prefix /containers/".split(" ");
            await().ignoreExceptions().untilAsserted(() -> assertThat(docker.docker(keys))
                    .as(log(docker))
                    .contains("/containers/my_container/80/port\n8080\n"));
            docker.docker("stop", "--time", "60", "presence");
            assertThat(docker.docker(keys)).isBlank();
        }
    }

    /** As the page has it, on a base of this machine's own programs. */
    private void build(DockerServer docker, String tool) throws IOException {
        Path base = folder.resolve("base");
        String java = ToolRunner.NEWEST_JDK + "/lib/";
        Run made = ToolRunner.command("bash", "-c", COPY, "bash", base.toString())
                .args("base64", "cp", "ln", "mkdir", "readlink", "sed", "sort")
                .args(java + "libjli.so", java + "server/libjvm.so")
                .run();
        assertThat(made.exit()).as("%s", made).isZero();
        Files.copy(
                Path.of("/usr/bin/setsid"),
                Files.createDirectories(base.resolve("usr/bin")).resolve("setsid"));
        docker.importImage(base, "base", "ENV PATH=/bin");
        String bundle = Packed.bundle(tool, ".tar.gz").getFileName().toString();
        // Of another version and processor, as they stand in a folder that is published.
        Path context = Files.createDirectory(folder.resolve("bundles"));
        Files.copy(Packed.bundles(tool).resolve(bundle), context.resolve(bundle));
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
                tool,
                context.toString());
    }

    /** The daemon's log goes to standard error, which the docker command keeps apart. */
    private static String log(DockerServer docker) {
        Run logs = ToolRunner.command("env", "docker", "-H", docker.host(), "logs", "presence")
                .env("PATH", DockerServer.path())
                .run();
        return logs.err();
    }

    private static String inspect(DockerServer docker, String what, String field) {
        return docker.docker("inspect", "--format", "{{" + field + "}}", what).strip();
    }
}
