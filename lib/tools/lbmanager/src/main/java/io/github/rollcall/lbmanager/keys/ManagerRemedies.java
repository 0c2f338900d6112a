package io.github.rollcall.lbmanager.keys;

import org.jspecify.annotations.NullMarked;

/** The remedies that can deregister members. Each names the section of the manual that has the steps. */
@NullMarked
public final class ManagerRemedies {
    /** Removals are suspended after a reset of etcd. */
    public static final String RESET = "--accept-reset deregisters members that have no key, so follow"
            + " docs/lbmanager-runbook.md#the-etcd-cluster-was-replaced-or-restored-from-a-backup";

    /** Removals are held back, for any reason. */
    public static final String HELD_BACK = "one new key or another limit can release these removals, so follow"
            + " docs/lbmanager-runbook.md#removals-are-held-back";

    /** Keys are missing, malformed or below the wrong path. */
    public static final String KEYS =
            "a corrected key can replace other members, so follow docs/lbmanager-runbook.md#correcting-keys";

    /** Members would be deregistered, because they have no key or because a newer key supersedes their keys. */
    public static final String KEEP_MEMBERS = "to keep such members, follow docs/lbmanager-runbook.md#correcting-keys";

    /** A load balancer has lost all its keys, and may still have members. */
    public static final String NO_KEYS = "to write its keys again, follow docs/lbmanager-runbook.md#correcting-keys";

    /** AWS refuses to register members. */
    public static final String REFUSED = "correct the cause; deleting these keys can deregister other members,"
            + " so first read docs/lbmanager-runbook.md#refused-members";

    private ManagerRemedies() {}
}
