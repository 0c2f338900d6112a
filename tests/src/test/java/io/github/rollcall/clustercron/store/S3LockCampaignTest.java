package io.github.rollcall.clustercron.store;

import static java.time.Duration.ofMinutes;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.github.rollcall.aws.AwsClients;
import io.github.rollcall.aws.internal.s3.S3Options;
import io.github.rollcall.clustercron.command.RunResult;
import io.github.rollcall.clustercron.coordination.CoordinatedRun;
import io.github.rollcall.clustercron.coordination.CoordinatedRun.Turn;
import io.github.rollcall.clustercron.coordination.JobPlan;
import io.github.rollcall.clustercron.coordination.JobStore;
import io.github.rollcall.clustercron.history.Expectation;
import io.github.rollcall.clustercron.history.Heartbeat;
import io.github.rollcall.clustercron.history.Recording;
import io.github.rollcall.clustercron.history.RunIdentity;
import io.github.rollcall.harness.InProcess;
import io.github.rollcall.harness.MemoryBucket;
import io.github.rollcall.harness.Simulation;
import io.github.rollcall.harness.Tier;
import io.github.rollcall.tool.RollcallException;
import io.github.rollcall.tool.internal.Timeline;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Nodes whose clocks are up to an hour apart start one job with {@code --no-overlap} in S3, on a simulated clock. */
class S3LockCampaignTest {
    private static final String LOCK = "cron/jobs/import/lock";
    private static final Duration EXPIRY = Heartbeat.LONGEST;
    private static final Duration START_INTERVAL = ofSeconds(45);

    enum Fault {
        NODE_DIES,
        NODE_FREEZES,
        SHORT_OUTAGE,
        LONG_OUTAGE
    }

    private final Simulation time = new Simulation(177);
    private final Simulation.Host trueClock = time.host();
    private final MemoryBucket bucket;
    private final AwsClients clients;
    private final List<Node> running = new ArrayList<>();
    private volatile boolean isDown;

    S3LockCampaignTest() throws IOException {
        bucket = new MemoryBucket(trueClock, () -> isDown);
        clients = bucket.clients();
    }

    @AfterEach
    void stop() {
        time.close();
        bucket.close();
    }

    /** One process. While it is frozen, none of its waits ends. */
    private final class Node implements Timeline {
        final Simulation.Host host = time.host();
        final CompletableFuture<Boolean> finish = new CompletableFuture<>();
        CompletableFuture<Boolean> thawed = CompletableFuture.completedFuture(true);
        final JobStore store = new S3JobStore(
                clients,
                S3StoreSettings.parse("--store", "s3://" + MemoryBucket.NAME + "/cron", new S3Options()),
                this);

        JobStore.Lock lock() {
            return store.lock(RunIdentity.create("import", "i-1"));
        }

        void run() {
            Recording recording = new Recording(new Expectation.Unchanged(), Optional.empty());
            JobPlan plan = new JobPlan("import", Optional.empty(), true, recording);
            try {
                var _ = new CoordinatedRun(store, plan, "i-1", host.shutdown(), this).run(Turn.NOW, mayRetry -> {
                    running.add(this);
                    await(FOREVER, finish);
                    running.remove(this);
                    return new RunResult(0, 1, Duration.ZERO, "");
                });
            } catch (RollcallException e) {
                assertThat(e.isTransient()).as("%s", e).isTrue();
            }
        }

        @Override
        public void await(Duration limit, CompletableFuture<?>... events) {
            host.await(limit, events);
            host.await(FOREVER, thawed);
        }

        @Override
        public void start(String name, Runnable task) {
            host.start(name, task);
        }

        @Override
        public long nanoTime() {
            return host.nanoTime();
        }

        @Override
        public double random() {
            return host.random();
        }

        @Override
        public Instant instant() {
            return host.instant();
        }
    }

    @ParameterizedTest
    @EnumSource
    void aSecondRunStartsOnlyAfterTheHoldersHeartbeatHasExpired(Fault fault) {
        IntStream.range(0, Tier.size(2, 25)).forEach(seed -> play(fault, new Random(seed * 7919L), "seed " + seed));
    }

