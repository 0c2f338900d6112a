package io.github.rollcall.install.boot;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.github.rollcall.harness.Programs;
import io.github.rollcall.harness.ToolRunner;
import io.github.rollcall.install.boot.Fleet.Instance;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;

/** Lets a workstation's real ssh reach a real sshd on each instance, as the user {@code admin} with sudo. */
final class SshAccess {
    private static final String CLIENT = "/usr/bin/ssh";

    /** Guests share this machine's kernel, so each boot mounts its own boot ID, as container managers do. */
    private static String hostPreparation(String publicKey) {
        return """
                cat >/etc/systemd/system/boot-id.service <<'END'
                [Unit]
                Before=ssh.service
                [Service]
                Type=oneshot
                RemainAfterExit=yes
                ExecStart=sh -ec 'cd /proc/sys/kernel/random; cat uuid >/run/boot-id; mount --bind /run/boot-id boot_id'
                [Install]
                WantedBy=multi-user.target
                END
                apt-get update; apt-get install -y -o Dpkg::Options::=--force-confnew openssh-server sudo
                systemctl enable --now boot-id ssh
                useradd --create-home --shell /bin/bash admin
                echo 'admin ALL=(ALL) NOPASSWD: ALL' >/etc/sudoers.d/admin
                mkdir /home/admin/.ssh
                echo '%s' >/home/admin/.ssh/authorized_keys
                """.formatted(publicKey);
    }

    /** Stands in for the AWS CLI and its plugin. It connects its standard streams to the instance's sshd. */
    private static String sessionManager(String portCases) {
        return """
                #!/bin/bash
                [ "$1 $2 $3 ${*:5}" = 'ssm start-session --target --document-name AWS-StartSSHSession --parameters portNumber=22' ] || exit 64
                case $4 in
                %s*) exit 255 ;;
                esac
                exec 3<>/dev/tcp/127.0.0.1/$port
                cat <&3 2>/dev/null &
                exec cat >&3
                """.formatted(portCases);
    }

    private final Fleet fleet;
    private final Workstation workstation;
    private final List<Instance> instances;

    /** Installs sshd, and gives the workstation {@code ssh} and the scripts that the guide for deployments saves. */
    SshAccess(Fleet fleet, Workstation workstation, List<Instance> instances) throws IOException {
        assumeTrue(Files.isExecutable(Path.of(CLIENT)), "no ssh: install openssh-client");
        this.fleet = fleet;
        this.workstation = workstation;
        this.instances = instances;
        Path home = workstation.folder();
        assertThat(workstation
                        .run("ssh-keygen -q -t ed25519 -N '' -f key && cp '%s'/examples/operator/*.sh ."
                                .formatted(ToolRunner.root()))
                        .exit())
                .isZero();
        StringBuilder config = new StringBuilder("""
                Include %1$s/ssh-config
                User admin
                IdentityFile %1$s/key
                IdentityAgent none
                UserKnownHostsFile %1$s/known-hosts
                StrictHostKeyChecking accept-new
                """.formatted(home));
        for (Instance instance : instances) {
            instance.guest().sh(hostPreparation(Files.readString(home.resolve("key.pub"))));
            config.append("Host %s\n  HostName 127.0.0.1\n  Port %d\n"
                    .formatted(instance.guest().address(), port(instance)));
        }
        Programs.write(
                Files.createDirectories(workstation.bin()).resolve("ssh"),
                "#!/bin/sh\nexec %s -F '%s' \"$@\"\n"
                        .formatted(CLIENT, Files.writeString(home.resolve("hosts-config"), config)));
    }

    private int port(Instance instance) {
        return fleet.forwardedPort(instance.id(), 22);
    }

    /** Adds lines to the configuration of ssh, and replaces the workstation's AWS CLI with a stand-in for Session Manager. */
    void useSessionManager(String config) throws IOException {
        Files.writeString(workstation.folder().resolve("ssh-config"), config);
        Programs.write(
                workstation.bin().resolve("aws"),
                sessionManager(instances.stream()
                        .map(instance -> "%s) port=%d ;;\n".formatted(instance.id(), port(instance)))
                        .collect(Collectors.joining())));
    }

    /** Runs an action that must reboot each instance once, and never two at a time. A guest that reboots is off until it is booted here. */
    void whileRebooting(Runnable action) throws IOException, InterruptedException {
        List<String> before = bootIds();
        CompletableFuture<Void> running = CompletableFuture.runAsync(
                action, task -> Thread.ofPlatform().daemon().start(task));
        int reboots = 0;
        while (!running.isDone()) {
            List<Guest> off =
                    instances.stream().map(Instance::guest).filter(Guest::isOff).toList();
            assertThat(off).hasSizeLessThan(2);
            for (Guest guest : off) {
                guest.boot();
                reboots++;
            }
            Thread.sleep(200);
        }
        running.join();
        assertThat(reboots).isEqualTo(instances.size());
        assertThat(bootIds()).doesNotContainAnyElementsOf(before);
    }

    /** Reads the boot IDs through SSH, which also proves that each address leads to its own guest. */
    private List<String> bootIds() {
        String read = "cat /proc/sys/kernel/random/boot_id";
        List<String> ids = instances.stream()
                .map(instance -> workstation
                        .run("ssh " + instance.guest().address() + " sudo " + read)
                        .out())
                .toList();
        assertThat(ids)
                .doesNotHaveDuplicates()
                .doesNotContain(workstation.run(read).out())
                .isEqualTo(instances.stream()
                        .map(instance -> instance.guest().sh(read))
                        .toList());
        return ids;
    }
}
