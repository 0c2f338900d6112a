package io.github.rollcall.install.boot;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonObject;
import io.github.rollcall.harness.EtcdServer;
import io.github.rollcall.harness.Moto;
import io.github.rollcall.harness.Servers;
import io.github.rollcall.harness.Tier;
import io.github.rollcall.harness.ToolRunner.Run;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Base64;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import software.amazon.awssdk.services.s3.S3Client;

/** Runs the Ansible role {@code rollcall_host} on guests. Each scene covers several cases, which share its guests. */
@Order(1)
class HostRoleBootTest extends HostRoleScene {
    private static final String SERIAL = "serial: 1";
    private static final String UNDONE = "has undone this run's changes";
    private static final String TOO_FEW = "Require another healthy target.*\nfatal";
    private static final String ETCD = "ETCDCTL_ENDPOINTS=http://etcd.example.com:2379";
    private static final String JOB = "CLUSTERCRON_FLEET=elb web\nCLUSTERCRON_COMMAND=/bin/true";
    private static final String TIMER = "clustercron@report.timer";
    private static final int WRONG_PORT = 81;

    private static String unit(String name, String settings) {
        return "- name: " + name + "\n  settings: |\n" + settings.indent(4);
    }

    private static String web(String... more) {
        return unit(PRESENCE, "TARGET_GROUP={{ target }}\n" + String.join("\n", more));
    }

    @Test
    void theExamplePlaybookInstallsAndUpgradesWithoutLosingTraffic() throws IOException {
        open(Ansible.DEBIAN, "elb-presence");
        addWebHost();
        addWebHost();
        String example = Files.readString(EXAMPLES.resolve("hosts.yml"))
                .replaceFirst("(rollcall_host_version:) .*", "$1 " + CURRENT)
                .replace("https://github.com/OWNER/REPO/releases/download", url.toString())
                .replace("TARGET_GROUP=web", "TARGET_GROUP={{ target }}");
        succeeds(example);
        assertThat(balancer.registered()).hasSize(2);
        Client client = new Client();

        assertUndone(
                example.replaceFirst("( +)TARGET_GROUP=", "$1OPTIONS=--take-truns\n$0"), "--take-truns", version(NEXT));
        String mistyped = example.replace("{{ target }}", "mistyped");
        assertUndone(mistyped, "mistyped");
        assertThat(checkMode(mistyped, "--diff"))
                .containsPattern("Write the settings.*\nchanged")
                .doesNotContain("TARGET_GROUP");

        succeeds(example, version(NEXT));
        assertThat(variable(PRESENCE, "RELEASE")).containsExactly(NEXT, NEXT);
        assertThat(client.finish()).containsOnly(200);
    }

    @Test
    @Tag(Tier.LONG)
    void thePlaybookRestartsOneHostAtATime() throws IOException {
        open(Ansible.DEBIAN, "elb-presence");
        addWebHost();
        addWebHost();
        succeeds(play(web()));
        Client client = new Client();

        aRestartWaitsForEachHost();

        assertThat(client.finish()).containsOnly(200);
    }

    private void aRestartWaitsForEachHost() throws IOException {
        String restart = Files.readString(EXAMPLES.resolve("restart.yml"));
        List<String> servers = invocations("nginx");

        assertThat(fails(restart, "-e", "{restart_count_healthy: echo 1}")).containsPattern(TOO_FEW);
        assertThat(invocations("nginx")).isEqualTo(servers);

        succeeds(restart);
        assertThat(onEachHost("systemctl is-active " + PRESENCE)).containsOnly("active");
        assertThat(invocations("nginx")).doesNotContainAnyElementsOf(servers);
    }