    private void play(Fault fault, Random random, String seed) {
        startsFor(START_INTERVAL.plusSeconds(random.nextInt(150)), random);
        assertThat(running).as(seed).hasSize(1);
        Node holder = running.get(0);

        switch (fault) {
            case NODE_DIES -> {
                holder.host.kill();
                running.remove(holder);
                expectTakeover(random, seed, 0);
            }
            case NODE_FREEZES -> {
                holder.thawed = new CompletableFuture<>();
                expectTakeover(random, seed, 1);
                holder.thawed.complete(true);
                time.sleep(ofSeconds(random.nextInt(90)));
                holder.finish.complete(true);
            }
            case SHORT_OUTAGE -> outage(ofSeconds(1 + random.nextInt(54)), random);
            case LONG_OUTAGE -> {
                outage(EXPIRY.plusSeconds(random.nextInt(120)), random);
                // The holder and a new start can race for the expired lock, as they can in etcd.
                time.sleep(ofSeconds(10));
                assertThat(running).as(seed).contains(holder).hasSizeLessThan(3);
                if (running.size() == 2) {
                    holder.finish.complete(true);
                }
            }
        }

        time.sleep(ofSeconds(1));
        List<Node> survivor = List.copyOf(running);
        startsFor(ofMinutes(3), random);
        assertThat(running)
                .as("%s: the lock excludes other runs again", seed)
                .hasSize(1)
                .isEqualTo(survivor);
        running.get(0).finish.complete(true);
        time.sleep(ofSeconds(15));
        assertThat(bucket.keys("cron/jobs/")).as(seed).containsExactly("cron/jobs/import/status");
    }

    /** The last heartbeat is at most a minute old, so the lock lasts one to two more minutes. */
    private void expectTakeover(Random random, String seed, int before) {
        startsFor(ofSeconds(59), random);
        assertThat(running).as("%s: before the lock expires", seed).hasSize(before);
        startsFor(ofSeconds(62), random);
        startsFor(START_INTERVAL, random);
        assertThat(running).as("%s: after the lock has expired", seed).hasSize(before + 1);
    }

    private void outage(Duration length, Random random) {
        List<Node> before = List.copyOf(running);
        isDown = true;
        startsFor(length, random);
        assertThat(running).as("during an outage").isEqualTo(before);
        isDown = false;
    }

    /** Lets time pass, while two nodes start the job at a random moment of each interval. */
    private void startsFor(Duration length, Random random) {
        for (long left = length.toMillis(); left > 0; left -= START_INTERVAL.toMillis()) {
            long interval = Math.min(left, START_INTERVAL.toMillis());
            long offset = random.nextLong(interval);
            time.sleep(Duration.ofMillis(offset));
            for (int i = 0; i < 2; i++) {
                Node node = new Node();
                node.host.clockError(ofSeconds(random.nextInt(3_600) - 1_800L));
                node.start("job", node::run);
            }
            time.sleep(Duration.ofMillis(interval - offset));
        }
    }

    @Test
    void aRunThatLostItsLockSaysSoOnceAndLeavesTheLockAlone() {
        Node frozen = new Node();
        JobStore.Lock first = frozen.lock();
        JobStore.Lock second = new Node().lock();

        String log = InProcess.logOf(() -> {
            assertThat(first.acquire()).isTrue();
            frozen.thawed = new CompletableFuture<>();
            time.sleep(EXPIRY);
            assertThat(second.acquire()).isFalse();
            time.sleep(ofSeconds(1));
            assertThat(second.acquire()).isTrue();
            frozen.thawed.complete(true);
            time.sleep(ofMinutes(3));
        });

        assertThat(log).containsOnlyOnce("the lock expired and another run has started");
        assertThat(first.isHeld()).isFalse();
        first.release();
        assertThat(bucket.keys(LOCK)).containsExactly(LOCK);
        assertThat(second.isHeld()).isTrue();
    }

    @Test
    void aWriteThatArrivesAfterTheEndOfItsRunHoldsNoLock() {
        Node first = new Node();
        first.start("job", first::run);
        time.sleep(ofSeconds(1));
        String content = new StoreObjects(
                        clients, S3StoreSettings.parse("--store", "s3://" + MemoryBucket.NAME, new S3Options()))
                .read(LOCK)
                .orElseThrow()
                .text();
        assertThat(new Node().lock().acquire()).as("during the run").isFalse();
        first.finish.complete(true);
        time.sleep(ofSeconds(1));

        bucket.put(LOCK, content, trueClock.instant());

        assertThat(new Node().lock().acquire()).isTrue();
    }

    @Test
    void anotherProgramsObjectIsNeitherReplacedNorDeleted() {
        bucket.put(LOCK, "{\"owner\": \"another program\"}", trueClock.instant().minusSeconds(86_400));
        JobStore.Lock lock = new Node().lock();

        assertThatThrownBy(lock::acquire)
                .hasMessageContaining("does not recognize")
                .hasMessageContaining(LOCK);
        lock.release();

        assertThat(bucket.requests()).containsExactly("PUT " + LOCK, "GET " + LOCK, "GET " + LOCK);
    }
}
