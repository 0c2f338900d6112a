package io.github.rollcall.script.internal.members;

import io.github.rollcall.aws.AwsClients;
import io.github.rollcall.aws.AwsErrors;
import io.github.rollcall.aws.internal.SingleAttempt;
import io.github.rollcall.loadbalancer.MemberHealth.State;
import io.github.rollcall.loadbalancer.internal.cordon.Cordon;
import io.github.rollcall.loadbalancer.internal.cordon.Cordon.Kind;
import io.github.rollcall.loadbalancer.internal.cordon.Cordon.Scope;
import io.github.rollcall.loadbalancer.internal.cordon.Cordon.Task;
import io.github.rollcall.loadbalancer.internal.cordon.Cordon.Was;
import io.github.rollcall.loadbalancer.internal.cordon.CordonTags;
import io.github.rollcall.loadbalancer.internal.cordon.InstanceCordons;
import io.github.rollcall.loadbalancer.internal.cordon.Placement;
import io.github.rollcall.loadbalancer.internal.cordon.RegionCordons;
import io.github.rollcall.maintenance.balancer.BalancerName;
import io.github.rollcall.maintenance.balancer.Balancers;
import io.github.rollcall.maintenance.balancer.Balancers.Row;
import io.github.rollcall.maintenance.balancer.Place;
import io.github.rollcall.maintenance.balancer.ScriptClock;
import io.github.rollcall.maintenance.balancer.ServerPorts;
import io.github.rollcall.maintenance.cordon.CordonStore;
import io.github.rollcall.maintenance.cordon.PutBackAdvice;
import io.github.rollcall.maintenance.cordon.RecordFiles;
import io.github.rollcall.maintenance.cordon.ScriptLife;
import io.github.rollcall.maintenance.turn.Call;
import io.github.rollcall.maintenance.turn.ChangedMember;
import io.github.rollcall.maintenance.turn.MemberRemoval;
import io.github.rollcall.maintenance.turn.Preview;
import io.github.rollcall.maintenance.turn.PutBack;
import io.github.rollcall.maintenance.turn.RollTurn;
import io.github.rollcall.maintenance.turn.Terms;
import io.github.rollcall.maintenance.turn.Terms.LastMember;
import io.github.rollcall.script.Registration;
import io.github.rollcall.script.internal.members.MemberLists.Entry;
import io.github.rollcall.tool.ExitCode;
import io.github.rollcall.tool.IpAddress;
import io.github.rollcall.tool.Log;
import io.github.rollcall.tool.Printable;
import io.github.rollcall.tool.RollcallException;
import io.github.rollcall.tool.internal.Retry;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** What the entry point and the command {@code rollcall} do with load balancers. {@code Rollcall} describes the methods. Thread-safe. */
@NullMarked
public final class ScriptRegistrations {
    private static final Log LOG = Log.of("rollcall");
    private static final Duration CORDON_RETRIES = Duration.ofSeconds(30);
    private static final InheritableThreadLocal<@Nullable Task> JOB = new InheritableThreadLocal<>();

    private final Balancers balancers;
    private final ScriptClock clock;
    private final CordonStore store;
    private final MemberLists lists;
    private final LeftOutWarnings warnings;
    private final Optional<ScriptLife> life = ScriptLife.current();
    private final Supplier<Optional<Path>> recordFiles;
    private final List<Placement> unconverted = new CopyOnWriteArrayList<>();
    private final AtomicBoolean areFilesConverted = new AtomicBoolean();

    /** Is present if the last listing lacks the cordoned members. A loop over it would skip them, so nothing may be taken out. */
    private volatile Optional<RollcallException> unreadCordons = Optional.empty();

    /**
     * Creates the state of one run of a script, without making a request.
     *
     * @param recordFiles returns the folder of the files that become cordons, with one subfolder per region
     */
    public ScriptRegistrations(AwsClients aws, ScriptClock clock, Supplier<Optional<Path>> recordFiles) {
        this.clock = clock;
        this.recordFiles = recordFiles;
        balancers = new Balancers(aws);
        store = new CordonStore(aws, clock.time());
        lists = new MemberLists(store);
        warnings = new LeftOutWarnings(balancers, store, lists);
    }

