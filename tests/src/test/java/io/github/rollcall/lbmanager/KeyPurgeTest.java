package io.github.rollcall.lbmanager;

import static org.assertj.core.api.Assertions.assertThat;

import io.github.rollcall.etcd.EtcdConnection;
import io.github.rollcall.harness.InProcess;
import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the warnings and the confirmation of {@code purge}. */
class KeyPurgeTest extends LbManagerFixture {
    private static final String CONSEQUENCE = "would deregister every member of elb/us-east-1/web: i-1 i-2";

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

    @ParameterizedTest
    @ValueSource(strings = {"run", "plan", "status", "announce", "purge"})
    void everyCommandHasItsOwnExample(String command) {
        assertThat(InProcess.script("LbManager").args(command, "--help").run().out())
                .contains("Example:\n  lbmanager " + command + " ");
    }
}
