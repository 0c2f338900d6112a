package io.github.rollcall.lifecycle;

import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonParseException;
import com.google.gson.JsonParser;
import com.google.gson.Strictness;
import com.google.gson.stream.JsonReader;
import com.google.gson.stream.JsonToken;
import io.github.rollcall.lifecycle.Presence.Absent;
import io.github.rollcall.lifecycle.internal.NoticePaths;
import io.github.rollcall.tool.ExitCode;
import io.github.rollcall.tool.RollcallException;
import java.io.IOException;
import java.io.StringReader;
import java.time.DateTimeException;
import java.time.Duration;
import java.time.Instant;
import java.time.OffsetDateTime;
import java.time.format.DateTimeFormatter;
import java.util.Locale;
import java.util.Set;
import org.jspecify.annotations.NullMarked;

/**
 * Turns the documents of the metadata service into a desired presence. Makes no calls. Immutable.
 *
 * <p>A Spot notice expires 10 minutes after its announced time, because EC2 keeps the notice of an interruption that failed.
 * Scheduled events are stops, retirements, reboots and system maintenance. An event counts until it is completed or canceled,
 * or its window has ended.
 */
@NullMarked
final class NoticeRules {
    private static final Set<String> SPOT_ACTIONS = Set.of("terminate", "stop", "hibernate");

    /** These are the event codes that AWS documents. A {@code system-maintenance} event can reboot the instance. */
    private static final Set<String> DISRUPTIVE_EVENTS =
            Set.of("instance-stop", "instance-retirement", "instance-reboot", "system-reboot", "system-maintenance");

    private static final Set<String> FINISHED_EVENTS = Set.of("completed", "canceled", "cancelled");
    private static final int MAX_NESTING = 8;

    /** An instance that still runs this long after the announced time was resumed, or its interruption has failed. */
    private static final Duration SPOT_NOTICE_EXPIRY = Duration.ofMinutes(10);

    private final Duration rebalanceHold;
    private final Duration maintenanceLead;

    NoticeRules(Duration rebalanceHold, Duration maintenanceLead) {
        this.rebalanceHold = rebalanceHold;
        this.maintenanceLead = maintenanceLead;
    }

    /**
     * Returns the presence that one document asks for.
     *
     * @throws RollcallException if the document is malformed
     */
    Presence presence(Reason reason, String document, Instant now) {
        try {
            return switch (reason) {
                case SPOT -> spot(object(json(document)), now);
                case SCALE_IN -> scaleIn(targetState(document));
                case MAINTENANCE -> maintenance(json(document), now);
                case REBALANCE -> rebalance(object(json(document)), now);
            };
        } catch (JsonParseException | DateTimeException | IOException e) {
            throw malformed(reason);
        }
    }

    /**
     * Parses the target lifecycle state.
     *
     * @throws RollcallException if AWS documents no such state
     */
    static TargetState targetState(String document) {
        return TargetState.parse(document).orElseThrow(() -> malformed(Reason.SCALE_IN));
    }

    /** Returns the failure for a response that is not what AWS documents. The response itself is not logged. */
    static RollcallException malformed(Reason reason) {
        return new RollcallException(
                ExitCode.UNAVAILABLE,
                "the metadata service returned an unexpected response for " + NoticePaths.of(reason));
    }

    private static Presence spot(JsonObject notice, Instant now) {
        String action = text(notice, "action");
        if (!SPOT_ACTIONS.contains(action)) {
            throw malformed(Reason.SPOT);
        }
        Instant time = rfc3339(text(notice, "time"));
        if (now.isAfter(time.plus(SPOT_NOTICE_EXPIRY))) {
            return Presence.PRESENT;
        }
        Absent absent = new Absent(Reason.SPOT, "Spot interruption (" + action + ")", time);
        return action.equals("terminate") ? absent.asPermanent() : absent;
    }

    /** Returns the presence that a target lifecycle state asks for. */
    static Presence scaleIn(TargetState state) {
        Absent absent = new Absent(Reason.SCALE_IN, "target lifecycle state is " + state, null);
        return switch (state) {
            case UNKNOWN, IN_SERVICE -> Presence.PRESENT;
            case STANDBY, DETACHED, REPLACING_ROOT_VOLUME -> absent;
            case TERMINATED, WARMED_STOPPED, WARMED_RUNNING, WARMED_HIBERNATED, WARMED_TERMINATED ->
                absent.asPermanent();
        };
    }

    private Presence rebalance(JsonObject notice, Instant now) {
        Instant issued = rfc3339(text(notice, "noticeTime"));
        Instant expiry = issued.plus(rebalanceHold);
        return now.isBefore(expiry)
                ? new Absent(Reason.REBALANCE, "rebalance recommendation, in effect until " + expiry, null)
                : Presence.PRESENT;
    }

    /** Returns the absence for the earliest event that is near or in progress. */
    private Presence maintenance(JsonElement events, Instant now) {
        if (!events.isJsonArray()) {
            throw malformed(Reason.MAINTENANCE);
        }
        Presence presence = Presence.PRESENT;
        Instant earliest = Instant.MAX;
        for (JsonElement element : events.getAsJsonArray()) {
            JsonObject event = object(element);
            String code = text(event, "Code");
            if (FINISHED_EVENTS.contains(text(event, "State").toLowerCase(Locale.ROOT))
                    || !DISRUPTIVE_EVENTS.contains(code)) {
                continue;
            }
            Instant start = eventTime(text(event, "NotBefore"));
            if (!now.isBefore(start.minus(maintenanceLead)) && !hasEnded(event, now) && start.isBefore(earliest)) {
                earliest = start;
                presence = new Absent(Reason.MAINTENANCE, "scheduled event (" + code + ")", start);
            }
        }
        return presence;
    }

    private static boolean hasEnded(JsonObject event, Instant now) {
        JsonElement end = event.get("NotAfter");
        if (end == null || end.isJsonNull() || text(event, "NotAfter").isEmpty()) {
            return false;
        }
        return now.isAfter(eventTime(end.getAsString()));
    }

    private static Instant rfc3339(String text) {
        return OffsetDateTime.parse(text).toInstant();
    }

    /** Parses a time such as {@code 21 Jan 2019 09:00:43 GMT}. The day may have one digit. */
    private static Instant eventTime(String text) {
        return OffsetDateTime.parse(text, DateTimeFormatter.RFC_1123_DATE_TIME).toInstant();
    }

    private static JsonElement json(String document) throws IOException {
        JsonReader reader = new JsonReader(new StringReader(document));
        reader.setStrictness(Strictness.STRICT);
        reader.setNestingLimit(MAX_NESTING);
        JsonElement value = JsonParser.parseReader(reader);
        if (reader.peek() != JsonToken.END_DOCUMENT) {
            throw new JsonParseException("text follows the value");
        }
        return value;
    }

    private static JsonObject object(JsonElement value) {
        if (!value.isJsonObject()) {
            throw new JsonParseException("expected an object");
        }
        return value.getAsJsonObject();
    }

    private static String text(JsonObject object, String field) {
        JsonElement value = object.get(field);
        if (value == null || !value.isJsonPrimitive()) {
            throw new JsonParseException("expected the field " + field);
        }
        return value.getAsString();
    }
}
