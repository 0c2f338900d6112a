package io.github.rollcall.tiers;

import static org.assertj.core.api.Assertions.assertThat;

import io.github.rollcall.harness.Library;
import io.github.rollcall.harness.Tier;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.platform.launcher.PostDiscoveryFilter;

class ModuleFilterTest {
    @Test
    void aToolHasItsPackageAndTheTestsThatNameIt() throws IOException {
        List<String> selected = select(
                ".*\\.(CronSlot|ClusterCron|IamPolicy|TurnRule)Test", new ModuleFilter(Optional.of("clustercron")));

        assertThat(selected)
                .contains(
                        "ClusterCronTest#theOriginalsCommandLinesWork",
                        "IamPolicyTest#clusterCronWorksWithExactlyItsActions")
                .anyMatch(test -> test.startsWith("CronSlotTest#"))
                .noneMatch(test -> test.startsWith("TurnRuleTest#") || test.contains("elbPresence"));
    }

    @Test
    void everyCoreTestInThePackageTestsBelongsToAModule() throws IOException {
        String classes = "io\\.github\\.rollcall\\.tests\\.\\w+Test";
        List<String> orphans = new ArrayList<>(select(classes));
        orphans.retainAll(CoreList.read().entries());
        assertThat(orphans).isNotEmpty();

        for (Path module : Library.modules()) {
            orphans.removeAll(select(
                    classes, new ModuleFilter(Optional.of(module.getFileName().toString()))));
        }

        assertThat(orphans)
                .as("tests that need the name of a module as their tag")
                .isEmpty();
    }

    private static List<String> select(String classes, PostDiscoveryFilter... filters) throws IOException {
        return CoreListTest.discover(Tier.ALL, name -> name.matches(classes), filters).stream()
                .map(CoreList::entryOf)
                .toList();
    }
}
