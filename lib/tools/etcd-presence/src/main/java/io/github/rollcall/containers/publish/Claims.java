package io.github.rollcall.containers.publish;

import io.github.rollcall.containers.discovery.Announcement;
import io.github.rollcall.containers.discovery.Publication;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.NullMarked;

/**
 * Remembers which container has announced which key, and which of these keys were superseded in a switch. A superseded key is not
 * written again until the container is restarted, because writing it would switch the load balancer back.
 *
 * <p>This class does no I/O and is not thread-safe.
 */
@NullMarked
public final class Claims {
    private record Claim(String containerId, String key) {}

    /**
     * A claim that has been announced.
     *
     * @param sequence the order in which the claims were first announced
     * @param value the value of the key. In class {@code single} it identifies the claim.
     */
    private record Announced(Announcement announcement, long sequence, String value) {}

    private final Map<Claim, Announced> announced = new HashMap<>();
    private final Set<Claim> superseded = new HashSet<>();
    private long sequence;

    /** Takes over the current containers. Claims of containers that have stopped are forgotten. */
    public void update(Collection<Publication> publications) {
        Set<String> running = new HashSet<>();
        publications.forEach(publication -> running.add(publication.id()));
        announced.keySet().removeIf(claim -> !running.contains(claim.containerId()));
        superseded.removeIf(claim -> !running.contains(claim.containerId()));
        Map<String, Claim> newestSingle = new HashMap<>();
        List<Publication> oldestFirst = publications.stream()
                .filter(publication ->
                        publication.isActive() && !publication.announcements().isEmpty())
                .sorted(Comparator.comparing(Publication::startedAt).thenComparing(Publication::id))
                .toList();
        for (Publication publication : oldestFirst) {
            for (Announcement announcement : publication.announcements()) {
                Claim claim = new Claim(publication.id(), announcement.key());
                if (announced.containsKey(claim) || superseded.contains(claim)) {
                    continue;
                }
                supersedeWithdrawnRivals(announcement, publications);
                sequence++;
                String value = announcement.isSingle() ? publication.container().shortId() + "#" + sequence : "";
                announced.put(claim, new Announced(announcement, sequence, value));
                // Rivals that appear together, as they do at start-up, would otherwise be written in a random order.
                Claim older = announcement.isSingle() ? newestSingle.put(announcement.singlePrefix(), claim) : null;
                if (older != null && !older.key().equals(claim.key())) {
                    superseded.add(older);
                }
            }
        }
    }

    /**
     * An unhealthy or paused container has no key for lbmanager to delete in a switch. Without this, it would take the traffic
     * back when it recovers.
     */
    private void supersedeWithdrawnRivals(Announcement winner, Collection<Publication> publications) {
        if (!winner.isSingle()) {
            return;
        }
        announced.forEach((claim, one) -> {
            if (one.announcement().singlePrefix().equals(winner.singlePrefix())
                    && !claim.key().equals(winner.key())
                    && publications.stream()
                            .anyMatch(rival -> !rival.isActive() && rival.id().equals(claim.containerId()))) {
                superseded.add(claim);
            }
        });
    }

    /** Returns the announcement that a key was written for. */
    public Optional<Announcement> announcementOf(String key) {
        return announced.entrySet().stream()
                .filter(entry -> entry.getKey().key().equals(key))
                .map(entry -> entry.getValue().announcement())
                .findAny();
    }

    /** Records that a key with this value was deleted in a switch. Claims that were made after the value was written stay. */
    public void supersedeDeleted(String key, String value) {
        long written = value.isEmpty() ? Long.MAX_VALUE : Long.parseLong(value.substring(value.lastIndexOf('#') + 1));
        announced.forEach((claim, one) -> {
            if (claim.key().equals(key) && one.sequence() <= written) {
                superseded.add(claim);
            }
        });
    }

    /** Records that a container's key was superseded before this process started. */
    public void supersede(String containerId, String key) {
        superseded.add(new Claim(containerId, key));
    }

    public boolean isSuperseded(Publication publication, Announcement announcement) {
        return superseded.contains(new Claim(publication.id(), announcement.key()));
    }

    /** Returns the keys and values that belong under the container's own lease. */
    public Map<String, String> ownKeys(Publication publication) {
        Map<String, String> keys = new TreeMap<>();
        current(publication).stream()
                .filter(one -> !one.announcement().isShared())
                .forEach(one -> keys.put(one.announcement().key(), one.value()));
        return keys;
    }

    /** Returns the keys without a port that at least one container asks for. Each has the value of its newest claim. */
    public Map<String, String> sharedKeys(Collection<Publication> publications) {
        Map<String, String> keys = new TreeMap<>();
        publications.stream()
                .flatMap(publication -> current(publication).stream())
                .filter(one -> one.announcement().isShared())
                .sorted(Comparator.comparingLong(Announced::sequence))
                .forEachOrdered(one -> keys.put(one.announcement().key(), one.value()));
        return keys;
    }

    private List<Announced> current(Publication publication) {
        return publication.announcements().stream()
                .filter(announcement -> publication.isActive() && !isSuperseded(publication, announcement))
                .flatMap(announcement ->
                        Optional.ofNullable(announced.get(new Claim(publication.id(), announcement.key()))).stream())
                .toList();
    }
}
