package io.github.rollcall.etcdcluster.model;

import static org.assertj.core.api.Assertions.assertThat;

import io.github.rollcall.etcdcluster.backup.ModelProduct;
import io.github.rollcall.etcdcluster.model.ModelRelease.Member;
import io.github.rollcall.etcdcluster.model.ModelRelease.Site;
import io.github.rollcall.etcdcluster.model.StoreLife.Event;
import io.github.rollcall.etcdcluster.model.StoreLife.Version;
import io.github.rollcall.harness.Tier;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Checks the choice of a backup against {@link StoreLife}. {@code -Drollcall.model.lives} sets the number of seeds. */
class StoreModelTest {
    @ParameterizedTest
    @EnumSource(Version.class)
    @Tag(Tier.SAMPLED)
    void everyCommandGivesTheRightDataOrAListedRefusal(Version first) {
        assertNoFaults(first, ModelProduct.writingAs040());
    }

    @ParameterizedTest(name = "restored in the new store: {0}")
    @ValueSource(booleans = {false, true})
    void mergedStoresAreRefusedUntilTheNextBackup(boolean isRestored) {
        ModelRelease product = ModelProduct.current();
        Site group = new Site("prod", "us-east-1", "1");
        ModelBucket old = new ModelBucket();
        product.recordRestore(old, group, new Member(2, 5, "i-2"), backUp(product, old, group, 1, 5));
        String last = backUp(product, old, group, 2, 6);
        ModelBucket moved = new ModelBucket();
        long cluster = isRestored ? 3 : 2;
        if (isRestored) {
            product.recordRestore(moved, group, new Member(cluster, 6, "i-3"), last);
        }
        backUp(product, moved, group, cluster, 7);

        moved.items.putAll(old.items);
        assertThat(product.restore(moved, group, Set.of())).isEqualTo(ModelRelease.REFUSED);

        String next = backUp(product, moved, group, cluster, 8);
        assertThat(product.restore(moved, group, Set.of())).isEqualTo(next);
    }

    @Test
    void backupsOfTwoFormatsInOneHistoryGiveTheNewest() {
        ModelRelease product = ModelProduct.current();
        ModelRelease older = ModelProduct.writingAs040();
        Site group = new Site("prod", "us-east-1", "1");
        ModelBucket bucket = new ModelBucket();
        String newest = backUp(product, bucket, group, 1, 5);
        older.recordRestore(bucket, group, new Member(2, 5, "i-2"), newest);
        for (int revision = 6; revision <= 11; revision++) {
            newest = backUp(revision == 7 ? product : older, bucket, group, 2, revision);
        }

        assertThat(product.restore(bucket, group, Set.of())).isEqualTo(newest);
        assertThat(product.drillAndCheck(bucket, group, Set.of())).containsOnly(newest);
    }

    /** Stores a backup whose time grows with its revision, and returns its name. */
    static String backUp(ModelRelease release, ModelBucket bucket, Site group, long cluster, int revision) {
        String name = "20200101T00%02d00.000Z_%x_r%s_v3.5.30_%016x.db".formatted(revision, cluster, revision, revision);
        release.backUp(bucket, group, new Member(cluster, revision, "i-" + cluster), name);
        return name;
    }

    static void assertNoFaults(Version first, ModelRelease release040) {
        ModelRelease product = ModelProduct.current();
        for (int seed = 0; seed < Integer.getInteger("rollcall.model.lives", Tier.size(2, 16, 1000)); seed++) {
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
