package io.github.rollcall.elbpresence.targets;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import io.github.rollcall.ec2.InstanceIdentity;
import io.github.rollcall.harness.Simulation;
import io.github.rollcall.loadbalancer.ScriptedHealth;
import io.github.rollcall.tool.RollcallException;
import java.time.Duration;
import java.util.Optional;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests for how long the lookup of another instance's addresses may be retried. */
class AddressLookupTest {
    private String error;

    @ParameterizedTest
    @CsvSource(textBlock = """
            # errors, one per 30 seconds,         for a hook, gives up
            down down down,                       true,       false
            down down down down,                  true,       true
            down down down down,                  false,      false
            throttled throttled throttled throttled, true,    false
            down throttled down down down,        true,       false
            """)
    void onlyAnUnreachableEc2EndsTheRetriesForAHook(String errors, boolean isForHook, boolean givesUp) {
        try (Simulation time = new Simulation()) {
            AddressLookup lookup = new AddressLookup(
                    id -> {
                        throw ScriptedHealth.error(error).orElseThrow();
                    },
                    Optional.empty(),
                    time.host());
            lookup.setForHook(isForHook);
            RollcallException last = null;

            for (String next : errors.split(" ", -1)) {
                error = next;
                last = catchThrowableOfType(
                        RollcallException.class, () -> lookup.find(new InstanceIdentity("i-1", null, null, null)));
                time.sleep(Duration.ofSeconds(30));
            }

            assertThat(lookup.hasGivenUp()).isEqualTo(givesUp);
            assertThat(last.isTransient()).isEqualTo(!givesUp);
        }
    }
}
