package io.github.rollcall.etcdcluster.health;

import io.github.rollcall.etcd.internal.Runbooks;
import io.github.rollcall.process.Status.Level;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import org.jspecify.annotations.NullMarked;

/** When a certificate expires. */
@NullMarked
sealed interface CertificateExpiry {
    /** A certificate is reported this long before it expires. */
    Duration NOTICE = Duration.ofDays(30);

    /** Returns the value of the metric's label, such as {@code peer-port}. */
    String name();

    /** Returns the condition to warn about, if there is one. */
    Optional<Risk> risk(Instant now);

    /**
     * A certificate that was read.
     *
     * @param source the file or URL, for messages
     */
    record Known(String name, String source, Instant end) implements CertificateExpiry {
        @Override
        public Optional<Risk> risk(Instant now) {
            if (now.plus(NOTICE).isBefore(end)) {
                return Optional.empty();
            }
            boolean hasExpired = now.isAfter(end);
            return Optional.of(new Risk(
                    hasExpired ? Level.ERROR : Level.WARNING,
                    "the certificate of " + source + (hasExpired ? " expired at " : " expires at ") + end,
                    "follow " + (hasExpired ? Runbooks.RENEW_EXPIRED : Runbooks.RENEW)));
        }
    }

    /** A certificate that could not be read. */
    record Unknown(String name, String source, String reason) implements CertificateExpiry {
        @Override
        public Optional<Risk> risk(Instant now) {
            return Optional.of(new Risk(
                    Level.WARNING,
                    "cannot find out when the certificate of " + source + " expires: " + reason,
                    "check it with openssl"));
        }
    }
}
