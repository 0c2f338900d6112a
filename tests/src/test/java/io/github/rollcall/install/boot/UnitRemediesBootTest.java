package io.github.rollcall.install.boot;

import static org.assertj.core.api.Assertions.assertThat;

import io.github.rollcall.harness.CheckReport;
import io.github.rollcall.harness.Moto;
import io.github.rollcall.harness.Tier;
import io.github.rollcall.harness.ToolRunner;
import io.github.rollcall.harness.ToolRunner.Run;
import java.io.IOException;
import java.nio.file.Files;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import software.amazon.awssdk.services.s3.S3Client;

/** Follows the remedies of {@code --check-unit} and the manual under systemd, with a cause for which a careless remedy costs something. */
@Tag(Tier.LONG)
class UnitRemediesBootTest extends WebScene {
    private CheckReport check(String tool, String unit) {
        return CheckReport.of(guest.run(tool + " --json --check-unit " + unit));
    }

    private static String find(String regex, String remedy) {
        return Pattern.compile(regex)
                .matcher(remedy)
                .results()
                .findFirst()
                .orElseThrow(() -> new AssertionError(remedy))
                .group();
    }

    private void edit(String unit, String section, String setting) {
        guest.sh(
                "cd /etc/systemd/system; mkdir -p %1$s.service.d; printf '[%2$s]\\n%3$s\\n' >>%1$s.service.d/override.conf;"
                                .formatted(unit, section, setting)
                        + " systemctl daemon-reload");
    }

    @Test
    void aServersOwnUnitKeepsItsWorkersAndNeedsNoReadiness() throws IOException {
        provideCommands(guest, Map.of("elb-presence", "ElbPresence"));
        provideScripts(guest);
        guest.program("/server", "#!/bin/sh\nsetsid sleep infinity & echo $! >/run/worker\nexec sleep infinity\n")
                .write("/etc/systemd/system/own.service", """
                        [Service]
                        ExecStart=/usr/local/bin/elb-presence --take-turns -- /server
                        Environment=ELB_NAME=%s
                        KillMode=none
                        TimeoutStartSec=100ms
                        """.formatted(balancer))
                .write(
                        "/etc/systemd/system/own.service.d/a.conf",
                        Files.readString(ToolRunner.root().resolve("examples/drop-ins/server-take-turns.conf")))
                .boot();
        edit("own", "Service", "Type=simple\\nNotifyAccess=none\\nExecStartPre=\\nExecStartPost=");

        CheckReport report = check("elb-presence", "own");
        for (String row : List.of("stop signal", "taking turns")) {
            edit("own", "Service", find("\\w+=\\w+", report.row(row).remedy()));
        }

        assertThat(check("elb-presence", "own").with("warning"))
                .extracting(CheckReport.Row::check)
                .doesNotContain("stop signal", "taking turns");
        // The host cannot be in service within TimeoutStartSec.
        guest.sh("systemctl start own");
        guest.eventually("the host is registered", () -> moto.members(balancer).contains(id));
        guest.sh("systemctl stop own");
        assertThat(moto.members(balancer)).isEmpty();
        guest.sh("grep -q sleep /proc/$(cat /run/worker)/cmdline");
    }

    @Test
    void aServerThatWasStartedByHandKeepsServingWhileItsUnitIsBroken() throws IOException {
        provideCommands(guest, Map.of("elb-presence", "ElbPresence"));
        provideUnits(guest);
        guest.write(
                        "/etc/systemd/system/app.service",
                        "[Service]\nExecStartPre=cat /etc/app.conf\nExecStart=sleep infinity\n")
                .write("/etc/default/elb-presence-app", "ELB_NAME=" + balancer + "\n")
                .boot()
                .run("systemctl start app; systemd-run --unit by-hand sleep infinity");

        assertThat(check("elb-presence", "elb-presence@app")
                        .row("followed service")
                        .remedy())
                .isEqualTo("see systemctl status app.service");
        guest.sh("touch /etc/app.conf; systemctl start app");

        assertThat(check("elb-presence", "elb-presence@app")
                        .row("followed service")
                        .result())
                .isEqualTo("ok");
        guest.sh("systemctl is-active by-hand");
    }

