package io.github.rollcall.elbpresence.registration;

import io.github.rollcall.aws.AwsClients;
import io.github.rollcall.aws.internal.Polling;
import io.github.rollcall.ec2.InstanceIdentity;
import io.github.rollcall.elbpresence.targets.AddressLookup;
import io.github.rollcall.elbpresence.targets.OwnCordons;
import io.github.rollcall.elbpresence.targets.Target;
import io.github.rollcall.lifecycle.internal.LeaveOutcome;
import io.github.rollcall.lifecycle.internal.LeaveOutcome.Drained;
import io.github.rollcall.lifecycle.internal.LeaveOutcome.Misconfigured;
import io.github.rollcall.lifecycle.internal.LeaveOutcome.NeverRegistered;
import io.github.rollcall.lifecycle.internal.LeaveOutcome.Presumed;
import io.github.rollcall.lifecycle.internal.LeaveOutcome.RegisteredAgain;
import io.github.rollcall.lifecycle.internal.LeaveOutcome.StillDraining;
import io.github.rollcall.lifecycle.internal.LeaveOutcome.TimedOut;
import io.github.rollcall.lifecycle.internal.LeaveOutcome.Unknown;
import io.github.rollcall.lifecycle.internal.LeaveOutcome.Withdrawn;
import io.github.rollcall.lifecycle.internal.Period;
import io.github.rollcall.lifecycle.internal.Route;
import io.github.rollcall.loadbalancer.ClassicLoadBalancer;
import io.github.rollcall.loadbalancer.LoadBalancer;
import io.github.rollcall.loadbalancer.MembershipSearch;
import io.github.rollcall.loadbalancer.TargetGroupClient;
import io.github.rollcall.process.ChangeHistory;
import io.github.rollcall.tool.ExitCode;
import io.github.rollcall.tool.Log;
import io.github.rollcall.tool.OutageLog;
import io.github.rollcall.tool.RollcallException;
import io.github.rollcall.tool.internal.Retry;
import io.github.rollcall.tool.internal.Timeline;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.function.ToIntFunction;
import org.jspecify.annotations.NullMarked;

/** The targets of one run, which are named on the command line or found by a search. One thread at a time may use it. */
@NullMarked
public final class TargetSet {
    private record Search(MembershipSearch groups, AddressLookup addresses) {}

    private final Log log = Log.of("elb-presence");
    private final AwsClients aws;
    private final Supplier<InstanceIdentity> identity;
    private final Map<String, String> environment;
    private final Timeline timeline;
    private final OwnCordons cordons;
    private final ChangeHistory changes = new ChangeHistory();
    private final OtherPorts otherPorts = new OtherPorts();
    private final Map<String, Target> byKey = new LinkedHashMap<>();
    private Optional<Search> search = Optional.empty();

    public TargetSet(
            AwsClients aws, Supplier<InstanceIdentity> identity, Map<String, String> environment, Timeline timeline) {
        this.environment = environment;
        this.aws = aws;
        this.identity = identity;
        this.timeline = timeline;
        this.cordons = new OwnCordons(aws, identity, environment, timeline);
    }

    public void add(List<String> names, List<TargetGroupClient.Ref> groups) {
        names.forEach(name -> add(Target.labelOf(name), () -> ClassicLoadBalancer.named(aws, name)));
        for (TargetGroupClient.Ref group : groups) {
            otherPorts.add(add(Target.labelOf(group), () -> TargetGroupClient.find(aws, group)), group);
        }
    }

    /** Returns new targets for the same instance, which do not belong to this set. */
    public List<Target> others(List<String> names, List<TargetGroupClient.Ref> groups) {
        TargetSet others = new TargetSet(aws, identity, environment, timeline);
        others.add(names, groups);
        return others.all();
    }

    private Target add(String label, Supplier<LoadBalancer> finder) {
        return byKey.computeIfAbsent(
                label, key -> new Target(label, finder, identity, cordons::covering, changes, environment, timeline));
    }

    public void addEverywhere(Supplier<Optional<String>> vpc, AddressLookup addresses) {
        MembershipSearch groups = new MembershipSearch(aws, identity, vpc);
        groups.lookUpAddressesWith(addresses::find);
        search = Optional.of(new Search(groups, addresses));
    }

