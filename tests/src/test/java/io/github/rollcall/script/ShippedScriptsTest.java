package io.github.rollcall.script;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.github.rollcall.harness.EtcdServer;
import io.github.rollcall.harness.InProcess;
import io.github.rollcall.harness.Programs;
import io.github.rollcall.harness.Tier;
import io.github.rollcall.harness.ToolRunner;
import io.github.rollcall.harness.aws.Balancer;
import io.github.rollcall.harness.aws.StandInInstance;
import io.github.rollcall.harness.aws.StrictAws;
import io.github.rollcall.loadbalancer.Member;
import io.github.rollcall.loadbalancer.internal.cordon.Cordon;
import io.github.rollcall.loadbalancer.internal.cordon.CordonTags;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Interrupts the real scripts and runs them again. {@link InterruptedScriptsTest} has the full table on a simulated clock. */
@Tag(Tier.SLOW)
@Order(3)
class ShippedScriptsTest {
    private static final String FIRST = "10.0.0.1";
    private static final String SECOND = "10.0.0.2";

    @TempDir
    private Path folder;

    private final StrictAws aws = StrictAws.inRealTime().withoutLimits();

    @AfterEach
    void stop() {
        aws.close();
    }

    private static Balancer instant(Balancer group) {
        return group.deregistrationDelay(Duration.ZERO).healthyAfter(Duration.ZERO);
    }

    private InProcess roll(String... args) {
        return InProcess.script("RollcallCommand")
                .aws(aws.url())
                .args("roll", "--aws-timeout=60s")
                .args(args);
    }

    /** Gives the addresses their instances. Each removal then waits 15 seconds for its cordon to be seen. */
    private void launchInstances() {
        aws.instance("i-1").addresses(FIRST);
        aws.instance("i-2").addresses(SECOND);
    }

    @Test
    void aRollDrainsAllPortsOfAnInstanceAndDeploysOnce() {
        Balancer api = instant(aws.ipTargetGroup("api").with(FIRST, SECOND)).register(new Member(FIRST, 9090));
        Path log = folder.resolve("log");

        InProcess.Run run = roll("api", "--", "sh", "-c", "echo {} >>" + log).run();

        assertThat(run.exit()).as("%s", run).isZero();
        assertThat(log).hasContent(FIRST + "\n" + SECOND);
        assertThat(run.err())
                .containsSubsequence(": drained member=" + FIRST, ": drained member=" + FIRST, ": registered");
        assertThat(api.registered()).hasSize(3);
    }

    @Test
    void aRollDrainsNothingForACommandThatCannotBeStarted() throws IOException {
        instant(aws.ipTargetGroup("api").with(FIRST, SECOND));
        Path notExecutable = Files.writeString(folder.resolve("deploy"), "#!/bin/sh\n");

        for (String program : List.of("--timeout", "no-such-command", notExecutable.toString(), folder + "", "./{}")) {
            InProcess.Run run = roll("api", "--", program, "20m", "true").run();

            assertThat(run.exit()).as("%s", run).isEqualTo(75);
            assertThat(run.err()).contains("cannot start '" + program.replace("{}", FIRST) + "'");
            assertThat(aws.calls("DeregisterTargets")).as("%s", run).isEmpty();
        }
    }

    @Test
    void aRollRunsACommandWhoseNameContainsTheInstance() throws IOException {
        instant(aws.ipTargetGroup("api").with(FIRST, SECOND));
        Path log = folder.resolve("log");
        for (String id : List.of(FIRST, SECOND)) {
            Programs.write(folder.resolve("deploy-" + id), "#!/bin/sh\necho " + id + " >>" + log + "\n");
        }

        InProcess.Run run = roll("api", folder + "/deploy-{}").run();

        assertThat(run.exit()).as("%s", run).isZero();
        assertThat(log).hasContent(FIRST + "\n" + SECOND);
    }

