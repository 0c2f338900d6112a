package io.github.rollcall.lbmanager.reconcile;

import com.google.common.collect.Sets;
import io.github.rollcall.lbmanager.ChangePlan;
import io.github.rollcall.lbmanager.api.LoadBalancerId;
import io.github.rollcall.lbmanager.cordon.BalancerCordons;
import io.github.rollcall.lbmanager.keys.DesiredMembers;
import io.github.rollcall.loadbalancer.Member;
import io.github.rollcall.loadbalancer.internal.TrafficRule;
import io.github.rollcall.tool.Log;
import io.github.rollcall.tool.OutageLog;
import io.github.rollcall.tool.RollcallException;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Collections;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.NullMarked;

/**
 * Owns the state of one load balancer. The state changes only through the transitions of this class, and it is read through
 * {@link #snapshot()}. No method makes a request. It is thread-safe.
 */
@NullMarked
public final class LoadBalancerState {
    /** Orders reads and changes. The result of a read is discarded if something newer has become known since it began. */
    public record Ticket(long number, Instant startedAt) {}

    /** How the last reconciliation relates to the current keys and observation. */
    private enum Progress {
        /** The keys or the observation have changed since the last step began. */
        OUTDATED,
        /** The last step saw the current keys and observation, but work or a problem may remain. */
        CURRENT,
        /** The last step saw the current keys and observation, and left nothing to do. */
        IN_SYNC
    }

    /** The first read of the members runs beside a read of the cordons, which may therefore have begun this much earlier. */
    private static final Duration CONCURRENT_READ = Duration.ofSeconds(2);

    private final LoadBalancerId id;
    private final InstantSource clock;
    private final Log log;
    private final OutageLog outage;

    private Observation observation = new Observation.Unread();
    private long lastTicket;
    private long observedAt;
    private ReadLag lag = ReadLag.NONE;
    private Ownership ownership = Ownership.NONE;
    private ChangePlan plan = LoadBalancerSnapshot.NO_PLAN;
    private Refusals refusals = Refusals.NONE;
    private Optional<SwitchOver> switchOver = Optional.empty();
    private RoomWait roomWait = new RoomWait.None();
    private Instant lastSuccess = Instant.EPOCH;
    private Optional<Instant> retryAt = Optional.empty();
    private long changes;
    private long failures;
    private Progress progress = Progress.OUTDATED;

    /** A change has been sent, and AWS has not confirmed it. */
    private boolean isChanging;

    /** The members have been read while some were new, and their health has not been requested since. */
    private boolean isHealthDue;

    /** A key has changed since the health was last requested. */
    private boolean hasUnjudgedKeys;

    private HealthPoll poll = new HealthPoll.None();

    private boolean hasUnwrittenRecord;

    private BalancerCordons cordons = BalancerCordons.UNKNOWN;

    /** How old the cordons may be at the next step. It is empty if the observation has made no new demand. */
    private Optional<Duration> allowedCordonAge = Optional.of(CONCURRENT_READ);

    /** Steps need a read of the cordons that began at this value of {@link System#nanoTime()} or later. */
    private long cordonsNeededSince;

    private boolean awaitsCordons;

    /** A cordon has changed, so a script may have registered or deregistered members since the last read. */
    private boolean isReadDue;

    /** When the deregistration of each member was sent. Entries are removed once AWS must show them. */
    private final Map<Member, Instant> deregistrations = new HashMap<>();

    public LoadBalancerState(LoadBalancerId id, InstantSource clock) {
        this.id = id;
        this.clock = clock;
        log = Log.of(id.toString());
        outage = new OutageLog(log);
    }

    public LoadBalancerId id() {
        return id;
    }

    Instant now() {
        return clock.instant();
    }

    public Log log() {
        return log;
    }

    public synchronized LoadBalancerSnapshot snapshot() {
        return new LoadBalancerSnapshot(
                id,
                observation,
                cordons,
                lag.reliability(),
                ownership.management(),
                ownership.record(),
                ownership.isInDoubt(),
                isHealthDue,
                plan,
                refusals,
                switchOver,
                roomWait,
                Optional.ofNullable(outage.current()),
                lastSuccess,
                retryAt,
                changes,
                failures);
    }

