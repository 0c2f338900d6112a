package io.github.rollcall.tool;

import io.github.rollcall.tool.internal.EditDistance;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.UnmatchedArgumentException;

/**
 * Describes a mistake on the command line. The value of an unknown option may be a secret, and there is no way to tell
 * where that value ends. If there is an unknown option, its name is therefore all that is reported.
 */
@NullMarked
final class UsageErrors {
    /** Matches the options with which the original tools took AWS keys. */
    private static final Pattern KEY_OPTION =
            Pattern.compile("(?i)--?(aws[-_])?(secret[-_]access[-_]key|secret[-_]key|access[-_]key([-_]id)?)");

    private static final Pattern ANY_NAME = Pattern.compile("-[A-Za-z0-9_-]{0,40}");
    private static final Pattern LOWER_CASE_NAME = Pattern.compile("-[a-z_-]{0,40}");

    /** Matches the load balancers that have target groups. Their names resemble --elb, which means a classic one. */
    private static final Pattern TARGET_GROUP =
            Pattern.compile("--((alb|nlb|gw?lb|elbv2|tg)s?([-_]?(name|arn))?|target[-_]?group.*)");

    private UsageErrors() {}

    /** Returns the message for an error of picocli's about these arguments. */
    static String describe(ParameterException error, String... args) {
        CommandSpec command = error.getCommandLine().getCommandSpec();
        // The first argument cannot be the value of an option. If it is no command, the options after it are unknown
        // too.
        if (error instanceof UnmatchedArgumentException unmatched
                && command.parent() == null
                && !command.subcommands().isEmpty()
                && !args[0].startsWith("-")
                && unmatched.getUnmatched().stream().limit(1).anyMatch(args[0]::equals)) {
            return new ParserMessages(command, args).describe(error);
        }
        Arguments arguments = Arguments.ofCommand(command);
        return arguments
                .firstUnknownOption(args)
                .map(word -> unknownOption(word, arguments.visibleNames(), command))
                .orElseGet(() -> withoutValues(new ParserMessages(command, args).describe(error), args));
    }

    private static String unknownOption(String word, List<String> known, CommandSpec command) {
        Matcher key = KEY_OPTION.matcher(word);
        if (key.lookingAt()) {
            return "'" + key.group() + "' is not supported, because every user of a host can read a command line;"
                    + " set AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY (or AWS_ACCESS_KEY and AWS_SECRET_KEY), or use"
                    + " an instance role";
        }
        if (Arguments.name(word).matches("--?password") && known.contains("--user")) {
            return "'" + Arguments.name(word) + "' is not supported, because every user of a host can read a command"
                    + " line; set ETCDCTL_PASSWORD";
        }
        String typed = prefix(ANY_NAME, word);
        Optional<String> similar = suggestion(typed, known, command);
        String shown = similar.isPresent() ? typed : safeName(word);
        String omission = shown.equals(Arguments.name(word)) ? "" : "...";
        return "Unknown option: '" + shown + omission + "'"
                + similar.map(name -> "; did you mean " + name + "?").orElse("");
    }

    /** Returns the part of an unknown option that is not a value attached to it, as in {@code -pSECRET}. */
    private static String safeName(String word) {
        String name = prefix(LOWER_CASE_NAME, word);
        boolean isLongOption = name.lastIndexOf('-') > 0 || word.startsWith(name + "=");
        return isLongOption ? name : Printable.escape(word.substring(0, 2));
    }

    private static String prefix(Pattern pattern, String word) {
        Matcher matcher = pattern.matcher(word);
        return matcher.lookingAt() ? matcher.group() : "-";
    }

    /** Returns what was probably meant. The meaning of a name counts more than its spelling. */
    private static Optional<String> suggestion(String typed, List<String> known, CommandSpec command) {
        String name = "--" + typed.replaceFirst("^-+", "").toLowerCase(Locale.ROOT);
        if (TARGET_GROUP.matcher(name).matches() && known.contains("--target-group")) {
            return Optional.of("--target-group");
        }
        return plainWord(name, command).map(word -> word + ", without hyphens").or(() -> similar(name, known));
    }

    /** Finds the long option that differs by a typing error, or whose name starts with what was typed. */
    private static Optional<String> similar(String name, List<String> known) {
        // Two changes would turn a name of three letters into an unrelated one.
        int mostTypos = name.length() <= "--abc".length() ? 1 : 2;
        return known.stream()
                .filter(option -> option.startsWith("--") && name.length() >= 5)
                .filter(option -> option.startsWith(name) || EditDistance.between(name, option) <= mostTypos)
                .min(Comparator.comparingInt(option -> EditDistance.between(name, option)));
    }

    /** Finds a subcommand or a fixed word of a positional parameter, such as {@code alb}, that was typed as an option. */
    private static Optional<String> plainWord(String name, CommandSpec command) {
        Stream<String> choices = command.positionalParameters().stream()
                .flatMap(parameter -> Stream.of(parameter.paramLabel().split("\\|", -1)));
        return Stream.concat(command.root().subcommands().keySet().stream(), choices)
                .filter(word -> name.equals("--" + word))
                .findFirst();
    }

    /** Hides the values of options that a message quotes, because they may be secrets. */
    private static String withoutValues(String message, String... args) {
        String safe = message;
        for (String word : args) {
            if (word.startsWith("-") && word.contains("=")) {
                safe = safe.replace("'" + word + "'", "'" + Arguments.name(word) + "=...'");
            }
        }
        return safe;
    }
}
