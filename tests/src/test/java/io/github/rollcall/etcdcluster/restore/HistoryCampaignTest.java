package io.github.rollcall.etcdcluster.restore;

import static org.assertj.core.api.Assertions.assertThat;

import io.github.rollcall.harness.EtcdLab;
import io.github.rollcall.harness.EtcdLab.Node;
import io.github.rollcall.harness.InProcess.Run;
import io.github.rollcall.harness.Servers;
import io.github.rollcall.harness.Tier;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/**
 * Takes a group with real etcd through faults in a seeded order, and checks three rules after every step.
 *
 * <ol>
 *   <li>At most one cluster serves the group's data.
 *   <li>A restore returns the newest verified backup of the current history, or refuses.
 *   <li>The revision never goes down, provided that etcd can raise it.
 * </ol>
 *
 * <p>Each round has every step once. {@code -Drollcall.campaign.seed} selects the order and the details.
 */
@Order(3)
@Tag("servers")
class HistoryCampaignTest {
    private static final long SEED = Long.getLong("rollcall.campaign.seed", 20_260_101);
    private static final int ROUNDS = Integer.getInteger("rollcall.campaign.rounds", Tier.size(1, 5));
    private static final int LARGEST_GROUP = Integer.getInteger("rollcall.campaign.nodes", Tier.size(1, 3));

    private enum Step {
        TOTAL_LOSS,
        GO_BACK,
        SECOND_GROUP,
        DETACH,
        SKEWED_CLOCK,
        DAMAGED_FILE
    }

    private final Random random = new Random(SEED);
    private final RestoreLab lab = new RestoreLab(EtcdLab.cluster(1));
    private final RestoreLab stranger = lab.withSameStore(EtcdLab.cluster(1));
    private final List<String> story = new ArrayList<>();

    /** The keys in each intact backup of the group. */
    private final Map<String, Set<String>> backups = new LinkedHashMap<>();

    private Set<String> data = new TreeSet<>();

    /** The backup that {@code --restore latest} must return. */
    private String newest = "";

    private long highestRevision;

    @AfterEach
    void closeLabs() {
        lab.close();
        stranger.close();
    }

    @Test
    @Timeout(value = 60, unit = TimeUnit.MINUTES)
    void theThreeRulesHoldAfterEveryStep() {
        backUp();
        for (int round = 0; round < ROUNDS; round++) {
            List<Step> steps = new ArrayList<>(List.of(Step.values()));
            Collections.shuffle(steps, random);
            for (Step step : steps) {
                story.add(step.name());
                try {
                    if (random.nextBoolean()) {
                        backUp();
                    }
                    take(step);
                    checkRules();
                } catch (AssertionError | RuntimeException e) {
                    throw new AssertionError("seed " + SEED + ": " + story, e);
                }
            }
        }
    }

    private void take(Step step) {
        switch (step) {
            case TOTAL_LOSS -> restoreLatest();
            case GO_BACK -> {
                lab.group.nodes().forEach(Node::loseDisk);
                restoreAnyBackup(lab.group.nodes());
            }
            case SECOND_GROUP -> {
                stranger.group.write("/data/stranger");
                Run backup =
                        stranger.tool(stranger.group.nodes().get(0), "--backup").run();
                assertThat(backup.err()).contains("stored", "another cluster's backups");
                restoreLatest();
            }
            case DETACH -> detach();
            case SKEWED_CLOCK -> {
                for (int direction : List.of(1, -1)) {
                    backUp();
                    Set<String> keys = backups.remove(newest);
                    newest = lab.shiftTime(newest, Duration.ofSeconds(direction * (90L + random.nextInt(86_400))));
                    backups.put(newest, keys);
                }
                String table = lab.tool(lab.group.nodes().get(0), "--list-backups")
                        .run()
                        .out();
                assertThat(table.lines().filter(row -> backups.keySet().stream().anyMatch(row::endsWith)))
                        .first()
                        .asString()
                        .endsWith(newest);
                restoreLatest();
            }
            case DAMAGED_FILE -> {
                backUp();
                lab.damage(newest);
                backups.remove(newest);
                List<Node> nodes = lab.loseEverything(size());
                lab.begin(nodes, "--restore", "latest")
                        .forEach(run -> assertThat(run.exit()).as("%s", run).isEqualTo(65));
                restoreAnyBackup(nodes);
            }
        }
    }

    private void detach() {
        List<Node> detached = lab.group.nodes();
        detached.forEach(lab.group::detach);
        List<Node> replacements = lab.group.scale(size());
        List<Run> runs = lab.begin(replacements, "--restore", "latest");
        runs.forEach(run -> run.says("a restore would create a second cluster"));
        assertThat(replacements)
                .allSatisfy(node -> assertThat(node.dataDir.resolve("member")).doesNotExist());

        detached.forEach(Node::kill);
        lab.group.startWhenDone(replacements, runs);
        lab.group.awaitMembers(replacements);
        data = new TreeSet<>(backups.get(newest));
    }

    private void backUp() {
        String key = "/data/" + story.size();
        story.add("back up " + key);
        data.add(key);
        lab.group.awaitQuorum();
        lab.group.write(key);
        Run run = lab.tool(lab.group.nodes().get(0), "--backup", "--keep-all").run();
        assertThat(run.exit()).as("%s", run).isZero();
        newest = run.out().strip();
        backups.put(newest, Set.copyOf(data));
    }

    private void restoreLatest() {
        lab.start(lab.loseEverything(size()), "--restore", "latest");
        data = new TreeSet<>(backups.get(newest));
    }

    private void restoreAnyBackup(List<Node> nodes) {
        newest = List.copyOf(backups.keySet()).get(random.nextInt(backups.size()));
        story.add("restore " + newest);
        lab.start(nodes, "--restore", newest);
        data = new TreeSet<>(backups.get(newest));
    }

    private int size() {
        return 1 + random.nextInt(LARGEST_GROUP);
    }

    private void checkRules() {
        lab.group.awaitQuorum();
        assertThat(lab.group.clusters()).hasSize(1);
        lab.assertEveryMemberHas(data.toArray(String[]::new));
        long revision =
                lab.group.nodes().get(0).etcd().get("/quorum").orElseThrow().modRevision();
        // The older etcd under test is 3.4.23, which cannot raise the revision.
        if (Servers.areNewest()) {
            assertThat(revision).isGreaterThan(highestRevision);
        }
        highestRevision = revision;
    }
}