    /** Returns true unless the last reconciliation left nothing to do and AWS has shown no difference since. */
    public synchronized boolean needsReconciliation() {
        return progress != Progress.IN_SYNC || isHealthDue || hasUnwrittenRecord;
    }

    /** Returns true if the keys or the observation have changed since the last step began. */
    synchronized boolean isOutdated() {
        return progress == Progress.OUTDATED;
    }

    public synchronized void keysChanged() {
        // The last read of a released load balancer can be old, and a first key must record all of its members.
        if (ownership.management() == LoadBalancerSnapshot.Management.UNMANAGED) {
            observation = new Observation.Unread();
        }
        hasUnjudgedKeys = true;
        progress = Progress.OUTDATED;
    }

    // --- reads

    public synchronized Ticket readStarted() {
        return new Ticket(++lastTicket, clock.instant());
    }

    public synchronized void readFinished(Ticket ticket, Observation result) {
        if (ticket.number() < observedAt) {
            return;
        }
        observedAt = ticket.number();
        // A new member that is not registered has no health to read.
        isHealthDue = result instanceof Observation.Members listed
                && !Collections.disjoint(
                        listed.members(),
                        listed.complete(ownership.record().newMembers().members()));
        forgetVisibleDeregistrations();
        if (result instanceof Observation.Members read) {
            boolean wasProvisional = lag.isProvisional();
            lag = result.equals(observation)
                    ? lag.afterSameRead(ticket.startedAt())
                    : lag.afterDifferentRead(ticket.startedAt());
            noteAbsentMembers(read.members(), wasProvisional);
        }
        if (!result.equals(observation)) {
            observation = result;
            discardPoll();
            progress = Progress.OUTDATED;
        } else if (progress == Progress.IN_SYNC) {
            // The old objects are kept, so the new ones are collected young.
            lastSuccess = clock.instant();
        }
    }

    /**
     * A script may have deregistered an absent member, so the cordons are read again. A new cordon can be shown late, and an existing
     * member is therefore forgotten only after a second read of both.
     */
    private void noteAbsentMembers(Set<Member> listed, boolean wasProvisional) {
        Optional<Set<Member>> before = observation.known().map(Observation.Members::members);
        Set<Member> absentExisting = Sets.difference(ownership.record().existing(), listed);
        if (before.isEmpty()) {
            allowedCordonAge = Optional.of(allowedCordonAge.orElse(CONCURRENT_READ));
        } else if (!listed.containsAll(before.get()) || (wasProvisional && !absentExisting.isEmpty())) {
            allowedCordonAge = Optional.of(Duration.ZERO);
        }
        if (!absentExisting.isEmpty()
                && before.map(known -> !Collections.disjoint(known, absentExisting))
                        .orElse(true)) {
            lag = lag.afterPossibleChange(clock.instant());
        }
    }

    /** Returns true if the members have to be read before the next step, and assumes that the caller reads them. */
    synchronized boolean takeDueRead() {
        boolean isDue = isReadDue || observation instanceof Observation.Unread;
        isReadDue = false;
        return isDue;
    }

    /** Records that a step waits for the cordons, and returns the earliest time at which their read may have begun. */
    synchronized long cordonsRequested(long now) {
        allowedCordonAge.ifPresent(age -> cordonsNeededSince = now - age.toNanos());
        allowedCordonAge = Optional.empty();
        awaitsCordons = true;
        return cordonsNeededSince;
    }

    /** Returns the state for a step with these cordons, or nothing if the cordons or the members have to be read again. */
    synchronized Optional<LoadBalancerSnapshot> cordonsRead(BalancerCordons read) {
        awaitsCordons = false;
        cordons = read;
        return allowedCordonAge.isPresent() || isReadDue ? Optional.empty() : Optional.of(snapshot());
    }

    synchronized boolean awaitsCordons() {
        return awaitsCordons;
    }

    /** The cordon of a member has begun or ended, and AWS may not show the script's changes yet. */
    synchronized void cordonChanged() {
        isReadDue = true;
        discardPoll();
        lag = lag.afterPossibleChange(clock.instant());
        progress = Progress.OUTDATED;
    }

    /** Records that the next step needs a reliable read, and returns the time until one is possible. */
    synchronized Duration awaitReliableRead() {
        Instant now = clock.instant();
        lag = lag.awaited(now);
        return lag.remaining(now);
    }

