package io.github.rollcall.lifecycle;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.github.rollcall.ec2.InstanceMetadataClient;
import io.github.rollcall.harness.InProcess;
import io.github.rollcall.harness.MetadataServer;
import io.github.rollcall.harness.ToolRun;
import io.github.rollcall.tool.Durations;
import io.github.rollcall.tool.RollcallException;
import java.time.Duration;
import java.time.Instant;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import picocli.CommandLine;

/** Tests the use of a lifecycle by a script that never starts it. */
class LifecycleScriptTest {
    private final MetadataServer metadata = MetadataServer.of("i-1", "10.0.0.1");
    private final Lifecycle lifecycle = LeaveOptions.lifecycle(
            new InstanceMetadataClient(Map.of(
                    "AWS_EC2_METADATA_SERVICE_ENDPOINT",
                    metadata.url().toString(),
                    "AWS_METADATA_SERVICE_TIMEOUT",
                    "60")),
            Set.of(Reason.SPOT, Reason.SCALE_IN));

    @AfterEach
    void stop() {
        metadata.close();
    }

    @Test
    void thePresenceIsCurrentWithoutAStart() {
        assertThat(lifecycle.presence()).isEqualTo(Presence.PRESENT);
        metadata.targetState("Terminated");
        assertThat(lifecycle.presence()).isInstanceOf(Presence.Absent.class);
    }

    @Test
    void aScriptWaitsForANotice() {
        assertThat(lifecycle.awaitNotice(Duration.ZERO)).isEmpty();
        var notice = CompletableFuture.supplyAsync(
                () -> lifecycle.awaitNotice(ToolRun.PATIENCE), task -> new Thread(task).start());
        Awaitility.await().atMost(ToolRun.PATIENCE).until(() -> metadata.requests(MetadataServer.SPOT) > 1);

        metadata.spotNotice("terminate", Instant.now().plusSeconds(120));

        assertThat(notice.join()).map(Presence.Absent::reason).contains(Reason.SPOT);
    }

    @Test
    void aWaitThatCannotSeeANoticeFails() {
        metadata.is(MetadataServer.Mood.TURNED_OFF);

        assertThatThrownBy(() -> lifecycle.awaitNotice(Duration.ofHours(1))).isInstanceOf(RollcallException.class);
        assertThatIllegalStateException().isThrownBy(() -> Lifecycle.none().awaitNotice(Duration.ofHours(1)));
    }

    @Test
    void optionsThatNoCommandLineHasSetAreReported() {
        assertThat(InProcess.logOf(() -> new LeaveOptions().lifecycle())).contains("use Lifecycle.watching");

        LeaveOptions parsed = new LeaveOptions();
        new CommandLine(parsed)
                .registerConverter(Duration.class, Durations::parse)
                .parseArgs();
        assertThat(InProcess.logOf(parsed::lifecycle)).isEmpty();
    }
}
