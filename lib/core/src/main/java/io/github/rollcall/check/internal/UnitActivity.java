package io.github.rollcall.check.internal;

import io.github.rollcall.tool.internal.AbsentStatus;
import java.util.Map;
import org.jspecify.annotations.NullMarked;

/** What a service is doing while {@code --check-unit} runs. Pure. */
@NullMarked
public enum UnitActivity {
    /** The service is ready, and has not left because of a notice. */
    SERVING,
    /** The last run has failed. systemd may be about to retry it. */
    FAILED,
    /** The service is stopped, starting, stopping, or absent because of a notice. */
    NOT_SERVING;

    /** Passes the activity to the check in the transient unit. It is not a setting for users. */
    private static final String VARIABLE = "ROLLCALL_CHECKED_UNIT";

    static UnitActivity of(LoadedUnit unit) {
        return switch (unit.text("ActiveState")) {
            case "active" -> AbsentStatus.matches(unit.text("StatusText")) ? NOT_SERVING : SERVING;
            case "failed" -> FAILED;
            case "activating", "deactivating" -> "success".equals(unit.text("Result")) ? NOT_SERVING : FAILED;
            default -> NOT_SERVING;
        };
    }

    /** Returns true if {@code --check-unit} has started this process for a unit that is {@link #SERVING}. */
    public static boolean isServing(Map<String, String> environment) {
        return SERVING.name().equals(environment.get(VARIABLE));
    }

    /** Returns the assignment that {@link #isServing} reads. */
    String assignment() {
        return VARIABLE + "=" + name();
    }
}
