package io.github.rollcall.script.internal.traffic;

import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.NullMarked;

/**
 * Decides whether a {@code takeOut} is a step of a roll or retires its member. A run rolls a load balancer once it has put back a member
 * that it took out of service there. If it takes out the same member again, it retires that member. Thread-safe.
 */
@NullMarked
final class RollDetector {
    private final ScriptLife life;
    private final Set<String> rolledPlaces = ConcurrentHashMap.newKeySet();
    private final Set<String> rolledMembers = ConcurrentHashMap.newKeySet();

    RollDetector(ScriptLife life) {
        this.life = life;
    }

    /** Notes a call of {@code putBack}, given the member's stored record. */
    void notePutBack(Deregistration stored) {
        if (life.isObserved() && stored.script().equals(life.id())) {
            rolledMembers.add(stored.key());
            // A loop that starts with the standby of a pair accepts an outage, even if that standby takes over later.
            if (stored.wasHealthy()) {
                rolledPlaces.add(stored.place());
            }
        }
    }

    /** Returns true if this run has already taken the member out and put it back. */
    boolean hasHadItsTurn(Deregistration record) {
        return rolledMembers.contains(record.key());
    }

    /**
     * Returns the {@link Deregistration#roll} of a record that is about to be saved. An attempt to put the member back keeps the stored
     * value, because that attempt can fail.
     *
     * @param stored the value in the record that is replaced, or an empty string
     */
    String rollOf(Deregistration record, String stored) {
        if (record.isTemporary()) {
            return stored;
        }
        boolean isRolling = rolledPlaces.contains(record.place()) || stored.equals(life.id());
        // The standby of a pair did not serve, so the loop has the same outage with and without it.
        return isRolling && record.wasHealthy() && !hasHadItsTurn(record) ? life.id() : "";
    }
}
