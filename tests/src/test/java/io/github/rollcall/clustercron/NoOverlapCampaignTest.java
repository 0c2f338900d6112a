package io.github.rollcall.clustercron;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.github.rollcall.clustercron.history.JobStatus;
import io.github.rollcall.harness.Servers;
import io.github.rollcall.harness.ToolRunner;
import io.github.rollcall.harness.ToolRunner.Run;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/**
 * Five nodes, whose clocks are up to 30 s apart and which all believe that they are the master, start one job with
 * {@code --no-overlap}, while the running node is killed and etcd is restarted. The command detects an overlap with a file lock,
 * which the kernel holds for exactly as long as the command lives. Use {@code -Drollcall.rounds=30} for a long campaign, and
 * {@code -Drollcall.seed} to repeat one.
 */
@Order(1)
class NoOverlapCampaignTest extends JobScene {
    private static final int ROUNDS = Integer.getInteger("rollcall.rounds", 3);
    /** How far each node's clock is ahead. */
    private static final List<String> CLOCKS = List.of("-15s", "-6s", "+0s", "+9s", "+15s");

    /** It ignores TERM and runs until its round ends. After a kill the round does not end, so only KILL stops it. */
    private static final String JOB = """
            exec 9>lock; flock -n 9 || echo ROUND >>overlaps
            trap '' TERM; echo $PPID >>ran-ROUND
            while [ ! -e end-ROUND ] && [ -e lock ]; do sleep 0.2; done
            """;

    private enum Fault {
        NONE,
        KILL_THE_RUNNING_NODE,
        RESTART_ETCD
    }

    private final long seed = Long.getLong("rollcall.seed", System.nanoTime());
    private final Random random = new Random(seed);
    private final Map<Integer, Integer> exits = new TreeMap<>();

    @Test
    @Timeout(value = 2, unit = TimeUnit.HOURS)
    void noTwoRunsOverlapAndADeadNodeReleasesTheLock() throws Exception {
        Optional<Path> fakeTime = fakeTime();
        assumeTrue(fakeTime.isPresent(), "libfaketime is not on this machine: run tests/run");
        List<Fault> faults = new ArrayList<>();
        IntStream.range(0, ROUNDS).forEach(i -> faults.add(Fault.values()[i % Fault.values().length]));
        Collections.shuffle(faults, random);
        // The last round shows that the lock is free again after every fault.
        faults.add(Fault.NONE);

        for (int round = 0; round < faults.size(); round++) {
            play(round, faults.get(round), fakeTime.get());
            assertThat(lines("overlaps")).as("seed %d, faults %s", seed, faults).isEmpty();
            assertThat(lines("ran-" + round))
                    .as("seed %d, round %d", seed, round)
                    .hasSize(1);
        }

        List<String> expected = new ArrayList<>(faults.stream()
                .map(fault -> fault == Fault.KILL_THE_RUNNING_NODE ? "lost" : "ok")
                .toList());
        Collections.reverse(expected);
        await().atMost(LONG)
                .untilAsserted(() -> assertThat(history("import"))
                        .extracting(run -> run.get("state").getAsString())
                        .isEqualTo(expected.subList(0, Math.min(expected.size(), JobStatus.KEPT_RUNS))));
        System.out.printf("--no-overlap, 5 nodes: faults %s; exits %s; seed %d%n", faults, exits, seed);
    }

    private void play(int round, Fault fault, Path fakeTime) throws Exception {
        List<Run> runs = startUntilOneRuns(round, fakeTime);
        long pid = Long.parseLong(lines("ran-" + round).get(0));
        Run running = runs.stream()
                .filter(run -> run.handle().pid() == pid)
                .findFirst()
                .orElseThrow();
        runs.remove(running);
        if (fault == Fault.RESTART_ETCD) {
            etcd.kill();
            Thread.sleep(random.nextInt(3_000));
            etcd.startAgain();
            runs.add(start(round, CLOCKS.get(random.nextInt(CLOCKS.size())), fakeTime));
        }
        // On a busy machine a node can time out, or miss the restart of etcd.
        runs.forEach(run -> assertThat(exit(run)).as("seed %d: %s", seed, run).isIn(1, 69, 75));
        await().atMost(LONG).until(() -> state().equals("running"));
        if (fault == Fault.KILL_THE_RUNNING_NODE) {
            running.handle().destroyForcibly();
            assertThat(exit(running)).isEqualTo(137);
        } else {
            Files.createFile(folder.resolve("end-" + round));
            assertThat(exit(running)).as("seed %d: %s", seed, running).isZero();
        }
    }

    /** Starts the job on all nodes. After a kill, that is repeated until the dead node's lock has expired. */
    private List<Run> startUntilOneRuns(int round, Path fakeTime) throws Exception {
        for (int wave = 0; wave < 10; wave++) {
            List<String> clocks = new ArrayList<>(CLOCKS);
            Collections.shuffle(clocks, random);
            List<Run> runs = new ArrayList<>();
            clocks.forEach(clock -> runs.add(start(round, clock, fakeTime)));
            await().atMost(LONG.multipliedBy(3))
                    .until(() ->
                            !lines("ran-" + round).isEmpty() || runs.stream().noneMatch(Run::isAlive));
            if (!lines("ran-" + round).isEmpty()) {
                return runs;
            }
            runs.forEach(this::exit);
            Thread.sleep(8_000 + random.nextInt(4_000));
        }
        throw new AssertionError("the lock was never released; seed " + seed);
    }

    private Run start(int round, String clock, Path fakeTime) {
        return closedAfterwards(ToolRunner.installed("clustercron")
                .env("ETCDCTL_ENDPOINTS", etcd.url().toString())
                .env("LD_PRELOAD", fakeTime.toString())
                .env("FAKETIME", clock)
                .env("FAKETIME_DONT_FAKE_MONOTONIC", "1")
                .env("FAKETIME_FORCE_MONOTONIC_FIX", "0")
                .env("NO_FAKE_STAT", "1")
                .args(line(master, "-v --job import --no-overlap", JOB.replace("ROUND", String.valueOf(round))))
                .start());
    }

    private int exit(Run run) {
        exits.merge(run.exit(), 1, Integer::sum);
        return run.exit();
    }

    private static Optional<Path> fakeTime() throws IOException {
        Path unpacked = Servers.unpacked("libfaketime");
        if (!Files.isDirectory(unpacked)) {
            return Optional.empty();
        }
        try (Stream<Path> files = Files.walk(unpacked)) {
            return files.filter(file -> file.endsWith("libfaketimeMT.so.1")).findFirst();
        }
    }
}
