package io.github.rollcall.clustercron;

import static org.assertj.core.api.Assertions.assertThat;

import io.github.rollcall.harness.CheckReport;
import io.github.rollcall.harness.EtcdProxy;
import io.github.rollcall.harness.InProcess;
import io.github.rollcall.harness.InProcess.Run;
import io.github.rollcall.harness.JwtEtcd;
import io.grpc.Status;
import java.io.IOException;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** A JWT becomes stale at every change of etcd's users or roles. That must not be taken for a missing permission. */
class StaleTokenTest extends JobScene {
    private static final String OPTIONS = "-v --job report --slot 438000h";

    private final JwtEtcd secured = new JwtEtcd(etcd);
    private final EtcdProxy proxy = EtcdProxy.before(etcd);

    StaleTokenTest() {
        super(JwtEtcd.options());
        etcd.addUser("cron", "password", "/clustercron/");
        etcd.addUser("slots", "password", "/clustercron/report/");
        secured.enableAuth();
    }

    @AfterEach
    void closeTheProxy() {
        proxy.close();
    }

    private InProcess jobOf(String user, String options) {
        return job(options, "echo ran >> runs")
                .env("ETCDCTL_ENDPOINTS", proxy.url().toString())
                .env("ETCDCTL_USER", user + ":password");
    }

    private void pause() {
        Run pause = tool().env("ETCDCTL_USER", "cron:password")
                .args("pause", "--new", "report")
                .run();
        assertThat(pause.exit()).as("%s", pause).isZero();
    }

    /** Refuses reads until the client gives up, and lets the next request pass. */
    private void keepTheTokenStale() {
        for (int i = 0; i < JwtEtcd.ATTEMPTS; i++) {
            proxy.refuse("kv/range", Status.Code.INVALID_ARGUMENT, "etcdserver: revision of auth store is old");
        }
    }

    @Test
    void aPausedJobStaysPausedWhileRolesAreAdded() throws IOException {
        pause();
        // The first read is that of the slot, which needs the login. The roles are added before the pause is read.
        proxy.pass("kv/range").meanwhile("kv/range", secured::addRole);
        proxy.pass("auth/authenticate").meanwhile("auth/authenticate", secured::addRole);

        Run run = jobOf("cron", OPTIONS).run();

        assertThat(lines("runs")).as("%s", run).isEmpty();
        assertThat(run.exit()).as("%s", run).isEqualTo(1);
        assertThat(run.err()).contains("the job is paused");
        assertThat(proxy.done("auth/authenticate")).isEqualTo(3);
    }

    @Test
    void aRoleThatCannotReadThePauseRunsNothing() throws IOException {
        Run run = jobOf("slots", OPTIONS).run();

        assertThat(lines("runs")).as("%s", run).isEmpty();
        assertThat(run.exit()).as("%s", run).isEqualTo(77);
        assertThat(run.err()).contains("permission denied", "docs/security.md#rights-in-etcd");
        assertThat(jobOf("cron", OPTIONS).run().exit())
                .as("with the rights to /clustercron/")
                .isZero();
    }

    @Test
    void aTokenThatStaysStaleFailsTheRunAndLeavesTheSlotFree() throws IOException {
        proxy.pass("kv/range").pass("kv/range");
        keepTheTokenStale();

        Run run = jobOf("cron", OPTIONS).run();

        assertThat(run.exit()).as("%s", run).isEqualTo(77);
        assertThat(lines("runs")).isEmpty();
        assertThat(jobOf("cron", OPTIONS).run().exit()).isZero();
    }

    @Test
    void theCheckDoesNotTakeAStaleTokenForAMissingRight() {
        proxy.onlyFor("/paused");
        keepTheTokenStale();

        CheckReport report =
                CheckReport.of(jobOf("cron", OPTIONS + " --check --json").run());

        assertThat(report.exit()).as("%s", report).isEqualTo(77);
        assertThat(report.row("pause").toString()).contains("is old").doesNotContain("grant-permission");
    }
}
