package io.github.rollcall.install.boot;

import static org.assertj.core.api.Assertions.assertThat;

import io.github.rollcall.harness.EtcdServer;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import software.amazon.awssdk.services.s3.S3Client;

/** Sets a timer up as the page of clustercron does, repeats its job manually, and continues to the next scheduled run. */
class ManualRunRunbookTest extends RunbookScene {
    private static final String SCHEDULE = "/etc/systemd/system/clustercron@report.timer.d/test.conf";
    private static final String JOB = "#!/bin/sh\necho \"$HOME $PWD\" >> /run/runs\ntest -e /run/repaired\n";

    /** Deletes the newest claim of the job. */
    private interface ClaimRemoval {
        void run() throws IOException;
    }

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
        GuideScene.assumeAwsCli();
        moto.client(S3Client.builder()).createBucket(r -> r.bucket("jobs"));
        String history = setUpAndFail("s3://jobs/cron");
        String list = runbook.with("BUCKET", "jobs").with("PREFIX", "cron").next("aws s3 ls");
        String delete = runbook.next("aws s3 rm");

        repeatTheJob(
                history,
                () -> onWorkstation(
                        delete.replace("KEY", onWorkstation(list).strip().replaceFirst("(?s).* ", ""))));

        runbook.assertFollowed("etcdctl ");
        // A node checks for a pause only if the slot is free.
        onWorkstation(delete.replace("KEY", onWorkstation(list).strip().replaceFirst("(?s).* ", "")));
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

        aStopEndsEveryProcess();
        aCopyThatSplitsTheLineIsRefusedUntilItHasBraces();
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
        String history = setUpAndFail("etcd");
        String endpoint = "ETCDCTL_ENDPOINTS=" + etcd.url() + " ";
        String list = endpoint + runbook.next("etcdctl get");
        String delete = endpoint + runbook.next("etcdctl del");

        repeatTheJob(
                history,
                () -> onWorkstation(delete.replace(
                        "KEY", onWorkstation(list).lines().findFirst().orElseThrow())));

        runbook.assertFollowed("aws ");
    }

    /** Lets a scheduled run fail, and returns the command that shows the history. All runs of the test are in one slot. */
    private String setUpAndFail(String store) throws IOException {
        String etcd = "ETCDCTL_ENDPOINTS=http://etcd.example.com:2379";
        new Guide("../clustercron.md")
                .with("s3://BUCKET/PREFIX", store + "\n" + etcd)
                .with("--slot 1h", "--slot 438000h --aws-timeout 30s")
                .run(guest, "cat > /etc/default/clustercron-report");
        fireTheTimer();
        String history = etcd + " " + runbook.next("clustercron history") + " --store " + store;
        assertThat(states(history)).containsExactly("failed");
        return history;
    }

    private void repeatTheJob(String history, ClaimRemoval removal) throws IOException {
        guest.sh("touch /run/repaired");
        removal.run();
        guest.sh(runbook.next("systemctl start"));
        assertThat(states(history)).containsExactlyInAnyOrder("failed", "ok");

        fireTheTimer();
        assertThat(guest.sh("cat /run/runs")).as("runs without the last step").hasLineCount(2);

        runbook.says("delete its claim as in step 2");
        removal.run();
        fireTheTimer();
        assertThat(guest.sh("cat /run/runs").lines()).hasSize(3).containsOnly("/root /root");
        assertThat(states(history)).containsExactlyInAnyOrder("failed", "ok", "ok");
    }

    private void theRunbookExplainsWhyAPausedJobDidNotRun() throws IOException {
        Runbook pausing = new Runbook("clustercron-runbook.md", "Pausing a job").with("JOB", "report");
        Runbook search = new Runbook("clustercron-runbook.md", "A job did not run").with("JOB", "report");
        String store = " --store s3://jobs/cron";
        guest.sh(pausing.with("BUCKET", "jobs").with("PREFIX", "cron").next("clustercron pause"));
        fireTheTimer();

        assertThat(guest.sh(search.next("clustercron jobs") + store)).containsPattern("report .* i-.* paused");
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
                .map(line -> line.replaceFirst(".* ", ""))
                .toList();
    }
}
