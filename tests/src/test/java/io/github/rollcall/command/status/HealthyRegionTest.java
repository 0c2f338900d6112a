package io.github.rollcall.command.status;

import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonElement;
import com.google.gson.JsonParser;
import io.github.rollcall.clustercron.command.RunResult;
import io.github.rollcall.clustercron.coordination.JobStore;
import io.github.rollcall.clustercron.history.Expectation;
import io.github.rollcall.clustercron.history.Recording;
import io.github.rollcall.clustercron.history.RunIdentity;
import io.github.rollcall.clustercron.store.StoreChoice;
import io.github.rollcall.etcd.EtcdConnection;
import io.github.rollcall.harness.EtcdServer;
import io.github.rollcall.harness.InProcess;
import io.github.rollcall.harness.InProcess.Run;
import io.github.rollcall.harness.aws.Balancer;
import io.github.rollcall.harness.aws.ScalingGroup;
import io.github.rollcall.harness.aws.StrictAws;
import io.github.rollcall.loadbalancer.Member;
import io.github.rollcall.loadbalancer.internal.cordon.Cordon;
import io.github.rollcall.loadbalancer.internal.cordon.Placement;
import io.github.rollcall.tool.internal.Timeline;
import java.time.Duration;
import java.time.Instant;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Runs {@code rollcall status} in one region that has the usual kinds of fleets, first healthy and then with faults. */
class HealthyRegionTest {
    private static final String KEYS = "/lbManager/alb/us-east-1/";
    private static final Duration DRAIN = ofSeconds(30);
    private static final Duration FIRST_CHECKS = ofSeconds(10);

    private final AtomicLong nanos = new AtomicLong();
    private final StrictAws aws = new StrictAws(nanos::get, _ -> {}, new Random(1)).withoutLimits();
    private InProcess status = InProcess.script("rollcall").aws(aws.url()).args("status");

    @BeforeEach
    void buildRegion() {
        hosts("web", 1, 4).attach(balancer("web").with("i-00000011", "i-00000012", "i-00000013", "i-00000014"));
        // elb-presence registers these hosts.
        hosts("api", 2, 3);
        balancer("api").with("i-00000021", "i-00000022", "i-00000023");
        aws.classic("api-old").with("i-00000021", "i-00000022", "i-00000023");
        // lbmanager and ECS register containers on 2 of the 4 hosts, with the ports that Docker has chosen.
        hosts("docker", 3, 4);
        balancer("shop").register(new Member("i-00000031", 32768)).register(new Member("i-00000032", 32768));
        balancer("ecs").register(new Member("i-00000032", 32769)).register(new Member("i-00000033", 32768));
        // The tasks of ECS have their own network interfaces, and the pods of EKS have addresses of their nodes.
        aws.ipTargetGroup("tasks").with("10.0.9.1", "10.0.9.2");
        hosts("nodes", 4, 3);
        aws.instance("i-00000041").addresses("10.0.4.1", "10.0.4.101", "10.0.4.102");
        aws.ipTargetGroup("pods").with("10.0.4.101", "10.0.4.102");
        hosts("app", 5, 2)
                .attach(balancer("blue").with("i-00000051", "i-00000052"))
                .attach(balancer("green").withoutListener().with("i-00000051"));
        pass(FIRST_CHECKS);
    }

    @AfterEach
    void stop() {
        aws.close();
    }

    private ScalingGroup hosts(String group, int subnet, int count) {
        for (int i = 1; i <= count; i++) {
            String id = "i-000000" + subnet + i;
            aws.group(group).instance(id);
            aws.instance(id).tag(Map.of("Name", group)).addresses("10.0." + subnet + "." + i);
        }
        return aws.group(group);
    }

    private Balancer balancer(String name) {
        return aws.targetGroup(name).deregistrationDelay(DRAIN).healthyAfter(FIRST_CHECKS);
    }

