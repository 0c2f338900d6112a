package io.github.rollcall.containers.publish;

import io.github.rollcall.containers.discovery.AnnounceLabels;
import io.github.rollcall.containers.discovery.Announcement;
import io.github.rollcall.containers.discovery.Publication;
import io.github.rollcall.etcd.EtcdConnection;
import io.github.rollcall.etcd.EtcdEntry;
import io.github.rollcall.etcd.Lease;
import io.github.rollcall.tool.Digests;
import io.github.rollcall.tool.Log;
import io.github.rollcall.tool.RollcallException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.NullMarked;

/**
 * Records in etcd which keys with a port each container has announced. After a crash, the next process uses the records to remove
 * the keys of containers that stopped in the meantime. Otherwise such a key would stay until its lease expires, and could point at
 * another container that has been given the same port.
 *
 * <p>A record is {@code /rollcall/etcd-presence/INSTANCE/SCOPE/CONTAINER_ID}, with one key per line. It is stored under the
 * container's lease. This class is immutable.
 */
@NullMarked
public final class AnnouncementJournal {
    public static final String ROOT = "/rollcall/etcd-presence/";

    private static final Log LOG = Log.of("etcd-presence");

    /**
     * A record that an earlier process wrote.
     *
     * @param keys the keys that the container's labels asked for
     * @param missing the keys that are no longer in etcd, although their lease is alive
     */
    public record Leftover(String containerId, long lease, Set<String> keys, Set<String> missing) {}

    private final EtcdConnection etcd;
    private final String prefix;
    private final List<Leftover> leftovers;
    private final StartRecords starts;

    private AnnouncementJournal(EtcdConnection etcd, String prefix, List<Leftover> leftovers, StartRecords starts) {
        this.starts = starts;
        this.etcd = etcd;
        this.prefix = prefix;
        this.leftovers = leftovers;
    }

    /**
     * Reads the records of an earlier process. Call this before Docker's containers are listed.
     *
     * @param scope describes which containers this process selects, so that it ignores the records of other processes on the host
     */
    public static AnnouncementJournal open(EtcdConnection etcd, String instanceId, String scope) {
        String prefix = ROOT + instanceId + "/" + Digests.of(scope, 8) + "/";
        List<Leftover> leftovers = new ArrayList<>();
        for (EtcdEntry record : etcd.all(prefix)) {
            Set<String> keys = record.value()
                    .lines()
                    .filter(key -> !key.isEmpty())
                    .limit(AnnounceLabels.MOST_TARGETS)
                    .collect(Collectors.toSet());
            Set<String> missing =
                    keys.stream().filter(key -> etcd.get(key).isEmpty()).collect(Collectors.toSet());
            // If the lease has just expired, the keys are missing for that reason and not because of a switch.
            if (record.lease() != 0
                    && (missing.isEmpty() || etcd.get(record.key()).isPresent())) {
                leftovers.add(new Leftover(record.key().substring(prefix.length()), record.lease(), keys, missing));
            }
        }
        return new AnnouncementJournal(etcd, prefix, leftovers, StartRecords.read(etcd, instanceId));
    }

    /** Returns the record of a container, which is empty if the container announces no key with a port. */
    public Map<String, String> recordOf(Publication publication) {
        List<String> keys = keys(publication);
        return keys.isEmpty() ? Map.of() : Map.of(prefix + publication.id(), String.join("\n", keys));
    }

    private static List<String> keys(Publication publication) {
        return publication.announcements().stream()
                .filter(announcement -> !announcement.isShared())
                .map(Announcement::key)
                .toList();
    }

    StartRecords starts() {
        return starts;
    }

    /** Marks the keys that the current starts of these containers have written before this process started. */
    void restoreStarts(Collection<Publication> publications, Claims claims) {
        for (Publication publication : publications) {
            leftoverOf(publication).ifPresent(leftover -> claims.restore(publication.id(), leftover.keys(), Set.of()));
            starts.earlier(publication)
                    .filter(start -> start.isCurrent(publication))
                    .ifPresent(start -> claims.restore(publication.id(), start.used(), start.replaced()));
        }
    }

    /** Marks the keys of class {@code single} that were deleted in a switch before this process started. */
    public void restoreSwitches(Collection<Publication> publications, Claims claims) {
        for (Publication publication : publications) {
            Set<String> missing = leftoverOf(publication).map(Leftover::missing).orElse(Set.of());
            publication.announcements().stream()
                    .filter(one -> one.isSingle() && missing.contains(one.key()))
                    .forEach(one -> claims.supersede(publication.id(), one.key()));
        }
    }

    /** Returns nothing if the container has been started again since the record was written. */
    private Optional<Leftover> leftoverOf(Publication publication) {
        boolean isCurrent = starts.earlier(publication)
                .map(start -> start.isCurrent(publication))
                .orElse(true);
        return leftovers.stream()
                .filter(leftover -> isCurrent && leftover.containerId().equals(publication.id()))
                .findAny();
    }

    /** Revokes the leases of an earlier process that hold a key which is no longer true. */
    public void revokeOutdated(Collection<Publication> publications) {
        Map<String, List<String>> current = new HashMap<>();
        publications.stream().filter(Publication::isActive).forEach(one -> current.put(one.id(), keys(one)));
        try {
            for (Leftover leftover : leftovers) {
                if (!current.getOrDefault(leftover.containerId(), List.of()).containsAll(leftover.keys())) {
                    Lease.revoke(etcd, leftover.lease());
                    LOG.info("removed outdated keys of an earlier run", "keys", leftover.keys());
                }
            }
        } catch (RollcallException e) {
            LOG.warn("cannot remove the outdated keys of an earlier run, so they expire with their leases: "
                    + e.getMessage());
        }
    }
}
