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
 * the same ARN. A classic load balancer has no ARN, so its members decide, whose IDs are unique across accounts. If they are
 * all different, EC2 decides. Without a response from EC2, a record is ours if it was written with the same configured identity, or if the
 * load balancer knows the instance.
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
                scope(),
                listed.isEmpty()
                        ? stored.members()
                        : listed.stream().sorted().limit(MOST_MEMBERS).toList());
    }

    /**
     * Returns true if the record is of this account. It makes requests only for a record that was written with another key.
     *
     * @throws RollcallException with {@link ExitCode#TEMPORARY} if only EC2 can tell, and it throttles
     */
    boolean isOurs(Deregistration record, DeregistrationFiles files) {
        Evidence evidence = files.evidence(record.key());
        if (!evidence.credentials().isEmpty() && evidence.credentials().equals(credentials())) {
            return true;
        }
        if (!isClassic(record) && listings.containsKey(record.place())) {
            return true;
        }
        Boolean known = verdicts.get(record.key());
        if (known != null) {
            return known;
        }
        try {
            if (!isClassic(record)) {
                return decide(
                        record,
                        account(balancers.named(record.balancer()).key()).equals(account(record.place())));
            }
            if (!listings.containsKey(record.place())) {
                Place place = balancers.named(record.balancer());
                note(place, place.balancer().health());
            }
        } catch (RollcallException e) {
            Log.of(record.balancer()).trace(e);
            // Unless this account lacks the load balancer, the caller reads it too, and reports the failure.
            return e.exit() != ExitCode.CONFIG
                    && (!isClassic(record) || isOurInstance(record, evidence).orElse(true));
        }
        return decide(record, isOurMember(record, evidence, files));
    }

    private boolean decide(Deregistration record, boolean isOurs) {
        verdicts.put(record.key(), isOurs);
        return isOurs;
    }

    private boolean isOurMember(Deregistration record, Evidence evidence, DeregistrationFiles files) {
        Set<String> listed = listings.getOrDefault(record.place(), Set.of());
        if (listed.contains(digest(record.member().id())) || !Collections.disjoint(listed, evidence.members())) {
            return true;
        }
        Optional<Boolean> isOurs = isOurInstance(record, evidence);
        if (isOurs.isPresent()) {
            return isOurs.get();
        }
        Set<String> takenOut =
                files.all().stream().map(other -> digest(other.member().id())).collect(Collectors.toSet());
        if (evidence.members().isEmpty()
                || (listed.isEmpty() && takenOut.containsAll(evidence.members()))
                || isKnownToTheBalancer(record)) {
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

    /** Returns nothing if EC2 is denied or unreachable, because a script must keep working without EC2. */
    private Optional<Boolean> isOurInstance(Deregistration record, Evidence evidence) {
        try {
            return Optional.of(balancers.hosts().find(record.member().id()).isPresent());
        } catch (RollcallException e) {
            if (!evidence.scope().isEmpty() && evidence.scope().equals(scope())) {
                return Optional.of(true);
            }
            if (e.exit() == ExitCode.TEMPORARY) {
                if (isKnownToTheBalancer(record)) {
                    return Optional.of(true);
                }
                throw RollcallException.withRemedy(
                        ExitCode.TEMPORARY,
                        "cannot tell whether " + record.member() + ", which a script took out of " + record.balancer()
                                + ", belongs to this account: " + e.problem(),
                        "run the script again",
                        e);
            }
            Log.of(record.balancer()).trace(e);
            return Optional.empty();
        }
    }

    /** A classic load balancer reports a deregistered instance as {@code OutOfService}, and rejects an ID that it cannot find. */
    private boolean isKnownToTheBalancer(Deregistration record) {
        return listings.containsKey(record.place())
                && balancers
                        .named(record.balancer())
                        .balancer()
                        .health(record.member())
                        .word()
                        .equals("OutOfService");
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