    private void pass(Duration time) {
        nanos.addAndGet(time.toNanos());
    }

    private Run assertHealthy(String moment) {
        Run run = status.run();
        assertThat(run.exit()).as("%s: %s", moment, run).isZero();
        return run;
    }

    /** Returns the cordon of a roll that stays alive, however long the test takes. */
    private Cordon cordon(Cordon.State state, String group, String host, int... ports) {
        return new Cordon(
                "roll",
                Cordon.Kind.TEMPORARY,
                state,
                new Cordon.Scope.Instance(),
                new Cordon.Origin("alice", Instant.now(), "", new Cordon.Task.Roll("tg/" + group)),
                Optional.of(Instant.now().plus(Duration.ofHours(1))),
                Arrays.stream(ports)
                        .mapToObj(port -> new Cordon.Removed(Placement.inGroup(group, host, port), true))
                        .toList());
    }

    /** Makes the changes of a roll that gives these hosts their turns at once, and runs the status after each change. */
    private void turn(String group, int port, Runnable command, int newPort, String... ids) {
        List<String> hosts = List.of(ids);
        Balancer balancer = balancer(group);
        hosts.forEach(host -> aws.instance(host).cordon(cordon(Cordon.State.IN_FORCE, group, host, port)));
        assertThat(assertHealthy("cordoned").out()).contains("registered, although cordoned by alice");
        pass(ofSeconds(10));
        hosts.forEach(host -> balancer.deregister(new Member(host, port)));
        assertHealthy("draining");
        pass(DRAIN);
        command.run();
        assertHealthy("running the command");
        hosts.forEach(host -> aws.instance(host).cordon(cordon(Cordon.State.RETURNING, group, host, port)));
        assertHealthy("about to return");
        hosts.forEach(host -> balancer.failHealthChecks(host).register(new Member(host, newPort)));
        assertHealthy("in the first health checks");
        pass(FIRST_CHECKS);
        assertHealthy("waiting for a slow server");
        hosts.forEach(balancer::passHealthChecks);
        hosts.forEach(host -> aws.instance(host).cordon(cordon(Cordon.State.RETURNING, group, host)));
        assertHealthy("between turns");
        hosts.forEach(host -> aws.instance(host).deleteCordons());
    }

    private List<String> problems() {
        Run run = status.args("--json").run();
        assertThat(run.exit()).as("%s", run).isEqualTo(2);
        return JsonParser.parseString(run.out()).getAsJsonObject().getAsJsonArray("problems").asList().stream()
                .map(JsonElement::getAsJsonObject)
                .map(row -> row.get("name").getAsString() + " "
                        + (row.get("host").isJsonNull() ? "-" : row.get("host").getAsString()) + " "
                        + row.get("problem").getAsString().replaceFirst("[:;].*", ""))
                .toList();
    }

    @Test
    void aLoadBalancerThatNeedNotHaveEveryHostGetsOneNote() {
        assertThat(assertHealthy("at rest").out()).endsWith("""
                NAME      HOST  NOTE
                tg/green  -     has 1 of the 2 hosts of asg/app
                tg/ecs    -     has 2 of the 4 hosts of asg/docker
                tg/shop   -     has 2 of the 4 hosts of asg/docker
                tg/pods   -     has 1 of the 3 hosts of asg/nodes
                """);
    }

    @Test
    void noMomentOfARollIsAProblem() {
        turn("web", 8080, () -> {}, 8080, "i-00000011");
        turn("web", 8080, () -> {}, 8080, "i-00000012", "i-00000013");
        assertHealthy("after the roll");
    }

    @Test
    void theMarkOfARollHidesNoFaultOfItsHost() {
        aws.instance("i-00000011").cordon(cordon(Cordon.State.RETURNING, "web", "i-00000011"));
        aws.instance("i-00000012").cordon(cordon(Cordon.State.RETURNING, "web", "i-00000012"));
        balancer("web").failHealthChecks("i-00000011").deregister(new Member("i-00000012", null));

        assertThat(problems()).containsExactly("tg/web:8080 i-00000011 unhealthy", "tg/web i-00000012 not registered");
    }

