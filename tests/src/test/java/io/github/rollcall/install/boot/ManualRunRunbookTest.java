package io.github.rollcall.install.boot;

import static org.assertj.core.api.Assertions.assertThat;

import io.github.rollcall.harness.EtcdServer;
import io.github.rollcall.harness.ToolRunner.Run;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import software.amazon.awssdk.services.s3.S3Client;

/** Sets a timer up as the page of clustercron does, repeats its job manually, and continues to the next scheduled run. */
class ManualRunRunbookTest extends RunbookScene {
    private static final String SCHEDULE = "/etc/systemd/system/clustercron@report.timer.d/test.conf";
    private static final String JOB = "#!/bin/sh\necho \"$HOME $PWD\" >> /run/runs\ntest -e /run/repaired\n";

    private Guest guest;
    private Runbook runbook;

    @BeforeEach
    void bootTheMaster() throws IOException {
        String id = instanceInGroup();
        guest = guest(id, moto.privateIp(id))
                .program("/usr/local/bin/report", JOB)
                .write(SCHEDULE, "[Timer]\nOnCalendar=\nOnCalendar=2199-01-01\n");
        boot(guest, "clustercron", "ClusterCron");
        runbook = new Runbook("clustercron-runbook.md", "Running a job manually").with("JOB", "report");
    }

    @Test
    void withS3() throws IOException {
        moto.client(S3Client.builder()).createBucket(r -> r.bucket("jobs"));
        repeatTheJob(setUpAndFail("s3://jobs/cron"));

        // A node checks for a pause only if the slot is free.
        guest.sh("sed -i 's/--slot 438000h//' /etc/default/clustercron-report");
        theRunbookExplainsWhyAPausedJobDidNotRun();
        aPauseWithTheUnitsSettingsStopsTheJob();
    }

    @Test
    void theUnitRunsALineAsCronDoes() throws IOException {
        moto.client(S3Client.builder()).createBucket(r -> r.bucket("lines"));

        define("wildcard", "", "rm -f ~/x/* && echo \"$HOME $PWD\" > /run/place");
        guest.sh("mkdir /root/x; touch /root/x/old; systemctl start clustercron@wildcard");
        assertThat(guest.sh("ls /root/x; cat /run/place")).isEqualTo("/root /root\n");

        define("pipe", "", "false | gzip > db.gz");
        assertThat(guest.run("systemctl start clustercron@pipe").exit()).isOne();

        define("background", "", "sh -c 'sleep 3601 &'");
        guest.sh("systemctl start clustercron@background; systemctl stop clustercron@background");
        assertThat(sleepers(3601)).isOne();

        define("timeout", "--timeout 2s", "(trap '' TERM; sleep 3602) & sleep 3602");
        assertThat(guest.run("systemctl start clustercron@timeout").exit()).isOne();
        assertThat(guest.sh("systemctl show -P ExecMainStatus clustercron@timeout"))
                .isEqualTo("124\n");
        assertThat(sleepers(3602)).isZero();

        define("grep", "", "yes ERROR | grep -q ERROR || touch /run/wrong");
        assertThat(guest.run("systemctl start clustercron@grep").exit()).isOne();
        guest.sh("test ! -e /run/wrong");

        aManualRunHasTheSettingsOfTheUnit();
        aStopEndsEveryProcess();
        aCopyThatSplitsTheLineIsRefusedUntilItHasBraces();
    }

