package io.github.rollcall.clustercron;

import static org.assertj.core.api.Assertions.assertThat;

import io.github.rollcall.aws.AwsErrors;
import io.github.rollcall.ec2.InstanceIdentity;
import io.github.rollcall.etcd.EtcdConnection;
import io.github.rollcall.harness.EtcdServer;
import io.github.rollcall.harness.InProcess;
import io.github.rollcall.harness.Simulation;
import io.github.rollcall.loadbalancer.Member;
import io.github.rollcall.loadbalancer.MemberHealth;
import io.github.rollcall.loadbalancer.MemberHealth.State;
import io.github.rollcall.tool.ExitCode;
import io.github.rollcall.tool.Log;
import io.github.rollcall.tool.RollcallException;
import io.github.rollcall.tool.Shutdown;
import java.time.Duration;
import java.util.Iterator;
import java.util.List;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import software.amazon.awssdk.awscore.exception.AwsErrorDetails;
import software.amazon.awssdk.awscore.exception.AwsServiceException;

/** What a node does that AWS throttles, because all nodes of a large fleet ask at the same time, or that is told of no health. */
class ThrottledFleetTest {
    private static final int ALWAYS = Integer.MAX_VALUE;
    private static final String[] STANDBY = {"--slot", "PT24H", "--job", "backup", "--grace", "PT1S", "elb", "web"};

    private final Simulation clock = new Simulation();
    private int asked;
    private String instance = "i-1";
    private boolean isInDoubt;
    private Supplier<EtcdConnection> etcd;

    @Command
    private static final class Line {
        @Mixin
        private CronOptions options;
    }

    /** @param words of a command line */
    static CronOptions options(String... words) {
        Line line = new Line();
        new CommandLine(line).parseArgs(words);
        return line.options;
    }

    static JobStorage inEtcd(Supplier<EtcdConnection> etcd) {
        return new StoreOptions().storage(etcd, () -> {
            throw new AssertionError("etcd needs no AWS client");
        });
    }

    private int run(int throttled, Shutdown shutdown, String... options) {
        return run(() -> answer(throttled), shutdown, options);
    }

    private int run(Supplier<List<MemberHealth>> health, Shutdown shutdown, String... options) {
        InstanceIdentity self = new InstanceIdentity(instance, "10.0.0.1", "us-east-1", null);
        return new ClusterCronService(options(options), () -> self, health, inEtcd(etcd), shutdown).run();
    }

    private List<MemberHealth> answer(int throttled) {
        if (++asked > throttled) {
            return List.of(new MemberHealth(new Member("i-1", null), State.IN_SERVICE, "InService", ""));
        }
        if (isInDoubt) {
            return List.of(
                    new MemberHealth(new Member("i-1", null), State.UNKNOWN, "Unknown", "A transient error."),
                    new MemberHealth(new Member("i-2", null), State.IN_SERVICE, "InService", ""));
        }
        return AwsErrors.translate(() -> {
            AwsErrorDetails rate = AwsErrorDetails.builder()
                    .errorCode("Throttling")
                    .errorMessage("Rate exceeded")
                    .build();
            throw AwsServiceException.builder()
                    .awsErrorDetails(rate)
                    .statusCode(400)
                    .build();
        });
    }

    @Test
    void theMasterIsAnsweredInTheEnd() {
        assertThat(run(3, clock.shutdown(), "elb", "web")).isZero();
        assertThat(asked).isEqualTo(4);
    }

    @Test
    void afterLessThanAMinuteItGivesUpAndOnErrorDecides() {
        assertThat(run(ALWAYS, clock.shutdown(), "elb", "web")).isEqualTo(ExitCode.TEMPORARY);
        assertThat(asked).isGreaterThan(3);
        assertThat(clock.elapsed()).isLessThan(Duration.ofSeconds(50));

        asked = 0;
        assertThat(run(ALWAYS, clock.shutdown(), "--on-error", "skip", "elb", "web"))
                .isEqualTo(1);
        assertThat(run(ALWAYS, clock.shutdown(), "--on-error", "run", "elb", "web"))
                .isZero();
        assertThat(asked).as("no node takes itself for master at once").isGreaterThan(7);
    }