    /** The play has no {@code serial}, and the hosts take no turns, so only the role keeps one host in service. */
    @ParameterizedTest
    @EnumSource
    @Tag(Tier.LONG)
    void threeToolsAreInstalledUpgradedAndRolledBack(Ansible ansible) throws IOException {
        open(ansible, "elb-presence", "lbmanager", "clustercron");
        vpc.expose(closedAfterwards(EtcdServer.start()).url(), 2379);
        addWebHost();
        addWebHost();
        // The default schedule would run the job if a new hour began during the test.
        onEachHost("cd /etc/systemd/system; mkdir " + TIMER
                + ".d; printf '[Timer]\\nOnCalendar=\\nOnCalendar=2100-01-01\\n' >" + TIMER + ".d/later.conf");
        String units = web("OPTIONS=--no-take-turns") + unit("lbmanager", ETCD) + unit(TIMER, JOB);
        String play = play(units);

        assertThat(checkMode(play)).contains("changed: [host1] => (item=lbmanager)");
        succeeds(play);
        assertThat(balancer.registered()).hasSize(2);
        assertThat(variable(PRESENCE, "ETCDCTL_ENDPOINTS")).containsOnly("");
        assertThat(onEachHost("systemctl is-active " + TIMER
                        + "; cat /etc/default/lbmanager /etc/default/clustercron-report"))
                .containsOnly("active\n" + ETCD + "\n" + JOB);
        Client client = new Client();
        assertChangesNothing(play);

        assertThat(checkMode(
                        play(units.replace(ETCD, ETCD + "\n    A=1")), "--diff", "-e", "rollcall_host_version=" + NEXT))
                .contains("changed: [host2] => (item=" + PRESENCE + ")")
                .doesNotContain("A=1", ETCD);
        aFailedUpgradeIsUndone(units);

        succeeds(play, version(NEXT));
        for (String daemon : List.of(PRESENCE, "lbmanager")) {
            assertThat(variable(daemon, "RELEASE")).containsOnly(NEXT);
        }
        succeeds(play);
        for (String daemon : List.of(PRESENCE, "lbmanager")) {
            assertThat(variable(daemon, "RELEASE")).containsOnly("");
        }
        assertThat(onEachHost("readlink /usr/local/bin/clustercron; journalctl -q -u clustercron@report.service"))
                .as("the job has the old version, and no play has run it")
                .containsOnly("/opt/clustercron-" + CURRENT + "/bin/clustercron");
        assertThat(client.finish()).containsOnly(200);
    }

    private void aFailedUpgradeIsUndone(String units) throws IOException {
        assertUndone(
                play(units),
                "did not match",
                "--extra-vars=rollcall_host_version=" + NEXT + " rollcall_host_checksum=sha256:" + "0".repeat(64));

        // A pinned installer keeps installing its own version.
        String pinned = url + "/v" + CURRENT;
        assertUndone(
                play(units),
                "Require that the installer has installed",
                "--extra-vars=rollcall_host_version=" + NEXT + " rollcall_host_url=" + pinned
                        + " rollcall_host_installer=" + pinned + "/install-" + CURRENT + ".sh");

        // The installer has replaced two tools when it reaches this bundle.
        Path bundle;
        try (Stream<Path> files = Files.list(site.resolve("v" + NEXT))) {
            bundle = files.filter(file -> file.getFileName().toString().matches("clustercron.*gz"))
                    .findFirst()
                    .orElseThrow();
        }
        byte[] intact = Files.readAllBytes(bundle);
        Files.writeString(bundle, "damaged");
        assertUndone(play(units), "installed lbmanager " + NEXT, version(NEXT));
        Files.write(bundle, intact);

        String newJob = unit("clustercron@new.timer", JOB + "\nCLUSTERCRON_OPTIONS=--timeout 5x");
        assertUndone(play(units.replace(ETCD, ETCD + "\n    A=1") + newJob), "5x", version(NEXT));
    }

    @ParameterizedTest
    @EnumSource
    @Tag(Tier.LONG)
    void theNextRunCompletesAnInterruptedOne(Ansible ansible) throws IOException {
        open(ansible, "elb-presence");
        addWebHost();
        addWebHost();
        succeeds(play(web()));

        everyRunChecksTheSettings();
        aWrongPortNeverReachesTheSecondHost();
        Client client = new Client();
        aKilledPlayLeavesTheRestartToTheNextRun();
        aDeferredRestartAndADropInAreFound();
        assertThat(client.finish()).containsOnly(200);
    }

    private void everyRunChecksTheSettings() throws IOException {
        String wrong = play(web("ROLLCALL_DRAIN_TIMEOUT=60x"), SERIAL, "tasks: [fail: {msg: unrelated}]");
        assertUndone(wrong, "60x");

        // A play that was killed before its check has left the wrong value.
        hosts.get(0).sh("echo ROLLCALL_DRAIN_TIMEOUT=60x >>/etc/default/elb-presence-nginx");
        assertUndone(wrong, "60x");
    }

