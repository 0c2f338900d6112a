package io.github.rollcall.containers;

import static org.assertj.core.api.Assertions.assertThat;

import io.github.rollcall.containers.internal.publish.Listing;
import io.github.rollcall.containers.internal.rules.Publication;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests which containers the launch hook waits for. */
class ListingTest {
    private static final String TARGET = "alb/us-east-1/api/multiple";

    @ParameterizedTest
    @CsvSource({
        "restarting, rollcall.announce,    false, false",
        "restarting, rollcall.80.announce, false, false",
        "restarting, rollcall.announce,    true,  true",
        "restarting, other,                false, true",
        "running,    rollcall.announce,    false, true"
    })
    void aContainerThatCrashesInALoopDelaysTheLaunchIfItHasATarget(
            String state, String label, boolean isOneOff, boolean isComplete) {
        Publication proxy = new SampleContainer("a")
                .port(80, "0.0.0.0", 32768)
                .label("rollcall.announce", TARGET)
                .with("--announce");
        // Docker lists no ports for a container that is restarting.
        Publication application = new SampleContainer("b")
                .state(state)
                .label(label, TARGET)
                .label("com.docker.compose.oneoff", String.valueOf(isOneOff))
                .with("--announce");

        Listing listing = Listing.of(List.of(proxy, application), List.of(), true, (container, key) -> false);

        assertThat(listing.serving().isPresent()).isEqualTo(isComplete);
    }
}
