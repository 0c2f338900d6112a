package io.github.rollcall.etcd;

import java.util.List;

/**
 * One member of an etcd cluster, as the cluster lists it. Immutable.
 *
 * @param id its id, to be read as unsigned
 * @param name empty while a member that was added has not started
 * @param peerUrls where other members reach it; never empty
 * @param clientUrls empty as long as it has not started and been heard of
 * @param learner whether it has no vote yet
 */
public record EtcdMember(long id, String name, List<String> peerUrls, List<String> clientUrls, boolean learner) {
    /** A copy of the lists, so that nothing changes behind its back. */
    public EtcdMember {
        peerUrls = List.copyOf(peerUrls);
        clientUrls = List.copyOf(clientUrls);
    }

    /** Whether it has ever run: on its start a member tells the others its client URLs. */
    public boolean hasStarted() {
        return !clientUrls.isEmpty();
    }

    /** The id as etcdctl shows it. */
    public String hexId() {
        return Long.toHexString(id);
    }

    /** How people know it: by its name, else by where it is. */
    public String label() {
        return name.isEmpty() ? "unstarted member at " + String.join(",", peerUrls) : name;
    }
}