    private void aWrongPortNeverReachesTheSecondHost() throws IOException {
        balancer.failHealthChecksOn(WRONG_PORT);
        String wrong = unit(PRESENCE, "TARGET_GROUP=" + group + ":" + WRONG_PORT);
        String second = invocations(PRESENCE).get(1);

        Run interrupted = start(play(wrong, SERIAL));
        hosts.get(0)
                .eventually(
                        "the wrong port is registered",
                        () -> balancer.registered().stream().anyMatch(member -> member.endsWith(":" + WRONG_PORT)));
        assertThat(interrupted.signal("INT").exit()).isNotZero();

        for (String play : List.of(play(wrong, SERIAL), play(wrong))) {
            assertThat(fails(play, "-e", "rollcall_host_timeout=3"))
                    .containsPattern("until the units are ready.*\n(?s:.*)fatal: \\[host1");
            assertThat(invocations(PRESENCE).get(1)).isEqualTo(second);
        }

        succeeds(play(web()));
        assertThat(balancer.registered()).hasSize(2).noneMatch(member -> member.endsWith(":" + WRONG_PORT));

        // Without serial, both hosts have the wrong port when the first restart fails.
        second = invocations(PRESENCE).get(1);
        assertThat(fails(play(wrong), "-e", "rollcall_host_timeout=15")).contains("systemctl restart " + PRESENCE);
        assertThat(invocations(PRESENCE).get(1)).isEqualTo(second);
        succeeds(play(web()));
    }

    private void aKilledPlayLeavesTheRestartToTheNextRun() throws IOException {
        String play = play(web("A=1"), SERIAL);
        Run killed = start(play);
        hosts.get(0).eventually("the settings are written", () -> killed.out().contains("Check the units"));
        killed.close();
        assertThat(variable(PRESENCE, "A")).containsOnly("");

        succeeds(play);
        assertThat(variable(PRESENCE, "A")).containsOnly("1");
    }

    private void aDeferredRestartAndADropInAreFound() throws IOException {
        List<String> before = invocations(PRESENCE);
        succeeds(play(web("A=2")), "-e", "rollcall_host_restart=false");
        assertThat(invocations(PRESENCE)).isEqualTo(before);
        assertThat(checkMode(play(web("A=2")))).containsPattern("with its files.*\nchanged: ");

        succeeds(play(web("A=2"), "tasks: [fail: {msg: untagged}]"), "--tags", "rollcall");
        assertThat(variable(PRESENCE, "A")).containsOnly("2");

        String second = invocations(PRESENCE).get(1);
        succeeds(play(web("A=2"), """
                pre_tasks:
                  - file: {path: /etc/systemd/system/elb-presence@.service.d, state: directory}
                  - copy: {content: "[Service]\\nEnvironment=B=1\\n", dest: /etc/systemd/system/elb-presence@.service.d/own.conf}
                    when: inventory_hostname == 'host1'
                """));
        assertThat(variable(PRESENCE, "B")).containsExactly("1", "");
        assertThat(invocations(PRESENCE).get(1)).isEqualTo(second);
    }

    @ParameterizedTest
    @EnumSource
    @Tag(Tier.LONG)
    void oneHostAnnouncesRunsEtcdPresenceAndBecomesAnImage(Ansible ansible) throws IOException {
        open(ansible, "elb-presence", "lbmanager", "etcd-presence", "clustercron");
        EtcdServer etcd = closedAfterwards(EtcdServer.start());
        vpc.expose(etcd.url(), 2379);
        Guest host = addHost(guest(moto.instance().instanceId())
                // Docker's default storage driver does not work on an overlay, and a firewall needs kernel modules.
                .write("/etc/docker/daemon.json", "{\"storage-driver\": \"vfs\", \"iptables\": false}")
                .bind(Servers.unpacked("busybox-static"), "/busybox"));
        host.sh("apt-get update; apt-get install -y nginx docker.io");

        invalidUnitsAreRefused();
        aMissingUnitOrScriptIsInstalledAgain(host);
        containersKeepTheirKeysDuringAnUpgrade(host, etcd);

        // An image's settings can be incomplete, because the user data completes them.
        succeeds(
                play(unit("server-with-presence", "LEAVE_ON=none")),
                "--extra-vars={rollcall_host_start: false, rollcall_host_tools: [clustercron]}");
        assertThat(
                        host.sh(
                                "systemctl show --value -p UnitFileState,InvocationID server-with-presence; clustercron --version"))
                .matches("(?s)\\s*enabled\\s+clustercron .*");
    }

    private void invalidUnitsAreRefused() throws IOException {
        List<String> before = state();
        for (String units : List.of(
                "- name: nginx",
                "- name: etcd-leave",
                "- name: clustercron@report",
                "- name: 'elb-presence@a; touch /etc/default/injected'",
                "- {name: lbmanager, setting: A=1}",
                "- {name: lbmanager, settings: {A: 1}}",
                "- {name: lbmanager, settings: ''}",
                "- {name: lbmanager, settings: \" \\n\"}",
                "- {name: lbmanager, settings: }",
                "- {name: etcd-watch, settings: A=1}",
                "- name: lbmanager\n- name: lbmanager")) {
            assertThat(fails(play(units))).as(units).contains("list each unit once");
        }
        assertThat(state()).isEqualTo(before);
    }

