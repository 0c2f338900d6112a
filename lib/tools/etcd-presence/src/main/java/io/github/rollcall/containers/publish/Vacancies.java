package io.github.rollcall.containers.publish;

import io.github.rollcall.containers.discovery.Announcement;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.NullMarked;

/**
 * Finds load balancers that have no key, although a container of this host could serve them. This happens in class {@code single}
 * when the container that took over has stopped.
 *
 * <p>If the newer container of a switch-over is on another host and stops, the empty load balancer is reported within
 * {@code --interval}.
 */
@NullMarked
final class Vacancies {
    /**
     * A running and healthy container that asks for a load balancer.
     *
     * @param lease the lease of the container's key, which tells whether the key was written again between two snapshots
     */
    record Candidate(String container, Announcement announcement, State state, long lease) {}

    enum State {
        /** The key is being written. */
        PENDING,
        WRITTEN,
        SUPERSEDED
    }

    private Vacancies() {}

    /**
     * Reads the keys of each load balancer that a switch can leave empty.
     *
     * @param candidates returns a current snapshot at each call
     * @param hasKeys tells whether etcd has a key below a prefix
     */
    static List<Conflict> find(Supplier<List<Candidate>> candidates, Predicate<String> hasKeys) {
        Map<String, List<Candidate>> vacant = byBalancer(candidates.get());
        vacant.entrySet().removeIf(balancer -> !canBeVacant(balancer.getValue()) || hasKeys.test(balancer.getKey()));
        // A response says nothing about a load balancer whose containers changed during the request.
        vacant.entrySet().retainAll(byBalancer(candidates.get()).entrySet());
        return vacant.values().stream()
                .flatMap(List::stream)
                .map(Vacancies::conflict)
                .toList();
    }

    private static Map<String, List<Candidate>> byBalancer(List<Candidate> candidates) {
        return candidates.stream()
                .collect(Collectors.groupingBy(
                        candidate -> candidate.announcement().balancerPrefix(), TreeMap::new, Collectors.toList()));
    }

    /** A deleted key of class {@code multiple} is written again, unless it was superseded. */
    private static boolean canBeVacant(List<Candidate> candidates) {
        return candidates.stream()
                .allMatch(candidate -> candidate.state() == State.SUPERSEDED
                        || (candidate.state() == State.WRITTEN
                                && candidate.announcement().isSingle()));
    }

    private static Conflict conflict(Candidate candidate) {
        String balancer = candidate.announcement().balancerName();
        return new Conflict(
                candidate.container(),
                balancer,
                balancer
                        + " has no member: this container was replaced in a switch, and its replacement is no longer announced;"
                        + " see docs/etcd-presence-reference.md#switch-overs");
    }
}
