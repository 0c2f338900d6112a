package io.github.rollcall.lbmanager.reconcile;

import com.google.common.collect.Sets;
import io.github.rollcall.lbmanager.api.DnsApi;
import io.github.rollcall.lbmanager.api.LoadBalancerApi;
import io.github.rollcall.lbmanager.api.LoadBalancerId;
import io.github.rollcall.lbmanager.api.MemberSnapshot;
import io.github.rollcall.loadbalancer.Member;
import io.github.rollcall.tool.ExitCode;
import io.github.rollcall.tool.RollcallException;
import java.time.Duration;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BiConsumer;
import java.util.stream.Collectors;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** What lbmanager knows about the members of one load balancer in AWS. */
@NullMarked
public sealed interface Observation {
    /** The load balancer has not been read, or a failed change has made the last result unreliable. */
    record Unread() implements Observation {}

    /** AWS has no such load balancer. */
    record Missing(LoadBalancerId id) implements Observation {}

    /** The load balancer could not be read, or it must not be changed. */
    record Failed(RollcallException cause) implements Observation {}

    /**
     * The registered members.
     *
     * @param port the port of a member whose key has none, or null if members have no ports
     * @param ttls the TTLs of a domain name's record sets. The set is empty for other types.
     */
    record Members(Set<Member> members, @Nullable Integer port, Set<Duration> ttls) implements Observation {
        public Members {
            members = Set.copyOf(members);
        }

        /** Returns the members as AWS lists them, which is with the default port where they have none. */
        public Set<Member> complete(Set<Member> others) {
            return port == null ? others : others.stream().map(this::complete).collect(Collectors.toSet());
        }

        public Member complete(Member other) {
            return other.port() == null && port != null ? new Member(other.id(), port) : other;
        }

        public Members after(Set<Member> registered, Set<Member> deregistered) {
            return new Members(Sets.difference(Sets.union(members, registered), deregistered), port, ttls);
        }
    }

    /** Returns the reason why the members are not known. It is empty if they are known or have not been read. */
    default Optional<RollcallException> problem() {
        return switch (this) {
            case Missing(LoadBalancerId id) ->
                Optional.of(RollcallException.withRemedy(
                        ExitCode.CONFIG,
                        id + " does not exist in AWS",
                        "check the region and the name or zone ID in its keys",
                        null));
            case Failed(RollcallException cause) -> Optional.of(cause);
            case Unread _, Members _ -> Optional.empty();
        };
    }

    /** Returns the members if they are known. */
    default Optional<Members> known() {
        return this instanceof Members members ? Optional.of(members) : Optional.empty();
    }

    /** Returns an equal observation. If it has exactly these members, it uses their set, which saves memory. */
    default Observation sharing(Set<Member> others) {
        return this instanceof Members own && own.members().equals(others)
                ? new Members(others, own.port(), own.ttls())
                : this;
    }

    /**
     * Reads one load balancer from AWS.
     *
     * @throws RollcallException if the request fails
     */
    static Observation read(LoadBalancerApi api, LoadBalancerId id) {
        MemberSnapshot snapshot = api.members(Set.of(id)).get(id);
        return snapshot == null ? new Missing(id) : of(api, id, snapshot);
    }

    /**
     * Reads the load balancers of one lane from AWS.
     *
     * @param each receives every result as soon as it is known, possibly on several threads at once
     * @throws RollcallException if a request fails. The results that were delivered before are valid.
     */
    static void readAll(LoadBalancerApi api, Set<LoadBalancerId> ids, BiConsumer<LoadBalancerId, Observation> each) {
        Set<LoadBalancerId> notFound = ConcurrentHashMap.newKeySet();
        notFound.addAll(ids);
        api.members(ids, (id, snapshot) -> {
            notFound.remove(id);
            each.accept(id, of(api, id, snapshot));
        });
        notFound.forEach(id -> each.accept(id, new Missing(id)));
    }

    private static Observation of(LoadBalancerApi api, LoadBalancerId id, MemberSnapshot snapshot) {
        if (snapshot.problem() != null) {
            return new Failed(snapshot.problem());
        }
        return new Members(snapshot.members(), snapshot.port(), api instanceof DnsApi dns ? dns.ttls(id) : Set.of());
    }
}
