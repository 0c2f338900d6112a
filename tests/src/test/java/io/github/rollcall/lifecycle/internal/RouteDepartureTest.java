package io.github.rollcall.lifecycle.internal;

import static java.time.Duration.ofMillis;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;

import io.github.rollcall.lifecycle.internal.Route.State;
import java.time.Duration;
import java.util.OptionalLong;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests the pure transitions of a route's departure. The drain timeout is 60 seconds, and events are written as {@code NAME@SECOND}. */
class RouteDepartureTest {
    private static final Duration TIMEOUT = ofSeconds(60);

    /** The clock overflows at second 45. */
    private static final long ORIGIN = Long.MAX_VALUE - ofSeconds(45).toNanos();

    private RouteDeparture state = RouteDeparture.initial().leaving();
    private OptionalLong heldSince = OptionalLong.empty();
    private Moment now = at(Duration.ZERO);

    private Moment at(Duration time) {
        return new Moment(ORIGIN + time.toNanos(), true, false, heldSince);
    }

    private void play(String events) {
        for (String event : events.split(" ", -1)) {
            String[] parts = event.split("@", -1);
            Duration time = ofSeconds(Long.parseLong(parts[1]));
            if (parts[0].equals("hook")) {
                heldSince = OptionalLong.of(at(time).nanoTime());
            }
            now = at(time);
            state = switch (parts[0]) {
                case "hook", "now" -> state;
                case "withdrawn" ->
                    state.afterWithdrawal(new LeaveOutcome.Withdrawn(), now).waitBegins(now);
                case "registered" -> state.waitEnds(now).after(new LeaveOutcome.RegisteredAgain());
                case "drained" -> end(new LeaveOutcome.Drained());
                case "timeout" -> end(new LeaveOutcome.TimedOut("draining"));
                case "refuted" -> state.rechecking().refuted(now, TIMEOUT);
                case "leave" -> state.leaving();
                default -> throw new IllegalArgumentException(event);
            };
        }
    }

    private RouteDeparture end(LeaveOutcome outcome) {
        return state.waitEnds(now).after(outcome).established(now).finished();
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            # The timeout counts from the first wait, and a hook does not restart the current drain.
            withdrawn@10 now@30                                                                       | 40
            withdrawn@0 hook@40 now@50                                                                | 10
            withdrawn@0 timeout@60 hook@70 leave@70                                                   | -10
            withdrawn@0 drained@50 leave@70 withdrawn@80                                              | 60
            # The drains share the timeout without a hook, and within one hook. Only the first pause does not count.
            withdrawn@0 registered@30 withdrawn@31 now@50                                             | 10
            hook@0 withdrawn@5 registered@30 withdrawn@31 now@50                                      | 15
            hook@0 withdrawn@0 drained@20 refuted@100 withdrawn@101                                   | 39
            hook@0 withdrawn@0 drained@20 refuted@100 withdrawn@101 drained@110 refuted@130           | 10
            withdrawn@0 hook@20 drained@20 refuted@100                                                | 40
            # What ended before a hook began does not count against it.
            withdrawn@0 drained@50 hook@100 refuted@100 withdrawn@130                                 | 60
            withdrawn@0 timeout@60 hook@100 refuted@100 withdrawn@101 now@111                         | 50
            withdrawn@0 registered@30 withdrawn@31 hook@40 now@60                                     | 31
            withdrawn@0 hook@40 registered@45 withdrawn@46                                            | 54
            withdrawn@0 registered@30 withdrawn@31 hook@40 drained@50 refuted@100                     | 41
            hook@0 withdrawn@0 drained@20 refuted@30 withdrawn@30 drained@50 hook@200 refuted@200     | 60
            """)
    void theTimeThatIsLeftForADrain(String events, long seconds) {
        play(events);

        assertThat(state.clock().left(TIMEOUT, now)).isEqualTo(ofSeconds(seconds));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            withdrawn@0 drained@50 hook@70                             | ABSENT     | true
            withdrawn@0 drained@50 hook@70                             | DRAINING   | false
            withdrawn@0 timeout@60 hook@70                             | REGISTERED | false
            withdrawn@0 timeout@60 hook@70                             | DRAINING   | false
            withdrawn@0 hook@50 timeout@60                             | DRAINING   | true
            withdrawn@0 registered@30 withdrawn@30 timeout@60 hook@70  | DRAINING   | false
            withdrawn@0 registered@30 withdrawn@30 timeout@60 hook@90  | DRAINING   | false
            """)
    void aRecheckAcceptsADrainOnlyIfItTimedOutDuringThisHook(String events, State read, boolean isConfirmed) {
        play(events);

        assertThat(state.isConfirmedBy(read, now, TIMEOUT)).isEqualTo(isConfirmed);
    }

    @ParameterizedTest
    @CsvSource({
        "hook@0 withdrawn@0 drained@59 refuted@70 drained@71, true",
        "hook@0 withdrawn@0 timeout@60 refuted@70 timeout@70, false",
        "hook@0 withdrawn@0 drained@50, false",
        "withdrawn@0 timeout@60 hook@70 refuted@70 drained@80, true"
    })
    void aLingerFollowsOnlyADrainThatWasRepeatedInTime(String events, boolean isRepeated) {
        play(events);

        assertThat(state.hasDrainedAgain()).isEqualTo(isRepeated);
    }

    @ParameterizedTest
    @CsvSource({
        "withdrawn@0 drained@50 hook@70, true",
        "withdrawn@0 timeout@60 hook@70, true",
        "withdrawn@0 hook@40 drained@50, false"
    })
    void anUnreadableRouteIsDrainedAgainIfItsDrainEndedBeforeTheHook(String events, boolean isRepeated) {
        play(events);

        assertThat(state.needsDrainIfUnreadable()).isEqualTo(isRepeated);
    }

    @Test
    void anOutcomeIsCurrentForASecondAndOnlyIfAHookWasWaiting() {
        play("withdrawn@0 drained@50 hook@50");
        assertThat(state.isOutdated(now)).isTrue();

        state = state.rechecking().established(now).finished();
        assertThat(state.isOutdated(at(ofMillis(50_999)))).isFalse();
        assertThat(state.isOutdated(at(ofSeconds(51)))).isTrue();
    }

    @Test
    void anExpiredReportAlwaysCausesANewRead() {
        assertThat(Recency.isReportRecent(ofMillis(1_999))).isTrue();
        assertThat(Recency.isReportRecent(ofSeconds(2))).isFalse();
        assertThat(Recency.isOutcomeCurrent(ofSeconds(2))).isFalse();
    }

    @Test
    void theOutcomeIsUnknownWhileAnAttemptRuns() {
        play("hook@0 withdrawn@0 drained@50");
        assertThat(state.outcome()).isInstanceOf(LeaveOutcome.Drained.class);

        assertThat(state.leaving().outcome()).isInstanceOf(LeaveOutcome.Unknown.class);
        assertThat(state.rechecking().outcome()).isInstanceOf(LeaveOutcome.Unknown.class);
        assertThat(state.rechecking().drainingAgain().outcome()).isInstanceOf(LeaveOutcome.Unknown.class);
    }

    @Test
    void aRecheckDoesNotReplaceADepartureUnderTheNotice() {
        now = new Moment(ORIGIN, false, true, heldSince);
        state = end(new LeaveOutcome.Drained());
        play("hook@10");

        assertThat(state.rechecking().established(now).finished().isInsufficientForHook())
                .isTrue();
        assertThat(state.leaving().established(now).finished().isInsufficientForHook())
                .isFalse();
    }
}
