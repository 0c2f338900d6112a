package io.github.rollcall.script.internal.members;

import io.github.rollcall.aws.AwsClients;
import io.github.rollcall.aws.AwsErrors;
import io.github.rollcall.aws.internal.SingleAttempt;
import io.github.rollcall.loadbalancer.Member;
import io.github.rollcall.loadbalancer.MemberHealth.State;
import io.github.rollcall.loadbalancer.internal.cordon.Cordon.Scope;
import io.github.rollcall.loadbalancer.internal.cordon.Cordon.Task;
import io.github.rollcall.loadbalancer.internal.cordon.Cordon.Was;
import io.github.rollcall.loadbalancer.internal.cordon.CordonRead;
import io.github.rollcall.loadbalancer.internal.cordon.InstanceCordons;
import io.github.rollcall.loadbalancer.internal.cordon.RegionCordons;
import io.github.rollcall.maintenance.balancer.BalancerName;
import io.github.rollcall.maintenance.balancer.Balancers;
import io.github.rollcall.maintenance.balancer.Balancers.Row;
import io.github.rollcall.maintenance.balancer.Place;
import io.github.rollcall.maintenance.balancer.ScriptClock;
import io.github.rollcall.maintenance.balancer.ServerPorts;
import io.github.rollcall.maintenance.cordon.CordonStore;
import io.github.rollcall.maintenance.cordon.PutBackAdvice;
import io.github.rollcall.maintenance.cordon.ScriptLife;
import io.github.rollcall.maintenance.turn.Maintenance;
import io.github.rollcall.maintenance.turn.Setback;
import io.github.rollcall.maintenance.turn.Terms;
import io.github.rollcall.maintenance.turn.Terms.LastMember;
import io.github.rollcall.maintenance.turn.TurnCall;
import io.github.rollcall.maintenance.turn.TurnProgress;
import io.github.rollcall.script.Registration;
import io.github.rollcall.script.internal.members.MemberLists.Entry;
import io.github.rollcall.tool.ExitCode;
import io.github.rollcall.tool.IpAddress;
import io.github.rollcall.tool.Log;
import io.github.rollcall.tool.Printable;
import io.github.rollcall.tool.RollcallException;
import io.github.rollcall.tool.internal.Retry;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** What the entry point does with load balancers. {@code Rollcall} describes the methods. Thread-safe. */
@NullMarked
public final class ScriptRegistrations {
    private static final Log LOG = Log.of("rollcall");
    private static final Duration CORDON_RETRIES = Duration.ofSeconds(30);
    private static final InheritableThreadLocal<@Nullable Task> JOB = new InheritableThreadLocal<>();

    private final Maintenance maintenance;
    private final Balancers balancers;
    private final ScriptClock clock;
    private final Optional<ScriptLife> life = ScriptLife.current();
    private final Set<String> checkedForOmissions = ConcurrentHashMap.newKeySet();

    /** If the last listing lacks the cordoned members, a loop over it would skip them, so nothing may be taken out. */
    private volatile CordonRead<RegionCordons> lastCordons = new CordonRead.Read<>(RegionCordons.NONE);

    /**
     * Creates the state of one run of a script, without making a request.
     *
     * @param recordFiles returns the folder of the files that become cordons, with one subfolder per region
     */
    public ScriptRegistrations(AwsClients aws, ScriptClock clock, Supplier<Optional<Path>> recordFiles) {
        this.clock = clock;
        maintenance = new Maintenance(aws, clock, recordFiles);
        balancers = maintenance.balancers();
    }

    private CordonStore store() {
        return maintenance.store();
    }

    private MemberLists lists() {
        return new MemberLists(store());
    }

    private LeftOutWarnings warnings() {
        return new LeftOutWarnings(balancers, store(), lists());
    }

    private TurnCall call() {
        return new TurnCall(maintenance, new TurnProgress() {});
    }

    public List<String> balancers() {
        return balancers.names(maintenance.whileThrottled());
    }

    private List<Entry> list(String name, Supplier<RegionCordons> cordons) {
        try {
            Place place = balancers.named(name);
            return list(place, Balancers.rows(place), cordons);
        } catch (RollcallException e) {
            throw Balancers.naming(name, e);
        }
    }

    private List<Entry> list(Place place, List<Row> rows, Supplier<RegionCordons> cordons) {
        RegionCordons read = cordons.get();
        boolean isHere = read.instances().isEmpty()
                || !BalancerName.isOutside(place.name(), balancers.aws().region());
        return lists().of(place, rows, isHere ? read : RegionCordons.NONE);
    }

