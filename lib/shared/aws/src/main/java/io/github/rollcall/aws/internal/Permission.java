package io.github.rollcall.aws.internal;

import io.github.rollcall.aws.AwsErrors;
import io.github.rollcall.check.internal.Finding;
import io.github.rollcall.tool.ExitCode;
import io.github.rollcall.tool.RollcallException;
import io.github.rollcall.tool.internal.Retry;
import java.time.Duration;
import java.util.List;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.NullMarked;
import software.amazon.awssdk.awscore.exception.AwsServiceException;
import software.amazon.awssdk.regions.PartitionMetadata;
import software.amazon.awssdk.regions.Region;

/**
 * An IAM action on a resource, which a request tests. The request may be a plain call of the SDK, or library code that throws a
 * {@link RollcallException} caused by the SDK's error. A throttled request is repeated.
 *
 * @param action such as {@code elasticloadbalancing:RegisterTargets}
 * @param resource an ARN, or {@code *} for an action that supports no other resource
 */
@NullMarked
public record Permission(String action, String resource) {
    private static final Duration THROTTLING_PATIENCE = Duration.ofSeconds(15);

    /** Returns a permission for an action that supports only the resource {@code *}. */
    public static Permission of(String action) {
        return new Permission(action, "*");
    }

    /** Returns the ARN of a resource in any account, for a resource whose ARN AWS does not report. */
    public static String arn(String service, String region, String resource) {
        return String.join(":", "arn", PartitionMetadata.of(Region.of(region)).id(), service, region, "*", resource);
    }

    /**
     * Sends a request and returns its result.
     *
     * @throws RollcallException if it fails. If it is denied, the message names the action and the resource.
     */
    public <T> T call(Supplier<T> request) {
        try {
            return Retry.withBackoff(Duration.ofSeconds(1), Duration.ofSeconds(4))
                    .when(AwsErrors::isThrottling)
                    .within(THROTTLING_PATIENCE)
                    .get(() -> AwsErrors.translate(request));
        } catch (RollcallException e) {
            throw explained(e);
        }
    }

    /**
     * Tests the permission with a request that cannot have an effect.
     *
     * @param expectedCodes the error codes with which AWS rejects the request after it has authorized it
     */
    public Finding probe(Supplier<?> request, String... expectedCodes) {
        return probe(request, error -> List.of(expectedCodes).contains(AwsErrors.code(error)));
    }

    /**
     * Tests the permission with a request that cannot have an effect. Any other rejection proves nothing, so it is not reported
     * as ok.
     *
     * @param isExpected recognizes the error with which AWS rejects the request after it has authorized it
     */
    public Finding probe(Supplier<?> request, Predicate<RollcallException> isExpected) {
        return probe(request, isExpected, allowed());
    }

    /**
     * Tests the permission with a request that AWS must reject. If the server accepts it, the result is "not checked".
     *
     * @param isExpected recognizes the error with which AWS rejects the request after it has authorized it
     */
    public Finding probeRejection(Supplier<?> request, Predicate<RollcallException> isExpected) {
        return probe(request, isExpected, inconclusive("the server accepted an invalid request"));
    }

    private Finding probe(Supplier<?> request, Predicate<RollcallException> isExpected, Finding ifAccepted) {
        try {
            call(request);
            return ifAccepted;
        } catch (RollcallException e) {
            if (e.exit() != ExitCode.REFUSED && isExpected.test(e)) {
                return allowed();
            }
            boolean isInconclusive = AwsErrors.code(e).matches("Validation(Error|Exception)|InvalidInput");
            return isInconclusive ? inconclusive(e.problem()) : Finding.failed(e);
        }
    }

    private Finding inconclusive(String reason) {
        return Finding.notChecked("the probe for " + action + " was inconclusive: " + reason);
    }

    /** Returns the finding for a request that has failed. */
    public Finding failure(RollcallException error) {
        return Finding.failed(explained(error));
    }

    private RollcallException explained(RollcallException error) {
        return isDenial(error) ? Denial.explain(this, error) : error;
    }

    /** Returns the finding for a request that AWS has authorized. */
    public Finding allowed() {
        return Finding.ok(action + " is allowed on " + resource);
    }

    /** S3 denies a HEAD request with status 403 and no error code. */
    private static boolean isDenial(RollcallException e) {
        return AwsErrors.isDenied(e)
                || AwsErrors.code(e).matches("KMS\\.AccessDenied.*")
                || (e.exit() == ExitCode.REFUSED
                        && AwsErrors.code(e).isEmpty()
                        && e.getCause() instanceof AwsServiceException);
    }
}
