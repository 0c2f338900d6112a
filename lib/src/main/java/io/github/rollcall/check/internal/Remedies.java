package io.github.rollcall.check.internal;

import io.github.rollcall.tool.ExitCode;
import io.github.rollcall.tool.RollcallException;
import java.util.function.Supplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.NullMarked;

/** Finds the remedy for an error of the real run's code. An error without a known remedy gets none, because a guess misleads. */
@NullMarked
public final class Remedies {
    /** Many messages end with an instruction, which starts with one of these verbs. */
    private static final Pattern INSTRUCTION =
            Pattern.compile("[;:] (?=(add|allow|check|choose|correct|create|delete|determine|give"
                    + "|install|make|move|name|pass|remove|run|set|specify|start|stop|take|use) )");

    private static final Pattern NO_CONNECTION =
            Pattern.compile("cannot be reached|unreachable|did not respond|no result within");

    private Remedies() {}

    /** Runs a lookup, and gives its error this remedy unless the error names one. */
    public static <T> T orElse(String remedy, Supplier<T> lookup) {
        try {
            return lookup.get();
        } catch (RollcallException e) {
            throw separate(e, remedy);
        }
    }

    /** Returns the error with its problem and its remedy apart. */
    static RollcallException separate(RollcallException error, String fallback) {
        if (!error.remedy().isEmpty()) {
            return error;
        }
        String message = error.problem();
        Matcher instruction = INSTRUCTION.matcher(message);
        return instruction.find()
                ? RollcallException.withRemedy(
                        error.exit(),
                        message.substring(0, instruction.start()),
                        message.substring(instruction.end()),
                        error.getCause())
                : RollcallException.withRemedy(error.exit(), message, fallback, error.getCause());
    }

    /** Returns the remedy that follows from the kind of failure alone, or an empty string. */
    static String general(RollcallException error) {
        if (error.exit() == ExitCode.UNAVAILABLE
                && NO_CONNECTION.matcher(error.problem()).find()) {
            return "check the address, the route and the security groups";
        }
        if (error.exit() == ExitCode.REFUSED) {
            return "check the credentials and their permissions";
        }
        return error.isTransient() ? "run the check again later" : "";
    }
}