    public List<Target> all() {
        return List.copyOf(byKey.values());
    }

    public OwnCordons cordons() {
        return cordons;
    }

    Timeline timeline() {
        return timeline;
    }

    public OtherPorts otherPorts() {
        return otherPorts;
    }

    public ChangeHistory changes() {
        return changes;
    }

    /** Runs an action for each target on its own thread, and returns the highest exit code. */
    int forEach(ToIntFunction<Target> action) {
        TargetTasks tasks = new TargetTasks(timeline);
        byKey.values().forEach(target -> tasks.start(target, () -> action.applyAsInt(target)));
        return tasks.worstExitCode();
    }

    /** Passes on a route for each named target, and one for the search, which passes on a route for each target that it finds. */
    public void routes(Consumer<Route> found) {
        Consumer<Target> leave =
                target -> found.accept(new TargetRoute(target, otherPorts, TargetRoute.UsedBy.DEREGISTER_ONLY));
        all().forEach(leave);
        search.ifPresent(everywhere -> found.accept(new SearchRoute(everywhere, leave)));
    }

    /** Adds the targets that the search finds, and returns its exit code. A transient failure is retried for the given time. */
    int search(Duration patience) {
        if (search.isEmpty()) {
            return ExitCode.OK;
        }
        Polling polling = Polling.ofChanges(timeline::random);
        try {
            Retry.withDelays((failure, failures) -> polling.nextPause())
                    .within(patience)
                    .clock(timeline::nanoTime, Period.endless(timeline)::sleep)
                    .logging(new OutageLog(log))
                    .get(() -> polling.call(() -> resume(search.get(), target -> {})));
            return ExitCode.OK;
        } catch (RollcallException e) {
            logIncomplete(e);
            return e.isTransient() ? ExitCode.TEMPORARY : e.exit();
        }
    }

    private LeaveOutcome resume(Search everywhere, Consumer<Target> found) {
        everywhere.groups.resumeWithAddressLookup(result -> addFound(result, found));
        if (byKey.isEmpty()) {
            log.info(
                    everywhere.addresses.hasFoundNoAddress()
                            ? "no registration by instance ID was found; to search target groups of type ip, add --private-ip"
                            : "the instance is in no load balancer or target group of this region");
        }
        return new NeverRegistered();
    }

    private void addFound(MembershipSearch.Found result, Consumer<Target> found) {
        // One target group can have several addresses of the instance on the same port.
        String key = result.instance().equals(identity.get())
                ? result.label()
                : result.label() + " " + result.instance().privateIp();
        if (!byKey.containsKey(key)) {
            Target target = new Target(
                    result.label(),
                    result::loadBalancer,
                    result::instance,
                    cordons::covering,
                    changes,
                    environment,
                    timeline);
            byKey.put(key, target);
            target.noteFound();
            found.accept(target);
        }
    }

    private void logIncomplete(RollcallException cause) {
        log.error("the search is incomplete; the instance may still be registered: " + cause.getMessage());
    }

    /** Stands for every target that the search has not found yet. */
    private final class SearchRoute implements Route {
        private final Search everywhere;
        private final Consumer<Target> found;

        SearchRoute(Search everywhere, Consumer<Target> found) {
            this.everywhere = everywhere;
            this.found = found;
        }

        @Override
        public LeaveOutcome withdraw(Period period, Trigger trigger) {
            everywhere.addresses.setForHook(trigger.isForHook());
            try {
                return resume(everywhere, found);
            } catch (RollcallException e) {
                if (e.isTransient()) {
                    throw e;
                }
                return everywhere.addresses.hasGivenUp()
                        ? new Unknown(new RollcallException(ExitCode.TEMPORARY, String.valueOf(e.getMessage())))
                        : new Misconfigured(e);
            }
        }

        @Override
        public void ended(LeaveOutcome outcome, Period period, Trigger trigger) {
            switch (outcome) {
                case Unknown(RollcallException cause) -> logIncomplete(cause);
                case Misconfigured(RollcallException cause) -> logIncomplete(cause);
                case Drained _,
                        NeverRegistered _,
                        Withdrawn _,
                        StillDraining _,
                        RegisteredAgain _,
                        Presumed _,
                        TimedOut _ -> {}
            }
        }

        @Override
        public Log log() {
            return log;
        }
    }
}
