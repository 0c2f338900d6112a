package io.github.rollcall.loadbalancer.internal.cordon;

import io.github.rollcall.loadbalancer.Member;
import io.github.rollcall.loadbalancer.internal.cordon.Cordon.Kind;
import io.github.rollcall.loadbalancer.internal.cordon.Cordon.MissedRoll;
import io.github.rollcall.loadbalancer.internal.cordon.Cordon.Origin;
import io.github.rollcall.loadbalancer.internal.cordon.Cordon.Removed;
import io.github.rollcall.loadbalancer.internal.cordon.Cordon.Scope;
import io.github.rollcall.loadbalancer.internal.cordon.Cordon.State;
import io.github.rollcall.loadbalancer.internal.cordon.Cordon.Task;
import io.github.rollcall.loadbalancer.internal.cordon.Cordon.Was;
import io.github.rollcall.tool.Digests;
import io.github.rollcall.tool.Printable;
import java.time.Instant;
import java.time.format.DateTimeParseException;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;

/**
 * Converts between cordons and tags. {@code docs/internals/stored-formats.md} describes the format.
 *
 * <p>EC2 overwrites a tag without a condition, so each part that changes on its own has a tag of its own. A late renewal then cannot
 * overwrite the state. The key of a list of members contains a digest of that list, so that two writers lose none of each other's members.
 */
@NullMarked
public final class CordonTags {
    /** Every key starts with this. */
    public static final String PREFIX = "rollcall:cordon:";

    /** EC2 accepts this many characters in a value. */
    public static final int LONGEST_VALUE = 256;

    private static final String REASON = ":reason";
    private static final String TASK = ":task";
    private static final String RENEWED = ":renewed";
    private static final String MISSED = ":missed:";
    private static final String MEMBERS = ":members:";
    private static final String JOB = "job=";
    private static final String ROLL = "roll=";
    private static final String UNKNOWN_OWNER = "unknown";
    private static final Pattern MEMBER = Pattern.compile("((?:elb|tg)/[^:@=]+)(?::(\\d{1,5}))?(?:@([^=]+))?=(\\w+)");
    private static final Pattern MISSED_ROLL = Pattern.compile("time=(\\S+) owner=(\\S+) roll=(.+)");

    private CordonTags() {}

    /** Returns the tags of a cordon. */
    public static Map<String, String> format(String instance, Cordon cordon) {
        String key = PREFIX + cordon.id();
        Origin origin = cordon.origin();
        String scope = switch (cordon.scope()) {
            case Scope.Instance _ -> "instance";
            case Scope.Members _ -> "members";
            case Scope.Ports ports -> ports.balancer() + "@" + ports.id();
        };
        Map<String, String> tags = new LinkedHashMap<>();
        tags.put(
                key,
                "kind=" + word(cordon.kind()) + " state=" + word(cordon.state()) + " scope=" + scope + " instance="
                        + instance + " since=" + seconds(origin.since()) + " owner=" + origin.owner());
        if (!origin.reason().isEmpty()) {
            tags.put(key + REASON, origin.reason());
        }
        switch (origin.task()) {
            case Task.Other _ -> {}
            case Task.Job job -> tags.put(key + TASK, JOB + job.name());
            case Task.Roll roll -> tags.put(key + TASK, ROLL + roll.fleet());
        }
        cordon.renewed().ifPresent(time -> tags.putAll(renewal(cordon.id(), time)));
        cordon.missed().forEach(roll -> tags.put(missedKey(cordon.id(), roll.fleet()), format(roll)));
        tags.putAll(members(instance, cordon.id(), cordon.members()));
        return tags;
    }

    /** Returns the value of the tag that records a missed roll. The fleet comes last, because its name can be too long. */
    public static String format(MissedRoll roll) {
        String value = "time=" + seconds(roll.time()) + " owner=" + roll.owner() + " roll=" + roll.fleet();
        return value.substring(0, Math.min(value.length(), LONGEST_VALUE));
    }

    /** Returns the key of the tag that records a missed roll of a fleet. */
    public static String missedKey(String id, String fleet) {
        return PREFIX + id + MISSED + Digests.of(fleet, 8);
    }

    /** Returns true if a tag records a missed roll in the cordon with this ID. */
    public static boolean isMissedKey(String id, String key) {
        return key.startsWith(PREFIX + id + MISSED);
    }

    /** Returns the tag that renews a cordon. */
    public static Map<String, String> renewal(String id, Instant time) {
        return Map.of(PREFIX + id + RENEWED, seconds(time));
    }

    /** Returns the tags that add members to a cordon. */
    public static Map<String, String> members(String instance, String id, List<Removed> members) {
        List<String> values = new ArrayList<>();
        for (Removed removed : members) {
            Member member = removed.placement().member();
            String entry = removed.placement().balancer()
                    + (member.port() == null ? "" : ":" + member.port())
                    + (member.id().equals(instance) ? "" : "@" + member.id())
                    + "=" + word(removed.was());
            boolean fits = !values.isEmpty() && values.getLast().length() + entry.length() < LONGEST_VALUE;
            values.add(fits ? values.removeLast() + " " + entry : entry);
        }
        Map<String, String> tags = new LinkedHashMap<>();
        values.forEach(value -> tags.put(PREFIX + id + MEMBERS + Digests.of(value, 8), value));
        return tags;
    }

