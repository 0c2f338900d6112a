package io.github.rollcall.clustercron.store;

import io.github.rollcall.aws.AwsClients;
import io.github.rollcall.aws.internal.s3.Encryption;
import io.github.rollcall.aws.internal.s3.PrefixGuard;
import io.github.rollcall.aws.internal.s3.S3Bucket;
import io.github.rollcall.aws.internal.s3.S3Location;
import io.github.rollcall.aws.internal.s3.S3Options;
import io.github.rollcall.tool.ExitCode;
import io.github.rollcall.tool.RollcallException;
import org.jspecify.annotations.NullMarked;

/** Where a job store is in S3, and how it is written. */
@NullMarked
public record S3StoreSettings(StoreLayout layout, Encryption encryption, PrefixGuard guard) {
    /** The name of a job and the name of a slot must fit into a key too. */
    private static final int LONGEST_PREFIX = 200;

    /**
     * Parses {@code s3://BUCKET} or {@code s3://BUCKET/PREFIX}.
     *
     * @param source the option or variable to name in an error
     * @throws RollcallException with {@link ExitCode#USAGE} if the URL or the options are invalid
     */
    public static S3StoreSettings parse(String source, String url, S3Options options) {
        S3Location location = S3Location.parseLeniently(url, source);
        String prefix = location.prefix();
        if (prefix.codePointCount(0, prefix.length()) > LONGEST_PREFIX + "/".length()) {
            throw S3Location.invalid(source, "the prefix is longer than " + LONGEST_PREFIX + " characters");
        }
        return new S3StoreSettings(
                new StoreLayout(location),
                options.encryption().orElseGet(Encryption.IfRequired::new),
                options.guard(location, source, PrefixGuard.Content.JOBS));
    }

    S3Bucket bucket(AwsClients aws) {
        return new S3Bucket(aws, layout.bucket(), encryption);
    }
}
