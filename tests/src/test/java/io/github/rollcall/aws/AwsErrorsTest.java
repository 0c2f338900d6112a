package io.github.rollcall.aws;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import io.github.rollcall.check.internal.Finding;
import io.github.rollcall.tool.RollcallException;
import java.net.SocketTimeoutException;
import java.net.UnknownHostException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import software.amazon.awssdk.awscore.exception.AwsErrorDetails;
import software.amazon.awssdk.awscore.exception.AwsServiceException;
import software.amazon.awssdk.core.exception.SdkClientException;

/** Which of AWS's errors are which exit code. */
class AwsErrorsTest {
    private static RollcallException failure(RuntimeException error) {
        return catchThrowableOfType(
                RollcallException.class,
                () -> AwsErrors.translate(() -> {
                    throw error;
                }));
    }

    private static RollcallException failure(int status, String code, String message) {
        return failure(AwsServiceException.builder()
                .statusCode(status)
                .awsErrorDetails(AwsErrorDetails.builder()
                        .errorCode(code)
                        .errorMessage(message)
                        .build())
                .build());
    }

    @ParameterizedTest
    @CsvSource({
        "400,Throttling,75",
        "503,RequestLimitExceeded,75",
        "400,DependencyThrottle,75",
        "400,PriorRequestNotComplete,75",
        "400,InvalidTarget,75",
        "400,InvalidInstance,75",
        "400,TooManyTargets,75",
        "400,LoadBalancerNotFound,78",
        "400,AccessPointNotFound,78",
        "400,TargetGroupNotFound,78",
        "404,NoSuchHostedZone,78",
        "400,InvalidChangeBatch,78",
        "400,ValidationError,78",
        "400,SomethingNew,78",
        "400,RequestTimeout,69",
        "403,AccessDenied,77",
        "403,UnauthorizedOperation,77",
        "403,InvalidClientTokenId,77",
        "403,SignatureDoesNotMatch,77",
        "400,ExpiredToken,77",
        "400,IncompleteSignature,77",
        "403,SomethingNew,77",
        "500,InternalFailure,69",
        "503,ServiceUnavailable,69"
    })
    void eachErrorHasItsExitCodeAndIsNamed(int status, String code, int exit) {
        RollcallException failure = failure(status, code, "As AWS says.");

        assertThat(failure.exit()).isEqualTo(exit);
        assertThat(failure).hasMessageContaining("As AWS says (" + code + ")");
    }

    @ParameterizedTest
    @CsvSource({
        "404, 1, 69, 'unexpected response, not from AWS: HTTP 404'",
        "403, , 69, 'unexpected response, not from AWS: HTTP 403'",
        "403, 1, 77, refused by AWS: HTTP 403"
    })
    void anAnswerWithoutACodeIsNotAwssButForARefusalWithARequestId(
            int status, String requestId, int exit, String message) {
        RollcallException failure = failure(AwsServiceException.builder()
                .statusCode(status)
                .requestId(requestId)
                .build());

        assertThat(failure.exit()).isEqualTo(exit);
        assertThat(failure).hasMessageStartingWith(message);
    }

    @Test
    void whatFailsInACallIsNoFaultOfConfiguration() {
        // As the JDK's HTTP client throws when an attempt's time-out fires while the process is paused.
        RollcallException failure = failure(new IllegalStateException(new NullPointerException("this.http is null")));

        assertThat(failure.exit()).isEqualTo(69);
        assertThat(failure).hasMessage("the call to AWS failed: NullPointerException");
    }

    @Test
    void theSocketsOwnTimeoutReadsAsTheSdksDoes() {
        RollcallException failure =
                failure(SdkClientException.create("Read timed out", new SocketTimeoutException("Read timed out")));

        assertThat(failure.exit()).isEqualTo(69);
        assertThat(failure).hasMessage("AWS did not respond within --aws-timeout");
    }

    @Test
    void aHostThatIsUnknownIsNamed() {
        RollcallException failure = failure(SdkClientException.create(
                "Unable to execute HTTP request",
                new UnknownHostException("elasticloadbalancing.us-nowhere.amazonaws.com")));

        assertThat(failure.exit()).isEqualTo(69);
        assertThat(failure)
                .hasMessage("AWS cannot be reached: unknown host elasticloadbalancing.us-nowhere.amazonaws.com;"
                        + " check its name and DNS");
        assertThat(Finding.failed(failure).remedy()).isEqualTo("check its name and DNS");
    }

    @Test
    void ourOwnFailuresStayAsTheyAre() {
        RollcallException failure = new RollcallException(75, "not now");

        assertThat(failure(failure)).isSameAs(failure);
    }

    @Test
    void aMessageIsOneLineWithoutTags() {
        assertThat(failure(503, "Unavailable", "Sorry\n<html><body>try later</body></html>"))
                .hasMessage("AWS returned a server error: Sorry (Unavailable)");
        assertThat(failure(400, "Odd", "x".repeat(3_000)).getMessage()).hasSizeLessThan(600);
        assertThat(failure(400, "Odd", "Connect to /10.0.0.1:443 failed")).hasMessageContaining("to 10.0.0.1:443");
    }

    @ParameterizedTest
    @CsvSource({"Failed to load credentials from IMDS., 69", "IMDS credentials have been disabled, 77"})
    void aFailureOfTheSdksOwnChainIsClassified(String reason, int exit) {
        RollcallException failure = failure(
                SdkClientException.create("Unable to load credentials from any of the providers: [" + reason + "]"));

        assertThat(failure.exit()).isEqualTo(exit);
        assertThat(failure).hasMessageStartingWith("no AWS credentials: give the instance a role");
    }
}