    private void aMissingUnitOrScriptIsInstalledAgain(Guest host) throws IOException {
        succeeds(play(unit("lbmanager", ETCD)));
        host.sh("rm /etc/systemd/system/lbmanager-announce@.service");

        succeeds(play(unit(
                "lbmanager-announce@nginx.service",
                ETCD + "\nKEY=elb/" + Moto.REGION + "/" + moto.classic() + "/multiple")));

        host.sh("systemctl is-active lbmanager-announce@nginx");

        String script = "/usr/local/libexec/rollcall/lbmanager/hand-over.sh";
        host.sh("rm " + script);
        succeeds(play(unit("lbmanager", ETCD)));
        assertThat(host.sh("stat -c '%U %a' " + script + " $(dirname " + script + ")")
                        .lines())
                .containsExactly("root 755", "root 755");
    }

    private void containersKeepTheirKeysDuringAnUpgrade(Guest host, EtcdServer etcd) throws IOException {
        host.sh(
                "tar -cC /busybox . | docker import - busybox; docker run -d --name shop -p 8080:80 busybox busybox sleep 3600");
        String play = play(
                unit("etcd-presence", ETCD + "\nPRESENCE=--all --root /shop --ttl 2m --host-ip " + host.address()));
        succeeds(play);
        String key = etcd.all("/shop").keySet().iterator().next();
        long created = createRevision(etcd, key);

        succeeds(play, version(NEXT));

        assertThat(variable("etcd-presence", "RELEASE")).containsExactly(NEXT);
        assertThat(createRevision(etcd, key)).isEqualTo(created);
    }

    private static long createRevision(EtcdServer etcd, String key) {
        JsonObject request = new JsonObject();
        request.addProperty("key", Base64.getEncoder().encodeToString(key.getBytes(StandardCharsets.UTF_8)));
        return etcd.ask("kv/range", request)
                .getAsJsonArray("kvs")
                .get(0)
                .getAsJsonObject()
                .get("create_revision")
                .getAsLong();
    }

    @ParameterizedTest
    @EnumSource
    @Tag(Tier.LONG)
    void anEtcdClusterIsCreatedBackedUpAndUpgraded(Ansible ansible) throws IOException {
        open(ansible, "etcd-aws-cluster");
        String bucket = Moto.name("backups");
        S3Client s3 = moto.client(S3Client.builder());
        s3.createBucket(r -> r.bucket(bucket));
        for (String id : instancesInGroup(3)) {
            addHost(guest(id, moto.privateIp(id)))
                    .sh("apt-get update; apt-get install -y etcd-server etcd-client; systemctl is-active etcd");
        }
        String units = unit("etcd-in-group", "ROLLCALL_BACKUP_URL=s3://" + bucket + "/etcd") + "- name: etcd-watch";
        Guest first = hosts.get(0);
        String etcdctl = "etcdctl --command-timeout 1m --dial-timeout 1m ";

        succeeds(play(units));
        assertThat(first.sh(etcdctl + "member list").lines()).hasSize(3);
        first.sh(etcdctl + "put drill kept");
        first.eventually(
                "the bucket has a backup",
                () -> s3.listObjectsV2(r -> r.bucket(bucket)).contents().stream()
                        .anyMatch(object -> object.size() > 4096));

        List<String> members = invocations("etcd-in-group");
        succeeds(play(units, SERIAL), version(NEXT));
        assertThat(variable("etcd-watch", "RELEASE")).containsOnly(NEXT);
        assertThat(invocations("etcd-in-group")).doesNotContainAnyElementsOf(members);
        assertThat(onEachHost("systemctl is-active etcd-in-group; " + etcdctl + "get --print-value-only drill"))
                .containsOnly("active\nkept");
        assertChangesNothing(play(units), version(NEXT));
    }

    /** Asserts that a play fails with this text, and leaves all files and processes as they were. */
    private void assertUndone(String play, String cause, String... options) throws IOException {
        List<String> before = state();
        assertThat(fails(play, options)).contains(cause, UNDONE);
        assertThat(state()).isEqualTo(before);
    }

    /** Runs a play in check mode, asserts that it changes nothing, and returns its output. */
    private String checkMode(String play, String... options) throws IOException {
        List<String> before = state();
        String output = succeeds(
                play, Stream.concat(Stream.of("--check"), Stream.of(options)).toArray(String[]::new));
        assertThat(state()).isEqualTo(before);
        return output;
    }
}
