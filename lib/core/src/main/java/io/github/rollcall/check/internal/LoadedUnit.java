package io.github.rollcall.check.internal;

import com.google.gson.JsonArray;
import com.google.gson.JsonElement;
import java.math.BigInteger;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;

/**
 * A unit as systemd has loaded it, with the properties of org.freedesktop.systemd1(5). systemd has applied the drop-ins, and has
 * resolved the quotes and the specifiers. A property that this version of systemd lacks is empty. Pure.
 */
@NullMarked
record LoadedUnit(Map<String, JsonElement> properties) {
    /**
     * One command of a setting such as {@code ExecStart=}.
     *
     * @param words the program and its arguments, in which systemd has not yet replaced the variables
     * @param flags the meanings of the prefixes, such as {@code ignore-failure}
     */
    record Command(List<String> words, List<String> flags) {
        static final String IGNORE_FAILURE = "ignore-failure";

        String line() {
            return String.join(" ", words);
        }
    }

    /** One value of {@code EnvironmentFile=}. The pattern can have wildcards. */
    record EnvironmentFile(String pattern, boolean isOptional) {
        /** Returns the path, unless the pattern has wildcards. In a pattern, a backslash only protects the next character. */
        Optional<String> path() {
            return pattern.matches("[^*?\\[]*") ? Optional.of(pattern.replaceAll("\\\\(.)", "$1")) : Optional.empty();
        }
    }

    /** Returns the full name, such as {@code elb-presence@nginx.service}. */
    String name() {
        return text("Id");
    }

    String text(String key) {
        return find(key).map(JsonElement::getAsString).orElse("");
    }

    boolean isOn(String key) {
        return find(key).map(JsonElement::getAsBoolean).orElse(false);
    }

    /** Returns a number, unless it is systemd's value for infinity. */
    Optional<Long> number(String key) {
        return find(key)
                .map(JsonElement::getAsBigInteger)
                .filter(number -> number.bitLength() < Long.SIZE)
                .map(BigInteger::longValue);
    }

    /** Returns a set of up to 64 flags. */
    Optional<Long> flags(String key) {
        return find(key).map(value -> value.getAsBigInteger().longValue());
    }

    /** Returns a time span, unless it is infinite. */
    Optional<Duration> duration(String key) {
        return number(key).map(micros -> Duration.of(micros, ChronoUnit.MICROS));
    }

    /** Returns the elements of a list, or the fields of a structure. */
    List<JsonElement> elements(String key) {
        return find(key).map(value -> value.getAsJsonArray().asList()).orElse(List.of());
    }

    List<String> strings(String key) {
        return find(key).map(LoadedUnit::strings).orElse(List.of());
    }

    static List<String> strings(JsonElement list) {
        return list.getAsJsonArray().asList().stream()
                .map(JsonElement::getAsString)
                .toList();
    }

    /** Returns the structures of a list. */
    Stream<JsonArray> entries(String key) {
        return elements(key).stream().map(JsonElement::getAsJsonArray);
    }

    /** Returns the commands of a setting such as {@code ExecStart}. */
    List<Command> commands(String setting) {
        return entries(setting + "Ex")
                .map(entry -> new Command(
                        Stream.concat(
                                        Stream.of(entry.get(0).getAsString()),
                                        strings(entry.get(1)).stream().skip(1))
                                .toList(),
                        strings(entry.get(2))))
                .toList();
    }

    /** Returns the commands of these settings as lines, for a search. */
    Stream<String> commandLines(String... settings) {
        return Stream.of(settings)
                .flatMap(setting -> commands(setting).stream())
                .map(Command::line);
    }

    List<EnvironmentFile> environmentFiles() {
        return entries("EnvironmentFiles")
                .map(entry -> new EnvironmentFile(
                        entry.get(0).getAsString(), entry.get(1).getAsBoolean()))
                .toList();
    }

    /** Returns the paths of the unit file and its drop-ins. */
    List<String> files() {
        return Stream.concat(Stream.of(text("FragmentPath")), strings("DropInPaths").stream())
                .toList();
    }

    private Optional<JsonElement> find(String key) {
        return Optional.ofNullable(properties.get(key));
    }
}
