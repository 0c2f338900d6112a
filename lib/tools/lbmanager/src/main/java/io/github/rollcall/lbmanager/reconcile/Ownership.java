package io.github.rollcall.lbmanager.reconcile;

import io.github.rollcall.lbmanager.reconcile.LoadBalancerSnapshot.Management;
import org.jspecify.annotations.NullMarked;

/**
 * What this replica knows about etcd's record of one load balancer. Pure.
 *
 * @param isInDoubt a change of the record has been sent, and etcd has not confirmed it
 */
@NullMarked
record Ownership(Management management, ManagedRecord record, boolean isInDoubt) {
    static final Ownership NONE = new Ownership(Management.UNMANAGED, ManagedRecord.EMPTY, false);

    static Ownership of(ManagedRecord record) {
        return new Ownership(Management.MANAGED, record, false);
    }

    /**
     * The record is about to be changed or deleted. If that fails, etcd may still have applied it.
     *
     * @param next the record to write in that case. An older one would undo the change.
     */
    Ownership inDoubt(ManagedRecord next) {
        return new Ownership(management, next, true);
    }

    /** etcd now has this record. */
    Ownership recorded(ManagedRecord saved) {
        return new Ownership(management, saved, false).moved(Management.UNMANAGED, Management.MANAGED);
    }

    /** The load balancer has been read again since its last key was deleted. */
    Ownership confirmedWithoutKeys() {
        return moved(Management.MANAGED, Management.CONFIRMED_WITHOUT_KEYS);
    }

    /** The load balancer has a key, so an earlier confirmation no longer counts. */
    Ownership withKeys() {
        return moved(Management.CONFIRMED_WITHOUT_KEYS, Management.MANAGED);
    }

    private Ownership moved(Management from, Management to) {
        return management == from ? new Ownership(to, record, isInDoubt) : this;
    }
}