    @Test
    void aRollRetriesAFailedReadUntilItsTimeout() {
        instant(aws.ipTargetGroup("api").with(FIRST, SECOND));
        aws.fail("DescribeTargetHealth", "ServiceUnavailable", 2);

        InProcess.Run retried = roll("--aws-retries=0", "tg/api", "true").run();
        aws.fail("DescribeTargetHealth", "ServiceUnavailable", Duration.ofDays(1));
        InProcess.Run givenUp =
                roll("--aws-retries=0", "--timeout=1s", "api", "true").run();

        assertThat(retried.exit()).as("%s", retried).isZero();
        assertThat(givenUp.exit()).as("%s", givenUp).isEqualTo(69);
    }

    @Test
    void aRollRunsACommandInAFolderThatTheLocaleLacks() throws IOException {
        instant(aws.ipTargetGroup("api").with(FIRST, SECOND));
        Path bin = Files.createDirectory(folder.resolve("caf\u00e9"));
        Programs.write(bin.resolve("deploy"), "#!/bin/sh\necho deployed $1\n");

        ToolRunner.Run run = ToolRunner.command(
                        System.getProperty("java.home") + "/bin/java", "-XX:TieredStopAtLevel=1")
                .args("-cp", System.getProperty("surefire.test.class.path", System.getProperty("java.class.path")))
                .args(ToolRunner.root() + "/scripts/RollcallCommand.java")
                .args("roll", "--aws-timeout=60s", "api", "deploy", "{}")
                .aws(aws.url())
                .env("XDG_STATE_HOME", folder.toString())
                .env("LC_ALL", "C")
                .env("PATH", bin + ":/usr/bin:/bin")
                .run();

        assertThat(run.exit()).as("%s", run).isZero();
        assertThat(run.out()).contains("deployed " + FIRST, "deployed " + SECOND);
    }

    @Test
    void aRollDoesNotWaitForAwsAtItsStart() {
        InProcess.Run run = roll("--endpoint-url=http://127.0.0.1:9", "--timeout=5s")
                .args("api", "true")
                .run();

        assertThat(run.exit()).as("%s", run).isEqualTo(69);
        assertThat(run.err()).doesNotContain("retrying");
    }

    @Test
    void aRollAcceptsTwoHyphensBeforeItsCommand() {
        Balancer api = instant(aws.ipTargetGroup("api").with(FIRST, SECOND));

        assertThat(roll("api", "--").run().exit()).isEqualTo(64);
        assertThat(aws.calls("DeregisterTargets")).isEmpty();
        InProcess.Run run = roll("api", "--", "true").run();

        assertThat(run.exit()).as("%s", run).isZero();
        assertThat(api.registered()).hasSize(2);
    }

    @Test
    void aMasterThatItsJobLeftOutFailsUntilItIsBack() {
        Balancer api = instant(aws.targetGroup("api").with("i-1", "i-2"));
        Duration slot = Duration.ofDays(18_250);
        try (EtcdServer etcd = EtcdServer.start()) {
            Supplier<Rollcall> run = () -> Rollcall.open(
                    Map.of(
                            "AWS_REGION",
                            StrictAws.REGION,
                            "AWS_ACCESS_KEY_ID",
                            "AKIAROLLCALLTEST",
                            "AWS_SECRET_ACCESS_KEY",
                            "test",
                            "AWS_ENDPOINT_URL",
                            aws.url().toString(),
                            "AWS_EC2_METADATA_SERVICE_ENDPOINT",
                            "http://127.0.0.1:9",
                            "XDG_STATE_HOME",
                            folder.toString()),
                    "--endpoints=" + etcd.url(),
                    "--instance-id=i-1",
                    "--aws-timeout=60s");
            try (Rollcall first = run.get();
                    Rollcall next = run.get()) {
                Rollcall.Block patch =
                        () -> first.whileOut(first.members("tg/api").subList(0, 1), slot, () -> first.run("false"));
                assertThatThrownBy(() -> first.onMaster("tg/api", "patch", slot, patch))
                        .hasMessageContaining("false exited with 1");

                assertThatThrownBy(() -> next.onMaster("tg/api", "patch", slot, patch))
                        .hasMessageContainingAll("tg/api i-1:8080", "rollcall put-back i-1");
                assertThat(next.onMaster("tg/api", "report", slot, () -> {})).isFalse();

                next.putBack("i-1");
                assertThat(api.state("i-1")).isEqualTo(Balancer.State.HEALTHY);
                assertThat(next.onMaster("tg/api", "patch", slot, patch)).isFalse();
            }
        }
    }

