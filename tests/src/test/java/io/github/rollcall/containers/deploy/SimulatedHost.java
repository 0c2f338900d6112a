package io.github.rollcall.containers.deploy;

import static org.assertj.core.api.Assertions.assertThat;

import io.github.rollcall.check.internal.Report;
import io.github.rollcall.containers.discovery.Announcement;
import io.github.rollcall.containers.discovery.DrainingName;
import io.github.rollcall.containers.replica.Reference;
import io.github.rollcall.containers.replica.Replica;
import io.github.rollcall.containers.replica.ServiceDefinition;
import io.github.rollcall.harness.InProcess;
import io.github.rollcall.harness.Simulation;
import io.github.rollcall.harness.aws.Balancer;
import io.github.rollcall.harness.aws.StrictAws;
import io.github.rollcall.loadbalancer.Member;
import io.github.rollcall.membership.internal.AwsMemberSource;
import io.github.rollcall.tool.Log;
import io.github.rollcall.tool.RollcallException;
import io.github.rollcall.tool.Shutdown;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;

/**
 * Docker, the daemon and lbmanager on a simulated clock. Each replica has its own address. The host records a loss if a working replica
 * stops before its linger has ended, or before a successor is in service.
 */
final class SimulatedHost implements ServiceHost, AutoCloseable {
    static final List<String> GROUPS = List.of("api", "admin");

    /** Ends the command without any clean-up, as SIGKILL does. */
    static final class Killed extends Error {
        private static final long serialVersionUID = 1;
    }

    final class Container {
        final int number;
        final int release = releases;
        final List<String> groups = label;
        final Member member;
        int composeNumber;
        String name;
        Replica.State state = Replica.State.CREATED;
        Duration lastRegistered = Duration.ofHours(-1);

        Container() {
            this(++created);
        }

        Container(int number) {
            this.number = number;
            member = new Member("10.0.0." + number, 8080);
            composeNumber = number;
            name = "api-" + number;
        }

        boolean serves() {
            return state == Replica.State.READY
                    && GROUPS.stream()
                            .anyMatch(group -> aws.ipTargetGroup(group).state(member) == Balancer.State.HEALTHY);
        }

        Replica view() {
            List<Announcement> members = groups.stream()
                    .map(group -> SampleReplicas.member(group, member.id(), 8080))
                    .toList();
            return new Replica(
                    "" + number,
                    name,
                    state,
                    false,
                    true,
                    members,
                    List.of(),
                    Set.of(),
                    Set.of(),
                    List.of(),
                    Set.of(),
                    new Replica.Addresses(List.of(), List.of()),
                    List.of(),
                    List.of(),
                    new Replica.Origin(List.of(), "/shop", false, "" + composeNumber, Optional.empty(), ""));
        }
    }

    final Simulation time;
    final StrictAws aws;
    final int count;
    final List<Container> containers = new ArrayList<>();
    final List<String> losses = new ArrayList<>();
    Shutdown shutdown;
    List<String> label = List.of("api");
    List<String> wouldStop = List.of();
    List<Client> clients = List.of(new Client("proxy", true, false));
    Consumer<Container> afterStart = container -> {};

    /** Runs before each reading and after each change, with the name of the step. */
    Consumer<String> atEachStep = step -> {};

    /** Is added to the few seconds in which a replica becomes healthy. */
    Duration startTime = Duration.ZERO;

    boolean hasImage = true;
    boolean isLocked;
    boolean canRegister = true;
    boolean canDeregister = true;

    /** As with lbmanager's {@code --max-removals}, a change that would remove more members removes none. */
    int maxRemovals = Integer.MAX_VALUE;

    int secondsWithoutService;
    int releases;
    String log = "";
    private int created;

    SimulatedHost(long seed, int count) {
        this.count = count;
        time = new Simulation(seed);
        aws = new StrictAws(time).lag(Duration.ZERO, Duration.ofSeconds(10));
        GROUPS.forEach(group -> aws.ipTargetGroup(group).deregistrationDelay(Duration.ofSeconds(20)));
        create(count);
        start(count);
        reconcile();
        settle();
        secondsWithoutService = 0;
    }

