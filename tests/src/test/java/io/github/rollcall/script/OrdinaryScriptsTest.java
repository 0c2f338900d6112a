package io.github.rollcall.script;

import static org.assertj.core.api.Assertions.assertThat;

import io.github.rollcall.harness.EtcdServer;
import io.github.rollcall.harness.Tier;
import io.github.rollcall.harness.ToolRunner;
import io.github.rollcall.harness.aws.Balancer;
import io.github.rollcall.harness.aws.Balancer.State;
import io.github.rollcall.harness.aws.StrictAws;
import io.github.rollcall.loadbalancer.Member;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Runs ordinary scripts that the library's safety rules must not stop. */
@Tag(Tier.SLOW)
class OrdinaryScriptsTest {
    @TempDir
    private Path folder;

    private final StrictAws aws = StrictAws.inRealTime().withoutLimits();

    @AfterEach
    void stop() {
        aws.close();
    }

    private ToolRunner shell(String script) throws IOException {
        return ToolRunner.withoutJbang("Shell")
                .aws(aws.url())
                .env("XDG_STATE_HOME", folder.toString())
                .args(Files.writeString(folder.resolve("script.jsh"), script).toString());
    }

    private static Balancer instant(Balancer group) {
        return group.deregistrationDelay(Duration.ZERO).healthyAfter(Duration.ZERO);
    }

    @Test
    void putBackRegistersAnInstanceThatItsStopScriptHasDeregistered() throws IOException {
        String script = """
                var found = rc.registrations("10.0.0.1");
                System.err.println("stopping the service");
                while (!Files.exists(Path.of(args[0]))) Thread.sleep(20);
                rc.takeOut(found, Duration.ofMinutes(1));
                rc.putBack(found, Duration.ofMinutes(1));
                """;
        Balancer api = instant(aws.ipTargetGroup("api").with("10.0.0.1", "10.0.0.2"));
        Path stopped = folder.resolve("stopped");

        try (ToolRunner.Run run = shell(script).args(stopped.toString()).start()) {
            run.says("stopping the service");
            api.deregister(new Member("10.0.0.1", null));
            Files.createFile(stopped);

            assertThat(run.exit()).as("%s", run).isZero();
            assertThat(api.state("10.0.0.1")).as("%s", run).isEqualTo(State.HEALTHY);
        }
    }

    /** Each pass of the loop stands for one run of the script. The slot is so long that it cannot end between them. */
    @Test
    void aJobThatLeftAnotherHostOutDoesNotStopTheNextJob() throws IOException {
        String script = """
                var slot = Duration.ofDays(18_250);
                for (int pass = 0; pass < 2; pass++) {
                    var run = Rollcall.open("--instance-id=i-1", "--endpoints=" + args[0], "--aws-timeout=60s");
                    try {
                        run.onMaster("tg/api", "patch", slot, () ->
                                run.whileOut(run.members("tg/api").subList(1, 2), slot, () -> run.run("false")));
                        run.onMaster("tg/api", "report", slot, () -> System.out.println("report ran"));
                    } catch (io.github.rollcall.tool.RollcallException e) {
                        System.out.println("exit " + e.exit());
                    }
                }
                """;
        Balancer api = instant(aws.targetGroup("api").with("i-1", "i-2"));

        try (EtcdServer etcd = EtcdServer.start()) {
            ToolRunner.Run run = shell(script).args(etcd.url().toString()).run();

            assertThat(run.out().lines()).as("%s", run).containsExactly("exit 1", "report ran");
            assertThat(api.state("i-2")).isEqualTo(State.ABSENT);
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aStandbyNeedsNoRegionIfTheFleetIsAnArn(boolean isMetadataDisabled) throws IOException {
        String script = """
                rc = Rollcall.open("--instance-id=i-2", "--aws-timeout=60s");
                System.out.print(rc.onMaster(args[0], "report", Duration.ofHours(1), () -> {}));
                """;
        Balancer api = aws.targetGroup("api").with("i-1", "i-2");
        // Another script of the same user, which has a region, has created this folder.
        Files.createDirectories(folder.resolve("rollcall/out").resolve(StrictAws.REGION));

        ToolRunner.Run run = shell(script)
                .env("AWS_REGION", null)
                .env("AWS_DEFAULT_REGION", null)
                .env("AWS_EC2_METADATA_DISABLED", String.valueOf(isMetadataDisabled))
                .args(api.arn())
                .run();

        assertThat(run.exit()).as("%s", run).isZero();
        assertThat(run.out()).isEqualTo("false");
    }
}
