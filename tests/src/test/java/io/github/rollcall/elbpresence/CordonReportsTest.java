package io.github.rollcall.elbpresence;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import io.github.rollcall.harness.CheckReport;
import io.github.rollcall.harness.Cordons;
import io.github.rollcall.harness.InProcess;
import io.github.rollcall.harness.MetadataServer;
import io.github.rollcall.harness.Ports;
import io.github.rollcall.harness.aws.StrictAws;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Where the command line and the daemon show a cordon. */
class CordonReportsTest {
    private static final String ID = "i-0123456789abcdef0";
    private static final String DESCRIPTION = Cordons.ofInstance().describe();

    private final StrictAws aws = StrictAws.inRealTime().withoutLimits();
    private final MetadataServer metadata = MetadataServer.of(ID, "10.0.0.5");

    @BeforeEach
    void cordon() {
        aws.targetGroup("api");
        aws.instance(ID).cordon(Cordons.ofInstance());
    }

    @AfterEach
    void close() {
        aws.close();
        metadata.close();
    }

    private InProcess tool(String... args) {
        return InProcess.script("ElbPresence")
                .aws(aws.url())
                .on(metadata)
                .env("AWS_METADATA_SERVICE_TIMEOUT", "60")
                .env("TARGET_GROUP", "api")
                .args("--aws-timeout", "60s")
                .args(args);
    }

    @Test
    void theStatusNamesTheCordon() {
        InProcess.Run table = tool("--status").run();
        assertThat(table.exit()).isZero();
        assertThat(table.out()).contains("; " + DESCRIPTION);

        JsonObject row = JsonParser.parseString(tool("--status", "--json").run().out())
                .getAsJsonArray()
                .get(0)
                .getAsJsonObject();
        assertThat(row.get("health").getAsString()).isEqualTo("absent");
        assertThat(row.get("cordon"))
                .isEqualTo(JsonParser.parseString(
                        "{owner: 'operator', since: '2026-01-01T00:00:00Z', reason: 'bad disk'}"));
        assertThat(tool("--status", "--everywhere").run().err()).contains(DESCRIPTION);
    }

    @Test
    void theCheckAndTheDryRunNameTheCordon() {
        assertThat(CheckReport.of(tool("--check", "--json").run())
                        .row("cordons")
                        .detail())
                .contains(DESCRIPTION);
        assertThat(tool("--dry-run").run().out()).contains("all of these that are not cordoned:", DESCRIPTION);
    }

    @Test
    void theCommandRunsAndTheMetricIsSet(@TempDir Path folder) throws Exception {
        int port = Ports.next();
        Path started = folder.resolve("started");
        try (InProcess.Run run = tool(
                        "--http",
                        "127.0.0.1:" + port,
                        "--",
                        "sh",
                        "-c",
                        "touch $0; while [ -e $0 ]; do sleep 0.1; done",
                        started.toString())
                .start()) {
            InstanceScene.eventually(() -> run.err().contains("ready cordoned=tg/api") && Files.exists(started));

            assertThat(InstanceScene.get(port, "/metrics").body())
                    .contains("rollcall_target_cordoned{target=\"tg/api\"} 1");
            assertThat(InstanceScene.get(port, "/").body()).contains(DESCRIPTION);
            assertThat(aws.calls("RegisterTargets")).isEmpty();
        }
    }
}
