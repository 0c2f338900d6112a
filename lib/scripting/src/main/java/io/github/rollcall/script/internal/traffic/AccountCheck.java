package io.github.rollcall.script.internal.traffic;

import io.github.rollcall.aws.internal.CredentialDigest;
import io.github.rollcall.loadbalancer.MemberHealth;
import io.github.rollcall.script.internal.traffic.AccountRule.Fact;
import io.github.rollcall.script.internal.traffic.AccountRule.Verdict;
import io.github.rollcall.tool.Digests;
import io.github.rollcall.tool.ExitCode;
import io.github.rollcall.tool.Log;
import io.github.rollcall.tool.RollcallException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.jspecify.annotations.NullMarked;

/**
 * Collects the facts from which {@link AccountRule} decides, and makes no further request once it has a verdict. All accounts share one
 * state folder, and can use the same names and addresses. STS is not called, because a host may have no route to it. Thread-safe.
 */
@NullMarked
final class AccountCheck {
    /**
     * What a record says about its account. All parts are empty in a record of an earlier release.
     *
     * @param credentials the {@link CredentialDigest} of the run that wrote the record
     * @param scope the digest of that run's configured identity, which stays the same when a role or a sign-in gets a new key
     * @param members the digests of the members that its classic load balancer had
     */
    record Evidence(String credentials, String scope, List<String> members) {
        static final Evidence NONE = new Evidence("", "", List.of());
    }

    private static final int MOST_MEMBERS = 100;

    private final Balancers balancers;
    private final Map<String, Set<String>> listings = new ConcurrentHashMap<>();
    private final Map<String, Verdict> verdicts = new ConcurrentHashMap<>();
    private final Set<String> ignored = ConcurrentHashMap.newKeySet();
    private volatile String credentials = "";

    AccountCheck(Balancers balancers) {
        this.balancers = balancers;
    }

    /** Notes a load balancer that this run has read. */
    void note(Place place, List<MemberHealth> listed) {
        listings.put(
                place.key(),
                listed.stream().map(one -> digest(one.member().id())).collect(Collectors.toSet()));
    }

    /** Returns the evidence for a record that this run writes, given that of the record that it replaces. */
    Evidence evidence(Deregistration record, Evidence stored) {
        Set<String> listed = isClassic(record) ? listings.getOrDefault(record.place(), Set.of()) : Set.of();
        return new Evidence(
                credentials(),
                scope(),
                listed.isEmpty()
                        ? stored.members()
                        : listed.stream().sorted().limit(MOST_MEMBERS).toList());
    }

    /** Returns the verdict about a record. It makes requests only for a record that was written with another key. */
    Verdict verdict(Deregistration record, Evidence evidence) {
        return new Inquiry(record, evidence).run();
    }

    /**
     * Returns true if this run may treat the member as left out. That includes an unknown record of a target group, because
     * {@link MemberLookup} compares the ARN before any change.
     *
     * @throws RollcallException if the record of a classic load balancer is unknown because a request has failed
     */
    boolean mayResume(Deregistration record, Evidence evidence) {
        Inquiry inquiry = new Inquiry(record, evidence);
        Verdict verdict = inquiry.run();
        if (verdict != Verdict.UNKNOWN || !isClassic(record)) {
            return verdict != Verdict.FOREIGN;
        }
        if (!inquiry.failures.isEmpty()) {
            RollcallException failure = inquiry.failures.get(0);
            throw RollcallException.withRemedy(
                    failure.exit(),
                    "cannot tell whether " + record.member() + ", which a script took out of " + record.balancer()
                            + ", belongs to this account: " + failure.problem(),
                    failure.isTransient() ? "run the script again" : failure.remedy(),
                    failure);
        }
        if (ignored.add(record.key())) {
            Log.of(record.balancer())
                    .warn(
                            "ignoring the record of a member that a script took out, probably in another account; to be certain, allow"
                                    + " ec2:DescribeInstances",
                            "member",
                            record.member());
        }
        return false;
    }

    /** The requests about one record, and their results. */
    private final class Inquiry {
        private final Deregistration record;
        private final Evidence evidence;
        private final Set<Fact> facts = EnumSet.noneOf(Fact.class);
        private final List<RollcallException> failures = new ArrayList<>();

        Inquiry(Deregistration record, Evidence evidence) {
            this.record = record;
            this.evidence = evidence;
        }

