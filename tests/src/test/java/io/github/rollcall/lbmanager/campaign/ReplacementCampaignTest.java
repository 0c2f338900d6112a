package io.github.rollcall.lbmanager.campaign;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.github.rollcall.aws.AwsErrors;
import io.github.rollcall.harness.Cordons;
import io.github.rollcall.harness.InProcess;
import io.github.rollcall.harness.Simulation;
import io.github.rollcall.harness.Tier;
import io.github.rollcall.harness.aws.Balancer;
import io.github.rollcall.harness.aws.StrictAws;
import io.github.rollcall.lbmanager.ChangeRules;
import io.github.rollcall.lbmanager.ChangeRules.Policy;
import io.github.rollcall.lbmanager.api.LoadBalancerId;
import io.github.rollcall.lbmanager.reconcile.ManagedRecord;
import io.github.rollcall.loadbalancer.Member;
import io.github.rollcall.loadbalancer.internal.cordon.Cordon;
import io.github.rollcall.loadbalancer.internal.cordon.CordonReader;
import io.github.rollcall.loadbalancer.internal.cordon.Placement;
import io.github.rollcall.tool.RollcallException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Replaces all keys of a target group again and again, beside a member that was registered by hand. Replicas are killed, stopped and
 * cut off, responses are lost, members are cordoned, and etcd is restored. {@code -Drollcall.seed=N} replays one seed.
 */
@Tag(Tier.SLOW)
class ReplacementCampaignTest {
    private static final String FOLDER = "alb/us-east-1/api/multiple/";
    private static final String BY_HAND = "i-0";
    private static final Duration WAIT = Duration.ofMinutes(10);

    @Test
    void theExistingMemberStaysAndAReplacementLeavesNoGap() {
        Long seed = Long.getLong("rollcall.seed");
        (seed == null ? LongStream.range(0, Tier.size(12, 200)) : LongStream.of(seed))
                .forEach(one -> run(one, Policy.KEEP_EXISTING, WAIT));
    }

    @Test
    void aScriptThatPutsAndDeletesKeysInAnyOrderKeepsTheCapacity() {
        Long seed = Long.getLong("rollcall.seed");
        (seed == null ? LongStream.range(0, Tier.size(12, 200)) : LongStream.of(seed))
                .forEach(one -> run(one, Policy.KEEP_EXISTING, WAIT, Fleet::runScripts));
    }

    @Test
    void twoOperatorsCordonMembersWhileKeysAndLeadersChange() {
        Long seed = Long.getLong("rollcall.seed");
        (seed == null ? LongStream.range(0, Tier.size(8, 200)) : LongStream.of(seed))
                .forEach(one -> run(one, Policy.KEEP_EXISTING, WAIT, Fleet::runCordons));
    }

    @Test
    void theCampaignFindsAManagerThatCannotReadCordons() {
        assertThatThrownBy(() -> run(0, Policy.KEEP_EXISTING, WAIT, fleet -> {
                    fleet.aws.deny("DescribeInstances");
                    fleet.runCordons();
                }))
                .hasMessageContaining("is registered although it is cordoned");
    }

    @Test
    void theCampaignFindsTheLossesOfTheOtherSettings() {
        assertThatThrownBy(() -> run(0, Policy.SYNC, WAIT)).hasMessageContaining("registered by hand");
        assertThatThrownBy(() -> run(0, Policy.KEEP_EXISTING, null)).hasMessageContaining("no release is in service");
    }

    private static void run(long seed, Policy policy, Duration switchTimeout) {
        run(seed, policy, switchTimeout, Fleet::run);
    }

    private static void run(long seed, Policy policy, Duration switchTimeout, Consumer<Fleet> scene) {
        InProcess.Recording discardedLog = new InProcess.Recording();
        try (discardedLog;
                Simulation time = new Simulation(seed)) {
            scene.accept(new Fleet(time, new ChangeRules(policy, 0, "100%", switchTimeout, false)));
        } catch (AssertionError e) {
            throw new AssertionError("-Drollcall.seed=" + seed + ": " + e.getMessage(), e);
        }
    }

    private static final class Fleet {
        private final Simulation time;
        private final Random random;
        private final ChangeRules rules;
        private final StrictAws aws;
        private final Balancer api;
        private final SimulatedEtcd etcd;
        private final List<Replica> replicas = new ArrayList<>();
        private final List<String> violations = new ArrayList<>();
        private final Set<String> cordoned = new HashSet<>();
        private final Set<String> confirmedOut = new TreeSet<>();
        private List<String> release = List.of();
        private int instances;
        private boolean mustServe;
        private int capacity;

