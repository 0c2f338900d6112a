package io.github.rollcall.clustercron;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.github.rollcall.ec2.InstanceIdentity;
import io.github.rollcall.etcd.EtcdConnection;
import io.github.rollcall.etcd.EtcdOptions;
import io.github.rollcall.harness.InProcess;
import io.github.rollcall.harness.MemoryEtcd;
import io.github.rollcall.harness.Simulation;
import io.github.rollcall.loadbalancer.Member;
import io.github.rollcall.loadbalancer.MemberHealth;
import io.github.rollcall.loadbalancer.MemberHealth.State;
import io.github.rollcall.tool.ExitCode;
import io.github.rollcall.tool.Log;
import io.github.rollcall.tool.RollcallException;
import io.github.rollcall.tool.Shutdown;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests whether the node i-2 takes a job, for each result of the election. Taking a job without a command exits with 0. */
class TurnRulesTest {
    private static final InstanceIdentity SELF = new InstanceIdentity("i-2", "10.0.0.2", "us-east-1", null);
    private static final String STANDBY = "--job report --slot 1d --grace PT0.001S ";

    /** This slot does not end during a test. */
    private static final String ONCE = "--job report --slot 438000h ";

    private final Simulation clock = new Simulation();
    private final Shutdown shutdown = clock.shutdown();
    private String command = "";
    private Supplier<InstanceIdentity> identity = () -> SELF;
    private Supplier<EtcdConnection> etcd = () -> {
        throw new RollcallException(ExitCode.UNAVAILABLE, "etcd is unreachable");
    };

    /**
     * Creates the service.
     *
     * @param responses the responses of AWS, of which the last one is repeated. Each is an exit code, or the states of i-1 and i-2:
     *     {@code +} for in service, {@code -} for out of service, and {@code ?} for unknown.
     */
    private ClusterCronService service(String options, String responses) {
        Deque<String> left = new ArrayDeque<>(List.of(responses.split(" +")));
        return new ClusterCronService(
                ThrottledFleetTest.options((options + " --skip-exit-code 9 elb web " + command)
                        .strip()
                        .split(" +")),
                identity,
                () -> health(left.size() > 1 ? left.remove() : left.element()),
                ThrottledFleetTest.inEtcd(etcd),
                shutdown);
    }

    private static List<MemberHealth> health(String response) {
        if (response.matches("\\d+")) {
            throw new RollcallException(Integer.parseInt(response), "AWS failed");
        }
        Map<Character, State> states = Map.of('+', State.IN_SERVICE, '-', State.OUT_OF_SERVICE, '?', State.UNKNOWN);
        return IntStream.range(0, response.length())
                .mapToObj(i -> new MemberHealth(
                        new Member("i-" + (i + 1), null),
                        states.get(response.charAt(i)),
                        response.charAt(i) == '?' ? "Unknown" : "",
                        ""))
                .toList();
    }

    @ParameterizedTest(name = "{0} {1}")
    @CsvSource(delimiter = '|', textBlock = """
            -+       | ''                                                | 0
            ++       | ''                                                | 9
            --       | ''                                                | 9
            ?+       | ''                                                | 75
            ?+ 75 -+ | ''                                                | 0
            77 -+    | ''                                                | 77
            77       | --on-error skip                                   | 9
            77       | --on-error run                                    | 0
            # etcd is unreachable. Only the master may then run the job without it.
            -+       | --job a --slot 1d                                 | 69
            ++       | --job a --slot 1d                                 | 69
            ++       | --job a --slot 1d --grace none                    | 9
            -+       | --job a --slot 1d --on-error skip                 | 9
            -+       | --job a --slot 1d --on-error run                  | 0
            ++       | --job a --slot 1d --grace PT0.001S                | 69
            ++       | --job a --slot 1d --grace PT0.001S --on-error run | 9
            # Only a node that is in service stands by for a master.
            +-       | --job a --slot 1d --grace PT0.001S                | 9
            ?+       | --job a --slot 1d --grace PT0.001S                | 69
            ?-       | --job a --slot 1d --grace PT0.001S                | 75
            """)
    void theElectionAndOnErrorDecide(String responses, String options, int exit) {
        assertThat(service(options, responses).run()).isEqualTo(exit);
    }