    // --- health

    synchronized boolean hasUnjudgedKeys() {
        return hasUnjudgedKeys;
    }

    /** A step reads the health itself. */
    synchronized void healthRequested() {
        isHealthDue = false;
        hasUnjudgedKeys = false;
        poll = new HealthPoll.None();
    }

    /** Returns the response of a recent poll, once. Without one, it requests a poll, whose end queues the next step. */
    synchronized Optional<HealthPoll.Response> takePolledHealth(long now) {
        if (poll instanceof HealthPoll.Finished(HealthPoll.Response response, long at)
                && now - at < TrafficRule.VISIBLE_WITHIN.toNanos()) {
            healthRequested();
            return Optional.of(response);
        }
        HealthPoll next = poll instanceof HealthPoll.Running ? poll : new HealthPoll.Requested();
        healthRequested();
        poll = next;
        return Optional.empty();
    }

    synchronized boolean isPollRequested() {
        return poll instanceof HealthPoll.Requested;
    }

    synchronized boolean awaitsPoll() {
        return isPollRequested() || poll instanceof HealthPoll.Running;
    }

    /** Returns the poll to send, if one is requested. While the members are unknown, a later step requests it again. */
    synchronized Optional<HealthPoll.Running> pollStarted() {
        if (!isPollRequested()) {
            return Optional.empty();
        }
        Optional<HealthPoll.Running> running = observation
                .known()
                .map(known -> new HealthPoll.Running(++lastTicket, known.members(), recentlyDeregistered()));
        poll = running.isPresent() ? running.get() : new HealthPoll.None();
        return running;
    }

    /** Returns false if the response is discarded. */
    synchronized boolean pollFinished(HealthPoll.Running running, HealthPoll.Response response, long now) {
        if (!poll.equals(running)) {
            return false;
        }
        poll = new HealthPoll.Finished(response, now);
        isHealthDue = true;
        return true;
    }

    /** A response from before a change of the members could show a new member as absent, or a removed one as in service. */
    private void discardPoll() {
        if (!isPollRequested()) {
            poll = new HealthPoll.None();
        }
    }

    /** Returns the members that a lagging read may still show as they were before their deregistration. */
    synchronized Set<Member> recentlyDeregistered() {
        forgetVisibleDeregistrations();
        return Set.copyOf(deregistrations.keySet());
    }

    private void forgetVisibleDeregistrations() {
        Instant now = clock.instant();
        deregistrations
                .values()
                .removeIf(sent -> Duration.between(sent, now).abs().compareTo(TrafficRule.VISIBLE_WITHIN) >= 0);
    }

    synchronized void readFailed() {
        failures++;
    }

    /** Replaces the observation with newer knowledge than any read that is in progress. */
    private void assume(Observation known) {
        observation = known;
        discardPoll();
        observedAt = ++lastTicket;
        progress = Progress.OUTDATED;
    }

    // --- management

    /**
     * This replica has become the leader. Another replica may have changed the load balancer in the meantime.
     *
     * @param record etcd's record, or empty if the load balancer is not managed
     */
    synchronized void takenOver(Optional<ManagedRecord> record) {
        ownership = record.map(Ownership::of).orElse(Ownership.NONE);
        hasUnwrittenRecord = false;
        hasUnjudgedKeys = false;
        poll = new HealthPoll.None();
        cordons = BalancerCordons.UNKNOWN;
        refusals = Refusals.NONE;
        switchOver = Optional.empty();
        roomWait = new RoomWait.None();
        assume(new Observation.Unread());
        if (record.isPresent()) {
            lag = lag.afterPossibleChange(clock.instant());
        }
    }

    synchronized void recordChangeStarted(ManagedRecord next) {
        ownership = ownership.inDoubt(next);
    }

    /** Returns true if etcd's record may differ from the one in the snapshot. */
    synchronized boolean isRecordInDoubt() {
        return ownership.isInDoubt();
    }

    /** etcd now has this record of the load balancer. */
    synchronized void recorded(ManagedRecord record) {
        ownership = ownership.recorded(record);
        hasUnwrittenRecord = false;
    }

    /** etcd may lack the new members of this record. */
    synchronized void recordedOnlyHere(ManagedRecord record) {
        ownership = ownership.recorded(record);
        hasUnwrittenRecord = true;
    }

