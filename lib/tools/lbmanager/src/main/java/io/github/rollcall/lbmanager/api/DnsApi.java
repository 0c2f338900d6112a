package io.github.rollcall.lbmanager.api;

import io.github.rollcall.loadbalancer.Member;
import java.time.Duration;
import java.util.Optional;
import java.util.Set;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.NullMarked;

/** The operations that only domain names have. Methods block and fail like those of {@link LoadBalancerApi}. */
@NullMarked
public interface DnsApi extends LoadBalancerApi {
    /** The TTL of the record sets that lbmanager writes, unless {@code --dns-ttl} is given. */
    Duration DEFAULT_TTL = Duration.ofSeconds(60);

    /** The result of {@link #replace}. */
    sealed interface Result {
        /**
         * The records have the requested addresses.
         *
         * @param changeId empty if the records were already correct
         */
        record Applied(Optional<String> changeId) implements Result {}

        /** The change was no longer wanted, and was not sent. */
        record Outdated() implements Result {}
    }

    /**
     * Adds and removes addresses in one change.
     *
     * @param isWanted is called after the wait for the zone and the read of the records, possibly on another thread
     */
    Result replace(LoadBalancerId name, Set<Member> add, Set<Member> remove, BooleanSupplier isWanted);

    /** Rewrites the record sets of a name that do not have the configured TTL. */
    void updateTtl(LoadBalancerId name);

    /** Returns the TTLs that the record sets of a name had when it was last read. It makes no request. */
    Set<Duration> ttls(LoadBalancerId name);

    /** Returns true if a change has reached all name servers, which Route 53 reports as {@code INSYNC}. */
    boolean isInSync(String changeId);
}
