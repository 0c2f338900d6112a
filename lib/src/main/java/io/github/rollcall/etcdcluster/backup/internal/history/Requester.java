package io.github.rollcall.etcdcluster.backup.internal.history;

import java.util.function.Predicate;
import org.jspecify.annotations.NullMarked;

/**
 * The group for which a backup is chosen.
 *
 * @param exists returns true if a group with that name exists in the requester's region and account, and throws if that is unknown
 */
@NullMarked
public record Requester(GroupId group, Predicate<String> exists) {
    /** A host outside any group, which only reads the store. It gets the answer of the group that the store belongs to. */
    public static final Requester NO_GROUP = new Requester(GroupId.UNKNOWN, name -> false);
}