        Verdict run() {
            addIf(
                    Fact.SAME_KEY,
                    !evidence.credentials().isEmpty() && evidence.credentials().equals(credentials()));
            addIf(
                    Fact.SAME_PROFILE,
                    !evidence.scope().isEmpty() && evidence.scope().equals(scope()));
            addIf(Fact.EARLIER_RELEASE, evidence.equals(Evidence.NONE));
            addIf(Fact.ARN_OF_SAME_ACCOUNT, !isClassic(record) && listings.containsKey(record.place()));
            Verdict earlier = verdicts.get(record.key());
            if (earlier != null && isUndecided()) {
                return earlier;
            }
            if (isClassic(record)) {
                request(this::compareMembers, this::noteFailedLookup);
                request(this::findInEc2, this::noteFailureOfEc2);
                if (listings.containsKey(record.place())) {
                    request(this::findInBalancer, failures::add);
                }
            } else {
                request(this::compareArns, this::noteFailedLookup);
            }
            Verdict verdict = AccountRule.decide(facts);
            if (failures.isEmpty() || verdict == Verdict.OURS) {
                verdicts.put(record.key(), verdict);
            }
            return verdict;
        }

        private boolean isUndecided() {
            return AccountRule.decide(facts) == Verdict.UNKNOWN;
        }

        private void request(Runnable request, Consumer<RollcallException> onFailure) {
            try {
                if (isUndecided()) {
                    request.run();
                }
            } catch (RollcallException e) {
                Log.of(record.balancer()).trace(e);
                onFailure.accept(e);
            }
        }

        private void compareArns() {
            boolean isSame = account(balancers.named(record.balancer()).key()).equals(account(record.place()));
            facts.add(isSame ? Fact.ARN_OF_SAME_ACCOUNT : Fact.ARN_OF_OTHER_ACCOUNT);
        }

        private void compareMembers() {
            if (!listings.containsKey(record.place())) {
                Place place = balancers.named(record.balancer());
                note(place, place.balancer().health());
            }
            Set<String> listed = listings.getOrDefault(record.place(), Set.of());
            addIf(
                    Fact.SHARED_MEMBER,
                    listed.contains(digest(record.member().id())) || !Collections.disjoint(listed, evidence.members()));
        }

        private void noteFailedLookup(RollcallException failure) {
            failures.add(failure);
            addIf(Fact.NO_SUCH_BALANCER, failure.exit() == ExitCode.CONFIG);
            addIf(Fact.ARN_LOOKUP_FAILED, !isClassic(record));
        }

        private void findInEc2() {
            boolean isListed = balancers.hosts().find(record.member().id()).isPresent();
            facts.add(isListed ? Fact.EC2_LISTS_INSTANCE : Fact.EC2_LACKS_INSTANCE);
        }

        /** Only throttling counts as a failure, because a script must keep working without EC2. */
        private void noteFailureOfEc2(RollcallException failure) {
            if (failure.exit() == ExitCode.TEMPORARY) {
                failures.add(failure);
                facts.add(Fact.EC2_THROTTLED);
            } else {
                facts.add(Fact.EC2_UNAVAILABLE);
            }
        }

        private void findInBalancer() {
            MemberHealth health = balancers.named(record.balancer()).balancer().health(record.member());
            addIf(Fact.BALANCER_KNOWS_INSTANCE, health.word().equals("OutOfService"));
        }

        private void addIf(Fact fact, boolean holds) {
            if (holds) {
                facts.add(fact);
            }
        }
    }

    private String scope() {
        try {
            return balancers.aws().cacheScope();
        } catch (RollcallException e) {
            Log.of("aws").trace(e);
            return "";
        }
    }

    /** The first key of a run is kept, so that saving a record never waits for a renewal. */
    private String credentials() {
        try {
            if (credentials.isEmpty()) {
                credentials = CredentialDigest.of(balancers.aws());
            }
        } catch (RollcallException e) {
            Log.of("aws").trace(e);
        }
        return credentials;
    }

    static boolean isClassic(Deregistration record) {
        return record.place().startsWith(BalancerName.CLASSIC);
    }

    private static String account(String arn) {
        return arn.replaceFirst(":targetgroup/.*", "");
    }

    /** IDs are not stored, because operators search the folder for an ID to find the record to delete. */
    private static String digest(String id) {
        return Digests.of(id, 12);
    }
}
