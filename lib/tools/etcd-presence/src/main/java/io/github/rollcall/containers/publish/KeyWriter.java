package io.github.rollcall.containers.publish;

import io.github.rollcall.containers.discovery.Announcement;
import io.github.rollcall.containers.discovery.Publication;
import io.github.rollcall.containers.publish.ContainerPresence.Selection;
import io.github.rollcall.etcd.EtcdConnection;
import io.github.rollcall.etcd.LeasedKeys;
import io.github.rollcall.process.ChangeHistory;
import io.github.rollcall.process.Status;
import io.github.rollcall.tool.Log;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Keeps the keys in etcd equal to the latest publications. This class is thread-safe, and it never waits for etcd under its lock.
 *
 * <ul>
 *   <li>A key with a port is under the container's lease. A key without a port has its own lease, and stays while any container
 *       asks for it.
 *   <li>After a crash, the next start removes the keys with a port of containers that stopped in the meantime, because Docker
 *       may have reused their ports. Keys without a port are written again, and stale ones remain for up to the TTL.
 *   <li>A process deletes only its own keys. If two processes publish one container, the last writer owns the keys. When it
 *       stops, the other process restores them within {@code --interval}.
 * </ul>
 *
 * <p>If etcd denies one of a container's keys, none of them is written. The exception is a DNS name below
 * {@code compose.DOMAIN}: the other keys are written, and that name is tried again every 5 minutes.
 */
@NullMarked
public final class KeyWriter {
    static final String SUPERSEDED =
            "deleted in a switch; a restart of this container would take the traffic back; see docs/etcd-presence-reference.md#switch-overs";

    private final EtcdConnection etcd;
    private final KeySettings options;
    private final Runnable changed;
    private final ChangeHistory history = new ChangeHistory();

    /** The presences by name. A container that is recreated takes the place of the previous one. */
    private final Map<String, ContainerPresence> presences = new TreeMap<>();

    private final Claims claims = new Claims();
    private final SharedKeys shared = new SharedKeys(this::newSharedLease);
    private Function<Publication, Map<String, String>> journalRecord = publication -> Map.of();
    private List<Publication> publications = List.of();
    private List<Conflict> conflicts = List.of();
    private boolean isClosed;

    /** Calls {@code changed} whenever etcd has confirmed a change or keys were deleted, without holding the lock. */
    public KeyWriter(EtcdConnection etcd, KeySettings options, Runnable changed) {
        this.etcd = etcd;
        this.options = options;
        this.changed = changed;
    }

    /** Writes to the journal from now on. */
    public synchronized void recordIn(AnnouncementJournal journal) {
        journalRecord = journal::recordOf;
    }

    /** Takes over which keys of these containers were superseded before a crash. */
    public synchronized void restoreSwitches(AnnouncementJournal journal, List<Publication> current) {
        journal.restoreSwitches(current, claims);
    }

    /** Publishes these containers and withdraws all others. */
    public synchronized void publish(List<Publication> current) {
        publications = current;
        reconcile();
    }

    private void reconcile() {
        if (isClosed) {
            return;
        }
        claims.update(publications);
        Map<String, Publication> byName = new HashMap<>();
        publications.forEach(publication -> byName.put(publication.container().name(), publication));
        Set<String> names = new TreeSet<>(options.names());
        names.addAll(presences.keySet());
        names.addAll(byName.keySet());
        for (String name : names) {
            ContainerPresence presence = presences.computeIfAbsent(name, this::newPresence);
            Publication publication = byName.get(name);
            if (publication == null) {
                presence.stopped();
            } else if (publication.isActive()) {
                presence.publish(publication, keys(publication));
            } else {
                presence.withhold(publication);
            }
        }
        presences.values().removeIf(ContainerPresence::isOver);
        shared.update(claims.sharedKeys(publications));
    }

    private Map<String, String> keys(Publication publication) {
        Map<String, String> keys = new TreeMap<>(publication.portKeys(options.root()));
        keys.putAll(publication.dns().keys());
        keys.putAll(claims.ownKeys(publication));
        keys.putAll(journalRecord.apply(publication));
        return keys;
    }

    private ContainerPresence newPresence(String name) {
        Selection selection = options.names().contains(name) ? Selection.BY_NAME : Selection.ALL;
        return new ContainerPresence(name, selection, history, presence -> newLease(name, () -> confirmed(presence)));
    }

    private synchronized void confirmed(ContainerPresence presence) {
        presence.confirmed();
    }

    private LeasedKeys newSharedLease(String key) {
        return newLease(key, () -> {});
    }