    /** A script that only reads keeps working in a subnet or with a role that has no access to EC2. */
    private RegionCordons cordonsIfReadable() {
        CordonRead<RegionCordons> before = lastCordons;
        CordonRead<RegionCordons> read =
                CordonRead.of(this::regionUnlessUnreachable, RegionCordons.NONE, before::cordons);
        lastCordons = read;
        read.problem()
                .filter(_ -> before.problem().isEmpty())
                .ifPresent(e -> Log.of("ec2")
                        .warn("cannot read the cordons, so "
                                + (read.cordons().instances().isEmpty()
                                        ? "they are ignored: "
                                        : "the last known ones apply: ")
                                + e.getMessage()));
        return read.cordons();
    }

    /** Only a request to which EC2 has responded is repeated, because a private subnet may never reach EC2. */
    private RegionCordons regionUnlessUnreachable() {
        CordonStore converted = store();
        return clock.retry()
                .when(e -> e.isTransient() && !AwsErrors.code(e).isEmpty())
                .within(CORDON_RETRIES)
                .get(() -> SingleAttempt.of(converted::region));
    }

    public List<Registration> members(String name) {
        return list(name, this::cordonsIfReadable).stream().map(Entry::member).toList();
    }

    public List<Registration> leftOut(String name) {
        return list(name, store()::region).stream()
                .filter(Entry::isLeftOut)
                .map(Entry::member)
                .toList();
    }

    public void awaitHealthy(String name, int count, Duration timeout) {
        new HealthWait(name, count, () -> balancers.named(name))
                .run(
                        clock,
                        timeout,
                        (place, rows) -> list(place, rows, this::cordonsIfReadable).stream()
                                .map(Entry::member)
                                .toList());
    }

    /** Warns about left-out members that a result of {@code instances} lacks. */
    public void warnOfOmitted(String name, List<String> instances) {
        // A script that polls repeats neither the request nor the warning.
        if (checkedForOmissions.add(name)) {
            warnings().afterListing(name, instances);
        }
    }

    /** Fails if an earlier run of a job has left this host out. */
    public void checkLeftOutBy(String job, String self) {
        warnings().checkJob(job, self);
    }

    /** Runs the block of a job, so that its cordons record that job. */
    public static void inJob(String job, Runnable block) {
        Task outer = JOB.get();
        JOB.set(new Task.Job(job));
        try {
            block.run();
        } finally {
            JOB.set(outer);
        }
    }

    private static Task task() {
        return Objects.requireNonNullElseGet(JOB.get(), Task.Other::new);
    }

    /**
     * Searches the region.
     *
     * @param vpc the VPC of an address, or an empty string
     */
    public List<Registration> registrations(String instance, String vpc) {
        List<Registration> found =
                search(instance, Optional.of(vpc).filter(id -> !id.isEmpty()), maintenance.whileThrottled()).stream()
                        .map(Entry::member)
                        .toList();
        return found.isEmpty() ? new NoRegistrations(instance, balancers.aws().region()) : found;
    }

    private List<Entry> search(String instance, Optional<String> vpc, Retry retry) {
        String address = IpAddress.canonical(instance);
        if (address == null) {
            InstanceCordons host = retry.get(() -> store().hostOf(checkedId(instance), Optional.empty()));
            return lists().of(host, balancers.search(host.instance(), retry));
        }
        Optional<String> where = vpc.or(() -> retry.get(() -> balancers.onlyVpc(address)));
        InstanceCordons standIn = store().standIn(address, where);
        List<Row> rows = balancers.search(standIn.instance(), retry);
        return lists().of(cordonsIfReadable().owning(address, where).findFirst().orElse(standIn), rows).stream()
                .filter(entry -> entry.member().id().equals(address))
                .toList();
    }

    private static String checkedId(String instance) {
        if (!instance.matches("i-[0-9a-zA-Z]{1,40}")) {
            throw new RollcallException(
                    ExitCode.USAGE,
                    "the instance is " + Printable.quote(instance) + ": expected an instance ID or an IP address");
        }
        return instance;
    }

