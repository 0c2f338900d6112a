package io.github.rollcall.command.change;

import static org.assertj.core.api.Assertions.assertThat;

import io.github.rollcall.harness.aws.Balancer;
import io.github.rollcall.harness.aws.ScalingInstance;
import io.github.rollcall.harness.aws.StrictAws;
import io.github.rollcall.loadbalancer.Member;
import io.github.rollcall.script.SimulatedScripts;
import io.github.rollcall.script.SimulatedScripts.Result;
import io.github.rollcall.tool.ExitCode;
import io.github.rollcall.tool.RollcallException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.Function;
import org.junit.jupiter.api.AfterEach;

/** A fleet of four hosts in {@code tg/web} and {@code asg/web}, on a simulated clock. */
abstract class RollScene {
    static final String COLLEAGUE = "colleague";
    static final List<String> HOSTS = List.of("i-1", "i-2", "i-3", "i-4");

    final SimulatedScripts world = new SimulatedScripts();
    final StrictAws aws = world.aws.withoutLimits();
    final Balancer web = group("web", HOSTS);
    final List<String> deployed = new ArrayList<>();
    final Map<String, ScalingInstance> scaling = new HashMap<>();

    RollScene() {
        for (String id : HOSTS) {
            aws.instance(id).addresses("10.0.0." + id.substring(2));
            scaling.put(id, aws.group("web").instance(id));
        }
    }

    @AfterEach
    void stop() {
        world.close();
    }

    final Balancer group(String name, List<String> hosts) {
        return aws.targetGroup(name).with(hosts.toArray(String[]::new)).deregistrationDelay(Duration.ofSeconds(30));
    }

    /** Returns a roll whose command only notes its host. */
    SimulatedRoll roll() {
        return roll(_ -> {});
    }

    SimulatedRoll roll(Consumer<String> command) {
        return new SimulatedRoll(world).command(id -> {
            deployed.add(id);
            command.accept(id);
        });
    }

    /** Returns a roll whose command takes this long. */
    SimulatedRoll roll(Function<String, Integer> seconds, Consumer<String> atItsEnd) {
        return new SimulatedRoll(world).starting(id -> {
            deployed.add(id);
            return SimulatedRoll.Work.after(
                    world.simulation, Duration.ofSeconds(seconds.apply(id)), () -> atItsEnd.accept(id));
        });
    }

    static String ends(int exit, Result run) {
        assertThat(run.exit()).as("%s", run).isEqualTo(exit);
        return run.err();
    }

    void after(int seconds, Runnable action) {
        world.simulation.after(Duration.ofSeconds(seconds), action);
    }

    void sleep(int seconds) {
        world.simulation.sleep(Duration.ofSeconds(seconds));
    }

    static Member member(String id) {
        return new Member(id, 8080);
    }

    static void failOn(String failing, String id) {
        if (id.equals(failing)) {
            throw new RollcallException(ExitCode.TEMPORARY, "./deploy exited with 1 for " + id);
        }
    }

    /** Returns the seconds at which the requests of an operation were made. */
    List<Long> times(String operation) {
        return aws.calls(operation).stream()
                .map(call -> call.time().toSeconds())
                .toList();
    }

    void assertOnlyReads() {
        assertThat(aws.calls(StrictAws.ANY))
                .map(StrictAws.Call::operation)
                .allMatch(name -> name.matches("(Describe|Get).*"));
    }

    void assertAllServeWithoutTags() {
        assertThat(HOSTS).allSatisfy(id -> {
            assertThat(web.state(id)).as(id).isEqualTo(Balancer.State.HEALTHY);
            assertThat(aws.instance(id).tags()).as(id).isEmpty();
        });
    }
}
