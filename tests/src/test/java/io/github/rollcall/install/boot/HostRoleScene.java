package io.github.rollcall.install.boot;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.github.rollcall.harness.Programs;
import io.github.rollcall.harness.Servers;
import io.github.rollcall.harness.ToolRunner;
import io.github.rollcall.harness.ToolRunner.Run;
import io.github.rollcall.install.Publisher;
import io.github.rollcall.tests.Packed;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Ansible on this machine, with guests as its hosts, and two releases. A script that enters a guest replaces ssh.
 *
 * <p>Every play logs in as an ordinary user, and becomes root with sudo. The hosts are not in UTC, and Ansible's remote folder
 * is mounted {@code noexec}.
 */
abstract class HostRoleScene extends TurnScene {
    static final String CURRENT = ToolRunner.version();
    static final String NEXT = "99.0.0";
    static final String PRESENCE = "elb-presence@nginx";
    static final Path EXAMPLES = ToolRunner.root().resolve("examples/ansible");

    private static final String PREPARE_HOST = """
            useradd --create-home admin
            cp -a /sudo/usr /sudo/etc /
            echo 'admin ALL=(ALL) NOPASSWD: ALL' >/etc/sudoers.d/admin
            mkdir /noexec; mount -t tmpfs -o noexec none /noexec; install -d -o admin /noexec/ansible
            ln -sf /zones/Asia/Tokyo /etc/localtime; test "$(date +%Z)" = JST
            """;

    /**
     * Derives the next release from the current one, because a real bundle takes a minute to build. It has the real installer
     * and changed units. Its commands set RELEASE, and run the current version.
     */
    private static final String NEXT_RELEASE = """
            current=$1 next=$2
            shift 2
            mkdir v$next; cd v$next
            sed "s/^version=.*/version=$next/" ../v$current/install.sh >install-$next.sh
            for tool; do
              old=$(cd ../v$current; echo $tool-$current-*.tar.gz)
              new=$tool-$next-${old#$tool-$current-}
              mkdir -p $tool-$next/bin
              tar -xzf ../v$current/$old -C $tool-$next --strip-components 1 $tool-$current/lib/systemd
              [ $tool = clustercron ] || [ $tool = etcd-aws-cluster ] ||
                tar -xzf ../v$current/$old -C $tool-$next --strip-components 1 $tool-$current/libexec
              sed -i "1i # $next" $tool-$next/lib/systemd/system/*
              printf '#!/bin/sh\\n# Rollcall command\\nRELEASE=%s exec /opt/%s/bin/%s "$@"\\n' $next $tool-$current $tool >$tool-$next/bin/$tool
              chmod -R a+rx $tool-$next
              tar -czf $new $tool-$next
              sed -i "s/^[0-9a-f]*  $old/$(sha256sum $new)/" install-$next.sh
            done
            sha256sum install-$next.sh >SHA256SUMS
            """;

    final List<Guest> hosts = new ArrayList<>();
    private final StringBuilder inventory = new StringBuilder();
    private Ansible ansible;

    /** Chooses the version of Ansible, and provides the releases of these tools. */
    void open(Ansible version, String... tools) throws IOException {
        version.assumeFetched();
        assumeTrue(Files.isDirectory(Servers.unpacked("sudo")), "no sudo: run tests/servers sudo");
        ansible = version;
        // The role restarts no serving unit whose check fails, as it does for a target group without a listener.
        moto.listener(group);
        Path release = Files.createDirectories(site.resolve("v" + CURRENT));
        for (String tool : tools) {
            for (String ending : List.of(".tar.gz", ".tar.gz.sha256")) {
                Path bundle = Packed.bundle(tool, ending);
                Files.createSymbolicLink(release.resolve(bundle.getFileName()), bundle);
            }
        }
        new Publisher(ToolRunner.root(), Servers.repository(), (missing, to) -> {})
                .completeRelease(release, url + "/v" + CURRENT, url.toString());
        Run next = ToolRunner.command("sh", "-ec", NEXT_RELEASE, "sh", CURRENT, NEXT)
                .args(tools)
                .start(site, "");
        assertThat(next.exit(ToolRunner.LONG_PATIENCE)).as("%s", next).isZero();
    }

    /** Boots a host with nginx. */
    Guest addWebHost() throws IOException {
        Guest guest = addHost(guest(moto.instance().instanceId(), "192.0.2." + (10 + hosts.size())));
        guest.sh("apt-get update; apt-get install -y nginx");
        return guest;
    }

