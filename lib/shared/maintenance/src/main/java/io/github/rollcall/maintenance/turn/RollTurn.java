package io.github.rollcall.maintenance.turn;

import org.jspecify.annotations.NullMarked;

/** The turn of one host in a roll. */
@NullMarked
public final class RollTurn {
    private final MemberRemoval removal;

    public RollTurn(MemberRemoval removal) {
        this.removal = removal;
    }

    /** Returns what the turn would do now. It only reads. */
    public Preview preview() {
        return removal.preview();
    }

    /**
     * Runs the command while the host is out. Its cordon then stays without members, which shows other rolls that this one is running.
     *
     * @param endPrevious the result of the previous turn, which runs as soon as this turn has its cordon
     * @return an action that deletes this turn's cordon
     */
    public Runnable run(Runnable command, Runnable endPrevious) {
        return removal.whileOut(command, endPrevious);
    }
}
