package io.github.rollcall.elbpresence.registration;

import io.github.rollcall.elbpresence.targets.Failure;
import io.github.rollcall.process.Monitoring;
import io.github.rollcall.tool.Log;
import io.github.rollcall.tool.RollcallException;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** Tells the log and systemd that the instance is ready, for one period of presence. One thread at a time may announce it. */
@NullMarked
public final class Readiness {
    private final List<TargetRegistration> registrations;
    private final Monitoring monitoring;
    private final Log log;
    private volatile boolean isAnnounced;

    /** This is true if no cordon has begun or ended since the last announcement. */
    private boolean isCurrent;

    private String lastCordoned = "";

    public Readiness(List<TargetRegistration> registrations, Monitoring monitoring, Log log) {
        this.registrations = registrations;
        this.monitoring = monitoring;
        this.log = log;
    }

    /**
     * Announces readiness if at least one target works or is cordoned, and every other target has settled or refuses. A cordon counts, so
     * that a restart does not wait for its end. The announcement is repeated after a cordon has begun or ended.
     */
    public void announceIfReady() {
        String cordoned = registrations.stream()
                .flatMap(each ->
                        each.cordon().map(cordon -> each.target().label() + " is " + cordon.describe()).stream())
                .collect(Collectors.joining("; "));
        if (!cordoned.equals(lastCordoned)) {
            lastCordoned = cordoned;
            isCurrent = false;
            if (isAnnounced) {
                monitoring.ready(cordoned.isEmpty() ? "returning from a cordon" : cordoned);
            }
        }
        if (isCurrent || !pending().isEmpty()) {
            return;
        }
        String present = labels(
                each -> !each.isRefused() && each.isSettled() && each.cordon().isEmpty());
        String failing = labels(each -> each.isRefused() || !each.isSettled());
        if (present.isEmpty() && cordoned.isEmpty()) {
            return;
        }
        isAnnounced = true;
        isCurrent = true;
        log.info(
                "ready",
                "present",
                orNull(present),
                "cordoned",
                orNull(labels(each -> each.cordon().isPresent())),
                "still-trying",
                orNull(failing));
        monitoring.ready(Stream.of(
                        present.isEmpty() ? "" : "present in " + present,
                        failing.isEmpty() ? "" : "still trying " + failing,
                        cordoned)
                .filter(part -> !part.isEmpty())
                .collect(Collectors.joining(", ")));
    }

    private static @Nullable String orNull(String labels) {
        return labels.isEmpty() ? null : labels;
    }

    public boolean isAnnounced() {
        return isAnnounced;
    }

    /** Returns true if some targets delay readiness, and all of these only wait for AWS. Any thread may call this. */
    public boolean isWaitingForAws() {
        List<TargetRegistration> pending = pending();
        return !pending.isEmpty() && pending.stream().allMatch(TargetRegistration::isWaitingForAws);
    }

    private List<TargetRegistration> pending() {
        return registrations.stream()
                .filter(each -> !each.isSettled() && !each.isRefused())
                .toList();
    }

    /** Returns the error with the highest exit code if no target can be used until an operator changes something. */
    public Optional<RollcallException> permanentRefusal() {
        List<Failure> permanent = registrations.stream()
                .map(TargetRegistration::failure)
                .filter(Objects::nonNull)
                .filter(failure -> failure.kind() == Failure.Kind.PERMANENT)
                .toList();
        return permanent.size() < registrations.size()
                ? Optional.empty()
                : permanent.stream().map(Failure::why).max(Comparator.comparingInt(RollcallException::exit));
    }

    /** Returns true if every target reports the instance in service. */
    public boolean isInServiceEverywhere() {
        return registrations.stream().allMatch(TargetRegistration::isConfirmedInService);
    }

    private String labels(Predicate<TargetRegistration> which) {
        return registrations.stream()
                .filter(which)
                .map(each -> each.target().label())
                .collect(Collectors.joining(", "));
    }
}
