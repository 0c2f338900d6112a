package io.github.rollcall.check;

import io.github.rollcall.check.internal.UnitCheck;
import io.github.rollcall.tool.OptionGroup;
import io.github.rollcall.tool.internal.ToolDefaults;
import java.util.Optional;
import java.util.OptionalInt;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParseResult;
import picocli.CommandLine.Spec;

/**
 * The options {@code --check} and {@code --check-unit}. Use this class as a {@code @Mixin} if the command has its own {@code --json} option, and {@link
 * WithJson} otherwise.
 */
@NullMarked
@Command(optionListHeading = "Checking the set-up:%n")
public class CheckOptions extends OptionGroup {
    @Spec(Spec.Target.MIXEE)
    private @Nullable CommandSpec command;

    @Option(
            names = "--check",
            order = 1,
            description = "Test everything that this command line needs, including permissions, print a report and"
                    + " exit. It is safe in production. If the tool runs a command, put --check before the command."
                    + " Otherwise the command runs, with --check as its argument.")
    private boolean isRequested;

    // As with --help, the command's required parameters are then not required.
    @Option(
            names = "--check-unit",
            order = 1,
            paramLabel = "UNIT",
            help = true,
            description =
                    "Run --check with the user, variables and options of an installed systemd unit. It needs root.")
    private @Nullable String unit;

    /** Creates the options with their defaults, which request no check. */
    public CheckOptions() {}

    /** Returns true if {@code --check} was given. */
    public boolean isRequested() {
        return isRequested;
    }

    /** Returns true if {@code --json} was given. */
    public boolean isJson() {
        OptionSpec json = command == null ? null : command.findOption("--json");
        return json != null && Boolean.TRUE.equals(json.getValue());
    }

    /** Returns the value of {@code --http}, if the command has that option and it was given. */
    public Optional<String> httpAddress() {
        OptionSpec http = command == null ? null : command.findOption("--http");
        return http == null ? Optional.empty() : http.stringValues().stream().reduce((earlier, later) -> later);
    }

    /** Returns the name of the tool that these options belong to, or an empty string if they belong to none. */
    public String toolName() {
        return command == null ? "" : command.root().name();
    }

    /** Runs {@code --check-unit}, if it was given. */
    @Override
    protected OptionalInt runInsteadOfCommand() {
        if (unit == null || command == null) {
            return OptionalInt.empty();
        }
        ParseResult parsed = command.commandLine().getParseResult();
        if (parsed.isUsageHelpRequested() || parsed.isVersionHelpRequested()) {
            return OptionalInt.empty();
        }
        check(
                parsed.matchedPositionals().isEmpty() && parsed.unmatched().isEmpty(),
                "--check-unit takes all arguments from the unit");
        for (OptionSpec option : parsed.matchedOptions()) {
            check(
                    option.longestName().matches("--(check-unit|check|json|verbose|log-format)|-q"),
                    option.names()[0] + " cannot be used with --check-unit, which takes all options from the unit");
        }
        return OptionalInt.of(
                UnitCheck.of(unit, new ToolDefaults(command.root())).print(isJson()));
    }

    /** The options {@code --check} and {@code --json}, for a command that prints no other JSON. */
    @Command(optionListHeading = "Checking the set-up:%n")
    public static final class WithJson extends CheckOptions {
        @Option(names = "--json", order = 2, description = "With --check, print JSON instead of a table.")
        private boolean isJson;

        /** Creates the options with their defaults, which request no check. */
        public WithJson() {}

        /**
         * Returns true if {@code --check} was given.
         *
         * @throws io.github.rollcall.tool.RollcallException if only {@code --json} was given
         */
        @Override
        public boolean isRequested() {
            check(!isJson || super.isRequested(), "--json requires --check");
            return super.isRequested();
        }

        @Override
        public boolean isJson() {
            return isJson;
        }
    }
}
