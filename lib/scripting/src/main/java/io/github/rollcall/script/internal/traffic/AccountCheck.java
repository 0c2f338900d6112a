package io.github.rollcall.script.internal.traffic;

import io.github.rollcall.aws.internal.CredentialDigest;
import io.github.rollcall.loadbalancer.MemberHealth;
import io.github.rollcall.tool.Digests;
import io.github.rollcall.tool.ExitCode;
import io.github.rollcall.tool.Log;
import io.github.rollcall.tool.RollcallException;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;
import org.jspecify.annotations.NullMarked;

/**
 * Decides whether a record belongs to the account of this run. All accounts share one state folder, and can use the same names and
 * addresses. STS is not called, because a host may have no route to it. Thread-safe.
 *
 * <p>A record that was written with the same access key is ours. Otherwise, the record of a target group is ours if its name leads to
 * the same ARN. A classic load balancer has no ARN, so its members decide, whose IDs are unique across accounts.
 */
@NullMarked
final class AccountCheck {
    /**
     * What a record says about its account. Both parts are empty in a record of an earlier release.
     *
     * @param credentials the {@link CredentialDigest} of the run that wrote the record
     * @param members the digests of the members that its classic load balancer had
     */
    record Evidence(String credentials, List<String> members) {
        static final Evidence NONE = new Evidence("", List.of());
    }

    private static final int MOST_MEMBERS = 100;

    private final Balancers balancers;
    private final Map<String, Set<String>> listings = new ConcurrentHashMap<>();
    private final Map<String, Boolean> verdicts = new ConcurrentHashMap<>();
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
                listed.isEmpty()
                        ? stored.members()
                        : listed.stream().sorted().limit(MOST_MEMBERS).toList());
    }

    /** Returns true if the record is of this account. It makes requests only for a record that was written with another key. */
    boolean isOurs(Deregistration record, DeregistrationFiles files) {
        Evidence evidence = files.evidence(record.key());
        if (!evidence.credentials().isEmpty() && evidence.credentials().equals(credentials())) {
            return true;
        }
        if (!isClassic(record) && listings.containsKey(record.place())) {
            return true;
        }
        Boolean isOurs = verdicts.get(record.key());
        try {
            if (isOurs == null) {
                isOurs = isClassic(record)
                        ? isOurInstance(record, evidence, files)
                        : account(balancers.named(record.balancer()).key()).equals(account(record.place()));
                verdicts.put(record.key(), isOurs);
            }
            return isOurs;
        } catch (RollcallException e) {
            // Unless this account lacks the load balancer, the caller reads it too, and reports the failure.
            Log.of(record.balancer()).trace(e);
            return e.exit() != ExitCode.CONFIG;
        }
    }

    private boolean isOurInstance(Deregistration record, Evidence evidence, DeregistrationFiles files) {
        if (!listings.containsKey(record.place())) {
            Place place = balancers.named(record.balancer());
            note(place, place.balancer().health());
        }
        Set<String> listed = listings.getOrDefault(record.place(), Set.of());
        if (listed.contains(digest(record.member().id())) || !Collections.disjoint(listed, evidence.members())) {
            return true;
        }
        Optional<Boolean> isInEc2 = isInEc2(record);
        if (isInEc2.isPresent()) {
            return isInEc2.get();
        }
        Set<String> takenOut =
                files.all().stream().map(other -> digest(other.member().id())).collect(Collectors.toSet());
        if (evidence.members().isEmpty() || (listed.isEmpty() && takenOut.containsAll(evidence.members()))) {
            return true;
        }
        Log.of(record.balancer())
                .warn(
                        "ignoring the record of a member that a script took out, probably in another account; to be certain, allow"
                                + " ec2:DescribeInstances",
                        "member",
                        record.member());
        return false;
    }

    private Optional<Boolean> isInEc2(Deregistration record) {
        try {
            return Optional.of(balancers.hosts().find(record.member().id()).isPresent());
        } catch (RollcallException e) {
            Log.of(record.balancer()).trace(e);
            return Optional.empty();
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

    private static boolean isClassic(Deregistration record) {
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
