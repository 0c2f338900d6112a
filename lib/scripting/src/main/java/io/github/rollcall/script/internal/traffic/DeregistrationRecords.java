package io.github.rollcall.script.internal.traffic;

import io.github.rollcall.aws.internal.InstanceAddresses;
import io.github.rollcall.loadbalancer.MemberHealth;
import io.github.rollcall.loadbalancer.MemberHealth.State;
import io.github.rollcall.script.internal.traffic.AccountRule.Verdict;
import io.github.rollcall.tool.Log;
import io.github.rollcall.tool.RollcallException;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** Remembers which members scripts have taken out, and decides when such a record no longer applies. Thread-safe. */
@NullMarked
final class DeregistrationRecords {
    /** A member that AWS reports in service this long after its deregistration has really been registered again. */
    private static final Duration SETTLED = Duration.ofSeconds(30);

    /** EC2 lists a terminated instance for about an hour. */
    private static final Duration LISTED_BY_EC2 = Duration.ofHours(1);

    private static final Duration KEPT_IF_INDEFINITE = Duration.ofDays(30);

    private static final String RUNNING = "running ";

    /** A script claims this prefix and a key while it puts the member back. Unlike a claim on the key, it refuses no other script. */
    static final String RETURNING = "returning ";

    private static final InheritableThreadLocal<@Nullable String> JOB = new InheritableThreadLocal<>();

    private final Supplier<Path> folder;
    private final Hosts hosts;
    private final AccountCheck account;
    private final InstantSource clock;
    private final ScriptLife life;
    private final RollDetector rolls;
    private final AtomicBoolean endsTheRoll = new AtomicBoolean();
    private final Set<String> awaitingTheEnd = ConcurrentHashMap.newKeySet();
    private final Set<String> ofThisRun = ConcurrentHashMap.newKeySet();
    private final Map<String, Deregistration> unsaved = new ConcurrentHashMap<>();
    private final Set<String> notTakenOut = ConcurrentHashMap.newKeySet();

    DeregistrationRecords(Supplier<Path> folder, Balancers balancers, InstantSource clock, ScriptLife life) {
        this.folder = folder;
        this.hosts = balancers.hosts();
        this.account = new AccountCheck(balancers);
        this.clock = clock;
        this.life = life;
        this.rolls = new RollDetector(life);
    }

    private DeregistrationFiles files() {
        return new DeregistrationFiles(folder.get());
    }

    Path folder() {
        return folder.get();
    }

    Path file(Deregistration record) {
        return files().file(record.key());
    }

    Optional<Deregistration> find(String key) {
        return Optional.ofNullable(unsaved.get(key)).or(() -> files().find(key));
    }

    /** Returns whose record this is. Only a record that is ours may be changed or deleted. */
    Verdict accountOf(Deregistration record) {
        return ofThisRun.contains(record.key())
                ? Verdict.OURS
                : account.verdict(record, files().evidence(record.key()));
    }

    /** Returns true if this run may treat the member as left out, and fails as {@link AccountCheck#mayResume} does. */
    boolean mayResume(Deregistration record) {
        return ofThisRun.contains(record.key()) || account.mayResume(record, files().evidence(record.key()));
    }

    /** Runs a block, and writes the name of the job into the records that the block saves. */
    static void inJob(String job, Runnable block) {
        String outer = JOB.get();
        JOB.set(job);
        try {
            block.run();
        } finally {
            JOB.set(outer);
        }
    }

    /** Notes that this run was asked to take a member out, but somebody else had done so already. */
    void noteNotTakenOut(String key) {
        notTakenOut.add(key);
    }

    boolean wasNotTakenOut(String key) {
        return notTakenOut.contains(key);
    }

    /** Returns true if a member that was in service at the given time had been registered again since this record. */
    static boolean isSuperseded(Deregistration record, Instant inServiceAt) {
        return record.since().plus(SETTLED).isBefore(inServiceAt);
    }

    /** Returns true if the record is from {@code whileOut}, or from a {@code takeOut} of this script that is not final. */
    boolean isUnfinished(Deregistration record) {
        return record.intent() == Deregistration.Intent.TEMPORARY
                || record.script().equals(life.id());
    }

