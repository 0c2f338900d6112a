package io.github.rollcall.etcd.internal;

import io.github.rollcall.check.internal.Checklist;
import io.github.rollcall.check.internal.Fact;
import io.github.rollcall.check.internal.Finding;
import io.github.rollcall.etcd.EtcdConnection;
import io.github.rollcall.etcd.EtcdOptions;
import io.github.rollcall.etcd.EtcdStatus;
import io.github.rollcall.etcd.Lease;
import io.github.rollcall.tool.ExitCode;
import io.github.rollcall.tool.Log;
import io.github.rollcall.tool.RollcallException;
import java.net.URI;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.UUID;
import java.util.function.LongConsumer;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;

/** Checks that etcd is reachable, has a quorum, and grants the access that a tool needs. */
@NullMarked
public final class EtcdChecks {
    /** The remedy for a denied request. It grants nothing, because the denial may protect another set-up's keys from a wrong prefix. */
    public static final String RIGHTS =
            "check the user and the prefix; for etcdctl role grant-permission, see docs/security.md#rights-in-etcd";

    private static final Duration TIMEOUT = Duration.ofSeconds(10);
    private static final Duration PROBE_TTL = Duration.ofSeconds(60);
    private static final String PROBE = ".rollcall-check-";

    /** The finding for one endpoint, and its cluster's ID in hexadecimal if it reported one. */
    private record Member(URI endpoint, Finding finding, Optional<String> cluster) {}

    private EtcdChecks() {}

    /** Adds the rows for the certificates, the endpoints and the quorum, and returns a connection to a working cluster. */
    public static Fact<EtcdConnection> cluster(Checklist list, EtcdOptions options) {
        return cluster(list, options, options.endpoints());
    }

    /** Checks a cluster as {@link #cluster(Checklist, EtcdOptions)} does, at other endpoints than the options name. */
    public static Fact<EtcdConnection> cluster(Checklist list, EtcdOptions options, List<URI> endpoints) {
        CertificateChecks.add(list, options, endpoints, TIMEOUT, Instant.now());
        if (endpoints.size() > 1) {
            Fact<List<Member>> members = Fact.of(List.of());
            for (URI endpoint : endpoints) {
                members = members.and(
                        list.find("etcd " + endpoint, () -> member(options, endpoint), Member::finding),
                        (earlier, next) ->
                                Stream.concat(earlier.stream(), Stream.of(next)).toList());
            }
            list.add("etcd cluster ID", members, EtcdChecks::oneCluster);
        }
        return list.find("etcd quorum", () -> list.closeAtEnd(options.connect(endpoints, TIMEOUT)), EtcdChecks::quorum);
    }

    /** Adds a row that reads all keys with a prefix. */
    public static void read(Checklist list, Fact<EtcdConnection> etcd, String prefix) {
        list.add("etcd read " + prefix, etcd, connection -> {
            try {
                return Finding.ok("keys found: " + connection.all(prefix).size());
            } catch (RollcallException e) {
                return failure(e);
            }
        });
    }

    /** Adds a row that writes and deletes a key that starts with the prefix. The key has a lease, so it cannot stay behind. */
    public static void write(Checklist list, Fact<EtcdConnection> etcd, String prefix) {
        String key = prefix + PROBE + UUID.randomUUID();
        list.add(
                "etcd write " + prefix,
                etcd,
                connection -> withLease(connection, "wrote and deleted a probe key", lease -> {
                    connection.transaction().ifAbsent(key).put(key, "", lease).commit();
                    connection.transaction().delete(key).commit();
                }));
    }

    /**
     * Adds a row that tests a write without a watch event, for a prefix that other programs watch. etcd checks the permissions
     * and the quota of a transaction before it evaluates the condition, and this condition is never true.
     */
    public static void writeUnobserved(Checklist list, Fact<EtcdConnection> etcd, String prefix) {
        writeUnobserved(list, etcd, prefix, UnaryOperator.identity());
    }

