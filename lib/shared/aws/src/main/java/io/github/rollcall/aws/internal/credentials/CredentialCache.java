package io.github.rollcall.aws.internal.credentials;

import io.github.rollcall.tool.ExitCode;
import io.github.rollcall.tool.Log;
import io.github.rollcall.tool.OutageLog;
import io.github.rollcall.tool.RollcallException;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.auth.credentials.AwsCredentials;

/**
 * Keeps credentials, and renews them before they expire or after AWS has rejected them. It is thread-safe.
 *
 * <p>Each renewal selects the source again, so rotated keys in files are picked up. If a renewal fails, the current
 * credentials stay in use while they are valid.
 *
 * <p>Credentials are renewed five minutes before they expire.
 */
@NullMarked
public final class CredentialCache {
    /** EC2 publishes new credentials for an instance role at least five minutes before the old ones expire. */
    private static final Duration RENEW_BEFORE_EXPIRY = Duration.ofMinutes(5);

    private static final Duration RENEWAL_INTERVAL = Duration.ofSeconds(10);

    private record Entry(CredentialSource source, ExpiringCredentials value, Instant renewAt) {
        /** AWS keeps accepting expired credentials of an instance role while it cannot issue new ones. */
        boolean isUsable(Instant now) {
            return now.isBefore(value.expiry()) || source instanceof CredentialSource.InstanceRole;
        }
    }

    /** Each failed renewal is a new instance, so that a waiting thread can recognize it. */
    private static final class Failure {
        final RollcallException error;

        Failure(RollcallException error) {
            this.error = error;
        }
    }

    private final Supplier<CredentialSource> selection;
    private final InstantSource clock;
    private final OutageLog outage = new OutageLog(Log.of("credentials"));
    private final ReentrantLock renewal = new ReentrantLock();

    private volatile @Nullable Entry current;
    private volatile @Nullable Failure lastFailure;
    private volatile boolean hasConfiguredSource;
    private volatile String origin = "no source yet";

    /** This is the latest key from a boto file that was handed out. */
    private volatile CredentialSource.@Nullable BotoKeys botoKeys;

    private volatile CredentialSource.@Nullable BotoKeys unknownToAws;
    private volatile String reportedKey = "";

    public CredentialCache(Supplier<CredentialSource> selection, InstantSource clock) {
        this.selection = selection;
        this.clock = clock;
    }

    /**
     * Returns credentials.
     *
     * @param fetch obtains new credentials from a source
     * @throws RollcallException if there are no usable credentials
     */
    public AwsCredentials get(Function<CredentialSource, ExpiringCredentials> fetch) {
        Entry known = current;
        Failure failureBefore = lastFailure;
        if (known != null && known.isUsable(clock.instant())) {
            // A call with usable credentials does not wait for another thread's renewal.
            if (clock.instant().isBefore(known.renewAt()) || !renewal.tryLock()) {
                return known.value().credentials();
            }
        } else {
            renewal.lock();
        }
        try {
            return renewIfDue(fetch, failureBefore).value().credentials();
        } finally {
            renewal.unlock();
        }
    }

    /** Discards the credentials, because AWS has rejected them. */
    public void invalidate() {
        current = null;
    }

    /** Describes the source of the credentials that were obtained last. */
    public String origin() {
        return origin;
    }

    /**
     * Records that AWS does not know an access key. If the key came from a boto file, later calls use the role.
     *
     * @return true if the call should be repeated with the role
     */
    public boolean replaceUnknownKey(String accessKeyId) {
        renewal.lock();
        try {
            CredentialSource.BotoKeys keys = botoKeys;
            if (keys == null || !keys.keys().credentials().accessKeyId().equals(accessKeyId)) {
                return false;
            }
            unknownToAws = keys;
            current = null;
            return true;
        } finally {
            renewal.unlock();
        }
    }

    /** If there is no role either, the key is tried again at the next call, because IAM may not have published it yet. */
    private Entry fallBack(CredentialSource.BotoKeys keys, Function<CredentialSource, ExpiringCredentials> fetch) {
        String problem = "AWS does not know the access key in " + keys.origin();
        try {
            CredentialSource role = keys.fallback().get();
            Entry entry = keep(role, fetch.apply(role));
            // The operator may now delete the file, which selects the same role.
            hasConfiguredSource = false;
            if (!keys.identity().equals(reportedKey)) {
                reportedKey = keys.identity();
                Log.of("credentials").warn(problem + "; using " + role.origin() + " instead");
            }
            return entry;
        } catch (RollcallException e) {
            if (keys.identity().equals(reportedKey)) {
                // The role has worked before, so this is an ordinary failure to renew it.
                throw e;
            }
            unknownToAws = null;
            throw RollcallException.withRemedy(
                    ExitCode.REFUSED,
                    "refused by AWS: " + problem + ", and no role can replace it (" + e.problem() + ")",
                    "replace the key, or give the instance a role",
                    e);
        }
    }

    private Entry renewIfDue(Function<CredentialSource, ExpiringCredentials> fetch, @Nullable Failure failureBefore) {
        Entry known = current;
        if (known != null && known.isUsable(clock.instant()) && clock.instant().isBefore(known.renewAt())) {
            return known;
        }
        Failure failure = lastFailure;
        if (failure != null && !failure.equals(failureBefore)) {
            // The renewal that this thread waited for has failed. Repeating it per thread would multiply the timeout.
            throw failure.error;
        }
        try {
            CredentialSource source = select();
            Entry fresh = source instanceof CredentialSource.BotoKeys keys && isUnknownToAws(keys)
                    ? fallBack(keys, fetch)
                    : keep(source, fetch.apply(source));
            outage.recovered();
            return fresh;
        } catch (RollcallException e) {
            if (known == null || !known.isUsable(clock.instant())) {
                lastFailure = new Failure(e);
                throw e;
            }
            outage.failed(e, "using the current credentials until they expire");
            return keep(known.source(), known.value());
        }
    }

    private boolean isUnknownToAws(CredentialSource.BotoKeys keys) {
        CredentialSource.BotoKeys unknown = unknownToAws;
        return unknown != null && unknown.identity().equals(keys.identity());
    }

    private CredentialSource select() {
        CredentialSource source = selection.get();
        if (!(source instanceof CredentialSource.InstanceRole)) {
            hasConfiguredSource = true;
        } else if (hasConfiguredSource) {
            // A file that is being rewritten may be missing or empty for a moment.
            throw new RollcallException(
                    ExitCode.TEMPORARY,
                    "the configured AWS credentials are missing; restore them; the instance role is used only after"
                            + " a restart, which can take the host out of service");
        }
        return source;
    }

    private Entry keep(CredentialSource source, ExpiringCredentials value) {
        Instant usual = value.expiry().minus(RENEW_BEFORE_EXPIRY);
        Instant earliest = clock.instant().plus(RENEWAL_INTERVAL);
        Entry entry = new Entry(source, value, usual.isAfter(earliest) ? usual : earliest);
        if (source instanceof CredentialSource.BotoKeys keys) {
            botoKeys = keys;
        }
        origin = source.origin();
        current = entry;
        return entry;
    }
}
