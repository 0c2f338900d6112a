package io.github.rollcall.aws;

import static org.assertj.core.api.Assertions.assertThat;

import io.github.rollcall.harness.Tier;
import io.github.rollcall.harness.ToolRunner;
import java.io.IOException;
import java.net.URI;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Runs a tool with a {@code credential_process} in the foreground of a terminal, in its background, and without one. */
class CredentialProcessTerminalTest extends AwsScene {
    /** Runs its arguments on a terminal, prints what is shown, and answers the prompt {@code code?}. */
    private static final String TERMINAL = """
            import os, pty, sys
            pid, terminal = pty.fork()
            if pid == 0:
                os.execvp(sys.argv[1], sys.argv[1:])
            shown = b''
            try:
                while text := os.read(terminal, 4096):
                    shown += text
                    if shown.endswith(b'code?'):
                        os.write(terminal, b'123456\\n')
            except OSError:
                pass
            print(shown.decode())
            sys.exit(os.waitstatus_to_exitcode(os.waitpid(pid, 0)[1]))
            """;

    /** Returns a tool whose one call fails with 78, after the process has run these commands. */
    private ToolRunner tool(String commands) throws IOException {
        write(
                ".aws/config",
                "[default]|credential_process = " + commands + " && cat " + write("keys", document("AKIAPROCESS")));
        faults.add(new Fault(400, "LoadBalancerNotFound"));
        return ToolRunner.withoutJbang("ClusterCron")
                .aws(URI.create(url()))
                .env("AWS_ACCESS_KEY_ID", null)
                .env("AWS_CONFIG_FILE", home.resolve(".aws/config").toString())
                .args("--instance-id", "i-1", "elb", "web");
    }

    private String shown(ToolRunner tool) {
        ToolRunner.Run run = tool.run();
        assertThat(run.exit()).as("%s", run).isEqualTo(78);
        assertThat(calls).map(Call::key).containsOnly("AKIAPROCESS");
        return run.out() + run.err();
    }

    private static ToolRunner onATerminal(ToolRunner tool, String line) {
        return tool.under("python3", "-c", TERMINAL, "bash", "-c", line, "bash");
    }

    @Test
    void theOperatorSeesThePromptAndAnswersIt() throws IOException {
        ToolRunner tool = tool("sh -c '{ printf code? >&2 && read code && [ $code = 123456 ]; } </dev/tty'");

        assertThat(shown(onATerminal(tool, "\"$@\" >/dev/null"))).contains("code?");
    }

    @Test
    void aJobThatRedirectsItsStderrShowsNoMessagesOfTheProcess() throws IOException {
        assertThat(shown(onATerminal(tool("echo chatter >&2"), "set -o pipefail; \"$@\" 2>&1 | cat")))
                .contains("not found")
                .doesNotContain("chatter");
    }

    @Test
    void aProcessThatReadsItsInputToTheEndDoesNotWait() throws IOException {
        assertThat(shown(onATerminal(tool("cat >/dev/null"), "\"$@\""))).contains("not found");
    }

    @Test
    @Tag(Tier.LONG)
    void theOperatorHasTimeForTheBrowserEvenIfStderrIsRedirected() throws IOException {
        assertThat(shown(onATerminal(tool("sleep 45"), "set -o pipefail; \"$@\" 2>&1 | cat")))
                .contains("not found");
    }

    @Test
    void inputThatIsPipedToTheToolIsNotConsumed() throws IOException {
        ToolRunner tool = tool("printf 'code?' >&2 && ! read code && read code </dev/tty && [ $code = 123456 ]");

        assertThat(shown(onATerminal(tool, "echo piped | { \"$@\"; code=$?; cat; exit $code; }")))
                .contains("piped");
    }

    @Test
    void aToolInTheBackgroundIsNotSuspended() throws IOException {
        ToolRunner tool = tool("echo chatter >&2 && ! read code && ! read code </dev/tty");

        assertThat(shown(onATerminal(tool, "set -m; stty tostop; \"$@\" >/dev/null 2>&1 & wait $!")))
                .doesNotContain("chatter");
    }

    @Test
    void withoutATerminalItsMessagesAreDiscarded() throws IOException {
        assertThat(shown(tool("echo chatter >&2 && cat >/dev/null").under("setsid", "--wait")))
                .doesNotContain("chatter");
    }
}
