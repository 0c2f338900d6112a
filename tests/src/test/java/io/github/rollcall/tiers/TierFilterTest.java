package io.github.rollcall.tiers;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.platform.engine.discovery.DiscoverySelectors.selectClass;

import io.github.rollcall.harness.EtcdServer;
import io.github.rollcall.harness.Moto;
import io.github.rollcall.harness.Tier;
import io.github.rollcall.harness.ToolRunner;
import java.util.List;
import java.util.Set;
import java.util.function.Supplier;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Disabled;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.platform.engine.discovery.ClassSelector;
import org.junit.platform.launcher.TestIdentifier;
import org.junit.platform.launcher.TestPlan;
import org.junit.platform.launcher.core.LauncherConfig;
import org.junit.platform.launcher.core.LauncherDiscoveryRequestBuilder;
import org.junit.platform.launcher.core.LauncherFactory;

class TierFilterTest {
    private static final CoreList CORE = new CoreList(Set.of("Mixed#process", "Mixed#campaign", "Inherited#inherited"));

    @Test
    void theQuickTierHasTheTestsThatStartNoServer() {
        assertThat(selected(Tier.QUICK)).containsExactly("pure()");
    }

    @Test
    void theDefaultTierLeavesOutOnlyLongTests() {
        assertThat(selected(Tier.DEFAULT)).hasSize(6).doesNotContain("campaign()");
    }

    @Test
    void theCoreTierHasTheQuickTestsAndTheListedOnes() {
        assertThat(selected(Tier.CORE)).containsExactlyInAnyOrder("pure()", "process()", "inherited()");
    }

    @Test
    void theRestIsTheDefaultTierWithoutTheCore() {
        assertThat(selected(Tier.REST)).containsExactlyInAnyOrder("methodReference()", "slow()", "field()");
    }

    @Test
    void aSampledCampaignRunsInBothParts() {
        assertThat(selected(Tier.CORE, selectClass(Sampled.class))).containsExactly("seeds()");
        assertThat(selected(Tier.REST, selectClass(Sampled.class))).containsExactly("seeds()");
    }

    @Test
    void theFullTierHasEveryTest() {
        assertThat(selected(Tier.ALL)).hasSize(7).contains("campaign()");
    }

    @Test
    void aNameSelectsALongTestUnlessATierIsChosen() {
        assertThat(selected(TierFilter.forNamedTests(Tier.DEFAULT))).contains("campaign()");
        assertThat(selected(TierFilter.forNamedTests(Tier.PLAIN))).contains("campaign()", "process()");
        assertThat(selected(TierFilter.forNamedTests(Tier.QUICK))).containsExactly("pure()");
    }

    @Test
    void plainMavenRunsTheQuickTestsWithoutTheLinters() {
        ClassSelector checks = selectClass(TierFilter.CHECKS + "NewCodeTest");

        assertThat(selected(Tier.PLAIN)).containsExactly("pure()");
        assertThat(selected(Tier.QUICK, checks)).contains("newTestsPassErrorProne()");
        assertThat(selected(Tier.PLAIN, checks)).isNotEmpty().doesNotContain("newTestsPassErrorProne()");
    }

    private static List<String> selected(Tier tier) {
        return selected(tier, selectClass(Mixed.class), selectClass(InField.class), selectClass(Inherited.class));
    }

    private static List<String> selected(Tier tier, ClassSelector... classes) {
        TestPlan plan = LauncherFactory.create(LauncherConfig.builder()
                        .enablePostDiscoveryFilterAutoRegistration(false)
                        .build())
                .discover(LauncherDiscoveryRequestBuilder.request()
                        .selectors(classes)
                        .filters(new TierFilter(tier, CORE))
                        .build());
        return plan.getRoots().stream()
                .flatMap(root -> plan.getDescendants(root).stream())
                .filter(TestIdentifier::isTest)
                .map(TestIdentifier::getDisplayName)
                .toList();
    }

    @Disabled("a sample that is only discovered")
    static class Mixed {
        @Test
        void pure() {
            assertThat(ToolRunner.root()).exists();
        }

        @Test
        void process() {
            assertThat(ToolRunner.command("true").run().exit()).isZero();
        }

        @Test
        void methodReference() {
            Supplier<EtcdServer> server = EtcdServer::start;
            assertThat(server).isNotNull();
        }

        @Test
        @Tag(Tier.SLOW)
        void slow() {}

        @Test
        @Tag(Tier.LONG)
        void campaign() {}
    }

    @Disabled("a sample that is only discovered")
    static class InField {
        private final Moto moto = Moto.shared();

        @Test
        void field() {
            assertThat(moto).isNotNull();
        }
    }

    @Disabled("a sample that is only discovered")
    static class Sampled {
        @Test
        @Tag(Tier.SAMPLED)
        void seeds() {}
    }

    abstract static class Scene {
        @BeforeEach
        void start() {
            EtcdServer.start().close();
        }
    }

    @Disabled("a sample that is only discovered")
    static class Inherited extends Scene {
        @Test
        void inherited() {}
    }
}
