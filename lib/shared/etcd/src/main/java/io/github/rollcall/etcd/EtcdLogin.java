package io.github.rollcall.etcd;

import io.etcd.jetcd.api.AuthenticateRequest;
import io.github.rollcall.etcd.internal.EtcdRefusal;
import io.github.rollcall.tool.RollcallException;
import io.github.rollcall.tool.internal.Backoff;
import java.net.PasswordAuthentication;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.BiFunction;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Obtains and keeps the token of a user with a password. Thread-safe.
 *
 * <p>Each call is sent with the identity that the client already has. If etcd refuses the caller, the client logs in and repeats the
 * call. It does not log in first, because a certificate may be sufficient, and because a member without a quorum accepts no login.
 *
 * <p>A token expires after five minutes without use, and some tokens are lost when etcd restarts. jetcd renews a token only for some
 * of its calls, and not for changes of members.
 *
 * <p>Every change of users or roles makes each JWT stale, including one that was just issued. It also fails a call with a certificate
 * that is in progress. Such a call is repeated here for up to 5 seconds, so that no caller has to recognize this refusal.
 */
@NullMarked
final class EtcdLogin {
    /**
     * etcd checks one password at a time, needs 0.1 s of CPU time for each, and also completes the logins that were cancelled. With the
     * deadline of an ordinary call, many clients that log in together would keep each other out indefinitely.
     */
    static final Duration TIMEOUT = Duration.ofSeconds(30);

    private static final int MOST_REPEATS = 8;
    private static final Backoff BETWEEN_REPEATS = new Backoff(Duration.ofMillis(100), Duration.ofSeconds(1), 0.5);

    private sealed interface State {
        /** Calls carry no token, so etcd identifies the caller by its certificate, if any. */
        record LoggedOut() implements State {}

        record LoggedIn(String token) implements State {}

        /** etcd has rejected the login. It is not tried again for {@link #TIMEOUT}, because each attempt costs etcd CPU time. */
        record Rejected(RollcallException failure, long nanoTime) implements State {}
    }

    private final @Nullable PasswordAuthentication user;
    private final BiFunction<AuthenticateRequest, EtcdRefusal, String> authenticate;
    private volatile State state = new State.LoggedOut();

    /**
     * Creates a login, which makes no request yet.
     *
     * @param user null if no password is configured
     * @param authenticate sends the request after the given refusal and returns the token, or throws a {@link RollcallException}
     */
    EtcdLogin(
            @Nullable PasswordAuthentication user, BiFunction<AuthenticateRequest, EtcdRefusal, String> authenticate) {
        this.user = user;
        this.authenticate = authenticate;
    }

    /** Returns the token that calls carry now. */
    Optional<String> token() {
        return state instanceof State.LoggedIn loggedIn ? Optional.of(loggedIn.token()) : Optional.empty();
    }

    /**
     * Decides whether a failed call is repeated, and first waits and logs in as needed. etcd has not applied a call that it refused.
     *
     * @param sent the result of {@link #token()} before the call
     * @param repeats how often this method has already returned true for the call
     * @throws RollcallException if the login fails
     */
    boolean prepareRepeat(RollcallException failure, Optional<String> sent, int repeats) {
        boolean isStale = EtcdRefusal.STALE_TOKEN.caused(failure);
        if (repeats >= MOST_REPEATS || (isStale && repeats > 0 && !pause(repeats))) {
            return false;
        }
        return renewAfter(failure, sent) || isStale;
    }

    /** Lets a series of changes to the roles end. Returns false if the thread is interrupted. */
    private static boolean pause(int repeats) {
        try {
            Thread.sleep(BETWEEN_REPEATS
                    .delay(repeats, ThreadLocalRandom.current().nextDouble())
                    .toMillis());
            return true;
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return false;
        }
    }

    /**
     * Logs in if a new token can repair a failed call, unless another thread has obtained one since.
     *
     * @param sent the result of {@link #token()} before the call
     * @return true if the call should be repeated
     * @throws RollcallException if the login fails
     */
    synchronized boolean renewAfter(RollcallException failure, Optional<String> sent) {
        // If another thread has begun a login since, the call may have been sent without a token.
        boolean hadToken = sent.isPresent() && sent.equals(token());
        Optional<EtcdRefusal> repairable =
                EtcdRefusal.in(failure.problem()).filter(refusal -> refusal.isRepairedByLogin(hadToken));
        if (user == null || repairable.isEmpty()) {
            return false;
        }
        if (state instanceof State.Rejected rejected && System.nanoTime() - rejected.nanoTime() < TIMEOUT.toNanos()) {
            throw rejected.failure();
        }
        if (token().isEmpty() || token().equals(sent)) {
            logIn(user, repairable.get());
        }
        return true;
    }

    private void logIn(PasswordAuthentication as, EtcdRefusal refusal) {
        // etcd refuses a login that carries an unknown token.
        state = new State.LoggedOut();
        AuthenticateRequest request = AuthenticateRequest.newBuilder()
                .setName(as.getUserName())
                .setPassword(String.valueOf(as.getPassword()))
                .build();
        try {
            state = new State.LoggedIn(authenticate.apply(request, refusal));
        } catch (RollcallException e) {
            if (!e.isTransient()) {
                state = new State.Rejected(e, System.nanoTime());
            }
            throw e;
        }
    }
}
