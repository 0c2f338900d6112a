package io.github.rollcall.lifecycle;

import java.util.Arrays;
import java.util.Optional;
import org.jspecify.annotations.NullMarked;

/** The steady state to which Auto Scaling is moving the instance, as the metadata service reports it. */
@NullMarked
enum TargetState {
    /** The metadata service has no state: the instance is very new or is in no group. */
    UNKNOWN(""),
    IN_SERVICE("InService"),
    TERMINATED("Terminated"),
    DETACHED("Detached"),
    STANDBY("Standby"),
    WARMED_STOPPED("Warmed:Stopped"),
    WARMED_RUNNING("Warmed:Running"),
    WARMED_HIBERNATED("Warmed:Hibernated"),
    WARMED_TERMINATED("Warmed:Terminated"),
    /** An instance refresh replaces the root volume. AWS documents this state only for the Auto Scaling API. */
    REPLACING_ROOT_VOLUME("ReplacingRootVolume");

    private final String text;

    TargetState(String text) {
        this.text = text;
    }

    /** Returns the state with this name, or nothing if AWS documents no such state. */
    static Optional<TargetState> parse(String text) {
        return Arrays.stream(values())
                .filter(state -> state != UNKNOWN && state.text.equals(text))
                .findFirst();
    }

    /** Returns the state that follows an actual lifecycle state, or nothing if that is not known. */
    static Optional<TargetState> ofActual(String actual) {
        return switch (actual.replaceFirst(":(Wait|Proceed|Retained)$", "")) {
            case "Pending", "RootVolumeReplaced" -> Optional.of(IN_SERVICE);
            case "EnteringStandby" -> Optional.of(STANDBY);
            case "Detaching" -> Optional.of(DETACHED);
            case "Terminating" -> Optional.of(TERMINATED);
            // The state in which the pool keeps its instances makes no difference here.
            case "Warmed:Pending" -> Optional.of(WARMED_RUNNING);
            case "Warmed:Terminating" -> Optional.of(WARMED_TERMINATED);
            case "ReplacingRootVolume" -> Optional.of(REPLACING_ROOT_VOLUME);
            default -> parse(actual);
        };
    }

    /** Returns true if the instance is entering a warm pool or is kept in one. */
    boolean isWarmPool() {
        return this == WARMED_STOPPED || this == WARMED_RUNNING || this == WARMED_HIBERNATED;
    }

    /** Returns true if nothing indicates that the instance should be out of service. */
    boolean allowsService() {
        return this == UNKNOWN || this == IN_SERVICE;
    }

    @Override
    public String toString() {
        return text;
    }
}
