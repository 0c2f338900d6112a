package io.github.rollcall.clustercron.internal.run;

import io.github.rollcall.tool.internal.SearchPath;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.NullMarked;

/**
 * A command as one line of text, which may have been copied from a crontab. systemd splits such a line into words and interprets
 * nothing but quotes and backslashes. A character such as {@code ;} can therefore be meant for a shell, or be an argument that has
 * always worked, as in {@code cut -d ; -f 1}. This class tells the two apart.
 *
 * <p>These rules are frozen, because released jobs depend on them. Do not add or change a rule. Shell syntax outside quotes is
 * deprecated, and the remedy for a line that is misread is {@code sh -c}.
 */
@NullMarked
final class ShellLine {
    private static final Pattern QUOTED = Pattern.compile("(?s)\\\\.|'[^']*+'|\"(?:\\\\.|[^\"\\\\])*+\"");

    /** Separates two commands. */
    private static final Pattern SEPARATOR = Pattern.compile("&&|\\|\\||\\|&?|;|(?<![<>])&(?!>)");

    private static final Pattern REDIRECTION = Pattern.compile("(&>>?|>>?|<)\\s*+([^\\s;|<>]++)(?!>)");
    private static final Pattern SUBSTITUTION = Pattern.compile("\\$\\([^)]*\\)|`[^`]+`");
    private static final Pattern ASSIGNMENT = Pattern.compile("[A-Za-z_]\\w*=.*");
    private static final Pattern LEADING_ASSIGNMENTS = Pattern.compile("(?:\\s*+[A-Za-z_]\\w*+=[^\\s;&|<>]*+)++");
    private static final Pattern USUAL_VARIABLE = Pattern.compile("(?<!\\S)(?:[A-Z_][A-Z0-9_]*+|[a-z]++_proxy)=");

    /** Matches the first part of an argument such as {@code Server=db;User=app}. */
    private static final Pattern PROPERTY_BEFORE = Pattern.compile("[=:]\\S*+$");

    /** After this text, an operator can be the value of an option ({@code -d ;}) or the end of a value ({@code env DSN=a;}). */
    private static final Pattern OPEN_VALUE_BEFORE =
            Pattern.compile("\\s(?:-\\w|-[^\\s=]++(?:=|\\s++)|[A-Za-z_]\\w*+=\\S*+)$");

    /** A shell would interpret this text, but it can also be an argument. */
    private static final Pattern DOUBTFUL =
            Pattern.compile("&&|[;|<>]|(?<!\\S)[&#](?!\\S)|(?<!\\S)~/|\\$\\{?[A-Za-z_]\\w*}?");

    /** URLs and regular expressions often contain {@code ?} and {@code [}, so these count only in a path. */
    private static final Pattern WILDCARD = Pattern.compile("(?<!\\S)(?:[^\\s*]*+\\*|/[^\\s?\\[]*+[?\\[])\\S*+");

    private static final Pattern OPTION_BEFORE = Pattern.compile("\\s-\\S++\\s*+\\S*+$|\\s-$");
    private static final Pattern END_OF_EXEC = Pattern.compile("(\\s-(?:exec|ok)(?:dir)?\\s[^;]*\\s);(?!\\S)");

    private static final Pattern URL_QUERY = Pattern.compile("://[^\\s;|<>?]*+\\?[^\\s;|<>]*+");
    private static final Pattern QUOTED_SUBSTITUTION = Pattern.compile("(?s)\".*?(?<!\\\\)(\\$\\(|`).*");
    private static final Pattern SCRIPT_OPTION_BEFORE = Pattern.compile("\\s-[a-z]*c\\s++$");

    /** These words precede a command. */
    private static final Set<String> KEYWORDS =
            Set.of("!", "{", "if", "then", "elif", "else", "while", "until", "do", "exec", "time");

    private static final Set<String> BUILT_IN = Set.of(
            ".",
            ":",
            "}",
            "alias",
            "break",
            "case",
            "cd",
            "command",
            "continue",
            "done",
            "esac",
            "eval",
            "exit",
            "export",
            "fi",
            "for",
            "read",
            "set",
            "source",
            "trap",
            "type",
            "ulimit",
            "umask",
            "unset",
            "wait");

    private final String text;
    private final SearchPath path;

    /** The text, in which each character that is certainly an argument is replaced by an underscore. */
    private final String bare;

    /** The text, with a backslash before each unquoted operator that is an argument. systemd removes those of the user. */
    private final String escaped;

    ShellLine(String text, SearchPath path) {
        this.text = text;
        this.path = path;
        String unquoted = QUOTED.matcher(text)
                .replaceAll(quoted -> "_".repeat(quoted.group().length()));
        String withUrls = URL_QUERY
                .matcher(unquoted)
                .replaceAll(query -> Matcher.quoteReplacement(query.group().replaceAll("(?<!&)&(?=\\w)", "_")));
        this.bare = END_OF_EXEC.matcher(withUrls).replaceAll("$1_");
        StringBuilder line = new StringBuilder();
        for (int i = 0; i < text.length(); i++) {
            line.append(bare.charAt(i) == unquoted.charAt(i) ? "" : "\\").append(text.charAt(i));
        }
        this.escaped = line.toString();
    }

