package io.github.rollcall.etcdcluster.model;

import static org.assertj.core.api.Assertions.assertThat;

import io.github.rollcall.etcdcluster.backup.ModelProduct;
import io.github.rollcall.etcdcluster.model.StoreLife.Event;
import io.github.rollcall.etcdcluster.model.StoreLife.Version;
import io.github.rollcall.harness.Tier;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Checks the choice of a backup against {@link StoreLife}. {@code -Drollcall.model.lives} sets the number of seeds. */
class StoreModelTest {
    @ParameterizedTest
    @EnumSource(Version.class)
    void everyCommandGivesTheRightDataOrAListedRefusal(Version first) {
        assertNoFaults(first, ModelProduct.writingAs040());
    }

    static void assertNoFaults(Version first, ModelRelease release040) {
        ModelRelease product = ModelProduct.current();
        for (int seed = 0; seed < Integer.getInteger("rollcall.model.lives", Tier.size(16, 1000)); seed++) {
            List<Event> events = new ArrayList<>(List.of(Event.values()));
            events.addAll(Collections.nCopies(4, Event.BACK_UP));
            // A shared prefix allows more refusals, so half of the lives have only one group at a time.
            if (seed % 2 == 0) {
                events.removeAll(List.of(Event.SECOND_GROUP, Event.NAMESAKE));
            }
            assertThat(new StoreLife(seed, first, release040, product).run(events))
                    .isEmpty();
        }
    }
}
