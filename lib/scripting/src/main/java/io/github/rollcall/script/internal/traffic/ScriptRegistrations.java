package io.github.rollcall.script.internal.traffic;

import io.github.rollcall.aws.AwsClients;
import io.github.rollcall.aws.AwsErrors;
import io.github.rollcall.ec2.InstanceIdentity;
import io.github.rollcall.loadbalancer.Member;
import io.github.rollcall.loadbalancer.MemberHealth;
import io.github.rollcall.script.Registration;
import io.github.rollcall.script.internal.traffic.AccountRule.Verdict;
import io.github.rollcall.script.internal.traffic.Balancers.Row;
import io.github.rollcall.script.internal.traffic.Deregistration.Owner;
import io.github.rollcall.script.internal.traffic.MemberLookup.Call;
import io.github.rollcall.tool.ExitCode;
import io.github.rollcall.tool.IpAddress;
import io.github.rollcall.tool.Log;
import io.github.rollcall.tool.Printable;
import io.github.rollcall.tool.RollcallException;
import io.github.rollcall.tool.internal.Retry;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.Function;
import java.util.function.Predicate;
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
    private final Path state;
    private final ScriptLife life = ScriptLife.current();
    private final DeregistrationRecords records;
    private final MemberLookup lookup;
    private final OmittedMembers omitted;

    /**
     * Creates the state of one run of a script, without making a request.
     *
     * @param state the folder in which the records are recorded, with one subfolder per region
     */
    public ScriptRegistrations(AwsClients aws, Hosts hosts, ScriptClock clock, Path state) {
        this.balancers = new Balancers(aws, hosts);
        this.clock = clock;
        this.state = state;
        this.records = new DeregistrationRecords(() -> state.resolve(aws.region()), balancers, clock.time(), life);
        this.lookup = new MemberLookup(balancers, records);
        this.omitted = new OmittedMembers(records, this::isStillOut);
    }

    /** Returns the names of the region's load balancers and target groups. */
    public List<String> balancers() {
        return balancers.names(whileThrottled());
    }

    /** Returns the members that an earlier run left out, followed by the other members. */
    public List<Registration> members(String name) {
        return list(name).all();
    }

    /** Waits until a number of members are healthy. */
    public void awaitHealthy(String name, int count, Duration timeout) {
        new HealthWait(name, count, () -> balancers.named(name))
                .run(clock, timeout, (place, rows) -> list(place, rows).all());
    }

    /** Returns only the members that an earlier run left out. */
    public List<Registration> leftOut(String name) {
        return list(name).leftOut;
    }

    /** Warns about left-out members that a result of {@code instances} lacks. It makes requests only if it finds such a record. */
    public void warnOfOmitted(String name, List<String> instances) {
        if (mayHaveRecords()) {
            omitted.afterListing(name, instances);
        }
    }

    private record Listing(List<Registration> leftOut, List<Registration> others) {
        List<Registration> all() {
            return Stream.concat(leftOut.stream(), others.stream()).toList();
        }
    }

    private Listing list(String name) {
        try {
            Place place = balancers.named(name);
            return list(place, Balancers.rows(place));
        } catch (RollcallException e) {
            throw Balancers.naming(name, e);
        }
    }

    private Listing list(Place place, List<Row> rows) {
        Map<String, Registration> listed = new LinkedHashMap<>();
        rows.forEach(row -> listed.put(row.key(), registration(row)));
        List<Registration> leftOut = new ArrayList<>();
        for (Deregistration record :
                unfinishedIn(place, rows.stream().map(Row::health).toList())) {
            if (record.isHeld()) {
                listed.putIfAbsent(record.key(), record.asRegistration());
                continue;
            }
            Registration current = listed.remove(record.key());
            leftOut.add(current == null ? record.asRegistration() : current);
        }
        // An instance that is back here can still be out of another load balancer.
        Set<String> unfinished = owners(records.unfinished(), rows);
        Set<String> interrupted = owners(records.ofInterruptedRoll(), rows);
        return new Listing(
                List.copyOf(leftOut),
                listed.values().stream()
                        .sorted(first(unfinished).thenComparing(first(interrupted)))
                        .toList());
    }

    /** Returns the listed owners of records. Unlike an instance ID, an address can also exist in another account. */
    private Set<String> owners(List<Deregistration> found, List<Row> rows) {
        Set<String> listed =
                rows.stream().map(row -> row.health().member().id()).collect(Collectors.toSet());
        return found.stream()
                .filter(record -> listed.contains(record.owner().id()))
                .filter(record -> record.owner().id().startsWith("i-") || records.mayResume(record))
                .map(record -> record.owner().id())
                .collect(Collectors.toSet());
    }

    private static Comparator<Registration> first(Set<String> ids) {
        return Comparator.comparing(member -> !ids.contains(member.id()));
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
                                .filter(record -> place.selects(record.member())
                                        && (record.isHeld() || records.isAbandoned(record))),
                        life.isObserved() ? takenOut.stream() : Stream.empty())
                .toList();
    }

    private static Registration registration(Row row) {
        MemberHealth health = row.health();
        return new Registration(
                row.place().name(), health.member().id(), health.member().port(), health.state(), health.words());
    }

    /** Only throttling and timeouts are retried, because nothing is out of service yet. */
    private Retry whileThrottled() {
        return clock.retry().when(e -> e.exit() == ExitCode.TEMPORARY).within(Traffic.WHILE_THROTTLED);
    }

    /**
     * Searches the region.
     *
     * @param vpc the VPC of an address, or an empty string
     */
    public List<Registration> registrations(String instance, String vpc) {
        SearchResult found = search(owner(instance, vpc), whileThrottled());
        found.leftOut()
                .forEach(record -> Log.of(record.balancer())
                        .info("a script took it out; " + record.remedy(), "member", record.member()));
        return found;
    }

    /** Adds the other registrations of the members' host that have one of their ports, including those that a script left out. */
    public List<Registration> withSameServer(List<Registration> members, Duration timeout) {
        if (members.stream().map(Registration::id).distinct().count() != 1) {
            throw new RollcallException(ExitCode.USAGE, "expected the members of one instance or address");
        }
        Retry retry = new Traffic(clock, balancers.hosts(), timeout).retry();
        Registration first = members.get(0);
        SearchResult found = search(owner(first.id(), retry.get(() -> balancers.vpcOf(first))), retry);
        ServerPorts serverPorts = new ServerPorts(balancers.aws());
        Function<Registration, Set<Integer>> portsOf = one -> retry.get(() -> serverPorts.of(
                BalancerName.normalize(one.balancer(), balancers.aws()::region), new Member(one.id(), one.port())));
        Set<Integer> ports = members.stream().map(portsOf).flatMap(Set::stream).collect(Collectors.toSet());
        Predicate<Registration> isSameServer = one -> !Collections.disjoint(portsOf.apply(one), ports);
        return new SearchResult(
                found.owner(),
                found.time(),
                Stream.concat(members.stream(), found.stream().filter(isSameServer))
                        .toList(),
                found.leftOut().stream()
                        .filter(record -> !record.isHeld() && isSameServer.test(record.asRegistration()))
                        .toList());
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
        Instant start = clock.time().instant();
        List<Row> rows = balancers.search(owner, retry);
        List<Deregistration> recorded = records.of(owner, rows);
        Set<String> keys = recorded.stream().map(Deregistration::key).collect(Collectors.toSet());
        boolean hasServed = rows.stream().anyMatch(row -> row.health().mayBeRegistered() && !keys.contains(row.key()));
        return new SearchResult(
                owner,
                start,
                rows.stream().map(ScriptRegistrations::registration).toList(),
                recorded.stream()
                        .filter(record -> record.isTemporary() || !hasServed)
                        .toList());
    }

    /** Deregisters the members and waits for their drain. */
    public void takeOut(List<Registration> members, Duration timeout) {
        takeOut(members, timeout, RegistrationChange::takeOut);
    }

    /** Deregisters the members under the rules of {@code whileOut}, without expecting them back. */
    public void takeOutUnlessLast(List<Registration> members, Duration timeout) {
        takeOut(members, timeout, RegistrationChange::hold);
    }

    private void takeOut(
            List<Registration> members, Duration timeout, BiConsumer<RegistrationChange, List<ChangedMember>> work) {
        Traffic traffic = new Traffic(clock, balancers.hosts(), timeout);
        List<Deregistration> leftOut = members instanceof SearchResult found ? found.leftOut() : List.of();
        if (members.isEmpty() && leftOut.isEmpty()) {
            sayNothingWasDone(members, "nothing was taken out");
        }
        List<ChangedMember> targets = lookup.targets(members, leftOut, Call.TAKE_OUT, traffic);
        if (members instanceof SearchResult found) {
            Set<String> kept = Stream.concat(leftOut.stream(), targets.stream().map(ChangedMember::deregistration))
                    .map(Deregistration::key)
                    .collect(Collectors.toSet());
            // The other records are from before the instance last served, and must not be put back with the new ones.
            records.recordedFor(found.owner()).stream()
                    .filter(old -> !old.isTemporary() && !kept.contains(old.key()) && records.isAbandoned(old))
                    .filter(old -> records.accountOf(old) == Verdict.OURS)
                    .forEach(records::forget);
        }
        work.accept(new RegistrationChange(clock, records, traffic), targets);
    }

    /** An empty list is normal, as that of the unhealthy members on a healthy day. An empty search may be a mistyped ID. */
    private void sayNothingWasDone(List<Registration> members, String outcome) {
        if (members instanceof SearchResult found) {
            LOG.warn(nowhere(found.owner()).getMessage() + ", so " + outcome);
        } else {
            LOG.info("the list of registrations is empty, so " + outcome);
        }
    }

    /** Registers the members and waits for their return. */
    public void putBack(List<Registration> members, Duration timeout) {
        Traffic traffic = new Traffic(clock, balancers.hosts(), timeout);
        List<Deregistration> leftOut = members instanceof SearchResult found ? found.leftOut() : List.of();
        if (members.isEmpty() && leftOut.isEmpty()) {
            sayNothingWasDone(members, "nothing was put back");
            return;
        }
        List<ChangedMember> targets = lookup.targets(members, leftOut, Call.PUT_BACK, traffic);
        try (MemberLocks returning = new MemberLocks(records.folder())) {
            targets.stream()
                    .filter(ChangedMember::isRecorded)
                    .forEach(one -> returning.take(DeregistrationRecords.RETURNING
                            + one.deregistration().key()));
            new RegistrationChange(clock, records, traffic).putBack(targets);
        }
    }

    /** Puts back every recorded registration of an instance or address. */
    public void putBack(String instance, Duration timeout) {
        Owner owner = owner(instance, "");
        Traffic traffic = new Traffic(clock, balancers.hosts(), timeout);
        List<ChangedMember> targets = lookup.targets(List.of(), notForeign(owner), Call.PUT_BACK, traffic);
        if (targets.isEmpty()) {
            traffic.throwFailures();
            SearchResult found = search(owner, traffic.retry());
            if (found.isEmpty() || !found.stream().allMatch(Registration::isHealthy)) {
                throw new RollcallException(
                        ExitCode.CONFIG,
                        instance + " is not in service, and " + records.folder() + " has no record of where it was;"
                                + " check the account, the region and the user, or pass Registration.of(BALANCER, ID) to putBack");
            }
            LOG.info("nothing to put back, because it is in service", "member", instance);
            return;
        }
        try (MemberLocks claims = new MemberLocks(records.folder())) {
            claim(claims, targets);
            new RegistrationChange(clock, records, traffic).putBack(targets);
        }
    }

    /** Takes an instance or address out of every load balancer under the rules of {@code whileOut}, and keeps it out. */
    public void takeOut(String instance, Duration timeout) {
        omitted.beforeHolding(owner(instance, ""));
        guarded(searchPatiently(instance, timeout), timeout, Call.HOLD, RegistrationChange::hold);
    }

    /** Runs a block while an instance or address is out of every load balancer. */
    public void whileOut(String instance, Duration timeout, Runnable block) {
        whileOut(searchPatiently(instance, timeout), timeout, block);
    }

    private SearchResult searchPatiently(String instance, Duration timeout) {
        Owner owner = owner(instance, "");
        try {
            return search(owner, new Traffic(clock, balancers.hosts(), timeout).retry());
        } catch (RollcallException e) {
            throw new RollcallException(e.exit(), e.getMessage() + reminders(owner), e);
        }
    }

    /** Runs a block while the members are out. */
    public void whileOut(List<Registration> members, Duration timeout, Runnable block) {
        guarded(members, timeout, Call.WHILE_OUT, (change, targets) -> change.whileOut(targets, block));
    }

    private void guarded(
            List<Registration> members,
            Duration timeout,
            Call call,
            BiConsumer<RegistrationChange, List<ChangedMember>> work) {
        Traffic traffic = new Traffic(clock, balancers.hosts(), timeout);
        List<Deregistration> leftOut = members instanceof SearchResult found
                ? found.leftOut().stream().filter(Deregistration::isTemporary).toList()
                : List.of();
        List<ChangedMember> targets = lookup.targets(members, leftOut, call, traffic);
        traffic.throwFailures();
        if (targets.isEmpty()) {
            if (members instanceof SearchResult found) {
                throw nowhere(found.owner());
            }
            sayNothingWasDone(members, "the block did not run");
            return;
        }
        try (MemberLocks claims = new MemberLocks(records.folder())) {
            claim(claims, targets);
            work.accept(new RegistrationChange(clock, records, traffic), targets);
        }
    }

    /** Runs the block of a job, so that {@link #checkLeftOutBy} can find the members that it takes out. */
    public static void inJob(String job, Runnable block) {
        DeregistrationRecords.inJob(job, block);
    }

    /**
     * Fails if an earlier run of a job has left this host out, because the host then cannot become the master and finish that job.
     * It only warns if the job has left another host out, or if another script has left this host out. It reads a load balancer only
     * if such a record exists.
     */
    public void checkLeftOutBy(String job, InstanceIdentity self) {
        if (!mayHaveRecords()) {
            return;
        }
        List<String> problems = new ArrayList<>();
        for (Deregistration record : records.overdue()) {
            boolean isOfJob = record.job().equals(job);
            boolean isOfThisHost = Stream.of(self.id(), self.privateIp(), self.ipv6())
                    .filter(Objects::nonNull)
                    .anyMatch(name -> record.belongsTo(new Owner(name, "")));
            if (!(isOfJob || isOfThisHost) || !isStillOut(record)) {
                continue;
            }
            if (isOfJob && isOfThisHost) {
                problems.add("an earlier run left " + record + " out of service; " + record.remedy());
            } else {
                String problem = isOfJob
                        ? "an earlier run of the job " + job + " left this member out of service; "
                        : "a script left this instance out; ";
                Log.of(record.balancer()).warn(problem + record.remedy(), "member", record.member());
            }
        }
        if (!problems.isEmpty()) {
            throw new RollcallException(
                    ExitCode.TEMPORARY, "the job " + job + " cannot run here now, and " + String.join("; ", problems));
        }
    }

    /** The records are stored by region. A script whose fleet is an ARN needs no region, and cannot take a member out without one. */
    private boolean mayHaveRecords() {
        try {
            return Files.isDirectory(state) && Files.isDirectory(records.folder());
        } catch (RollcallException noRegion) {
            LOG.debug("cannot look for members that a script left out: " + noRegion.getMessage());
            return false;
        }
    }

    /** A member whose load balancer cannot be read counts as out, unless the load balancer was deleted. */
    private boolean isStillOut(Deregistration record) {
        try {
            Place place = balancers.named(record.balancer());
            return place.key().equals(record.place())
                    && records.isStillOut(record, place.balancer().health());
        } catch (RollcallException e) {
            Log.of(record.balancer()).trace(e);
            return !AwsErrors.isNotFound(e);
        }
    }

    private RollcallException nowhere(Owner owner) {
        return new RollcallException(
                ExitCode.CONFIG,
                owner.id() + " is in no load balancer of this region ("
                        + balancers.aws().region() + ")" + reminders(owner));
    }

    private List<Deregistration> notForeign(Owner owner) {
        return records.recordedFor(owner).stream()
                .filter(record -> records.accountOf(record) != Verdict.FOREIGN)
                .toList();
    }

    private String reminders(Owner owner) {
        List<Deregistration> recorded = notForeign(owner);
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
}