    @Test
    void aLoopIsFinishedAfterASignalAKillAndAnExit() throws IOException {
        launchInstances();
        Balancer api = instant(aws.ipTargetGroup("api").with(FIRST, SECOND)).deregistrationDelay(Duration.ofSeconds(5));
        Path script = Files.writeString(folder.resolve("loop.jsh"), """
                for (var member : rc.members("tg/api")) rc.whileOut(member.id(), () -> {
                    System.err.println("patching " + member.id());
                    if (args[0].equals("exit")) System.exit(3);
                    if (args[0].equals("hang")) Thread.sleep(3_600_000);
                });
                """);
        ToolRunner shell = ToolRunner.withoutJbang("Shell")
                .aws(aws.url())
                .env("XDG_STATE_HOME", folder.toString())
                .args(script.toString());

        try (ToolRunner.Run stopped = shell.args("hang").start().says(": deregistered")) {
            assertThat(stopped.signal("TERM").exit()).as("%s", stopped).isEqualTo(143);
            assertThat(stopped.err()).doesNotContain("patching");
            assertThat(api.registered()).as("%s", stopped).hasSize(2);
        }
        api.deregistrationDelay(Duration.ZERO);
        try (ToolRunner.Run killed = shell.args("hang").start().says("patching " + FIRST)) {
            assertThat(killed.signal("KILL").exit()).isEqualTo(137);
        }
        // This spares the next run the wait for the killed one to count as dead.
        StandInInstance first = aws.instance("i-1");
        first.tag(CordonTags.renewal(first.cordons().getFirst().id(), Instant.EPOCH));
        ToolRunner.Run exited = shell.args("exit").run();
        assertThat(exited.exit()).as("%s", exited).isEqualTo(3);
        assertThat(exited.err()).contains("stays out", "rollcall put-back i-1");
        assertThat(api.registered()).containsExactly(new Member(SECOND, 8080));

        ToolRunner.Run last = shell.args("finish").run();

        assertThat(last.exit()).as("%s", last).isZero();
        assertThat(last.err()).contains("patching " + FIRST, "patching " + SECOND);
        assertThat(api.registered()).hasSize(2);
    }

    @Test
    void aTakeOutIsContinuedAfterASignalAndIsFinalAfterAnExit() throws IOException {
        launchInstances();
        Balancer api = instant(aws.ipTargetGroup("api").with(FIRST, SECOND));
        Path script = Files.writeString(folder.resolve("next.jsh"), """
                var next = rc.members("tg/api").get(0);
                rc.takeOut(List.of(next), Duration.ofMinutes(1));
                System.err.println("took " + next.id());
                if (System.getenv("HANG") != null) Thread.sleep(3_600_000);
                System.exit(0);
                """);
        ToolRunner shell = ToolRunner.withoutJbang("Shell")
                .aws(aws.url())
                .env("XDG_STATE_HOME", folder.toString())
                .args(script.toString());
        try (ToolRunner.Run stopped = shell.env("HANG", "1").start().says("took " + FIRST)) {
            assertThat(stopped.signal("TERM").exit()).as("%s", stopped).isEqualTo(143);
        }

        assertThat(shell.run().err()).contains("took " + FIRST);
        assertThat(shell.run().err()).contains("took " + SECOND);
        assertThat(api.registered()).isEmpty();
    }

