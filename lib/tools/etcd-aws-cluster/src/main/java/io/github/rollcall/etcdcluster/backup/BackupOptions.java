package io.github.rollcall.etcdcluster.backup;

import io.github.rollcall.aws.AwsClients;
import io.github.rollcall.aws.internal.s3.Encryption;
import io.github.rollcall.aws.internal.s3.PrefixGuard;
import io.github.rollcall.aws.internal.s3.S3Location;
import io.github.rollcall.aws.internal.s3.S3Options;
import io.github.rollcall.etcd.EtcdOptions;
import io.github.rollcall.etcdcluster.history.BackupStore;
import io.github.rollcall.etcdcluster.history.GroupFinder;
import io.github.rollcall.tool.ExitCode;
import io.github.rollcall.tool.Log;
import io.github.rollcall.tool.OptionGroup;
import io.github.rollcall.tool.RollcallException;
import io.github.rollcall.tool.Shutdown;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** The options that say where backups are stored and how many are kept. Add them to a command with {@code @Mixin}. */
@NullMarked
@Command(optionListHeading = "Backups:%n")
public final class BackupOptions extends OptionGroup {
    private static final String URL_VARIABLE = "ROLLCALL_BACKUP_URL";

    @Option(
            names = "--backup-url",
            paramLabel = "URL",
            description = "Where backups are stored: s3://BUCKET/PREFIX (default: ROLLCALL_BACKUP_URL).")
    private @Nullable String url;

    @Mixin
    private final S3Options s3;

    @Option(
            names = "--backup-temp-dir",
            paramLabel = "DIR",
            description = "Holds a snapshot while it is uploaded or verified (default: TMPDIR, else /var/tmp).")
    private @Nullable Path tempDir;

    @Option(names = "--keep-last", paramLabel = "N", description = "Keep the N newest backups (default: 8).")
    private @Nullable Integer keepLast;

    @Option(names = "--keep-hourly", paramLabel = "N", description = "Keep one per hour for N hours (default: 24).")
    private @Nullable Integer keepHourly;

    @Option(names = "--keep-daily", paramLabel = "N", description = "Keep one per day for N days (default: 7).")
    private @Nullable Integer keepDaily;

    @Option(names = "--keep-weekly", paramLabel = "N", description = "Keep one per week for N weeks (default: 4).")
    private @Nullable Integer keepWeekly;

    @Option(
            names = "--keep-all",
            description = "Never delete a backup. Without a --keep- option, the policy recorded in the store applies.")
    private boolean keepAll;

    /** Creates the options with their default values. */
    public BackupOptions() {
        this(new S3Options());
    }

    private BackupOptions(S3Options s3) {
        this.s3 = s3;
    }

    /**
     * Returns the options of another command that only reads the backups.
     *
     * @param url the value of that command's {@code --backup-url}, or null to use the variable
     * @param s3 the options for S3
     * @param environment the command's variables
     * @return the options
     */
    public static BackupOptions forReading(@Nullable String url, S3Options s3, Map<String, String> environment) {
        BackupOptions options = new BackupOptions(s3);
        options.url = url;
        options.readEnvironment(environment);
        return options;
    }

    /**
     * Validates the options and opens the store. This makes no request, and loads S3 classes only if a store is configured.
     *
     * @param clients provides the S3 client when the store is first used
     * @return the store, or empty without {@code --backup-url}
     */
    public Optional<BackupStore> store(AwsClients clients) {
        check(keepLast == null || keepLast >= 1, "--keep-last is " + keepLast + ": expected at least 1");
        check(keepHourly == null || keepHourly >= 0, "--keep-hourly is " + keepHourly + ": expected 0 or more");
        check(keepDaily == null || keepDaily >= 0, "--keep-daily is " + keepDaily + ": expected 0 or more");
        check(keepWeekly == null || keepWeekly >= 0, "--keep-weekly is " + keepWeekly + ": expected 0 or more");
        Optional<String> configured = Optional.ofNullable(url).or(() -> variable(URL_VARIABLE));
        if (configured.isEmpty()) {
            s3.checkUnusedWithout("--backup-url");
        }
        return configured.map(text -> open(clients, text));
    }