    synchronized boolean hasUnwrittenRecord() {
        return hasUnwrittenRecord;
    }

    /** A step begins. This must precede reading the keys and the snapshot for that step. */
    public synchronized void stepStarted() {
        lag = lag.atNextStep();
        awaitsCordons = false;
        progress = Progress.CURRENT;
    }

    synchronized void keysRead(DesiredMembers desired) {
        if (!desired.members().isEmpty()) {
            ownership = ownership.withKeys();
        }
    }

    /** A read that began after the last key was deleted has finished. */
    synchronized void confirmedWithoutKeys(Ticket ticket, Observation result) {
        ownership = ownership.confirmedWithoutKeys();
        readFinished(ticket, result);
    }

    synchronized void released(String reason) {
        ownership = Ownership.NONE;
        log.info("no longer managed: " + reason);
    }

    // --- changes

    /** AWS may have applied a request to deregister these members. */
    synchronized void deregistrationSent(Set<Member> members) {
        Instant now = clock.instant();
        members.forEach(member -> deregistrations.put(member, now));
    }

    synchronized void changeStarted() {
        isChanging = true;
        discardPoll();
        changes++;
    }

    /** The change that was started has not been sent. */
    synchronized void changeDropped() {
        isChanging = false;
    }

    /** AWS has accepted a change, which has led to these members. */
    public synchronized void changed(Observation.Members result) {
        assume(result);
        isChanging = false;
        lag = lag.afterKnownChange(clock.instant());
        outage.recovered();
        lastSuccess = clock.instant();
    }

    /**
     * All missing members have been tried, and AWS has refused these.
     *
     * @param revision the revision of the newest key
     */
    synchronized void registrationTried(Map<Member, RollcallException> refused, long revision, long now) {
        isChanging = false;
        failures += refused.size();
        refusals = refusals.after(refused, revision, now);
    }

    /** Members have left, so those that found no room are retried immediately. */
    synchronized void roomFreed(long now) {
        refusals = refusals.afterDeparture(now);
    }

    synchronized void roomWaitChanged(RoomWait next) {
        if (next.hasBegun() && !roomWait.hasBegun()) {
            log.info(
                    "the load balancer is full; healthy old members stay until a new member is in service",
                    "limit",
                    RoomRule.LONGEST_WAIT);
        }
        roomWait = next;
    }

    synchronized void planned(ChangePlan next) {
        if (next.holdReason() != null && !next.holdReason().equals(plan.holdReason())) {
            log.warn("held back: " + next.holdReason(), "members", MemberNames.of(next.heldBack()));
        }
        plan = next;
    }

    synchronized void switchOverPending(SwitchOver pending) {
        switchOver = Optional.of(pending);
    }

    synchronized void waitTimedOut(RollcallException reason) {
        outage.failed(reason, null);
    }

    synchronized void switchOverFinished() {
        switchOver = Optional.empty();
    }

    // --- outcomes

    /** No more changes are possible for now. Refused and held-back members may remain. */
    public synchronized void settled(DesiredMembers desired) {
        switchOver = Optional.empty();
        roomWait = new RoomWait.None();
        outage.recovered();
        retryAt = Optional.empty();
        if (refusals.reasons().isEmpty() && plan.heldBack().isEmpty()) {
            lastSuccess = clock.instant();
            if (progress == Progress.CURRENT
                    && !lag.isAwaited()
                    && ownership.record().cordoned().isEmpty()
                    && !desired.members().isEmpty()
                    && desired.stale().isEmpty()) {
                progress = Progress.IN_SYNC;
            }
            observation = observation.sharing(desired.members());
        }
    }

    /**
     * A reconciliation has failed. A change may still have been applied, so the load balancer has to be read again.
     *
     * @return the number of consecutive failures
     */
    public synchronized int failed(RollcallException cause) {
        failures++;
        awaitsCordons = false;
        assume(new Observation.Unread());
        if (isChanging) {
            isChanging = false;
            lag = lag.afterPossibleChange(clock.instant());
        }
        outage.failed(cause);
        return outage.failures();
    }

    synchronized void retryScheduled(Duration delay) {
        retryAt = Optional.of(clock.instant().plus(delay));
    }
}
