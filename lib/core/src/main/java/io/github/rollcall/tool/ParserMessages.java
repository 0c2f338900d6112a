package io.github.rollcall.tool;

import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.jspecify.annotations.NullMarked;
import picocli.CommandLine.MaxValuesExceededException;
import picocli.CommandLine.MissingParameterException;
import picocli.CommandLine.Model.ArgSpec;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.MutuallyExclusiveArgsException;
import picocli.CommandLine.OverwrittenOptionException;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.UnmatchedArgumentException;

/** Describes picocli's errors in the terms of the command line, without indexes and Java types. */
@NullMarked
final class ParserMessages {
    private static final Pattern OPTION_NAME = Pattern.compile("--[a-z][a-z0-9-]*");
    private static final Set<Class<?>> WHOLE_NUMBERS = Set.of(int.class, Integer.class, long.class, Long.class);
    private static final Set<Class<?>> FRACTIONS = Set.of(double.class, Double.class, float.class, Float.class);

    private final CommandSpec command;
    private final List<String> args;

    ParserMessages(CommandSpec command, String... args) {
        this.command = command;
        this.args = List.of(args);
    }

    /** Returns the message for an error that is not caused by an unknown option. */
    String describe(ParameterException error) {
        String original = String.valueOf(error.getMessage()).replaceFirst("^Error: ", "");
        if (error.getCause() instanceof RollcallException rejection) {
            // The setter of an option has rejected its value.
            return String.valueOf(rejection.getMessage());
        } else if (error instanceof UnmatchedArgumentException unmatched
                && !unmatched.getUnmatched().isEmpty()) {
            return unexpected(unmatched);
        } else if (error instanceof MissingParameterException missing
                && !missing.getMissing().isEmpty()) {
            return missing(missing.getMissing());
        } else if (error instanceof OverwrittenOptionException repeated) {
            return name(repeated.getOverwritten()) + " can be given only once";
        } else if (error instanceof MutuallyExclusiveArgsException || error instanceof MaxValuesExceededException) {
            return conflict(original);
        } else if (error.getArgSpec() != null && error.getValue() != null) {
            return invalid(error.getArgSpec(), error.getValue(), original);
        }
        return original;
    }

    private String unexpected(UnmatchedArgumentException error) {
        String word = error.getUnmatched().get(0);
        List<String> commands = List.copyOf(command.root().subcommands().keySet());
        // A mistyped subcommand is parsed as an argument of the default subcommand, which is the first one.
        boolean mayBeCommand = !commands.isEmpty()
                && (command.parent() == null || command.name().equals(commands.get(0)));
        if (!mayBeCommand || commands.contains(word)) {
            boolean isOption = command.findOption("--" + word) != null;
            return "unexpected argument " + Printable.quote(word) + (isOption ? " (did you mean --" + word + "?)" : "");
        }
        List<String> close = commandWithTypedOptions().map(List::of).orElseGet(error::getSuggestions);
        return "unknown command " + Printable.quote(word) + ": expected one of " + String.join(", ", commands)
                + (close.isEmpty() ? "" : "; did you mean " + String.join(" or ", close) + "?");
    }

    /** Returns the subcommand that accepts the options of the command line, if no other subcommand does. */
    private Optional<String> commandWithTypedOptions() {
        List<String> typed = args.stream()
                .takeWhile(word -> !word.equals("--"))
                .map(Arguments::name)
                .filter(word -> word.startsWith("--"))
                .toList();
        List<String> found = command.root().subcommands().entrySet().stream()
                .filter(entry ->
                        entry.getValue().getCommandSpec().optionsMap().keySet().containsAll(typed))
                .map(Map.Entry::getKey)
                .toList();
        return typed.isEmpty() || found.size() != 1 ? Optional.empty() : Optional.of(found.getFirst());
    }

    private String missing(List<ArgSpec> missing) {
        ArgSpec first = missing.get(0);
        if (first instanceof OptionSpec option && (!option.required() || isTyped(option))) {
            return name(option) + " needs a value: expected " + option.paramLabel();
        }
        return "missing " + missing.stream().map(this::name).collect(Collectors.joining(" and "));
    }

    /** picocli names the options of a group only in its message. */
    private String conflict(String original) {
        List<String> named = OPTION_NAME
                .matcher(original)
                .results()
                .map(MatchResult::group)
                .filter(this::isTyped)
                .distinct()
                .toList();
        return switch (named.size()) {
            case 0 -> original;
            case 1 -> named.get(0) + " can be given only once";
            default -> String.join(" and ", named) + " cannot be used together";
        };
    }

    private String invalid(ArgSpec argument, String value, String original) {
        Class<?> type = argument.auxiliaryTypes()[0];
        String subject = argument.isOption()
                ? name(argument) + " is " + Printable.quote(value)
                : "unexpected argument " + Printable.quote(value);
        if (type.isEnum()) {
            return subject + ": expected one of "
                    + Arrays.stream(type.getEnumConstants())
                            .map(constant -> constant.toString().toLowerCase(Locale.ROOT))
                            .collect(Collectors.joining(", "));
        } else if (WHOLE_NUMBERS.contains(type)) {
            return subject + (value.matches("-?\\d+") ? ": the number is out of range" : ": expected a whole number");
        } else if (FRACTIONS.contains(type)) {
            return subject + ": expected a number";
        } else if (argument.typeInfo().isBoolean()) {
            return subject + ": expected no value, true or false";
        }
        // A converter has explained the mistake. picocli puts its own introduction before that explanation.
        return name(argument) + ": " + original.replaceFirst("^Invalid value for .*?: ", "");
    }

    /** Returns an option's name as it was typed, or the label of a positional parameter. */
    private String name(ArgSpec argument) {
        return argument instanceof OptionSpec option
                ? Arrays.stream(option.names())
                        .filter(this::isTyped)
                        .findFirst()
                        .orElseGet(option::longestName)
                : argument.paramLabel();
    }

    private boolean isTyped(OptionSpec option) {
        return Arrays.stream(option.names()).anyMatch(this::isTyped);
    }

    private boolean isTyped(String name) {
        return args.stream().map(Arguments::name).anyMatch(name::equals);
    }
}
