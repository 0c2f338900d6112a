package io.github.rollcall.install.boot;

import static org.assertj.core.api.Assertions.assertThat;

import io.github.rollcall.harness.CheckReport;
import io.github.rollcall.harness.EtcdServer;
import io.github.rollcall.harness.Moto;
import io.github.rollcall.harness.Servers;
import io.github.rollcall.harness.Tier;
import io.github.rollcall.harness.ToolRunner;
import io.github.rollcall.harness.ToolRunner.Run;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Base64;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.assertj.core.api.SoftAssertions;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import software.amazon.awssdk.services.s3.S3Client;

/** Runs {@code --check-unit} for every example unit in one guest. */
@Tag(Tier.LONG)
class CheckUnitBootTest extends BootScene {
    private static final Map<String, String> TOOLS = Map.of(
            "elb-presence",
            "ElbPresence",
            "lbmanager",
            "LbManager",
            "etcd-presence",
            "EtcdPresence",
            "etcd-aws-cluster",
            "EtcdAwsCluster",
            "clustercron",
            "ClusterCron");
    private static final String SERVICES =
            "systemctl show -p MainPID,NRestarts,ActiveState etcd-in-group elb-presence@app app;"
                    + " stat -c '%n %i %u %g' /run/etcd/cluster /run/elb-presence-app /var/lib/private/elb-presence-app /var/lib/etcd";

    private static final String ESCAPED = "'elb-presence@my\\x2dapp'";
    private static final String DROP_IN = "/etc/systemd/system/elb-presence@.service.d/own.conf";

    /** Replaces the tool, and records what its process sees. */
    private static final String PROBE = """
            #!/bin/sh
            exec >"$STATE_DIRECTORY/log" 2>&1
            env | grep -E '^(PASSWORD|URL|HOST|STATE_DIRECTORY|RUNTIME_DIRECTORY)=' | sort
            id; pwd; umask; ulimit -n; stat -Lc %a "$STATE_DIRECTORY"; cat "$KEY" "$CREDENTIALS_DIRECTORY/text"
            grep -E '^(Cap|NoNewPrivs|Seccomp:)' /proc/self/status
            ls /mnt /media /var/log; touch /srv/file /etc/file || true
            """;

    private static final String SANDBOX = """
            [Service]
            Type=oneshot
            RemainAfterExit=yes
            ExecStart=
            ExecStart=/opt/probe/elb-presence
            Environment="URL=a%%2Fb" HOST=%H KEY=%d/key PASSWORD=it's
            LoadCredential=key:/etc/hostname
            SetCredential=text:x\\\\y
            SupplementaryGroups=adm
            AmbientCapabilities=CAP_NET_BIND_SERVICE
            CapabilityBoundingSet=CAP_NET_BIND_SERVICE
            WorkingDirectory=-/srv
            UMask=0027
            StateDirectoryMode=0750
            LimitNOFILE=4000
            MemoryMax=1G
            ReadWritePaths=/srv "-/a b"
            InaccessiblePaths=/var/log
            BindReadOnlyPaths=/opt/probe:/mnt
            TemporaryFileSystem=/media:ro
            SystemCallFilter=@system-service
            SystemCallErrorNumber=EPERM
            SystemCallArchitectures=native
            IPAddressDeny=10.0.0.0/8 fd00::/8
            DeviceAllow=/dev/null rw
            """;

    private final SoftAssertions softly = new SoftAssertions();
    private final Set<String> unchecked = new HashSet<>();
    private Guest guest;

