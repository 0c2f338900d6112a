package io.github.rollcall.script;

import java.time.Instant;
import java.util.Optional;
import org.jspecify.annotations.NullMarked;

/**
 * A notice that this instance is about to be taken out of service.
 *
 * @param reason {@code spot} or {@code scale-in}
 * @param detail what was announced, such as {@code Spot interruption (terminate)}
 * @param deadline when EC2 will act, if it has announced a time
 */
@NullMarked
public record Notice(String reason, String detail, Optional<Instant> deadline) {
    @Override
    public String toString() {
        return reason + ": " + detail
                + deadline.map(time -> ", deadline " + time).orElse("");
    }
}
