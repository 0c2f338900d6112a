package io.github.rollcall.clustercron;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.gson.JsonObject;
import io.github.rollcall.clustercron.command.CommandRunner;
import io.github.rollcall.clustercron.command.RunResult;
import io.github.rollcall.clustercron.coordination.JobStore;
import io.github.rollcall.clustercron.coordination.SlotClaim;
import io.github.rollcall.clustercron.history.RunIdentity;
import io.github.rollcall.clustercron.slot.CronSlot;
import io.github.rollcall.clustercron.slot.RetryWindow;
import io.github.rollcall.clustercron.slot.Slot;
import io.github.rollcall.clustercron.store.EtcdJobStore;
import io.github.rollcall.etcd.EtcdConnection;
import io.github.rollcall.etcd.EtcdOptions;
import io.github.rollcall.harness.EtcdProxy;
import io.github.rollcall.harness.EtcdServer;
import io.github.rollcall.tool.ExitCode;
import io.github.rollcall.tool.RollcallException;
import io.github.rollcall.tool.Shutdown;
import io.github.rollcall.tool.internal.Timeline;
import java.net.URI;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The protocol of {@code --slot}, on a real etcd and over connections that break. */
class SlotClaimTest {
    private final EtcdServer etcd = EtcdServer.start();
    private final EtcdProxy proxy = EtcdProxy.before(etcd);
    private final List<EtcdConnection> open = new CopyOnWriteArrayList<>();
    private final EtcdConnection connection = connect(etcd.url(), 2);
    private final Shutdown shutdown = Shutdown.byCode();
    private final CronSlot slot = CronSlot.at(Instant.now(), "backup", Duration.ofMinutes(1));
    private final SlotClaim ours = claim(proxy.url(), slot);
    private final SlotClaim theirs = claim(etcd.url(), slot);

    @AfterEach
    void end() {
        open.forEach(EtcdConnection::close);
        proxy.close();
        etcd.close();
    }

    private EtcdConnection connect(URI url, int timeoutSeconds) {
        EtcdConnection one = new EtcdOptions().connect(List.of(url), Duration.ofSeconds(timeoutSeconds));
        open.add(one);
        return one;
    }

    private SlotClaim claim(URI url, CronSlot slot) {
        return new SlotClaim(
                new EtcdJobStore(connect(url, 2)),
                new Slot(slot, Optional.empty()),
                RunIdentity.create("backup", "i-some"),
                RetryWindow.closed(shutdown),
                shutdown,
                InstantSource.system());
    }

    private JsonObject leaseOf(String key) {
        JsonObject lease = new JsonObject();
        lease.addProperty("ID", connection.get(key).orElseThrow().lease());
        return lease;
    }

    @Test
    void ofManyAtOnceOneGetsIt() throws Exception {
        ExecutorService threads = Executors.newFixedThreadPool(8);
        Callable<Boolean> run = () -> claim(etcd.url(), slot).claim();
        int taken = 0;
        for (Future<Boolean> one : threads.invokeAll(Collections.nCopies(8, run))) {
            taken += one.get() ? 1 : 0;
        }
        threads.shutdown();

        assertThat(taken).isOne();
    }

    @Test
    void theKeyOutlivesAnySkewAndThenGoes() {
        assertThat(ours.claim()).isTrue();
        assertOutlivesAnySkew();

        assertThat(run(command())).isZero();

        assertOutlivesAnySkew();
    }

    /** Without words there is nothing to run. */
    private CommandRunner command(String... words) {
        String[] line = Stream.concat(Stream.of("elb", "web"), Stream.of(words)).toArray(String[]::new);
        return new CommandRunner(
                new CronJob(ThrottledFleetTest.options(line)).commandSettings(),
                Optional.empty(),
                shutdown,
                Timeline.system());
    }

    private int run(CommandRunner command) {
        RunResult result = ours.run(() -> command.run(() -> true, Optional.empty()));
        JobStore.retry(JobStore.USUAL_RETRY, Shutdown.byCode()).run(() -> ours.recordEnd(result));
        return result.exit();
    }

    private String kept() {
        return connection.get(slot.key()).orElseThrow().value();
    }

    private void assertOutlivesAnySkew() {
        assertThat(etcd.ask("lease/timetolive", leaseOf(slot.key())).get("TTL").getAsLong())
                .isBetween(3 * slot.length().toSeconds(), slot.retention().toSeconds());
    }

