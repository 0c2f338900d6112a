package io.github.rollcall.tiers;

import static org.assertj.core.api.Assertions.assertThat;

import io.github.rollcall.harness.Tier;
import io.github.rollcall.harness.ToolRunner;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collection;
import java.util.List;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.platform.engine.discovery.DiscoverySelectors;
import org.junit.platform.engine.support.descriptor.MethodSource;
import org.junit.platform.launcher.PostDiscoveryFilter;
import org.junit.platform.launcher.TestPlan;
import org.junit.platform.launcher.core.LauncherConfig;
import org.junit.platform.launcher.core.LauncherDiscoveryRequestBuilder;
import org.junit.platform.launcher.core.LauncherFactory;

/** Notices if a change to a test outdates {@code tests/core.txt}. */
class CoreListTest {
    private static final Path SOURCES = ToolRunner.root().resolve("tests/src/test/java");

    /** Matches the helpers that need a download which only {@code tests/run --rest} makes. */
    private static final String NEEDS_MORE =
            ".*/(ReleasedTools|Browser|Guest|PrometheusServer|CoreDns|ComposeProject|CompatibleStore)";

    private final CoreList core = CoreList.read();

    @Test
    void everyEntryIsATestThatRuns() throws IOException {
        List<String> found = listedTests().stream().map(CoreList::entryOf).toList();

        assertThat(core.entries())
                .isNotEmpty()
                .filteredOn(entry -> !found.contains(entry))
                .as("entries of %s that name no test, or a long one", CoreList.FILE)
                .isEmpty();
    }

    @Test
    void noEntryNeedsADownloadOfTheRest() throws IOException {
        assertThat(listedTests().stream().filter(CoreListTest::needsMore).map(CoreList::entryOf))
                .as("entries to delete from %s", CoreList.FILE)
                .isEmpty();
    }

    @Test
    void theRestBootsAGuide() throws IOException {
        assertThat(discover(Tier.REST, List.of(TierFilter.BOOTED_GUIDE)))
                .isNotEmpty()
                .allMatch(CoreListTest::needsMore);
    }

    private static boolean needsMore(MethodSource test) {
        return new ServerUse()
                .mayReach(
                        test.getJavaClass(),
                        test.getJavaMethod(),
                        call -> call.owner().matches(NEEDS_MORE));
    }

    private List<MethodSource> listedTests() throws IOException {
        List<String> classes = core.entries().stream()
                .map(entry -> entry.replaceFirst("#.*", ""))
                .toList();
        return discover(Tier.CORE, classes).stream().filter(core::contains).toList();
    }

    private static List<MethodSource> discover(Tier tier, Collection<String> simpleNames) throws IOException {
        return discover(tier, name -> simpleNames.contains(name.substring(name.lastIndexOf('.') + 1)));
    }

    /** Returns the test methods that a tier has in the classes whose full names match. */
    static List<MethodSource> discover(Tier tier, Predicate<String> classes, PostDiscoveryFilter... more)
            throws IOException {
        LauncherDiscoveryRequestBuilder request = LauncherDiscoveryRequestBuilder.request()
                .filters(new TierFilter(tier, CoreList.read()))
                .filters(more);
        try (Stream<Path> files = Files.walk(SOURCES)) {
            files.map(file -> SOURCES.relativize(file)
                            .toString()
                            .replace(".java", "")
                            .replace('/', '.'))
                    .filter(classes)
                    .forEach(name -> request.selectors(DiscoverySelectors.selectClass(name)));
        }
        TestPlan plan = LauncherFactory.create(LauncherConfig.builder()
                        .enablePostDiscoveryFilterAutoRegistration(false)
                        .build())
                .discover(request.build());
        return RunReport.methodsOf(plan);
    }
}
