package io.github.rollcall.tool;

import com.google.gson.GsonBuilder;
import io.github.rollcall.tool.internal.PrintableJson;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.logging.Level;

/** A line of the log. Immutable. */
record LogLine(
        Log.Format format, Instant time, Level level, String subject, String event, Map<String, String> details) {
    private static final int MOST_BYTES = 2_048;
    private static final int MOST_OF_A_VALUE = 800;

    private static final Map<Level, String> LEVELS =
            Map.of(Level.SEVERE, "error", Level.WARNING, "warning", Level.INFO, "info");

    /** Always with milliseconds, which {@link Instant#toString} leaves out where they are 0. */
    private static final DateTimeFormatter TIME =
            DateTimeFormatter.ofPattern("uuuu-MM-dd'T'HH:mm:ss.SSSX").withZone(ZoneOffset.UTC);

    /** A line of now. @param details keys and values in turn; what is null is left out */
    static LogLine of(Log.Format format, Level level, String subject, String event, Object... details) {
        Map<String, String> map = new LinkedHashMap<>();
        for (int i = 0; i + 1 < details.length; i += 2) {
            Object value = details[i + 1];
            if (value != null) {
                String text = value instanceof Duration d ? Durations.format(d) : value.toString();
                map.put((String) details[i], Printable.withoutCredentials(text));
            }
        }
        return new LogLine(
                format,
                Instant.now(),
                level,
                Printable.withoutCredentials(subject),
                Printable.withoutCredentials(event),
                map);
    }

    private LogLine shortened(int most) {
        Map<String, String> shorter = new LinkedHashMap<>(details);
        shorter.replaceAll((key, value) -> shortened(value, most));
        return new LogLine(format, time, level, shortened(subject, most), shortened(event, most), shorter);
    }

    private static String shortened(String value, int most) {
        // Not in the middle of a letter that takes two chars.
        return value.length() <= most ? value : value.substring(0, most).replaceFirst("\\p{Cs}$", "") + "...";
    }

    /** The line, ended; of at most 2 KiB, but for stack traces, a developer's lines. */
    @Override
    public String toString() {
        boolean isLimited = level.intValue() >= Level.FINE.intValue();
        // Cutting first keeps a huge value from being escaped and copied in full.
        String line = (isLimited ? shortened(MOST_BYTES) : this).whole();
        for (int most = MOST_OF_A_VALUE; isLimited && isTooLong(line) && most > 0; most /= 2) {
            line = shortened(most).whole();
        }
        return line;
    }

    private static boolean isTooLong(String line) {
        return line.getBytes(StandardCharsets.UTF_8).length > MOST_BYTES;
    }

    private String whole() {
        return (format == Log.Format.json ? json() : text()) + "\n";
    }

    private String text() {
        StringBuilder line = new StringBuilder(Printable.escape(subject)).append(": ");
        if (level.intValue() >= Level.WARNING.intValue()) {
            line.append(levelName()).append(": ");
        }
        line.append(Printable.escape(event));
        details.forEach((key, value) -> line.append(' ').append(key).append('=').append(quoted(value)));
        return line.toString();
    }

    private String json() {
        Map<String, String> fields = new LinkedHashMap<>();
        fields.put("time", TIME.format(time));
        fields.put("level", levelName());
        fields.put("subject", subject);
        fields.put("event", event);
        fields.putAll(details);
        return PrintableJson.escape(
                new GsonBuilder().disableHtmlEscaping().create().toJson(fields));
    }

    /** The level as JSON and syslog(3) have it. */
    String levelName() {
        return LEVELS.getOrDefault(level, "debug");
    }

    private static String quoted(String value) {
        String escaped = Printable.escape(value.replace("\\", "\\\\").replace("\"", "\\\""));
        boolean isPlain = !value.isEmpty()
                && value.chars().noneMatch(c -> c == ' ' || c == '"' || c == '=')
                && Printable.escape(value).equals(value);
        return isPlain ? value : '"' + escaped + '"';
    }
}
