package io.github.rollcall.maintenance.turn;

import io.github.rollcall.loadbalancer.internal.cordon.Cordon.Kind;
import io.github.rollcall.loadbalancer.internal.cordon.Cordon.Scope;
import io.github.rollcall.loadbalancer.internal.cordon.Cordon.Task;
import org.jspecify.annotations.NullMarked;

/** What a caller wants of a removal. */
@NullMarked
public record Terms(Kind kind, Scope scope, LastMember lastMember, String reason, Task task) {
    /** What happens if no healthy member would remain. */
    public enum LastMember {
        /** The removal is refused. If its drain fails, the members are registered again. */
        KEEP,
        /** It is refused only if an unfinished script has left the other members out. */
        WARN,
        /** The operator has accepted an outage. */
        ACCEPT
    }
}
