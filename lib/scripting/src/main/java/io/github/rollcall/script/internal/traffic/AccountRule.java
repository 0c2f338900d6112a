package io.github.rollcall.script.internal.traffic;

import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;

/**
 * Decides from the facts that are known so far whether a record belongs to the account of this run.
 *
 * <p>The ARN of a target group names its account. A classic load balancer has no ARN, so instance IDs decide, which are unique across
 * accounts. The same profile counts only after the deciding request has failed, because a profile can lead to another account later.
 */
@NullMarked
final class AccountRule {
    enum Verdict {
        OURS,
        FOREIGN,
        UNKNOWN
    }

    enum Fact {
        /** The record was written with the access key of this run. */
        SAME_KEY,
        /** The record was written with the configured identity of this run. */
        SAME_PROFILE,
        /** The record says nothing about its account, because it is from before 0.13.0. */
        EARLIER_RELEASE,
        /** This account has no load balancer of the record's name. */
        NO_SUCH_BALANCER,
        ARN_OF_SAME_ACCOUNT,
        ARN_OF_OTHER_ACCOUNT,
        ARN_LOOKUP_FAILED,
        /** The classic load balancer lists the record's member, or a member that it had when the record was written. */
        SHARED_MEMBER,
        EC2_LISTS_INSTANCE,
        EC2_LACKS_INSTANCE,
        EC2_THROTTLED,
        /** EC2 is denied or unreachable, which can be permanent. */
        EC2_UNAVAILABLE,
        /** The classic load balancer reports the member as {@code OutOfService}. It rejects an ID that it cannot find. */
        BALANCER_KNOWS_INSTANCE
    }

    private AccountRule() {}

    static Verdict decide(Set<Fact> facts) {
        if (hasAny(facts, Fact.SAME_KEY, Fact.ARN_OF_SAME_ACCOUNT, Fact.SHARED_MEMBER, Fact.EC2_LISTS_INSTANCE)) {
            return Verdict.OURS;
        }
        if (hasAny(facts, Fact.NO_SUCH_BALANCER, Fact.ARN_OF_OTHER_ACCOUNT, Fact.EC2_LACKS_INSTANCE)) {
            return Verdict.FOREIGN;
        }
        if (facts.contains(Fact.SAME_PROFILE)
                && hasAny(facts, Fact.ARN_LOOKUP_FAILED, Fact.EC2_THROTTLED, Fact.EC2_UNAVAILABLE)) {
            return Verdict.OURS;
        }
        if (facts.contains(Fact.EARLIER_RELEASE) && facts.contains(Fact.EC2_UNAVAILABLE)) {
            // Those releases resumed their records without EC2.
            return Verdict.OURS;
        }
        return facts.contains(Fact.BALANCER_KNOWS_INSTANCE) ? Verdict.OURS : Verdict.UNKNOWN;
    }

    private static boolean hasAny(Set<Fact> facts, Fact... wanted) {
        return Stream.of(wanted).anyMatch(facts::contains);
    }
}
