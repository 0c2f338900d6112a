package io.github.rollcall.lbmanager.cordon;

import static org.assertj.core.api.Assertions.assertThat;

import io.github.rollcall.aws.internal.Ec2Instance;
import io.github.rollcall.harness.Cordons;
import io.github.rollcall.loadbalancer.internal.cordon.Cordon;
import io.github.rollcall.loadbalancer.internal.cordon.InstanceCordons;
import io.github.rollcall.loadbalancer.internal.cordon.RegionCordons;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class CordonSightingsTest {
    private static RegionCordons read(Cordon.State state) {
        Ec2Instance instance = new Ec2Instance(
                "i-1", Ec2Instance.State.RUNNING, Optional.empty(), Optional.empty(), List.of(), List.of(), Map.of());
        Cordon cordon = Cordons.ofInstance().with(state, Optional.empty());
        return new RegionCordons(List.of(new InstanceCordons(instance, List.of(cordon))));
    }

    /** A read that begins soon after the first one can show an older state. */
    @ParameterizedTest
    @CsvSource({
        "IN_FORCE,  RETURNING, 5,  IN_FORCE",
        "IN_FORCE,  RETURNING, 60, RETURNING",
        "IN_FORCE,  FAILED,    5,  FAILED",
        "RETURNING, IN_FORCE,  5,  IN_FORCE"
    })
    void aNewCordonStaysInForceWhileReadsCanLag(
            Cordon.State first, Cordon.State second, int secondsLater, Cordon.State expected) {
        long later = Duration.ofSeconds(secondsLater).toNanos();

        CordonSightings sightings =
                CordonSightings.NONE.after(read(first), 0, 0).after(read(second), later, later);

        assertThat(sightings.instances())
                .flatMap(InstanceCordons::cordons)
                .map(Cordon::state)
                .containsExactly(expected);
    }
}
