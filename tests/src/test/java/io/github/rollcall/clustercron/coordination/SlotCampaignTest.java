package io.github.rollcall.clustercron.coordination;

import static java.time.Duration.ZERO;
import static java.time.Duration.ofMillis;
import static java.time.Duration.ofMinutes;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;

import io.github.rollcall.aws.internal.s3.S3Options;
import io.github.rollcall.clustercron.command.RunResult;
import io.github.rollcall.clustercron.coordination.CoordinatedRun.Turn;
import io.github.rollcall.clustercron.history.Expectation;
import io.github.rollcall.clustercron.history.Recording;
import io.github.rollcall.clustercron.history.RunIdentity;
import io.github.rollcall.clustercron.history.Trigger;
import io.github.rollcall.clustercron.slot.Slot;
import io.github.rollcall.clustercron.slot.SlotLength;
import io.github.rollcall.clustercron.store.EtcdJobStore;
import io.github.rollcall.clustercron.store.S3JobStore;
import io.github.rollcall.clustercron.store.S3StoreSettings;
import io.github.rollcall.etcd.EtcdConnection;
import io.github.rollcall.harness.EtcdServer;
import io.github.rollcall.harness.MemoryBucket;
import io.github.rollcall.harness.MemoryEtcd;
import io.github.rollcall.harness.Simulation;
import io.github.rollcall.harness.Tier;
import io.github.rollcall.tool.Shutdown;
import java.io.IOException;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * A master and two standbys share a slot on a simulated clock, and a second actor makes one ordinary change after one of their
 * requests. The long form tries every request in turn. The short form tries a seeded sample.
 */
class SlotCampaignTest {
    private static final Duration GRACE = ofSeconds(4);
    private static final Duration COMMAND = ofSeconds(40);

    /** The longest time that a standby may stay after a command has started. */
    private static final Duration SHORTLY = ofSeconds(20);

    /** The longest time between the last check of the pause and the start of the command. */
    private static final Duration PAUSE_DELAY = ofSeconds(6);

    /** Which nodes lack the command. The last standby always has it. */
    enum Fleet {
        COMPLETE(0),
        MASTER_LACKS_THE_COMMAND(1),
        TWO_LACK_THE_COMMAND(2);

        private final int lacking;

        Fleet(int lacking) {
            this.lacking = lacking;
        }
    }

    enum Change {
        NONE,
        ANOTHER_NODE_CLAIMS_AND_GIVES_BACK,
        MASTER_IS_STOPPED,
        MASTER_IS_KILLED,
        STANDBY_LEAVES_SERVICE,
        LATE_MASTER_STARTS,
        JOB_IS_PAUSED,
        JOB_IS_PAUSED_WHILE_A_REQUEST_HANGS,
        JOB_IS_FORGOTTEN
    }

    private final Simulation time = new Simulation(63);
    private int scenes;

    @AfterEach
    void stopNodes() {
        time.close();
    }

    @ParameterizedTest
    @EnumSource(Fleet.class)
    void inEtcd(Fleet fleet) throws IOException {
        try (MemoryEtcd etcd = new MemoryEtcd(time::nanoTime, () -> false);
                EtcdConnection connection = EtcdServer.connect(etcd.url())) {
            campaign(new EtcdJobStore(connection), fleet);
        }
    }

    @ParameterizedTest
    @EnumSource(Fleet.class)
    void inS3(Fleet fleet) throws IOException {
        try (MemoryBucket bucket = new MemoryBucket(time.host(), () -> false)) {
            S3StoreSettings settings =
                    S3StoreSettings.parse("--store", "s3://" + MemoryBucket.NAME + "/cron", new S3Options());
            campaign(new S3JobStore(bucket.clients(), settings, time.host()), fleet);
        }
    }

    private void campaign(JobStore store, Fleet fleet) {
        int steps = new Scene(store, fleet, Change.NONE, 0).play();
        List<Runnable> all = new ArrayList<>();
        for (Change change : Change.values()) {
            IntStream.rangeClosed(1, change == Change.NONE ? 0 : steps)
                    .forEach(step -> all.add(() -> new Scene(store, fleet, change, step).play()));
        }
        Collections.shuffle(all, new Random(fleet.lacking));
        all.stream().limit(Tier.size(5, all.size())).forEach(Runnable::run);
    }

    private final class Node {
        final Simulation.Host host = time.host();
        final Shutdown shutdown = host.shutdown();
        boolean isInService = true;
        Optional<Duration> exitedAt = Optional.empty();
    }

    /** One slot of one job. */
    private final class Scene {
        private final JobStore store;
        private final Fleet fleet;
        private final Change change;
        private final int changeAfter;
        private final String job = "job" + scenes++;
        private final Slot slot = Slot.at(time.host().instant(), job, SlotLength.parse("1mo"), ZoneOffset.UTC);
        private final Random latency;
        private final List<Node> nodes = List.of(new Node(), new Node(), new Node());
        private final List<Duration> starts = new ArrayList<>();
        private Optional<Duration> pausedAt = Optional.empty();
        private Duration hang = ZERO;
        private int steps;

