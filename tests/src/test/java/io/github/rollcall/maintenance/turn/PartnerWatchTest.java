package io.github.rollcall.maintenance.turn;

import static java.time.Duration.ofMinutes;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.github.rollcall.harness.Simulation;
import io.github.rollcall.maintenance.balancer.ScriptClock;
import io.github.rollcall.tool.ExitCode;
import io.github.rollcall.tool.RollcallException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class PartnerWatchTest {
    private final Simulation time = new Simulation(1);
    private final List<Duration> reads = new ArrayList<>();
    private Optional<RollcallException> result = Optional.empty();
    private boolean isInterrupted;

    private final PartnerWatch watch = new PartnerWatch(new ScriptClock(time.host(), this::sleep), List.of(this::read));

    @AfterEach
    void close() {
        time.close();
    }

    private boolean sleep(Duration length) {
        time.sleep(length);
        return !isInterrupted;
    }

    private Optional<RollcallException> read() {
        reads.add(time.elapsed());
        return result;
    }

    @Test
    void aLongDrainNeedsFourReadsPerMinute() {
        watch.pause(ofMinutes(2));
        reads.clear();

        assertThat(watch.pause(ofMinutes(10))).isTrue();

        assertThat(time.elapsed()).isEqualTo(ofMinutes(12));
        assertThat(reads).hasSize(40);
    }

    @Test
    void aLateDepartureIsConfirmedAfterTenSeconds() {
        watch.pause(ofMinutes(2));
        reads.clear();
        result = Optional.of(new RollcallException(ExitCode.TEMPORARY, "the partners have left"));

        assertThatThrownBy(() -> watch.pause(ofMinutes(1))).isSameAs(result.get());

        assertThat(reads).containsExactly(time.elapsed().minusSeconds(10), time.elapsed());
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 60})
    void anInterruptEndsThePauseWithoutARead(int seconds) {
        isInterrupted = true;

        assertThat(watch.pause(ofSeconds(seconds))).isFalse();
        assertThat(reads).isEmpty();
    }
}
