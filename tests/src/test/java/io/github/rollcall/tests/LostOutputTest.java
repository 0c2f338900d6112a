package io.github.rollcall.tests;

import static org.assertj.core.api.Assertions.assertThat;

import io.github.rollcall.elbpresence.ElbPresenceScene;
import io.github.rollcall.harness.EtcdServer;
import io.github.rollcall.harness.Tier;
import io.github.rollcall.harness.ToolRun;
import io.github.rollcall.harness.ToolRunner;
import io.github.rollcall.tool.ExitCode;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests which commands fail if they cannot write to stdout. */
class LostOutputTest extends ElbPresenceScene {
    private static final String FULL = "exec \"$@\" > /dev/full";
    private static final String CLOSED = "exec \"$@\" >&-";
    /** The reader has closed the pipe before the tool starts. */
    private static final String NO_READER = "mkfifo \"$0/pipe\"; exec 3<> \"$0/pipe\" > \"$0/pipe\" 3<&-; exec \"$@\"";

    private final String web = moto.classic();

    ToolRunner tool(String script) {
        return ToolRunner.withoutJbang(script);
    }

    private ToolRun run(String stdout, String script, String... args) {
        return tool(script)
                .aws(aws.url())
                .on(metadata)
                .env("HOME", folder.toString())
                .env("XDG_CACHE_HOME", null)
                .args(args)
                .under("sh", "-c", stdout, folder.toString())
                .run();
    }

    void assertFails(ToolRun run) {
        assertThat(run.exit()).as("%s", run).isEqualTo(ExitCode.CONFIG);
        assertThat(run.err()).containsOnlyOnce("cannot write to standard output");
    }

    void assertKeeps(int code, ToolRun run) {
        assertThat(run.exit()).as("%s", run).isEqualTo(code);
        assertThat(run.err()).doesNotContain("standard output");
    }

    @Test
    void aDryRunFailsAndTheStatusDoesNot() {
        assertFails(run(FULL, "ElbPresence", "--deregister-only", "--everywhere", "--dry-run"));
        assertKeeps(0, run(FULL, "ElbPresence", "--elb", web, "--status", "--dry-run"));
    }

    @Test
    void outputThatNobodyWantsIsNoFailure() {
        assertFails(run(FULL, "ElbPresence", "--version"));
        assertKeeps(0, run(NO_READER, "ElbPresence", "--version"));
        assertKeeps(0, run(CLOSED, "ElbPresence", "--version"));
    }

    @Test
    @Tag(Tier.LONG)
    void eachCommandFollowsTheRule() {
        for (String script : List.of(
                "ElbPresence", "LbManager", "ClusterCron", "EtcdPresence", "EtcdAwsCluster", "RollcallCommand")) {
            assertFails(run(FULL, script, "--help"));
        }
        assertFails(run(FULL, "LbManager", "plan", "--help"));
        assertKeeps(0, run(FULL, "ElbPresence", "--elb", web, "--register-only"));
        assertKeeps(0, run(FULL, "ElbPresence", "--elb", web, "--check", "--dry-run"));
        assertFails(run(FULL, "ClusterCron", "--aws-timeout=30s", "--explain", "elb", web));
        assertFails(run(FULL, "ClusterCron", "--aws-timeout=30s", "--instance-id=i-0", "--explain", "elb", web));
        assertKeeps(1, run(CLOSED, "ClusterCron", "--aws-timeout=30s", "--instance-id=i-0", "--explain", "elb", web));
        try (EtcdServer etcd = EtcdServer.start()) {
            String at = "--endpoints=" + etcd.url();
            // The job's output passes through clustercron, which keeps it for the history.
            assertThat(run(
                                    FULL,
                                    "ClusterCron",
                                    at,
                                    "--aws-timeout=30s",
                                    "--slot=1d",
                                    "--job=a",
                                    "--keep-output",
                                    "elb",
                                    web,
                                    "echo",
                                    "a")
                            .exit())
                    .isEqualTo(78);
            assertFails(run(FULL, "ClusterCron", "jobs", at));
            assertFails(run(FULL, "ClusterCron", "history", at, "a"));
            assertKeeps(0, run(FULL, "ClusterCron", "pause", at, "a"));

            etcd.put(
                    "/lbManager/elb/us-east-1/" + web + "/multiple/"
                            + moto.instance().instanceId(),
                    "");
            assertFails(run(FULL, "LbManager", "plan", at));
            assertFails(run(FULL, "LbManager", "status", at));
            assertFails(run(FULL, "LbManager", "run", at, "--dry-run"));
            assertFails(run(FULL, "LbManager", "announce", at, "--dry-run", "elb/us-east-1/web/multiple"));
            assertFails(run(FULL, "LbManager", "purge", at, "--dry-run"));
            assertKeeps(0, run(FULL, "LbManager", "purge", at, "--yes"));
        }
    }
}
