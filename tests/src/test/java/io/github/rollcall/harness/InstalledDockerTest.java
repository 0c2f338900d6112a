package io.github.rollcall.harness;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.github.rollcall.harness.ToolRunner.Run;
import java.nio.file.Path;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Starts a {@link DockerServer} in namespaces that have the files of an installed Docker. */
@NullMarked
@Tag("servers")
class InstalledDockerTest {
    /** Runs its arguments, and then prints each difference in the files and the bridge of the installed Docker. */
    private static final String HOST = """
            PATH=$PATH:/usr/sbin:/sbin
            mkdir -p /etc/docker
            mount -t tmpfs none /etc/docker
            mount -t tmpfs none /run
            mkdir -p /run/containerd /run/docker /run/mount /run/systemd/system
            touch /run/containerd/containerd.sock /run/docker.sock
            echo '{"cgroup-parent": "/installed"}' >/etc/docker/daemon.json
            ip link add docker0 type bridge
            ip address add 172.17.0.1/16 dev docker0
            state() { find /run /etc/docker | sort; ip -brief address; }
            before=$(state)
            "$@"
            state | diff <(echo "$before") -
            """;

    /** Runs one container. The argument selects the network of the daemon. */
    static final class Client {
        private Client() {}

        public static void main(String[] args) {
            try (DockerServer docker =
                    args[0].equals("own") ? DockerServer.start() : DockerServer.startOnThisNetwork()) {
                System.out.print(docker.docker("run", "--rm", DockerServer.IMAGE, "/bin/busybox", "echo", "started"));
            } catch (IllegalStateException e) {
                System.out.println(e.getMessage());
            }
        }
    }

    private static Run besideAnInstalledDocker(String network) {
        assumeTrue(DockerServer.whyNot() == null, DockerServer::whyNot);
        return ToolRunner.command("unshare", "--mount", "--net", "bash", "-ec", HOST, "bash")
                .args(Path.of(System.getProperty("java.home"), "bin/java").toString(), "-XX:TieredStopAtLevel=1")
                .args("-Drollcall.servers=" + System.getProperty("rollcall.servers", ""))
                .args("-cp", System.getProperty("surefire.test.class.path", System.getProperty("java.class.path")))
                .args(Client.class.getName(), network)
                .env("DOCKER_TLS_VERIFY", "1")
                .run();
    }

    @Test
    void aContainerStartsAndTheInstalledDockerIsUnchanged() {
        Run run = besideAnInstalledDocker("own");

        assertThat(run.out()).as("%s", run).isEqualTo("started\n");
        assertThat(run.exit()).as("%s", run).isZero();
    }

    @Test
    void noDaemonStartsOnTheNetworkOfTheInstalledDocker() {
        Run run = besideAnInstalledDocker("shared");

        assertThat(run.exit()).as("%s", run).isZero();
        assertThat(run.out()).contains("would delete the bridge docker0");
    }
}
