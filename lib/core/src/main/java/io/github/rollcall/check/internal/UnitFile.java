package io.github.rollcall.check.internal;

import io.github.rollcall.tool.ExitCode;
import io.github.rollcall.tool.Printable;
import io.github.rollcall.tool.RollcallException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;

/**
 * A service or a timer with its drop-ins, as systemd.syntax(7) and systemd.unit(5) describe it. Pure.
 *
 * @param name the full name, such as {@code elb-presence@nginx.service}
 * @param all the assignments of all sections in their order, with their specifiers
 */
@NullMarked
record UnitFile(String name, List<Setting> all) {
    private static final Pattern SPECIFIER = Pattern.compile("%(.)");
    private static final Pattern HEX_ESCAPE = Pattern.compile("\\\\x(\\p{XDigit}{2})");
    private static final Map<Character, Character> ESCAPES =
            Map.of('n', '\n', 't', '\t', 'r', '\r', 's', ' ', '\\', '\\', '"', '"', '\'', '\'');

    /** {@code systemctl show} prints a path in quotes if it has special characters. */
    private static final Pattern DROP_IN = Pattern.compile("\"((?:\\\\.|[^\"\\\\])*)\"|/.*?\\.conf(?= |$)");

    /** These settings look right in any section, and their absence is not obvious. */
    private static final Pattern OWN_SECTION_ONLY =
            Pattern.compile("Environment(File)?|Exec[A-Z]\\w+|User|Group|OnCalendar");

    /**
     * One assignment. An empty value resets a list.
     *
     * @param section the name between the brackets, or an empty string if the file has no header before the assignment
     * @param line the number of its last line in the file
     */
    record Setting(String file, int line, String section, String key, String value) {
        /** Names the assignment without its value, which may be a secret. */
        String label() {
            return Printable.escape(key) + "= in " + file;
        }
    }

    /** Returns the paths in the property {@code DropInPaths}, in the order in which systemd applies them. */
    static List<String> dropInPaths(String property) {
        return DROP_IN.matcher(property)
                .results()
                .map(path -> path.group(1) == null ? path.group() : unquote(path.group(1)))
                .toList();
    }

    /** Removes the backslashes that only a shell needs, and then translates escapes such as that of a tab. */
    private static String unquote(String text) {
        return text.replaceAll("(\\\\[\\\\btnfr0-7])|\\\\(.)", "$1$2").translateEscapes();
    }

    /** Returns this unit with the assignments of a further file. */
    UnitFile with(String file, String text) {
        List<Setting> settings = new ArrayList<>(all);
        int number = 0;
        String section = "";
        String pending = "";
        // The last empty line ends a continuation at the end of the text.
        for (String raw : (text + "\n\n").lines().map(String::strip).toList()) {
            number++;
            if (raw.startsWith("#") || raw.startsWith(";")) {
                continue;
            }
            String line = pending + raw;
            if (line.replace("\\\\", "").endsWith("\\")) {
                pending = line.substring(0, line.length() - 1) + " ";
                continue;
            }
            pending = "";
            int equals = line.indexOf('=');
            if (line.startsWith("[")) {
                section = line.substring(1).replaceFirst("]$", "");
            } else if (equals > 0) {
                settings.add(new Setting(
                        file,
                        number,
                        section,
                        line.substring(0, equals).strip(),
                        line.substring(equals + 1).strip()));
            }
        }
        return new UnitFile(name, List.copyOf(settings));
    }

    /** Returns the assignments in {@code [Service]}, or in {@code [Timer]} for a timer. */
    List<Setting> settings() {
        return all.stream()
                .filter(setting -> setting.section().equals(ownSection()))
                .toList();
    }

    private String ownSection() {
        return name.endsWith(".timer") ? "Timer" : "Service";
    }

    /** Returns the assignments of a list in {@link #settings} that follow its last reset. */
    List<String> values(String key) {
        List<String> values = new ArrayList<>();
        for (Setting setting : settings()) {
            if (setting.key().equals(key) && setting.value().isEmpty()) {
                values.clear();
            } else if (setting.key().equals(key)) {
                values.add(setting.value());
            }
        }
        return values;
    }

    /** Returns the value of a setting that is not a list, or an empty string if it has its default. */
    String last(String key) {
        return values(key).stream().reduce("", (earlier, later) -> later);
    }