    @ParameterizedTest(name = "{0}")
    @CsvSource(delimiter = '|', textBlock = """
            ++          | 0
            ++ -+       | 0
            ++ +-       | 9
            # No member was in service at the start.
            -- ++       | 0
            -- --       | 9
            -- 75 ++    | 0
            -- 69       | 69
            -- ?+       | 0
            -- -?       | 75
            # The last known state counts, unless the failure is permanent or the node is known to be out.
            ++ 75 +-    | 0
            ++ -?       | 0
            ++ ?-       | 75
            ++ 77       | 77
            ?+ 75       | 0
            """)
    void aStandbyTakesAFreeSlotOnlyIfItIsInService(String responses, int exit) throws IOException {
        try (MemoryEtcd server = new MemoryEtcd(() -> 0, () -> false)) {
            etcd = () -> new EtcdOptions().connect(List.of(server.url()), Duration.ofMinutes(2));
            assertThat(service(STANDBY, responses).run()).isEqualTo(exit);
            assertThat(server.content().keySet().stream().filter(key -> key.startsWith("/clustercron/report/")))
                    .hasSize(exit == 0 ? 1 : 0);
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"64", "65"})
    void aMistakeThatAllNodesShareIgnoresOnError(String exit) {
        assertThatThrownBy(service("--on-error run", exit)::run).hasMessageContaining("AWS failed");
    }

    @ParameterizedTest
    @CsvSource({"fail, 69", "skip, 9", "run, 0"})
    void onErrorAlsoDecidesForANodeWithoutAnIdentity(String onError, int exit) {
        identity = () -> {
            throw new RollcallException(ExitCode.UNAVAILABLE, "no metadata");
        };
        assertThat(service("--on-error " + onError, "++").run()).isEqualTo(exit);
    }

    @Test
    void aSignalDuringAFailureOverridesOnErrorRun() {
        etcd = () -> {
            shutdown.signalled("TERM", Log.of("test"));
            throw new RollcallException(ExitCode.UNAVAILABLE, "etcd is unreachable");
        };
        assertThat(service("--job a --slot 1d --on-error run --stop-exit-code 5", "-+")
                        .run())
                .isEqualTo(5);
    }

    @Test
    void onlyASlotOfAboutAMonthIsReportedAsAMistake() {
        for (String slot : List.of("28d", "29d", "31d", "32d", "1mo")) {
            String log = InProcess.logOf(
                    () -> service("--job report --slot " + slot, "-+").run());
            assertThat(log.contains("use --slot 1mo")).as(slot).isEqualTo(slot.matches("29d|31d"));
        }
    }

    @ParameterizedTest(name = "{0}")
    @CsvSource({"-+, 0, i-2 .* master +this instance", "++, 9, i-1 .* master", "--, 9, no master", "+, 9, not a member"
    })
    void explainExitsAsARunWould(String response, int exit, String fact) {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        assertThat(service("", response).explain(new PrintStream(out, true, StandardCharsets.UTF_8)))
                .isEqualTo(exit);
        assertThat(out.toString(StandardCharsets.UTF_8)).containsPattern(fact);
    }

    @ParameterizedTest
    @ValueSource(strings = {"?+ -+", "75 -+"})
    void explainFailsWithoutARetry(String responses) {
        assertThatThrownBy(() -> service("", responses).explain(new PrintStream(OutputStream.nullOutputStream())))
                .isInstanceOf(RollcallException.class);
    }

    @ParameterizedTest(name = "{0} {1}")
    @CsvSource({"-+, ''", "77, --on-error run", "-+, --job a --on-error run"})
    void aCommandThatFailsIsNeverReportedAsASuccess(String responses, String options) {
        command = "/nonexistent/command";
        assertThat(service(options, responses).run()).isEqualTo(127);
    }

