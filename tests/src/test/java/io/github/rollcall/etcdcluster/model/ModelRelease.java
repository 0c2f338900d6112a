package io.github.rollcall.etcdcluster.model;

import java.util.List;
import java.util.Set;

/** What one version of the tool does with a store. Backups are identified by their names without the prefix. */
public interface ModelRelease {
    /** The answer of a command that exits with 78. */
    String REFUSED = "refused";

    /** An Auto Scaling group. */
    record Site(String name, String region, String account) {}

    /** A cluster of one member, whose ID is that of the cluster. */
    record Member(long clusterId, long revision, String instance) {}

    /** Stores a backup under a name, and returns the groups that it warns about. */
    List<String> backUp(ModelBucket bucket, Site group, Member member, String name);

    /** Applies a policy that keeps the last two backups. */
    void prune(ModelBucket bucket, String verified);

    /** Records that a group has restored a backup. */
    void recordRestore(ModelBucket bucket, Site group, Member member, String backup);

    /**
     * Returns what {@code --restore latest} restores.
     *
     * @param existing the names of the groups in the same region and account
     */
    String restore(ModelBucket bucket, Site group, Set<String> existing);

    /** Returns what {@code latest} means for the drill and for the check. */
    List<String> drillAndCheck(ModelBucket bucket, Site group, Set<String> existing);
}
