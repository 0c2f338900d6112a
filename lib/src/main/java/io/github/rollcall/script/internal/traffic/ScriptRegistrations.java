package io.github.rollcall.script.internal.traffic;

import io.github.rollcall.aws.AwsClients;
import io.github.rollcall.aws.AwsErrors;
import io.github.rollcall.loadbalancer.Member;
import io.github.rollcall.loadbalancer.MemberHealth;
import io.github.rollcall.loadbalancer.MemberHealth.State;
import io.github.rollcall.script.Registration;
import io.github.rollcall.script.internal.traffic.Balancers.Row;
import io.github.rollcall.script.internal.traffic.ChangedMember.Origin;
import io.github.rollcall.script.internal.traffic.Deregistration.Intent;
import io.github.rollcall.script.internal.traffic.Deregistration.Owner;
import io.github.rollcall.tool.ExitCode;
import io.github.rollcall.tool.IpAddress;
import io.github.rollcall.tool.Log;
import io.github.rollcall.tool.Printable;
import io.github.rollcall.tool.RollcallException;
import io.github.rollcall.tool.internal.Retry;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;

/**
 * What the entry point does with load balancers. It combines what AWS lists with what earlier runs have left out, and gives
 * the members of each change to a {@link RegistrationChange}. The methods are described in {@code Rollcall}. Thread-safe.
 */
@NullMarked
public final class ScriptRegistrations {
    private static final Log LOG = Log.of("rollcall");

    private final Balancers balancers;
    private final ScriptClock clock;
    private final ScriptLife life = ScriptLife.current();
    private final DeregistrationRecords records;

    /**
     * Creates the state of one run of a script, without making a request.
     *
     * @param state the folder in which the records are recorded, with one subfolder per region
     */
    public ScriptRegistrations(AwsClients aws, Hosts hosts, ScriptClock clock, Path state) {
        this.balancers = new Balancers(aws, hosts);
        this.clock = clock;
        this.records = new DeregistrationRecords(() -> state.resolve(aws.region()), hosts, clock.time(), life);
    }

    /** Returns the members that an earlier run left out, followed by the other members. */
    public List<Registration> members(String name) {
        Listing listing = list(name);
        return Stream.concat(listing.leftOut.stream(), listing.others.stream()).toList();
    }

    /** Returns only the members that an earlier run left out. */
    public List<Registration> leftOut(String name) {
        return list(name).leftOut;
    }

    private record Listing(List<Registration> leftOut, List<Registration> others) {}

    private Listing list(String name) {
        try {
            Place place = balancers.named(name);
            List<Row> rows = Balancers.rows(place);
            Map<String, Registration> listed = new LinkedHashMap<>();
            rows.forEach(row -> listed.put(row.key(), registration(row)));
            List<Registration> leftOut = new ArrayList<>();
            for (Deregistration record :
                    unfinishedIn(place, rows.stream().map(Row::health).toList())) {
                Registration current = listed.remove(record.key());
                leftOut.add(current == null ? record.asRegistration() : current);
            }
            // An instance that is back here can still be out of another load balancer.
            Set<String> unfinished = records.unfinishedOwners();
            return new Listing(
                    List.copyOf(leftOut),
                    listed.values().stream()
                            .sorted(Comparator.comparing(member -> !unfinished.contains(member.id())))
                            .toList());
        } catch (RollcallException e) {
            // The message of AWS does not always say which name it did not find.
            throw AwsErrors.isNotFound(e) ? new RollcallException(e.exit(), name + ": " + e.getMessage(), e) : e;
        }
    }

    /** If the end of a run cannot be observed, its {@code takeOut} may have been final. Such members only cause a warning. */
    private List<Deregistration> unfinishedIn(Place place, List<MemberHealth> listed) {
        List<Deregistration> takenOut = records.takenOutByThisScript(place, listed).stream()
                .filter(record -> place.selects(record.member()))
                .toList();
        takenOut.forEach(record -> Log.of(record.balancer())
                .warn(
                        "an earlier run of this script took it out and did not put it back; " + record.remedy(),
                        "member",
                        record.member()));
        return Stream.concat(
                        records.in(place, listed).stream()
                                .filter(record -> place.selects(record.member()) && records.isAbandoned(record)),
                        life.isObserved() ? takenOut.stream() : Stream.empty())
                .toList();
    }

    private static Registration registration(Row row) {
        MemberHealth health = row.health();
        return new Registration(
                row.place().name(), health.member().id(), health.member().port(), health.state(), health.words());
    }

