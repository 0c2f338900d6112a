package io.github.rollcall.check.internal;

import static org.assertj.core.api.Assertions.assertThat;

import io.github.rollcall.etcdcluster.observe.Decision;
import io.github.rollcall.tool.ExitCode;
import io.github.rollcall.tool.RollcallException;
import io.github.rollcall.tool.internal.Diagnosis;
import org.junit.jupiter.api.Test;

/** Tests that the remedy of a finding depends on what the failure has recorded, and not on its wording. */
class RemediesTest {
    private static Finding ofWrapped(RollcallException failure) {
        return Finding.failed(new RollcallException(failure.exit(), "web: " + failure.getMessage(), failure));
    }

    @Test
    void theWordsOfANameAreNotTakenForARemedy() {
        assertThat(Finding.failed(new RollcallException(ExitCode.CONFIG, "cannot parse 'a; run b'")))
                .isEqualTo(Finding.failed(ExitCode.CONFIG, "cannot parse 'a; run b'", ""));
        assertThat(Finding.failed(new RollcallException(ExitCode.UNAVAILABLE, "tg/unreachable: server error"))
                        .remedy())
                .isEqualTo("run the check again later");
    }

    @Test
    void aRecordedRemedyIsFoundBehindAnotherFailure() {
        RollcallException colon = Diagnosis.withRemedyAfterColon(ExitCode.CONFIG, "no region", "export one", null);

        assertThat(colon).hasMessage("no region: export one");
        assertThat(ofWrapped(colon))
                .isEqualTo(ofWrapped(RollcallException.withRemedy(ExitCode.CONFIG, "no region", "export one", null)))
                .isEqualTo(Finding.failed(ExitCode.CONFIG, "web: no region", "export one"));
    }

    @Test
    void aRemedyThatTheOuterFailureHasDroppedIsNotShown() {
        RollcallException inner = RollcallException.withRemedy(ExitCode.CONFIG, "no ID", "use --instance-id", null);

        assertThat(Finding.failed(new RollcallException(ExitCode.CONFIG, inner.problem(), inner))
                        .remedy())
                .isEmpty();
    }

    @Test
    void aPrefixKeepsTheFacts() {
        RollcallException missing = RollcallException.withRemedy(ExitCode.CONFIG, "no bucket", "create it", null);

        assertThat(Finding.failed(Diagnosis.prefixed("cannot list", missing)))
                .isEqualTo(Finding.failed(ExitCode.CONFIG, "cannot list: no bucket", "create it"));
        assertThat(Diagnosis.isNoConnection(Diagnosis.prefixed("cannot list", Diagnosis.noConnection("late", null))))
                .isTrue();
    }

    @Test
    void aNodeThatWaitsForAnUnreachableStoreGetsTheNetworkRemedy() {
        Decision.Halt wait = Decision.halt("no cluster is founded", Diagnosis.noConnection("timed out", null));

        assertThat(Finding.failed(wait.failure()).remedy()).contains("security groups");
    }

    @Test
    void aRefusalKeepsTheRemedyAndTheMessageOfItsFailure() {
        RollcallException missing = RollcallException.withRemedy(ExitCode.CONFIG, "no bucket", "create it", null);

        Decision.Halt refusal = Decision.halt("no cluster", Diagnosis.prefixed("cannot list", missing));

        assertThat(refusal.reason()).isEqualTo("no cluster: cannot list: no bucket; create it");
        assertThat(Finding.failed(refusal.failure()).remedy()).isEqualTo("create it");
    }

    @Test
    void aFailedConnectionGetsTheNetworkRemedyInAnyWording() {
        assertThat(ofWrapped(Diagnosis.noConnection("timed out", null)).remedy())
                .contains("security groups");
    }
}
