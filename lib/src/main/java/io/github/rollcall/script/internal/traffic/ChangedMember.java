package io.github.rollcall.script.internal.traffic;

import io.github.rollcall.loadbalancer.Member;
import io.github.rollcall.tool.Log;
import org.jspecify.annotations.NullMarked;

/**
 * A member that a call changes.
 *
 * @param deregistration the record that is stored while the member is out
 */
@NullMarked
record ChangedMember(Place place, Deregistration deregistration, Origin origin) {
    /** Where the member was when the call began. */
    enum Origin {
        /** No script had taken it out. */
        UNRECORDED,
        /** A script had recorded it, but it is registered. */
        RECORDED,
        /** A script had taken it out, so its instance may be half patched. */
        LEFT_OUT,
        /** Somebody else had deregistered it, so it is neither recorded nor put back. */
        LEAVING
    }

    Member member() {
        return deregistration.member();
    }

    Log log() {
        return Log.of(place.name());
    }

    boolean isOurs() {
        return origin != Origin.LEAVING;
    }

    ChangedMember with(Deregistration changed) {
        return new ChangedMember(place, changed, origin);
    }

    @Override
    public String toString() {
        return place.name() + ": " + member();
    }
}
