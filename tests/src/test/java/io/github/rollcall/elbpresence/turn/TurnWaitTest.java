package io.github.rollcall.elbpresence.turn;

import static java.time.Duration.ofMinutes;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;

import io.github.rollcall.ec2.InstanceIdentity;
import io.github.rollcall.elbpresence.targets.Target;
import io.github.rollcall.elbpresence.targets.TimingOptions;
import io.github.rollcall.harness.Simulation;
import io.github.rollcall.lifecycle.internal.Period;
import io.github.rollcall.loadbalancer.ScriptedHealth;
import io.github.rollcall.process.ChangeHistory;
import io.github.rollcall.tool.Durations;
import io.github.rollcall.tool.internal.SystemdStop;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;

/** Tests what a wait exchanges with its systemd unit, on a simulated clock. AWS is unreachable, so the turn never comes. */
class TurnWaitTest {
    private final Simulation time = new Simulation(3);
    private final List<String> notifications = new CopyOnWriteArrayList<>();
    private final CompletableFuture<Optional<TurnWait.Turn>> result = new CompletableFuture<>();

    @TempDir
    private Path root;

    @AfterEach
    void close() {
        time.close();
    }

    @Test
    void aFinalStopDoesNotWait() throws IOException {
        mark("a1");

        startWaiting();

        assertThat(result).isCompletedWithValue(Optional.empty());
        assertThat(notifications).isEmpty();
    }

    @Test
    void onlyTheMarkOfThisRunEndsTheWait() throws IOException {
        mark("b2");
        startWaiting();
        assertThat(result).isNotDone();

        mark("a1");
        time.sleep(ofSeconds(2));

        assertThat(result).isCompletedWithValue(Optional.empty());
    }

    @Test
    void theWaitExtendsTheStopTimeoutAndLeadsToTheRunbook() {
        startWaiting();

        assertThat(notifications)
                .filteredOn(line -> line.startsWith("EXTEND_TIMEOUT_USEC="))
                .hasSizeGreaterThan(1)
                .allMatch(line -> Long.parseLong(line.replaceFirst(".*=", ""))
                        > ofMinutes(12).toMillis() * 1_000);
        assertThat(notifications).anyMatch(line -> line.matches("STATUS=waiting for its turn.*#ending-the-wait"));
    }

    private void mark(String run) throws IOException {
        Files.createFile(Files.createDirectories(root.resolve("run")).resolve("rollcall-stop-" + run));
    }

    private void startWaiting() {
        Simulation.Host host = time.host();
        Target target = new Target(
                "tg/api",
                () -> {
                    throw ScriptedHealth.error("down").orElseThrow();
                },
                () -> new InstanceIdentity("i-1", null, null, null),
                (_, _) -> Optional.empty(),
                new ChangeHistory(),
                Map.of(),
                host);
        SystemdStop systemd = new SystemdStop(notifications::add, Map.of("INVOCATION_ID", "a1"), root);
        OutageMark mark = new OutageMark(Map.of(), root, host);
        TimingOptions timing = new TimingOptions();
        new CommandLine(timing)
                .registerConverter(Duration.class, Durations::parse)
                .parseArgs("--take-turns");
        TurnWait wait = new TurnWait(
                List.of(target),
                (names, groups) -> List.of(),
                timing,
                timing.ofDaemon(List.of()),
                systemd,
                mark,
                Period.endless(host),
                host::start,
                text -> {});
        host.start("wait", () -> result.complete(wait.run()));
        time.sleep(ofSeconds(3));
    }
}
