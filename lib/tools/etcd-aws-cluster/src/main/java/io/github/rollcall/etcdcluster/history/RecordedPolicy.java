package io.github.rollcall.etcdcluster.history;

import org.jspecify.annotations.NullMarked;

/**
 * The retention policies that a backup records, as text. A policy that is not recorded is empty. Immutable.
 *
 * @param current the policy of the run that took the backup
 * @param ofWatch the least that {@code --watch} keeps, which version 0.4.0 did not record
 */
@NullMarked
public record RecordedPolicy(String current, String ofWatch) {
    public static final RecordedPolicy NONE = new RecordedPolicy("", "");

    public boolean isEmpty() {
        return current.isEmpty();
    }
}