    @Test
    void aTurnThatBeginsAfterTheInstancesWereReadIsNoProblem() {
        balancer("web").deregister(new Member("i-00000011", null));
        aws.afterEachCall(call -> {
            if (call.operation().equals("DescribeInstances")) {
                aws.instance("i-00000011").cordon(cordon(Cordon.State.IN_FORCE, "web", "i-00000011", 8080));
            }
        });

        assertThat(assertHealthy("cordoned during the status").out()).contains("cordoned by alice");
    }

    @Test
    void withKeysAndJobsItIsHealthyDuringARollAndFindsEachFault() {
        try (EtcdServer etcd = EtcdServer.start();
                EtcdConnection connection = etcd.connect()) {
            status = status.env("ETCDCTL_ENDPOINTS", etcd.url().toString()).env("CLUSTERCRON_STORE", "etcd");
            JobStore store = new StoreChoice.Etcd().open(() -> connection, () -> null, Timeline.system());
            start(store, "backup", "i-00000011");
            etcd.put(KEYS + "shop/multiple/i-00000031:32768", "");
            etcd.put(KEYS + "shop/multiple/i-00000032:32768", "");
            // Only its keys distinguish this target group from one in which elb-presence has withdrawn three hosts.
            balancer("admin").with("i-00000034");
            etcd.put(KEYS + "admin/multiple/i-00000034", "");

            Runnable replaceContainer = () -> {
                connection.deleteAll(KEYS + "shop/multiple/i-00000031:32768");
                etcd.put(KEYS + "shop/multiple/i-00000031:32770", "");
            };
            turn("shop", 32768, replaceContainer, 32770, "i-00000031");
            assertHealthy("after the roll");

            balancer("blue").failHealthChecks("i-00000052");
            aws.ipTargetGroup("tasks").inDisabledZone("10.0.9.2");
            balancer("web").deregister(new Member("i-00000014", null));
            balancer("api").deregister(new Member("i-00000023", null));
            balancer("web").deregister(new Member("i-00000013", null));
            aws.instance("i-00000013").cordon(cordon(Cordon.State.FAILED, "web", "i-00000013", 8080));
            start(store, "report", "i-00000011").recordEnd(new RunResult(1, 1, Duration.ZERO, ""));
            etcd.put(KEYS + "shop/multiple/i-00000033:32771", "");

            assertThat(problems())
                    .containsExactlyInAnyOrder(
                            "tg/blue:8080 i-00000052 unhealthy",
                            "tg/tasks:8080 10.0.9.2 unused",
                            "tg/web i-00000014 not registered",
                            "tg/api i-00000023 not registered",
                            "instance i-00000013 its script or roll has failed",
                            "job report i-00000011 failed",
                            "tg/shop:32771 i-00000033 has a key, but is not registered");
            assertThat(status.args("10.0.1.1").run().out())
                    .containsPattern("job report +web \\(i-00000011, 10.0.1.1\\) +failed")
                    .containsPattern("job backup +web \\(i-00000011, 10.0.1.1\\) +running for \\d");
            assertThat(status.args("10.0.3.3").run().out()).contains("has a key, but is not registered");
            Run healthyHost = status.args("10.0.3.2").run();
            assertThat(healthyHost.out()).doesNotContain("job report", "job backup");
            assertThat(healthyHost.exit()).as("%s", healthyHost).isZero();
        }
    }

    private static JobStore.Recorder start(JobStore store, String job, String host) {
        Recording recording = new Recording(new Expectation.Unchanged(), Optional.empty());
        JobStore.Recorder run =
                store.recorder(RunIdentity.create(job, host), Instant.now(), Optional.empty(), recording);
        run.confirmAlive();
        return run;
    }
}
