package io.github.rollcall.lbmanager.campaign;

import static org.assertj.core.api.Assertions.assertThat;

import io.github.rollcall.harness.Cordons;
import io.github.rollcall.harness.Simulation;
import io.github.rollcall.harness.aws.Balancer;
import io.github.rollcall.harness.aws.HostedZone;
import io.github.rollcall.harness.aws.StrictAws;
import io.github.rollcall.lbmanager.ChangeRules;
import io.github.rollcall.lbmanager.api.Capacity;
import io.github.rollcall.lbmanager.api.LoadBalancerId;
import io.github.rollcall.lbmanager.reconcile.ManagedRecord;
import io.github.rollcall.lifecycle.internal.LeaveOutcome;
import io.github.rollcall.lifecycle.internal.Period;
import io.github.rollcall.loadbalancer.Member;
import io.github.rollcall.membership.BalancerKey;
import io.github.rollcall.membership.MemberKey;
import io.github.rollcall.membership.internal.AwsMemberSource;
import io.github.rollcall.membership.internal.KeyObserver;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** One seeded run of two replicas under random changes of keys and random faults. */
final class Campaign implements AutoCloseable {
    /** A key that is younger than this may have been written after lbmanager last read etcd for a removal. */
    private static final Duration IN_FLIGHT = Duration.ofSeconds(5);

    private static final Duration SLOW_RESPONSE = Duration.ofMillis(3_500);
    private static final Duration RECOVERY = Duration.ofMinutes(3);

    /**
     * A load balancer.
     *
     * @param candidates the members that get keys, by the last segment of the key
     * @param registered returns the true members in AWS
     */
    private record Subject(LoadBalancerId id, List<String> candidates, Supplier<Set<String>> registered) {
        String folder() {
            return id + "/multiple/";
        }
    }

    private final Simulation time;
    private final Random random;
    private final StrictAws aws;
    private final SimulatedEtcd etcd;
    private final ChangeRules.Policy policy;
    private final Defect defect;
    private final List<Subject> subjects = new ArrayList<>();
    private final Map<LoadBalancerId, Set<String>> lastSeen = new HashMap<>();
    private final List<Replica> replicas = new ArrayList<>();
    private final List<String> violations = new ArrayList<>();
    private final Set<String> cordoned = new HashSet<>();
    private int removals;
    private boolean isInOutage;

    /** Creates load balancers of each of the three types. A domain name gets at most 400 members. */
    Campaign(long seed, int perType, int members, Defect defect) {
        this.defect = defect;
        time = new Simulation(seed);
        random = time.random();
        aws = new StrictAws(time).lag(Duration.ZERO, Duration.ofSeconds(8));
        etcd = new SimulatedEtcd(time);
        policy = seed % 2 == 0 ? ChangeRules.Policy.SYNC : ChangeRules.Policy.OWNED;
        List<String> instances =
                IntStream.range(0, members).mapToObj("i-%04x"::formatted).toList();
        List<String> addresses = IntStream.range(0, Math.min(members, Capacity.RECORD_SET))
                .mapToObj(i -> "10.0." + i / 200 + "." + (i % 200 + 1))
                .toList();
        for (int i = 0; i < perType; i++) {
            Balancer classic = aws.classic("web" + i);
            Balancer group = aws.targetGroup("api" + i);
            HostedZone zone = aws.zone("Z" + i);
            add("elb/us-east-1/web" + i, instances, () -> ids(classic.registered()));
            add("alb/us-east-1/api" + i, instances, () -> ids(group.registered()));
            add("route53/us-east-1/Z" + i + "/www.example.com", addresses, () -> zone.listed("www.example.com"));
        }
        aws.afterEachCall(call -> {
            if (!call.operation().matches("(Describe|List|Get).*")) {
                String target = Stream.of("LoadBalancerName", "TargetGroupArn", "HostedZoneId")
                        .flatMap(field -> call.request().getValueForField(field, String.class).stream())
                        .findFirst()
                        .orElseThrow();
                String name = target.startsWith("arn:") ? target.split("/", -1)[1] : target;
                checkRules(subjects.stream()
                        .map(Subject::id)
                        .filter(id -> (id.name() + "/").startsWith(name + "/"))
                        .findFirst()
                        .orElseThrow());
            }
        });
        time.checkAtEveryStep(() -> {
            if (!violations.isEmpty()) {
                throw new AssertionError(
                        "at " + time.elapsed() + " with the policy " + policy + ": " + violations.get(0));
            }
        });
        replicas.add(newReplica());
        replicas.add(newReplica());
    }

