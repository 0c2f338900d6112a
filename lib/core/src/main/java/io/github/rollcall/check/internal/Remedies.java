package io.github.rollcall.check.internal;

import io.github.rollcall.tool.ExitCode;
import io.github.rollcall.tool.RollcallException;
import io.github.rollcall.tool.internal.Diagnosis;
import java.util.Optional;
import java.util.function.Supplier;
import org.jspecify.annotations.NullMarked;

/** Finds the remedy for an error of the real run's code. An error without a known remedy gets none, because a guess misleads. */
@NullMarked
public final class Remedies {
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
        Optional<String> recorded = Diagnosis.remedy(error);
        String problem = recorded.map(
                        remedy -> message.substring(0, message.length() - remedy.length() - "; ".length()))
                .orElse(message);
        return RollcallException.withRemedy(error.exit(), problem, recorded.orElse(fallback), error.getCause());
    }

    /** Returns the remedy that follows from the kind of failure alone, or an empty string. */
    static String general(RollcallException error) {
        if (error.exit() == ExitCode.UNAVAILABLE && Diagnosis.isNoConnection(error)) {
            return "check the address, the route and the security groups";
        }
        if (error.exit() == ExitCode.REFUSED) {
            return "check the credentials and their permissions";
        }
        return error.isTransient() ? "run the check again later" : "";
    }
}
