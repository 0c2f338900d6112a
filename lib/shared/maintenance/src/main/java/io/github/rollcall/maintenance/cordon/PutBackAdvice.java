package io.github.rollcall.maintenance.cordon;

import io.github.rollcall.loadbalancer.Member;
import io.github.rollcall.loadbalancer.internal.cordon.InstanceCordons;
import io.github.rollcall.loadbalancer.internal.cordon.Placement;
import org.jspecify.annotations.NullMarked;

/** The sentences that tell an operator how to bring a member back. */
@NullMarked
public final class PutBackAdvice {
    private PutBackAdvice() {}

    /** Returns the remedy for a member of a host. */
    public static String putBack(InstanceCordons host, Placement placement) {
        return CordonStore.isInEc2(host) ? putBack(host.id()) : register(placement);
    }

    /** Returns the remedy for an instance in EC2. */
    public static String putBack(String instance) {
        return "when it can serve, run 'rollcall put-back " + instance + "'";
    }

    /** Returns the remedy for a member that no cordon records. */
    public static String register(Placement placement) {
        Member member = placement.member();
        return "when it can serve, run rc.putBack(List.of(Registration.of(\"%s\", \"%s\"%s)), Duration.ofMinutes(10)) in the shell"
                .formatted(placement.balancer(), member.id(), member.port() == null ? "" : ", " + member.port());
    }
}