    /**
     * Searches the region. Only throttling and timeouts are retried, because nothing is out of service yet.
     *
     * @param vpc the VPC of an address, or an empty string
     */
    public List<Registration> registrations(String instance, String vpc) {
        SearchResult found = search(
                owner(instance, vpc),
                clock.retry().when(e -> e.exit() == ExitCode.TEMPORARY).within(Traffic.WHILE_THROTTLED));
        found.leftOut().forEach(record -> Log.of(record.balancer())
                .info("a script took it out; " + record.remedy(), "member", record.member()));
        return found;
    }

    private static Owner owner(String instance, String vpc) {
        String address = IpAddress.canonical(instance);
        if (address == null && !instance.matches("i-[0-9a-zA-Z]{1,40}")) {
            throw new RollcallException(
                    ExitCode.USAGE,
                    "the instance is " + Printable.quote(instance) + ": expected an instance ID or an IP address");
        }
        return address == null ? new Owner(instance, "") : new Owner(address, vpc);
    }

    /** An instance that is registered without a record has been in service since {@code takeOut}, which was then final. */
    private SearchResult search(Owner owner, Retry retry) {
        List<Row> rows = balancers.search(owner, retry);
        List<Deregistration> recorded = records.of(owner, rows);
        Set<String> keys = recorded.stream().map(Deregistration::key).collect(Collectors.toSet());
        boolean hasServed = rows.stream().anyMatch(row -> row.health().mayBeRegistered() && !keys.contains(row.key()));
        return new SearchResult(
                owner,
                rows.stream().map(ScriptRegistrations::registration).toList(),
                recorded.stream()
                        .filter(record -> record.isTemporary() || !hasServed)
                        .toList());
    }

    /** Deregisters the members and waits for their drain. */
    public void takeOut(List<Registration> members, Duration timeout) {
        Traffic traffic = new Traffic(clock, timeout);
        List<Deregistration> leftOut = members instanceof SearchResult found ? found.leftOut() : List.of();
        if (members instanceof SearchResult found) {
            if (found.isEmpty() && leftOut.isEmpty()) {
                LOG.warn(nowhere(found.owner()).getMessage() + ", so nothing was taken out");
            }
            // These records are from before the instance last served, and must not be put back with the new ones.
            records.recordedFor(found.owner()).stream()
                    .filter(old -> !old.isTemporary() && !leftOut.contains(old) && records.isAbandoned(old))
                    .forEach(records::forget);
        }
        new RegistrationChange(clock, records, traffic).takeOut(targets(members, leftOut, Call.TAKE_OUT, traffic));
    }

    /** Registers the members and waits for their return. */
    public void putBack(List<Registration> members, Duration timeout) {
        Traffic traffic = new Traffic(clock, timeout);
        List<Deregistration> leftOut = members instanceof SearchResult found ? found.leftOut() : List.of();
        new RegistrationChange(clock, records, traffic).putBack(targets(members, leftOut, Call.PUT_BACK, traffic));
    }

    /** Puts back every recorded registration of an instance or address. */
    public void putBack(String instance, Duration timeout) {
        Owner owner = owner(instance, "");
        Traffic traffic = new Traffic(clock, timeout);
        List<ChangedMember> targets = targets(List.of(), records.recordedFor(owner), Call.PUT_BACK, traffic);
        if (targets.isEmpty()) {
            traffic.throwFailures();
            SearchResult found = search(owner, traffic.retry());
            if (found.isEmpty() || !found.stream().allMatch(Registration::isHealthy)) {
                throw new RollcallException(
                        ExitCode.CONFIG,
                        instance + " is not in service, and " + records.folder() + " has no record of where it was;"
                                + " check the region and the user, or pass Registration.of(BALANCER, ID) to putBack");
            }
            LOG.info("nothing to put back, because it is in service", "member", instance);
            return;
        }
        try (MemberLocks claims = new MemberLocks(records.folder())) {
            claim(claims, targets);
            new RegistrationChange(clock, records, traffic).putBack(targets);
        }
    }

    /** Runs a block while an instance or address is out of every load balancer. */
    public void whileOut(String instance, Duration timeout, Runnable block) {
        Owner owner = owner(instance, "");
        SearchResult found;
        try {
            found = search(owner, new Traffic(clock, timeout).retry());
        } catch (RollcallException e) {
            throw new RollcallException(e.exit(), e.getMessage() + reminders(owner), e);
        }
        whileOut(found, timeout, block);
    }

