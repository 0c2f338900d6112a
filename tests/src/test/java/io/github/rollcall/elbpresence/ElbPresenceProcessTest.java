package io.github.rollcall.elbpresence;

import static io.github.rollcall.harness.AwsProxy.ALWAYS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.github.rollcall.harness.AwsProxy;
import io.github.rollcall.harness.InProcess;
import io.github.rollcall.harness.NotifySocket;
import io.github.rollcall.harness.ToolRunner;
import io.github.rollcall.harness.ToolRunner.Run;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** What is promised of elb-presence, where only a process can show it: signals, standard streams, a command. */
@Order(3)
class ElbPresenceProcessTest extends ElbPresenceScene {
    @Test
    void aSignalDeregistersAndIsZero() {
        String web = moto.classic();
        Run run = startedProcess("--elb", web).says("ready");
        // They are for a command, and there is none.
        run.signal("USR1").signal("USR2");
        assertThat(moto.members(web)).containsExactly(id);

        assertThat(run.signal("TERM").exit()).as("%s", run).isZero();

        assertThat(moto.members(web)).isEmpty();
        assertThat(run.out()).isEmpty();
    }

    @Test
    void secondSignalEndsAtOnceAndKillsTheCommand() {
        String web = moto.classic();
        Run run = startedProcess("--elb", web, "--stop-timeout", "1h", "--", "sleep", "1000")
                .says("ready");
        ProcessHandle command = commandOf(run).getFirst();
        aws.throttle("DeregisterInstancesFromLoadBalancer", ALWAYS);
        run.signal("TERM").says("stopping");

        assertThat(run.signal("INT").exit()).isEqualTo(130);

        assertThat(run.err()).contains("second signal, exiting immediately");
        await().until(() -> !command.isAlive());
    }

    @Test
    void aSignalAsTheCommandEndsIsNotASecondOne() {
        String web = moto.classic();
        aws.delay("DeregisterInstancesFromLoadBalancer", 1, Duration.ofSeconds(1));
        // As systemd does: the signal goes to the tool and to the command.
        Run run = startedProcess("--elb", web, "--", "sleep", "1000").says("ready");
        run.handle().children().forEach(ProcessHandle::destroy);
        run.says("stopping");

        assertThat(run.signal("TERM").exit()).as("%s", run).isEqualTo(143);

        assertThat(moto.members(web)).isEmpty();
    }

    /** The shipped unit takes 143 for a clean stop. */
    @Test
    void aCommandThatEndsByOurSignalHidesNoFailedStop() {
        Run run = startedProcess("--elb", moto.classic(), "--stop-timeout", "1s", "--", "sleep", "1000")
                .says("ready");
        aws.throttle("DeregisterInstancesFromLoadBalancer", ALWAYS);

        assertThat(run.signal("TERM").exit()).as("%s", run).isEqualTo(75);
    }

    @Test
    void aPauseOfTheProcessIsNoFailure() {
        String web = moto.classic();
        aws.delay("RegisterInstancesWithLoadBalancer", 1, Duration.ofSeconds(1));
        Run run = startedProcess("--elb", web, "--aws-timeout", "2s");
        await().until(() -> aws.calls("RegisterInstancesWithLoadBalancer") > 0);

        run.signal("STOP");
        await().pollDelay(Duration.ofSeconds(3)).until(() -> true);
        run.signal("CONT").says("ready");

        assertThat(run.signal("TERM").exit()).as("%s", run).isZero();
        assertThat(moto.members(web)).isEmpty();
    }

    @Test
    void theCommandHasItsArgumentsItsLimitsAndAnEmptyInput() throws Exception {
        var file = Files.writeString(folder.resolve("body"), "a b");

        Run run = process("--elb", moto.classic(), "--", "sh", "-c", "cat; ulimit -Sn; echo \"$@\"; exit 3", "sh")
                .args("@" + file, "@@x", "$HOME", "--elb")
                .under("sh", "-c", "ulimit -Sn 300; exec \"$@\" <&-", "sh")
                .run();

        assertThat(run.exit()).as("%s", run).isEqualTo(3);
        assertThat(run.out()).isEqualTo("300\n@" + file + " @@x $HOME --elb\n");
    }

    @Test
    void runsTheCommandInBetweenAndExitsWithItsCode() throws Exception {
        String web = moto.classic();
        var go = folder.resolve("go");
        String script = "echo to-stdout; cat; while [ ! -e " + go + " ]; do sleep 0.05; done; exit 7";
        Run run =
                closedAfterwards(process("--elb", web, "--", "sh", "-c", script).start(folder, "from-stdin\n"));
        run.says("ready");
        assertThat(moto.members(web)).containsExactly(id);

        Files.createFile(go);

        assertThat(run.exit()).isEqualTo(7);
        assertThat(run.out()).isEqualTo("to-stdout\nfrom-stdin\n");
        assertThat(moto.members(web)).isEmpty();
    }

    @Test
    void aCommandThatPutsItselfInTheBackgroundIsAnError() {
        String web = moto.classic();
        aws.delay("DescribeInstanceHealth", AwsProxy.ALWAYS, Duration.ofMinutes(10));

        Run run = process("--elb", web, "--", "sh", "-c", "true &").run();

        assertThat(run.exit()).as("%s", run).isEqualTo(78);
        assertThat(run.err()).contains("it must stay in the foreground");
        assertThat(moto.members(web)).isEmpty();
    }