    @Test
    void everyUnitIsCheckedWithItsOwnSettingsAndKeepsRunning() throws Exception {
        vpc.expose(closedAfterwards(EtcdServer.start()).url(), 2379);
        String id = instanceInGroup();
        String balancer = moto.classic();
        String bucket = Moto.name("units");
        moto.client(S3Client.builder()).createBucket(r -> r.bucket(bucket));
        String etcd = "ETCDCTL_ENDPOINTS=http://etcd.example.com:2379\n";
        guest = guest(id, moto.privateIp(id)).env("AWS_METADATA_SERVICE_TIMEOUT", "20");
        install();
        guest.write("/etc/systemd/system/app.service", "[Service]\nExecStart=sleep infinity\n")
                .write(
                        "/etc/default/elb-presence-app",
                        "ELB_NAME=" + balancer + "\nOPTIONS=--termination-hook leave --aws-timeout 20s\n")
                .write(
                        "/etc/default/server-with-presence",
                        "ELB_NAME=" + balancer
                                + "\nSERVER=/root/server --port 80\nROLLCALL_DRAIN_TIMEOUT=3m\nROLLCALL_OPTIONS=--no-soft-drain --linger 5s\n")
                .write("/root/server", "#!/bin/sh\n")
                .write("/etc/default/lbmanager", etcd)
                .write(
                        "/etc/systemd/system/lbmanager.service.d/path.conf",
                        "[Service]\nExecStart=\nExecStart=/usr/local/bin/lbmanager --config-path /%p-2\n")
                .write(
                        "/etc/default/lbmanager-announce-app",
                        etcd + "KEY=elb/" + Moto.REGION + "/" + balancer + "/multiple\n")
                .write("/etc/default/etcd-presence", etcd + "PRESENCE=--all --root /shop\nLEAVE_ON=rebalance\n")
                .write(
                        "/etc/default/etcd-in-group",
                        "ROLLCALL_BACKUP_URL=s3://" + bucket
                                + "/etcd\nROLLCALL_HTTP=127.0.0.1:9200\nROLLCALL_WATCH_OPTIONS=--termination-hook leave\n")
                .write(
                        "/etc/default/clustercron-report",
                        "CLUSTERCRON_STORE=s3://" + bucket + "/jobs\nCLUSTERCRON_OPTIONS=--slot 1h --aws-timeout 20s\n"
                                + "CLUSTERCRON_FLEET=asg self\nCLUSTERCRON_COMMAND=/usr/bin/touch /run/report; TZ=UTC date\n")
                .boot();
        guest.sh(
                "chmod 755 /usr/local/bin/* /root/server; chmod 600 /etc/default/*; useradd --system etcd; groupadd docker");

        // Before the first start, the runtime folder does not exist.
        expect("etcd-aws-cluster", "etcd-in-group", "output file", "ok", "/run/etcd/cluster");
        softly.assertThat(guest.sh("ls -A /var/lib/etcd /run/etcd")).doesNotContain("member", "cluster");

        guest.sh("systemctl --no-block start etcd-in-group elb-presence@app");
        guest.awaitActive("etcd-in-group");
        guest.awaitActive("elb-presence@app");
        String before = guest.sh(SERVICES);

        Run presence = expect("elb-presence", "elb-presence@app", "hook/leave", "ok", "exists");
        expect(presence, "followed service", "ok", "app.service");
        softly.assertThat(presence.out()).doesNotContain("stop timeout");
        Run server = expect("elb-presence", "server-with-presence", "command", "failed", "/root/server");
        expect(server, "stop timeout", "warning", "is 3m, but a stop can take 275s");
        expect("lbmanager", "lbmanager", "keys", "warning", "/lbmanager-2");
        expect("lbmanager", "lbmanager-announce@app", "key", "ok", balancer + "/multiple/" + id);
        expect("etcd-presence", "etcd-presence", "notice rebalance", "ok", "can be read");
        expect("etcd-aws-cluster", "etcd-in-group", "next start", "ok", "restart");
        Run watch = expect("etcd-aws-cluster", "etcd-watch", "temporary folder", "ok", "writable for etcd");
        expect(watch, "--http", "ok", "127.0.0.1:9200");
        expect("etcd-aws-cluster", "etcd-leave", "etcd root role", "ok", "authorized");
        Run job =
                expect("clustercron", "clustercron@report.timer", "command line", "not checked", "bash runs the line");
        softly.assertThat(job.out()).contains("/bash is executable");
        expect(job, "timer", "warning", "is not enabled");
        expect("clustercron", "clustercron@other", "unit", "failed", "/etc/default/clustercron-other");
        softly.assertThat(unchecked).isEmpty();
        reportsMistakesThatSystemdAccepts();
        warnsIfOnlyASocketStartsTheService();
        softly.assertThat(server.out()).doesNotContain("stop signal");
        readsTheStopSignalOfADropIn();
        softly.assertThat(guest.run("lbmanager --check-unit app").exit()).isEqualTo(78);

        String shown = guest.run("script -qec 'stty cols 60; elb-presence --check-unit server-with-presence' /dev/null")
                .out();
        softly.assertThat(shown).contains("\033[1;31mFAILED", "Problems:");
        softly.assertThat(shown.replaceAll("\033\\[[\\d;]+m", "").lines().toList())
                .allMatch(line -> line.length() <= 60);

        softly.assertThat(guest.sh(SERVICES)).isEqualTo(before);
        softly.assertThat(guest.sh("ls /run; systemctl list-units --all --no-legend 'rollcall-*'"))
                .doesNotContain("report", "rollcall-check");
        softly.assertThat(moto.members(balancer)).containsExactly(id);
        namesEachPathThatEtcdCannotWrite();
        softly.assertAll();
    }