    /** Runs a block while the members are out. */
    public void whileOut(List<Registration> members, Duration timeout, Runnable block) {
        Traffic traffic = new Traffic(clock, timeout);
        List<Deregistration> leftOut = members instanceof SearchResult found
                ? found.leftOut().stream().filter(Deregistration::isTemporary).toList()
                : List.of();
        List<ChangedMember> targets = targets(members, leftOut, Call.WHILE_OUT, traffic);
        traffic.throwFailures();
        if (targets.isEmpty()) {
            throw members instanceof SearchResult found
                    ? nowhere(found.owner())
                    : new RollcallException(
                            ExitCode.CONFIG, "the list of registrations is empty, so the block did not run");
        }
        try (MemberLocks claims = new MemberLocks(records.folder())) {
            claim(claims, targets);
            new RegistrationChange(clock, records, traffic).whileOut(targets, block);
        }
    }

    private RollcallException nowhere(Owner owner) {
        return new RollcallException(
                ExitCode.CONFIG,
                owner.id() + " is in no load balancer of this region ("
                        + balancers.aws().region() + ")" + reminders(owner));
    }

    private String reminders(Owner owner) {
        List<Deregistration> recorded = records.recordedFor(owner);
        return recorded.isEmpty()
                ? ""
                : "; a script took out " + recorded + "; " + recorded.get(0).remedy();
    }

    private static void claim(MemberLocks claims, List<ChangedMember> targets) {
        for (ChangedMember one : targets) {
            if (!claims.take(one.deregistration().key())) {
                throw new RollcallException(
                        ExitCode.TEMPORARY, one + " is being handled by a script that is still running");
            }
        }
    }

    private enum Call {
        TAKE_OUT,
        PUT_BACK,
        WHILE_OUT
    }

    /** Looks up the load balancers. A lookup that fails is left to {@code traffic}, and its members are omitted. */
    private List<ChangedMember> targets(
            List<Registration> members, List<Deregistration> leftOut, Call call, Traffic traffic) {
        Set<String> given = members.stream().map(Registration::balancer).collect(Collectors.toSet());
        List<String> names = Stream.concat(
                        members.stream().map(Registration::balancer),
                        leftOut.stream().map(Deregistration::balancer))
                .distinct()
                .toList();
        Map<String, Place> places = new HashMap<>();
        traffic.forEach(names, name -> name + " cannot be looked up", name -> {
            try {
                places.put(name, balancers.named(name));
            } catch (RollcallException e) {
                if (given.contains(name) || !AwsErrors.isNotFound(e)) {
                    throw e;
                }
                Log.of(name).warn("no longer exists, so the member that was left out of it is ignored");
            }
        });
        Map<String, ChangedMember> targets = new LinkedHashMap<>();
        Optional<Owner> owner = members instanceof SearchResult found ? Optional.of(found.owner()) : Optional.empty();
        for (Registration member : members) {
            Place place = places.get(member.balancer());
            if (place != null) {
                ChangedMember target = target(place, member, owner, call);
                targets.putIfAbsent(target.deregistration().key(), target);
            }
        }
        for (Deregistration record : leftOut) {
            Place place = places.get(record.balancer());
            // A target group with another ARN has been replaced, or belongs to another account.
            if (place != null && place.key().equals(record.place())) {
                targets.putIfAbsent(record.key(), new ChangedMember(place, record.with(intent(call)), Origin.LEFT_OUT));
            }
        }
        return List.copyOf(targets.values());
    }

    private ChangedMember target(Place place, Registration given, Optional<Owner> owner, Call call) {
        Member member = place.member(given.id(), given.port());
        boolean isOut = given.state() == State.DRAINING || given.state() == State.ABSENT;
        // whileOut must not undo a takeOut, such as that of drain-node.
        Optional<Deregistration> recorded = records.find(Deregistration.key(place.key(), member))
                .filter(record -> record.isTemporary() || call != Call.WHILE_OUT);
        Deregistration record = new Deregistration(
                place.name(),
                place.key(),
                member,
                owner.or(() -> recorded.map(Deregistration::owner)).orElseGet(() -> new Owner(member.id(), "")),
                intent(call),
                given.isHealthy() || recorded.filter(Deregistration::wasHealthy).isPresent(),
                recorded.filter(Deregistration::isDrained).isPresent(),
                recorded.filter(Deregistration::isReturning).isPresent(),
                recorded.map(Deregistration::since).orElse(Instant.EPOCH),
                "");
        if (recorded.isPresent()) {
            return new ChangedMember(place, record, isOut ? Origin.LEFT_OUT : Origin.RECORDED);
        }
        return new ChangedMember(place, record, given.state() == State.DRAINING ? Origin.LEAVING : Origin.UNRECORDED);
    }

    private static Intent intent(Call call) {
        return call == Call.TAKE_OUT ? Intent.INDEFINITE : Intent.TEMPORARY;
    }
}
