package io.github.rollcall.clustercron.internal.run;

import java.util.Optional;
import org.jspecify.annotations.NullMarked;

/**
 * A file that a shell opens for a command. If that fails, the shell does not start the command.
 *
 * @param target the absolute path without quotes. Its last part can contain a variable or a substitution.
 */
@NullMarked
public record Redirection(Direction direction, String target) {
    /** Whether the command reads or writes the file. */
    public enum Direction {
        INPUT,
        OUTPUT
    }

    /** Returns empty if the target is a device, or if its place depends on the working directory or on an expansion. */
    static Optional<Redirection> of(String operator, String word) {
        Direction direction = operator.equals("<") ? Direction.INPUT : Direction.OUTPUT;
        Redirection redirection =
                new Redirection(direction, word.replaceAll("['\"]", "").replaceFirst("&.*", ""));
        boolean isKnown = redirection.target.matches("/(?!dev/|proc/).*")
                && redirection.required().matches("[^$`*?\\[\\\\)]*");
        return isKnown ? Optional.of(redirection) : Optional.empty();
    }

    /** Returns the path that must exist, which is the file for input and its directory for output. */
    public String required() {
        return direction == Direction.INPUT ? target : target.substring(0, Math.max(1, target.lastIndexOf('/')));
    }
}