    /**
     * Logs a warning for each option that has no effect without a store. Call this if {@link #store} is empty.
     *
     * @param given the names of all options on the command line
     */
    public void warnAboutUnused(List<String> given) {
        given.stream()
                .filter(name -> name.matches("--keep-.*|--backup-.*|--literal-prefix"))
                .forEach(name -> Log.of("backup")
                        .warn(name + " has no effect and no backups are taken, because neither --backup-url nor "
                                + URL_VARIABLE + " is set"));
    }

    /**
     * Lists the store once if its prefix looks like a mistake. If the listing fails, this method only logs a warning, because a
     * member must be able to restart without S3. The store then repeats the check when it is used.
     *
     * @param store the result of {@link #store}
     * @param shutdown provides the shutdown that interrupts the listing; it is called only if a listing is needed
     * @throws RollcallException with exit code 64 if such a prefix holds no backups
     */
    public void checkPrefix(BackupStore store, Supplier<Shutdown> shutdown) {
        PrefixGuard guard = S3BackupStore.guardOf(store);
        if (!guard.needsListing()) {
            return;
        }
        try {
            new BackupWork(Duration.ZERO, shutdown.get()).once(store::list);
        } catch (RollcallException e) {
            if (e.exit() == ExitCode.USAGE) {
                throw e;
            }
            guard.unlisted(e);
        }
    }

    private BackupStore open(AwsClients clients, String text) {
        String source = url != null ? "--backup-url" : URL_VARIABLE;
        S3Location location = S3Location.parse(text, source);
        Encryption encryption = s3.encryption().orElseGet(Encryption.S3Managed::new);
        return S3BackupStore.open(
                clients, location, encryption, s3.guard(location, source, PrefixGuard.Content.BACKUPS));
    }

    /**
     * Returns a service that takes backups and records the cluster's Auto Scaling group in them.
     *
     * @param store the result of {@link #store}
     * @param etcd the certificates and the user for etcd
     * @param clients provides the Auto Scaling client
     * @param group the value of {@code --asg}, or null; it is ignored if {@code --endpoints} names the members
     * @return the service
     */
    public BackupService service(BackupStore store, EtcdOptions etcd, AwsClients clients, @Nullable String group) {
        Optional<String> configured =
                Optional.ofNullable(etcd.endpointsOfOption().isEmpty() ? group : null);
        return new BackupService(snapshots(etcd), store, retention(), new GroupFinder(clients, configured));
    }

    private SnapshotTaker snapshots(EtcdOptions etcd) {
        return new SnapshotTaker(etcd, temporaryDirectory());
    }

    /** Returns true if {@code --keep-all} was given. */
    public boolean keepsAll() {
        return keepAll;
    }

    /** Returns the value of {@code --backup-temp-dir}, or its default. */
    public Path temporaryDirectory() {
        return tempDir != null ? tempDir : Path.of(variable("TMPDIR").orElse("/var/tmp"));
    }

    private RetentionRule retention() {
        if (keepAll) {
            return new RetentionRule.Given(Retention.KEEP_ALL);
        }
        if (Stream.of(keepLast, keepHourly, keepDaily, keepWeekly).allMatch(Objects::isNull)) {
            return new RetentionRule.RecordedOrDefault();
        }
        return new RetentionRule.Given(new Retention(
                Objects.requireNonNullElse(keepLast, Retention.DEFAULT.last()),
                Objects.requireNonNullElse(keepHourly, Retention.DEFAULT.hourly()),
                Objects.requireNonNullElse(keepDaily, Retention.DEFAULT.daily()),
                Objects.requireNonNullElse(keepWeekly, Retention.DEFAULT.weekly())));
    }

    private Optional<String> variable(String name) {
        return Optional.ofNullable(environment().get(name)).filter(value -> !value.isBlank());
    }
}
