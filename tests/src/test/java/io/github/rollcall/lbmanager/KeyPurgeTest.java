package io.github.rollcall.lbmanager;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeFalse;

import io.github.rollcall.etcd.EtcdConnection;
import io.github.rollcall.harness.EtcdServer;
import io.github.rollcall.harness.InProcess;
import io.github.rollcall.harness.Servers;
import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.net.HttpURLConnection;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests {@code purge}, the help, and what users of the original lbManager meet. */
class KeyPurgeTest extends LbManagerFixture {
    private static final String CONSEQUENCE = "would deregister the members of elb/us-east-1/web: i-1 i-2";

    @Test
    void aDryRunNamesTheMembers() {
        put("elb/us-east-1/web/multiple", List.of("i-1", "i-2"));

        InProcess.Run run = lbmanager("purge", "--dry-run").run();

        assertThat(run.err()).contains(CONSEQUENCE);
        assertThat(run.out()).isEqualTo("would remove 2 keys below /lbManager\n");
        assertThat(keys()).hasSize(2);
    }

    @Test
    void onlyAYesDeletesTheKeys() {
        put("elb/us-east-1/web/multiple", List.of("i-1", "i-2"));
        PrintStream out = new PrintStream(new ByteArrayOutputStream(), true, StandardCharsets.UTF_8);
        try (EtcdConnection connection = etcd.connect()) {
            KeyPurge purge = new KeyPurge(connection, "/lbManager");
            for (String answer : List.of("", "n", "yesterday")) {
                assertThat(purge.confirmAndRun(out, question -> answer)).isEqualTo(75);
            }
            assertThat(keys()).hasSize(2);

            assertThat(purge.confirmAndRun(out, question -> question.contains(CONSEQUENCE) ? " Y" : ""))
                    .isZero();
            assertThat(keys()).isEmpty();
        }
    }

    @Test
    void theFlagsOfTheOriginalWork() {
        etcd.put("/other/elb/us-east-1/web/multiple/i-1", "");

        InProcess.Run run = InProcess.script("LbManager")
                .args("-etcd-host", etcd.url().toString(), "-config-path=/other", "purge", "--yes")
                .run();

        assertThat(run.out()).as("%s", run).isEqualTo("removed 1 keys below /other\n");
    }

    @Test
    void keysInTheV2ApiAreReportedAndCanBeImported() throws Exception {
        assumeFalse(Servers.areNewest(), "etcd 3.6 has no v2 API");
        try (EtcdServer old = EtcdServer.start("--enable-v2")) {
            String key = "/lbManager/elb/us-east-1/web/multiple/i-1";
            HttpURLConnection put = (HttpURLConnection)
                    URI.create(old.url() + "/v2/keys" + key).toURL().openConnection();
            put.setRequestMethod("PUT");
            assertThat(put.getResponseCode()).isEqualTo(201);
            InProcess tool = lbmanager().env("ETCDCTL_ENDPOINTS", old.url().toString());

            assertThat(tool.args("plan").run().err()).contains("lbmanager import-v2");
            assertThat(tool.args("--once").run().err()).contains("lbmanager import-v2");
            try (InProcess.Run daemon = tool.args("--http", http).start()) {
                daemon.says("lbmanager import-v2");
                await().untilAsserted(() -> assertThat(get("/status.json")).contains("lbmanager import-v2"));
            }

            assertThat(tool.args("import-v2").run().exit()).isZero();
            assertThat(old.all("/lbManager/")).containsOnlyKeys(key);
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"run", "plan", "status", "announce", "purge", "import-v2"})
    void everyCommandHasItsOwnExample(String command) {
        assertThat(InProcess.script("LbManager").args(command, "--help").run().out())
                .contains("Example:\n  lbmanager " + command + " ");
    }
}
