package io.github.rollcall.tool.internal;

import java.time.Duration;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.NullMarked;

/** The status that a daemon with keys in etcd reports to systemd. {@code hand-over.sh} and {@code --check-unit} read its last two words. */
@NullMarked
public final class KeyStatus {
    private static final Pattern LINGER = Pattern.compile(" linger=(\\d{1,9})s$");

    private KeyStatus() {}

    /** Appends the effective times to a status, rounded up to seconds. */
    public static String of(String status, Duration ttl, Duration linger) {
        return status + "; ttl=" + seconds(ttl) + "s linger=" + seconds(linger) + "s";
    }

    private static long seconds(Duration time) {
        return time.toSeconds() + (time.toNanosPart() == 0 ? 0 : 1);
    }

    /** Returns the linger in a status, if it has one. */
    public static Optional<Duration> linger(String status) {
        Matcher found = LINGER.matcher(status);
        return found.find() ? Optional.of(Duration.ofSeconds(Long.parseLong(found.group(1)))) : Optional.empty();
    }
}
