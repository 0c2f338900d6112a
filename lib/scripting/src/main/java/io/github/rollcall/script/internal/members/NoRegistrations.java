package io.github.rollcall.script.internal.members;

import io.github.rollcall.script.Registration;
import java.util.AbstractList;
import org.jspecify.annotations.NullMarked;

/** The empty result of a search. Unlike any other empty list, it may come from a mistyped ID, so {@code whileOut} refuses it. */
@NullMarked
final class NoRegistrations extends AbstractList<Registration> {
    private final String problem;

    NoRegistrations(String instance, String region) {
        problem = instance + " is in no load balancer of this region (" + region + ")";
    }

    String problem() {
        return problem;
    }

    @Override
    public Registration get(int index) {
        throw new IndexOutOfBoundsException(index);
    }

    @Override
    public int size() {
        return 0;
    }
}
