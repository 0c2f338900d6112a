package io.github.rollcall.script;

import java.util.Optional;
import org.jspecify.annotations.NullMarked;

/**
 * The result of clustercron's election.
 *
 * @param id the master's instance ID or address; empty if no member is healthy
 * @param reason the rule that chose the master, or why there is none
 */
@NullMarked
public record Master(Optional<String> id, String reason) {
    @Override
    public String toString() {
        return id.map(master -> master + " (" + reason + ")").orElse(reason);
    }
}
