package io.github.rollcall.aws;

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
 */
@NullMarked
final class CredentialCache {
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

    CredentialCache(Supplier<CredentialSource> selection, InstantSource clock) {
        this.selection = selection;
        this.clock = clock;
    }

    /**
     * Returns credentials.
     *
     * @param fetch obtains new credentials from a source
     * @throws RollcallException if there are no usable credentials
     */
    AwsCredentials get(Function<CredentialSource, ExpiringCredentials> fetch) {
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
    void invalidate() {
        current = null;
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
            ExpiringCredentials fresh = fetch.apply(source);
            outage.recovered();
            return keep(source, fresh);
        } catch (RollcallException e) {
            if (known == null || !known.isUsable(clock.instant())) {
                lastFailure = new Failure(e);
                throw e;
            }
            outage.failed(e, "using the current credentials until they expire");
            return keep(known.source(), known.value());
        }
    }

    private CredentialSource select() {
        CredentialSource source = selection.get();
        if (!(source instanceof CredentialSource.InstanceRole)) {
            hasConfiguredSource = true;
        } else if (hasConfiguredSource) {
            // A file that is being rewritten may be missing or empty for a moment.
            throw new RollcallException(
                    ExitCode.TEMPORARY,
                    "the configured AWS credentials are missing; restore them, or restart this tool to use"
                            + " the instance role");
        }
        return source;
    }

    private Entry keep(CredentialSource source, ExpiringCredentials value) {
        Instant usual = value.expiry().minus(RENEW_BEFORE_EXPIRY);
        Instant earliest = clock.instant().plus(RENEWAL_INTERVAL);
        Entry entry = new Entry(source, value, usual.isAfter(earliest) ? usual : earliest);
        current = entry;
        return entry;
    }
}