    private void add(String name, List<String> candidates, Supplier<Set<String>> registered) {
        subjects.add(new Subject(LoadBalancerId.of(BalancerKey.parse(name + "/multiple")), candidates, registered));
    }

    private static Set<String> ids(Set<Member> members) {
        return members.stream().map(Member::id).collect(Collectors.toSet());
    }

    private Replica newReplica() {
        ChangeRules rules = new ChangeRules(policy, 0, "100%", Duration.ofMinutes(10), false);
        return new Replica(time, etcd, aws, rules, defect, this::checkRules);
    }

    /** Runs after every change in AWS and of a record in etcd. Nothing else can break a rule. */
    private void checkRules(LoadBalancerId changed) {
        for (Subject subject :
                subjects.stream().filter(some -> some.id().equals(changed)).toList()) {
            Set<String> now = subject.registered().get();
            for (String member : lastSeen.getOrDefault(subject.id(), Set.of())) {
                if (!now.contains(member) && !cordoned.contains(member)) {
                    removals++;
                    if (isInOutage && member.equals(subject.candidates().get(0))) {
                        violations.add(subject.folder() + member + " was deregistered although it kept serving");
                    }
                    SimulatedEtcd.Entry key = etcd.keys.get(subject.folder() + member);
                    if (key != null && time.elapsed().minus(key.createdAt()).compareTo(IN_FLIGHT) > 0) {
                        violations.add(subject.folder() + member + " was deregistered; its key exists since "
                                + key.createdAt());
                    }
                }
            }
            lastSeen.put(subject.id(), now);
            ManagedRecord record = etcd.managed.get(subject.id());
            boolean isRemovable = record == null
                    ? now.isEmpty()
                    : policy == ChangeRules.Policy.SYNC || ids(record.owned()).containsAll(now);
            if (!isRemovable) {
                violations.add(subject.id() + " has a member that no record in etcd covers, so it would stay for good");
            }
        }
    }

    /** Writes the keys of all members at once. */
    void announceAll() {
        subjects.forEach(subject -> subject.candidates().forEach(member -> etcd.put(subject.folder() + member)));
    }

    /** Writes all keys, and deletes them before etcd has confirmed the records that lbmanager writes for them. */
    void announceBrieflyWhileResponsesAreLost() {
        replicas.forEach(replica -> replica.loseRecordResponses(Duration.ofSeconds(20)));
        announceAll();
        time.sleep(Duration.ofSeconds(10));
        assertThat(etcd.managed).hasSameSizeAs(subjects);
        withdrawAll();
    }

    /** Deletes all keys at once. */
    void withdrawAll() {
        List.copyOf(etcd.keys.keySet()).forEach(etcd::delete);
    }

    /**
     * Deletes all keys of the first target group at once. Each instance then waits for its drain as {@code announce} does before
     * it completes its termination hook.
     *
     * @return the time until the last wait has ended
     */
    Duration scaleIn(Duration drainTimeout) {
        Subject group = subjects.get(1);
        Duration start = time.elapsed();
        AtomicInteger waiting = new AtomicInteger(group.candidates().size());
        for (String member : group.candidates()) {
            etcd.delete(group.folder() + member);
            Simulation.Host host = time.host();
            host.start(member, () -> {
                KeyObserver observer =
                        new KeyObserver(new AwsMemberSource(aws.clients(member, 2)), (kind, name) -> Optional.empty());
                LeaveOutcome outcome = observer.awaitDrain(
                        List.of(MemberKey.parse(group.folder() + member)), drainTimeout, Period.endless(host));
                assertThat(aws.targetGroup("api0").state(member))
                        .as("%s after %s", member, outcome)
                        .isEqualTo(Balancer.State.ABSENT);
                waiting.decrementAndGet();
            });
        }
        assertThat(time.runUntil(() -> waiting.get() == 0, drainTimeout.multipliedBy(2)))
                .isTrue();
        return time.elapsed().minus(start);
    }