    private void aManualRunHasTheSettingsOfTheUnit() {
        define("own", "", "echo \"$(id -un) $PWD $(nice) $(cat /run/prepared)\"; exit 7");
        guest.sh("""
                cd /etc/systemd/system; mkdir clustercron@own.service.d
                cat > clustercron@own.service.d/own.conf <<'EOF'
                [Service]
                User=daemon
                WorkingDirectory=/usr
                Nice=5
                ExecStartPre=+/bin/sh -c 'echo "a  b" > /run/prepared'
                EOF
                systemctl daemon-reload
                """);
        Run own = guest.run("clustercron run own");
        assertThat(own.exit()).as("%s", own).isEqualTo(7);
        assertThat(own.out()).isEqualTo("daemon /usr 5 a  b\n");

        Run missing = guest.run("clustercron run missing");
        assertThat(missing.exit()).isEqualTo(78);
        assertThat(missing.err()).contains("--now");

        define("long", "", "sleep 3605");
        guest.sh("setsid -f sh -c 'clustercron run long & echo $! > /run/pid; wait $!; echo $? > /run/exit'"
                + " > /dev/null 2>&1");
        guest.eventually("the job runs", () -> sleepers(3605) == 1);
        guest.sh("kill $(cat /run/pid)");
        guest.eventually(
                "the command exits", () -> guest.run("cat /run/exit").out().equals("143\n"));
        assertThat(sleepers(3605)).isZero();
    }

    private void aStopEndsEveryProcess() {
        define("child", "", "(trap '' TERM; sleep 3603) & sleep 3603");
        guest.sh("systemctl start --no-block clustercron@child");
        guest.eventually("the job runs", () -> sleepers(3603) == 2);
        guest.sh("systemctl stop clustercron@child");
        guest.eventually("no process is left", () -> sleepers(3603) == 0);

        define("deaf", "", "trap '' TERM; sleep 3604");
        guest.sh("cd /etc/systemd/system; mkdir clustercron@deaf.service.d;"
                + " printf '[Service]\\nTimeoutStopSec=2s\\n' > clustercron@deaf.service.d/stop.conf;"
                + " systemctl daemon-reload; systemctl start --no-block clustercron@deaf");
        guest.eventually("the job runs", () -> sleepers(3604) == 1);
        guest.sh("systemctl stop clustercron@deaf");
        guest.eventually("the job is killed after clustercron", () -> sleepers(3604) == 0);
    }

    private void aCopyThatSplitsTheLineIsRefusedUntilItHasBraces() {
        String unit = "/etc/systemd/system/clustercron@stale.service";
        define("stale", "", "rm -r /run/A ; ls /run/B");
        guest.sh("touch /run/A /run/B; systemctl cat clustercron@stale | sed '/^ExecStart/s/[{}]//g' > /run/unit;"
                + " mv /run/unit " + unit + "; systemctl daemon-reload");

        assertThat(guest.run("systemctl start clustercron@stale").exit()).isOne();
        assertThat(guest.sh("systemctl show -P ExecMainStatus clustercron@stale"))
                .isEqualTo("78\n");

        guest.sh("test -e /run/A; sed -i '/^ExecStart/s/CLUSTERCRON_COMMAND/{&}/' " + unit
                + "; systemctl daemon-reload; systemctl start clustercron@stale");
        assertThat(guest.sh("ls /run/[AB]")).isEqualTo("/run/B\n");
    }

    private void define(String job, String options, String line) {
        guest.sh("cat > /etc/default/clustercron-" + job + " <<'EOF'\nCLUSTERCRON_STORE=s3://lines/cron\n"
                + "CLUSTERCRON_OPTIONS=--aws-timeout 30s " + options + "\nCLUSTERCRON_FLEET=asg self\n"
                + "CLUSTERCRON_COMMAND=" + line + "\nEOF");
    }

    private long sleepers(int seconds) {
        return guest.run("grep -lxzs " + seconds
                        + " /proc/[0-9]*/cmdline | while read -r file; do cat ${file%/*}/comm; done")
                .out()
                .lines()
                .filter("sleep"::equals)
                .count();
    }

    @Test
    void withEtcd() throws IOException {
        EtcdServer etcd = closedAfterwards(EtcdServer.start());
        vpc.expose(etcd.url(), 2379);
        repeatTheJob(setUpAndFail("etcd"));
    }

