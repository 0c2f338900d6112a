package io.github.rollcall.script.internal.traffic;

import io.github.rollcall.script.Registration;
import java.time.Instant;
import java.util.AbstractList;
import java.util.List;
import org.jspecify.annotations.NullMarked;

/**
 * The result of a search for an instance or an address. A script sees only what AWS has listed. If the script passes this
 * list on unchanged, the registrations that an earlier run left out are included in the change.
 *
 * <p>A copy of this list loses that state. A plain list cannot replace it, because scripts depend on these differences. An empty result
 * makes {@code whileOut} fail, whereas any other empty list is skipped. A second run of {@code takeOut} and {@code putBack} gets an empty
 * result, and must still put the instance back. {@code putBack} also registers a member of this list that the instance's own stop
 * script has deregistered.
 */
@NullMarked
final class SearchResult extends AbstractList<Registration> {
    private final Deregistration.Owner owner;
    private final Instant time;
    private final List<Registration> listed;
    private final List<Deregistration> leftOut;

    SearchResult(Deregistration.Owner owner, Instant time, List<Registration> listed, List<Deregistration> leftOut) {
        this.owner = owner;
        this.time = time;
        this.listed = List.copyOf(listed);
        this.leftOut = List.copyOf(leftOut);
    }

    Deregistration.Owner owner() {
        return owner;
    }

    /** Returns the time at which the search started. */
    Instant time() {
        return time;
    }

    /** Returns the records that still applied at the time of the search. */
    List<Deregistration> leftOut() {
        return leftOut;
    }

    @Override
    public Registration get(int index) {
        return listed.get(index);
    }

    @Override
    public int size() {
        return listed.size();
    }
}