    /** Applies random events, some seconds apart. */
    void disturb(int events) {
        for (int i = 0; i < events; i++) {
            if (random.nextInt(10) < 7) {
                changeKeys();
            } else {
                injectFault();
            }
            time.sleep(Duration.ofMillis(random.nextInt(random.nextInt(8) == 0 ? 30_000 : 2_500)));
        }
    }

    /**
     * Lets AWS fail for up to half an hour. Meanwhile lbmanager restarts, all hosts lose their route to etcd, and members come and
     * go. The first member of each load balancer keeps running, so it must stay registered.
     */
    void outage() {
        isInOutage = true;
        Duration length = Duration.ofSeconds(120 + random.nextInt(1_680));
        Duration end = time.elapsed().plus(length);
        List<Consumer<Duration>> faults =
                List.of(aws::down, span -> aws.slow(SLOW_RESPONSE, span), aws::stallRegistrations, aws::staleReads);
        // With --policy owned, a stale read can end the ownership of a member. The reference states this limit.
        int kinds = policy == ChangeRules.Policy.OWNED ? faults.size() - 1 : faults.size();
        faults.get(random.nextInt(kinds)).accept(length);
        faults.get(random.nextInt(kinds)).accept(length.dividedBy(2));
        while (time.elapsed().compareTo(end) < 0) {
            switch (random.nextInt(8)) {
                case 0 -> replace(etcd.leader().filter(replicas::contains).orElse(replicas.get(0)), Replica::kill);
                case 1 -> List.copyOf(replicas).forEach(replica -> replace(replica, Replica::stop));
                case 2 -> loseTheRouteToEtcd();
                default -> {
                    Subject subject = subjects.get(random.nextInt(subjects.size()));
                    Consumer<String> change = random.nextBoolean() ? etcd::put : etcd::delete;
                    change.accept(subject.folder()
                            + subject.candidates()
                                    .get(1 + random.nextInt(subject.candidates().size() - 1)));
                }
            }
            time.sleep(Duration.ofSeconds(1 + random.nextInt(60)));
        }
    }

    /** Deletes the first key of each load balancer while AWS responds slowly, and writes it again after this time. */
    void returnKeysWhileAwsIsSlow(Duration absence) {
        aws.slow(SLOW_RESPONSE, Duration.ofMinutes(1));
        for (Subject subject : subjects) {
            String key = subject.folder() + subject.candidates().getFirst();
            etcd.delete(key);
            time.after(absence, () -> etcd.put(key));
        }
    }

    /** All leases expire in a gap of 80 seconds. Each key returns within 15 seconds after it. */
    private void loseTheRouteToEtcd() {
        List<String> keys = List.copyOf(etcd.keys.keySet());
        replicas.forEach(replica -> replica.partition(Duration.ofSeconds(80)));
        time.after(Duration.ofSeconds(60), this::withdrawAll);
        keys.forEach(key -> time.after(Duration.ofMillis(80_000 + random.nextInt(15_000)), () -> etcd.put(key)));
        time.sleep(Duration.ofSeconds(100));
    }

    /**
     * Cordons an instance that has keys in the first load balancer of each type, and ends the cordon after random faults. The
     * addresses of the first domain name are meant to leave, so only their result is checked.
     */
    void cordon(int events) {
        int index = random.nextInt(subjects.getFirst().candidates().size());
        String id = subjects.getFirst().candidates().get(index);
        String address = subjects.get(2).candidates().get(index);
        cordoned.addAll(List.of(id, address));
        aws.instance(id).addresses(address).cordon(Cordons.ofInstance());
        for (int search = 0; search < 2; search++) {
            aws.classic("web0").deregister(new Member(id, null));
            aws.targetGroup("api0").deregister(new Member(id, null));
            time.sleep(Duration.ofSeconds(15));
        }
        for (int i = 0; i < events; i++) {
            injectFault();
            time.sleep(Duration.ofMillis(random.nextInt(30_000)));
            assertThat(subjects.subList(0, 2))
                    .noneMatch(subject -> subject.registered().get().contains(id));
        }
        time.sleep(RECOVERY);
        assertThat(subjects.get(2).registered().get()).isNotEmpty().doesNotContain(address);
        aws.instance(id).deleteCordons();
        recover();
        cordoned.clear();
    }