    /** Adds the other registrations of the members' host that have one of their ports, including those that a script left out. */
    public List<Registration> withSameServer(List<Registration> members, Duration timeout) {
        if (members.stream().map(Registration::id).distinct().count() != 1) {
            throw new RollcallException(ExitCode.USAGE, "expected the members of one instance or address");
        }
        Retry retry = maintenance.retry(timeout);
        Registration first = members.getFirst();
        ServerPorts serverPorts = new ServerPorts(balancers.aws());
        Function<Registration, Set<Integer>> portsOf = one -> retry.get(() -> {
            Place place = balancers.named(one.balancer());
            return serverPorts.of(place.placement(place.member(one.id(), one.port())));
        });
        Set<Integer> ports = members.stream().map(portsOf).flatMap(Set::stream).collect(Collectors.toSet());
        Optional<String> vpc =
                retry.get(() -> balancers.named(first.balancer())).vpc();
        Stream<Registration> others = search(first.id(), vpc, retry).stream()
                .filter(entry -> entry.standing() != MemberLists.Standing.CORDONED
                        || entry.member().state() != State.ABSENT)
                .map(Entry::member)
                .filter(one -> one.port() == null
                        ? !Collections.disjoint(portsOf.apply(one), ports)
                        : ports.contains(one.port()));
        return Stream.concat(members.stream(), others).toList();
    }

    /** Returns the host of an instance ID or an address. An address stands for its instance. */
    private InstanceCordons host(String instance, Duration timeout) {
        Retry retry = maintenance.retry(timeout);
        String address = IpAddress.canonical(instance);
        if (address != null) {
            return retry.get(() -> store().hostOf(address, balancers.onlyVpc(address)));
        }
        return retry.get(() -> store().instance(checkedId(instance)))
                .filter(host -> !host.instance().state().isGone())
                .orElseThrow(() -> new RollcallException(
                        ExitCode.CONFIG,
                        instance + " does not exist in this account and region ("
                                + balancers.aws().region() + "), or is terminated"));
    }

    /**
     * Adds a list to a call. One load balancer that cannot be looked up does not stop the others.
     *
     * @param least what each member must be after its return
     * @return the failures of the lookups
     */
    private List<RollcallException> add(
            TurnCall call,
            List<Registration> members,
            BiFunction<Place, Member, InstanceCordons> hostOf,
            Was least,
            Duration timeout) {
        List<RollcallException> failures = new ArrayList<>();
        Map<String, Optional<Place>> places = new HashMap<>();
        for (Registration given : members) {
            places.computeIfAbsent(given.balancer(), _ -> lookUp(given, timeout, failures))
                    .ifPresent(place -> {
                        Member member = place.member(given.id(), given.port());
                        // Only a result of Registration.of has no reason. The script wants it in service, wherever it
                        // is now.
                        boolean mustServe = given.isHealthy() && (given.reason().isEmpty() || least != Was.ABSENT);
                        call.add(
                                maintenance.retry(timeout).get(() -> hostOf.apply(place, member)),
                                place,
                                member,
                                mustServe ? Was.HEALTHY : least,
                                given.state());
                    });
        }
        return failures;
    }

    private Optional<Place> lookUp(Registration given, Duration timeout, List<RollcallException> failures) {
        try {
            return Optional.of(maintenance.retry(timeout).get(() -> balancers.named(given.balancer())));
        } catch (RollcallException e) {
            // An absent member comes from a cordon, which can outlive its load balancer.
            if (given.state() == State.ABSENT && AwsErrors.isNotFound(e)) {
                Log.of(given.balancer()).warn("no longer exists, so the member that was left out of it is ignored");
            } else {
                failures.add(
                        new RollcallException(e.exit(), given.balancer() + " cannot be looked up: " + e.getMessage()));
            }
            return Optional.empty();
        }
    }

    /** An address of another VPC belongs to an instance if AWS lists it in the zone {@code all}, or if a cordon has recorded it. */
    private InstanceCordons hostOf(Place place, Member member) {
        if (IpAddress.canonical(member.id()) == null) {
            return store().hostOf(member.id(), Optional.empty());
        }
        List<InstanceCordons> found = store().withAddress(member.id());
        return found.stream()
                .filter(host -> host.owns(place.placement(member), place.vpc()))
                .findFirst()
                .or(() -> found.stream()
                        .findFirst()
                        .filter(_ -> place.balancer().health(member).isOutsideVpc()))
                .orElseGet(() -> store().standIn(member.id(), place.vpc()));
    }

    /** Runs a change, and then throws the failures of the lookups together with its own. */
    private static void despite(List<RollcallException> lookups, Runnable change) {
        List<RollcallException> failures = new ArrayList<>(lookups);
        try {
            change.run();
        } catch (RollcallException e) {
            failures.add(e);
        }
        if (!failures.isEmpty()) {
            throw Setback.combined(failures);
        }
    }

