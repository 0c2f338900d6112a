package io.github.rollcall.elbpresence.turn;

import io.github.rollcall.loadbalancer.MemberHealth;
import io.github.rollcall.loadbalancer.MemberHealth.State;
import io.github.rollcall.loadbalancer.internal.MemberListing;
import io.github.rollcall.tool.IpAddress;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.TreeMap;
import org.jspecify.annotations.NullMarked;

/**
 * Decides whether a restarting host may leave one target. It is pure.
 *
 * <p>Time is divided into slots, and a host leaves only at the beginning of a slot. The next slot therefore sees the deregistration,
 * although AWS shows it late. Within a slot, all hosts use one order. A host may leave if enough healthy hosts follow it, and the hosts
 * that follow the last one to leave stay in service.
 *
 * <p>Pauses that start at the signal cannot replace the slots, because some skew between two signals always lets both hosts leave.
 */
@NullMarked
public final class TurnRule {
    /** This covers the window, a lag of 10 seconds, and the error of two clocks. */
    public static final Duration SLOT = Duration.ofSeconds(15);

    /** A host leaves only this soon after the beginning of a slot. */
    static final Duration WINDOW = Duration.ofSeconds(3);

    /** The clock of each host may be wrong by this much. */
    public static final Duration CLOCK_ERROR = Duration.ofSeconds(1);

    /** A host that seems to be alone needs the response at the signal, and those of three slots. */
    private static final int RESPONSES_ALONE = 4;

    /** Every order occurs within four slots. If an unhealthy host has no turn by then, the orders of its targets conflict. */
    private static final int RESPONSES_UNHEALTHY = 5;

    /** A host that has several ports has the first of their states in this list. */
    private static final List<State> BEST_FIRST =
            List.of(State.IN_SERVICE, State.INITIAL, State.UNKNOWN, State.DRAINING, State.OUT_OF_SERVICE);

    /** How many healthy hosts must follow a host that leaves. */
    enum Reserve {
        HALF,
        /** The other hosts may never return. If all hosts waited for them, they would leave together at the expiry. */
        ONE,
        /** Half of the hosts stay while AWS has not finished a registration, because this host might not return either. */
        ONE_UNLESS_INITIAL
    }

    enum Verdict {
        LEAVE,
        /** The restart can begin, but the host stays registered, because no other host could take its requests. */
        STAY_REGISTERED,
        /** No host is healthy. The host may leave. If this is true in every target, a known restart keeps it registered. */
        NO_HEALTHY_HOST,
        WAIT
    }

    /** The hosts of one response that can get traffic, by instance ID or address. */
    record Hosts(String own, NavigableMap<String, State> states) {
        static Hosts of(String ownId, MemberListing listing) {
            NavigableMap<String, State> states = new TreeMap<>();
            for (MemberHealth health : listing.members()) {
                if (BEST_FIRST.contains(health.state()) && !listing.shifted().contains(health.member())) {
                    states.merge(
                            health.member().id(),
                            health.state(),
                            (one, other) -> BEST_FIRST.indexOf(one) < BEST_FIRST.indexOf(other) ? one : other);
                }
            }
            return new Hosts(Objects.requireNonNullElse(IpAddress.canonical(ownId), ownId), states);
        }

        int otherHealthy() {
            return healthy(states.headMap(own, false)) + healthy(states.tailMap(own, false));
        }

        /**
         * Instances change their order in every slot, and addresses in every second slot. Each combination of the two orders
         * therefore occurs, so that a host in targets of both types gets a turn.
         */
        private int healthyAfterOwn(long slot) {
            boolean isAscending = (IpAddress.canonical(own) == null ? slot : slot / 2) % 2 == 0;
            return healthy(isAscending ? states.tailMap(own, false) : states.headMap(own, false));
        }

        private static int healthy(Map<String, State> hosts) {
            return (int)
                    hosts.values().stream().filter(State.IN_SERVICE::equals).count();
        }

        private boolean isOwnUnhealthy() {
            return states.get(own) == State.OUT_OF_SERVICE;
        }

        /** A host whose health is unknown may be serving. */
        boolean hasNoHealthyHost() {
            return isOwnUnhealthy() && otherHealthy() == 0 && !states.containsValue(State.UNKNOWN);
        }

        boolean isOwnOut() {
            State state = states.get(own);
            return state == null || state == State.DRAINING || state == State.OUT_OF_SERVICE;
        }
    }

    /**
     * What the responses since the signal have shown.
     *
     * @param size the largest number of hosts in a response, without the unhealthy ones
     */
    record Seen(int responses, int size, boolean hasOtherHosts) {
        static final Seen NOTHING = new Seen(0, 0, false);

        Seen with(Hosts hosts) {
            long listed = hosts.states.values().stream()
                    .filter(state -> state != State.OUT_OF_SERVICE)
                    .count();
            return new Seen(
                    responses + 1,
                    Math.max(size, (int) listed),
                    hasOtherHosts || hosts.states.keySet().stream().anyMatch(id -> !id.equals(hosts.own)));
        }

        /** Returns how many hosts must stay in service. */
        int needed(Reserve reserve, Hosts hosts) {
            boolean needsHalf = reserve == Reserve.HALF
                    || (reserve == Reserve.ONE_UNLESS_INITIAL && hosts.states.containsValue(State.INITIAL));
            return needsHalf ? Math.max(1, size / 2) : 1;
        }
    }

    private TurnRule() {}

    /**
     * Judges the response of one slot.
     *
     * @param seen includes this response
     * @param linger is the time for which a restarting peer is no longer listed after its drain
     */
    static Verdict judge(Hosts hosts, Seen seen, long slot, Reserve reserve, Duration linger) {
        if (hosts.hasNoHealthyHost()) {
            return Verdict.NO_HEALTHY_HOST;
        }
        boolean areOnlyEarlierHostsHealthy = hosts.otherHealthy() > 0 && hosts.healthyAfterOwn(slot) == 0;
        if (hosts.isOwnUnhealthy() && areOnlyEarlierHostsHealthy && seen.responses < RESPONSES_UNHEALTHY) {
            // This host may have just recovered. A host before it that has a newer response would rely on it.
            return Verdict.WAIT;
        }
        if (hosts.isOwnOut() || hosts.healthyAfterOwn(slot) >= seen.needed(reserve, hosts)) {
            return Verdict.LEAVE;
        }
        boolean hasCoveredLinger = (seen.responses - RESPONSES_ALONE) * SLOT.toMillis() >= linger.toMillis();
        return !seen.hasOtherHosts && hasCoveredLinger ? Verdict.STAY_REGISTERED : Verdict.WAIT;
    }
}
