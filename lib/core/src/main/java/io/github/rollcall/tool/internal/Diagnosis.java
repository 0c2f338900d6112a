package io.github.rollcall.tool.internal;

import io.github.rollcall.tool.ExitCode;
import io.github.rollcall.tool.RollcallException;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Records facts about a failure, so that no caller has to find them in its message. A fact is stored as a suppressed exception,
 * because the cause already identifies the peer's error. It is also found if another failure has wrapped this one as its cause.
 *
 * <p>Fields in {@link RollcallException} would need public accessors, which could never be removed.
 */
@NullMarked
public final class Diagnosis {
    private static final int MAX_CAUSES = 100;

    private static final class NoConnection extends Exception {
        private static final long serialVersionUID = 1;

        NoConnection() {
            super(null, null, false, false);
        }
    }

    private static final class Remedy extends Exception {
        private static final long serialVersionUID = 1;

        Remedy(String text) {
            super(text, null, false, false);
        }
    }

    private Diagnosis() {}

    /** Returns the failure for a peer that is unreachable or has timed out. */
    public static RollcallException noConnection(String message, @Nullable Throwable cause) {
        return noConnection(new RollcallException(ExitCode.UNAVAILABLE, message, cause));
    }

    /** Records that the peer is unreachable or has timed out, and returns the failure. */
    public static RollcallException noConnection(RollcallException failure) {
        failure.addSuppressed(new NoConnection());
        return failure;
    }

    /** Returns true for a result of {@link #noConnection}. */
    public static boolean isNoConnection(RollcallException failure) {
        return related(failure).anyMatch(NoConnection.class::isInstance);
    }

    /** Returns a failure like {@link RollcallException#withRemedy}, whose message has a colon instead of the semicolon. */
    public static RollcallException withRemedyAfterColon(
            int exit, String problem, String remedy, @Nullable Throwable cause) {
        RollcallException failure = new RollcallException(exit, problem + ": " + remedy, cause);
        failure.addSuppressed(new Remedy(remedy));
        return failure;
    }

    /** Records the remedies with which the message can end, and returns the failure. Its problem keeps the whole message. */
    public static RollcallException mayEndWith(RollcallException failure, String... remedies) {
        Stream.of(remedies)
                .filter(failure.problem()::endsWith)
                .forEach(remedy -> failure.addSuppressed(new Remedy(remedy)));
        return failure;
    }

    /** Returns a failure with the same exit code, cause and facts, whose message starts with a subject and a colon. */
    public static RollcallException prefixed(String subject, RollcallException failure) {
        return withFactsOf(
                failure,
                new RollcallException(failure.exit(), subject + ": " + failure.getMessage(), failure.getCause()));
    }

    /** Copies the facts of a failure to a result whose message ends with that failure's message, and returns the result. */
    public static RollcallException withFactsOf(RollcallException failure, RollcallException result) {
        remedy(failure).ifPresent(remedy -> result.addSuppressed(new Remedy(remedy)));
        return isNoConnection(failure) ? noConnection(result) : result;
    }

    /** Returns the recorded remedy with which the message ends, after a separator of two characters. */
    public static Optional<String> remedy(RollcallException failure) {
        String message = String.valueOf(failure.getMessage());
        return related(failure)
                .map(Diagnosis::ownRemedy)
                .filter(remedy ->
                        !remedy.isEmpty() && (message.endsWith("; " + remedy) || message.endsWith(": " + remedy)))
                .findFirst();
    }

    private static String ownRemedy(Throwable thrown) {
        if (thrown instanceof RollcallException failure) {
            return failure.remedy();
        }
        return thrown instanceof Remedy ? String.valueOf(thrown.getMessage()) : "";
    }

    private static Stream<Throwable> related(Throwable failure) {
        return Stream.iterate(failure, Objects::nonNull, Throwable::getCause)
                .limit(MAX_CAUSES)
                .flatMap(one -> Stream.concat(Stream.of(one), Stream.of(one.getSuppressed())));
    }
}
