///usr/bin/env true; exec jbang "$0" "$@"
//DESCRIPTION Runs a command for each member of a target group, one at a time, while it is out of the group.
//JAVA 17+
//COMPILE_OPTIONS --release 17
//RUNTIME_OPTIONS -XX:+UseSerialGC -XX:TieredStopAtLevel=1
//DEPS io.github.rollcall:rollcall-parent:0.4.0@pom
//DEPS io.github.rollcall:rollcall:0.4.0
//DEPS software.amazon.awssdk:elasticloadbalancingv2
//DEPS software.amazon.awssdk:sts
//DEPS software.amazon.awssdk:url-connection-client

import io.github.rollcall.aws.AwsOptions;
import io.github.rollcall.loadbalancer.HealthWaiter;
import io.github.rollcall.loadbalancer.LoadBalancer;
import io.github.rollcall.loadbalancer.Member;
import io.github.rollcall.loadbalancer.MemberHealth;
import io.github.rollcall.loadbalancer.MemberHealth.State;
import io.github.rollcall.loadbalancer.TargetGroupClient;
import io.github.rollcall.tool.ExitCode;
import io.github.rollcall.tool.Log;
import io.github.rollcall.tool.RollcallException;
import io.github.rollcall.tool.Shutdown;
import io.github.rollcall.tool.Tool;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.function.Predicate;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
        name = "roll-target-group",
        description = {
            "Runs COMMAND for each member of a target group, one at a time, while it is out of the group: with {} in"
                    + " place of its id. Stops at the first that fails, which stays out.",
        })
class RollTargetGroup extends Tool {
    @Parameters(
            index = "0",
            paramLabel = "TARGET_GROUP",
            description = "Its name or ARN, for one port of it with :PORT.")
    private String group;

    @Parameters(index = "1..*", arity = "1..*", paramLabel = COMMAND, description = "What is run.")
    private List<String> command;

    @Option(
            names = "--timeout",
            defaultValue = "10m",
            description = "For each wait: longer than the group's deregistration delay (default: ${DEFAULT-VALUE}).")
    private Duration timeout;

    @Mixin
    private AwsOptions aws;

    public static void main(String... args) {
        main(new RollTargetGroup(), args);
    }

    @Override
    public Integer call() throws InterruptedException {
        TargetGroupClient balancer = TargetGroupClient.find(aws.clients(), TargetGroupClient.Ref.parse(group));
        List<MemberHealth> all = balancer.health();
        if (all.isEmpty()) {
            throw new RollcallException(ExitCode.CONFIG, group + " has no members");
        }
        for (MemberHealth other : all) {
            if (other.state() != State.IN_SERVICE) {
                throw new RollcallException(
                        ExitCode.TEMPORARY,
                        other.member() + " is " + other.state().words() + ": nothing was done");
            }
        }
        for (MemberHealth one : all) {
            Member member = one.member();
            balancer.deregister(List.of(member));
            try {
                await("drained", balancer, member, MemberHealth::isDrained);
            } catch (RollcallException f) {
                // COMMAND has not run yet: nothing keeps it out.
                Log log = Log.of("tg/" + group);
                log.warn("not drained in time; registering again", "member", member);
                balancer.register(List.of(member));
                log.info("registered again", "member", member);
                throw f;
            }
            List<String> words = command.stream()
                    .map(word -> word.replace("{}", member.id()))
                    .toList();
            String problem = run(words);
            if (problem != null) {
                throw new RollcallException(
                        ExitCode.TEMPORARY, words + " " + problem + ": " + member + " stays out of " + group);
            }
            balancer.register(List.of(member));
            await("in service", balancer, member, health -> health.state() == State.IN_SERVICE);
        }
        return ExitCode.OK;
    }

    /** Null when it has done its work. */
    private static String run(List<String> words) throws InterruptedException {
        try {
            int code = new ProcessBuilder(words).inheritIO().start().waitFor();
            return code == 0 ? null : "ended with " + code;
        } catch (IOException e) {
            return "cannot be started";
        }
    }

    private void await(String what, LoadBalancer balancer, Member member, Predicate<MemberHealth> isWanted) {
        Shutdown never = Shutdown.byCode();
        HealthWaiter.Result result = new HealthWaiter(
                        () -> balancer.health(member), never::sleepUnlessStopped, never::nanoTime)
                .until(isWanted, timeout);
        if (!result.isReached()) {
            throw new RollcallException(
                    ExitCode.TEMPORARY,
                    member + " is not " + what + " in time (" + result.lastWords() + "); the others are as they were");
        }
        Log.of("tg/" + group).info(what, "member", member);
    }
}
