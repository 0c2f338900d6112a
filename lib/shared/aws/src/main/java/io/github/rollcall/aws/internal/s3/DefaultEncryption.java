package io.github.rollcall.aws.internal.s3;

import io.github.rollcall.aws.AwsErrors;
import io.github.rollcall.tool.ExitCode;
import io.github.rollcall.tool.RollcallException;
import java.util.Objects;
import org.jspecify.annotations.NullMarked;
import software.amazon.awssdk.services.s3.S3Client;
import software.amazon.awssdk.services.s3.model.S3Exception;
import software.amazon.awssdk.services.s3.model.ServerSideEncryption;
import software.amazon.awssdk.services.s3.model.ServerSideEncryptionByDefault;
import software.amazon.awssdk.services.s3.model.ServerSideEncryptionConfiguration;
import software.amazon.awssdk.services.s3.model.ServerSideEncryptionRule;

/** Reads the encryption that a bucket applies to an upload that requests none. */
@NullMarked
final class DefaultEncryption {
    /** S3 uses this key if the bucket's configuration names none. */
    private static final String AWS_MANAGED_KEY = "alias/aws/s3";

    private DefaultEncryption() {}

    /** Returns the request that has the same effect as the default. It fails if there is no such request. */
    static Encryption of(S3Client s3, String bucket) {
        ServerSideEncryptionConfiguration configuration;
        try {
            configuration =
                    s3.getBucketEncryption(request -> request.bucket(bucket)).serverSideEncryptionConfiguration();
        } catch (S3Exception e) {
            if (AwsErrors.code(e).equals("ServerSideEncryptionConfigurationNotFoundError")) {
                return new Encryption.S3Managed();
            }
            throw e;
        }
        if (configuration != null) {
            for (ServerSideEncryptionRule rule : configuration.rules()) {
                ServerSideEncryptionByDefault chosen = rule.applyServerSideEncryptionByDefault();
                if (chosen != null && chosen.sseAlgorithm() == ServerSideEncryption.AES256) {
                    return new Encryption.S3Managed();
                }
                if (chosen != null && chosen.sseAlgorithm() == ServerSideEncryption.AWS_KMS) {
                    return new Encryption.Kms(Objects.requireNonNullElse(chosen.kmsMasterKeyID(), AWS_MANAGED_KEY));
                }
            }
        }
        throw new RollcallException(
                ExitCode.CONFIG, "the default encryption of the bucket is neither SSE-S3 nor SSE-KMS");
    }
}