    /** AWS ignores the registration of a draining address, so the first signal cannot end this script soon. */
    @Test
    void aSecondSignalExitsImmediatelyAndNamesTheMember() throws IOException {
        aws.ipTargetGroup("api").with(FIRST, SECOND).deregistrationDelay(Duration.ofHours(1));
        Path script = Files.writeString(folder.resolve("patch.jsh"), "rc.whileOut(args[0], () -> {})\n");

        try (ToolRunner.Run run = ToolRunner.withoutJbang("Shell")
                .aws(aws.url())
                .env("XDG_STATE_HOME", folder.toString())
                .args(script.toString(), FIRST)
                .start()) {
            run.says(": deregistered").signal("TERM").says("putting the members back");
            int reads = aws.calls("DescribeTargetHealth").size();
            // Signals within one second count as one, and five polls take longer than that.
            await().until(() -> aws.calls("DescribeTargetHealth").size() > reads + 4);

            assertThat(run.signal("TERM").exit()).as("%s", run).isEqualTo(143);
            assertThat(run.err()).contains("Registration.of(\"tg/api\", \"" + FIRST);
        }
    }

    @Test
    void aJavaScriptLeavesItsMembersOutOnPurposeOnlyIfMainReturns() throws IOException {
        Balancer api = instant(aws.targetGroup("api").with("i-1", "i-2", "i-3"));
        Path script = Files.writeString(folder.resolve("retire.java"), """
                import io.github.rollcall.script.*;
                void main(String[] args) {
                    Rollcall.open("--aws-timeout=60s").takeOut(List.of(Registration.of("tg/api", args[0])), Duration.ofMinutes(1));
                    Integer.parseInt(args[1]);
                }
                """);
        ToolRunner java = ToolRunner.command(System.getProperty("java.home") + "/bin/java", "-XX:TieredStopAtLevel=1")
                .args("-cp", System.getProperty("surefire.test.class.path", System.getProperty("java.class.path")))
                .args(script.toString())
                .aws(aws.url());

        try (ToolRunner.Run finished = java.args("i-1", "1").start();
                ToolRunner.Run failed = java.args("i-2", "no number").start()) {
            assertThat(List.of(finished.exit(), failed.exit()))
                    .as("%s%n%s", finished, failed)
                    .containsExactly(0, 1);
        }

        assertThat(Stream.of("i-1", "i-2")
                        .map(id -> aws.instance(id).cordons().getFirst().run(Instant.now())))
                .containsExactly(Cordon.Run.FINISHED, Cordon.Run.ABANDONED);
        assertThat(api.registered()).hasSize(1);
    }

    @Test
    void aRollNeverTakesAnOptionFromItsCommand() {
        instant(aws.ipTargetGroup("api").with(FIRST, SECOND));

        assertThat(roll("api", "true", "--timeout", "5m").run().exit()).isEqualTo(64);
        InProcess.Run dry = roll("api", "--dry-run", "--", "true", "-v", "-v", "-timeout", "--help", "--", "status")
                .run();

        assertThat(dry.out()).as("%s", dry).contains("run true -v -v -timeout --help -- status");
        assertThat(aws.calls("DeregisterTargets")).isEmpty();
    }

    /** A terminal sends its signal to the command too, so the command's failure and the exit of the roll then coincide. */
    @ParameterizedTest
    @ValueSource(strings = {"kill -TERM $PPID; exec sleep 600", "kill -TERM $PPID; exit 130"})
    void aSignalEndsTheCommandOfARollAndNamesTheHostThatStaysOut(String line) throws IOException {
        instant(aws.ipTargetGroup("api").with(FIRST, SECOND));
        Path pid = folder.resolve("pid");

        ToolRunner.Run run = ToolRunner.withoutJbang("RollcallCommand")
                .aws(aws.url())
                .args("roll", "--aws-timeout=60s", "tg/api", "--", "sh", "-c", "echo $$ >" + pid + "; " + line)
                .run();

        assertThat(run.exit()).as("%s", run).isIn(75, 143);
        assertThat(run.err()).contains("stays out");
        assertThat(ProcessHandle.of(Long.parseLong(Files.readString(pid).strip())))
                .isEmpty();
    }
}