    private void changeKeys() {
        Subject subject = subjects.get(random.nextInt(subjects.size()));
        int from = random.nextInt(subject.candidates().size());
        int to = from + 1 + random.nextInt(subject.candidates().size() - from);
        Consumer<String> change = random.nextBoolean() ? etcd::put : etcd::delete;
        subject.candidates().subList(from, to).forEach(member -> change.accept(subject.folder() + member));
    }

    private void injectFault() {
        Replica victim = etcd.leader()
                .filter(replicas::contains)
                .filter(any -> random.nextInt(4) > 0)
                .orElseGet(() -> replicas.get(random.nextInt(replicas.size())));
        Duration length = Duration.ofMillis(random.nextInt(random.nextBoolean() ? 8_000 : 40_000));
        switch (random.nextInt(8)) {
            case 0 -> replace(victim, Replica::kill);
            case 1 -> replace(victim, Replica::stop);
            case 2 -> victim.partition(length);
            case 3 -> aws.throttle(StrictAws.ANY, length);
            case 4 -> aws.loseResponse(StrictAws.ANY, 1 + random.nextInt(3));
            case 5 -> returnKeysUnseen(victim, length);
            case 6 -> victim.loseRecordResponses(length);
            default -> {
                // A removal is pending when the partition begins.
                aws.throttle("DeregisterTargets", length);
                time.after(length, () -> victim.partition(Duration.ofSeconds(2)));
            }
        }
    }

    /** Keys are deleted, and return while their removal is throttled and the replica's watch is stalled. */
    private void returnKeysUnseen(Replica victim, Duration length) {
        Subject subject = subjects.get(random.nextInt(subjects.size()));
        List<String> keys = List.copyOf(etcd.below(subject.folder()).keySet());
        aws.throttle(StrictAws.ANY, length);
        keys.forEach(etcd::delete);
        time.after(Duration.ofSeconds(1), () -> {
            victim.stallWatch(length.plusSeconds(30));
            keys.forEach(etcd::put);
        });
    }

    private void replace(Replica victim, Consumer<Replica> end) {
        end.accept(victim);
        replicas.set(replicas.indexOf(victim), newReplica());
    }

    /** Returns the time until every load balancer has exactly the members of its keys. */
    Duration converge() {
        Duration start = time.elapsed();
        while (!differing().isEmpty()) {
            assertThat(time.elapsed().minus(start))
                    .as("%s differ from their keys", differing())
                    .isLessThan(RECOVERY);
            time.sleep(Duration.ofSeconds(1));
        }
        return time.elapsed().minus(start);
    }

    /** Lets the faults end, and verifies that AWS and the records then match the keys. */
    void recover() {
        time.sleep(Duration.ofMinutes(1).plus(RECOVERY));
        assertThat(differing()).as("load balancers that differ from their keys").isEmpty();
        assertThat(etcd.managed.keySet())
                .as("managed load balancers")
                .containsExactlyInAnyOrderElementsOf(subjects.stream()
                        .filter(subject -> !etcd.below(subject.folder()).isEmpty())
                        .map(Subject::id)
                        .toList());
    }

    private List<LoadBalancerId> differing() {
        return subjects.stream()
                .filter(subject -> !etcd.below(subject.folder())
                        .keySet()
                        .equals(subject.registered().get().stream()
                                .map(subject.folder()::concat)
                                .collect(Collectors.toSet())))
                .map(Subject::id)
                .toList();
    }

    int removals() {
        return removals;
    }

    /** Returns every request to AWS so far. */
    List<String> trace() {
        return aws.calls(StrictAws.ANY).stream()
                .map(call -> call.time() + " " + call.operation() + " " + call.error())
                .toList();
    }

    @Override
    public void close() {
        time.close();
    }
}
