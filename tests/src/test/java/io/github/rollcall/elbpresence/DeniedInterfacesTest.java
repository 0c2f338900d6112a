package io.github.rollcall.elbpresence;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.github.rollcall.harness.InProcess;
import io.github.rollcall.harness.MetadataServer;
import io.github.rollcall.harness.ToolCommand;
import io.github.rollcall.harness.ToolRun;
import io.github.rollcall.harness.aws.Balancer;
import io.github.rollcall.harness.aws.StrictAws;
import io.github.rollcall.loadbalancer.Member;
import java.time.Duration;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Runs {@code --everywhere} behind a metadata proxy that denies paths of the network interfaces. */
class DeniedInterfacesTest {
    private static final String ROOT = "/latest/meta-data/";
    private static final String MAC = "02:00:00:00:00:01";
    private static final String MACS = ROOT + "network/interfaces/macs/";
    private static final String PRIMARY = "10.0.0.1";
    private static final String SECONDARY = "10.0.0.3";
    private static final String OTHER_HOST = "10.0.0.9";

    private final StrictAws aws = StrictAws.inRealTime().withoutLimits();
    private final MetadataServer metadata = MetadataServer.of("i-1", PRIMARY)
            .with(ROOT + "mac", MAC)
            .with(MACS, MAC + "/")
            .with(MACS + MAC + "/vpc-id", "vpc-0123456789abcdef0")
            .with(MACS + MAC + "/local-ipv4s", PRIMARY + "\n" + SECONDARY);
    private final Balancer byId =
            aws.targetGroup("web").deregistrationDelay(Duration.ZERO).with("i-1");
    private final Balancer byAddress =
            aws.ipTargetGroup("api").deregistrationDelay(Duration.ZERO).with(OTHER_HOST);

    @AfterEach
    void stop() {
        aws.close();
        metadata.close();
    }

    private ToolRun everywhere(ToolCommand tool, String mode) {
        return tool.aws(aws.url())
                .on(metadata)
                .env("AWS_METADATA_SERVICE_TIMEOUT", "60")
                .args("--everywhere")
                .args(mode.split(" "))
                .run();
    }

    private ToolRun everywhere(String mode) {
        return everywhere(InProcess.script("ElbPresence"), mode);
    }

    @Test
    void aDeniedListCausesOneWarning() {
        metadata.denying(MACS);

        ToolRun run = everywhere("--deregister-only");

        assertThat(run.exit()).as("%s", run).isZero();
        assertThat(run.err().lines().filter(line -> line.contains("warning: ")))
                .singleElement()
                .asString()
                .contains(MACS);
        assertThat(byId.registered()).isEmpty();
    }

    @ParameterizedTest
    @CsvSource({"'', true", MAC + "/, true", MAC + "/local-ipv4s, true", MAC + "/ipv6s, false", MAC + "/vpc-id, false"})
    void theKnownAddressesAreDeregistered(String denied, boolean isSecondaryUnknown) {
        metadata.denying(MACS + denied);
        byAddress.with(PRIMARY, SECONDARY);

        ToolRun run = everywhere("--deregister-only");

        assertThat(run.exit()).as("%s", run).isZero();
        assertThat(run.err()).contains("warning: ", MACS + denied);
        assertThat(byId.registered()).isEmpty();
        assertThat(byAddress.registered().stream().map(Member::id))
                .containsExactlyInAnyOrder(
                        isSecondaryUnknown ? new String[] {OTHER_HOST, SECONDARY} : new String[] {OTHER_HOST});
    }

    @ParameterizedTest
    @ValueSource(strings = {"--status", "--deregister-only --dry-run", "--deregister-only --check"})
    void theReadingModesWarnToo(String mode) {
        metadata.denying(MACS);
        byAddress.with(PRIMARY);

        ToolRun run = everywhere(mode);

        assertThat(run.exit()).as("%s", run).isZero();
        assertThat(run.err()).contains("warning: ", MACS);
        assertThat(run.out() + run.err()).contains("tg/api:8080");
    }

    @Test
    void aDenialOfAnotherPathStillFails() {
        metadata.denying(MACS).denying(ROOT + "mac");
        byAddress.with(PRIMARY);

        ToolRun run = everywhere("--deregister-only");

        assertThat(run.exit()).as("%s", run).isEqualTo(77);
        assertThat(byAddress.registered()).hasSize(2);
    }

    @Test
    void aServiceThatIsTurnedOffDuringTheSearchStillFails() {
        metadata.failing(MACS, Integer.MAX_VALUE);

        try (InProcess.Run run = InProcess.script("ElbPresence")
                .aws(aws.url())
                .on(metadata)
                .env("AWS_METADATA_SERVICE_TIMEOUT", "60")
                .args("--deregister-only", "--everywhere")
                .start()) {
            await().until(() -> metadata.requests(MACS) > 0);
            metadata.is(MetadataServer.Mood.TURNED_OFF);

            assertThat(run.exit()).as("%s", run).isEqualTo(77);
        }
    }
}