    private TurnCall removal() {
        lastCordons.problem().ifPresent(e -> {
            throw new RollcallException(
                    e.exit(),
                    "nothing was taken out, because the cordons could not be read when the members were listed: "
                            + e.getMessage(),
                    e);
        });
        return call();
    }

    private TurnCall removal(List<Registration> members, Duration timeout) {
        TurnCall call = removal();
        despite(add(call, members, this::hostOf, Was.ABSENT, timeout), () -> {});
        return call;
    }

    private TurnCall removal(InstanceCordons host, Duration timeout) {
        if (!CordonStore.isInEc2(host)
                && host.cordons().isEmpty()
                && balancers.search(host.instance(), maintenance.retry(timeout)).isEmpty()) {
            throw new RollcallException(
                    ExitCode.CONFIG,
                    new NoRegistrations(host.id(), balancers.aws().region()).problem()
                            + ", and no instance has this address");
        }
        TurnCall call = removal();
        call.add(host);
        return call;
    }

    /** An empty list is normal, as that of the unhealthy members on a healthy day. An empty search may be a mistyped ID. */
    private static boolean isNothingToDo(List<Registration> members, String outcome) {
        if (members instanceof NoRegistrations none) {
            LOG.warn(none.problem() + ", so " + outcome);
        } else if (members.isEmpty()) {
            LOG.info("the list of registrations is empty, so " + outcome);
        }
        return members.isEmpty();
    }

    public void takeOut(List<Registration> members, Duration timeout) {
        if (!isNothingToDo(members, "nothing was taken out")) {
            TurnCall call = removal();
            despite(
                    add(call, members, this::hostOf, Was.ABSENT, timeout),
                    () -> call.takeOut(call.lasting(new Scope.Members(), LastMember.WARN, "", task(), timeout), life));
        }
    }

    public void takeOutUnlessLast(List<Registration> members, Duration timeout) {
        if (!isNothingToDo(members, "nothing was taken out")) {
            TurnCall call = removal(members, timeout);
            call.takeOut(call.lasting(new Scope.Members(), LastMember.KEEP, "", task(), timeout), life);
        }
    }

    /** Cordons a host until it is put back. */
    public void takeOut(String instance, String reason, Duration timeout) {
        InstanceCordons host = host(instance, timeout);
        TurnCall call = removal(host, timeout);
        call.takeOut(call.lasting(new Scope.Instance(), LastMember.KEEP, reason, task(), timeout), Optional.empty());
        Log.of(host.id())
                .info("taken out" + (CordonStore.isInEc2(host) ? "; " + PutBackAdvice.putBack(host.id()) : ""));
    }

    public void whileOut(String instance, Duration timeout, Runnable block) {
        removal(host(instance, timeout), timeout).whileOut(new Scope.Instance(), task(), timeout, block);
    }

    public void whileOut(List<Registration> members, Duration timeout, Runnable block) {
        if (members instanceof NoRegistrations none) {
            throw new RollcallException(ExitCode.CONFIG, none.problem());
        }
        if (!isNothingToDo(members, "the block did not run")) {
            removal(members, timeout).whileOut(new Scope.Members(), task(), timeout, block);
        }
    }

    public void putBack(List<Registration> members, Duration timeout) {
        if (isNothingToDo(members, "nothing was put back")) {
            return;
        }
        // Like the tools, a script that cannot read the cordons registers a member unless it knows a cordon.
        RegionCordons known = cordonsIfReadable();
        BiFunction<Place, Member, InstanceCordons> hostOf =
                lastCordons.problem().isEmpty()
                        ? this::hostOf
                        : (place, member) -> known.instances().stream()
                                .filter(host -> host.owns(place.placement(member), place.vpc()))
                                .findFirst()
                                .orElseGet(() -> store().standIn(member.id(), place.vpc()));
        TurnCall call = call();
        despite(
                add(call, members, hostOf, Was.UNHEALTHY, timeout),
                () -> call.putBack(TurnCall.returning(new Scope.Members(), Terms.OnMissedRoll.WARN, timeout)));
    }

    /** Ends the cordons of a host. */
    public void putBack(String instance, Duration timeout) {
        InstanceCordons host = host(instance, timeout);
        TurnCall call = call();
        call.add(host);
        call.putBack(TurnCall.returning(new Scope.Instance(), Terms.OnMissedRoll.WARN, timeout));
        maintenance.afterPutBack(host, timeout);
    }
}
