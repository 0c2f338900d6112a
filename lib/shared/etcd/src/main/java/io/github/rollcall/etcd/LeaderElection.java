package io.github.rollcall.etcd;

import static java.util.Collections.min;

import io.github.rollcall.tool.ExitCode;
import io.github.rollcall.tool.Log;
import io.github.rollcall.tool.OutageLog;
import io.github.rollcall.tool.RetryPolicies;
import io.github.rollcall.tool.RollcallException;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Optional;
import java.util.function.LongConsumer;

/**
 * Which of several copies acts: that which has created a key in etcd under a lease that it keeps alive. All ask for the key
 * every second, or ten times in a TTL if that is more often, and one of them creates it when it has gone. Thread-safe.
 *
 * <p>A leader that was paused for longer than its lease does not know that another leads: before it acts it calls {@link
 * #requireLeader()}, and what it writes to etcd goes through {@link #fence}.
 */
public final class LeaderElection {
    private final EtcdConnection etcd;
    private final String key;
    private final String who;
    private final Duration ttl;
    private final Log log = Log.of("leader");
    private final OutageLog outage = new OutageLog(log);

    private volatile Lease lease;
    /** The key's create revision while we lead, else 0. */
    private volatile long revision;

    private volatile String leader = "";
    private volatile boolean over;
    /** The result of the last step. Only the thread that campaigns uses it. */
    private boolean leads;

    private volatile LongConsumer listener = term -> {};
    /** Keeps the calls of the listener in the order of the changes. */
    private final Object termLock = new Object();

    /**
     * @param who tells people which copy leads
     * @param ttl how long after a leader's death another leads; whole seconds, at least 2
     */
    public LeaderElection(EtcdConnection etcd, String key, String who, Duration ttl) {
        this.etcd = etcd;
        this.key = key;
        this.who = who;
        this.ttl = ttl;
    }

    /**
     * Sets the listener for changes of leadership. It receives the revision of the election when this replica becomes the leader,
     * and 0 when it stops being the leader. It must be quick. Call this method before {@link #run}.
     */
    public void onChange(LongConsumer listener) {
        this.listener = listener;
    }

    private void setTerm(long term) {
        synchronized (termLock) {
            if (revision != term) {
                revision = term;
                listener.accept(term);
            }
        }
    }

    /** Campaigns, leads, and campaigns again, until {@link #resign} or an interrupt. */
    public void run() {
        while (!over) {
            sleep(step());
        }
        setTerm(0);
        revoke();
    }

    /** Campaigns or renews the lease once, and returns the time until the next step. */
    Duration step() {
        // Also as leader: after a call to a silent member of etcd's the next one, to another, is to be in time.
        Duration pause = min(List.of(Duration.ofSeconds(1), ttl.dividedBy(10)));
        try {
            if (leads) {
                renew();
            } else {
                campaign();
            }
            outage.recovered();
        } catch (RollcallException f) {
            outage.failed(f);
            if (!leads) {
                // Where only the answer was lost the key is ours, and keeps the others out.
                revoke();
                pause = RetryPolicies.SERVICE.delay(outage.failures());
            }
        }
        if (!leads && isLeaseValid()) {
            leads = true;
            log.info("elected as the leader", "who", who);
        } else if (leads && !isLeaseValid()) {
            leads = false;
            log.warn("lost leadership");
            setTerm(0);
            revoke();
            // The others first: this one may have stepped down.
            pause = ttl.dividedBy(3);
        }
        return pause;
    }

    /** Whether this copy leads, as far as it knows without asking. */
    public boolean isLeaseValid() {
        Lease current = lease;
        return revision != 0 && current != null && current.isValid();
    }

    /** etcd's revision at which this copy was elected; 0 while it does not lead. */
    public long electedAt() {
        return isLeaseValid() ? revision : 0;
    }

    /** Which copy leads and since when, by its own clock: as this one last saw it, or empty. */
    public String leader() {
        return leader;
    }

    /** @throws RollcallException when this copy does not lead, or etcd cannot say */
    public void requireLeader() {
        long ours = revision;
        // The question takes time, in which the lease may be over.
        if (!isLeaseValid() || createRevision() != ours || !isLeaseValid()) {
            setTerm(0);
            throw new RollcallException(ExitCode.TEMPORARY, "lost leadership");
        }
    }

    /** Has a transaction done only if this copy leads. */
    public EtcdTransaction fence(EtcdTransaction transaction) {
        long ours = revision;
        // No key is ever created at that revision.
        return transaction.ifCreatedAt(key, ours == 0 ? Long.MAX_VALUE : ours);
    }

    /** Lets another lead, if there is one, and campaigns again after it: for a leader that cannot do its work. */
    public void stepDown() {
        setTerm(0);
    }

    /** Lets another lead at once. */
    public void resign() {
        over = true;
        setTerm(0);
        revoke();
    }

    /** One attempt. */
    private void campaign() {
        // That of an election before would count with the new lease.
        setTerm(0);
        // Where that has failed before, the key may be our own.
        revoke();
        Optional<EtcdEntry> another = etcd.get(key);
        if (another.isPresent()) {
            leader = another.get().value();
        } else {
            claim();
        }
    }

    /** One that is under way when this copy resigns is waited for, or it would win after that. */
    private synchronized void claim() {
        if (over) {
            return;
        }
        Lease ours = Lease.grant(etcd, ttl);
        lease = ours;
        String us = who + " since " + etcd.timeline.instant().truncatedTo(ChronoUnit.SECONDS);
        EtcdTransaction.Result result =
                etcd.transaction().ifAbsent(key).put(key, us, ours.id()).commit();
        if (result.succeeded()) {
            leader = us;
            setTerm(result.revision());
        }
    }

    /** Leads on, if the key is still ours. */
    private void renew() {
        Lease current = lease;
        if (current == null || createRevision() != revision) {
            setTerm(0);
        } else {
            current.renew();
        }
    }

    private void sleep(Duration time) {
        try {
            Thread.sleep(time.toMillis());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            over = true;
        }
    }

    private synchronized void revoke() {
        if (lease != null) {
            try {
                lease.revoke();
                lease = null;
            } catch (RollcallException f) {
                log.debug("could not revoke the lease: " + f.getMessage());
            }
        }
    }

    private long createRevision() {
        return etcd.get(key).map(EtcdEntry::createRevision).orElse(0L);
    }
}
