package io.github.rollcall.tool;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;
import picocli.CommandLine;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;

/**
 * The command line of a tool with subcommands as picocli takes it: the subcommand first. Operators may give it after options, or
 * leave it out where it is the first one. Options that this one has by mixins are ignored by the others: one line of options
 * serves all.
 */
final class Subcommands {
    private Subcommands() {}

    /** @param root of a tool, with subcommands or without */
    static String[] arrange(CommandSpec root, String... args) {
        List<CommandSpec> all = root.subcommands().values().stream()
                .map(CommandLine::getCommandSpec)
                .toList();
        all.forEach(subcommand -> takeOptions(subcommand, all.get(0)));
        List<String> words = new ArrayList<>(List.of(args));
        for (int i = 0; i < args.length && !args[i].equals("--"); i++) {
            String name = args[i].toLowerCase(Locale.ROOT);
            if (root.subcommands().containsKey(name) && (i == 0 || !takesValue(all, args[i - 1]))) {
                words.remove(i);
                words.add(0, name);
                return words.toArray(String[]::new);
            }
        }
        // What is no option is a mistake that picocli reports, and help is about all of them.
        if (!all.isEmpty() && (args.length == 0 || args[0].matches("-.*") && !args[0].matches("-h|--help"))) {
            words.add(0, all.get(0).name());
        }
        return words.toArray(String[]::new);
    }

    private static void takeOptions(CommandSpec subcommand, CommandSpec first) {
        for (CommandSpec mixin : first.mixins().values()) {
            // A command that ignored --check would make the changes that the operator only wanted to test.
            if (mixin.optionsMap().containsKey("--check")) {
                continue;
            }
            for (OptionSpec option : mixin.options()) {
                if (Stream.of(option.names()).noneMatch(subcommand.optionsMap()::containsKey)) {
                    subcommand.addOption(OptionSpec.builder(option).hidden(true).build());
                }
            }
        }
    }

    private static boolean takesValue(List<CommandSpec> all, String word) {
        return all.stream()
                .map(subcommand -> subcommand.optionsMap().get(word))
                .anyMatch(option -> option != null && option.arity().min() > 0);
    }
}
