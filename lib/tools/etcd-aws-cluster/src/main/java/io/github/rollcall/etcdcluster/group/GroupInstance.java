package io.github.rollcall.etcdcluster.group;

import java.util.List;

/**
 * An instance, as EC2 and its Auto Scaling group know it at one moment. Immutable.
 *
 * @param lifecycle its state in the group, or null where it is in another group or none
 * @param state its state in EC2, or null where EC2 does not know it
 * @param addresses all private addresses; first the one where members are reached, the primary interface's, IPv4 where it has one
 * @param weight how much of the desired capacity it makes up; 1 without weights
 */
public record GroupInstance(String id, String lifecycle, String state, List<String> addresses, int weight) {

    /** Where a member on it is reached, or null. */
    public String address() {
        return addresses.isEmpty() ? null : addresses.get(0);
    }

    /** Whether EC2 reports that it is gone for good: terminated or on the way there, which cannot be undone. */
    public boolean isGone() {
        return "shutting-down".equals(state) || "terminated".equals(state);
    }

    /** Whether the group counts it towards its desired capacity, as starting or in service. */
    public boolean counts() {
        return lifecycle != null && (lifecycle.startsWith("Pending") || lifecycle.equals("InService"));
    }

    public boolean isAlive() {
        return state != null && !isGone() && !state.equals("stopped");
    }

    public String words() {
        return lifecycle == null ? state : lifecycle + "/" + state;
    }
}