        Scene(JobStore store, Fleet fleet, Change change, int changeAfter) {
            this.store = store;
            this.fleet = fleet;
            this.change = change;
            this.changeAfter = changeAfter;
            this.latency = new Random(fleet.lacking);
        }

        /** Runs the scene, checks the guarantees, and returns the number of requests. */
        int play() {
            for (int i = 0; i < nodes.size(); i++) {
                Node node = nodes.get(i);
                Turn standby = new Turn(node.host.instant().plus(GRACE), () -> node.isInService);
                start(node, i == 0 ? Turn.NOW : standby, i >= fleet.lacking);
            }
            time.sleep(ofMinutes(2));
            checkEnd();
            return steps;
        }

        private void start(Node node, Turn turn, boolean hasCommand) {
            JobPlan plan = new JobPlan(
                    job,
                    Optional.of(slot),
                    false,
                    new Recording(
                            new Expectation.Unchanged(),
                            Optional.empty(),
                            Trigger.SCHEDULE,
                            Optional.of(new SlotLength.Fixed(slot.span().length()))),
                    Optional.of("digest"),
                    Optional.empty());
            JobStore observed = observed(JobStore.class, store, node);
            node.host.start("job", () -> {
                Optional<RunResult> result = new CoordinatedRun(
                                observed, plan, "i-" + nodes.indexOf(node), node.shutdown, node.host)
                        .run(turn, mayRetry -> command(node, hasCommand));
                node.exitedAt = result.isEmpty() ? Optional.of(time.elapsed()) : Optional.empty();
            });
        }

        private RunResult command(Node node, boolean exists) {
            if (!exists || node.shutdown.isRequested()) {
                return RunResult.notStarted(127);
            }
            assertThat(starts).as("earlier runs in %s", this).isEmpty();
            pausedAt.ifPresent(paused -> assertThat(time.elapsed().minus(paused))
                    .as("the time from the pause to the start in %s", this)
                    .isLessThan(PAUSE_DELAY));
            starts.add(time.elapsed());
            node.host.await(COMMAND);
            return new RunResult(0, 1, COMMAND, "");
        }

        private void checkEnd() {
            boolean isFree = store.holderOf(slot).isEmpty();
            if (starts.isEmpty()) {
                boolean isExcused = pausedAt.isPresent() ? isFree : change == Change.MASTER_IS_KILLED && !isFree;
                assertThat(isExcused).as("nobody ran the job in %s", this).isTrue();
                return;
            }
            assertThat(isFree).as("a used slot is free in %s", this).isFalse();
            Duration limit = starts.get(0).plus(SHORTLY).plus(hangs() ? PAUSE_DELAY.multipliedBy(2) : ZERO);
            nodes.forEach(node -> node.exitedAt.ifPresent(exit ->
                    assertThat(exit).as("the exit of a standby in %s", this).isLessThan(limit)));
        }

        private boolean hangs() {
            return change == Change.JOB_IS_PAUSED_WHILE_A_REQUEST_HANGS;
        }

        /** Delays each request of a node, and counts it as a step. */
        private <T> T observed(Class<T> type, Object target, Node node) {
            return type.cast(Proxy.newProxyInstance(
                    type.getClassLoader(), new Class<?>[] {type}, (self, method, arguments) -> {
                        Class<?> returned = method.getReturnType();
                        if (returned.isInterface()) {
                            return observed(returned, method.invoke(target, arguments), node);
                        }
                        // A heartbeat holds a monitor that the run needs, so it must not wait.
                        if (!Thread.currentThread().getName().equals("job")) {
                            return method.invoke(target, arguments);
                        }
                        Duration delay = ofMillis(50 + latency.nextInt(900));
                        node.host.await(method.getName().equals("take") ? delay.plus(hang) : delay);
                        Object response = method.invoke(target, arguments);
                        if (++steps == changeAfter) {
                            time.after(ZERO, this::act);
                        }
                        return response;
                    }));
        }

        private void act() {
            switch (change) {
                case NONE -> {}
                case ANOTHER_NODE_CLAIMS_AND_GIVES_BACK -> {
                    JobStore.Claim claim = store.claim(slot, RunIdentity.create(job, "i-9"));
                    claim.take();
                    time.after(ofSeconds(3), claim::release);
                }
                case MASTER_IS_STOPPED -> nodes.get(0).shutdown.request("stopped");
                case MASTER_IS_KILLED -> nodes.get(0).host.kill();
                case STANDBY_LEAVES_SERVICE -> nodes.get(1).isInService = false;
                case LATE_MASTER_STARTS -> start(new Node(), Turn.NOW, true);
                case JOB_IS_PAUSED, JOB_IS_PAUSED_WHILE_A_REQUEST_HANGS -> {
                    store.pause(job, "{}");
                    pausedAt = Optional.of(time.elapsed());
                    hang = hangs() ? PAUSE_DELAY : ZERO;
                }
                case JOB_IS_FORGOTTEN -> store.forget(job);
            }
        }

        @Override
        public String toString() {
            return fleet + " with " + change + " after request " + changeAfter;
        }
    }
}