    /** Boots a guest, and adds it to the inventory as host1, host2 and so on. Its variable {@code target} names its port 80. */
    Guest addHost(Guest guest) throws IOException {
        guest.bind(Servers.unpacked("sudo"), "/sudo")
                .bind(Path.of("/usr/share/zoneinfo"), "/zones")
                .env("AWS_METADATA_SERVICE_TIMEOUT", "20")
                .boot()
                .sh(PREPARE_HOST);
        hosts.add(guest);
        String name = "host" + hosts.size();
        Path ssh = folder.resolve(name + "-ssh");
        Programs.write(
                ssh,
                sshStandIn(Stream.of(guest.enter().words())
                        .map(word -> "'" + word + "'")
                        .collect(Collectors.joining(" "))));
        inventory.append(
                "%s ansible_ssh_executable=%s target=%s:%d\n".formatted(name, ssh, group, vpc.forward(guest, 80)));
        return guest;
    }

    /**
     * Returns a play that uses the role with the current version. An option such as {@code -e} overrides its variables.
     *
     * @param units the value of {@code rollcall_host_units}
     * @param keywords further lines of the play, such as {@code serial: 1}
     */
    String play(String units, String... keywords) {
        return """
                - hosts: all
                  become: true
                  gather_facts: false
                  environment: {ROLLCALL_RETRY_SECONDS: "0"}
                  roles:
                    - role: rollcall_host
                      tags: [rollcall]
                      rollcall_host_version: %s
                      rollcall_host_url: %s/v{{ rollcall_host_version }}
                      rollcall_host_timeout: 400
                      rollcall_host_units:
                """.formatted(CURRENT, url)
                + units.indent(8)
                + String.join("\n", keywords).indent(2);
    }

    /** Returns the options that select a version. */
    static String[] version(String version) {
        return new String[] {"-e", "rollcall_host_version=" + version};
    }

    Run start(String playbook, String... options) throws IOException {
        Path file = Files.writeString(Files.createTempFile(folder, "play", ".yml"), playbook);
        Path hostList = Files.writeString(folder.resolve("inventory"), inventory);
        return closedAfterwards(ansible.command("ansible-playbook", folder)
                .env("ANSIBLE_ROLES_PATH", EXAMPLES.resolve("roles").toString())
                .env("ANSIBLE_TRANSPORT", "ssh")
                .env("ANSIBLE_SSH_TRANSFER_METHOD", "piped")
                .env("ANSIBLE_PIPELINING", "1")
                .env("ANSIBLE_REMOTE_TMP", "/noexec/ansible")
                .env("ANSIBLE_PYTHON_INTERPRETER", "/usr/bin/python3")
                // sudo can be slow to start while other tests take the processors.
                .env("ANSIBLE_TIMEOUT", "120")
                .args("-i", hostList.toString(), file.toString())
                .args(options)
                .start(folder, ""));
    }

    /** Runs a play that must succeed, and returns its output. */
    String succeeds(String playbook, String... options) throws IOException {
        return finish(start(playbook, options), 0);
    }

    /** Runs a play in which a task must fail, and returns its output. */
    String fails(String playbook, String... options) throws IOException {
        return finish(start(playbook, options), 2);
    }

    private String finish(Run play, int exit) {
        assertThat(play.exit(Duration.ofMinutes(20)))
                .as(() -> play + hosts.get(0).logs())
                .isEqualTo(exit);
        assertThat(play.err()).as("%s", play).doesNotContain("DEPRECATION WARNING");
        return play.out();
    }

    void assertChangesNothing(String playbook, String... options) throws IOException {
        List<String> before = state();
        assertThat(succeeds(playbook, options)).contains("changed=0").doesNotContainPattern("changed=[1-9]");
        assertThat(state()).isEqualTo(before);
    }

    /** Returns each host's commands, units and settings with their times, and the identity of each process. */
    List<String> state() {
        return onEachHost("""
                find /usr/local/bin /usr/local/libexec /etc/systemd/system /etc/default ! -type d -printf '%p %l %m %T@\\n' | sort
                find /etc/systemd/system /etc/default -type f | sort | xargs sha256sum
                systemctl show -p Id,InvocationID,NeedDaemonReload '*-presence*' 'lbmanager*' 'etcd-*' nginx | sort
                ls /tmp/*/saved.tar 2>/dev/null || true
                """);
    }

    /** Returns a value for each host that changes with each start of the unit. */
    List<String> invocations(String unit) {
        return onEachHost("systemctl show --value -p InvocationID " + unit);
    }

    /** Returns, for each host, the value of a variable in the process of a unit that must be active. */
    List<String> variable(String unit, String name) {
        return onEachHost(
                "systemctl --quiet is-active %1$s; tr '\\0' '\\n' </proc/$(systemctl show --value -p MainPID %1$s)/environ"
                                .formatted(unit)
                        + " | sed -n 's/^" + name + "=//p'");
    }

    List<String> onEachHost(String commands) {
        return hosts.stream().map(host -> host.sh(commands).strip()).toList();
    }

    private static String sshStandIn(String enterGuest) {
        return """
                #!/bin/sh
                for command; do :; done
                exec %s setpriv --reuid admin --regid admin --init-groups env -C /home/admin HOME=/home/admin sh -c "$command"
                """.formatted(enterGuest);
    }
}
