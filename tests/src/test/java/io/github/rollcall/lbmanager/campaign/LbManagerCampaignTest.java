package io.github.rollcall.lbmanager.campaign;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.github.rollcall.harness.InProcess;
import io.github.rollcall.harness.Tier;
import io.github.rollcall.harness.ToolRunner;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.LongStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Runs two replicas against the strict AWS, with kill -9, etcd partitions, stalled watches, throttling, lost responses and reads
 * that lag by up to 8 seconds. {@code -Drollcall.seed=N} replays one seed.
 */
@Tag(Tier.SLOW)
class LbManagerCampaignTest {
    /** The number of seeds in the default run. */
    private static final int SHORT_FORM = 20;

    private final List<String> figures = new ArrayList<>();

    /** The output of a run is discarded with lbmanager's log, so the figures are printed afterwards. */
    @AfterEach
    void printFigures() {
        figures.forEach(System.out::println);
    }

    private static LongStream seeds(int count) {
        Long seed = Long.getLong("rollcall.seed");
        return seed == null ? LongStream.range(0, count) : LongStream.of(seed);
    }

    private static void run(long seed, int perType, int members, Consumer<Campaign> script) {
        run(seed, perType, members, Defect.NONE, script);
    }

    private static void run(long seed, int perType, int members, Defect defect, Consumer<Campaign> script) {
        InProcess.Recording discardedLog = new InProcess.Recording();
        try (discardedLog;
                Campaign campaign = new Campaign(seed, perType, members, defect)) {
            script.accept(campaign);
        } catch (AssertionError e) {
            throw new AssertionError("-Drollcall.seed=" + seed + ": " + e.getMessage(), e);
        }
    }

    /** With two members per load balancer, the last key is deleted often. */
    @Test
    void membersFollowTheirKeysUnderFaults() {
        seeds(Tier.size(SHORT_FORM, 500))
                .forEach(seed -> run(seed, 1, 2, campaign -> {
                    campaign.disturb(200);
                    campaign.recover();
                    assertThat(campaign.removals()).isPositive();
                }));
    }

    @Test
    void anOutageOfAwsCostsNoServingMemberAndHealsByItself() {
        seeds(Tier.size(8, 200)).forEach(seed -> run(seed, 1, 3, LbManagerCampaignTest::outages));
    }

    @Test
    void aCordonedInstanceStaysOutOfEveryTypeUnderFaults() {
        seeds(Tier.size(8, 200))
                .forEach(seed -> run(seed, 1, 3, campaign -> {
                    campaign.announceAll();
                    campaign.recover();
                    campaign.cordon(20);
                }));
    }

    @Test
    void theOutagesFindAManagerThatDoesNotWaitForExpiredKeys() {
        assertThatThrownBy(() -> LongStream.range(0, 8)
                        .forEach(seed -> run(seed, 1, 3, Defect.IGNORES_GAPS, LbManagerCampaignTest::outages)))
                .hasMessageContaining("although it kept serving");
    }

    private static void outages(Campaign campaign) {
        campaign.announceAll();
        campaign.recover();
        for (int i = 0; i < 2; i++) {
            campaign.outage();
            campaign.recover();
        }
    }

    /** Two requests remove an address: one reads the record set, and one changes it. */
    @Test
    void aKeyThatReturnsBeforeTheLastRequestOfItsRemovalKeepsItsMember() {
        run(0, 1, 3, campaign -> {
            campaign.announceAll();
            campaign.recover();
            for (int absence = 1; absence <= 12; absence++) {
                campaign.returnKeysWhileAwsIsSlow(Duration.ofSeconds(absence));
                campaign.recover();
            }
            assertThat(campaign.removals()).isPositive();
        });
    }

    @Test
    void aRecordWhoseCreationWasNotConfirmedIsDeleted() {
        run(0, 1, 2, campaign -> {
            campaign.recover();
            campaign.announceBrieflyWhileResponsesAreLost();
            campaign.recover();
        });
    }

    @Test
    void aFleetJoinsAndLeavesAtOnce() {
        seeds(2).forEach(seed -> run(seed, Tier.size(1, 10), 1_000, campaign -> {
            campaign.announceAll();
            Duration joined = campaign.converge();
            campaign.disturb(Tier.size(30, 100));
            campaign.announceAll();
            campaign.recover();
            int before = campaign.trace().size();
            campaign.withdrawAll();
            Duration left = campaign.converge();
            figures.add(String.format(
                    "joined in %s, left in %s with %d requests",
                    joined, left, campaign.trace().size() - before));
            campaign.recover();
        }));
    }

    /** The instances' polls and lbmanager's requests share the account's limit. The deregistration delay is 5 minutes. */
    @Test
    void noAnnouncedInstanceEndsItsWaitBeforeItsDrain() {
        int instances = Tier.size(200, 1_000);
        seeds(1).forEach(seed -> run(seed, 1, instances, campaign -> {
            campaign.announceAll();
            campaign.recover();
            int before = campaign.trace().size();
            Duration time = campaign.scaleIn(Duration.ofMinutes(10));
            figures.add(String.format(
                    "%d instances drained in %s with %d requests each",
                    instances, time, (campaign.trace().size() - before) / instances));
        }));
    }

    @ParameterizedTest
    @CsvSource({
        "TRUSTS_ITS_WATCH,     was deregistered; its key exists",
        "TRUSTS_LAGGING_READS, has a member that no record in etcd covers"
    })
    void theCampaignFindsADefect(Defect defect, String violation) {
        assertThatThrownBy(() -> LongStream.range(0, SHORT_FORM)
                        .forEach(seed -> run(seed, 1, 2, defect, campaign -> campaign.disturb(200))))
                .hasMessageContaining(violation);
    }

    /** The order of {@code Set.of} and the hash code of an enum differ from one JVM to the next. */
    @Test
    void aSeedReplaysItsRunInAnotherJvm() {
        String classPath = System.getProperty("surefire.test.class.path", System.getProperty("java.class.path"));

        ToolRunner.Run other = ToolRunner.command(System.getProperty("java.home") + "/bin/java")
                .args("-XX:TieredStopAtLevel=1", "-XX:+UseSerialGC", "-cp", classPath, Replay.class.getName())
                .run();

        assertThat(other.exit()).as("%s", other).isZero();
        assertThat(other.out().lines().toList()).isNotEmpty().isEqualTo(Replay.trace());
    }

    /** Prints the requests of a few runs. */
    static final class Replay {
        private Replay() {}

        public static void main(String[] args) {
            trace().forEach(System.out::println);
        }

        static List<String> trace() {
            List<String> trace = new ArrayList<>();
            for (int seed = 6; seed < 8; seed++) {
                for (int perType : List.of(1, 3)) {
                    run(seed, perType, 2 * perType, campaign -> {
                        campaign.disturb(100);
                        trace.addAll(campaign.trace());
                    });
                }
            }
            return trace;
        }
    }
}
