package io.github.rollcall.etcdcluster.snapshot;

import java.util.List;
import org.jspecify.annotations.NullMarked;

/**
 * What the check of an undamaged database found.
 *
 * @param revision the revision with which etcd would start
 * @param alarms the alarms that were active, which a restored cluster inherits
 * @param hasBumpEntry true if a restore has raised the revision with an empty entry, which is not a key
 */
@NullMarked
public record DatabaseSummary(long revision, List<Alarm> alarms, boolean hasBumpEntry) {
    /**
     * An alarm of one member.
     *
     * @param memberId the member's ID, unsigned
     * @param type {@code NOSPACE}, {@code CORRUPT}, or {@code TYPE_} and the number of a type that is not known
     */
    public record Alarm(long memberId, String type) {}
}
