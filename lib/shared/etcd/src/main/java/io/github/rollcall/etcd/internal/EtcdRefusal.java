package io.github.rollcall.etcd.internal;

import io.github.rollcall.tool.RollcallException;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;

/**
 * The ways in which etcd refuses a caller. They are recognized by their text, because the status code differs with the call, the version
 * and any proxy. The texts are those of {@code rpctypes/error.go} and {@code auth/store.go} in etcd 3.4, 3.5 and 3.6. Before 3.6, a
 * snapshot and a defragmentation return the texts that start with {@code auth:}.
 *
 * <p>All of them have exit code 77, but only {@link #PERMISSION_DENIED} shows what a role allows. Code that goes on without a key, or
 * that advises a grant, must test for that refusal and not for the exit code.
 */
@NullMarked
public enum EtcdRefusal {
    /** The call has neither a token nor a certificate with a common name. */
    NO_USER("etcdserver: user name is empty", "auth: user name is empty"),

    /** The certificate's common name is not a user. For keys, etcd reports this as {@link #PERMISSION_DENIED}. */
    UNKNOWN_USER("etcdserver: user name not found", "auth: user not found"),

    PERMISSION_DENIED("etcdserver: permission denied", "auth: permission denied"),

    /** The token has expired, was lost in a restart, or is older than a change of users or roles. */
    STALE_TOKEN(
            "etcdserver: invalid auth token",
            "auth: invalid auth token",
            "etcdserver: revision of auth store is old",
            "auth: revision in header is old"),

    /** The login has a wrong name or password, or the user has no password. */
    LOGIN_FAILED("etcdserver: authentication failed", "auth: authentication failed");

    @SuppressWarnings("ImmutableEnumChecker") // List.of returns an immutable list.
    private final List<String> texts;

    EtcdRefusal(String... texts) {
        this.texts = List.of(texts);
    }

    /** Returns the refusal that a status description or a message contains. */
    public static Optional<EtcdRefusal> in(String message) {
        return Stream.of(values())
                .filter(refusal -> refusal.texts.stream().anyMatch(message::contains))
                .findFirst();
    }

    /** Returns true if a call failed with this refusal. */
    public boolean caused(RollcallException failure) {
        return in(failure.problem()).equals(Optional.of(this));
    }

    /** Returns true if a login can repair the call. If etcd has refused a valid token, it would also refuse a new one. */
    public boolean isRepairedByLogin(boolean hadToken) {
        return this == STALE_TOKEN || (!hadToken && this != LOGIN_FAILED);
    }
}