    void save(Deregistration record) {
        if (!record.isTemporary() && life.isObserved() && awaitingTheEnd.add(record.key())) {
            settleAtTheEnd(record.key());
        }
        notTakenOut.remove(record.key());
        endTheRollWithTheScript();
        String roll = rolls.rollOf(
                record, find(record.key()).map(Deregistration::roll).orElse(""));
        write(record.inRoll(roll)
                .by(record.isTemporary() ? "" : life.id(), Objects.requireNonNullElse(JOB.get(), record.job())));
    }

    RollDetector rolls() {
        return rolls;
    }

    /** Returns the records that an earlier run of this script has left during a roll. It makes no request. */
    List<Deregistration> ofInterruptedRoll() {
        endTheRollWithTheScript();
        return ofThisRoll()
                .filter(record -> isFromAnEndedRun(record) && !hasExpired(record))
                .toList();
    }

    private Stream<Deregistration> ofThisRoll() {
        return files().all().stream().filter(record -> record.roll().equals(life.id()));
    }

    /** The constructor cannot add this listener, because a script that uses no records may have no region. */
    private void endTheRollWithTheScript() {
        if (life.isObserved() && !endsTheRoll.getAndSet(true)) {
            life.onEnd(isFinished -> {
                if (isFinished) {
                    ofThisRoll().forEach(this::endRoll);
                }
            });
        }
    }

    /** A {@code takeOut} becomes final when its script finishes. Until then, a claim shows that the script is still running. */
    private void settleAtTheEnd(String key) {
        MemberLocks running = new MemberLocks(folder());
        running.take(RUNNING + key);
        life.onEnd(isFinished -> {
            try (running) {
                find(key).filter(record -> record.script().equals(life.id())).ifPresent(record -> {
                    if (isFinished) {
                        write(record.by("", record.job()));
                    } else {
                        Log.of(record.balancer())
                                .warn(
                                        "was not put back, because the script stopped early; " + record.remedy(),
                                        "member",
                                        record.member());
                    }
                });
            }
        });
    }

    private void endRoll(Deregistration record) {
        if (accountOf(record) == Verdict.OURS) {
            write(record.inRoll(""));
        }
    }

    private void write(Deregistration record) {
        ofThisRun.add(record.key());
        try {
            files().save(record, account.evidence(record, files().evidence(record.key())));
            unsaved.remove(record.key());
        } catch (IOException e) {
            if (unsaved.put(record.key(), record) == null) {
                Log.of(record.balancer())
                        .warn(
                                "a later run will not know that this member is out, because " + folder()
                                        + " cannot be written: " + RollcallException.reason(e)
                                        + "; set XDG_STATE_HOME to a writable folder",
                                "member",
                                record.member());
            }
        }
    }

    void forget(Deregistration record) {
        files().forget(record);
        ofThisRun.remove(record.key());
        unsaved.remove(record.key());
    }

    /** Returns the sentence that tells the operator how to bring a member back. */
    String remedy(Deregistration record) {
        if (!unsaved.containsKey(record.key())) {
            return record.remedy();
        }
        Integer port = record.member().port();
        return "when it can serve, run rc.putBack(List.of(Registration.of(\"%s\", \"%s\"%s)), Duration.ofMinutes(10)) in the shell"
                .formatted(record.balancer(), record.member().id(), port == null ? "" : ", " + port);
    }

    /** Returns true if the record comes from another run, and that run has ended. */
    boolean isAbandoned(Deregistration record) {
        return !ofThisRun.contains(record.key()) && !MemberLocks.isTaken(folder(), record.key());
    }

    /** Returns the temporary records of one load balancer, given its current members. */
    List<Deregistration> in(Place place, List<MemberHealth> listed) {
        account.note(place, listed);
        return current(
                record -> record.isTemporary() && record.place().equals(place.key()),
                record -> isInService(record, listed));
    }

    /**
     * Returns the members of one load balancer that are still out after an earlier run of this script passed them to {@code
     * takeOut} and was not seen to finish.
     */
    List<Deregistration> takenOutByThisScript(Place place, List<MemberHealth> listed) {
        account.note(place, listed);
        return current(
                record -> record.place().equals(place.key())
                        && isFromAnEarlierRun(record)
                        && !(isInService(record, listed) && isOlder(record, SETTLED)),
                record -> isInService(record, listed));
    }

    private boolean isFromAnEarlierRun(Deregistration record) {
        return record.script().equals(life.id()) && isFromAnEndedRun(record);
    }

