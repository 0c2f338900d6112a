package io.github.rollcall.containers.publish;

import io.github.rollcall.containers.discovery.Announcement;
import io.github.rollcall.containers.discovery.Publication;
import io.github.rollcall.containers.docker.ContainerDetails;
import java.time.Instant;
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
 * written again until the container is restarted, because writing it would switch the load balancer back. Only the first write
 * after a container's start may begin a switch-over.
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
    /** The claims that have been written. */
    private final Set<Claim> written = new HashSet<>();
    /** The superseded claims whose load balancer was seen with another member's key. */
    private final Set<Claim> replaced = new HashSet<>();

    /** The time of each inspected container's start, which shows a restart whose events were lost. */
    private final Map<String, Instant> starts = new HashMap<>();

    private long sequence;

    /** Takes over the current containers. Claims of containers that have stopped or started again are forgotten. */
    public void update(Collection<Publication> publications) {
        Set<String> running = new HashSet<>();
        publications.forEach(publication -> running.add(publication.id()));
        starts.keySet().retainAll(running);
        for (Publication publication : publications) {
            publication.container().details().map(ContainerDetails::startedAt).ifPresent(start -> {
                Instant before = starts.put(publication.id(), start);
                if (before != null && !before.equals(start)) {
                    running.remove(publication.id());
                }
            });
        }
        announced.keySet().removeIf(claim -> !running.contains(claim.containerId()));
        List.of(superseded, written, replaced)
                .forEach(claims -> claims.removeIf(claim -> !running.contains(claim.containerId())));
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

    /** Returns the announcements of all claims. */
    List<Announcement> announcements() {
        return announced.values().stream().map(Announced::announcement).toList();
    }

    /** Returns the announcement that a key was written for. */
    public Optional<Announcement> announcementOf(String key) {
        return announced.entrySet().stream()
                .filter(entry -> entry.getKey().key().equals(key))
                .map(entry -> entry.getValue().announcement())
                .findAny();
    }

    /** Returns the claims that a value of a key stands for. Claims that were made after that value are not among them. */
    private List<Claim> claimsOf(String key, String value) {
        long last = value.isEmpty() ? Long.MAX_VALUE : Long.parseLong(value.substring(value.lastIndexOf('#') + 1));
        return announced.entrySet().stream()
                .filter(entry ->
                        entry.getKey().key().equals(key) && entry.getValue().sequence() <= last)
                .map(Map.Entry::getKey)
                .toList();
    }

    /** Records that a key with this value was deleted in a switch or in a purge. */
    public void supersedeDeleted(String key, String value) {
        superseded.addAll(claimsOf(key, value));
    }

    /** Records that another member has the traffic instead of a key with this value. */
    void supersedeReplaced(String key, String value) {
        supersedeDeleted(key, value);
        replaced.addAll(claimsOf(key, value));
    }

    void wrote(String key, String value) {
        written.addAll(claimsOf(key, value));
    }

    /** Returns true if no container has been started for this value of a key since the key was last written. */
    boolean isRepetition(String key, String value) {
        return claimsOf(key, value).stream().allMatch(claim -> written.contains(claim) || superseded.contains(claim));
    }

    /** Records that a container's key was superseded before this process started. */
    public void supersede(String containerId, String key) {
        superseded.add(new Claim(containerId, key));
    }

    /** Takes over what an earlier process has recorded about the current start of a container. */
    void restore(String containerId, Collection<String> usedKeys, Collection<String> replacedKeys) {
        usedKeys.forEach(key -> written.add(new Claim(containerId, key)));
        replacedKeys.forEach(key -> {
            supersede(containerId, key);
            replaced.add(new Claim(containerId, key));
        });
    }

    /** Returns true if the container's start has had its chance to take the traffic. */
    boolean isUsed(Publication publication, Announcement announcement) {
        return written.contains(new Claim(publication.id(), announcement.key()))
                || isSuperseded(publication, announcement);
    }

    boolean isReplaced(Publication publication, Announcement announcement) {
        return replaced.contains(new Claim(publication.id(), announcement.key()));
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
