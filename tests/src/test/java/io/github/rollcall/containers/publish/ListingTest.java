package io.github.rollcall.containers.publish;

import static org.assertj.core.api.Assertions.assertThat;

import io.github.rollcall.containers.SampleContainer;
import io.github.rollcall.containers.discovery.Publication;
import io.github.rollcall.membership.MemberKey;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;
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

    private static Publication announcing(String id, int port) {
        return new SampleContainer(id)
                .compose("shop", id)
                .port(80, "0.0.0.0", port)
                .label("rollcall.announce", TARGET)
                .with("--announce");
    }

    private static MemberKey member(int port) {
        return MemberKey.parse(TARGET + "/i-1:" + port);
    }

    @Test
    void aWithheldContainerIsStillAwaitedByTheDrain() {
        Listing listing = Listing.of(
                List.of(announcing("a", 1).withheld("unhealthy")), List.of(), true, (container, key) -> false);

        assertThat(listing).isEqualTo(new Listing(Set.of(member(1)), Optional.empty(), false, false));
    }

    @Test
    void theLaunchDoesNotWaitForASupersededMember() {
        Publication old = announcing("a", 1);

        Listing listing = Listing.of(
                List.of(old, announcing("b", 2)), List.of(), true, (container, key) -> container.equals(old));

        assertThat(listing)
                .isEqualTo(new Listing(Set.of(member(1), member(2)), Optional.of(Set.of(member(2))), true, false));
    }

    @ParameterizedTest
    @CsvSource({"shop-a-1, false, true", "shop-b-1, false, false", "shop-a-1, true, false"})
    void theLaunchNeedsEveryNamedContainerAndAnExpectedMember(String named, boolean isAnnouncing, boolean isComplete) {
        Publication plain =
                new SampleContainer("a").compose("shop", "a").port(80, "", 1).with();

        Listing listing = Listing.of(List.of(plain), List.of(named), isAnnouncing, (container, key) -> false);

        assertThat(listing.serving().isPresent()).isEqualTo(isComplete);
    }

    @Test
    void aRestartingContainerWithOnlyADnsLabelDelaysNothing() {
        Publication database = new SampleContainer("b")
                .state("restarting")
                .label("rollcall.service", "db")
                .with("--announce");

        Listing listing = Listing.of(List.of(announcing("a", 1), database), List.of(), true, (container, key) -> false);

        assertThat(listing.serving()).contains(Set.of(member(1)));
    }
}
