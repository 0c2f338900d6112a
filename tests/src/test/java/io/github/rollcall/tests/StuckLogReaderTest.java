package io.github.rollcall.tests;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.github.rollcall.elbpresence.ElbPresenceScene;
import io.github.rollcall.harness.EtcdServer;
import io.github.rollcall.harness.MetadataServer;
import io.github.rollcall.harness.ToolRunner;
import io.github.rollcall.harness.ToolRunner.Run;
import io.github.rollcall.script.Rollcall;
import io.github.rollcall.tool.Log;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Runs tools whose output goes to a full pipe that nobody reads. */
class StuckLogReaderTest extends ElbPresenceScene {
    /** The tool inherits the pipe's other end, so its writes block instead of failing. */
    private static final String FULL_PIPE = """
            import fcntl, os, sys
            reader, writer = os.pipe()
            os.write(writer, bytes(fcntl.fcntl(writer, fcntl.F_GETPIPE_SZ)))
            os.set_inheritable(reader, True)
            os.dup2(writer, 1)
            os.dup2(writer, 2)
            os.execvp(sys.argv[1], sys.argv[1:])
            """;

    private final String web = moto.classic();

    private ToolRunner tool(String script, String... args) {
        return ToolRunner.withoutJbang(script)
                .aws(aws.url())
                .on(metadata)
                .env("HOME", folder.toString())
                .env("XDG_CACHE_HOME", null)
                .args("--aws-timeout=30s")
                .args(args);
    }

    private Run stuck(String script, String... args) {
        return closedAfterwards(
                tool(script, args).under("python3", "-c", FULL_PIPE).start());
    }

    private void register() {
        assertThat(elbPresence("--elb", web, "--register-only").run().exit()).isZero();
    }

    @Test
    void elbPresenceFollowsANoticeAndASignal() {
        Run run = stuck("ElbPresence", "--elb", web);
        await().until(() -> moto.members(web).equals(List.of(id)));

        Instant deadline = Instant.now().plus(Duration.ofMinutes(2));
        metadata.with(MetadataServer.SPOT, "{\"action\": \"terminate\", \"time\": \"" + deadline + "\"}");

        await().until(() -> moto.members(web).isEmpty());
        assertThat(run.signal("TERM").exit()).isZero();
    }

    @Test
    void elbPresenceDeregistersAfterASignal() {
        Run run = stuck("ElbPresence", "--elb", web, "--", "sleep", "600");
        await().until(() -> moto.members(web).equals(List.of(id)));

        assertThat(run.signal("TERM").exit()).isEqualTo(143);

        assertThat(moto.members(web)).isEmpty();
    }

    /** A script with its own {@code main}, which logs and then acts. */
    static final class PlainScript {
        private PlainScript() {}

        static void main() {
            try (Rollcall rc = Rollcall.open()) {
                Log.of("script").info("starting");
                rc.run("sh", "-c", "exit 7");
            }
        }
    }

    @Test
    void aScriptActsAndExits() {
        String classPath = System.getProperty("surefire.test.class.path", System.getProperty("java.class.path"));
        Run run = closedAfterwards(ToolRunner.command(
                        System.getProperty("java.home") + "/bin/java", "-cp", classPath, PlainScript.class.getName())
                .under("python3", "-c", FULL_PIPE)
                .start());

        assertThat(run.exit()).isEqualTo(7);
    }

    @Test
    void clustercronEndsAJobAtItsTimeout() {
        register();

        assertThat(stuck("ClusterCron", "--timeout=1s", "elb", web, "sleep", "600")
                        .exit())
                .isEqualTo(124);
    }

    /** The thread that copies the job's output is blocked in a write to standard output. */
    @Test
    void clustercronExitsWhileItCopiesOutput() {
        register();
        try (EtcdServer etcd = EtcdServer.start()) {
            String store = "--endpoints=" + etcd.url();

            Run run = stuck(
                    "ClusterCron", store, "--slot=1d", "--job=a", "--keep-output", "--timeout=1s", "elb", web, "yes");

            assertThat(run.exit(Duration.ofMinutes(3))).isEqualTo(124);
        }
    }

    @Test
    void anOrdinaryRunKeepsTheOrderOfTheLogAndTheJobsOutput() {
        register();

        Run run = tool("ClusterCron", "-v", "elb", web, "sh", "-c", "sleep 2; echo job; exit 3")
                .under("sh", "-c", "exec \"$@\" 2>&1", "sh")
                .run();

        assertThat(run.out()).containsSubsequence("started", "\njob\n", "ended", "exited with 3\n");
    }
}
