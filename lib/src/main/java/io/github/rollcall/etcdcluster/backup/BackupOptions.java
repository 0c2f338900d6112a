package io.github.rollcall.etcdcluster.backup;

import io.github.rollcall.aws.AwsClients;
import io.github.rollcall.aws.internal.s3.Encryption;
import io.github.rollcall.etcd.EtcdOptions;
import io.github.rollcall.tool.OptionGroup;
import java.nio.file.Path;
import java.util.Optional;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** The options that say where backups are stored and how many are kept. Add them to a command with {@code @Mixin}. */
@NullMarked
@Command(optionListHeading = "Backups:%n")
public final class BackupOptions extends OptionGroup {
    @Option(
            names = "--backup-url",
            paramLabel = "URL",
            description = "Where backups are stored: s3://BUCKET/PREFIX (default: ROLLCALL_BACKUP_URL).")
    private @Nullable String url;

    @Option(
            names = "--kms-key",
            paramLabel = "KEY",
            description = "Encrypt backups with this KMS key ID, ARN or alias (default: S3-managed keys).")
    private @Nullable String kmsKey;

    @Option(names = "--no-sse", description = "Do not request server-side encryption; the bucket's default applies.")
    private boolean noSse;

    @Option(
            names = "--backup-temp-dir",
            paramLabel = "DIR",
            description = "Holds a snapshot while it is uploaded or verified (default: TMPDIR, else /var/tmp).")
    private @Nullable Path tempDir;

    @Option(names = "--keep-last", paramLabel = "N", description = "Keep the N newest backups (default: 8).")
    private int keepLast = 8;

    @Option(names = "--keep-hourly", paramLabel = "N", description = "Keep one per hour for N hours (default: 24).")
    private int keepHourly = 24;

    @Option(names = "--keep-daily", paramLabel = "N", description = "Keep one per day for N days (default: 7).")
    private int keepDaily = 7;

    @Option(names = "--keep-weekly", paramLabel = "N", description = "Keep one per week for N weeks (default: 4).")
    private int keepWeekly = 4;

    @Option(names = "--keep-all", description = "Never delete a backup.")
    private boolean keepAll;

    /** Creates the options with their default values. */
    public BackupOptions() {}

    /**
     * Validates the options and opens the store. This makes no request, and loads S3 classes only if a store is configured.
     *
     * @param clients provides the S3 client when the store is first used
     * @return the store, or empty without {@code --backup-url}
     */
    public Optional<BackupStore> store(AwsClients clients) {
        check(keepLast >= 1, "--keep-last is " + keepLast + ": expected at least 1");
        check(keepHourly >= 0, "--keep-hourly is " + keepHourly + ": expected 0 or more");
        check(keepDaily >= 0, "--keep-daily is " + keepDaily + ": expected 0 or more");
        check(keepWeekly >= 0, "--keep-weekly is " + keepWeekly + ": expected 0 or more");
        check(
                kmsKey == null || kmsKey.matches("[A-Za-z0-9:/_-]{1,2048}"),
                "--kms-key is not valid: expected a key ID, an ARN or alias/NAME");
        Optional<String> configured = Optional.ofNullable(url).or(() -> variable("ROLLCALL_BACKUP_URL"));
        check(configured.isPresent() || kmsKey == null, "--kms-key requires --backup-url");
        check(configured.isPresent() || !noSse, "--no-sse requires --backup-url");
        check(kmsKey == null || !noSse, "--kms-key and --no-sse cannot be used together");
        return configured.map(text -> S3BackupStore.open(clients, BackupLocation.parse(text), encryption()));
    }

    private Encryption encryption() {
        if (kmsKey != null) {
            return new Encryption.Kms(kmsKey);
        }
        return noSse ? new Encryption.BucketDefault() : new Encryption.S3Managed();
    }

    /**
     * Returns the service that takes backups.
     *
     * @param store the result of {@link #store}
     * @param etcd the certificates and the user for etcd
     * @return the service
     */
    public BackupService service(BackupStore store, EtcdOptions etcd) {
        Retention retention = new Retention(keepAll ? Integer.MAX_VALUE : keepLast, keepHourly, keepDaily, keepWeekly);
        return new BackupService(new SnapshotTaker(etcd, temporaryDirectory()), store, retention);
    }

    /** Returns the value of {@code --backup-temp-dir}, or its default. */
    public Path temporaryDirectory() {
        return tempDir != null ? tempDir : Path.of(variable("TMPDIR").orElse("/var/tmp"));
    }

    private Optional<String> variable(String name) {
        return Optional.ofNullable(environment().get(name)).filter(value -> !value.isBlank());
    }
}