        Fleet(Simulation time, ChangeRules rules) {
            this.time = time;
            this.rules = rules;
            random = time.random();
            aws = new StrictAws(time).lag(Duration.ZERO, Duration.ofSeconds(8));
            api = aws.targetGroup("api").with(BY_HAND).healthyAfter(Duration.ofSeconds(90));
            etcd = new SimulatedEtcd(time);
            etcd.hasLeases = false;
            aws.afterEachCall(call -> check());
            replicas.addAll(List.of(newReplica(), newReplica()));
        }

        private Replica newReplica() {
            return new Replica(time, etcd, aws, rules, Defect.NONE, id -> {});
        }

        private void check() {
            confirmedOut.stream()
                    .filter(id -> api.state(id).isRegistered())
                    .forEach(id -> violations.add(id + " is registered although it is cordoned at " + time.elapsed()));
            if (!api.state(BY_HAND).isRegistered() && !cordoned.contains(BY_HAND)) {
                violations.add("the member that was registered by hand has left at " + time.elapsed());
            }
            if (mustServe
                    && api.registered().stream()
                            .noneMatch(one -> !one.id().equals(BY_HAND) && api.state(one) == Balancer.State.HEALTHY)) {
                violations.add("no release is in service at " + time.elapsed());
            }
            long serving = api.registered().stream()
                    .filter(one -> !one.id().equals(BY_HAND) && api.state(one) == Balancer.State.HEALTHY)
                    .count();
            if (serving < capacity) {
                violations.add("only " + serving + " members are in service at " + time.elapsed());
            }
        }

        void run() {
            time.sleep(Duration.ofSeconds(30));
            for (int round = 0; round < 8; round++) {
                replaceKeys(newRelease());
                disturb();
                if (random.nextBoolean()) {
                    replaceKeys(newRelease());
                    disturb();
                }
                settle();
                mustServe = true;
                switch (random.nextInt(4)) {
                    case 0 -> deleteTheLastKeys();
                    case 1 -> restoreEtcd();
                    default -> {}
                }
            }
        }

        void runScripts() {
            time.sleep(Duration.ofSeconds(30));
            for (int round = 0; round < 6; round++) {
                List<String> next =
                        Stream.generate(() -> "i-" + ++instances).limit(5).toList();
                boolean isBroken = round > 0 && random.nextInt(3) == 0;
                if (isBroken) {
                    next.forEach(api::failHealthChecks);
                }
                replaceKeyByKey(next);
                if (isBroken) {
                    time.sleep(Duration.ofMinutes(3));
                    next.forEach(api::recover);
                }
                settle();
                capacity = next.size();
            }
        }

        /** One operator cordons a member with a key, and the other the member without one. The rest of the release is replaced. */
        void runCordons() {
            replaceKeys(newRelease());
            settle();
            for (int round = 0; round < 4; round++) {
                String patched = release.getFirst();
                List<CompletableFuture<Void>> ends = Stream.of(patched, BY_HAND)
                        .map(id -> cordon(id, Duration.ofSeconds(20 + random.nextInt(200))))
                        .toList();
                disturb();
                String added = "i-" + ++instances;
                etcd.put(FOLDER + added);
                etcd.delete(FOLDER + release.getLast());
                release = List.of(patched, added);
                disturb();
                time.runUntil(() -> ends.stream().allMatch(CompletableFuture::isDone), WAIT.multipliedBy(2));
                settle();
                assertThat(ends).allMatch(CompletableFuture::isDone);
                assertThat(etcd.managed.values())
                        .allMatch(record -> record.cordoned().isEmpty());
            }
        }

        /** Acts as a script does. Its calls share the account's throttling, so it cannot begin while EC2 is throttled. */
        private CompletableFuture<Void> cordon(String id, Duration length) {
            CompletableFuture<Void> end = new CompletableFuture<>();
            Member member = new Member(id, 8080);
            Cordon cordon = Cordons.ofInstance(Placement.inGroup("api", id, 8080));
            time.host().start("operator", () -> {
                time.sleep(Duration.ofMillis(random.nextInt(60_000)));
                awaitReadsOfEc2(1);
                aws.instance(id).cordon(cordon);
                cordoned.add(id);
                do {
                    api.deregister(member);
                    awaitReadsOfEc2(15);
                } while (api.state(member).isRegistered());
                confirmedOut.add(id);
                time.sleep(length);
                confirmedOut.remove(id);
                aws.instance(id).cordon(cordon.with(Cordon.State.RETURNING, Optional.empty()));
                api.register(member);
                while (api.state(member) != Balancer.State.HEALTHY) {
                    time.sleep(Duration.ofSeconds(1));
                }
                aws.instance(id).deleteCordons();
                cordoned.remove(id);
                end.complete(null);
            });
            return end;
        }

