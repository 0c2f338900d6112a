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
import org.jspecify.annotations.NullMarked;

/** Tells the log and systemd, once per period of presence, that the instance is ready. One thread at a time may announce it. */
@NullMarked
public final class Readiness {
    private final List<TargetRegistration> registrations;
    private final Monitoring monitoring;
    private final Log log;
    private volatile boolean isAnnounced;

    public Readiness(List<TargetRegistration> registrations, Monitoring monitoring, Log log) {
        this.registrations = registrations;
        this.monitoring = monitoring;
        this.log = log;
    }

    /** Announces readiness if at least one target works and every other target has settled or refuses. */
    public void announceIfReady() {
        if (isAnnounced || !pending().isEmpty()) {
            return;
        }
        String present = labels(each -> !each.isRefused() && each.isSettled());
        String failing = labels(each -> each.isRefused() || !each.isSettled());
        if (!present.isEmpty()) {
            isAnnounced = true;
            log.info("ready", "present", present, "still-trying", failing.isEmpty() ? null : failing);
            monitoring.ready("present in " + present + (failing.isEmpty() ? "" : ", still trying " + failing));
        }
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