    /** Returns true if a tag is part of the cordon with this ID. */
    public static boolean isOf(String id, String key) {
        return key.equals(PREFIX + id) || key.startsWith(PREFIX + id + ":");
    }

    /**
     * Returns the cordons in the tags of an instance, oldest first. A value that this version cannot read counts as the strictest one. A
     * cordon that was copied from another instance, as "Launch more like this" does, is ignored.
     */
    public static List<Cordon> parse(String instance, Map<String, String> tags) {
        return tags.keySet().stream()
                .filter(key -> key.startsWith(PREFIX))
                .map(key -> key.substring(PREFIX.length()).split(":", 2)[0])
                .distinct()
                .flatMap(id -> parse(instance, id, tags).stream())
                .sorted(Comparator.comparing((Cordon cordon) -> cordon.origin().since())
                        .thenComparing(Cordon::id))
                .toList();
    }

    private static Optional<Cordon> parse(String instance, String id, Map<String, String> tags) {
        String key = PREFIX + id;
        List<Removed> members = tags.entrySet().stream()
                .filter(tag -> tag.getKey().startsWith(key + MEMBERS))
                .flatMap(tag -> words(tag.getValue()))
                .flatMap(entry -> member(instance, entry).stream())
                .toList();
        if (!tags.containsKey(key) && members.isEmpty()) {
            return Optional.empty();
        }
        // Members that were handed to a cordon while somebody deleted it still have to return.
        Map<String, String> fields = words(tags.getOrDefault(key, "kind=temporary state=returning scope=members"))
                .map(field -> field.split("=", 2))
                .filter(field -> field.length == 2)
                .collect(Collectors.toMap(field -> field[0], field -> field[1], (first, _) -> first));
        if (!fields.getOrDefault("instance", instance).equals(instance)) {
            return Optional.empty();
        }
        Origin origin = new Origin(
                fields.getOrDefault("owner", UNKNOWN_OWNER),
                time(fields.getOrDefault("since", "")).orElse(Instant.EPOCH),
                Printable.escape(tags.getOrDefault(key + REASON, "")),
                task(Printable.escape(tags.getOrDefault(key + TASK, ""))));
        return Optional.of(new Cordon(
                id,
                constant(Kind.values(), fields.getOrDefault("kind", "")).orElse(Kind.LASTING),
                constant(State.values(), fields.getOrDefault("state", "")).orElse(State.IN_FORCE),
                scope(fields.getOrDefault("scope", "")),
                origin,
                time(tags.getOrDefault(key + RENEWED, "")),
                members,
                tags.entrySet().stream()
                        .filter(tag -> isMissedKey(id, tag.getKey()))
                        .map(tag -> missedRoll(tag.getValue()))
                        .sorted(Comparator.comparing(MissedRoll::time).thenComparing(MissedRoll::fleet))
                        .toList()));
    }

    private static MissedRoll missedRoll(String value) {
        Matcher parts = MISSED_ROLL.matcher(Printable.escape(value));
        return parts.matches()
                ? new MissedRoll(
                        parts.group(2), parts.group(3), time(parts.group(1)).orElse(Instant.EPOCH))
                : new MissedRoll(UNKNOWN_OWNER, "an unknown fleet", Instant.EPOCH);
    }

    private static Stream<String> words(String value) {
        return Stream.of(value.split("\\s+")).map(Printable::escape);
    }

    private static Optional<Removed> member(String instance, String entry) {
        Matcher parts = MEMBER.matcher(entry);
        if (!parts.matches()) {
            return Optional.empty();
        }
        Member member = new Member(
                Objects.requireNonNullElse(parts.group(3), instance),
                parts.group(2) == null ? null : Integer.valueOf(parts.group(2)));
        return Optional.of(new Removed(
                new Placement(parts.group(1), member),
                constant(Was.values(), parts.group(4)).orElse(Was.UNHEALTHY)));
    }

    private static Scope scope(String text) {
        String[] parts = text.split("@", 2);
        if (parts.length == 2) {
            return new Scope.Ports(parts[0], parts[1]);
        }
        return text.equals("members") ? new Scope.Members() : new Scope.Instance();
    }

    private static Task task(String text) {
        if (text.startsWith(JOB)) {
            return new Task.Job(text.substring(JOB.length()));
        }
        return text.startsWith(ROLL) ? new Task.Roll(text.substring(ROLL.length())) : new Task.Other();
    }

    private static Optional<Instant> time(String text) {
        try {
            return Optional.of(Instant.parse(text)).filter(time -> time.isBefore(Instant.MAX.minus(Cordon.DEAD_AFTER)));
        } catch (DateTimeParseException _) {
            return Optional.empty();
        }
    }

    private static String seconds(Instant time) {
        return time.truncatedTo(ChronoUnit.SECONDS).toString();
    }

    private static <E extends Enum<E>> Optional<E> constant(E[] constants, String text) {
        return Stream.of(constants)
                .filter(constant -> word(constant).equals(text))
                .findFirst();
    }

    /** Returns the stored form of a kind or a state, such as {@code in-force}. */
    public static String word(Enum<?> constant) {
        return constant.name().toLowerCase(Locale.ROOT).replace('_', '-');
    }
}
