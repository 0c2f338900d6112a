package io.github.rollcall.membership.internal;

import io.github.rollcall.loadbalancer.Member;
import io.github.rollcall.loadbalancer.MemberHealth;
import io.github.rollcall.membership.BalancerKey;
import io.github.rollcall.tool.ExitCode;
import io.github.rollcall.tool.RollcallException;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import org.jspecify.annotations.NullMarked;

/** The result of one attempt to read a member's health. */
@NullMarked
public sealed interface MemberReading {
    /** Why the health is unknown. */
    enum Reason {
        REQUEST_FAILED,
        BALANCER_MISSING
    }

    /** AWS has reported the health. */
    record Known(MemberHealth health) implements MemberReading {}

    /** The request has failed, or the load balancer does not exist. */
    record Unknown(RollcallException failure, Reason reason) implements MemberReading {
        public Unknown(RollcallException failure) {
            this(failure, Reason.REQUEST_FAILED);
        }

        /** Returns true if AWS has responded that the load balancer does not exist. */
        public boolean isMissing() {
            return reason == Reason.BALANCER_MISSING;
        }
    }

    /** Returns the reading of a load balancer that does not exist. */
    static Unknown missing() {
        return new Unknown(
                RollcallException.withRemedy(
                        ExitCode.CONFIG,
                        "the load balancer or hosted zone does not exist",
                        "check the name, the region and the AWS account",
                        null),
                Reason.BALANCER_MISSING);
    }

    /** Reads members of one load balancer, and returns the results in the same order. */
    static List<MemberReading> of(MemberSource source, BalancerKey key, List<Member> members) {
        try {
            return new MemberReader(source, key, members, new HashSet<>())
                    .read()
                    .map(health ->
                            health.stream().<MemberReading>map(Known::new).toList())
                    .orElseGet(() -> Collections.nCopies(members.size(), missing()));
        } catch (RollcallException e) {
            return Collections.nCopies(members.size(), new Unknown(e));
        }
    }
}
