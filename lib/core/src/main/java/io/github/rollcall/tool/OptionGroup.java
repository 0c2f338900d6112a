package io.github.rollcall.tool;

import java.util.Map;
import java.util.OptionalInt;
import picocli.CommandLine;

/** Options with the variables that are their defaults: a {@link Tool}'s own, or a group that commands have by {@code @Mixin}. Not thread-safe. */
public abstract class OptionGroup {
    static {
        // picocli's own warnings repeat an argument, which can contain a password.
        CommandLine.tracer().setLevel(CommandLine.TraceLevel.OFF);
    }

    private Map<String, String> environment = System.getenv();

    /** {@link Tool} gives its variables so, before the command line is parsed. @param variables immutable */
    public void readEnvironment(Map<String, String> variables) {
        environment = variables;
    }

    /**
     * Lets an option of a {@code @Mixin} replace the command, as {@code --help} does. The default does nothing.
     *
     * @return the exit code, or empty if the command is to run
     */
    protected OptionalInt runInsteadOfCommand() {
        return OptionalInt.empty();
    }

    /** The variables that options have for defaults. */
    protected final Map<String, String> environment() {
        return environment;
    }

    /** Returns the variables of another group. */
    protected static Map<String, String> environmentOf(OptionGroup other) {
        return other.environment;
    }

    /** A mistake in how the tool is called, to be thrown: 64. @param sentence names the option and what was expected */
    protected static RollcallException usage(String sentence) {
        return new RollcallException(ExitCode.USAGE, sentence);
    }

    /** @throws RollcallException with the sentence, as {@link #usage}, unless it is right */
    protected static void check(boolean isRight, String sentence) {
        if (!isRight) {
            throw usage(sentence);
        }
    }
}
