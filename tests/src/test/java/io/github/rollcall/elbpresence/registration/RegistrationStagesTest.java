package io.github.rollcall.elbpresence.registration;

import static org.assertj.core.api.Assertions.assertThat;

import io.github.rollcall.ec2.InstanceIdentity;
import io.github.rollcall.elbpresence.targets.Failure;
import io.github.rollcall.elbpresence.targets.Target;
import io.github.rollcall.elbpresence.targets.TimingOptions;
import io.github.rollcall.harness.InProcess;
import io.github.rollcall.harness.Simulation;
import io.github.rollcall.lifecycle.internal.Period;
import io.github.rollcall.loadbalancer.ScriptedHealth;
import io.github.rollcall.process.ChangeHistory;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests when one target is registered, and what the daemon concludes. The scripts are those of {@link ScriptedHealth}. */
class RegistrationStagesTest {
    private final Simulation time = new Simulation(1);
    private final Period period = Period.endless(time.host());
    private final TimingOptions timing = new TimingOptions();
    private final ChangeHistory history = new ChangeHistory();
    private ScriptedHealth balancer;
    private Target target;

    private void given(String script) {
        balancer = new ScriptedHealth(script, time::nanoTime);
        target = new Target(
                "tg/api",
                () -> balancer,
                () -> new InstanceIdentity("i-1", null, null, null),
                (_, _) -> Optional.empty(),
                history,
                Map.of(),
                time.host());
    }

    private TargetRegistration keepFor(int seconds) {
        time.after(Duration.ofSeconds(seconds), period.wakeup()::wake);
        TargetRegistration registration = new TargetRegistration(
                target, timing, period.orUntil(() -> time.elapsed().toSeconds() >= seconds));
        registration.keepRegistered(Duration.ofSeconds(5), () -> {});
        return registration;
    }

    @ParameterizedTest
    @CsvSource({
        "0:ABSENT 1:IN_SERVICE 4:ABSENT,              false, 1",
        "0:ABSENT 1:IN_SERVICE 50:DRAINING 80:ABSENT, false, 1",
        "0:IN_SERVICE 4:DRAINING 20:ABSENT 40:INITIAL, true, 2",
        "0:IN_SERVICE 50:DRAINING 80:ABSENT,          true,  1"
    })
    void aRemovalStandsUnlessThisProcessHasMadeIt(String script, boolean isReturning, int registrations) {
        given(script);
        if (isReturning) {
            target.register(period);
            balancer.registrations.clear();
        }

        keepFor(200);

        assertThat(balancer.registrations).hasSize(registrations);
    }

    @Test
    void aRegistrationWhoseResponseWasLostIsNotRepeated() {
        given("0:ABSENT 1:IN_SERVICE");
        balancer.change = "down";

        TargetRegistration registration = keepFor(20);

        assertThat(balancer.registrations).allMatch(second -> second == 0);
        assertThat(registration.isConfirmedInService()).isTrue();
    }

    @ParameterizedTest
    @CsvSource(textBlock = """
            # script, seconds, settled, refused, kind of the failure
            0:ABSENT 1:IN_SERVICE,   3,   true,  false,
            0:ABSENT 1:UNUSED,       3,   true,  false,
            0:ABSENT 1:INITIAL,      3,   false, false,
            0:UNUSED,                3,   false, false,
            0:down,                  300, false, false, RETRIED
            0:missing,               60,  false, true,  REFUSED
            0:missing,               300, true,  true,  PERMANENT
            0:missing 30:IN_SERVICE, 60,  true,  false,
            """)
    void aTargetIsSettledOnceNoChangeIsExpected(
            String script, int seconds, boolean isSettled, boolean isRefused, Failure.Kind kind) {
        given(script);

        TargetRegistration registration = keepFor(seconds);

        assertThat(registration.isSettled()).isEqualTo(isSettled);
        assertThat(registration.isRefused()).isEqualTo(isRefused);
        assertThat(
                        registration.failure() == null
                                ? null
                                : registration.failure().kind())
                .isEqualTo(kind);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            0:ABSENT 1:IN_SERVICE           | 5   | state=IN_SERVICE after=
            0:ABSENT 1:IN_SERVICE 20:ABSENT | 100 | removed by another client
            0:ABSENT                        | 60  | not visible yet
            0:down 5:IN_SERVICE             | 30  | recovered
            0:missing                       | 30  | --startup-patience
            0:missing                       | 300 | error: TargetGroupNotFound
            """)
    void theLogSaysWhatTheTargetIsWaitingFor(String script, int seconds, String fact) {
        timing.reassertInterval = Duration.ofMinutes(1);
        given(script);

        assertThat(InProcess.logOf(() -> keepFor(seconds))).contains(fact);
    }

    @Test
    void eachChangeOfTheHealthIsOnTheStatusPage() {
        given("0:ABSENT 1:INITIAL 10:IN_SERVICE");

        String log = InProcess.logOf(() -> keepFor(60));

        assertThat(log).doesNotContain("warning");
        assertThat(history.newestFirst().stream().map(Object::toString).collect(Collectors.joining()))
                .containsSubsequence("IN_SERVICE", "INITIAL", "registered");
    }
}
