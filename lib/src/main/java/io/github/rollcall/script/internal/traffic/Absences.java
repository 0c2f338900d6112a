package io.github.rollcall.script.internal.traffic;

import io.github.rollcall.loadbalancer.MemberHealth;
import io.github.rollcall.loadbalancer.MemberHealth.State;
import io.github.rollcall.tool.Log;
import io.github.rollcall.tool.RollcallException;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.NullMarked;

/** Remembers which members scripts have taken out, and decides when such a record no longer applies. Thread-safe. */
@NullMarked
final class Absences {
    /** A member that AWS reports in service this long after its deregistration has really been registered again. */
    private static final Duration SETTLED = Duration.ofSeconds(30);

    /** EC2 lists a terminated instance for about an hour. */
    private static final Duration LISTED_BY_EC2 = Duration.ofHours(1);

    private static final Duration KEPT_IF_INDEFINITE = Duration.ofDays(30);

    private static final String RUNNING = "running ";

    private final Supplier<Path> folder;
    private final Hosts hosts;
    private final InstantSource clock;
    private final ScriptLife life;
    private final Set<String> awaitingTheEnd = ConcurrentHashMap.newKeySet();
    private final Set<String> ofThisRun = ConcurrentHashMap.newKeySet();
    private final Set<String> unsaved = ConcurrentHashMap.newKeySet();

    Absences(Supplier<Path> folder, Hosts hosts, InstantSource clock, ScriptLife life) {
        this.folder = folder;
        this.hosts = hosts;
        this.clock = clock;
        this.life = life;
    }

    private AbsenceFiles files() {
        return new AbsenceFiles(folder.get());
    }

    Path folder() {
        return folder.get();
    }

    Optional<Absence> find(String key) {
        return files().find(key);
    }

    void save(Absence absence) {
        if (!absence.isTemporary() && life.isObserved() && awaitingTheEnd.add(absence.key())) {
            settleAtTheEnd(absence.key());
        }
        write(absence.withScript(absence.isTemporary() ? "" : life.id()));
    }

    /** A {@code takeOut} becomes final when its script finishes. Until then, a claim shows that the script is still running. */
    private void settleAtTheEnd(String key) {
        MemberLocks running = new MemberLocks(folder());
        running.take(RUNNING + key);
        life.onEnd(isFinished -> {
            try (running) {
                find(key).filter(absence -> absence.script().equals(life.id())).ifPresent(absence -> {
                    if (isFinished) {
                        write(absence.withScript(""));
                    } else {
                        Log.of(absence.balancer())
                                .warn(
                                        "stays out after the script stopped early; " + absence.remedy(),
                                        "member",
                                        absence.member());
                    }
                });
            }
        });
    }

    private void write(Absence absence) {
        ofThisRun.add(absence.key());
        try {
            files().save(absence);
            unsaved.remove(absence.key());
        } catch (IOException e) {
            if (unsaved.add(absence.key())) {
                Log.of(absence.balancer())
                        .warn(
                                "a later run will not know that this member is out, because " + folder()
                                        + " cannot be written: " + RollcallException.reason(e)
                                        + "; set XDG_STATE_HOME to a writable folder",
                                "member",
                                absence.member());
            }
        }
    }

    void forget(Absence absence) {
        files().forget(absence);
        ofThisRun.remove(absence.key());
    }

    /** Returns the sentence that tells the operator how to bring a member back. */
    String remedy(Absence absence) {
        if (!unsaved.contains(absence.key())) {
            return absence.remedy();
        }
        Integer port = absence.member().port();
        return "to bring it back, run rc.putBack(List.of(Registration.of(\"%s\", \"%s\"%s)), Duration.ofMinutes(10)) in the shell"
                .formatted(absence.balancer(), absence.member().id(), port == null ? "" : ", " + port);
    }

    /** Returns true if the absence comes from another run, and that run has ended. */
    boolean isAbandoned(Absence absence) {
        return !ofThisRun.contains(absence.key()) && !MemberLocks.isTaken(folder(), absence.key());
    }

    /** Returns the temporary absences of one load balancer, given its current members. */
    List<Absence> in(Place place, List<MemberHealth> listed) {
        return current(
                absence -> absence.isTemporary() && absence.place().equals(place.key()),
                absence -> isInService(absence, listed));
    }

    /**
     * Returns the members of one load balancer that are still out after an earlier run of this script passed them to {@code
     * takeOut} and was not seen to finish.
     */
    List<Absence> takenOutByThisScript(Place place, List<MemberHealth> listed) {
        return current(
                absence -> absence.script().equals(life.id())
                        && absence.place().equals(place.key())
                        && isAbandoned(absence)
                        && !MemberLocks.isTaken(folder(), RUNNING + absence.key())
                        && !(isInService(absence, listed) && isOlder(absence, SETTLED)),
                absence -> isInService(absence, listed));
    }

    private static boolean isInService(Absence absence, List<MemberHealth> listed) {
        return listed.stream()
                .anyMatch(health -> health.member().equals(absence.member()) && health.state() == State.IN_SERVICE);
    }

    /** Returns the absences of an instance or address, given the registrations that a search has found. */
    List<Absence> of(Absence.Owner owner, List<Balancers.Row> listed) {
        return current(absence -> absence.belongsTo(owner), absence -> listed.stream()
                .anyMatch(row -> row.key().equals(absence.key()) && row.health().state() == State.IN_SERVICE));
    }

    /** Returns the instances and addresses that an earlier run has left out of any load balancer. */
    Set<String> unfinishedOwners() {
        return files().all().stream()
                .filter(absence -> absence.isTemporary() && isAbandoned(absence))
                .map(absence -> absence.owner().id())
                .collect(Collectors.toSet());
    }

    /** Returns the records of an instance or address without making a request. */
    List<Absence> recordedFor(Absence.Owner owner) {
        return files().all().stream()
                .filter(absence -> absence.belongsTo(owner))
                .toList();
    }

    private List<Absence> current(Predicate<Absence> isWanted, Predicate<Absence> isInService) {
        return files().all().stream()
                .filter(absence -> {
                    boolean hasExpired = !absence.isTemporary() && isOlder(absence, KEPT_IF_INDEFINITE);
                    if (hasExpired) {
                        forget(absence);
                    }
                    return !hasExpired && isWanted.test(absence) && applies(absence, isInService.test(absence));
                })
                .toList();
    }

    private boolean applies(Absence absence, boolean isInService) {
        if (MemberLocks.isTaken(folder(), absence.key())) {
            return true;
        }
        if (!isInService) {
            return !isGone(absence);
        }
        boolean isBack = absence.isTemporary() && isOlder(absence, SETTLED);
        if (isBack) {
            forget(absence);
        }
        return !isBack;
    }

    /** An instance that EC2 does not list may belong to another account, so its record is ignored but not deleted. */
    private boolean isGone(Absence absence) {
        if (!absence.owner().id().startsWith("i-")) {
            return false;
        }
        try {
            Optional<Hosts.Host> host = hosts.find(absence.owner().id());
            if (host.isPresent() && host.get().isTerminated()) {
                Log.of(absence.balancer()).info("was left out and is now terminated", "member", absence.member());
                forget(absence);
                return true;
            }
            return host.isEmpty() && isOlder(absence, LISTED_BY_EC2);
        } catch (RollcallException e) {
            Log.of(absence.balancer()).debug("cannot tell whether the instance still exists: " + e.getMessage());
            return false;
        }
    }

    private boolean isOlder(Absence absence, Duration age) {
        return absence.since().plus(age).isBefore(clock.instant());
    }
}
