package io.github.rollcall.elbpresence;

import static io.github.rollcall.harness.AwsProxy.ALWAYS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.github.rollcall.harness.ToolRunner;
import io.github.rollcall.harness.ToolRunner.Run;
import io.github.rollcall.harness.aws.Balancer;
import io.github.rollcall.harness.aws.ScalingInstance;
import io.github.rollcall.harness.aws.StrictAws;
import io.github.rollcall.tool.internal.ProcessEntry;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Stops elb-presence and its command as supervisord, Docker and a terminal do. */
class ElbPresenceStopTest extends ElbPresenceScene {
    private static final String DEREGISTER = "DeregisterInstancesFromLoadBalancer";

    private static final String SERVER =
            "trap 'echo term; exit 3' TERM; echo $$ > \"$0/pid\"; while :; do sleep 0.05; done";

    /** A shell that waits for its server ignores SIGINT, so only a signal to its group stops both. */
    private static final String LAUNCHER =
            "read line; echo \"got $line\"; sh -c 'echo $$ > \"$0/pid\"; echo up; exec sleep 600' \"$0\"; exit 9";

    /** Types a line, and then presses Ctrl-C or closes the terminal. It prints what the terminal has shown. */
    private static final String TYPIST = """
            import os, pty, sys
            pid, terminal = pty.fork()
            if pid == 0:
                os.execvp(sys.argv[2], sys.argv[2:])
            os.write(terminal, b"hello\\n")
            seen = b""
            while b"ready" not in seen or b"up\\r" not in seen:
                seen += os.read(terminal, 65536)
            if sys.argv[1] == "close":
                os.close(terminal)
            else:
                os.write(terminal, b"\\x03")
            try:
                while chunk := os.read(terminal, 65536):
                    seen += chunk
            except OSError:
                pass
            print(seen.decode())
            sys.exit(os.waitstatus_to_exitcode(os.waitpid(pid, 0)[1]))
            """;

    private final String web = moto.classic();

    private ToolRunner tool(String script, String... options) {
        return ToolRunner.withoutJbang("ElbPresence")
                .aws(aws.url())
                .on(metadata)
                .args("--elb", web, "--aws-timeout=10m")
                .args(options)
                .args("--", "sh", "-c", script, folder.toString());
    }

    /** Starts the tool as the leader of a process group, as supervisord does. */
    private Run serve(String... options) {
        Run run =
                closedAfterwards(tool(SERVER, options).under("setsid").start()).says("ready");
        await().ignoreExceptions().until(this::isServerRunning);
        return run;
    }

    private long server() throws IOException {
        return Long.parseLong(Files.readString(folder.resolve("pid")).strip());
    }

    private boolean isServerRunning() throws IOException {
        return ProcessEntry.of(server()).isPresent();
    }

    @AfterEach
    void killTheServer() throws IOException {
        Path pid = folder.resolve("pid");
        if (Files.exists(pid)) {
            ProcessHandle.of(server()).ifPresent(ProcessHandle::destroyForcibly);
        }
    }

    private static void signalGroup(Run run, String signal) {
        Run kill = ToolRunner.command(
                        "sh", "-c", "kill -s " + signal + " -- -" + run.handle().pid())
                .run();
        assertThat(kill.exit()).as("%s", kill).isZero();
    }

    @Test
    void aSignalToTheGroupReachesTheCommandOnlyAfterTheDeregistration() {
        Run run = serve("--stop-timeout=1h");
        aws.throttle(DEREGISTER, ALWAYS);

        signalGroup(run, "TERM");

        // The explicit timeout also replaces the default of 5 seconds.
        await().during(Duration.ofSeconds(7)).until(() -> run.out().isEmpty());
        aws.heal();
        assertThat(run.exit()).as("%s", run).isEqualTo(3);
        assertThat(moto.members(web)).isEmpty();
    }

    @Test
    void killingTheGroupEndsTheCommandAlsoDuringAStop() {
        Run run = serve("--stop-timeout=1h");
        aws.throttle(DEREGISTER, ALWAYS);
        signalGroup(run, "TERM");
        run.says("stopping");

        signalGroup(run, "KILL");

        await().until(() -> !isServerRunning());
    }

    @Test
    void killingOnlyTheToolLeavesTheCommandServing() throws IOException {
        Run run = serve();
        long server = server();
        var helpers =
                run.handle().children().filter(child -> child.pid() != server).toList();

        run.handle().destroyForcibly();

        await().until(() -> helpers.stream()
                .allMatch(helper -> ProcessEntry.of(helper.pid()).isEmpty()));
        await().during(Duration.ofSeconds(1)).until(this::isServerRunning);
    }

    @ParameterizedTest
    @CsvSource({"interrupt, 130", "close, 129"})
    void aLauncherAtATerminalReadsItsInputAndEndsWithItsServer(String event, int exit) {
        Run run = closedAfterwards(
                tool(LAUNCHER).under("python3", "-c", TYPIST, event).start());

        assertThat(run.exit()).as("%s", run).isEqualTo(exit);

        assertThat(run.out()).contains("got hello").doesNotContain("exited before the instance had left");
        await().until(() -> !isServerRunning());
        assertThat(moto.members(web)).isEmpty();
    }

    @Test
    void theCommandIsStoppedWhileAwsHangs() {
        Run run = serve();
        aws.delay(DEREGISTER, ALWAYS, Duration.ofMinutes(10));

        run.signal("TERM");

        await().until(() -> !isServerRunning());
        assertThat(run.out()).isEqualTo("term\n");
        assertThat(run.err())
                .contains("AWS has not confirmed the deregistration")
                .doesNotContain("error");
    }

    @Test
    void theDeadlineDoesNotShortenTheDrainForAHook() {
        try (StrictAws strict = StrictAws.inRealTime().withoutLimits()) {
            Balancer api = strict.targetGroup("api").deregistrationDelay(Duration.ofMinutes(10));
            ScalingInstance instance = strict.group("web")
                    .terminationHook("drain", Duration.ofHours(1))
                    .instance(id);
            Run run = closedAfterwards(ToolRunner.withoutJbang("ElbPresence")
                    .aws(strict.url())
                    .on(metadata)
                    .args("--target-group", "api", "--termination-hook", "drain", "--aws-timeout=1m")
                    .args("--", "sh", "-c", SERVER, folder.toString())
                    .start());
            run.says("registered");
            instance.terminate();
            metadata.with("/latest/meta-data/autoscaling/target-lifecycle-state", "Terminated");
            run.says("deregistered");

            run.signal("TERM").says("stopping");

            await().during(Duration.ofSeconds(7)).until(this::isServerRunning);
            assertThat(api.state(id)).isEqualTo(Balancer.State.DRAINING);
            assertThat(instance.completions()).isEmpty();
        }
    }

    @Test
    void theDeregistrationIsRetriedAfterTheCommandHasStopped() {
        Run run = serve();
        aws.throttle(DEREGISTER, ALWAYS);

        run.signal("TERM");
        await().until(() -> !isServerRunning());
        aws.heal();

        assertThat(run.exit()).as("%s", run).isEqualTo(3);
        assertThat(moto.members(web)).isEmpty();
        assertThat(run.err()).doesNotContain("exited before the instance had left");
    }
}
