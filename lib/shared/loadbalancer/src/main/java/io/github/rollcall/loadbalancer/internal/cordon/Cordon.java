package io.github.rollcall.loadbalancer.internal.cordon;

import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import org.jspecify.annotations.NullMarked;

/**
 * One cordon of an instance. Its texts are safe to print. Immutable.
 *
 * @param id distinguishes the cordons of an instance
 * @param renewed the time, by the clock of AWS, at which a running script last renewed the cordon
 * @param members the registrations that were removed
 * @param missed for each fleet, the last roll that skipped the instance because of this cordon
 */
@NullMarked
public record Cordon(
        String id,
        Kind kind,
        State state,
        Scope scope,
        Origin origin,
        Optional<Instant> renewed,
        List<Removed> members,
        List<MissedRoll> missed) {
    /** A running script renews its cordon at this interval. */
    public static final Duration RENEWAL = Duration.ofSeconds(15);

    /** A script that has not renewed its cordon for this long counts as dead. */
    public static final Duration DEAD_AFTER = Duration.ofSeconds(90);

    /** Who may end a cordon. */
    public enum Kind {
        /** Only {@code putBack} ends it. */
        LASTING,
        /** The run that wrote it ends it, or the next run takes it over. */
        TEMPORARY
    }

    /** The stored state. */
    public enum State {
        IN_FORCE,
        /** It is in force, and the run that wrote it has failed. */
        FAILED,
        /** It covers nothing, and is deleted when its members are in service. */
        RETURNING
    }

    /** What has become of the script that wrote a cordon. */
    public enum Run {
        RUNNING,
        /** It has failed or died, so the members are out although nobody meant them to be. */
        ABANDONED,
        /** It has finished, and the members are meant to stay out. */
        FINISHED
    }

    /** What a cordon covers in addition to its recorded members. */
    public sealed interface Scope {
        /** Every member of the instance, in any load balancer. */
        record Instance() implements Scope {}

        /** Nothing else. */
        record Members() implements Scope {}

        /** Every port of one instance ID or address in one load balancer. */
        record Ports(String balancer, String id) implements Scope {}
    }

    /** The work for which a cordon was written. */
    public sealed interface Task {
        /** A command or a script. */
        record Other() implements Task {}

        /** The block of {@code onMaster}. */
        record Job(String name) implements Task {}

        /** The roll of a fleet, such as {@code tg/web} or {@code asg/web}. */
        record Roll(String fleet) implements Task {}
    }

    /**
     * Who wrote a cordon, when and why.
     *
     * @param owner the last part of the caller's ARN, which is no proof of identity
     * @param reason may be empty
     */
    public record Origin(String owner, Instant since, String reason, Task task) {}

    /** Who rolled which fleet, and when. The command is not recorded, because it can contain secrets. */
    public record MissedRoll(String owner, String fleet, Instant time) {
        /** Returns a phrase such as {@code missed the roll of tg/web by alice at 2027-01-09T08:00:00Z}. */
        public String describe() {
            return "missed the roll of " + fleet + " by " + owner + " at " + time;
        }
    }

    /** What a member was before its removal, from the least to the most that its return must restore. */
    public enum Was {
        /** Somebody else had deregistered it. The cordon covers it, but its end does not register it. */
        ABSENT,
        UNHEALTHY,
        HEALTHY;

        /** Returns the later of two constants. */
        public Was orBetter(Was other) {
            return compareTo(other) >= 0 ? this : other;
        }
    }

    /** A member that a cordon has recorded. */
    public record Removed(Placement placement, Was was) {
        /** Creates the record of a member that was registered. */
        public Removed(Placement placement, boolean wasHealthy) {
            this(placement, wasHealthy ? Was.HEALTHY : Was.UNHEALTHY);
        }

        /** Returns true if the member was in service. */
        public boolean wasHealthy() {
            return was == Was.HEALTHY;
        }
    }

    /** Lists each member once, in a fixed order. A member that was recorded twice was healthy if either record says so. */
    public Cordon {
        members =
                members.stream()
                        .collect(Collectors.toMap(Removed::placement, Removed::was, Was::orBetter))
                        .entrySet()
                        .stream()
                        .map(entry -> new Removed(entry.getKey(), entry.getValue()))
                        .sorted(Comparator.comparing(
                                member -> member.placement().toString()))
                        .toList();
    }

    /** Creates a cordon that has missed no roll. */
    public Cordon(
            String id,
            Kind kind,
            State state,
            Scope scope,
            Origin origin,
            Optional<Instant> renewed,
            List<Removed> members) {
        this(id, kind, state, scope, origin, renewed, members, List.of());
    }

    /** Returns true if this cordon keeps a member of its instance out. */
    public boolean covers(Placement placement) {
        return state != State.RETURNING && concerns(placement);
    }

    /** Returns true if this cordon covers a member of its instance, or did so before it began to return. */
    public boolean concerns(Placement placement) {
        return recorded(placement).isPresent()
                || switch (scope) {
                    case Scope.Instance _ -> true;
                    case Scope.Members _ -> false;
                    case Scope.Ports ports ->
                        ports.balancer().equals(placement.balancer())
                                && ports.id().equals(placement.member().id());
                };
    }

    /** Returns true if this cordon keeps the whole instance out, which includes its addresses in Route 53 and its cron jobs. */
    public boolean coversInstance() {
        return state != State.RETURNING && scope instanceof Scope.Instance;
    }

    /** Returns the record of a member. */
    public Optional<Removed> recorded(Placement placement) {
        return members.stream()
                .filter(member -> member.placement().equals(placement))
                .findFirst();
    }

    /** Returns what has become of the script, at a time of the clock of AWS. */
    public Run run(Instant now) {
        if (state == State.FAILED) {
            return Run.ABANDONED;
        }
        return renewed.map(time -> now.isBefore(time.plus(DEAD_AFTER)) ? Run.RUNNING : Run.ABANDONED)
                .orElse(kind == Kind.LASTING && state == State.IN_FORCE ? Run.FINISHED : Run.ABANDONED);
    }

    /** Returns a phrase such as {@code cordoned by alice since 2027-01-09T08:00:00Z: bad disk}. */
    public String describe() {
        return "cordoned by " + origin.owner() + " since " + origin.since()
                + (origin.reason().isEmpty() ? "" : ": " + origin.reason());
    }

    /** Returns this cordon in another state. */
    public Cordon with(State changed, Optional<Instant> renewal) {
        return new Cordon(id, kind, changed, scope, origin, renewal, members, missed);
    }

    /** Returns this cordon with other members. */
    public Cordon with(List<Removed> changed) {
        return new Cordon(id, kind, state, scope, origin, renewed, changed, missed);
    }

    /** Returns this cordon with another scope. */
    public Cordon with(Scope changed) {
        return new Cordon(id, kind, state, changed, origin, renewed, members, missed);
    }

    /** Returns this cordon with other records of missed rolls. */
    public Cordon withMissed(List<MissedRoll> changed) {
        return new Cordon(id, kind, state, scope, origin, renewed, members, changed);
    }
}