    /** Returns the first piece of text that only a shell can interpret. */
    Optional<String> syntax() {
        return syntax(separator -> cannotBeForwarded(separator) || isIgnoredByScript(separator));
    }

    /** Returns the line's program if it is a script, and a shell runs the line only because of the text of that script. */
    Optional<String> decidingScript() {
        return syntax(this::cannotBeForwarded).isPresent() ? Optional.empty() : syntax().map(any -> unquotedProgram());
    }

    private Optional<String> syntax(Predicate<MatchResult> staysOnThisHost) {
        return SEPARATOR
                .matcher(bare)
                .results()
                .filter(separator -> separatesCommands(separator, staysOnThisHost))
                .map(MatchResult::group)
                .findFirst()
                .or(() -> REDIRECTION
                        .matcher(bare)
                        .results()
                        .filter(this::redirects)
                        .map(match -> match.group(1))
                        .findFirst())
                .or(() -> SUBSTITUTION
                        .matcher(bare)
                        .results()
                        .map(match -> match.group().startsWith("`") ? "`" : "$(")
                        .findFirst())
                .or(() -> Optional.of("=").filter(any -> startsWithAssignment()));
    }

    /** Returns the first piece of text that a shell would interpret, but that can also be an argument. */
    Optional<String> doubtfulSyntax() {
        return DOUBTFUL.matcher(bare)
                .results()
                .map(MatchResult::group)
                .findFirst()
                .or(this::quotedSubstitution);
    }

    /** Returns the first word that a shell would replace with the names of files. */
    Optional<String> wildcard() {
        return WILDCARD.matcher(bare)
                .results()
                .map(word -> text.substring(word.start(), word.end()))
                .findFirst();
    }

    /** Returns the files that the shell must open, as far as they are known before the line runs. */
    List<Redirection> redirections() {
        List<Redirection> found = new ArrayList<>();
        for (MatchResult match : REDIRECTION.matcher(bare).results().toList()) {
            Redirection.of(match.group(1), text.substring(match.start(2), match.end(2)))
                    // An earlier command that names the path may create it.
                    .filter(redirection -> !followsMentionOf(redirection.required(), match.start()))
                    .ifPresent(found::add);
        }
        return found;
    }

    private boolean followsMentionOf(String path, int position) {
        return SEPARATOR.matcher(bare).region(0, position).results().anyMatch(separator -> text.substring(
                        0, separator.start())
                .contains(path));
    }

    /** Finds {@code "$(...)"}, which cron would expand, unless it is the script of {@code sh -c}. */
    private Optional<String> quotedSubstitution() {
        return QUOTED.matcher(text)
                .results()
                .filter(quoted -> !SCRIPT_OPTION_BEFORE
                        .matcher(bare)
                        .region(0, quoted.start())
                        .find())
                .flatMap(quoted ->
                        QUOTED_SUBSTITUTION.matcher(quoted.group()).results().filter(match -> match.start() == 0))
                .map(match -> match.group(1))
                .findFirst();
    }

    /** Returns the command that lets a shell run this line. */
    List<String> inShell() {
        // The job must stay in the foreground, or its result would be unknown.
        String line = bare.matches("(?s).*[^&]&")
                ? escaped.substring(0, escaped.length() - 1).strip()
                : escaped;
        // A single command replaces the shell, so that its own exit code counts after a signal.
        boolean isSingle = commands().size() == 1
                && programs().size() == 1
                && text.startsWith(programs().get(0) + " ");
        // A POSIX shell would start the command in the background at '&>', and then report success.
        String shell = bare.contains("&>") || bare.contains("|&") ? "/bin/bash" : "/bin/sh";
        return List.of(shell, "-c", isSingle ? "exec " + line : line);
    }

    /** Returns the words of each command of the line. Quotes are kept, and assignments and keywords are dropped. */
    List<List<String>> commands() {
        List<List<String>> commands = new ArrayList<>();
        int start = 0;
        for (MatchResult separator : SEPARATOR.matcher(bare).results().toList()) {
            commands.add(words(start, separator.start()));
            start = separator.end();
        }
        commands.add(words(start, bare.length()));
        commands.removeIf(List::isEmpty);
        return commands;
    }

    /** Returns the programs that the line starts, as far as their names do not depend on an earlier command. */
    List<String> programs() {
        boolean mayChangePath = bare.matches("(?s)(.*[\\s;&|(])?(PATH=|\\.\\s|source\\s|case\\s).*");
        return commands().stream()
                .map(words -> words.get(0))
                .filter(name -> name.matches("/[\\w./+-]+") || (!mayChangePath && name.matches("\\w[\\w.+-]*")))
                .filter(name -> !BUILT_IN.contains(name))
                .distinct()
                .toList();
    }

