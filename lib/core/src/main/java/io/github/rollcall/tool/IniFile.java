package io.github.rollcall.tool;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * An ini file in the syntax of Python's {@code configparser}, which the AWS CLI, boto and the original clustercron use.
 * Instances are immutable.
 *
 * <p>A setting is {@code name = value} or {@code name: value}, and its name is case-insensitive. A line that is indented
 * more deeply than the setting before it continues that setting. If a setting is repeated, the last one applies.
 * Error messages name the file and the line. They never quote the line, because it may contain a secret.
 */
@NullMarked
public final class IniFile {
    /** The name of the section whose settings apply to all other sections. */
    public static final String DEFAULTS = "DEFAULT";

    private final List<Section> sections;

    private IniFile(List<Section> sections) {
        this.sections = List.copyOf(sections);
    }

    /**
     * One section of a file.
     *
     * @param name the text between the brackets, in its original case
     * @param settings the settings by their lower-case names, in the order of the file
     */
    public record Section(String name, Map<String, Setting> settings) {}

    /**
     * One setting.
     *
     * @param file the name of the file, for messages
     * @param line the number of the line, starting at 1
     * @param name the name in lower case
     * @param lines the text after the delimiter, followed by the continuation lines, each without surrounding spaces
     */
    public record Setting(String file, int line, String name, List<String> lines) {
        /**
         * Returns the value without enclosing quotes and without a comment after it. Such a comment starts with
         * {@code #} or {@code ;} after a space or after the closing quote.
         *
         * @throws RollcallException as {@link #raw()} does, and if a quote is not closed
         */
        public String value() {
            String raw = raw();
            if (raw.startsWith("\"") || raw.startsWith("'")) {
                int end = raw.indexOf(raw.charAt(0), 1);
                if (end < 0 || !isBlankOrComment(raw.substring(end + 1).strip())) {
                    throw invalid("has a quote that does not enclose the whole value");
                }
                return decoded(raw.substring(1, end));
            }
            for (int i = 1; i < raw.length(); i++) {
                if (isCommentSign(raw.charAt(i)) && Character.isWhitespace(raw.charAt(i - 1))) {
                    return decoded(raw.substring(0, i).strip());
                }
            }
            return decoded(raw);
        }

        /**
         * Returns the value as written, including quotes and comments.
         *
         * @throws RollcallException with {@link ExitCode#DATA} if the value spans several lines
         */
        public String raw() {
            List<String> filled = lines.stream().filter(text -> !text.isEmpty()).toList();
            if (filled.size() > 1) {
                throw RollcallException.withRemedy(
                        ExitCode.DATA,
                        location() + " continues on the next line, because that line is indented",
                        "remove the indentation",
                        null);
            }
            return filled.isEmpty() ? "" : filled.get(0);
        }

        /** Returns the file, line and name for a message, such as {@code /etc/a.ini, line 3: region}. */
        public String location() {
            return file + ", line " + line + ": " + name;
        }

        /** Returns only the location, because the value may be a secret. */
        @Override
        public String toString() {
            return location();
        }

        private String decoded(String value) {
            if (!TextFiles.isDecoded(value)) {
                throw invalid("is not valid UTF-8; save the file as UTF-8");
            }
            return value;
        }

        private RollcallException invalid(String problem) {
            return new RollcallException(ExitCode.DATA, location() + " " + problem);
        }
    }

    /**
     * Reads a file with {@link TextFiles#read(Path)} and parses it.
     *
     * @throws IOException if the file does not exist or cannot be read
     * @throws RollcallException with {@link ExitCode#DATA} if the file is too large or is not an ini file
     */
    public static IniFile read(Path file) throws IOException {
        return parse(file.toString(), TextFiles.read(file));
    }

    /**
     * Parses text in which every setting must follow a section header.
     *
     * @param file the name of the file, for messages
     * @throws RollcallException with {@link ExitCode#DATA} if the text is not an ini file
     */
    public static IniFile parse(String file, String text) {
        return new Parser(file).parse(text);
    }

    /**
     * Parses text in which the first section header may be missing.
     *
     * @param file the name of the file, for messages
     * @param firstSection the section of the settings that precede the first header
     * @throws RollcallException with {@link ExitCode#DATA} if the text is not an ini file
     */
    public static IniFile parse(String file, String text, String firstSection) {
        Parser parser = new Parser(file);
        parser.startSection(firstSection);
        return parser.parse(text);
    }

    /** Returns the sections in the order of the file. A name may occur more than once. */
    public List<Section> sections() {
        return sections;
    }

    /** Finds a setting in a section, or else in {@code [DEFAULT]}. Both names are case-insensitive. */
    public Optional<Setting> get(String section, String name) {
        String key = name.toLowerCase(Locale.ROOT);
        return last(section, key).or(() -> last(DEFAULTS, key));
    }

    private Optional<Setting> last(String section, String key) {
        Setting found = null;
        for (Section candidate : sections) {
            if (candidate.name().equalsIgnoreCase(section)) {
                found = candidate.settings().getOrDefault(key, found);
            }
        }
        return Optional.ofNullable(found);
    }

    private static boolean isBlankOrComment(String stripped) {
        return stripped.isEmpty() || isCommentSign(stripped.charAt(0));
    }

    private static boolean isCommentSign(char c) {
        return c == '#' || c == ';';
    }

    /** Reads each line once, so the time is linear in the size of the file. */
    private static final class Parser {
        private final String file;
        private final List<Section> sections = new ArrayList<>();
        private @Nullable Map<String, Setting> settings;
        /** The lines of the setting that an indented line would continue. */
        private @Nullable List<String> continued;

        private int continuedIndent;
        private int number;

        Parser(String file) {
            this.file = file;
        }

        IniFile parse(String text) {
            // Text copied from a web page often has no-break spaces.
            text.replace('\u00A0', ' ').lines().forEachOrdered(this::line);
            return new IniFile(sections);
        }

        void startSection(String name) {
            Map<String, Setting> empty = new LinkedHashMap<>();
            sections.add(new Section(name, Collections.unmodifiableMap(empty)));
            settings = empty;
            continued = null;
        }

        private void line(String line) {
            number++;
            String text = line.strip();
            if (isBlankOrComment(text)) {
                return;
            }
            int indent = line.length() - line.stripLeading().length();
            if (continued != null && indent > continuedIndent) {
                continued.add(text);
            } else if (text.startsWith("[")) {
                header(text);
            } else {
                setting(text);
                continuedIndent = indent;
            }
        }

        private void header(String text) {
            int end = text.indexOf(']');
            String name = end < 0 ? "" : text.substring(1, end).strip();
            if (name.isEmpty()) {
                throw malformed("expected a section header such as [name]");
            }
            startSection(name);
        }

        private void setting(String text) {
            int delimiter = 0;
            while (delimiter < text.length() && text.charAt(delimiter) != '=' && text.charAt(delimiter) != ':') {
                delimiter++;
            }
            if (delimiter == 0 || delimiter == text.length()) {
                throw malformed("expected [section] or name = value");
            }
            if (settings == null) {
                throw malformed("expected a [section] header before the first setting");
            }
            String name = text.substring(0, delimiter).strip().toLowerCase(Locale.ROOT);
            List<String> lines = new ArrayList<>(1);
            lines.add(text.substring(delimiter + 1).strip());
            settings.put(name, new Setting(file, number, name, Collections.unmodifiableList(lines)));
            continued = lines;
        }

        private RollcallException malformed(String expectation) {
            return new RollcallException(
                    ExitCode.DATA, file + " is not a valid ini file: line " + number + ": " + expectation);
        }
    }
}
