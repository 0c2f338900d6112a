package io.github.rollcall.lifecycle.scenes;

import static io.github.rollcall.lifecycle.scenes.WayOutFixture.ID;
import static java.time.Duration.ofMinutes;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;

import io.github.rollcall.harness.InProcess;
import io.github.rollcall.harness.MetadataServer;
import io.github.rollcall.harness.Tier;
import io.github.rollcall.harness.aws.StrictAws;
import io.github.rollcall.loadbalancer.Member;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Repeats a departure, and lets a second actor make one ordinary change after each request of the tool in turn, and during each long
 * pause. {@link WayOutFixture} checks at every step that no hook is completed while traffic can arrive. The short form takes a seeded
 * sample of these moments, and {@code -Drollcall.seed=N} selects another sample.
 */
class SecondActorTest {
    private static final Duration LONG_PAUSE = ofSeconds(12);

    enum Story {
        SCALE_IN,
        /** The instance has left for a rebalance recommendation when it is scaled in. */
        SCALE_IN_AFTER_REBALANCE,
        /** The hook becomes active long after the drain, as in a group that first drains its own load balancer. */
        LATE_HOOK,
        /** The target group does not exist when the instance is launched into a warm pool. */
        WARM_POOL_WITHOUT_GROUP
    }

    private enum Change {
        NONE,
        REGISTER,
        DEREGISTER,
        CREATE_GROUP,
        DELETE_GROUP,
        SECOND_NOTICE
    }

    @TempDir
    Path state;

    static Stream<Arguments> scenes() {
        return Stream.of(Story.values())
                .flatMap(story -> Stream.of(Caller.values())
                        .filter(caller -> caller.isDaemon()
                                || (caller == Caller.DEREGISTER_ONLY
                                        && (story == Story.SCALE_IN || story == Story.LATE_HOOK)))
                        .map(caller -> Arguments.of(story, caller)));
    }

    @ParameterizedTest(name = "{0}: {1}")
    @MethodSource("scenes")
    void everyHookIsCompletedAndNoneWhileTrafficCanArrive(Story story, Caller caller) {
        Random random = new Random(Long.getLong("rollcall.seed", 63));
        List<Duration> moments = moments(play(story, caller, Change.NONE, Duration.ZERO));
        List<Change> changes = story == Story.WARM_POOL_WITHOUT_GROUP
                ? List.of(Change.CREATE_GROUP, Change.SECOND_NOTICE)
                : List.of(Change.REGISTER, Change.DEREGISTER, Change.DELETE_GROUP, Change.SECOND_NOTICE);

        for (Change change : changes) {
            List<Duration> sample = new ArrayList<>(moments);
            Collections.shuffle(sample, random);
            sample.stream()
                    .limit(Tier.size(change == Change.REGISTER ? 6 : 1, moments.size()))
                    .forEach(moment -> play(story, caller, change, moment));
        }
    }

    /** Returns the moment after each request, and the middle of each long pause. */
    private static List<Duration> moments(List<Duration> requests) {
        TreeSet<Duration> moments = new TreeSet<>();
        Duration last = Duration.ZERO;
        for (Duration time : requests) {
            if (time.minus(last).compareTo(LONG_PAUSE) > 0) {
                moments.add(last.plus(time).dividedBy(2));
            }
            moments.add(last.plusMillis(1));
            last = time;
        }
        return List.copyOf(moments);
    }

    /** Plays a story with one change, and returns the time of each request of the caller since the first notice. */
    private List<Duration> play(Story story, Caller caller, Change change, Duration moment) {
        List<Duration> requests = new ArrayList<>();
        try (InProcess.Recording log = new InProcess.Recording();
                WayOutFixture it = new WayOutFixture(caller, state)) {
            try {
                String hook = begin(story, it);
                // lbmanager removes the member by itself, and the load balancer is not polled while the hook is
                // inactive.
                it.mayMissLinger = story == Story.LATE_HOOK && change == Change.REGISTER && caller.usesKeys();
                Duration start = it.simulation.elapsed();
                it.simulation.after(moment, () -> make(change, it));
                it.simulation.runUntil(() -> !it.instance.completions().isEmpty(), ofMinutes(12));
                List<StrictAws.Call> calls = it.aws.calls(StrictAws.ANY).stream()
                        .filter(call -> call.caller().equals(ID) && call.time().compareTo(start) >= 0)
                        .toList();
                calls.forEach(call -> requests.add(call.time().minus(start)));

                assertThat(it.instance.completions()).containsExactly(hook + " CONTINUE");
                assertThat(it.instance.timeouts()).isEmpty();
                assertThat(it.stopAndExit()).as("the exit code").isZero();
                List<String> operations =
                        calls.stream().map(StrictAws.Call::operation).toList();
                assertThat(operations).doesNotContain("RegisterTargets");
                if (change != Change.REGISTER) {
                    assertThat(Collections.frequency(operations, "DeregisterTargets"))
                            .as("the deregistrations")
                            .isLessThanOrEqualTo(1);
                }
            } catch (AssertionError e) {
                throw new AssertionError(change + " after " + moment + ": " + e.getMessage() + "\n" + log.err(), e);
            }
        }
        return requests;
    }

    /** Runs the story up to its first notice, and returns the hook that must be completed. */
    private static String begin(Story story, WayOutFixture it) {
        it.lifecycleOptions += " --leave-on rebalance,spot";
        if (story == Story.WARM_POOL_WITHOUT_GROUP) {
            it.aws.group("web").launchHook("ready", ofMinutes(10));
            it.lifecycleOptions += " --launch-hook ready";
            it.named = "late";
            it.instance.launchIntoWarmPool();
            it.start();
            return "ready";
        }
        it.serve();
        if (story == Story.SCALE_IN_AFTER_REBALANCE) {
            it.instance.setItem(MetadataServer.REBALANCE, "{\"noticeTime\": \"2026-01-01T00:01:00Z\"}");
            it.simulation.after(ofMinutes(2), it.instance::terminate);
        } else {
            it.instance.terminateAfter(story == Story.LATE_HOOK ? ofMinutes(3) : Duration.ZERO);
            if (!it.caller.isDaemon()) {
                it.start();
            }
        }
        return "drain";
    }

    private static void make(Change change, WayOutFixture it) {
        switch (change) {
            case NONE -> {}
            case REGISTER -> it.registerByAnotherClient();
            case DEREGISTER -> it.api.deregister(new Member(ID, null));
            case CREATE_GROUP -> it.aws.targetGroup(it.named);
            case DELETE_GROUP -> it.deleteTargetGroup();
            case SECOND_NOTICE ->
                it.instance.setItem(MetadataServer.SPOT, "{\"action\": \"stop\", \"time\": \"2026-01-01T00:30:00Z\"}");
        }
    }
}