    private List<String> words(int from, int to) {
        return Pattern.compile("[^\\s(]\\S*")
                .matcher(bare)
                .region(from, to)
                .results()
                .map(word -> text.substring(word.start(), word.end()))
                .dropWhile(word ->
                        KEYWORDS.contains(word) || ASSIGNMENT.matcher(word).matches())
                .toList();
    }

    private boolean startsWithAssignment() {
        String first = bare.split("\\s", 2)[0];
        return ASSIGNMENT.matcher(first).matches() && !path.hasProgram(first);
    }

    private boolean separatesCommands(MatchResult separator, Predicate<MatchResult> staysOnThisHost) {
        String operator = separator.group();
        String next = wordAt(separator.end());
        if (next.isEmpty() || next.startsWith("-")) {
            return false;
        }
        boolean isCommand =
                startsCommand(next) || (precedesCommandWithVariables(separator) && staysOnThisHost.test(separator));
        boolean isValue = followsOption(separator.start());
        if (!isSpace(separator.start() - 1) && !isSpace(separator.end())) {
            // Within a word, these characters are usual in URLs and regular expressions.
            return isCommand && (operator.equals("&&") || (!isValue && !operator.equals("&")));
        }
        // A misspelled or missing program must fail the job instead of becoming an argument.
        return isCommand || operator.length() == 2 || (!isValue && (operator.equals("|") || isPath(next)));
    }

    /** Returns true if the separator is followed by {@code NAME=VALUE COMMAND}. */
    private boolean precedesCommandWithVariables(MatchResult separator) {
        Matcher assignments = LEADING_ASSIGNMENTS.matcher(bare).region(separator.end(), bare.length());
        boolean followsProperty =
                PROPERTY_BEFORE.matcher(bare).region(0, separator.start()).find();
        boolean isInWord = !isSpace(separator.end());
        boolean mayEndValue =
                OPEN_VALUE_BEFORE.matcher(bare).region(0, separator.start()).find();
        if (mayEndValue || (followsProperty && isInWord) || !assignments.lookingAt()) {
            return false;
        }
        String name = wordAt(assignments.end());
        boolean mayBeArgument = followsProperty || isInWord || followsOption(separator.start());
        if (isPath(name)) {
            return !mayBeArgument || path.hasProgram(name);
        }
        // In "report db;user=app export", the last word is a subcommand, although a shell also knows it.
        if (mayBeArgument && !USUAL_VARIABLE.matcher(assignments.group()).find()) {
            return false;
        }
        // With another PATH, only the shell can find the program.
        boolean setsPath = assignments.group().matches("(?s)(.*\\s)?PATH=.*");
        return !name.isEmpty() && (setsPath || startsCommand(name));
    }

    /** Returns true if the line's program is known not to pass this separator to another shell. */
    private boolean cannotBeForwarded(MatchResult separator) {
        String program = program();
        // Without a shell, neither "dump;" nor a built-in command can be started.
        return separator.start() < program.length()
                || (BUILT_IN.contains(program) && !path.hasProgram(program))
                || ArgumentUse.isStandardProgram(unquotedProgram(), path);
    }

    /** Returns true if the line's program is a script that does not read the command after this separator. */
    private boolean isIgnoredByScript(MatchResult separator) {
        boolean fitsTwoArguments = !isSpace(separator.end())
                && bare.substring(0, separator.start()).matches("\\S++\\s++\\S*+");
        return ArgumentUse.isSimpleScript(unquotedProgram(), fitsTwoArguments, path);
    }

    private String program() {
        return text.substring(0, bare.split("\\s", 2)[0].length());
    }

    private String unquotedProgram() {
        return program().replaceAll("['\"]", "");
    }

    private static boolean isPath(String word) {
        return word.matches("[.~]?/.*");
    }

    private boolean startsCommand(String word) {
        return BUILT_IN.contains(word) || KEYWORDS.contains(word) || word.startsWith("(") || path.hasProgram(word);
    }

    private String wordAt(int position) {
        return text.substring(position).strip().split("[\\s;&|<>]", 2)[0];
    }

    private boolean redirects(MatchResult redirection) {
        String target = redirection.group(2);
        if (target.matches("(/|&[0-9-]).*")) {
            return true;
        }
        String before = bare.substring(0, redirection.start());
        boolean startsWord = before.matches("(?s).*\\s[0-9]?");
        boolean isFile = target.matches("[$~_].*|.*[./][A-Za-z].*");
        return startsWord && (isFile || (!followsOption(redirection.start()) && !target.matches("[=0-9-].*")));
    }

    /** Returns true if a position is in an option, or in the word after an option. */
    private boolean followsOption(int position) {
        return OPTION_BEFORE.matcher(bare).region(0, position).find();
    }

    private boolean isSpace(int position) {
        return position < 0 || position >= bare.length() || Character.isWhitespace(bare.charAt(position));
    }
}