    private LeasedKeys newLease(String subject, Runnable confirmed) {
        return new LeasedKeys(etcd, subject, options.ttl(), options.interval(), new LeasedKeys.Owner() {
            @Override
            public void deleted(Map<String, String> keysAndValues) {
                keysDeleted(subject, keysAndValues);
            }

            @Override
            public void changed() {
                confirmed.run();
                changed.run();
            }

            @Override
            public boolean isDeletionSignificant(String key) {
                return !isBelowRoot(key)
                        && announcementOf(key).filter(Announcement::isSingle).isPresent();
            }

            @Override
            public boolean isOptional(String key) {
                return isProjectName(key);
            }

            @Override
            public String groupOf(String key) {
                // The other keys lie among those of other hosts, so each is a range of its own.
                return isBelowRoot(key) ? "" : key;
            }

            private boolean isBelowRoot(String key) {
                return key.startsWith(options.root() + "/" + subject + "/");
            }
        });
    }

    /** Gives up the keys that lbmanager deleted in a switch. All other deleted keys are written again. */
    private void keysDeleted(String subject, Map<String, String> deleted) {
        Map<String, String> switched = new TreeMap<>(deleted);
        switched.keySet()
                .removeIf(
                        key -> announcementOf(key).filter(this::isSwitchedAway).isEmpty());
        if (switched.size() < deleted.size()) {
            Log.of(subject).info("restoring the deleted keys");
        }
        synchronized (this) {
            switched.forEach((key, value) -> {
                claims.supersedeDeleted(key, value);
                Log.of(subject).info("the key was " + SUPERSEDED, "key", key);
                history.add(subject, "superseded: " + key, "done");
            });
            reconcile();
        }
        changed.run();
    }

    /** A key of class {@code multiple} is also deleted in a switch, when its load balancer changes to class {@code single}. */
    private boolean isSwitchedAway(Announcement announcement) {
        return announcement.isSingle() || !etcd.all(announcement.singlePrefix()).isEmpty();
    }

    /** No label asks for the name in a Compose project, so an etcd user who is limited to one service may lack the permission. */
    private synchronized boolean isProjectName(String key) {
        return publications.stream().anyMatch(one -> one.dns().projectNames().containsKey(key));
    }

    private synchronized Optional<Announcement> announcementOf(String key) {
        return claims.announcementOf(key);
    }

    /** Withdraws everything for good, and returns the containers and keys whose removal etcd has not confirmed in time. */
    public Set<String> close(Duration within) {
        Map<String, CompletableFuture<Boolean>> ends = new TreeMap<>();
        synchronized (this) {
            isClosed = true;
            presences.forEach((name, presence) -> ends.put(name, presence.end(within)));
            shared.leases().forEach((key, lease) -> ends.put(key, lease.close(within)));
        }
        ends.values().removeIf(CompletableFuture::join);
        return ends.keySet();
    }

    /** Returns the reason why etcd does not have the desired keys, or null if it has them. */
    public synchronized @Nullable String notInSyncBecause() {
        Map<String, LeasedKeys> leases = shared.leases();
        presences.forEach((name, presence) -> leases.put(name, presence.lease()));
        for (Map.Entry<String, LeasedKeys> lease : leases.entrySet()) {
            String why = lease.getValue().notInSyncBecause();
            if (why != null) {
                return lease.getKey() + ": " + why;
            }
        }
        return null;
    }

    public synchronized List<String> publishedNames() {
        return presences.values().stream()
                .filter(ContainerPresence::isPublished)
                .map(ContainerPresence::name)
                .toList();
    }

    synchronized List<Publication> publications() {
        return publications;
    }

    /** Returns true if the container's key was deleted in a switch. */
    public synchronized boolean isSuperseded(Publication publication, Announcement announcement) {
        return claims.isSuperseded(publication, announcement);
    }

    synchronized void setConflicts(List<Conflict> found) {
        conflicts = found;
    }

    /** Returns what the running and healthy containers ask for, with the state of each key. */
    synchronized List<Vacancies.Candidate> candidates() {
        Map<String, LeasedKeys> sharedLeases = shared.leases();
        List<Vacancies.Candidate> candidates = new ArrayList<>();
        for (ContainerPresence presence : presences.values()) {
            presence.publication().filter(Publication::isActive).ifPresent(publication -> {
                for (Announcement announcement : publication.announcements()) {
                    LeasedKeys lease = sharedLeases.getOrDefault(announcement.key(), presence.lease());
                    Vacancies.State written = lease.isInSync() ? Vacancies.State.WRITTEN : Vacancies.State.PENDING;
                    candidates.add(
                            claims.isSuperseded(publication, announcement)
                                    ? new Vacancies.Candidate(
                                            presence.name(), announcement, Vacancies.State.SUPERSEDED, 0)
                                    : new Vacancies.Candidate(presence.name(), announcement, written, lease.id()));
                }
            });
        }
        return candidates;
    }

    public synchronized List<ContainerView> views() {
        Map<String, LeasedKeys> sharedLeases = shared.leases();
        return presences.values().stream()
                .map(presence -> ContainerView.of(
                        presence,
                        claims,
                        sharedLeases,
                        conflicts.stream()
                                .filter(conflict -> conflict.container().equals(presence.name()))
                                .map(Conflict::sentence)
                                .toList()))
                .toList();
    }

    public List<Status.Change> changes() {
        return history.newestFirst();
    }
}
