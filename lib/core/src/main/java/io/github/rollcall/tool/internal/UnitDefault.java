package io.github.rollcall.tool.internal;

import java.util.Map;
import java.util.Optional;
import java.util.Stack;
import org.jspecify.annotations.NullMarked;
import picocli.CommandLine.IParameterPreprocessor;
import picocli.CommandLine.Model.ArgSpec;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;

/**
 * Replaces the empty value of an option with the default of the tool's systemd unit.
 *
 * <p>systemd passes an empty variable as an empty argument, and has no syntax for a fallback. A shell in {@code ExecStart=} has one, but
 * would need {@code SyslogIdentifier=}, which also changes the journal tag of every command in a user's drop-in.
 */
@NullMarked
public final class UnitDefault implements IParameterPreprocessor {
    private static final Map<String, String> VALUES = Map.of(
            "elb-presence --drain-timeout", "60s",
            "lbmanager run --http", "127.0.0.1:9102",
            "etcd-aws-cluster --http", "127.0.0.1:9104");

    /** Returns the value that the command's unit gives this option if its variable is not set. */
    static Optional<String> of(CommandSpec command, String option) {
        return Optional.ofNullable(VALUES.get(command.qualifiedName() + " " + option));
    }

    @Override
    public boolean preprocess(Stack<String> args, CommandSpec command, ArgSpec argument, Map<String, Object> info) {
        if (argument instanceof OptionSpec option
                && !args.isEmpty()
                && args.peek().isEmpty()) {
            of(command, option.longestName()).ifPresent(value -> args.set(args.size() - 1, value));
        }
        // picocli still has to parse the value.
        return false;
    }
}