    @Test
    void theCheckRunsWhatSystemdHasLoaded() throws Exception {
        String balancer = moto.classic();
        guest = guest(moto.instance().instanceId()).env("AWS_METADATA_SERVICE_TIMEOUT", "20");
        provideCommands(guest, Map.of("elb-presence", "ElbPresence"));
        provideUnits(guest);
        // systemd reads the name of an environment file as a pattern, so that name has no backslash.
        guest.write("/etc/systemd/system/my\\x2dapp.service", "[Service]\nExecStart=sleep infinity\n")
                .write("/etc/default/elb-presence-myx2dapp", "ELB_NAME=" + balancer + "\nOPTIONS=--aws-timeout 20s\n")
                .program("/opt/probe/elb-presence", PROBE)
                .boot();

        Run ordinary = checkWith("[Service]\nNice=\n");
        assertThat(ordinary.exit()).as("%s", ordinary).isZero();
        assertThat(guest.sh("ls /var/lib/private")).isEqualTo("elb-presence-my\\x2dapp\n");

        String replaced = "[Service]\nExecStart=\nExecStart=/usr/local/bin/elb-presence ";
        for (String dropIn : List.of("\uFEFF" + replaced + "--wrong\n", replaced + "\\ \n--elb " + balancer + "\n")) {
            Run check = checkWith(dropIn);
            assertThat(check.exit()).as("%s", check).isEqualTo(64);
        }

        theCopyHasTheSettingsOfTheUnit();
        saysWhyItCouldNotCheck();
    }

    private void theCopyHasTheSettingsOfTheUnit() {
        checkWith(SANDBOX);
        String log = "/var/lib/private/elb-presence-my*/log";
        String ofCopy = guest.sh("cat " + log + "; rm " + log);
        guest.sh("systemctl start " + ESCAPED);

        assertThat(ofCopy).contains("URL=a%2Fb", "x\\y").isEqualTo(guest.sh("cat " + log));
    }