    /** Returns the store, after converting the files of earlier releases. */
    public CordonStore store() {
        if (!areFilesConverted.getAndSet(true)) {
            try {
                recordFiles
                        .get()
                        .filter(Files::isDirectory)
                        .ifPresent(folder -> unconverted.addAll(
                                new RecordFiles(folder.resolve(balancers.aws().region()), balancers, store).convert()));
            } catch (RollcallException noRegion) {
                LOG.debug("cannot look for members that a script left out: " + noRegion.getMessage());
            }
        }
        return store;
    }

    private Call call(Duration timeout) {
        return new Call(balancers, store(), clock, timeout);
    }

    /** Only throttling and timeouts are retried, because nothing is out of service yet. */
    public Retry whileThrottled() {
        return clock.retry().when(e -> e.exit() == ExitCode.TEMPORARY).within(Call.WHILE_THROTTLED);
    }

    public List<String> balancers() {
        return balancers.names(whileThrottled());
    }

    /** Returns the members of a load balancer with their standing. It fails if the cordons cannot be read. */
    public List<Entry> entries(String name) {
        return list(name, store()::region);
    }

    /** Returns the instances of an Auto Scaling group with their standing. */
    public List<Entry> entriesOfGroup(String name, List<String> instances) {
        return lists.of(name, instances, store().region());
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
        return lists.of(place, rows, isHere ? read : RegionCordons.NONE);
    }

    /** A script that only reads keeps working in a subnet or with a role that has no access to EC2. */
    private RegionCordons cordonsIfReadable() {
        try {
            RegionCordons cordons = regionUnlessUnreachable();
            unreadCordons = Optional.empty();
            return cordons;
        } catch (RollcallException e) {
            if (unreadCordons.isEmpty()) {
                Log.of("ec2").warn("cannot read the cordons, so they are ignored: " + e.getMessage());
            }
            unreadCordons = Optional.of(e);
            return RegionCordons.NONE;
        }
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
        return entries(name).stream()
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
        var _ = store();
        warnings.afterListing(name, instances);
    }

    /** Fails if an earlier run of a job has left this host out. */
    public void checkLeftOutBy(String job, String self) {
        var _ = store();
        warnings.checkJob(job, self);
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
                search(instance, Optional.of(vpc).filter(id -> !id.isEmpty()), whileThrottled()).stream()
                        .map(Entry::member)
                        .toList();
        return found.isEmpty() ? new NoRegistrations(instance, balancers.aws().region()) : found;
    }

