package io.github.rollcall.etcd.internal;

import io.github.rollcall.tool.RollcallException;
import java.util.Optional;
import org.jspecify.annotations.NullMarked;

/** Recognizes etcd's errors for callers in other packages, so that only this package depends on etcd's wording. */
@NullMarked
public final class ErrorTexts {
    /** The error of a member that has no leader. */
    public static final String NO_LEADER = "etcdserver: no leader";

    private ErrorTexts() {}

    /** Returns true if the member has no leader. Other reasons why it cannot serve, such as a corrupt cluster, do not count. */
    public static boolean isNoLeader(RollcallException failure) {
        return failure.problem().endsWith(NO_LEADER);
    }

    /** Returns true if a response of etcd's HTTP gateway says that the request needs a user. */
    public static boolean needsUser(String response) {
        return EtcdRefusal.in(response).equals(Optional.of(EtcdRefusal.NO_USER));
    }
}
