package io.github.rollcall.tool;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.NullMarked;
import picocli.CommandLine.IModelTransformer;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;

/** Adds the {@link OptionGroup#optionsUnlessTaken} of all mixins, after picocli has read the annotations of a tool. */
@NullMarked
final class FreeOptions implements IModelTransformer {
    @Override
    public CommandSpec transform(CommandSpec root) {
        if (root.parent() == null) {
            List<CommandSpec> commands = new ArrayList<>(List.of(root));
            Set<String> taken = new HashSet<>();
            for (int i = 0; i < commands.size(); i++) {
                taken.addAll(commands.get(i).optionsMap().keySet());
                commands.get(i).subcommands().values().forEach(sub -> commands.add(sub.getCommandSpec()));
            }
            for (CommandSpec command : commands) {
                // A command that collects unknown options may pass them on to another program.
                if (command.unmatchedArgsBindings().isEmpty()) {
                    add(command, taken);
                }
            }
        }
        return root;
    }

    /** Returns the options of a command or mixin. Like any option, each is added to its mixin and to all that include the mixin. */
    private static List<OptionSpec> add(CommandSpec part, Set<String> taken) {
        List<OptionSpec> options = new ArrayList<>();
        if (part.userObject() instanceof OptionGroup group) {
            options.addAll(group.optionsUnlessTaken());
        }
        for (CommandSpec mixin : part.mixins().values()) {
            options.addAll(add(mixin, taken));
        }
        for (OptionSpec option : options) {
            if (!taken.contains(option.longestName()) && part.findOption(option.longestName()) == null) {
                part.addOption(option);
            }
        }
        return options;
    }
}