    @Test
    void aJobThatAnotherUnitStartsKeepsItsVariablesAndGetsNoExtraRun() throws IOException {
        moto.elb.registerInstancesWithLoadBalancer(
                r -> r.loadBalancerName(balancer).instances(i -> i.instanceId(id)));
        provideCommands(guest, Map.of("clustercron", "ClusterCron"));
        provideUnits(guest);
        String bucket = Moto.name("jobs");
        moto.client(S3Client.builder()).createBucket(r -> r.bucket(bucket));
        String arguments = " elb " + balancer + " /job";
        guest.program("/job", "#!/bin/sh\necho \"$CLUSTERCRON_TENANT\" >>/run/runs\n")
                .write(
                        "/etc/default/clustercron-a",
                        "CLUSTERCRON_FLEET=elb " + balancer + "\nCLUSTERCRON_COMMAND=/job\nCLUSTERCRON_TENANT=shop\n"
                                + "CLUSTERCRON_OPTIONS=--aws-timeout 20s\nCLUSTERCRON_STORE=s3://" + bucket + "/jobs\n")
                .write(
                        "/etc/systemd/system/script.service",
                        "[Service]\nExecStart=sh -c 'rm /run/runs; /usr/local/bin/clustercron" + arguments + "'\n")
                .boot();

        // The job reads the variable, and the timer's schedule is not wanted, so neither remedy asks for a step.
        CheckReport report = check("clustercron", "clustercron@a");
        assertThat(report.row("settings file").remedy()).startsWith("to correct a line, see");
        assertThat(report.row("timer").remedy()).startsWith("if the job should run on this timer's schedule");
        guest.sh("systemctl mask clustercron@a.timer");
        assertThat(check("clustercron", "clustercron@a").row("timer").remedy())
                .startsWith("if the job should run on this timer's schedule, run systemctl unmask");
        guest.sh("systemctl start clustercron@a");

        Run refused = guest.run("clustercron --check-unit script");
        assertThat(refused.out() + refused.err())
                .contains("run only the tool instead, with --check before its other options");
        guest.run("clustercron --check" + arguments);

        assertThat(guest.sh("cat /run/runs")).isEqualTo("shop\n");
    }

    @Test
    void theOrderForComposeCreatesNoCycle() throws IOException {
        provideCommands(guest, Map.of("etcd-presence", "EtcdPresence"));
        provideUnits(guest);
        guest.program("/usr/local/bin/docker", "#!/bin/sh\n[ \"$*\" != 'compose up' ] || exec sleep infinity\n")
                .write(
                        "/etc/default/etcd-presence",
                        "PRESENCE=--all --host-ip 192.0.2.10 --dns a.test\nLEAVE_ON=none\n")
                .write("/etc/systemd/system/shop.service", """
                        [Service]
                        Type=oneshot
                        RemainAfterExit=yes
                        ExecStart=docker compose up -d
                        ExecStop=docker compose down
                        ExecStop=true
                        """)
                .write(
                        "/etc/systemd/system/blog.service",
                        "[Unit]\nAfter=etcd-presence.service\n[Service]\nExecStart=docker compose up\n")
                .write(
                        "/etc/systemd/system/proxy.service",
                        "[Unit]\nAfter=etcd-presence.service\n[Service]\nExecStart=sleep infinity\n")
                .write(
                        "/etc/systemd/system/wiki.service",
                        "[Unit]\nAfter=proxy.service\n[Service]\nExecStart=docker compose up\n")
                .boot()
                .sh("groupadd docker; systemctl start shop blog wiki");

        List<CheckReport.Row> rows = shutdownOrder();
        assertThat(rows).hasSize(3);
        for (CheckReport.Row row : rows) {
            String unit = find("\\w+(?=\\.service$)", row.remedy());
            if (row.remedy().contains("remove its order after")) {
                guest.sh("sed -i /^After=/d /etc/systemd/system/" + unit + ".service");
            }
            edit(unit, "Unit", find("Before=\\S+", row.remedy()));
        }

        assertThat(shutdownOrder()).isEmpty();
        assertThat(guest.sh("systemctl show -p After etcd-presence")).contains("shop.service", "blog.service");
        assertThat(guest.sh("systemctl show -p Before etcd-presence")).doesNotContain("shop.service", "blog.service");
        assertThat(guest.sh("systemctl show -p After wiki")).doesNotContain("proxy.service");
    }

