package io.github.rollcall.command.status;

import org.jspecify.annotations.NullMarked;

/** The subjects of the status, in the order in which they are printed. */
@NullMarked
enum StatusSubject {
    LOAD_BALANCERS("load balancers", "loadBalancers"),
    ABSENT_HOSTS("absent hosts", "absentHosts"),
    CORDONS("cordons", "cordons"),
    JOBS("jobs", "jobs"),
    ETCD("etcd", "etcd"),
    KEYS("lbmanager's keys", "keys"),
    BACKUPS("backups", "backups");

    final String label;

    /** The name of the subject in JSON, which is an interface. */
    final String field;

    StatusSubject(String label, String field) {
        this.label = label;
        this.field = field;
    }
}
