package io.github.rollcall.etcdcluster.history;

import io.github.rollcall.aws.internal.AutoScalingReader;
import java.util.function.Function;
import org.jspecify.annotations.NullMarked;

/**
 * The group for which a backup is chosen.
 *
 * @param neighbors looks up a group by its name in the requester's region and account, and throws if its state is unknown
 */
@NullMarked
public record Requester(GroupId group, Function<String, GroupState> neighbors) {
    /** A host outside any group, which only reads the store. It gets the answer of the group that the store belongs to. */
    public static final Requester NO_GROUP = new Requester(GroupId.UNKNOWN, name -> GroupState.DELETED);

    /** The state of another Auto Scaling group. */
    public enum GroupState {
        /** The group does not exist, or is being deleted. */
        DELETED,
        EMPTY,
        HAS_INSTANCES
    }

    /** Returns a requester that looks up other groups in Auto Scaling. */
    public static Requester of(GroupId group, AutoScalingReader scaling) {
        return new Requester(
                group,
                name -> scaling.liveGroup(name)
                        .map(found -> found.instances().isEmpty() ? GroupState.EMPTY : GroupState.HAS_INSTANCES)
                        .orElse(GroupState.DELETED));
    }
}
