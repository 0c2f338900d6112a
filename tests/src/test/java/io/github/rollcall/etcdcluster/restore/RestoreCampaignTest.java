package io.github.rollcall.etcdcluster.restore;

import static org.assertj.core.api.Assertions.assertThat;

import io.github.rollcall.harness.AwsProxy;
import io.github.rollcall.harness.EtcdLab;
import io.github.rollcall.harness.EtcdLab.Node;
import io.github.rollcall.harness.EtcdLab.Way;
import io.github.rollcall.harness.ToolRunner;
import io.github.rollcall.harness.ToolRunner.Run;
import java.time.Duration;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/**
 * Restores a lost group while founders are killed with SIGKILL and S3 fails, both at random steps. Every round must end with one
 * cluster that holds the backup's data. {@code -Drollcall.campaign.seed} selects the faults, and {@code
 * -Drollcall.campaign.rounds} sets the number of total losses.
 */
@Order(3)
@Tag("servers")
class RestoreCampaignTest {
    private static final long SEED = Long.getLong("rollcall.campaign.seed", 20_260_101);
    private static final int ROUNDS = Integer.getInteger("rollcall.campaign.rounds", 1);
    private static final int KILLS_PER_NODE = 2;
    private static final Duration CONVERGENCE = ToolRunner.LONG_PATIENCE;

    /** The log lines after which a founder may be killed. Each one starts a step of the restore. */
    private static final List<String> STEPS = List.of("verdict", "verdict restore", "restoring", "restore done");

    private final List<String> history = new CopyOnWriteArrayList<>();
    private final Set<Long> clusters = ConcurrentHashMap.newKeySet();

    @Test
    @Timeout(value = 60, unit = TimeUnit.MINUTES)
    void oneClusterWithTheBackupsDataRemains() throws Exception {
        Random random = new Random(SEED);
        try (RestoreLab lab = new RestoreLab(EtcdLab.cluster(1))) {
            List<String> keys = new CopyOnWriteArrayList<>();
            for (int round = 0; round < ROUNDS; round++) {
                keys.add("/data/" + round);
                lab.writeAndBackUp("/data/" + round);
                long lost = lab.group.membership().clusterId();
                clusters.clear();
                try {
                    restore(lab, lab.loseEverything(3), random);
                    lab.assertEveryMemberHas(keys.toArray(String[]::new));
                    assertThat(clusters).hasSize(1).doesNotContain(lost);
                } catch (AssertionError e) {
                    throw new AssertionError("seed " + SEED + "\n" + String.join("\n", history), e);
                }
            }
        }
    }

    private void restore(RestoreLab lab, List<Node> nodes, Random random) throws Exception {
        ExecutorService units = Executors.newCachedThreadPool();
        try {
            List<Future<Void>> running = nodes.stream()
                    .map(node -> {
                        Random own = new Random(random.nextLong());
                        return units.<Void>submit(() -> runUnit(lab, node, own));
                    })
                    .toList();
            lab.group.awaitMembers(nodes, CONVERGENCE);
            clusters.addAll(lab.group.clusters());
            for (Future<Void> unit : running) {
                unit.get();
            }
            lab.group.awaitMembers(nodes, CONVERGENCE);
            clusters.addAll(lab.group.clusters());
        } finally {
            units.shutdownNow();
            lab.s3Proxy.heal();
        }
    }

    /** Acts as systemd does: runs the tool and then etcd, and starts again after every failure. */
    private Void runUnit(RestoreLab lab, Node node, Random random) throws InterruptedException {
        for (int start = 0; ; start++) {
            boolean isKilled = start < KILLS_PER_NODE;
            if (isKilled) {
                breakS3(lab.s3Proxy, random);
            }
            try (Run run =
                    lab.process(node, "--restore", "latest", "--wait", "2m").start()) {
                String step = STEPS.get(random.nextInt(STEPS.size()));
                int delay = random.nextInt(150);
                while (run.isAlive() && !(isKilled && run.err().contains(step))) {
                    Thread.sleep(10);
                }
                if (isKilled) {
                    Thread.sleep(delay);
                    run.handle().destroyForcibly();
                }
                int exit = run.exit();
                history.add(
                        node + (isKilled ? " killed after '" + step + "'" : "") + ", exit " + exit + "\n" + run.err());
                assertThat(exit).as("%s", run).isIn(0, 69, 75, 137);
                if (exit != 0) {
                    continue;
                }
            }
            node.startEtcd(Way.ENVIRONMENT_FILE);
            if (!isKilled) {
                return null;
            }
            Thread.sleep(random.nextInt(1500));
            node.kill();
        }
    }

    private static void breakS3(AwsProxy s3, Random random) {
        int times = 1 + random.nextInt(4);
        switch (random.nextInt(4)) {
            case 0 -> s3.unavailable(AwsProxy.ANY, times);
            case 1 -> s3.cut(AwsProxy.ANY, times);
            case 2 -> s3.error(AwsProxy.ANY, times, 503, "SlowDown", "Please reduce your request rate.");
            default -> s3.refuse(AwsProxy.ANY, times);
        }
    }
}
