package io.github.rollcall.check.internal;

import io.github.rollcall.check.internal.Report.Row;
import io.github.rollcall.tool.Printable;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;

/**
 * The lines of a unit's files that systemd ignores, such as a number with a comment after it. A warning names only the place,
 * because systemd's reason can repeat a secret. Pure.
 *
 * @param log the output of {@code systemd-analyze verify}, which also covers other units
 */
@NullMarked
record IgnoredLines(LoadedUnit unit, String log) {
    /** The groups are the file, the number of the line, and the reason. */
    private static final Pattern MESSAGE = Pattern.compile("(?m)^(/.*?):(\\d+): (.*[Ii]gnoring.*)$");

    private static final Predicate<String> IS_ABOUT_SECTION = Pattern.compile(
                    "^(Assignment outside of section|Unknown section|Unknown key .* in section .(Unit|Install))")
            .asPredicate();

    /** Returns one warning for the lines in a wrong section, and one for the other lines. */
    List<Row> rows() {
        String reason = "systemd-analyze verify " + unit.name() + " shows the reason";
        String header = unit.name().endsWith(".timer") ? "[Timer]" : "[Service]";
        Optional<Row> sections = places(IS_ABOUT_SECTION)
                .map(places -> new Row(
                        "unit sections",
                        Finding.warning(
                                "systemd ignores " + places + ", because the section or the name is wrong",
                                reason + "; each file needs its own section header, such as " + header)));
        Optional<Row> values = places(IS_ABOUT_SECTION.negate())
                .map(places -> new Row(
                        "unit values",
                        Finding.warning(
                                "systemd ignores all or part of " + places
                                        + ", because the name or the value is invalid",
                                reason + "; a comment needs its own line")));
        return Stream.concat(sections.stream(), values.stream()).toList();
    }

    /** Returns the first value of {@code OnCalendar=} that systemd rejects. */
    Optional<String> calendar() {
        return messages()
                .map(message -> message.group(3))
                .filter(reason -> reason.startsWith("Failed to parse calendar specification"))
                .map(reason -> reason.replaceFirst(".*?ignoring: ", ""))
                .findFirst();
    }

    private Optional<String> places(Predicate<String> hasReason) {
        String places = messages()
                .filter(message -> hasReason.test(message.group(3)))
                .map(message -> "line " + message.group(2) + " of " + Printable.escape(message.group(1)))
                .distinct()
                .collect(Collectors.joining(", "));
        return places.isEmpty() ? Optional.empty() : Optional.of(places);
    }

    private Stream<MatchResult> messages() {
        return MESSAGE.matcher(log).results().filter(message -> unit.files().contains(message.group(1)));
    }
}
