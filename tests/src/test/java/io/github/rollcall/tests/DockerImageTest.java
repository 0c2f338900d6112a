package io.github.rollcall.tests;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.github.rollcall.harness.DockerServer;
import io.github.rollcall.harness.Servers;
import io.github.rollcall.harness.ToolRunner;
import io.github.rollcall.harness.ToolRunner.Run;
import io.github.rollcall.install.images.Images;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;

/** The image of {@code examples/docker}: a bundle and what it needs of the C library, and nothing else. */
@Order(3)
class DockerImageTest {
    private static final long MOST_BYTES = 150L * 1024 * 1024;

    private static final String NO_METADATA = "--env=AWS_EC2_METADATA_SERVICE_ENDPOINT=http://127.0.0.1:9";
    private static final String UID =
            "while read -r key id _; do [ $key != Uid: ] || echo $id; done </proc/self/status";

    @Test
    void imageOnAnEmptyBaseRunsAndItsDaemonHearsDockerStop() {
        assumeTrue(DockerServer.whyNot() == null, DockerServer.whyNot());
        // Builds are events and containers as well: not for those of other tests to see.
        try (DockerServer docker = DockerServer.start(Images.storageOption())) {
            new Images(docker).of("elb-presence");
            // The class archive fits.
            String strict = "--env=ROLLCALL_JAVA_OPTIONS=-Xshare:on";
            assertThat(docker.docker("run", "--rm", "--network", "none", strict, "elb-presence", "--version"))
                    .startsWith("elb-presence " + ToolRunner.version() + ", commit ");
            assertThat(Long.parseLong(inspect(docker, "elb-presence", ".Size"))).isLessThan(MOST_BYTES);

            assertThat(docker.docker(
                            "run", "--rm", "--network=none", "--entrypoint=/bin/sh", "elb-presence", "-c", UID))
                    .contains("65534");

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
    void theOriginalsRunLineRegistersAContainer() {
        assumeTrue(DockerServer.whyNot() == null, DockerServer.whyNot());
        try (DockerServer docker = DockerServer.start(Images.storageOption())) {
            Images images = new Images(docker);
            images.of("etcd-presence");
            images.importPrograms(
                    "etcd", Servers.program("etcd-server", "etcd"), Servers.program("etcd-client", "etcdctl"));
            // The host network is the private network namespace of this test's Docker daemon.
            docker.docker(("run -d --name etcd --network host etcd etcd --listen-client-urls http://0.0.0.0:4001"
                            + " --advertise-client-urls http://127.0.0.1:4001 --listen-peer-urls http://127.0.0.1:2380")
                    .split(" "));
            docker.runContainer("my_container", "-p", "8080:80");

            docker.docker(("run -d --name presence " + NO_METADATA + " -v " + docker.socket()
                            + ":/run/docker.sock etcd-presence --container my_container")
                    .split(" "));

            String[] keys = "exec etcd etcdctl --endpoints 127.0.0.1:4001 get --prefix /containers/".split(" ");
            await().ignoreExceptions()
                    .untilAsserted(() -> assertThat(docker.docker(keys))
                            .as(log(docker))
                            .contains("/containers/my_container/80/port\n8080\n"));
            docker.docker("stop", "--time", "60", "presence");
            assertThat(docker.docker(keys)).isBlank();
        }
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