    private void saysWhyItCouldNotCheck() {
        guest.sh("echo Nice=1 >>" + DROP_IN);
        Run outdated = guest.run("elb-presence --check-unit " + ESCAPED);
        assertThat(outdated.exit()).as("%s", outdated).isEqualTo(69);
        assertThat(outdated.out()).contains("was not checked", "systemctl daemon-reload");

        guest.sh("rm /usr/local/libexec/rollcall/elb-presence/watch-turn.sh");
        Run incomplete = checkWith("");
        assertThat(CheckReport.of(incomplete).row("unit scripts").result()).isEqualTo("failed");
        assertThat(incomplete.err()).contains("watch-turn.sh is missing");

        guest.sh("systemctl mask --now dbus.socket dbus.service");
        Run withoutBus = guest.run("elb-presence --check-unit " + ESCAPED);
        assertThat(withoutBus.exit()).as("%s", withoutBus).isEqualTo(69);
        assertThat(withoutBus.err()).contains("--check-unit could not run");
    }

    private Run checkWith(String dropIn) {
        guest.sh("mkdir -p $(dirname " + DROP_IN + "); echo "
                + Base64.getEncoder().encodeToString(dropIn.getBytes(StandardCharsets.UTF_8)) + " | base64 -d >"
                + DROP_IN
                + "; systemctl daemon-reload");
        return guest.run("elb-presence --check-unit " + ESCAPED + " --json");
    }

    private void namesEachPathThatEtcdCannotWrite() {
        guest.sh("""
                systemctl stop etcd-in-group; mkdir /data; cp -a /var/lib/etcd /data/etcd
                printf 'ETCD_DATA_DIR=/data/etcd\\nETCD_LOGGER=zap\\nETCD_LOG_OUTPUTS=/var/log/etcd.log\\n' >> /etc/default/etcd-in-group
                """);
        softly.assertThat(
                        guest.run("etcd-aws-cluster --check-unit etcd-in-group").out())
                .contains("ReadWritePaths=/data/etcd", "ReadWritePaths=/var/log/etcd.log");
        guest.sh("""
                install -o etcd -m 640 /dev/null /var/log/etcd.log
                cd /etc/systemd/system; mkdir -p etcd-in-group.service.d
                printf '[Service]\\nReadWritePaths=/data/etcd\\nReadWritePaths=/var/log/etcd.log\\n' > etcd-in-group.service.d/paths.conf
                systemctl daemon-reload
                """);
        expect("etcd-aws-cluster", "etcd-in-group", "etcd paths", "ok", "writable for etcd");
        guest.sh("systemctl --no-block start etcd-in-group");
        guest.awaitActive("etcd-in-group");
        expect("etcd-aws-cluster", "etcd-watch", "data directory", "ok", "/data/etcd has the data");
    }

    private void reportsMistakesThatSystemdAccepts() {
        guest.sh("""
                cd /etc/systemd/system; mkdir clustercron@slip.service.d clustercron@slip.timer.d
                echo 'Environment="CLUSTERCRON_FLEET=asg self"' > clustercron@slip.service.d/override.conf
                printf '[Timer]\\nOnCalendar=0 6 * * *\\n' > clustercron@slip.timer.d/override.conf
                printf 'CLUSTERCRON_OPTION=-v\\nPGHOST=db\\nexport CLUSTERCRON_COMMAND=true\\n' > /etc/default/clustercron-slip
                echo 'export ELB_NAME=web' > /etc/default/elb-presence-ngnix
                systemctl daemon-reload
                """);
        Run slip = checkUnit("clustercron", "clustercron@slip");
        expect(slip, "unit sections", "warning", "line 1 of /etc/systemd/system/clustercron@slip.service.d/");
        expect(slip, "settings file", "warning", "CLUSTERCRON_OPTIONS?); line 3 is ignored");
        expect(slip, "timer", "failed", "OnCalendar=0 6 * * *");
        expect(slip, "command", "failed", "exited with 64");
        Run misspelled = checkUnit("elb-presence", "elb-presence@ngnix");
        expect(misspelled, "followed service", "failed", "ngnix.service, which does not exist");
        expect(misspelled, "command", "failed", "exited with 64");

        guest.sh("""
                cd /etc/systemd/system/clustercron@slip.timer.d
                printf '[Timer]\\nOnCalendar=2099-01-01\\n' > override.conf; sed -i '1a OnCalendar=' override.conf
                systemctl enable --now clustercron@slip.timer
                """);
        expect(checkUnit("clustercron", "clustercron@slip"), "timer", "ok", "is active for 2099-01-01");
        // An invalid schedule is found before systemd has loaded it.
        guest.sh("echo OnCalendar=@daily >> /etc/systemd/system/clustercron@slip.timer.d/override.conf");
        expect(checkUnit("clustercron", "clustercron@slip"), "timer", "failed", "OnCalendar=@daily");
    }

