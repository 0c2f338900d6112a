package io.github.rollcall.script.internal.traffic;

import io.github.rollcall.loadbalancer.Member;
import io.github.rollcall.loadbalancer.MemberHealth.State;
import io.github.rollcall.loadbalancer.internal.QuicGroups;
import io.github.rollcall.tool.ExitCode;
import io.github.rollcall.tool.Log;
import io.github.rollcall.tool.RollcallException;
import org.jspecify.annotations.NullMarked;

/**
 * A member that a call changes.
 *
 * @param deregistration the record that is stored while the member is out
 */
@NullMarked
record ChangedMember(Place place, Deregistration deregistration, Origin origin) {
    /** Where the member was before the call changed it. */
    enum Origin {
        /** No script had taken it out. */
        UNRECORDED,
        /** The script made it with {@code Registration.of}, and so wants it in service wherever it is now. */
        NAMED,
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

    boolean isRecorded() {
        return origin == Origin.RECORDED || origin == Origin.LEFT_OUT;
    }

    /** Fails if the member is expected back, and could not be registered again. */
    void checkThatItCanReturn() {
        if (!deregistration.isTemporary()) {
            warnIfItCannotReturn();
            return;
        }
        QuicGroups.problem(place.balancer()).filter(problem -> isOurs()).ifPresent(problem -> {
            throw RollcallException.withRemedy(
                    ExitCode.CONFIG,
                    this + " was not taken out, because it could not be put back: " + problem,
                    QuicGroups.REMEDY,
                    null);
        });
    }

    /** Only warns, for {@code takeOut}, whose purpose can be to retire the member. */
    void warnIfItCannotReturn() {
        QuicGroups.problem(place.balancer())
                .ifPresent(problem -> log().warn(
                                "putBack cannot register this member again: " + problem + "; " + QuicGroups.REMEDY,
                                "member",
                                member()));
    }

    static boolean isOut(State state) {
        return state == State.DRAINING || state == State.ABSENT;
    }

    /** Corrects what the script's list says, which can be hours old, by the state that AWS reports now. */
    ChangedMember seenAs(State state) {
        Origin current = switch (origin) {
            case UNRECORDED, LEAVING -> isOut(state) ? Origin.LEAVING : Origin.UNRECORDED;
            case RECORDED -> isOut(state) ? Origin.LEFT_OUT : Origin.RECORDED;
            case NAMED, LEFT_OUT -> origin;
        };
        return new ChangedMember(place, state == State.IN_SERVICE ? deregistration.healthy() : deregistration, current);
    }

    ChangedMember with(Deregistration changed) {
        return new ChangedMember(place, changed, origin);
    }

    @Override
    public String toString() {
        return place.name() + ": " + member();
    }
}
