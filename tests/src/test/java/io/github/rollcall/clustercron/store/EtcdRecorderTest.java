package io.github.rollcall.clustercron.store;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.github.rollcall.clustercron.command.RunResult;
import io.github.rollcall.clustercron.coordination.JobStore;
import io.github.rollcall.clustercron.coordination.RunReporter;
import io.github.rollcall.clustercron.history.Expectation;
import io.github.rollcall.clustercron.history.Heartbeat;
import io.github.rollcall.clustercron.history.Job;
import io.github.rollcall.clustercron.history.JobState;
import io.github.rollcall.clustercron.history.JobStatus;
import io.github.rollcall.clustercron.history.Recording;
import io.github.rollcall.clustercron.history.RunIdentity;
import io.github.rollcall.etcd.EtcdConnection;
import io.github.rollcall.harness.EtcdProxy;
import io.github.rollcall.harness.EtcdServer;
import io.github.rollcall.tool.Shutdown;
import io.github.rollcall.tool.internal.Retry;
import io.github.rollcall.tool.internal.Timeline;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The history in a real etcd: its bound, lost responses, concurrent runs and dead nodes. */
class EtcdRecorderTest {
    private static final Duration LONG = Duration.ofSeconds(90);
    private static final RunResult SUCCESS = new RunResult(0, 1, Duration.ofMillis(5), "");

    private final EtcdServer etcd = EtcdServer.start();
    private final EtcdProxy proxy = EtcdProxy.before(etcd);
    private final EtcdConnection direct = etcd.connect();
    private final EtcdConnection proxied = EtcdServer.connect(proxy.url());
    private final JobKeys keys = JobKeys.of("report");

    @AfterEach
    void stop() {
        direct.close();
        proxied.close();
        proxy.close();
        etcd.close();
    }

    private static RunReporter started(EtcdConnection connection, Duration ttl) {
        RunReporter reporter = reporter(connection, new Recording(new Expectation.Unchanged(), Optional.empty()), ttl);
        reporter.started();
        return reporter;
    }

    private static RunReporter reporter(EtcdConnection connection, Recording recording, Duration ttl) {
        RunIdentity run = RunIdentity.create("report", "i-1");
        Heartbeat heartbeat = new Heartbeat(ttl.dividedBy(6), ttl);
        return new RunReporter(
                new EtcdRecorder(connection, run, Instant.now(), recording, heartbeat), Timeline.system());
    }

    private static Retry retry() {
        return JobStore.retry(JobStore.USUAL_RETRY, Shutdown.byCode());
    }

    private RunReporter started() {
        return started(proxied, EtcdJobStore.TTL);
    }

    private Job job() {
        return new EtcdJobStore(direct).job("report");
    }

    @Test
    void theLargestHistoryIsBoundedAndCanBeRead() {
        RunResult worst = new RunResult(1, 1, Duration.ZERO, "\u0001".repeat(10_000));
        RunReporter outlastsAll = started();
        for (int i = 0; i < JobStatus.KEPT_RUNS + 3; i++) {
            started().ended(worst, retry());
        }
        assertThat(direct.all(keys.historyPrefix())).hasSize(JobStatus.KEPT_RUNS);

        outlastsAll.ended(SUCCESS, retry());

        assertThat(direct.all(keys.historyPrefix())).hasSize(JobStatus.KEPT_RUNS);
        assertThat(job().status().orElseThrow().lastSuccess()).isNotNull();
    }

    @Test
    void aLostResponseDoesNotRecordARunTwice() {
        proxy.pass("kv/txn").loseAnswer("kv/txn").loseAnswer("kv/txn");

        started().ended(SUCCESS, retry());

        assertThat(job().status().orElseThrow().runs()).hasSize(1);
        assertThat(job().state(Instant.now())).isEqualTo(JobState.OK);
    }

    @Test
    void aRunThatIsRecordedMeanwhileIsNotOverwritten() {
        proxy.pass("kv/txn")
                .meanwhile("kv/txn", () -> started(direct, EtcdJobStore.TTL).ended(SUCCESS, retry()));

        started().ended(SUCCESS, retry());

        assertThat(job().status().orElseThrow().runs()).hasSize(2);
    }

    @Test
    void aRunIsLostWhenItsNodeStopsRenewing() {
        RunReporter recorder = started(proxied, Duration.ofSeconds(2));
        await().atMost(LONG).until(() -> job().status().isPresent());

        proxy.close();

        await().atMost(LONG).until(() -> job().state(Instant.now()) == JobState.LOST);
        recorder.ended(SUCCESS, JobStore.retry(Duration.ZERO, Shutdown.byCode()));
    }

    @ParameterizedTest
    @ValueSource(strings = {"a", "a/b", "%2F", "%252F/%", "/", "ü b"})
    void aNameIsRecoveredFromItsKeys(String name) {
        assertThat(JobKeys.jobOf(JobKeys.of(name).running("1"))).contains(name);
    }
}
