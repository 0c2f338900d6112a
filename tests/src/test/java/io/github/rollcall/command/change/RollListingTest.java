package io.github.rollcall.command.change;

import static org.assertj.core.api.Assertions.assertThat;

import io.github.rollcall.loadbalancer.MemberHealth.State;
import io.github.rollcall.script.Registration;
import io.github.rollcall.script.internal.members.MemberLists.Entry;
import io.github.rollcall.script.internal.members.MemberLists.Standing;
import java.util.List;
import org.junit.jupiter.api.Test;

class RollListingTest {
    private static final Entry SERVING = entry("i-1", 80, State.IN_SERVICE, Standing.FREE);
    private static final Entry CORDONED = entry("i-2", 80, State.ABSENT, Standing.CORDONED);

    private static Entry entry(String id, int port, State state, Standing standing) {
        return new Entry(new Registration("tg/web", id, port, state, "the reason of " + id), standing);
    }

    private static RollListing listing(Entry... entries) {
        return new RollListing(List.of(entries));
    }

    @Test
    void aCordonedPortStaysOutOfItsHostsTurn() {
        RollListing listing = listing(entry("i-1", 81, State.ABSENT, Standing.CORDONED), SERVING);

        assertThat(listing.ports("i-1")).containsExactly(SERVING.member());
    }

    @Test
    void aRollStillWaitsForAHostThatIsNotCordoned() {
        Entry starting = entry("i-3", 80, State.INITIAL, Standing.FREE);

        assertThat(listing(CORDONED, SERVING).areAllOthersKeptOut("i-1")).isTrue();
        assertThat(listing(CORDONED, SERVING, starting).areAllOthersKeptOut("i-1"))
                .isFalse();
    }

    @Test
    void aSkippedHostHasItsOwnReason() {
        assertThat(listing(CORDONED).whySkipped("i-2")).contains("the reason of i-2");
        assertThat(listing(CORDONED).whySkipped("i-3")).contains("deregistered during the roll");
    }

    @Test
    void aRollStartsOnlyIfEveryMemberServesOrIsAccountedFor() {
        Entry leftOut = entry("i-3", 80, State.ABSENT, Standing.RESUMABLE);

        assertThat(listing(leftOut, CORDONED, SERVING).refusal("tg/web")).isEmpty();
        assertThat(listing().refusal("tg/web").orElseThrow().exit()).isEqualTo(78);
        assertThat(listing(entry("i-1", 80, State.DRAINING, Standing.FREE))
                        .refusal("tg/web")
                        .orElseThrow())
                .hasMessageContaining("its drain has ended");
        assertThat(listing(entry("i-1", 80, State.OUT_OF_SERVICE, Standing.FREE))
                        .refusal("tg/web")
                        .orElseThrow())
                .hasMessageContaining("it is in service");
    }
}
