package io.github.rollcall.script;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.github.rollcall.compatibility.PreviousRelease;
import io.github.rollcall.harness.EtcdServer;
import io.github.rollcall.harness.InProcess;
import io.github.rollcall.harness.Programs;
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
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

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

    private InProcess operator(String name, String... args) {
        return script(ToolRunner.root().resolve("examples/operator/" + name), args);
    }

    private InProcess script(Path file, String... args) {
        return InProcess.script(file)
                .aws(aws.url())
                .env("XDG_STATE_HOME", folder.toString())
                .args("--aws-timeout=60s")
                .args(args);
    }

    @Test
    void drainNodeKeepsTheLastMember() {
        Balancer api = instant(aws.ipTargetGroup("api").with(FIRST, SECOND));

        InProcess.Run first = operator("drain-node.java", FIRST).run();
        InProcess.Run last = operator("drain-node.java", SECOND).run();

        assertThat(first.exit()).as("%s", first).isZero();
        assertThat(last.exit()).as("%s", last).isEqualTo(75);
        assertThat(api.registered()).containsExactly(new Member(SECOND, 8080));
    }

    @Test
    void aRetryOfAFailedRollStartsWithTheMemberThatIsOut() {
        Balancer api = instant(aws.ipTargetGroup("api").with(FIRST, SECOND));

        for (int attempt = 0; attempt < 2; attempt++) {
            InProcess.Run run =
                    operator("roll-target-group.java", "api", "false").run();
            assertThat(run.exit()).as("%s", run).isEqualTo(75);
            assertThat(api.registered()).containsExactly(new Member(SECOND, 8080));
        }

        InProcess.Run run =
                operator("roll-target-group.java", "alb/api", "true").run();
        assertThat(run.exit()).as("%s", run).isZero();
        assertThat(api.registered()).hasSize(2);
    }

    @Test
    void aRollDrainsAllPortsOfAnInstanceAndDeploysOnce() {
        Balancer api = instant(aws.ipTargetGroup("api").with(FIRST, SECOND)).register(new Member(FIRST, 9090));
        Path log = folder.resolve("log");

        InProcess.Run run = operator("roll-target-group.java", "api", "sh", "-c", "echo {} >>" + log)
                .run();

        assertThat(run.exit()).as("%s", run).isZero();
        assertThat(log).hasContent(FIRST + "\n" + SECOND);
        assertThat(run.err())
                .containsSubsequence(": drained member=" + FIRST, ": drained member=" + FIRST, ": registered");
        assertThat(api.registered()).hasSize(3);
    }

    @Test
    void aRollSkipsAnInstanceThatSomebodyElseHasRemoved() {
        Balancer api = instant(aws.ipTargetGroup("api").with(FIRST, SECOND, "10.0.0.3"));
        aws.afterEachCall(call -> {
            if (call.operation().equals("DeregisterTargets")) {
                api.deregister(new Member(SECOND, 8080));
            }
        });
        Path log = folder.resolve("log");

        InProcess.Run run = operator("roll-target-group.java", "api", "sh", "-c", "echo {} >>" + log)
                .run();

        assertThat(run.exit()).as("%s", run).isZero();
        assertThat(api.state(SECOND)).isEqualTo(Balancer.State.ABSENT);
        assertThat(log).hasContent(FIRST + "\n10.0.0.3");
        assertThat(run.err()).contains("warning: skipped", "member=" + SECOND);
    }

    /** The second instance restarts under elb-presence, and is out from the first deregistration until the second. */
    @Test
    void aRollGivesItsTurnToAnInstanceThatWasOutForAWhile() {
        Balancer api = instant(aws.ipTargetGroup("api").with(FIRST, SECOND, "10.0.0.3", "10.0.0.4"));
        AtomicInteger deregistrations = new AtomicInteger();
        aws.afterEachCall(call -> {
            if (call.operation().equals("DeregisterTargets")) {
                int count = deregistrations.incrementAndGet();
                if (count == 1) {
                    api.deregister(new Member(SECOND, 8080));
                } else if (count == 2) {
                    api.register(new Member(SECOND, 8080));
                }
            }
        });
        Path log = folder.resolve("log");

        InProcess.Run run = operator("roll-target-group.java", "api", "sh", "-c", "echo {} >>" + log)
                .run();

        assertThat(run.exit()).as("%s", run).isZero();
        assertThat(log).hasContent(String.join("\n", FIRST, "10.0.0.3", SECOND, "10.0.0.4"));
        assertThat(run.err()).doesNotContain("warning");
    }

    @Test
    void aRollThatDoesNotStartSaysWhenToTryAgain() {
        Balancer api = aws.ipTargetGroup("api").with(FIRST, SECOND).failHealthChecks(SECOND);
        InProcess roll = operator("roll-target-group.java", "api", "true");

        InProcess.Run unhealthy = roll.run();
        api.deregister(new Member(SECOND, 8080));
        InProcess.Run draining = roll.run();

        assertThat(List.of(unhealthy.exit(), draining.exit())).containsOnly(75);
        assertThat(unhealthy.err()).contains(SECOND, "nothing was done; try again when it is in service");
        assertThat(draining.err()).contains(SECOND, "nothing was done; try again when its drain has ended");
        assertThat(aws.calls("DeregisterTargets")).isEmpty();
    }

    @Test
    void aRollDrainsNothingForACommandThatCannotBeStarted() throws IOException {
        instant(aws.ipTargetGroup("api").with(FIRST, SECOND));
        Path notExecutable = Files.writeString(folder.resolve("deploy"), "#!/bin/sh\n");

        for (String program : List.of("--timeout", "no-such-command", notExecutable.toString(), folder + "", "./{}")) {
            InProcess.Run run = operator("roll-target-group.java", "api", program, "20m", "true")
                    .run();

            assertThat(run.exit()).as("%s", run).isEqualTo(75);
            assertThat(run.err()).contains("cannot start '" + program.replace("{}", FIRST) + "'");
            assertThat(aws.calls("DeregisterTargets")).as("%s", run).isEmpty();
            assertThat(run.err().contains("put options before")).isEqualTo(program.equals("--timeout"));
        }
    }

    @Test
    void aRollRunsACommandWhoseNameContainsTheInstance() throws IOException {
        instant(aws.ipTargetGroup("api").with(FIRST, SECOND));
        Path log = folder.resolve("log");
        for (String id : List.of(FIRST, SECOND)) {
            Programs.write(folder.resolve("deploy-" + id), "#!/bin/sh\necho " + id + " >>" + log + "\n");
        }

        InProcess.Run run =
                operator("roll-target-group.java", "api", folder + "/deploy-{}").run();

        assertThat(run.exit()).as("%s", run).isZero();
        assertThat(log).hasContent(FIRST + "\n" + SECOND);
    }

    @Test
    void aRollRetriesAFailedReadUntilItsTimeout() {
        instant(aws.ipTargetGroup("api").with(FIRST, SECOND));
        aws.fail("DescribeTargetHealth", "ServiceUnavailable", 2);

        InProcess.Run retried = operator("roll-target-group.java", "--aws-retries=0", "api", "true")
                .run();
        aws.fail("DescribeTargetHealth", "ServiceUnavailable", Duration.ofDays(1));
        InProcess.Run givenUp = operator("roll-target-group.java", "--aws-retries=0", "--timeout=1s", "api", "true")
                .run();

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
                .args(ToolRunner.root() + "/examples/operator/roll-target-group.java")
                .args("--aws-timeout=60s", "api", "deploy", "{}")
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
        InProcess.Run run = operator("roll-target-group.java", "--endpoint-url=http://127.0.0.1:9", "--timeout=5s")
                .args("api", "true")
                .run();

        assertThat(run.exit()).as("%s", run).isEqualTo(69);
        assertThat(run.err()).doesNotContain("retrying");
    }

    @Test
    void aCopyOfTheRollOfThePreviousReleaseWorksWithThisLibrary() throws IOException {
        Balancer api = instant(aws.ipTargetGroup("api").with(FIRST, SECOND));
        String name = "roll-target-group.java";
        Path copy = Files.writeString(folder.resolve(name), PreviousRelease.file("examples/operator/" + name));
        Path log = folder.resolve("log");
        assertThat(script(copy, "api", "false").run().exit()).isEqualTo(75);

        InProcess.Run run = script(copy, "api", "sh", "-c", "echo {} >>" + log).run();

        assertThat(run.exit()).as("%s", run).isZero();
        assertThat(log).hasContent(FIRST + "\n" + SECOND);
        assertThat(api.registered()).hasSize(2);
    }

    @Test
    void aRollDrainsAPortThatWasRegisteredAfterItsStart() {
        Balancer api = instant(aws.ipTargetGroup("api").with(FIRST, SECOND));
        Member added = new Member(SECOND, 9090);
        registerAfterTheFirstDeregistration(api, added);

        InProcess.Run run = operator("roll-target-group.java", "api", "true").run();

        assertThat(run.exit()).as("%s", run).isZero();
        assertThat(run.err()).containsSubsequence(": drained member=" + added, ": registered member=" + SECOND);
        assertThat(api.registered()).hasSize(3);
    }

    @Test
    void aRollNamesAnInstanceThatWasRegisteredAfterItsStart() {
        Balancer api = instant(aws.ipTargetGroup("api").with(FIRST, SECOND));
        registerAfterTheFirstDeregistration(api, new Member("10.0.0.3", 8080));

        InProcess.Run run = operator("roll-target-group.java", "api", "true").run();

        assertThat(run.exit()).as("%s", run).isZero();
        assertThat(run.err().lines().filter(line -> line.contains("warning")))
                .singleElement()
                .asString()
                .contains("skipped", "member=10.0.0.3");
    }

    private void registerAfterTheFirstDeregistration(Balancer group, Member member) {
        AtomicInteger deregistrations = new AtomicInteger();
        aws.afterEachCall(call -> {
            if (call.operation().equals("DeregisterTargets") && deregistrations.incrementAndGet() == 1) {
                group.register(member);
            }
        });
    }

    @Test
    void aRollAcceptsTwoHyphensBeforeItsCommand() {
        Balancer api = instant(aws.ipTargetGroup("api").with(FIRST, SECOND));

        assertThat(operator("roll-target-group.java", "api", "--").run().exit()).isEqualTo(64);
        assertThat(aws.calls("DeregisterTargets")).isEmpty();
        InProcess.Run run =
                operator("roll-target-group.java", "api", "--", "true").run();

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
                        .hasMessageContainingAll("tg/api i-1:8080", "rc.putBack(\"i-1\")");
                assertThat(next.onMaster("tg/api", "report", slot, () -> {})).isFalse();

                next.putBack("i-1");
                assertThat(api.state("i-1")).isEqualTo(Balancer.State.HEALTHY);
                assertThat(next.onMaster("tg/api", "patch", slot, patch)).isFalse();
            }
        }
    }

    /** A script to which AWS refuses everything from some step on leaves the same members out as one that is killed there. */
    @Test
    void everyStepOfTheOperatorScriptsCanBeRefusedAndRepeated() {
        AtomicInteger untilRefusal = new AtomicInteger(-1);
        aws.afterEachCall(call -> {
            if (untilRefusal.decrementAndGet() == 0) {
                aws.deny(StrictAws.ANY);
            }
        });
        for (boolean isRoll : List.of(true, false)) {
            int exit = -1;
            for (int step = 1; exit != 0; step += Tier.size(4, 1)) {
                String name = "api-" + isRoll + "-" + step;
                Balancer api = instant(aws.ipTargetGroup(name).with(FIRST, SECOND));
                InProcess script = (isRoll
                                ? operator("roll-target-group.java", name, "true")
                                : operator("drain-node.java", FIRST))
                        .env("XDG_STATE_HOME", folder.resolve(name).toString());
                untilRefusal.set(step);
                InProcess.Run first = script.run();
                exit = first.exit();
                assertThat(api.registered()).as("%s", first).isNotEmpty();
                assertThat(api.registered().size() == 2
                                || exit == 0
                                || first.err().contains("rc.putBack("))
                        .as("%s", first)
                        .isTrue();
                untilRefusal.set(-1);
                aws.heal();
                InProcess.Run second = script.run();

                assertThat(api.registered()).as("%s%n%s", first, second).hasSize(isRoll ? 2 : 1);
                if (second.exit() != 0) {
                    assertThat(second.exit()).as("%s", second).isEqualTo(78);
                    assertThat(second.err()).contains("rc.putBack(\"" + FIRST + "\")");
                }
                aws.delete(api);
            }
        }
    }

    @Test
    void aLoopIsFinishedAfterASignalAKillAndAnExit() throws IOException {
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
        ToolRunner.Run exited = shell.args("exit").run();
        assertThat(exited.exit()).as("%s", exited).isEqualTo(3);
        assertThat(exited.err()).contains("stays out", "rc.putBack(\"" + FIRST + "\")");
        assertThat(api.registered()).containsExactly(new Member(SECOND, 8080));

        ToolRunner.Run last = shell.args("finish").run();

        assertThat(last.exit()).as("%s", last).isZero();
        assertThat(last.err()).contains("patching " + FIRST, "patching " + SECOND);
        assertThat(api.registered()).hasSize(2);
    }

    @Test
    void aTakeOutIsContinuedAfterASignalAndIsFinalAfterAnExit() throws IOException {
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
            assertThat(run.err()).contains("rc.putBack(\"" + FIRST + "\")");
        }
    }
}
