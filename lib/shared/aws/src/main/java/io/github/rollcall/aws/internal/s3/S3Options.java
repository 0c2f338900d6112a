package io.github.rollcall.aws.internal.s3;

import io.github.rollcall.tool.OptionGroup;
import java.util.Optional;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The options of every store in S3. The group that has the URL includes them with {@code @Mixin}. This does not load the S3 SDK. */
@NullMarked
public final class S3Options extends OptionGroup {
    @Option(names = "--literal-prefix", description = "Accept an S3 URL whose prefix looks like a mistake.")
    private boolean isLiteral;

    @Option(names = "--sse", description = "Request encryption with S3-managed keys (default for backups).")
    private boolean sse;

    @Option(
            names = "--kms-key",
            paramLabel = "KEY",
            description = "Request encryption with this KMS key ID, ARN or alias.")
    private @Nullable String kmsKey;

    @Option(names = "--no-sse", description = "Do not request server-side encryption; the bucket's default applies.")
    private boolean noSse;

    /** Returns the options of a command that only reads, and therefore selects no encryption. */
    public static S3Options forReading(boolean isLiteralPrefix) {
        S3Options options = new S3Options();
        options.isLiteral = isLiteralPrefix;
        return options;
    }

    /** Returns the encryption that the options select, or empty if they select none. Fails with exit code 64 if they are invalid. */
    public Optional<Encryption> encryption() {
        check(
                kmsKey == null || kmsKey.matches("[A-Za-z0-9:/_-]{1,2048}"),
                "--kms-key is not valid: expected a key ID, an ARN or alias/NAME");
        check(kmsKey == null || !noSse, "--kms-key and --no-sse cannot be used together");
        check(kmsKey == null || !sse, "--kms-key and --sse cannot be used together");
        check(!sse || !noSse, "--sse and --no-sse cannot be used together");
        if (kmsKey != null) {
            return Optional.of(new Encryption.Kms(kmsKey));
        }
        if (sse) {
            return Optional.of(new Encryption.S3Managed());
        }
        return noSse ? Optional.of(new Encryption.BucketDefault()) : Optional.empty();
    }

    /**
     * Fails with exit code 64 if an encryption is selected. Call this if there is no store in S3.
     *
     * @param store the option that would select such a store
     */
    public void checkUnusedWithout(String store) {
        if (encryption().isPresent()) {
            throw usage((kmsKey != null ? "--kms-key" : sse ? "--sse" : "--no-sse") + " requires " + store);
        }
    }

    /**
     * Returns the guard for a location.
     *
     * @param source the option or variable that a message names
     */
    public PrefixGuard guard(S3Location location, String source, PrefixGuard.Content content) {
        return isLiteral ? PrefixGuard.none() : PrefixGuard.of(location, source, content);
    }
}
