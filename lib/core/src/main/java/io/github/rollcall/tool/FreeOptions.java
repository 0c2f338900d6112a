package io.github.rollcall.tool;

import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.NullMarked;
import picocli.CommandLine.IModelTransformer;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;

/**
 * Adds the {@link OptionGroup#optionsUnlessTaken} of all mixins, after picocli has read the annotations of a tool. Such an option
 * must not change the meaning of a command line that works without it.
 */
@NullMarked
final class FreeOptions implements IModelTransformer {
    /** A program that is not a tool configures its parser after this step, so it gets no option. */
    @Override
    public CommandSpec transform(CommandSpec root) {
        if (root.parent() == null && root.userObject() instanceof OptionGroup) {
            Set<String> taken = new TreeSet<>(String.CASE_INSENSITIVE_ORDER);
            for (CommandSpec command : commands(root)) {
                taken.addAll(command.optionsMap().keySet());
                taken.addAll(command.negatedOptionsMap().keySet());
            }
            for (CommandSpec command : commands(root)) {
                // A command that collects unknown options may pass them on to another program.
                if (command.unmatchedArgsBindings().isEmpty()) {
                    add(command, taken);
                }
            }
        }
        return root;
    }

    /** Removes each added option whose name is in the value of another option, because picocli would reject that value. */
    static void withdrawIfValue(CommandSpec root, String... args) {
        for (CommandSpec command : commands(root)) {
            for (OptionSpec option : offered(command)) {
                if (command.options().contains(option) && isValue(command, option.longestName(), args)) {
                    command.remove(option);
                }
            }
        }
    }

    private static boolean isValue(CommandSpec command, String name, String... args) {
        for (int i = 0; i < args.length; i++) {
            String[] parts = args[i].split("=", 2);
            OptionSpec option = command.optionsMap().get(parts[0]);
            if (option != null
                    && !option.longestName().equals(name)
                    && option.arity().min() > 0) {
                String value = parts.length == 2 ? parts[1] : i + 1 < args.length ? args[i + 1] : "";
                if (value.equals(name) || value.startsWith(name + "=")) {
                    return true;
                }
            }
        }
        return false;
    }

    private static List<CommandSpec> commands(CommandSpec root) {
        List<CommandSpec> commands = new ArrayList<>(List.of(root));
        root.subcommands().values().forEach(sub -> commands.addAll(commands(sub.getCommandSpec())));
        return commands;
    }

    /** Returns the options that a command or mixin and its own mixins offer. */
    private static List<OptionSpec> offered(CommandSpec part) {
        List<OptionSpec> options = new ArrayList<>();
        if (part.userObject() instanceof OptionGroup group) {
            options.addAll(group.optionsUnlessTaken());
        }
        part.mixins().values().forEach(mixin -> options.addAll(offered(mixin)));
        return options;
    }

    /** Like any option, each is added to its mixin and to all that include the mixin. */
    private static void add(CommandSpec part, Set<String> taken) {
        part.mixins().values().forEach(mixin -> add(mixin, taken));
        for (OptionSpec option : offered(part)) {
            if (!taken.contains(option.longestName()) && part.findOption(option.longestName()) == null) {
                part.addOption(option);
            }
        }
    }
}
