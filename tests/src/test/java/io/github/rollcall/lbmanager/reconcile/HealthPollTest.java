package io.github.rollcall.lbmanager.reconcile;

import static org.assertj.core.api.Assertions.assertThat;

import io.github.rollcall.lbmanager.api.LoadBalancerId;
import io.github.rollcall.loadbalancer.Member;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests which responses of a poll a step may use. */
class HealthPollTest {
    private static final HealthPoll.Response RESPONSE = new HealthPoll.Response.Listed(List.of(), Set.of());

    private long now;
    private final LoadBalancerState state =
            new LoadBalancerState(new LoadBalancerId(LoadBalancerId.Kind.ELB, "us-east-1", "web"), () -> Instant.EPOCH);

    private static Observation.Members members(String id) {
        return new Observation.Members(Set.of(new Member(id, null)), null, Set.of());
    }

    private HealthPoll.Running startPoll() {
        state.readFinished(state.readStarted(), members("i-1"));
        assertThat(state.takePolledHealth(now)).isEmpty();
        return state.pollStarted().orElseThrow();
    }

    private void happen(String event) {
        switch (event) {
            case "request" -> state.changeStarted();
            case "change" -> state.changed(members("i-2"));
            case "drift" -> state.readFinished(state.readStarted(), members("i-2"));
            case "cordon" -> state.cordonChanged();
            case "takeover" -> state.takenOver(Optional.empty());
            default -> throw new AssertionError(event);
        }
    }

    @Test
    void aResponseSurvivesAResyncAndAnotherStepAndIsUsedOnce() {
        HealthPoll.Running poll = startPoll();
        state.readFinished(state.readStarted(), members("i-1"));
        assertThat(state.takePolledHealth(now)).isEmpty();
        assertThat(state.pollStarted()).isEmpty();

        assertThat(state.pollFinished(poll, RESPONSE, now)).isTrue();

        assertThat(state.takePolledHealth(now)).contains(RESPONSE);
        assertThat(state.takePolledHealth(now)).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(strings = {"request", "change", "drift", "cordon", "takeover"})
    void aResponseThatMayPredateAChangeIsDiscarded(String event) {
        HealthPoll.Running poll = startPoll();
        happen(event);

        assertThat(state.pollFinished(poll, RESPONSE, now)).isFalse();
        assertThat(state.takePolledHealth(now)).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(strings = {"request", "change", "drift", "cordon", "takeover"})
    void aChangeAlsoDiscardsAFinishedPoll(String event) {
        assertThat(state.pollFinished(startPoll(), RESPONSE, now)).isTrue();
        happen(event);

        assertThat(state.takePolledHealth(now)).isEmpty();
    }

    @Test
    void anOldResponseIsRequestedAgain() {
        assertThat(state.pollFinished(startPoll(), RESPONSE, now)).isTrue();
        now += Duration.ofSeconds(10).toNanos();

        assertThat(state.takePolledHealth(now)).isEmpty();
        assertThat(state.isPollRequested()).isTrue();
    }

    @Test
    void aPollThatBeginsDuringAChangeIsDiscarded() {
        state.changeStarted();
        HealthPoll.Running poll = startPoll();
        state.changed(members("i-2"));

        assertThat(state.pollFinished(poll, RESPONSE, now)).isFalse();
    }

    /** A leader that is deposed during a change records no end of that change. */
    @Test
    void aChangeOfAnEarlierTermPreventsNoPoll() {
        state.changeStarted();
        state.takenOver(Optional.empty());

        assertThat(state.pollFinished(startPoll(), RESPONSE, now)).isTrue();
    }
}
