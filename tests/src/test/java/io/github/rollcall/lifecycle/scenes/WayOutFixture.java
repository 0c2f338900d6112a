package io.github.rollcall.lifecycle.scenes;

import static java.time.Duration.ofHours;
import static java.time.Duration.ofMinutes;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;

import io.github.rollcall.containers.publish.Draining;
import io.github.rollcall.containers.publish.HostTraffic;
import io.github.rollcall.containers.publish.Listing;
import io.github.rollcall.elbpresence.ElbPresenceService;
import io.github.rollcall.harness.Simulation;
import io.github.rollcall.harness.aws.Balancer;
import io.github.rollcall.harness.aws.Balancer.State;
import io.github.rollcall.harness.aws.ScalingInstance;
import io.github.rollcall.harness.aws.SimulatedPresence;
import io.github.rollcall.harness.aws.SimulatedPresence.Run;
import io.github.rollcall.harness.aws.StrictAws;
import io.github.rollcall.lbmanager.announce.AnnounceDaemon;
import io.github.rollcall.lbmanager.announce.AnnounceWaits;
import io.github.rollcall.lbmanager.announce.AnnouncedKey;
import io.github.rollcall.lifecycle.Lifecycle;
import io.github.rollcall.lifecycle.Presence;
import io.github.rollcall.loadbalancer.Member;
import io.github.rollcall.membership.MemberKey;
import io.github.rollcall.membership.internal.AwsMemberSource;
import io.github.rollcall.membership.internal.KeyLinger;
import io.github.rollcall.membership.internal.KeyObserver;
import io.github.rollcall.process.Monitoring;
import io.github.rollcall.script.Registration;
import io.github.rollcall.script.SimulatedClock;
import io.github.rollcall.script.internal.members.ScriptRegistrations;
import io.github.rollcall.tool.ExitCode;
import io.github.rollcall.tool.RollcallException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicReference;

/** One instance in a target group and in a group with a termination hook. It starts a caller, and checks the rule at each step. */
final class WayOutFixture implements AutoCloseable {
    static final String ID = "i-1";
    private static final Duration LINGER = ofSeconds(20);
    private static final Duration TIMEOUT = ofMinutes(10);
    private static final Duration TTL = ofSeconds(30);
    private static final Duration LAG = ofSeconds(4);

    /** No caller can notice a registration that is younger than the lag plus the time between a read and a completion. */
    private static final Duration TOO_RECENT = LAG.plusSeconds(3);

    final Simulation simulation = new Simulation(49);
    final StrictAws aws = new StrictAws(simulation).lag(LAG);
    final Balancer api = aws.targetGroup("api").deregistrationDelay(ofMinutes(1));
    final ScalingInstance instance =
            aws.group("web").terminationHook("drain", ofMinutes(2)).instance(ID);
    final Caller caller;

    /** These are the caller's options for notices and hooks. */
    String lifecycleOptions = "--termination-hook drain";

    /** This is the target group as the caller names it. */
    String named = "api";

    /** If this is false, the caller does not know where to look: it has no address, its search is denied, or Docker does not respond. */
    boolean canSearch = true;

    /** This is true if the manual documents that the caller gives up in this scene. */
    boolean mayGiveUp;

    /** This is true if another registration can begin and be drained between two reads, so that no linger follows it. */
    boolean mayMissLinger;

    private final SimulatedRegistry registry = new SimulatedRegistry(simulation, aws, api, ID);
    private final List<Balancer> balancers = new ArrayList<>(List.of(api));
    private final Path state;
    private Duration lastTraffic = Duration.ZERO;
    private Optional<Duration> registeredByOtherAt = Optional.empty();
    private int completions;
    private Run run;
    private boolean hasExited;

    WayOutFixture(Caller caller, Path state) {
        this.state = state;
        this.caller = caller;
        simulation.checkAtEveryStep(this::checkRule);
    }

    private void checkRule() {
        boolean hasTraffic =
                balancers.stream().anyMatch(each -> each.state(each == api ? ID : "10.0.0.1") != State.ABSENT);
        if (hasTraffic) {
            lastTraffic = simulation.elapsed();
        }
        if (instance.completions().size() > completions) {
            completions++;
            mayGiveUp |= registeredByOtherAt
                    .filter(time -> simulation.elapsed().minus(time).compareTo(TOO_RECENT) < 0)
                    .isPresent();
            if (!mayGiveUp) {
                assertThat(hasTraffic).as("traffic when the hook is completed").isFalse();
                assertThat(
                                lastTraffic.isZero() || mayMissLinger
                                        ? LINGER
                                        : simulation.elapsed().minus(lastTraffic))
                        .as("the linger after the drain")
                        .isGreaterThanOrEqualTo(LINGER);
            }
        }
        if (!hasExited && run != null && run.exitCode() != null) {
            hasExited = true;
            // Without a notice, a tool with keys only deletes them and lingers.
            boolean awaitsDrain = !caller.usesKeys() || !instance.state().equals("InService");
            if (run.exitCode() == 0 && awaitsDrain && !mayGiveUp) {
                assertThat(hasTraffic).as("traffic when success is reported").isFalse();
            }
        }
    }

    /** Puts the instance in service, and lets the given time pass. */
    void serve(Duration time) {
        if (!canSearch) {
            balancers.add(aws.ipTargetGroup("byip").with("10.0.0.1"));
        }
        if (!canSearch && caller == Caller.DEREGISTER_ONLY) {
            // The simulation has no EC2, so the search must fail before it looks up the addresses.
            aws.deny("DescribeTargetGroups");
        }
        if (caller.isDaemon()) {
            start();
        }
        if (!caller.isDaemon()) {
            api.register(new Member(ID, null));
        }
        simulation.sleep(time);
    }

