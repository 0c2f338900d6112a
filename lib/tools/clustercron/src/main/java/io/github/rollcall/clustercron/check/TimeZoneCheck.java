package io.github.rollcall.clustercron.check;

import io.github.rollcall.check.internal.Finding;
import io.github.rollcall.clustercron.slot.SlotLength;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.time.DateTimeException;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.IntStream;
import org.jspecify.annotations.NullMarked;

/**
 * Checks that the slots begin when the host's clock, which cron follows, says that they do. Java has its own copy of the time zone
 * rules, so the host's offsets are read from {@code date}.
 */
@NullMarked
public final class TimeZoneCheck {
    /** The coming year is sampled once a week. */
    private static final int WEEKS = 53;

    private TimeZoneCheck() {}

    /**
     * Compares the zone of the slots with the host's zone.
     *
     * @param environment its TZ variable overrides the host's zone
     */
    public static Finding of(SlotLength length, ZoneId zone, Map<String, String> environment) {
        Instant now = Instant.now();
        List<Instant> times = IntStream.range(0, WEEKS)
                .mapToObj(week -> now.plus(Duration.ofDays(7L * week)))
                .toList();
        List<ZoneOffset> host;
        try {
            host = hostOffsets(times, environment);
        } catch (IOException | DateTimeException e) {
            return Finding.notChecked("cannot read the host's time zone with 'date': " + e.getMessage());
        }
        String name = zone.equals(ZoneOffset.UTC) ? "UTC" : zone.getId();
        for (int i = 0; i < WEEKS; i++) {
            ZoneOffset own = zone.getRules().getOffset(times.get(i));
            long shift = (long) own.getTotalSeconds() - host.get(i).getTotalSeconds();
            if (shift * 1_000 % length.shortest().toMillis() != 0) {
                return Finding.warning(
                        "on " + LocalDate.ofInstant(times.get(i), own) + " the slots follow " + name + " at "
                                + format(own) + ", but the host is at " + format(host.get(i)),
                        "if --time-zone is the host's zone, update Java and tzdata; to change the option, follow"
                                + " docs/clustercron-runbook.md#changing-the-slots");
            }
        }
        return Finding.ok("the slots follow " + name + ", and match the host's clock for the next 12 months");
    }

    private static String format(ZoneOffset offset) {
        return offset.equals(ZoneOffset.UTC) ? "+00:00" : offset.getId();
    }

    private static List<ZoneOffset> hostOffsets(List<Instant> times, Map<String, String> environment)
            throws IOException {
        ProcessBuilder builder =
                new ProcessBuilder("/bin/date", "-f", "-", "+%z").redirectError(ProcessBuilder.Redirect.DISCARD);
        builder.environment().clear();
        Optional.ofNullable(environment.get("TZ"))
                .ifPresent(zone -> builder.environment().put("TZ", zone));
        Process date = builder.start();
        try (OutputStream input = date.getOutputStream()) {
            for (Instant time : times) {
                input.write(("@" + time.getEpochSecond() + "\n").getBytes(StandardCharsets.US_ASCII));
            }
        }
        try (InputStream output = date.getInputStream()) {
            List<ZoneOffset> offsets = new String(output.readAllBytes(), StandardCharsets.US_ASCII)
                    .lines()
                    .map(ZoneOffset::of)
                    .toList();
            if (offsets.size() != times.size()) {
                throw new IOException("it does not support the option -f");
            }
            return offsets;
        }
    }
}