    private void reconcile() {
        boolean hasReplacement = containers.stream()
                .anyMatch(one -> one.state == Replica.State.READY && !one.name.endsWith(DrainingName.SUFFIX));
        for (String name : GROUPS) {
            Balancer group = aws.ipTargetGroup(name);
            List<Member> keys = containers.stream()
                    .filter(one -> one.state == Replica.State.READY && one.groups.contains(name))
                    .filter(one -> !hasReplacement || !one.name.endsWith(DrainingName.SUFFIX))
                    .map(one -> one.member)
                    .toList();
            containers.stream()
                    .filter(one -> group.state(one.member).isRegistered())
                    .forEach(one -> one.lastRegistered = time.elapsed());
            keys.stream().filter(key -> canRegister).forEach(group::register);
            List<Member> surplus = group.registered().stream()
                    .filter(member -> !keys.contains(member))
                    .toList();
            if (canDeregister && surplus.size() <= maxRemovals) {
                surplus.forEach(group::deregister);
            }
        }
        secondsWithoutService += containers.stream().anyMatch(Container::serves) ? 0 : 1;
        time.after(Duration.ofSeconds(1), this::reconcile);
    }

    void settle() {
        time.sleep(Duration.ofMinutes(1));
    }

    private Service service(String options) {
        shutdown = time.shutdown();
        DeployRequest request = SampleReplicas.request(options);
        StepWait wait = new StepWait(request.timeout(), shutdown, time.random()::nextDouble, Log.of("api"));
        return new Service(this, new AwsMemberSource(aws.clients("deploy", 0)), request, wait);
    }

    Report check(String options) {
        return new DeploymentCheck(service(options)).run();
    }

    /** Deploys a new release, and returns the exit code. */
    int deploy(String options) {
        releases++;
        Service service = service(options);
        try (InProcess.Recording recording = new InProcess.Recording()) {
            try {
                new Deployment(service).run();
                return 0;
            } catch (RollcallException e) {
                service.log().error(e.getMessage());
                return e.exit();
            } catch (Killed e) {
                return 137;
            } finally {
                log = recording.err();
            }
        }
    }

    List<String> names() {
        return containers.stream().map(one -> one.name).toList();
    }

    @Override
    public List<Replica> replicas() {
        atEachStep.accept("read");
        return containers.stream().map(Container::view).toList();
    }

    @Override
    public List<Client> clients() {
        return clients;
    }

    @Override
    public List<Reference> referencesTo(List<Replica> replicas) {
        return List.of();
    }

    @Override
    public Clearance tryLock() {
        return isLocked ? new Clearance(Clearance.Kind.PENDING, "busy") : Clearance.CLEAR;
    }

    @Override
    public ServiceDefinition definition(Consumer<String> warnings) {
        return new ServiceDefinition(
                "shop", Optional.of(count), false, List.of("the service migrate"), true, List.of(), List.of());
    }

    @Override
    public Optional<Replica> preview() {
        atEachStep.accept("preview");
        return hasImage ? Optional.of(new Container(0).view()) : Optional.empty();
    }

    @Override
    public void discard(Replica replica) {
        assertThat(replica.state()).isEqualTo(Replica.State.CREATED);
        remove(replica);
    }

    @Override
    public List<String> wouldStop(int total) {
        assertThat(total).isGreaterThanOrEqualTo(containers.size());
        return wouldStop;
    }

    @Override
    public void create(int total) {
        assertThat(total).as("Compose would remove the surplus").isGreaterThanOrEqualTo(containers.size());
        while (containers.size() < total) {
            containers.add(new Container());
            atEachStep.accept("create");
        }
    }

    @Override
    public void start(int total) {
        assertThat(containers).hasSize(total);
        for (Container one : List.copyOf(containers)) {
            if (one.state.isStopped()) {
                one.state = Replica.State.STARTING;
                time.after(
                        startTime.plusSeconds(1L + time.random().nextInt(8)),
                        () -> one.state = one.state == Replica.State.STARTING ? Replica.State.READY : one.state);
                afterStart.accept(one);
                atEachStep.accept("start");
            }
        }
    }

    @Override
    public void rename(Replica replica, String name) {
        find(replica).ifPresent(one -> one.name = name);
        atEachStep.accept("rename");
    }

    @Override
    public void remove(List<Replica> replicas) {
        replicas.forEach(this::remove);
    }

    private void remove(Replica replica) {
        find(replica).ifPresent(one -> {
            containers.remove(one);
            if (one.state.isUp() && time.elapsed().minus(one.lastRegistered).toSeconds() < 30) {
                losses.add(one.name + " stopped while it could get requests");
            }
            if (one.state == Replica.State.READY && containers.stream().noneMatch(Container::serves)) {
                losses.add(one.name + " stopped without a successor");
            }
        });
        atEachStep.accept("remove");
    }

    @Override
    public List<String> saveEvidence(Replica replica) {
        return List.of("saved the log of " + replica.name());
    }

    private Optional<Container> find(Replica replica) {
        return containers.stream()
                .filter(one -> replica.id().equals("" + one.number))
                .findFirst();
    }

    @Override
    public void close() {
        aws.close();
        time.close();
    }
}