    void serve() {
        serve(ofMinutes(1));
        assertThat(api.state(ID).isRegistered() || !canSearch || !named.equals("api"))
                .isTrue();
    }

    /** Scales the instance in. A daemon notices that, and any other caller is started. */
    void scaleIn() {
        instance.terminate();
        if (!caller.isDaemon()) {
            start();
        }
    }

    /** Stops a daemon, or starts any other caller, without a notice. */
    void stop() {
        if (caller.isDaemon()) {
            run.stop();
        } else {
            start();
        }
    }

    void restart() {
        run.kill();
        registry.expire(TTL);
        start();
    }

    /** Registers the instance as an operator would. */
    void registerByAnotherClient() {
        api.register(new Member(ID, null));
        registeredByOtherAt = Optional.of(simulation.elapsed());
    }

    void deleteTargetGroup() {
        aws.delete(api);
        balancers.remove(api);
        // A deleted load balancer has no connections that a linger could wait for.
        lastTraffic = Duration.ZERO;
    }

    /** Starts a daemon beside the caller. It has no hook, so that only the caller can complete one. */
    void startSuccessor() {
        start(caller.isDaemon() ? caller : Caller.DAEMON, "--leave-on scale-in");
    }

    /** Lets the departure run its course, stops a daemon, and returns the exit code and what happened to the hook. */
    String result() {
        simulation.runUntil(() -> hasExited || instance.isTerminated(), ofMinutes(20));
        return stopAndExit() + (instance.completions().contains("drain CONTINUE") ? " hook" : "");
    }

    /** Stops a daemon, and returns the caller's exit code. */
    int stopAndExit() {
        run.stop();
        assertThat(simulation.runUntil(() -> hasExited, ofHours(2))).isTrue();
        return run.exitCode();
    }

    void start() {
        hasExited = false;
        run = start(caller, lifecycleOptions);
    }

    private Run start(Caller which, String lifecycle) {
        String waits = " --linger " + LINGER.toSeconds() + "s --drain-timeout " + TIMEOUT.toSeconds() + "s ";
        String targets = "--target-group " + named;
        return switch (which) {
            case DAEMON ->
                new SimulatedPresence(simulation, aws, targets + (canSearch ? "" : ",byip") + waits + lifecycle)
                        .daemon(instance);
            case DEREGISTER_ONLY ->
                new SimulatedPresence(simulation, aws, (canSearch ? targets : "--everywhere") + waits + lifecycle)
                        .start(instance, ElbPresenceService::deregisterOnly);
            case ANNOUNCE -> new SimulatedPresence(simulation, aws, lifecycle).startOther(instance, this::announce);
            case ETCD_PRESENCE ->
                new SimulatedPresence(simulation, aws, lifecycle).startOther(instance, this::etcdPresence);
            case SCRIPT ->
                new SimulatedPresence(simulation, aws, lifecycle)
                        .startOther(instance, (_, process) -> takeOut(process));
        };
    }

    private String key() {
        return "alb/us-east-1/" + named + "/multiple/" + ID;
    }

    private KeyObserver observer() {
        return new KeyObserver(new AwsMemberSource(aws.clients(ID, 2)), (kind, name) -> Optional.empty());
    }

    private int announce(Lifecycle lifecycle, Run process) {
        AnnouncedKey key =
                new AnnouncedKey("/lb", key(), (deleted, confirmed) -> registry.lease(named.equals("api"), confirmed));
        AnnounceWaits waits = new AnnounceWaits(
                AnnounceWaits.ReadyWhen.KEY_WRITTEN,
                AnnounceWaits.LaunchHook.NONE,
                TTL,
                TIMEOUT,
                KeyLinger.fixed(LINGER));
        return new AnnounceDaemon(
                        key,
                        Optional.empty(),
                        observer(),
                        waits,
                        lifecycle,
                        process.shutdown(),
                        Monitoring.none(),
                        process.host())
                .run();
    }

    /** Stands in for the publisher, which withholds the containers while a notice applies. */
    private int etcdPresence(Lifecycle lifecycle, Run process) {
        AtomicReference<HostTraffic> traffic = new AtomicReference<>();
        AnnouncedKey.Storage keys =
                registry.lease(named.equals("api"), () -> traffic.get().wake());
        traffic.set(new HostTraffic(
                new Draining(lifecycle, Optional.empty(), false, KeyLinger.fixed(LINGER), TIMEOUT, TTL),
                this::observer,
                keys::isInSync,
                keys::close,
                process.shutdown(),
                process.host()));
        traffic.get().watchNotices(() -> {
            if (canSearch) {
                boolean isPresent = lifecycle.presence() instanceof Presence.Present;
                Set<MemberKey> members = Set.of(MemberKey.parse(key()));
                keys.setDesired(isPresent ? Map.of(key(), "") : Map.of());
                traffic.get().published(new Listing(members, Optional.of(members), isPresent, false));
            }
        });
        return traffic.get().run(Monitoring.none());
    }

    private int takeOut(Run process) {
        if (!canSearch) {
            aws.deny("DescribeInstances");
        }
        ScriptRegistrations script = new ScriptRegistrations(
                aws.clients("script", 2), SimulatedClock.of(process.host()), () -> Optional.of(state));
        try {
            script.takeOut(
                    canSearch ? List.of(Registration.of("tg/" + named, ID)) : script.registrations(ID, ""), TIMEOUT);
            return ExitCode.OK;
        } catch (RollcallException e) {
            return e.exit();
        }
    }

    @Override
    public void close() {
        simulation.close();
    }
}