    /** Lets a scheduled run fail, and returns the command that shows the history. Later runs have a new slot, which is free. */
    private String setUpAndFail(String store) throws IOException {
        String etcd = "ETCDCTL_ENDPOINTS=http://etcd.example.com:2379";
        new Guide("../clustercron.md")
                .with("s3://BUCKET/PREFIX", store + "\n" + etcd)
                .with("--slot 1h", "--slot 1h --aws-timeout 30s")
                .run(guest, "cat > /etc/default/clustercron-report");
        fireTheTimer();
        assertThat(guest.sh("cat /run/runs")).hasLineCount(1);
        // With the same command, the run in the earlier slot would also count for the new slot.
        guest.sh(
                "sed -i 's/--slot 1h/--slot 438000h/; /^CLUSTERCRON_COMMAND/s/$/ again/' /etc/default/clustercron-report");
        String history = etcd + " clustercron history report --store " + store;
        assertThat(states(history)).containsExactly("failed -");
        return history;
    }

    private void repeatTheJob(String history) {
        String run = runbook.next("clustercron run");
        assertThat(guest.run(run).exit()).as("the job's exit code").isOne();
        guest.sh("touch /run/repaired; " + run);

        fireTheTimer();
        assertThat(guest.sh("cat /run/runs").lines()).hasSize(4).containsOnly("/root /root");
        assertThat(states(history)).containsExactly("ok -", "ok yes", "failed yes", "failed -");
    }

    private void theRunbookExplainsWhyAPausedJobDidNotRun() throws IOException {
        Runbook pausing = new Runbook("clustercron-runbook.md", "Pausing a job").with("JOB", "report");
        Runbook search = new Runbook("clustercron-runbook.md", "A job did not run").with("JOB", "report");
        String store = " --store s3://jobs/cron";
        guest.sh(pausing.with("BUCKET", "jobs").with("PREFIX", "cron").next("clustercron pause"));
        fireTheTimer();

        assertThat(guest.sh(search.next("clustercron jobs") + store)).containsPattern("report .* i-.* paused");
        assertThat(guest.run("clustercron run report").exit()).isEqualTo(75);
        String journal = search.next("journalctl");
        guest.eventually("the journal has the reason", () -> guest.sh(journal).contains("the job is paused"));
        guest.sh(pausing.next("clustercron resume"));
    }

    private void aPauseWithTheUnitsSettingsStopsTheJob() {
        String withSettings =
                "systemd-run --quiet --pipe --collect -p EnvironmentFile=/etc/default/clustercron-report ";
        guest.sh("cp /etc/default/clustercron-report /etc/default/clustercron-held");
        String runs = guest.sh("cat /run/runs");

        assertThat(guest.sh(withSettings + "clustercron pause --new held")).isEqualTo("paused held\n");
        guest.sh("systemctl start clustercron@held");
        assertThat(guest.sh("cat /run/runs")).isEqualTo(runs);

        guest.sh(withSettings + "clustercron resume held; systemctl start clustercron@held");
        assertThat(guest.sh("cat /run/runs")).hasLineCount((int) runs.lines().count() + 1);
    }

    /** Makes the timer due once, and waits until its service has exited. */
    private void fireTheTimer() {
        String lastExit = "systemctl show --value -p ExecMainExitTimestampMonotonic clustercron@report";
        String before = guest.sh(lastExit);
        guest.sh("printf '[Timer]\\nOnCalendar=\\nOnCalendar=2199-01-01\\nOnActiveSec=1s\\n' > " + SCHEDULE
                + "; systemctl stop clustercron@report.timer; systemctl daemon-reload"
                + "; systemctl start clustercron@report.timer");
        guest.eventually(
                "the scheduled start is over", () -> !List.of(before, "0\n").contains(guest.sh(lastExit)));
    }

    private List<String> states(String history) {
        return guest.sh(history)
                .lines()
                .skip(1)
                .map(line -> line.replaceFirst(".* (\\S+) +(\\S+)$", "$1 $2"))
                .toList();
    }
}