    /** The original tool's policy does not allow reading the health. */
    @ParameterizedTest
    @CsvSource({"false, ready", "true, not authorized"})
    void aCommandMayExitWith0IfTheInstanceMayHaveServed(boolean isReadDenied, String sign) throws Exception {
        if (isReadDenied) {
            aws.refuse("DescribeInstanceHealth", AwsProxy.ALWAYS);
        }
        var go = folder.resolve("go");
        Run run = startedProcess(
                "--elb", moto.classic(), "--", "sh", "-c", "until [ -e " + go + " ]; do sleep 0.05; done");
        run.says(sign);
        await().until(() -> !isReadDenied || aws.calls("DescribeInstanceHealth") > 2);

        Files.createFile(go);

        assertThat(run.exit()).as("%s", run).isZero();
    }

    @Test
    void signalsReachTheCommandAndTermComesWhenTheInstanceHasLeft() {
        String web = moto.classic();
        String script = "trap 'echo usr1' USR1; trap 'echo hup' HUP; trap 'echo term; exit 3' TERM;"
                + " echo up >&2; while :; do sleep 0.05; done";
        Run run = startedProcess("--elb", web, "--", "sh", "-c", script)
                .says("up")
                .says("ready");

        run.signal("USR1");
        await().until(() -> run.out().contains("usr1"));
        run.signal("HUP");
        await().until(() -> run.out().contains("hup"));
        assertThat(moto.members(web)).as("neither is a reason to leave").containsExactly(id);
        aws.delay("DeregisterInstancesFromLoadBalancer", 1, Duration.ofSeconds(5));
        run.signal("TERM");
        run.says("stopping");
        assertThat(run.out()).doesNotContain("term");

        assertThat(run.exit()).isEqualTo(3);
        assertThat(run.out()).isEqualTo("usr1\nhup\nterm\n");
        assertThat(moto.members(web)).isEmpty();
    }

    @Test
    void inATerminalAKeystrokeIsNotSentToTheCommandTwice() throws Exception {
        String web = moto.classic();
        var record = folder.resolve("record");
        String script = "trap 'echo int >> " + record + "' INT; echo up > " + record
                + "; until grep -q int " + record + "; do sleep 0.05; done"
                + "; sleep 1; exit 4";
        var code = folder.resolve("code");
        // A terminal of its own for the tool; Ctrl-C is typed when the command is up.
        String typist = """
                import os, pty, sys, time
                pid, fd = pty.fork()
                if pid == 0:
                    os.execvp(sys.argv[3], sys.argv[3:])
                seen = b""
                while not (os.path.exists(sys.argv[1]) and b"ready" in seen):
                    seen += os.read(fd, 65536)
                os.write(fd, b"\\x03")
                while True:
                    try:
                        if not os.read(fd, 65536): break
                    except OSError:
                        break
                status = os.waitpid(pid, 0)[1]
                open(sys.argv[2], "w").write(str(os.waitstatus_to_exitcode(status)))
                """;
        Run run = closedAfterwards(ToolRunner.command("python3", "-c", typist)
                .args(record.toString(), code.toString())
                .args(process("--elb", web, "--").words())
                .args("sh", "-c", script)
                .aws(aws.url())
                .on(metadata)
                .start());

        run.exit();

        assertThat(Files.readString(code)).isEqualTo("4");
        assertThat(Files.readString(record).lines()).containsExactly("up", "int");
        assertThat(moto.members(web)).isEmpty();
    }

    @Test
    void anInterruptThatIsNoKeystrokeReachesTheCommandInATerminalToo() throws Exception {
        String web = moto.classic();
        var code = folder.resolve("code");
        String killer = """
                import os, pty, signal, sys
                pid, fd = pty.fork()
                if pid == 0:
                    os.execvp(sys.argv[2], sys.argv[2:])
                seen = b""
                while b"ready" not in seen:
                    seen += os.read(fd, 65536)
                os.kill(pid, signal.SIGINT)
                while True:
                    try:
                        if not os.read(fd, 65536): break
                    except OSError:
                        break
                open(sys.argv[1], "w").write(str(os.waitstatus_to_exitcode(os.waitpid(pid, 0)[1])))
                """;
        Run run = closedAfterwards(ToolRunner.command("python3", "-c", killer, code.toString())
                .args(process("--elb", web, "--").words())
                .args("sleep", "1000")
                .aws(aws.url())
                .on(metadata)
                .start());

        run.exit();

        assertThat(Files.readString(code)).isEqualTo("130");
        assertThat(moto.members(web)).isEmpty();
    }

    @Test
    void isSafeToKillAndStartAgain() {
        String web = moto.classic();
        Run killed = startedProcess("--elb", web).says("ready");
        killed.signal("KILL").exit();
        assertThat(moto.members(web)).as("no outage by the restart").containsExactly(id);

        InProcess.Run again = started("--elb", web).says("state=InService");
        assertThat(again.signal("TERM").exit()).isZero();

        assertThat(moto.members(web)).isEmpty();
    }

    @Test
    void theStartOfACommandIsExtendedWhileAwsFails() {
        aws.unavailable("DescribeInstanceHealth", ALWAYS);
        try (NotifySocket systemd = new NotifySocket(folder)) {
            Run run = closedAfterwards(process("--elb", moto.classic(), "--", "sleep", "1000")
                    .env("NOTIFY_SOCKET", systemd.path().toString())
                    .start());
            run.says("server error");
            int before = systemd.said().size();

            await().until(() -> systemd.said().size() > before + 2);
            assertThat(systemd.said()).containsOnly("EXTEND_TIMEOUT_USEC=30000000");
        }
    }

    @Test
    void aDaemonUnderSystemdHasTheNameOfItsTool() throws Exception {
        Run run = closedAfterwards(process("--elb", moto.classic())
                .under("sh", "-c", "SYSTEMD_EXEC_PID=$$ exec \"$@\"", "sh")
                .start());

        Path name = Path.of("/proc/" + run.says("ready").handle().pid() + "/comm");

        assertThat(Files.readString(name)).isEqualTo("elb-presence\n");
    }
}