    @Test
    void oneThatIsGivenBackIsFreeAtOnce() {
        assertThat(ours.claim()).isTrue();
        JobStore.retry(JobStore.USUAL_RETRY, Shutdown.byCode()).run(ours::releaseIfUnused);

        assertThat(theirs.claim()).isTrue();
        JobStore.retry(JobStore.USUAL_RETRY, Shutdown.byCode()).run(ours::releaseIfUnused);
        assertThat(theirs.isFreeUntil(Instant.EPOCH))
                .as("nobody gives back what is another's")
                .isFalse();
    }

    @Test
    void anErrorAsTheCommandStartsKeepsTheSlotForItMayRun() {
        CommandRunner broken = null;
        assertThat(ours.claim()).isTrue();

        assertThatThrownBy(() -> run(broken)).isInstanceOf(NullPointerException.class);
        JobStore.retry(JobStore.USUAL_RETRY, Shutdown.byCode()).run(ours::releaseIfUnused);

        assertThat(theirs.claim()).isFalse();
    }

    @Test
    void aStartPastTheLastOneIsAnsweredToo() {
        SlotClaim late =
                claim(etcd.url(), CronSlot.at(Instant.now().minusSeconds(60), "backup", Duration.ofSeconds(10)));

        assertThat(late.claim()).isTrue();
    }

    @Test
    void anErrorOnAThreadEndsNoCommand() {
        CommandRunner command = command("true");

        shutdown.broken();

        assertThat(command.run(() -> true, Optional.empty()).exit()).isZero();
    }

    /** As an operator does where a run hangs, so that another node runs the job. */
    @Test
    void whereTheKeyWasDeletedTheEndIsNotRecorded() {
        assertThat(ours.claim()).isTrue();
        connection.transaction().delete(slot.key()).commit();
        assertThat(theirs.claim()).isTrue();
        String another = kept();

        assertThat(run(command())).isZero();

        assertThat(kept()).isEqualTo(another);
    }

    /** In an upgrade node by node: it runs the job, too, where these are missing. */
    @Test
    void aNodeOf010CanReadThatTheSlotIsTaken() {
        assertThat(ours.claim()).isTrue();

        assertThat(kept()).startsWith("{").contains("\"run\":\"", "\"instance\":\"i-some\"", "\"started\":\"20");
    }

    // --- connections that break

    @ParameterizedTest
    @ValueSource(strings = {"kv/range", "lease/grant", "kv/txn"})
    void whatWasLostIsResolvedByWhatTheKeySays(String path) {
        proxy.loseRequest(path).loseAnswer(path);
        assertThat(ours.isFreeUntil(Instant.EPOCH)).isTrue();
        assertThat(ours.claim()).isTrue();

        assertThat(theirs.claim()).isFalse();
        assertThat(kept()).contains("\"started\":\"20");
    }

    @Test
    void itIsGivenBackAlsoWhereAnswersAreLost() {
        assertThat(ours.claim()).isTrue();
        proxy.loseAnswer("lease/revoke").loseRequest("lease/revoke");

        JobStore.retry(JobStore.USUAL_RETRY, Shutdown.byCode()).run(ours::releaseIfUnused);

        assertThat(theirs.claim()).isTrue();
    }

    @Test
    void anAnswerThatWasLostIsNotTakenForOursWhenAnotherWasFaster() {
        proxy.loseRequest("kv/txn");
        assertThat(theirs.claim()).isTrue();

        assertThat(ours.claim()).isFalse();
    }

    @Test
    void withoutAnAcknowledgementNobodyMayRunUntilTheSlotIsGivenBack() {
        CronSlot brief = CronSlot.at(Instant.now(), "backup", Duration.ofSeconds(3));
        SlotClaim ours = claim(proxy.url(), brief);
        proxy.holdAllAnswers("kv/txn");

        assertThatThrownBy(ours::claim)
                .isInstanceOfSatisfying(
                        RollcallException.class, f -> assertThat(f.exit()).isEqualTo(ExitCode.UNAVAILABLE));

        assertThat(claim(etcd.url(), brief).claim())
                .as("it may have started, as far as anybody can tell")
                .isFalse();
        JobStore.retry(JobStore.USUAL_RETRY, Shutdown.byCode()).run(ours::releaseIfUnused);
        assertThat(claim(etcd.url(), brief).claim()).isTrue();
    }

    @Test
    void aRestartOfEtcdLosesNothing() {
        assertThat(ours.claim()).isTrue();
        etcd.kill();
        etcd.startAgain();
        assertThat(theirs.claim()).isFalse();
        assertThat(theirs.isFreeUntil(Instant.EPOCH)).isFalse();
    }
}