    private List<Entry> search(String instance, Optional<String> vpc, Retry retry) {
        String address = IpAddress.canonical(instance);
        if (address == null) {
            InstanceCordons host = retry.get(() -> store().hostOf(checkedId(instance), Optional.empty()));
            return lists.of(host, balancers.search(host.instance(), retry));
        }
        Optional<String> where = vpc.or(() -> retry.get(() -> balancers.onlyVpc(address)));
        InstanceCordons standIn = store().standIn(address, where);
        List<Row> rows = balancers.search(standIn.instance(), retry);
        return lists.of(cordonsIfReadable().owning(address, where).findFirst().orElse(standIn), rows).stream()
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
        Retry retry = call(timeout).retry();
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
    public InstanceCordons host(String instance, Duration timeout) {
        Retry retry = call(timeout).retry();
        String address = IpAddress.canonical(instance);
        if (address != null) {
            return retry.get(() -> store.hostOf(address, balancers.onlyVpc(address)));
        }
        return retry.get(() -> store.instance(checkedId(instance)))
                .filter(host -> !host.instance().state().isGone())
                .orElseThrow(() -> new RollcallException(
                        ExitCode.CONFIG,
                        instance + " does not exist in this account and region ("
                                + balancers.aws().region() + "), or is terminated"));
    }

    /** Looks up the load balancers and the hosts of a list. A lookup that fails is noted in the call, and its members are omitted. */
    private Map<InstanceCordons, List<ChangedMember>> byHost(
            List<Registration> members, Call call, BiFunction<Registration, Place, InstanceCordons> hostOf, Was least) {
        Map<Boolean, List<Registration>> byOrigin =
                members.stream().collect(Collectors.partitioningBy(one -> one.state() == State.ABSENT));
        var _ = call.named(byOrigin.getOrDefault(false, List.of()).stream().map(Registration::balancer));
        // An absent member comes from a cordon, which can outlive its load balancer.
        Map<String, Place> places =
                call.recorded(byOrigin.getOrDefault(true, List.of()).stream().map(Registration::balancer));
        Map<String, InstanceCordons> hosts = new HashMap<>();
        Map<InstanceCordons, List<ChangedMember>> byHost = new LinkedHashMap<>();
        for (Registration given : members) {
            Place place = places.get(given.balancer());
            if (place != null) {
                InstanceCordons found = call.retry().get(() -> hostOf.apply(given, place));
                InstanceCordons host = hosts.computeIfAbsent(found.id(), _ -> found);
                // Only a result of Registration.of has no reason. The script wants it in service, wherever it is now.
                boolean mustServe = given.isHealthy() && (given.reason().isEmpty() || least != Was.ABSENT);
                byHost.computeIfAbsent(host, _ -> new ArrayList<>())
                        .add(new ChangedMember(
                                place,
                                place.member(given.id(), given.port()),
                                host,
                                mustServe ? Was.HEALTHY : least,
                                given.state()));
            }
        }
        return byHost;
    }

    private InstanceCordons hostOf(Registration given, Place place) {
        return store.hostOf(place.member(given.id(), given.port()).id(), place.vpc());
    }

    private MemberRemoval removal(List<Registration> members, Terms terms, Duration timeout) {
        Call call = call(timeout);
        return removal(call, terms, byHost(members, call, this::hostOf, Was.ABSENT));
    }

    private MemberRemoval removal(InstanceCordons host, Terms terms, Duration timeout) {
        Call call = call(timeout);
        if (!CordonStore.isInEc2(host)
                && host.cordons().isEmpty()
                && balancers.search(host.instance(), call.retry()).isEmpty()) {
            throw new RollcallException(
                    ExitCode.CONFIG,
                    new NoRegistrations(host.id(), balancers.aws().region()).problem()
                            + ", and no instance has this address");
        }
        return removal(call, terms, Map.of(host, List.of()));
    }

    private MemberRemoval removal(Call call, Terms terms, Map<InstanceCordons, List<ChangedMember>> members) {
        unreadCordons.ifPresent(e -> {
            throw new RollcallException(
                    e.exit(),
                    "nothing was taken out, because the cordons could not be read when the members were listed: "
                            + e.getMessage(),
                    e);
        });
        return new MemberRemoval(call, terms, members);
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
        takeOut(members, LastMember.WARN, timeout);
    }

    public void takeOutUnlessLast(List<Registration> members, Duration timeout) {
        takeOut(members, LastMember.KEEP, timeout);
    }

    private void takeOut(List<Registration> members, LastMember lastMember, Duration timeout) {
        if (!isNothingToDo(members, "nothing was taken out")) {
            removal(members, new Terms(Kind.LASTING, new Scope.Members(), lastMember, "", task()), timeout)
                    .takeOut(life);
        }
    }

    /** Cordons a host until it is put back. */
    public void takeOut(InstanceCordons host, String reason, boolean acceptsOutage, Duration timeout) {
        removal(host, lasting(reason, acceptsOutage), timeout).takeOut(Optional.empty());
        Log.of(host.id())
                .info("taken out" + (CordonStore.isInEc2(host) ? "; " + PutBackAdvice.putBack(host.id()) : ""));
    }

    public Preview previewTakeOut(InstanceCordons host, String reason, boolean acceptsOutage, Duration timeout) {
        return removal(host, lasting(reason, acceptsOutage), timeout).preview();
    }

    private static Terms lasting(String reason, boolean acceptsOutage) {
        String text = Printable.escape(reason.strip());
        if (text.length() > CordonTags.LONGEST_VALUE) {
            throw new RollcallException(
                    ExitCode.USAGE,
                    "the reason has " + text.length() + " characters: expected at most " + CordonTags.LONGEST_VALUE);
        }
        return new Terms(
                Kind.LASTING, new Scope.Instance(), acceptsOutage ? LastMember.ACCEPT : LastMember.KEEP, text, task());
    }

    private static Terms temporary(Scope scope, Task task) {
        String reason = switch (task) {
            case Task.Other _ -> "";
            case Task.Job job -> "the job " + job.name();
            case Task.Roll roll -> "a roll of " + roll.fleet();
        };
        return new Terms(Kind.TEMPORARY, scope, LastMember.KEEP, reason, task);
    }

    public void whileOut(String instance, Duration timeout, Runnable block) {
        removal(host(instance, timeout), temporary(new Scope.Instance(), task()), timeout)
                .whileOut(block, () -> {})
                .run();
    }

    public void whileOut(List<Registration> members, Duration timeout, Runnable block) {
        if (members instanceof NoRegistrations none) {
            throw new RollcallException(ExitCode.CONFIG, none.problem());
        }
        if (!isNothingToDo(members, "the block did not run")) {
            removal(members, temporary(new Scope.Members(), task()), timeout)
                    .whileOut(block, () -> {})
                    .run();
        }
    }

    /** Prepares the turn of a whole instance in a roll. */
    public RollTurn turn(Task.Roll roll, String instance, Duration timeout) {
        return new RollTurn(removal(host(instance, timeout), temporary(new Scope.Instance(), roll), timeout));
    }

    /** Prepares the turn of some members of one host in a roll. */
    public RollTurn turn(Task.Roll roll, List<Registration> members, Scope scope, Duration timeout) {
        return new RollTurn(removal(members, temporary(scope, roll), timeout));
    }

    /** Returns the host of a fleet's member. */
    public InstanceCordons hostIn(String fleet, String id) {
        return store().hostOf(
                        id,
                        IpAddress.canonical(id) == null
                                ? Optional.empty()
                                : balancers.named(fleet).vpc());
    }

    public void putBack(List<Registration> members, Duration timeout) {
        if (!isNothingToDo(members, "nothing was put back")) {
            Call call = call(timeout);
            // Like the tools, a script that cannot read the cordons ignores them when it registers a member.
            RegionCordons cordons = cordonsIfReadable();
            BiFunction<Registration, Place, InstanceCordons> hostOf = (given, place) -> {
                String id = place.member(given.id(), given.port()).id();
                return cordons.owning(id, place.vpc()).findFirst().orElseGet(() -> store.standIn(id, place.vpc()));
            };
            new PutBack(call).members(byHost(members, call, hostOf, Was.UNHEALTHY));
        }
    }

    /** Ends the cordons of a host, and returns them. */
    public List<Cordon> putBack(InstanceCordons host, Duration timeout) {
        Call call = call(timeout);
        List<Cordon> ended = new PutBack(call).instance(host);
        Optional<Placement> unrecorded = unconverted.stream()
                .filter(one ->
                        CordonStore.isInEc2(host) && host.owns(one.member().id(), Optional.empty()))
                .findFirst();
        if (unrecorded.isPresent()) {
            throw RollcallException.withRemedy(
                    ExitCode.CONFIG,
                    unrecorded.get() + " stays out, because no cordon records it",
                    PutBackAdvice.register(unrecorded.get()),
                    null);
        }
        if (ended.isEmpty()) {
            List<Row> rows = balancers.search(host.instance(), call.retry());
            if (!rows.isEmpty() && rows.stream().allMatch(row -> row.health().state() == State.IN_SERVICE)) {
                Log.of(host.id()).info("nothing to put back, because it is in service");
            } else if (CordonStore.isInEc2(host)) {
                Log.of(host.id())
                        .warn("nothing to put back, because it has no cordon; it is "
                                + (rows.isEmpty() ? "in no load balancer" : "not in service"));
            } else {
                throw new RollcallException(
                        ExitCode.CONFIG,
                        host.id()
                                + " is not in service, and belongs to no instance, so there is no record of where it was;"
                                + " pass Registration.of(BALANCER, ADDRESS) to putBack");
            }
        }
        return ended;
    }

    public Preview previewPutBack(InstanceCordons host, Duration timeout) {
        return new PutBack(call(timeout)).preview(host);
    }
}