    /** Returns the units that a dependency such as {@code BindsTo=} names, with their specifiers. */
    List<String> dependencies(String key) {
        return all.stream()
                .filter(setting ->
                        setting.section().equals("Unit") && setting.key().equals(key))
                .flatMap(setting -> Stream.of(setting.value().split("\\s+")))
                .filter(unit -> !unit.isEmpty())
                .distinct()
                .toList();
    }

    /** Returns a warning if systemd ignores assignments because of their section. */
    Optional<Finding> ignoredSettings() {
        List<String> ignored = all.stream()
                .filter(this::isIgnored)
                .map(Setting::label)
                .distinct()
                .toList();
        return ignored.isEmpty()
                ? Optional.empty()
                : Optional.of(Finding.warning(
                        "systemd ignores " + String.join(", ", ignored) + ", because the section is missing or wrong",
                        "add a section header such as [" + ownSection()
                                + "] before the setting; each file needs its own"));
    }

    private boolean isIgnored(Setting setting) {
        if (setting.section().equals(ownSection()) || setting.section().startsWith("X-")) {
            return false;
        }
        return !setting.section().matches("Unit|Install")
                || OWN_SECTION_ONLY.matcher(setting.key()).matches();
    }

    /** Splits a value into words, removes their quotes and escapes, and replaces their specifiers. */
    List<String> words(String value) {
        List<String> words = new ArrayList<>();
        StringBuilder word = new StringBuilder();
        boolean isInWord = false;
        char quote = 0;
        int i = 0;
        while (i < value.length()) {
            char c = value.charAt(i++);
            if (quote == 0 && Character.isWhitespace(c)) {
                if (isInWord) {
                    words.add(expand(word.toString()));
                }
                word.setLength(0);
                isInWord = false;
                continue;
            }
            isInWord = true;
            if (c == '\\' && i < value.length()) {
                Character escaped = ESCAPES.get(value.charAt(i));
                if (escaped == null && String.valueOf(value.charAt(i)).matches("[abfvxuU0-7;]")) {
                    throw unsupported("the escape \\" + value.charAt(i));
                }
                word.append(escaped == null ? "\\" + value.charAt(i) : escaped.toString());
                i++;
            } else if (c == quote) {
                quote = 0;
            } else if (quote == 0 && (c == '"' || c == '\'')) {
                quote = c;
            } else {
                word.append(c);
            }
        }
        if (isInWord) {
            words.add(expand(word.toString()));
        }
        return words;
    }

    /** Replaces the specifiers, which systemd does not do for a transient unit. */
    String expand(String text) {
        return SPECIFIER
                .matcher(text)
                .replaceAll(found ->
                        Matcher.quoteReplacement(specifier(found.group(1).charAt(0))));
    }

    private String specifier(char letter) {
        String stem = name.substring(0, name.lastIndexOf('.'));
        int at = stem.indexOf('@');
        String prefix = at < 0 ? stem : stem.substring(0, at);
        String instance = at < 0 ? "" : stem.substring(at + 1);
        return switch (letter) {
            case '%' -> "%";
            case 'n' -> name;
            case 'N' -> stem;
            case 'p' -> prefix;
            case 'P' -> unescape(prefix);
            case 'i' -> instance;
            case 'I' -> unescape(instance);
            case 't' -> "/run";
            case 'S' -> "/var/lib";
            case 'C' -> "/var/cache";
            case 'L' -> "/var/log";
            case 'E' -> "/etc";
            default -> {
                if (Character.isLetterOrDigit(letter)) {
                    throw unsupported("the specifier %" + letter);
                }
                yield "%" + letter;
            }
        };
    }

    private static String unescape(String part) {
        String bytes = HEX_ESCAPE
                .matcher(part.replace('-', '/'))
                .replaceAll(
                        found -> Matcher.quoteReplacement(Character.toString(Integer.parseInt(found.group(1), 16))));
        return new String(bytes.getBytes(StandardCharsets.ISO_8859_1), StandardCharsets.UTF_8);
    }

    /** Returns the error for a unit whose check could differ from the real start, or could have an effect. */
    RollcallException unsupported(String what) {
        return RollcallException.withRemedy(
                ExitCode.CONFIG,
                name + " uses " + what + ", which --check-unit does not support",
                "run only the tool instead, with --check before its other options",
                null);
    }
}