    private List<CheckReport.Row> shutdownOrder() {
        return check("etcd-presence", "etcd-presence").checks().stream()
                .filter(row -> row.check().equals("shutdown order"))
                .toList();
    }

    @Test
    void theDropInForTheStartLimitRunsOnFailure() throws IOException {
        List<String> units = List.of("lbmanager", "lbmanager-announce@app", "etcd-presence", "etcd-watch");
        provideUnits(guest);
        for (String tool : List.of("lbmanager", "etcd-presence", "etcd-aws-cluster")) {
            guest.program("/usr/local/bin/" + tool, "#!/bin/sh\nexit 78\n");
        }
        for (String file : List.of("lbmanager", "lbmanager-announce-app", "etcd-presence", "etcd-in-group")) {
            guest.write("/etc/default/" + file, "");
        }
        for (String unit : units) {
            String folder = "/etc/systemd/system/" + unit + ".service.d/";
            guest.write(folder + "alarm.conf", "[Unit]\nOnFailure=alarm@%p.service\n")
                    .write(
                            folder + "start-limit.conf",
                            Files.readString(ToolRunner.root().resolve("examples/drop-ins/start-limit.conf")));
        }
        guest.write("/etc/systemd/system/alarm@.service", "[Service]\nExecStart=touch /run/alarm-%i\n")
                .write("/etc/systemd/system/app.service", "[Service]\nExecStart=sleep infinity\n")
                .boot()
                .sh("useradd --system etcd; groupadd docker; systemctl start --no-block " + String.join(" ", units));

        for (String unit : units) {
            guest.eventually(
                    "the alarm of " + unit + " has run",
                    () -> guest.run("test -e /run/alarm-" + unit.replace("@app", ""))
                                    .exit()
                            == 0);
            assertThat(guest.sh("systemctl show -p ActiveState,NRestarts " + unit))
                    .contains("ActiveState=failed", "NRestarts=10");
        }
        guest.sh("systemctl is-active app");
    }

    @Test
    void theInstallerLeavesAProgramThatRollcallShouldNotReplace() throws IOException {
        String bundle = "0".repeat(64) + "  clustercron-1.0-linux-";
        String installer = Files.readString(ToolRunner.root()
                        .resolve("lib/install/src/main/resources/io/github/rollcall/install/install.sh"))
                .replace("@VERSION@", "1.0")
                .replace("@BUNDLES@", bundle + "amd64.tar.gz\n" + bundle + "arm64.tar.gz");
        guest.program("/usr/local/bin/clustercron", "#!/bin/sh\necho own\n")
                .write("/install.sh", installer)
                .boot();

        Run run = guest.run("sh /install.sh clustercron");

        assertThat(run.exit()).as("%s", run).isEqualTo(78);
        assertThat(run.err()).contains("#another-program-has-the-tools-name");
        assertThat(guest.sh("clustercron")).isEqualTo("own\n");
    }

    @Test
    void theManualsAdditionsToExistingUserDataRunInOrder() throws IOException {
        String manual = Files.readString(ToolRunner.root().resolve("docs/install-reference.md"));

        guest.bootWith("""
                MIME-Version: 1.0
                Content-Type: multipart/mixed; boundary=PART

                --PART
                Content-Type: text/cloud-config

                cloud_final_modules: [%s, [scripts-user, always]]
                write_files:
                  - {path: /var/lib/cloud/scripts/per-boot/a, permissions: '0755', content: "#!/bin/sh\\necho boot >>/run/order"}
                --PART
                Content-Type: text/x-shellscript
                Content-Disposition: attachment; filename="userdata.txt"

                #!/bin/sh
                echo existing >>/run/order
                --PART
                Content-Type: text/x-shellscript
                Content-Disposition: attachment; %s

                #!/bin/sh
                echo setup >>/run/order
                --PART--
                """.formatted(find("scripts-per-boot", manual), find("filename=[\\w.-]+", manual)));

        assertThat(guest.sh("cat /run/order")).isEqualTo("boot\nexisting\nsetup\n");
    }
}
