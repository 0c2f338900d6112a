package io.github.rollcall.clustercron.election;

import io.github.rollcall.tool.RollcallException;
import org.jspecify.annotations.NullMarked;

/** What one node concludes from the health of the fleet's members. */
@NullMarked
public sealed interface ElectionResult {
    /** This node is the master. */
    record Elected(Election election) implements ElectionResult {}

    /** Another node is the master, or no member is in service. */
    record NotElected(Election election) implements ElectionResult {}

    /** AWS listed the members, but it cannot determine the health of the member that would be the master. */
    record InDoubt(Election election, RollcallException failure) implements Undecided {}

    /** AWS did not list the members. */
    record Unavailable(RollcallException failure) implements Undecided {}

    /** The master is unknown. */
    sealed interface Undecided extends ElectionResult {
        RollcallException failure();
    }
}
