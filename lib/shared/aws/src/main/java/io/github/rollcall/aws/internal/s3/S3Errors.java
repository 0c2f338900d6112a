package io.github.rollcall.aws.internal.s3;

import io.github.rollcall.aws.AwsErrors;
import io.github.rollcall.tool.ExitCode;
import io.github.rollcall.tool.RollcallException;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.net.ConnectException;
import java.net.NoRouteToHostException;
import java.net.UnknownHostException;
import java.util.Locale;
import java.util.Objects;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Stream;
import javax.net.ssl.SSLHandshakeException;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.awscore.exception.AwsServiceException;
import software.amazon.awssdk.core.exception.SdkClientException;

/** Translates the errors that only S3 returns, and leaves all others to {@link AwsErrors}. */
@NullMarked
final class S3Errors {
    private static final int MAX_CAUSES = 20;

    private S3Errors() {}

    static <T> T translate(Supplier<T> call) {
        try {
            return AwsErrors.translate(call);
        } catch (RollcallException e) {
            throw e.getCause() instanceof AwsServiceException response ? explained(e, response) : e;
        }
    }

    /** Returns true if a connection was established and then closed or reset without a response that could be read. */
    static boolean isBrokenConnection(SdkClientException failure) {
        return causes(failure).anyMatch(IOException.class::isInstance)
                && causes(failure)
                        .noneMatch(cause -> cause instanceof ConnectException
                                || cause instanceof NoRouteToHostException
                                || cause instanceof UnknownHostException
                                || cause instanceof InterruptedIOException
                                || cause instanceof SSLHandshakeException);
    }

    /** Names the option that omits the request for SSE-S3, if that request can be the reason why an upload failed. */
    static RollcallException withEncryptionRemedy(RollcallException failure) {
        // Stores without encryption do not agree on a response. Some report an internal error without a reason.
        boolean isPossible = Set.of("NotImplemented", "InternalError").contains(AwsErrors.code(failure))
                || (!AwsErrors.isDenied(failure)
                        && String.valueOf(failure.getMessage())
                                .toLowerCase(Locale.ROOT)
                                .contains("encrypt"));
        return isPossible
                ? new RollcallException(
                        failure.exit(),
                        failure.getMessage() + "; if the store has no server-side encryption, add --no-sse",
                        failure.getCause())
                : failure;
    }

    /** Adds the options that would send another encryption header to the failure of an upload, if the upload was denied. */
    static RollcallException withHeaderRemedy(RollcallException failure, Encryption requested) {
        // A denial by KMS shows that the bucket has accepted the header.
        if (!AwsErrors.isDenied(failure) || failure.problem().contains("perform: kms:")) {
            return failure;
        }
        return RollcallException.withRemedy(
                failure.exit(),
                failure.problem(),
                failure.remedy() + "; if the bucket policy demands " + demand(requested),
                failure.getCause());
    }

    private static String demand(Encryption requested) {
        if (requested instanceof Encryption.S3Managed) {
            return "a KMS key, use --kms-key";
        }
        if (requested instanceof Encryption.Kms) {
            return "other encryption, use --sse or another --kms-key";
        }
        return requested instanceof Encryption.BucketDefault
                ? "an encryption header, replace --no-sse with --sse or --kms-key"
                : "an encryption header, add --sse or --kms-key, or allow s3:GetEncryptionConfiguration";
    }

    /** Returns a value that every response of S3 has. If it is missing, the response came from something else. */
    static String required(@Nullable String value, String name) {
        if (value == null) {
            throw AwsErrors.foreign("no " + name);
        }
        return value;
    }

    private static RollcallException explained(RollcallException general, AwsServiceException response) {
        String code = AwsErrors.code(response);
        if (code.equals("OperationAborted")) {
            return new RollcallException(
                    ExitCode.TEMPORARY, "a conflicting request is in progress (OperationAborted)", response);
        }
        return switch (code) {
            case "InvalidObjectState" ->
                misconfigured(
                        "the object is archived (InvalidObjectState)",
                        "make it readable with 'aws s3api restore-object'",
                        response);
            case "NoSuchBucket" ->
                misconfigured("the bucket does not exist (NoSuchBucket)", "check its name", response);
            case "NotImplemented" ->
                misconfigured(
                        "the store does not support this request: "
                                + response.awsErrorDetails().errorMessage() + " (NotImplemented)",
                        "",
                        response);
            case "KMS.NotFoundException" ->
                misconfigured(
                        String.valueOf(general.getMessage()),
                        "check that the KMS key exists in the region of the bucket",
                        response);
            default -> general;
        };
    }

    private static RollcallException misconfigured(String problem, String remedy, AwsServiceException response) {
        return RollcallException.withRemedy(ExitCode.CONFIG, problem, remedy, response);
    }

    private static Stream<Throwable> causes(Throwable failure) {
        return Stream.iterate(failure, Objects::nonNull, Throwable::getCause).limit(MAX_CAUSES);
    }
}
