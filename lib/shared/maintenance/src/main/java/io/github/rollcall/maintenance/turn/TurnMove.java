package io.github.rollcall.maintenance.turn;

import io.github.rollcall.tool.Log;
import io.github.rollcall.tool.RollcallException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.NullMarked;

/**
 * The decision for one turn in one round.
 *
 * @param turn the turn before the steps
 * @param next the phase that begins if every step succeeds
 */
@NullMarked
public record TurnMove(Turn turn, List<Note> notes, List<TurnStep> steps, Optional<TurnPhase> next, Wait waiting) {
    /** A line for the log. */
    public record Note(boolean isWarning, String subject, String text, Optional<String> member) {
        /** Logs the note. */
        public void log() {
            Object[] details = member.map(one -> new Object[] {"member", one}).orElse(new Object[0]);
            if (isWarning) {
                Log.of(subject).warn(text, details);
            } else {
                Log.of(subject).info(text, details);
            }
        }
    }

    /**
     * What a turn waits for after its steps.
     *
     * @param subject such as {@code the drain}, or an empty string if the next round is due immediately
     * @param detail the reason in the words of AWS, or an empty string
     * @param pause the longest time until the next round
     * @param refusal is present if the turn cannot begin until something changes
     */
    public record Wait(String subject, String detail, Duration pause, Optional<RollcallException> refusal) {
        public static final Wait NONE = new Wait("", "", Duration.ZERO);

        public Wait(String subject, String detail, Duration pause) {
            this(subject, detail, pause, Optional.empty());
        }
    }
}
