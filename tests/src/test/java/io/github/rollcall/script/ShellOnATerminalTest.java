package io.github.rollcall.script;

import static org.assertj.core.api.Assertions.assertThat;

import io.github.rollcall.harness.MetadataServer;
import io.github.rollcall.harness.ToolRunner;
import io.github.rollcall.harness.ToolRunner.Run;
import io.github.rollcall.harness.aws.StrictAws;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Types into the shell on a real pseudo-terminal. */
class ShellOnATerminalTest {
    /** Starts its arguments on a terminal, types each line when the expected text has appeared, and prints what was shown. */
    private static final String TERMINAL = """
            import fcntl, os, pty, re, select, struct, sys, termios
            pid, terminal = pty.fork()
            if pid == 0:
                os.execv(sys.argv[1], sys.argv[1:])
            fcntl.ioctl(terminal, termios.TIOCSWINSZ, struct.pack('HHHH', 50, 200, 0, 0))
            for expected, typed in [
                (r'rollcall> ', 'rc.members("tg/api")\\r'),
                (r'==>.*rollcall> ', 'rc.members("elb/missing")\\r'),
                (r'Exception.*rollcall> ', '{ System.out.println("wait" + "ing"); rc.awaitNotice(); }\\r'),
                (r'waiting', '\\x03'),
                (r'rollcall> ', '/exit 7\\r'),
            ]:
                shown = ''
                while not re.search(expected, shown, re.S):
                    if not select.select([terminal], [], [], 300)[0]:
                        sys.exit("timed out while waiting for " + expected)
                    text = os.read(terminal, 4096).decode()
                    shown += text
                    print(re.sub(r'\\x1b(\\[[0-9;?]*[a-zA-Z]|[=>])|\\r', '', text), end='', flush=True)
                os.write(terminal, typed.encode())
            try:
                while os.read(terminal, 4096):
                    pass
            except OSError:
                pass
            sys.exit(os.waitstatus_to_exitcode(os.waitpid(pid, 0)[1]))
            """;

    @Test
    @Tag("each-jdk")
    void resultsAndErrorsAreReadableAndAWaitCanBeStopped() {
        try (StrictAws aws = StrictAws.inRealTime();
                MetadataServer metadata = MetadataServer.of("i-0123456789abcdef0", "10.0.0.1")) {
            aws.targetGroup("api").with("i-0123456789abcdef0", "i-0fedcba9876543210");

            Run run = ToolRunner.withoutJbang("Shell")
                    .under("python3", "-c", TERMINAL)
                    .aws(aws.url())
                    .on(metadata)
                    .env("TERM", "xterm")
                    .start();

            assertThat(run.exit(ToolRunner.LONG_PATIENCE)).as("%s", run).isEqualTo(7);
            assertThat(run.out())
                    .startsWith("The variable rc is")
                    .contains("""
                            $1 ==> [
                              tg/api i-0123456789abcdef0:8080 in service
                              tg/api i-0fedcba9876543210:8080 in service
                            ]
                            """)
                    .containsPattern("RollcallException: elb/missing: not found: [^\n]*\nrollcall> ");
        }
    }
}
