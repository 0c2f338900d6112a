package io.github.rollcall.script;

import static org.assertj.core.api.Assertions.assertThat;

import io.github.rollcall.compatibility.PreviousRelease;
import io.github.rollcall.harness.Moto;
import io.github.rollcall.harness.Tier;
import io.github.rollcall.harness.ToolRunner;
import io.github.rollcall.harness.aws.Balancer;
import io.github.rollcall.harness.aws.StrictAws;
import io.github.rollcall.loadbalancer.Member;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Runs the same scripts with the previous release and with this checkout. */
@Tag(Tier.SLOW)
class EarlierScriptsTest {
    private static final List<String> MEMBERS = List.of("10.0.0.1", "10.0.0.2");

    @TempDir
    private Path folder;

    private ToolRunner shell(boolean isRelease, StrictAws aws, String script) throws IOException {
        return shell(isRelease ? PreviousRelease.tool("Shell") : ToolRunner.withoutJbang("Shell"), aws, script);
    }

    private ToolRunner shell(ToolRunner shell, StrictAws aws, String script) throws IOException {
        return shell.aws(aws.url())
                .env("XDG_STATE_HOME", folder.toString())
                .args(Files.writeString(folder.resolve("script.jsh"), script).toString(), folder.toString());
    }

    @Test
    void aBlockThatFailedInThePreviousReleaseIsResumed() throws IOException {
        Moto moto = Moto.shared();
        String web = moto.classic();
        for (int i = 0; i < 2; i++) {
            String id = moto.instance().instanceId();
            moto.elb.registerInstancesWithLoadBalancer(
                    request -> request.loadBalancerName(web).instances(one -> one.instanceId(id)));
        }
        String script = "rc.whileOut(rc.members(args[0]).subList(0, 1), Duration.ofMinutes(1), () -> rc.run(args[1]));";
        String file = Files.writeString(folder.resolve("script.jsh"), script).toString();

        for (boolean isFirst : List.of(true, false)) {
            ToolRunner.Run run = (isFirst ? PreviousRelease.tool("Shell") : ToolRunner.withoutJbang("Shell"))
                    .aws(moto.url())
                    .env("XDG_STATE_HOME", folder.toString())
                    .env("AWS_ACCESS_KEY_ID", isFirst ? "AKIAFIRST" : "AKIASECOND")
                    .args(file, "elb/" + web, String.valueOf(!isFirst))
                    .run();

            assertThat(run.exit()).as("%s", run).isEqualTo(isFirst ? 1 : 0);
            assertThat(moto.members(web)).hasSize(isFirst ? 1 : 2);
        }
    }

    private static Balancer api(StrictAws aws) {
        return aws.withoutLimits()
                .ipTargetGroup("api")
                .with(MEMBERS.toArray(String[]::new))
                .deregistrationDelay(Duration.ZERO)
                .healthyAfter(Duration.ZERO);
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aRollingRestartGoesOnIfEachServiceRegistersItself(boolean isRelease) throws IOException {
        String script = """
                for (var member : rc.members("tg/api")) rc.whileOut(List.of(member), Duration.ofMinutes(1), () -> {
                    System.err.println("restarting " + member.id());
                    while (!Files.exists(Path.of(args[0], member.id()))) Thread.sleep(20);
                });
                """;
        try (StrictAws aws = StrictAws.inRealTime()) {
            Balancer api = api(aws);
            try (ToolRunner.Run run = shell(isRelease, aws, script).start()) {
                for (String id : MEMBERS) {
                    run.says("restarting " + id);
                    api.register(new Member(id, null));
                    Files.createFile(folder.resolve(id));
                }

                assertThat(run.exit()).as("%s", run).isZero();
                assertThat(api.registered()).hasSize(2);
            }
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aRepairOfTheUnhealthyMembersSucceedsOnAHealthyDay(boolean isRelease) throws IOException {
        String script = """
                rc.whileOut(rc.unhealthy("tg/api"), Duration.ofMinutes(1), () -> {});
                System.out.println("done");
                """;
        try (StrictAws aws = StrictAws.inRealTime()) {
            api(aws);

            ToolRunner.Run run = shell(isRelease, aws, script).run();

            assertThat(run.exit()).as("%s", run).isZero();
            assertThat(run.out()).isEqualTo("done\n");
            assertThat(aws.calls("DeregisterTargets")).isEmpty();
        }
    }
}
