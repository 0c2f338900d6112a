package io.github.rollcall.clustercron;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.github.rollcall.etcd.EtcdConnection;
import io.github.rollcall.etcd.EtcdEntry;
import io.github.rollcall.harness.EtcdProxy;
import io.github.rollcall.harness.EtcdServer;
import io.github.rollcall.tool.Shutdown;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** The history in a real etcd: its bound, lost responses, concurrent runs and dead nodes. */
class RunRecorderTest {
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

    private static RunRecorder started(EtcdConnection connection, Optional<Duration> retention, Duration ttl) {
        RunRecorder recorder = new RunRecorder(connection, RunIdentity.create("report", "i-1"), null, retention, ttl);
        recorder.recordStart();
        return recorder;
    }

    private RunRecorder started() {
        return started(proxied, Optional.empty(), HeldKey.TTL);
    }

    private Job job() {
        return Job.of("report", direct.all(keys.prefix()));
    }

    @Test
    void theLargestHistoryIsBoundedAndCanBeRead() {
        RunResult worst = new RunResult(1, 1, Duration.ZERO, "\u0001".repeat(OutputTail.SIZE));
        RunRecorder outlastsAll = started();
        for (int i = 0; i < JobStatus.KEPT_RUNS + 3; i++) {
            started().recordEnd(worst, EtcdRetry.despiteSignals());
        }
        assertThat(direct.all(keys.historyPrefix())).hasSize(JobStatus.KEPT_RUNS);

        outlastsAll.recordEnd(SUCCESS, EtcdRetry.despiteSignals());

        assertThat(direct.all(keys.historyPrefix())).hasSize(JobStatus.KEPT_RUNS);
        assertThat(job().status().orElseThrow().lastSuccess()).isNotNull();
    }

    @Test
    void aLostResponseDoesNotRecordARunTwice() {
        proxy.pass("kv/txn").loseAnswer("kv/txn").loseAnswer("kv/txn");

        started().recordEnd(SUCCESS, EtcdRetry.despiteSignals());

        assertThat(job().status().orElseThrow().runs()).hasSize(1);
        assertThat(job().state(Instant.now())).isEqualTo(JobState.OK);
    }

    @Test
    void aRunThatIsRecordedMeanwhileIsNotOverwritten() {
        proxy.pass("kv/txn").meanwhile("kv/txn", () -> started(direct, Optional.empty(), HeldKey.TTL)
                .recordEnd(SUCCESS, EtcdRetry.despiteSignals()));

        started().recordEnd(SUCCESS, EtcdRetry.despiteSignals());

        assertThat(job().status().orElseThrow().runs()).hasSize(2);
    }

    @Test
    void aStartThatFailedIsRecordedInTheBackground() {
        proxy.loseRequest("kv/txn");

        RunRecorder recorder = started(proxied, Optional.empty(), Duration.ofSeconds(12));

        await().atMost(JobScene.LONG).until(() -> job().state(Instant.now()) == JobState.RUNNING);
        recorder.recordEnd(SUCCESS, EtcdRetry.despiteSignals());
    }

    @Test
    void aRunIsLostWhenItsNodeStopsRenewing() {
        RunRecorder recorder = started(proxied, Optional.empty(), Duration.ofSeconds(2));
        await().atMost(JobScene.LONG).until(() -> job().status().isPresent());

        proxy.close();

        await().atMost(JobScene.LONG).until(() -> job().state(Instant.now()) == JobState.LOST);
        recorder.recordEnd(SUCCESS, EtcdRetry.within(Duration.ZERO, Shutdown.byCode()));
    }

    @Test
    void theRunsOfAnUnnamedJobExpireAndShareALease() {
        for (int i = 0; i < 3; i++) {
            started(direct, Optional.of(Duration.ofDays(7)), HeldKey.TTL)
                    .recordEnd(SUCCESS, EtcdRetry.despiteSignals());
        }

        List<EtcdEntry> all = direct.all("/clustercron/");
        assertThat(all).hasSize(4);
        assertThat(all.stream().map(EtcdEntry::lease).distinct())
                .singleElement()
                .isNotEqualTo(0L);
    }
}
