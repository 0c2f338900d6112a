package io.github.rollcall.tool;

import static org.assertj.core.api.Assertions.assertThat;

import io.github.rollcall.harness.InProcess;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;

class OutageLogTest {
    private static String logOf(Consumer<OutageLog> story) {
        return InProcess.logOf(() -> story.accept(new OutageLog(Log.of("elb/web"))));
    }

    private static RollcallException failure(int exit, String sentence) {
        return new RollcallException(exit, sentence);
    }

    @Test
    void isLoggedWhenItBeginsAndWhenItIsOver() {
        assertThat(logOf(outage -> {
                    outage.failed(failure(ExitCode.UNAVAILABLE, "AWS cannot be reached"));
                    outage.failed(failure(ExitCode.TEMPORARY, "throttled by AWS"));
                    outage.failed(failure(ExitCode.UNAVAILABLE, "AWS cannot be reached"));
                    assertThat(outage.failures()).isEqualTo(3);
                    outage.recovered();
                    outage.recovered();
                    assertThat(outage.current()).isNull();
                    assertThat(outage.failures()).isZero();
                }))
                .isEqualTo("elb/web: warning: AWS cannot be reached; retrying\nelb/web: recovered\n");
    }

    @Test
    void isLoggedAgainWhenItsKindChanges() {
        assertThat(logOf(outage -> {
                    outage.failed(failure(ExitCode.UNAVAILABLE, "AWS cannot be reached"));
                    outage.failed(failure(ExitCode.REFUSED, "refused"));
                    outage.failed(failure(ExitCode.REFUSED, "refused"));
                    outage.failed(failure(ExitCode.CONFIG, "not found"));
                    outage.failed(failure(ExitCode.CONFIG, "rejected"), "retrying for 2m");
                }))
                .isEqualTo("elb/web: warning: AWS cannot be reached; retrying\nelb/web: error: refused\n"
                        + "elb/web: error: not found\nelb/web: error: rejected; retrying for 2m\n");
    }

    @Test
    void numbersAndIdsDoNotMakeAnotherKind() {
        assertThat(logOf(outage -> {
                    outage.failed(failure(ExitCode.REFUSED, "refused, request 0a1b-22, attempt 1"));
                    outage.failed(failure(ExitCode.REFUSED, "refused, request 3c4d-5e, attempt 2"));
                }))
                .isEqualTo("elb/web: error: refused, request 0a1b-22, attempt 1\n");
    }
}