    @Test
    void aTransientErrorOfTheMastersHealthIsAskedAboutAgain() {
        isInDoubt = true;
        assertThat(run(3, clock.shutdown(), "elb", "web")).isZero();
        assertThat(asked).isEqualTo(4);

        instance = "i-2";
        assertThat(run(ALWAYS, clock.shutdown(), "elb", "web")).isEqualTo(ExitCode.TEMPORARY);
        assertThat(run(ALWAYS, clock.shutdown(), "--on-error", "skip", "elb", "web"))
                .isEqualTo(1);
        assertThat(run(ALWAYS, clock.shutdown(), "--on-error", "run", "elb", "web"))
                .isZero();
    }

    @Test
    void aHealthyNodeStandsByWhereTheMasterIsInDoubt() {
        isInDoubt = true;
        try (EtcdServer server = EtcdServer.start()) {
            etcd = server::connect;
            assertThat(run(ALWAYS, clock.shutdown(), STANDBY))
                    .as("in doubt itself")
                    .isEqualTo(ExitCode.TEMPORARY);
            assertThat(server.all("/clustercron/")).isEmpty();

            instance = "i-2";
            assertThat(run(ALWAYS, clock.shutdown(), STANDBY)).isZero();
            assertThat(server.all("/clustercron/backup/")).hasSize(1);
        }
    }

    @Test
    void aNodeThatStoodByRunsTheJobAlsoWhereItIsInDoubtThen() {
        assertThat(runStandingBy(members(State.OUT_OF_SERVICE, State.UNKNOWN))).isZero();
    }

    @Test
    void aNodeThatStoodByAndIsTakenOutRunsNothing() {
        assertThat(runStandingBy(members(State.UNKNOWN, State.OUT_OF_SERVICE))).isEqualTo(75);
    }

    /** @param then the members' health when the grace is over */
    private int runStandingBy(List<MemberHealth> then) {
        instance = "i-2";
        Iterator<List<MemberHealth>> answers =
                List.of(members(State.IN_SERVICE, State.IN_SERVICE), then).iterator();
        try (EtcdServer server = EtcdServer.start()) {
            etcd = server::connect;

            return run(answers::next, clock.shutdown(), STANDBY);
        }
    }

    private static List<MemberHealth> members(State first, State second) {
        return List.of(
                new MemberHealth(new Member("i-1", null), first, first == State.UNKNOWN ? "Unknown" : "", ""),
                new MemberHealth(new Member("i-2", null), second, second == State.UNKNOWN ? "Unknown" : "", ""));
    }

    @Test
    void withOnErrorRunNoNodeStandsByForAMasterInDoubt() {
        isInDoubt = true;
        instance = "i-2";
        etcd = () -> {
            throw new RollcallException(ExitCode.TEMPORARY, "etcd is away");
        };
        String[] line = Stream.concat(Stream.of("--on-error", "run"), Stream.of(STANDBY))
                .toArray(String[]::new);

        assertThat(run(ALWAYS, clock.shutdown(), line)).isZero();
    }

    @Test
    void aSignalEndsTheWait() {
        Shutdown[] shutdown = new Shutdown[1];
        int[] askedBeforeSignal = new int[1];
        shutdown[0] = new Shutdown(
                clock::nanoTime,
                (time, stopped) -> {
                    askedBeforeSignal[0] = asked;
                    shutdown[0].signalled("TERM", Log.of("test"));
                },
                c -> {});

        assertThat(run(ALWAYS, shutdown[0], "--on-error", "run", "elb", "web")).isEqualTo(143);
        // If the jitter draws a delay of zero, another request precedes the first wait.
        assertThat(asked).isPositive().isEqualTo(askedBeforeSignal[0]);

        isInDoubt = true;
        instance = "i-2";
        assertThat(InProcess.logOf(() -> run(ALWAYS, shutdown[0], STANDBY))).doesNotContain("standing by");
    }

    @Test
    void aSignalIsToldAlsoWhereTheNodeIsNotMaster() {
        instance = "i-2";
        Shutdown shutdown = clock.shutdown();
        shutdown.signalled("TERM", Log.of("test"));

        assertThat(run(0, shutdown, "elb", "web")).isEqualTo(143);
    }
}
