package io.github.rollcall.tool.internal;

import java.time.Duration;
import java.util.Map;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.jspecify.annotations.NullMarked;

/** The start of a daemon with these variables, as its systemd unit sees it. */
@NullMarked
public record SystemdStart(Consumer<String> notifier, Map<String, String> environment, Timeline timeline) {
    /** The start may last this long after the last request. A request never shortens {@code TimeoutStartSec=}. */
    private static final Duration EXTENSION = Duration.ofSeconds(30);

    /**
     * Extends the start's timeout in the background whenever that is needed, until the start is over. A reload of systemd discards
     * the extension, so the request is repeated as in {@link SystemdStop#extendTimeout}.
     */
    public void extendTimeout(BooleanSupplier isNeeded, BooleanSupplier isOver) {
        if (environment.getOrDefault("NOTIFY_SOCKET", "").isEmpty()) {
            return;
        }
        timeline.repeat("start timeout", SystemdStop.REPEAT, () -> {
            boolean isStarting = !isOver.getAsBoolean();
            if (isStarting && isNeeded.getAsBoolean()) {
                notifier.accept("EXTEND_TIMEOUT_USEC=" + EXTENSION.toMillis() * 1_000);
            }
            return isStarting;
        });
    }
}
