package io.github.rollcall.containers.internal.status;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.github.rollcall.aws.AwsErrors;
import io.github.rollcall.containers.internal.status.ReplacementRule.Verdict;
import io.github.rollcall.loadbalancer.Member;
import io.github.rollcall.loadbalancer.MemberHealth;
import io.github.rollcall.membership.internal.MemberReading;
import io.github.rollcall.tool.RollcallException;
import java.util.List;
import java.util.function.Function;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import software.amazon.awssdk.awscore.exception.AwsErrorDetails;
import software.amazon.awssdk.awscore.exception.AwsServiceException;
import software.amazon.awssdk.core.exception.ApiCallAttemptTimeoutException;

/** A replica is written as its state, or as the HTTP status and the error code of the failed request. */
class ReplacementRuleTest {
    @ParameterizedTest(name = "{0}")
    @CsvSource(
            textBlock =
                    """
            one new replica serves, IN_SERVICE,        INITIAL IN_SERVICE, READY
            a finished repair,      OUT_OF_SERVICE,    IN_SERVICE,         READY
            a broken release,       ABSENT IN_SERVICE, OUT_OF_SERVICE,     KEEP
            a stalled registration, IN_SERVICE,        INITIAL ABSENT,     KEEP
            a reused port,          IN_SERVICE,        DRAINING,           KEEP
            no new replica yet,     IN_SERVICE,        '',                 KEEP
            a repair,               OUT_OF_SERVICE,    INITIAL,            NOTHING_TO_KEEP
            no listener,            UNUSED,            UNUSED,             NOTHING_TO_KEEP
            another account,        ABSENT,            ABSENT,             NOTHING_TO_KEEP
            an added denied group,  '',                403:AccessDenied,   NOTHING_TO_KEEP
            a denied read,          403:AccessDenied,  403:AccessDenied,   NO_ACCESS
            no route,               timeout,           timeout,            NO_ROUTE
            a proxy denies AWS,     403:,              403:,               NO_ROUTE
            a server error,         500:InternalError, 500:InternalError,  AWS_FAILS
            an added failing group, '',                503:,               AWS_FAILS
            throttling,             400:Throttling,    400:Throttling,     AWS_FAILS
            no health,              UNKNOWN,           INITIAL,            AWS_FAILS
            """)
    void oneLoadBalancer(String scene, String oldReplicas, String newReplicas, Verdict expected) {
        assertThat(ReplacementRule.judge(each(oldReplicas, this::reading), each(newReplicas, this::reading)))
                .isEqualTo(expected);
    }

    @ParameterizedTest
    @CsvSource({
        "'', 0",
        "READY NOTHING_TO_KEEP, 10",
        "NO_ACCESS NOTHING_TO_KEEP, 11",
        "NO_ACCESS NO_ROUTE READY, 12",
        "READY AWS_FAILS, 13",
        "KEEP AWS_FAILS NOTHING_TO_KEEP, 14",
        "KEEP NO_ACCESS, 15",
        "NO_ROUTE AWS_FAILS, 15"
    })
    void theLeastReadyLoadBalancerGivesTheExitCode(String verdicts, int exitCode) {
        assertThat(ReplacementRule.combine(each(verdicts, Verdict::valueOf)).exitCode)
                .isEqualTo(exitCode);
    }

    private static <T> List<T> each(String words, Function<String, T> parse) {
        return Stream.of(words.split(" ", -1))
                .filter(word -> !word.isEmpty())
                .map(parse)
                .toList();
    }

    private MemberReading reading(String word) {
        if (word.matches("[A-Z_]+")) {
            return new MemberReading.Known(
                    new MemberHealth(new Member("i-1", 80), MemberHealth.State.valueOf(word), word, ""));
        }
        RuntimeException error = word.equals("timeout")
                ? ApiCallAttemptTimeoutException.create(1)
                : AwsServiceException.builder()
                        .statusCode(Integer.parseInt(word.substring(0, 3)))
                        .awsErrorDetails(AwsErrorDetails.builder()
                                .errorCode(word.substring(4))
                                .build())
                        .build();
        return new MemberReading.Unknown(assertThrows(
                RollcallException.class,
                () -> AwsErrors.translate(() -> {
                    throw error;
                })));
    }
}
