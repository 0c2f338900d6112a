package io.github.rollcall.etcd.internal;

import org.jspecify.annotations.NullMarked;

/**
 * The sections of the manual that messages about an etcd cluster name. A remedy that has several steps, or that can remove members or data, stands only
 * there, with its precautions.
 */
@NullMarked
public final class Runbooks {
    public static final String CHANGE_SETTING = "docs/install.md#changing-a-setting";
    public static final String UPGRADE = "docs/etcd-aws-cluster-runbook.md#upgrading-etcd";
    public static final String ADD_HOOKS = "docs/etcd-aws-cluster-runbook.md#adding-the-lifecycle-hooks";
    public static final String VARIABLES = "docs/etcd-aws-cluster-reference.md#etcds-own-variables";
    public static final String RESIZE = "docs/etcd-aws-cluster-runbook.md#a-new-image-or-size";
    public static final String TLS = "docs/etcd-aws-cluster-runbook.md#turning-on-tls-in-a-running-cluster";
    public static final String EXISTING_DATA = "docs/etcd-aws-cluster-reference.md#existing-data";
    public static final String LEARNER = "docs/etcd-aws-cluster-reference.md#joining-as-a-learner";
    public static final String TROUBLESHOOTING = "docs/etcd-aws-cluster-runbook.md#troubleshooting";
    public static final String BACKUP_SET_UP = "docs/etcd-backups.md#set-up";
    public static final String RETENTION = "docs/etcd-backups.md#retention";
    public static final String DEFRAGMENTATION = "docs/etcd-backups.md#defragmentation";
    public static final String RECOVERY = "docs/etcd-recovery.md#etcd-recovery";
    public static final String TOTAL_LOSS = "docs/etcd-recovery.md#restore-after-a-total-loss";
    public static final String FAILED_RESTORE = "docs/etcd-recovery.md#if-a-restore-fails";
    public static final String LOST_QUORUM = "docs/etcd-recovery.md#recover-from-a-lost-quorum";
    public static final String FORCE_NEW_CLUSTER = "docs/etcd-recovery.md#alternative-force-a-new-cluster";
    public static final String GO_BACK = "docs/etcd-recovery.md#go-back-to-a-backup";
    public static final String REPLACE_MEMBER = "docs/etcd-recovery.md#replace-a-member";
    public static final String NEW_MEMBER = "docs/etcd-recovery.md#join-as-a-new-member";
    public static final String FOUND_AGAIN = "docs/etcd-recovery.md#found-a-cluster-again";
    public static final String MOVED_DISK = "docs/etcd-recovery.md#start-a-member-with-a-moved-disk";
    public static final String FREE_SPACE = "docs/etcd-recovery.md#free-space-in-a-full-database";
    public static final String RENEW = "docs/etcd-recovery.md#renew-certificates-before-they-expire";
    public static final String RENEW_EXPIRED = "docs/etcd-recovery.md#renew-expired-certificates";
    public static final String AFTER_RESTORE = "docs/etcd-recovery.md#what-a-restore-means-for-clients";

    private Runbooks() {}

    /** Returns the section for an alarm of a running cluster. */
    public static String forAlarm(String type) {
        return switch (type) {
            case "NOSPACE" -> FREE_SPACE;
            case "CORRUPT" -> REPLACE_MEMBER;
            default -> RECOVERY;
        };
    }
}
