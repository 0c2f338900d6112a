package io.github.rollcall.etcd;

import com.google.gson.Gson;
import com.google.gson.JsonParseException;
import io.github.rollcall.tool.Digests;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;

/** The members of one etcd cluster, as one of them tells. Immutable. @param clusterId to be read as unsigned */
public record EtcdMembership(long clusterId, List<EtcdMember> members) {
    /** A copy of the list, so that nothing changes behind its back. */
    public EtcdMembership {
        members = List.copyOf(members);
    }

    /** The member of that id, or null. */
    public EtcdMember byId(long id) {
        return members.stream().filter(m -> m.id() == id).findFirst().orElse(null);
    }

    /**
     * Whether this is the list of a new cluster that has never had a quorum: no member's start has been agreed on yet, and
     * the ids are those that etcd derives from a first list ({@code computeMemberId} and {@code genID} in
     * {@code server/etcdserver/api/membership}: SHA-1 of the peer URLs and the token, and of the member ids). A member
     * that was added later has the time in its id, so no grown cluster passes for a new one.
     *
     * @param token the {@code initial-cluster-token} that its members start with
     */
    public boolean isFounding(String token) {
        return !members.isEmpty()
                && members.stream()
                        .noneMatch(
                                m -> m.hasStarted() || m.name().isEmpty() || m.id() != foundingId(m.peerUrls(), token))
                && clusterId == clusterId(members.stream().map(EtcdMember::id).toList());
    }

    /** The id that etcd gives a member of a first list. */
    public static long foundingId(List<String> peerUrls, String token) {
        return firstEightOfSha1(
                (String.join("", peerUrls.stream().sorted().toList()) + token).getBytes(StandardCharsets.UTF_8));
    }

    /** The id that etcd gives a cluster of these first members. */
    public static long clusterId(List<Long> memberIds) {
        ByteBuffer ids = ByteBuffer.allocate(8 * memberIds.size());
        memberIds.stream().sorted(Long::compareUnsigned).forEach(ids::putLong);
        return firstEightOfSha1(ids.array());
    }

    private static long firstEightOfSha1(byte[] bytes) {
        return Long.parseUnsignedLong(Digests.hex("SHA-1", bytes).substring(0, 16), 16);
    }

    /** What a peer port answers. @param clusterId in hexadecimal @throws RuntimeException when it is no such list */
    public static EtcdMembership ofPeer(String clusterId, String body) {
        return new EtcdMembership(
                Long.parseUnsignedLong(String.valueOf(clusterId), 16),
                Stream.of(new Gson().fromJson(body, PeerMember[].class))
                        .map(PeerMember::toMember)
                        .toList());
    }

    /** A member in the JSON of a peer port. What is empty there is left out. */
    private record PeerMember(
            String id, String name, List<String> peerURLs, List<String> clientURLs, boolean isLearner) {
        EtcdMember toMember() {
            if (peerURLs.isEmpty()) {
                throw new JsonParseException("a member without peer URL");
            }
            return new EtcdMember(
                    Long.parseUnsignedLong(id),
                    Objects.requireNonNullElse(name, ""),
                    peerURLs,
                    Objects.requireNonNullElse(clientURLs, List.of()),
                    isLearner);
        }
    }
}
