package io.github.rollcall.tool;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.NullMarked;
import picocli.CommandLine;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;

/**
 * Tells options, their values and a command to run apart, before and after picocli parses a command line. The arguments
 * of a command to run are never changed or inspected.
 */
@NullMarked
final class Arguments {
    private final Map<String, OptionSpec> options = new HashMap<>();

    /** The number of positional parameters before the command to run, or empty if the tool runs no command. */
    private final Optional<Integer> commandIndex;

    private Arguments(CommandSpec command) {
        commandIndex = commandIndex(command);
        add(command);
    }

    /** Uses the options of a tool and of all its subcommands. */
    static Arguments ofTool(CommandSpec root) {
        Arguments arguments = new Arguments(root);
        root.subcommands().values().forEach(subcommand -> arguments.add(subcommand.getCommandSpec()));
        return arguments;
    }

    /** Uses the options that are valid for one command. */
    static Arguments ofCommand(CommandSpec command) {
        Arguments arguments = new Arguments(command);
        for (CommandSpec parent = command.parent(); parent != null; parent = parent.parent()) {
            arguments.add(parent);
        }
        return arguments;
    }

    static Optional<Integer> commandIndex(CommandSpec command) {
        return command.positionalParameters().stream()
                .filter(parameter -> parameter.paramLabel().endsWith(Tool.COMMAND))
                .map(parameter -> parameter.index().min())
                .findFirst();
    }

    /** Removes the carriage return that a file with Windows line endings leaves at the end of a value. */
    static String withoutCarriageReturn(String text) {
        return text.endsWith("\r") ? text.substring(0, text.length() - 1) : text;
    }

    /** Gives Go-style flags such as {@code -prefix} their second dash, and removes trailing carriage returns. */
    String[] normalize(String... args) {
        List<String> words = new ArrayList<>();
        int positionals = 0;
        boolean acceptsOptions = true;
        int i = 0;
        while (i < args.length) {
            String word = withoutCarriageReturn(args[i]);
            if (args[i].equals("\r") && i == args.length - 1) {
                // The line ended with a space and a carriage return.
                return words.toArray(String[]::new);
            } else if (acceptsOptions && word.equals("--")) {
                acceptsOptions = false;
                words.add(word);
            } else if (acceptsOptions && looksLikeOption(word)) {
                String option = !isKnown(word) && options.containsKey("-" + name(word)) ? "-" + word : word;
                words.add(option);
                if (takesNextWord(option) && i + 1 < args.length) {
                    words.add(withoutCarriageReturn(args[++i]));
                }
            } else if (commandIndex.isPresent() && positionals >= commandIndex.get()) {
                break;
            } else {
                positionals++;
                acceptsOptions &= commandIndex.isEmpty();
                words.add(word);
            }
            i++;
        }
        words.addAll(List.of(args).subList(i, args.length));
        return words.toArray(String[]::new);
    }

    /** Removes repeated flags from a command line in which each option follows its own command or subcommand. */
    static String[] withoutRepeatedFlags(CommandSpec command, String... args) {
        Arguments own = ofCommand(command);
        RepeatedFlags repeated = new RepeatedFlags(own.options);
        List<String> words = new ArrayList<>();
        int i = 0;
        while (i < args.length && !args[i].equals("--")) {
            String word = args[i++];
            if (looksLikeOption(word)) {
                repeated.remove(word, own.clusterEnd(word)).ifPresent(words::add);
                if (own.takesNextWord(word) && i < args.length) {
                    words.add(args[i++]);
                }
                continue;
            }
            words.add(word);
            Optional<CommandSpec> next = subcommand(command, word);
            if (next.isPresent()) {
                words.addAll(List.of(withoutRepeatedFlags(next.get(), Arrays.copyOfRange(args, i, args.length))));
                return words.toArray(String[]::new);
            }
            if (own.commandIndex.isPresent()) {
                break;
            }
        }
        words.addAll(List.of(args).subList(i, args.length));
        return words.toArray(String[]::new);
    }

    /** Also searches each parent that accepts several subcommands in one command line. */
    private static Optional<CommandSpec> subcommand(CommandSpec command, String word) {
        for (CommandSpec parent = command; parent != null; parent = parent.parent()) {
            CommandLine found = parent.subcommands().get(word);
            if (found != null && (parent.equals(command) || parent.subcommandsRepeatable())) {
                return Optional.of(found.getCommandSpec());
            }
        }
        return Optional.empty();
    }

    /** Returns the first argument that looks like an option but is none, including any value that is attached to it. */
    Optional<String> firstUnknownOption(String... args) {
        int i = 0;
        while (i < args.length && !args[i].equals("--")) {
            if (!looksLikeOption(args[i])) {
                if (commandIndex.isPresent()) {
                    break;
                }
            } else if (!isKnown(args[i])) {
                return Optional.of(args[i]);
            }
            i += takesNextWord(args[i]) ? 2 : 1;
        }
        return Optional.empty();
    }

    /** Returns the names of the options that the help lists. */
    List<String> visibleNames() {
        return options.entrySet().stream()
                .filter(option -> !option.getValue().hidden())
                .map(Map.Entry::getKey)
                .sorted()
                .toList();
    }

    /** Returns an option without {@code =VALUE}. */
    static String name(String word) {
        int equals = word.indexOf('=');
        return equals < 0 ? word : word.substring(0, equals);
    }

    private void add(CommandSpec command) {
        command.optionsMap().forEach(options::putIfAbsent);
        command.negatedOptionsMap().forEach(options::putIfAbsent);
    }

    private static boolean looksLikeOption(String word) {
        return word.length() > 1 && word.startsWith("-") && !word.matches("-\\d+(\\.\\d+)?");
    }

    private boolean isKnown(String word) {
        return options.containsKey(name(word)) || clusterEnd(word) > 0;
    }

    private boolean takesNextWord(String word) {
        OptionSpec option = options.get(word);
        if (option == null && clusterEnd(word) == word.length()) {
            option = options.get("-" + word.charAt(word.length() - 1));
        }
        return option != null && option.arity().min() > 0;
    }

    /** Returns where a cluster of short options such as {@code -vso} ends and its value starts, or -1 for no cluster. */
    private int clusterEnd(String word) {
        if (!looksLikeOption(word)) {
            return -1;
        }
        for (int i = 1; i < word.length(); i++) {
            OptionSpec option = options.get("-" + word.charAt(i));
            if (option == null) {
                return -1;
            }
            if (option.arity().max() > 0) {
                return i + 1;
            }
        }
        return word.length();
    }
}