        /** Reads once per second, until this many reads have succeeded. */
        private void awaitReadsOfEc2(int count) {
            CordonReader reader = new CordonReader(aws.clients("operator", 0), StrictAws.REGION);
            for (int done = 0; done < count; ) {
                try {
                    var _ = reader.ofInstance(BY_HAND);
                    done++;
                } catch (RollcallException e) {
                    done += AwsErrors.isDenied(e) ? 1 : 0;
                }
                time.sleep(Duration.ofSeconds(1));
            }
        }

        /** The script never has fewer keys than the release has members. Every such order of its commands is possible. */
        private void replaceKeyByKey(List<String> next) {
            List<String> puts = new ArrayList<>(next);
            List<String> deletions = new ArrayList<>(release);
            Collections.shuffle(puts, random);
            Collections.shuffle(deletions, random);
            int disturbances = 2;
            while (!puts.isEmpty() || !deletions.isEmpty()) {
                if (puts.size() < deletions.size() && (puts.isEmpty() || random.nextBoolean())) {
                    etcd.delete(FOLDER + deletions.removeLast());
                } else {
                    etcd.put(FOLDER + puts.removeLast());
                }
                time.sleep(Duration.ofMillis(random.nextInt(random.nextBoolean() ? 50 : 5_000)));
                if (random.nextInt(4) == 0 && disturbances-- > 0) {
                    disturb();
                }
            }
            release = next;
        }

        private List<String> newRelease() {
            return Stream.generate(() -> "i-" + ++instances).limit(2).toList();
        }

        private void replaceKeys(List<String> next) {
            etcd.transaction(
                    next.stream().map(FOLDER::concat).toList(),
                    release.stream().map(FOLDER::concat).toList());
            release = next;
        }

        private boolean isWaiting() {
            return etcd.managed.values().stream()
                    .anyMatch(record -> !record.retiring().isEmpty());
        }

        private void disturb() {
            for (int i = random.nextInt(5); i >= 0; i--) {
                time.sleep(Duration.ofMillis(random.nextInt(random.nextBoolean() ? 1_500 : 20_000)));
                Replica victim = etcd.leader().filter(replicas::contains).orElse(replicas.get(0));
                Duration length = Duration.ofMillis(random.nextInt(30_000));
                switch (random.nextInt(6)) {
                    case 0 -> replace(victim, Replica::kill);
                    case 1 -> replace(victim, Replica::stop);
                    case 2 -> victim.partition(length);
                    case 3 -> aws.throttle(StrictAws.ANY, length);
                    case 4 -> aws.loseResponse(StrictAws.ANY, 1 + random.nextInt(3));
                    default -> victim.loseRecordResponses(length);
                }
            }
        }

        private void replace(Replica victim, Consumer<Replica> end) {
            end.accept(victim);
            replicas.set(replicas.indexOf(victim), newReplica());
        }

        private void settle() {
            time.sleep(Duration.ofMinutes(6));
            assertThat(violations).isEmpty();
            assertThat(api.registered())
                    .map(Member::id)
                    .containsExactlyInAnyOrderElementsOf(
                            Stream.concat(Stream.of(BY_HAND), release.stream()).toList());
            assertThat(isWaiting()).as("a member is recorded as waiting").isFalse();
        }

        private void deleteTheLastKeys() {
            mustServe = false;
            replaceKeys(List.of());
            disturb();
            settle();
            assertThat(etcd.managed).isEmpty();
        }

        /** The backup has the previous release's keys. The operator writes the current keys again, and then accepts the reset. */
        private void restoreEtcd() {
            Map<LoadBalancerId, ManagedRecord> records = Map.copyOf(etcd.managed);
            List<String> inTheBackup = release;
            List<String> current = newRelease();
            replaceKeys(current);
            settle();

            etcd.isRestored = true;
            etcd.managed.putAll(records);
            replaceKeys(inTheBackup);
            replicas.forEach(Replica::etcdReset);
            disturb();
            time.sleep(Duration.ofMinutes(6));
            assertThat(api.registered()).map(Member::id).containsAll(current);

            replaceKeys(current);
            etcd.isRestored = false;
            List.copyOf(replicas).forEach(replica -> replace(replica, Replica::stop));
            settle();
        }
    }
}