    /**
     * Adds the same row for a write that the tool may be able to do without.
     *
     * @param severity turns a failure into the finding to report
     */
    public static void writeUnobserved(
            Checklist list, Fact<EtcdConnection> etcd, String prefix, UnaryOperator<Finding> severity) {
        String key = prefix + PROBE + UUID.randomUUID();
        list.add(
                "etcd write " + prefix,
                etcd,
                connection -> severity.apply(withLease(
                        connection,
                        "etcd authorized a write that has no effect",
                        lease -> connection
                                .transaction()
                                .ifCreatedAt(key, Long.MAX_VALUE)
                                .put(key, "", lease)
                                .commit())));
    }

    private static Finding withLease(EtcdConnection etcd, String success, LongConsumer write) {
        try {
            Lease lease = Lease.grant(etcd, PROBE_TTL);
            try {
                write.accept(lease.id());
            } finally {
                revoke(lease);
            }
            return Finding.ok(success);
        } catch (RollcallException e) {
            return failure(e);
        }
    }

    private static void revoke(Lease lease) {
        try {
            lease.revoke();
        } catch (RollcallException e) {
            // The lease expires by itself.
            Log.of("check").trace(e);
        }
    }

    private static Finding failure(RollcallException e) {
        if (EtcdRefusal.PERMISSION_DENIED.caused(e)) {
            return Finding.failed(e.exit(), e.problem(), RIGHTS);
        }
        return e.problem().contains("database space exceeded")
                ? Finding.failed(e.exit(), e.problem(), "follow " + Runbooks.FREE_SPACE)
                : Finding.failed(e);
    }

    private static Member member(EtcdOptions options, URI endpoint) {
        try (EtcdConnection member = options.connectToMember(endpoint, TIMEOUT)) {
            EtcdStatus status = member.cluster().status();
            Finding finding = status.leader() == 0
                    ? Finding.warning("this member has no leader", "check the peer ports between the members")
                    : Finding.ok("etcd " + status.version() + " responds and has a leader");
            return new Member(endpoint, finding, Optional.of(Long.toHexString(status.clusterId())));
        } catch (RollcallException e) {
            // Some versions of etcd report their status only to the root user.
            Finding finding = e.exit() == ExitCode.REFUSED
                    ? Finding.notChecked(e.problem())
                    : Finding.failed(e).orWarning("the tool uses the other endpoints");
            return new Member(endpoint, finding, Optional.empty());
        }
    }

    /** A tool may use any endpoint, so with two clusters it would act on the keys of either. */
    private static Finding oneCluster(List<Member> members) {
        Map<String, String> clusters = new TreeMap<>();
        for (Member member : members) {
            member.cluster()
                    .ifPresent(id -> clusters.merge(id, member.endpoint().toString(), (a, b) -> a + ", " + b));
        }
        if (clusters.size() > 1) {
            return Finding.failed(
                    ExitCode.CONFIG,
                    clusters.entrySet().stream()
                            .map(cluster -> cluster.getKey() + " at " + cluster.getValue())
                            .collect(Collectors.joining("; ", "the endpoints belong to different clusters: ", "")),
                    "list only the members of one cluster in --endpoints or ETCDCTL_ENDPOINTS");
        }
        return members.stream().allMatch(member -> member.cluster().isPresent())
                ? Finding.ok("all endpoints belong to the cluster " + String.join("", clusters.keySet()))
                : Finding.notChecked("not every endpoint reported its cluster");
    }

    /** A linearizable read needs a quorum. etcd checks the key's permissions only after the quorum has confirmed the read. */
    private static Finding quorum(EtcdConnection etcd) {
        try {
            var _ = etcd.get("/" + PROBE);
        } catch (RollcallException e) {
            if (e.exit() != ExitCode.REFUSED) {
                return Finding.failed(
                        e.exit(), e.problem(), "check --endpoints, the client port, and that most members are running");
            }
            if (!EtcdRefusal.PERMISSION_DENIED.caused(e)) {
                return Finding.failed(e.exit(), e.problem(), "check --user and ETCDCTL_PASSWORD, or --cert");
            }
        }
        return Finding.ok("a quorum confirmed a read");
    }
}
