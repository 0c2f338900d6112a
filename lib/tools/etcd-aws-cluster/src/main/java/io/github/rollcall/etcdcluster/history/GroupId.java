package io.github.rollcall.etcdcluster.history;

import io.github.rollcall.tool.Digests;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Identifies an Auto Scaling group. A group that is deleted and created again under its name is the same group. A part that is not
 * known is empty. Immutable.
 *
 * @param name the name, or its digest if it would not fit into the metadata of a backup
 * @param region the region, which version 0.4.0 did not record
 * @param account the ID of the AWS account
 */
@NullMarked
public record GroupId(String name, String region, String account) {
    public static final GroupId UNKNOWN = new GroupId("", "", "");

    private static final int MAX_NAME_BYTES = 400;
    private static final Pattern ARN = Pattern.compile("arn:[^:]+:autoscaling:([^:]{1,40}):([^:]{0,20}):.*");

    /** Returns a group of which only the name is known. An empty name returns {@link #UNKNOWN}. */
    public static GroupId named(String name) {
        boolean fits = Provenance.encode(name).length() <= MAX_NAME_BYTES;
        return new GroupId(fits ? name : "sha256:" + Digests.of(name, 32), "", "");
    }

    /** Returns a group as Auto Scaling describes it. */
    public static GroupId of(String name, @Nullable String arn) {
        Matcher parts = ARN.matcher(String.valueOf(arn));
        return parts.matches() ? named(name).in(parts.group(1), parts.group(2)) : named(name);
    }

    /** Returns the group with this name in a region and an account. */
    public GroupId in(String otherRegion, String otherAccount) {
        return new GroupId(name, otherRegion, otherAccount);
    }

    public boolean isKnown() {
        return !name.isEmpty();
    }

    boolean hasRegion() {
        return !region.isEmpty();
    }

    /** Returns true if the names are equal, and no other part is known to differ. */
    public boolean mayBe(GroupId other) {
        return isKnown() && name.equals(other.name) && !isElsewhereThan(other);
    }

    /** Like {@link #mayBe}, but false if only one of the two has a region. */
    boolean isSameAs(GroupId other) {
        return mayBe(other) && region.equals(other.region);
    }

    /** Returns true if the regions or the accounts are known to differ. */
    public boolean isElsewhereThan(GroupId other) {
        return differ(region, other.region) || differ(account, other.account);
    }

    /** Fills in the unknown parts from another observation, unless that observation is of another group. */
    GroupId completedBy(GroupId other) {
        if (!mayBe(other)) {
            return isKnown() ? this : other;
        }
        return in(hasRegion() ? region : other.region, account.isEmpty() ? other.account : account);
    }

    /** Returns a phrase for a message. */
    public String describe() {
        if (!isKnown()) {
            return "an unknown group";
        }
        return "the group " + name + (hasRegion() ? " in " + region : "")
                + (account.isEmpty() ? "" : " of account " + account);
    }

    private static boolean differ(String one, String other) {
        return !one.isEmpty() && !other.isEmpty() && !one.equals(other);
    }
}
