package io.github.rollcall.elbpresence.turn;

import io.github.rollcall.elbpresence.targets.MarkFile;
import io.github.rollcall.tool.Log;
import io.github.rollcall.tool.internal.Timeline;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.NullMarked;

/**
 * Tells the next process and its unit that a restart has kept the instance registered because AWS was failing. The mark names the
 * kernel's boot ID, so the process ignores it after a reboot or in a machine image. Thread-safe.
 */
@NullMarked
public final class OutageMark {
    /** This covers the stop and the start of the service. A later start is not part of that restart. */
    private static final Duration VALIDITY = Duration.ofMinutes(5);

    private static final Pattern BOOT_AND_SECOND = Pattern.compile("(\\S+) (\\d{1,18})");

    private final MarkFile file;
    private final Path root;
    private final Timeline timeline;

    /** Reads the mark of a process with these variables and this root folder. */
    public OutageMark(Map<String, String> environment, Path root, Timeline timeline) {
        this.file = new MarkFile(environment, ".restarted-in-outage", Log.of("elb-presence"));
        this.root = root;
        this.timeline = timeline;
    }

    public boolean isValid() {
        Matcher mark = BOOT_AND_SECOND.matcher(file.line());
        return mark.matches()
                && bootId().equals(Optional.of(mark.group(1)))
                && Math.abs(second() - Long.parseLong(mark.group(2))) < VALIDITY.toSeconds();
    }

    void set() {
        bootId().ifPresent(boot -> file.set(boot + " " + second()));
    }

    /** Accesses the disk only if the mark is set. */
    public void clear() {
        if (!file.line().isEmpty()) {
            file.clear();
        }
    }

    private long second() {
        return timeline.instant().getEpochSecond();
    }

    private Optional<String> bootId() {
        try {
            Path id = root.resolve("proc/sys/kernel/random/boot_id");
            return Files.readAllLines(id).stream().findFirst();
        } catch (IOException hiddenByTheUnit) {
            return Optional.empty();
        }
    }
}