    @ParameterizedTest(name = "{0}")
    @CsvSource({
        "-+, instance is master",
        "++, is not master",
        "--, error: no master",
        "+, error: this instance is not a member"
    })
    void theLogNamesTheResultOfTheElection(String response, String fact) {
        assertThat(InProcess.logOf(() -> service("", response).run())).contains(fact);
    }

    @ParameterizedTest(name = "{0} {1}")
    @CsvSource(delimiter = '|', textBlock = """
            69 69 69 -+ | --grace PT1M                 | 0  | 0   | 60
            69 69 +-    | --grace PT1M                 | 9  | 0   | 60
            69          | --grace PT1M                 | 69 | 50  | 60
            75          | --grace PT10M                | 75 | 590 | 600
            69 77 -+    | --grace PT1M                 | 77 | 0   | 5
            77 -+       | --grace PT1M                 | 77 | 0   | 0
            78 -+       | --grace PT1M                 | 78 | 0   | 0
            69 -+       | ''                           | 0  | 0   | 60
            69 -+       | --grace none                 | 69 | 0   | 0
            69 -+       | --grace PT1M --on-error skip | 9  | 0   | 0
            69 77       | --grace PT1M --on-error run  | 0  | 0   | 0
            """)
    void anOutageOfAwsIsRetriedUntilTheGraceEnds(String responses, String options, int exit, long least, long most)
            throws IOException {
        try (MemoryEtcd server = new MemoryEtcd(() -> 0, () -> false)) {
            etcd = () -> new EtcdOptions().connect(List.of(server.url()), Duration.ofMinutes(2));

            assertThat(service(ONCE + options, responses).run()).isEqualTo(exit);
            assertThat(clock.elapsed().toSeconds()).isBetween(least, most);
        }
    }

    @ParameterizedTest(name = "{0} {1} for {2} s")
    @CsvSource({
        "-+ 77, --grace PT1M, 20, 0",
        "-+, --grace PT15S, 30, 69",
        "-+, --grace PT1M --on-error skip, 20, 9",
        "-+, --grace PT2M, 70, 0",
        "-+ +-, --grace PT2M, 70, 9"
    })
    void aMasterThatStaysInServiceOutlastsAnOutageOfTheStore(String responses, String options, int seconds, int exit)
            throws IOException {
        try (MemoryEtcd server = new MemoryEtcd(() -> 0, () -> clock.elapsed().toSeconds() < seconds)) {
            etcd = () -> new EtcdOptions().connect(List.of(server.url()), Duration.ofMinutes(2));

            assertThat(service(ONCE + options, responses).run()).isEqualTo(exit);
        }
    }

    @Test
    void aSignalEndsTheRetries() {
        clock.after(Duration.ofSeconds(30), () -> shutdown.signalled("TERM", Log.of("test")));

        assertThat(service(ONCE + "--grace PT1H --stop-exit-code 5", "69").run())
                .isEqualTo(5);
        assertThat(clock.elapsed()).isLessThan(Duration.ofMinutes(1));
    }

    @Test
    void anOutageOfTheMetadataServiceIsRetriedToo() {
        identity = () -> {
            if (clock.elapsed().toSeconds() < 20) {
                throw new RollcallException(ExitCode.UNAVAILABLE, "no metadata");
            }
            return SELF;
        };

        assertThat(service(ONCE + "--grace PT1M", "+-").run()).isEqualTo(9);
    }

    @ParameterizedTest
    @ValueSource(strings = {"1d", "26h", "1h", "90m", "30s"})
    void aMessageShowsALengthInItsLargestWholeUnit(String length) {
        assertThatThrownBy(() -> service("--job a --grace P2D --slot " + length, "++"))
                .hasMessage("--grace is 2d: expected less than --slot, " + length);
    }
}
