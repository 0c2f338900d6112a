package io.github.rollcall.containers.publish;

import io.github.rollcall.containers.discovery.Announcement;
import io.github.rollcall.containers.discovery.Publication;
import io.github.rollcall.containers.publish.ContainerPresence.Selection;
import io.github.rollcall.etcd.EtcdConnection;
import io.github.rollcall.etcd.LeasedKeys;
import io.github.rollcall.membership.internal.SwitchGuard;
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
import java.util.concurrent.TimeUnit;
import java.util.function.ToLongFunction;
import java.util.stream.Collectors;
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
    private final LeasedKeys startLease;
    private final CompletableFuture<Boolean> startsFlushed = new CompletableFuture<>();
    private Optional<AnnouncementJournal> journal = Optional.empty();
    private List<Publication> publications = List.of();
    private List<Conflict> conflicts = List.of();
    private boolean isClosed;

    /** Calls {@code changed} whenever etcd has confirmed a change or keys were deleted, without holding the lock. */
    public KeyWriter(EtcdConnection etcd, KeySettings options, Runnable changed) {
        this.etcd = etcd;
        this.options = options;
        this.changed = changed;
        startLease =
                new LeasedKeys(etcd, "starts", StartRecords.TTL, options.interval(), () -> {}, this::startsRecorded);
    }

    /** Writes to the journal from now on, and takes over which starts of these containers have had the traffic. */
    public synchronized void recordIn(AnnouncementJournal opened, List<Publication> current) {
        journal = Optional.of(opened);
        opened.restoreStarts(current, claims);
    }

    /** Takes over which keys of these containers were superseded before a crash. */
    public synchronized void restoreSwitches(AnnouncementJournal earlier, List<Publication> current) {
        earlier.restoreSwitches(current, claims);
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
        recordStarts();
    }

    private void recordStarts() {
        journal.ifPresent(opened -> startLease.setDesired(opened.starts().of(publications, claims)));
    }

    private synchronized void startsRecorded() {
        if (isClosed) {
            startsFlushed.complete(true);
        }
    }

    private Map<String, String> keys(Publication publication) {
        Map<String, String> keys = new TreeMap<>(publication.portKeys(options.root()));
        keys.putAll(publication.dns().keys());
        keys.putAll(claims.ownKeys(publication));
        journal.ifPresent(opened -> keys.putAll(opened.recordOf(publication)));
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
            public void writing(Map<String, String> keysAndValues, ToLongFunction<String> heldSince) {
                giveUpReplaced(subject, keysAndValues, heldSince);
            }

            @Override
            public void wrote(Map<String, String> keysAndValues) {
                keysWritten(keysAndValues);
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

    /** Gives up the keys that have been written before, and would now take the traffic from another member. */
    private void giveUpReplaced(String subject, Map<String, String> keys, ToLongFunction<String> heldSince) {
        Map<Announcement, String> repeated = new HashMap<>();
        synchronized (this) {
            announcedAmong(keys).forEach((announcement, value) -> {
                if (claims.isRepetition(announcement.key(), value)) {
                    repeated.put(announcement, value);
                }
            });
        }
        repeated.keySet()
                .removeIf(announcement -> !isReplaced(announcement, heldSince.applyAsLong(announcement.key())));
        if (!repeated.isEmpty()) {
            supersede(subject, repeated, repeated.keySet());
        }
    }

    private synchronized void keysWritten(Map<String, String> keys) {
        Map<Announcement, String> announced = announcedAmong(keys);
        announced.forEach((announcement, value) -> claims.wrote(announcement.key(), value));
        if (announced.keySet().stream().anyMatch(Announcement::isSingle)) {
            recordStarts();
        }
    }

    /** Returns the announcements among these keys, with their values. A container can have thousands of other keys. */
    private synchronized Map<Announcement, String> announcedAmong(Map<String, String> keys) {
        Map<Announcement, String> announced = new HashMap<>();
        for (Announcement announcement : claims.announcements()) {
            Optional.ofNullable(keys.get(announcement.key())).ifPresent(value -> announced.put(announcement, value));
        }
        return announced;
    }

    private boolean isReplaced(Announcement announcement, long heldSince) {
        return SwitchGuard.displacedBy(etcd, announcement.path(), announcement.member(), heldSince)
                .isPresent();
    }

    /** Gives up the keys that lbmanager deleted in a switch. All other deleted keys are written again. */
    private void keysDeleted(String subject, Map<String, String> deleted) {
        Map<Announcement, String> switched = announcedAmong(deleted);
        Set<Announcement> replaced = switched.keySet().stream()
                .filter(announcement -> isReplaced(announcement, 0))
                .collect(Collectors.toSet());
        // A key of class multiple is also deleted in a switch, when its load balancer changes to class single.
        switched.keySet().removeIf(announcement -> !announcement.isSingle() && !replaced.contains(announcement));
        if (switched.size() < deleted.size()) {
            Log.of(subject).info("restoring the deleted keys");
        }
        supersede(subject, switched, replaced);
    }

    /** Gives up keys with these values. The replaced ones also stay given up after a restart of this process. */
    private void supersede(String subject, Map<Announcement, String> keys, Set<Announcement> replaced) {
        synchronized (this) {
            keys.forEach((announcement, value) -> {
                String key = announcement.key();
                if (replaced.contains(announcement)) {
                    claims.supersedeReplaced(key, value);
                } else {
                    claims.supersedeDeleted(key, value);
                }
                Log.of(subject).info("the key was " + SUPERSEDED, "key", key);
                history.add(subject, "superseded: " + key, "done");
            });
            reconcile();
        }
        changed.run();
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
        // The records stay, and a change that is under way must not be lost with the process.
        if (!startLease.isInSync()) {
            startsFlushed
                    .completeOnTimeout(false, within.toMillis(), TimeUnit.MILLISECONDS)
                    .join();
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
