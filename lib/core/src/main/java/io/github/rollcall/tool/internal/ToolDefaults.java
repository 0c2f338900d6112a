package io.github.rollcall.tool.internal;

import java.util.Optional;
import org.jspecify.annotations.NullMarked;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;

/** Provides a tool's name and the defaults of its options to code that must not depend on picocli. */
@NullMarked
public final class ToolDefaults {
    private final CommandSpec command;

    /** Creates a view of the tool's top-level command. */
    public ToolDefaults(CommandSpec command) {
        this.command = command;
    }

    /** Returns the name of the tool's command. */
    public String name() {
        return command.name();
    }

    /** Returns the value of an option that is not given. */
    public Optional<String> ifAbsent(String option) {
        return Optional.ofNullable(command.findOption(option)).map(OptionSpec::defaultValue);
    }

    /** Returns the value of an option whose argument is empty. */
    public Optional<String> ifEmpty(String option) {
        return UnitDefault.of(command, option);
    }

    /** Returns true if the word names a subcommand that does not have this option. */
    public boolean isSubcommandWithout(String word, String option) {
        var subcommand = command.subcommands().get(word);
        return subcommand != null && subcommand.getCommandSpec().findOption(option) == null;
    }
}