    private boolean isFromAnEndedRun(Deregistration record) {
        return isAbandoned(record) && !MemberLocks.isTaken(folder(), RUNNING + record.key());
    }

    /** Returns the records of members that should have been put back, and that no script is working on. It makes no request. */
    List<Deregistration> overdue() {
        return files().all().stream().filter(this::isOverdue).toList();
    }

    boolean isOverdue(Deregistration record) {
        if (record.isHeld()) {
            return false;
        }
        return record.isTemporary()
                ? !MemberLocks.isTaken(folder(), record.key())
                        && !MemberLocks.isTaken(folder(), RETURNING + record.key())
                : life.isObserved() && isFromAnEarlierRun(record);
    }

    /** Returns the records that can be read, and does not warn about the others. It makes no request. */
    List<Deregistration> readable() {
        return files().quiet().all();
    }

    /** Returns true if the member is not in service and its instance still exists, given the members of its load balancer. */
    boolean isStillOut(Deregistration record, List<MemberHealth> listed) {
        boolean isInService = isInService(record, listed);
        return applies(record, isInService) && !isInService;
    }

    /** Also returns true for a member that is listed in service, if AWS may not show its deregistration yet. */
    boolean mayStillBeOut(Deregistration record, List<MemberHealth> listed) {
        return isStillOut(record, listed)
                || (isInService(record, listed) && !record.isDrained() && !isOlder(record, SETTLED));
    }

    private static boolean isInService(Deregistration record, List<MemberHealth> listed) {
        return listed.stream()
                .anyMatch(health -> health.member().equals(record.member()) && health.state() == State.IN_SERVICE);
    }

    /** Returns the records of an instance or address, given the registrations that a search has found. */
    List<Deregistration> of(Deregistration.Owner owner, List<Balancers.Row> listed) {
        return current(
                record -> record.belongsTo(owner),
                record -> listed.stream()
                        .anyMatch(row ->
                                row.key().equals(record.key()) && row.health().state() == State.IN_SERVICE));
    }

    /** Returns the records that an earlier run has left unfinished in any load balancer. It makes no request. */
    List<Deregistration> unfinished() {
        return files().all().stream()
                .filter(record -> record.isTemporary() && !record.isHeld() && isAbandoned(record))
                .toList();
    }

    /** Returns the records of an instance or address in all accounts, including those that no longer apply. */
    List<Deregistration> recordedFor(Deregistration.Owner owner) {
        return files().all().stream().filter(record -> record.belongsTo(owner)).toList();
    }

    private List<Deregistration> current(Predicate<Deregistration> isWanted, Predicate<Deregistration> isInService) {
        return files().all().stream()
                .filter(record -> {
                    boolean hasExpired = hasExpired(record);
                    if (hasExpired) {
                        forget(record);
                    }
                    return !hasExpired && isWanted.test(record) && applies(record, isInService.test(record));
                })
                .toList();
    }

    private boolean hasExpired(Deregistration record) {
        return !record.isTemporary() && isOlder(record, KEPT_IF_INDEFINITE);
    }

    private boolean applies(Deregistration record, boolean isInService) {
        if (!isInService && !mayResume(record)) {
            return false;
        }
        if (MemberLocks.isTaken(folder(), record.key())) {
            return true;
        }
        if (!isInService) {
            return !isGone(record);
        }
        boolean isBack = record.isTemporary() && isOlder(record, SETTLED);
        if (isBack) {
            forget(record);
        }
        return !isBack;
    }

    /** An instance that EC2 does not list may belong to another account, so its record is ignored but not deleted. */
    private boolean isGone(Deregistration record) {
        if (!record.owner().id().startsWith("i-")) {
            return false;
        }
        try {
            Optional<InstanceAddresses.Listed> host = hosts.find(record.owner().id());
            if (host.isPresent() && host.get().isTerminated()) {
                Log.of(record.balancer()).info("was left out and is now terminated", "member", record.member());
                forget(record);
                return true;
            }
            return host.isEmpty() && isOlder(record, LISTED_BY_EC2);
        } catch (RollcallException e) {
            Log.of(record.balancer()).debug("cannot tell whether the instance still exists: " + e.getMessage());
            return false;
        }
    }

    private boolean isOlder(Deregistration record, Duration age) {
        return record.since().plus(age).isBefore(clock.instant());
    }
}