    private void warnsIfOnlyASocketStartsTheService() {
        guest.sh("""
                cd /etc/systemd/system
                printf '[Socket]\\nListenStream=/run/lazy.sock\\n[Install]\\nWantedBy=sockets.target\\n' > lazy.socket
                printf '[Unit]\\nRequires=lazy.socket\\n[Service]\\nExecStart=sleep infinity\\n' > lazy.service
                cp /etc/default/elb-presence-app /etc/default/elb-presence-lazy
                systemctl enable --now lazy.socket; systemctl enable elb-presence@lazy
                """);
        Run lazy = checkUnit("elb-presence", "elb-presence@lazy");
        expect(lazy, "followed service", "warning", "only lazy.socket starts lazy.service");
        guest.sh(CheckReport.of(lazy).row("followed service").remedy().replaceFirst("^run ", ""));
        expect(checkUnit("elb-presence", "elb-presence@lazy"), "followed service", "ok", "lazy.service");

        expect(lazy, "restart policy", "warning", "lazy.service has Restart=no");
        guest.sh("printf '[Service]\\nRestart=always\\n' >> /etc/systemd/system/lazy.service; systemctl daemon-reload");
        softly.assertThat(checkUnit("elb-presence", "elb-presence@lazy").out()).doesNotContain("restart policy");
    }

    private void readsTheStopSignalOfADropIn() {
        guest.sh("""
                cd /etc/systemd/system; mkdir server-with-presence.service.d
                cat > server-with-presence.service.d/own.conf <<END
                [Service]
                KillMode=control-group
                KillSignal=SIGQUIT
                END
                systemctl daemon-reload
                """);
        Run server = checkUnit("elb-presence", "server-with-presence");
        expect(server, "stop signal", "warning", "stops the command before the drain; KillSignal= is signal 3");
        guest.sh("rm -r /etc/systemd/system/server-with-presence.service.d; systemctl daemon-reload");
    }

    private Run checkUnit(String tool, String unit) {
        unchecked.remove(unit.replaceFirst("@.*", "@") + ".service");
        return guest.run(tool + " --check-unit " + unit + " --json");
    }

    private Run expect(String tool, String unit, String check, String result, String detail) {
        Run run = checkUnit(tool, unit);
        expect(run, check, result, detail);
        softly.assertThat(run.out()).doesNotContain("unit sections", "settings file");
        return run;
    }

    private void expect(Run run, String check, String result, String detail) {
        softly.check(() -> {
            CheckReport.Row row = CheckReport.of(run).row(check);
            assertThat(row.result() + ": " + row.detail())
                    .as("%s", run)
                    .startsWith(result)
                    .contains(detail);
        });
    }

    /** Installs the example units, and commands that start the tools from this build. */
    private void install() throws IOException {
        provideCommands(guest, TOOLS);
        provideScripts(guest);
        guest.bind(Servers.unpacked("etcd-server"), "/opt/etcd").link("/usr/bin/etcd", "/opt/etcd/usr/bin/etcd");
        try (Stream<Path> files = Files.list(ToolRunner.root().resolve("examples/systemd"))) {
            for (Path file : files.toList()) {
                guest.write("/etc/systemd/system/" + file.getFileName(), Files.readString(file));
                unchecked.add(file.getFileName().toString().replace(".timer", ".service"));
            }
        }
    }
}
