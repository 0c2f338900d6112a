package io.github.rollcall.etcd;

import com.google.protobuf.ByteString;
import io.etcd.jetcd.api.AlarmRequest;
import io.etcd.jetcd.api.AlarmType;
import io.etcd.jetcd.api.AuthGrpc;
import io.etcd.jetcd.api.AuthRoleListRequest;
import io.etcd.jetcd.api.ClusterGrpc;
import io.etcd.jetcd.api.DefragmentRequest;
import io.etcd.jetcd.api.KVGrpc;
import io.etcd.jetcd.api.MaintenanceGrpc;
import io.etcd.jetcd.api.MemberListRequest;
import io.etcd.jetcd.api.MemberListResponse;
import io.etcd.jetcd.api.MoveLeaderRequest;
import io.etcd.jetcd.api.RangeRequest;
import io.etcd.jetcd.api.ResponseHeader;
import io.etcd.jetcd.api.StatusRequest;
import io.etcd.jetcd.api.StatusResponse;
import io.github.rollcall.etcd.internal.AlarmNames;
import io.github.rollcall.etcd.internal.EtcdRefusal;
import io.github.rollcall.tool.DaemonThreads;
import io.github.rollcall.tool.ExitCode;
import io.github.rollcall.tool.RollcallException;
import io.github.rollcall.tool.internal.HeapLimit;
import io.grpc.CallOptions;
import io.grpc.MethodDescriptor;
import io.grpc.StatusRuntimeException;
import java.io.IOException;
import java.io.OutputStream;
import java.net.PasswordAuthentication;
import java.net.URI;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.NullMarked;

/**
 * Calls the Maintenance service of one etcd member: status, snapshots and defragmentation. Snapshots and defragmentation take
 * longer than the single timeout of an {@link EtcdConnection} allows. Failures are reported as that class reports them.
 * Thread-safe.
 */
@NullMarked
public final class EtcdMaintenance implements AutoCloseable {
    /** Limits a transfer that makes little progress. Keep-alive pings detect a member that has stopped responding much sooner. */
    private static final Duration SNAPSHOT_TIMEOUT = Duration.ofHours(1);

    private static final Duration DEFRAGMENT_TIMEOUT = Duration.ofMinutes(10);

    /**
     * The state of a member and its database.
     *
     * @param clusterId the cluster ID, unsigned
     * @param memberId the member ID, unsigned
     * @param leaderId the ID of the leader, or 0 if the member has none
     * @param revision the revision that the member has applied, which can be behind the cluster's
     * @param version the etcd version
     * @param size the size of the database file in bytes
     * @param sizeInUse the number of bytes that would remain after defragmentation
     * @param hasErrors whether the member reports an alarm or the lack of a leader
     */
    public record Report(
            long clusterId,
            long memberId,
            long leaderId,
            long revision,
            String version,
            long size,
            long sizeInUse,
            boolean hasErrors) {}

    private final URI member;
    private final Duration timeout;
    private final ExecutorService threads = Executors.newCachedThreadPool(new DaemonThreads("etcd"));
    private final AtomicInteger runningSnapshots = new AtomicInteger();
    private final SnapshotBuffers buffers = new SnapshotBuffers(HeapLimit.OWN);
    private final Supplier<EtcdCalls> connector;
    private final EtcdCalls endpoint;

    /**
     * Prepares a connection, which is opened by the first call.
     *
     * @param options the certificates and the user
     * @param member the client URL of the member
     * @param timeout the timeout for short requests
     */
    public EtcdMaintenance(EtcdOptions options, URI member, Duration timeout) {
        this.member = member;
        this.timeout = timeout;
        PemFiles tls = new PemFiles(options.trust(), options.certificate(), options.key());
        PasswordAuthentication login = options.login();
        EtcdChannels.Settings settings = new EtcdChannels.Settings(tls, threads, timeout, buffers::useFor);
        this.connector = () -> new EtcdCalls(List.of(member), settings, login, false);
        this.endpoint = connector.get();
    }

    /** Returns the state of the member, which needs no quorum. */
    public Report report() {
        StatusResponse status = call(MaintenanceGrpc.getStatusMethod(), StatusRequest.getDefaultInstance(), timeout);
        ResponseHeader header = checked(status.getHeader());
        return new Report(
                header.getClusterId(),
                header.getMemberId(),
                status.getLeader(),
                header.getRevision(),
                status.getVersion(),
                status.getDbSize(),
                status.getDbSizeInUse(),
                status.getErrorsCount() > 0);
    }

    /** Returns the current revision from a linearizable read, which succeeds only if the member is part of a quorum. */
    public long confirmedRevision() {
        if (report().leaderId() == 0) {
            throw new RollcallException(ExitCode.UNAVAILABLE, "etcd at " + member + " has no leader");
        }
        RangeRequest read = RangeRequest.newBuilder()
                .setKey(ByteString.copyFromUtf8("health"))
                .setCountOnly(true)
                .build();
        return checked(call(KVGrpc.getRangeMethod(), read, timeout).getHeader()).getRevision();
    }

    /** Returns the members as this member knows them, which needs no quorum. */
    public EtcdMembership members() {
        MemberListResponse list =
                call(ClusterGrpc.getMemberListMethod(), MemberListRequest.getDefaultInstance(), timeout);
        return new EtcdMembership(
                checked(list.getHeader()).getClusterId(),
                list.getMembersList().stream()
                        .map(m -> new EtcdMember(
                                m.getID(), m.getName(), m.getPeerURLsList(), m.getClientURLsList(), m.getIsLearner()))
                        .toList());
    }

    /** Lists the roles, which changes nothing. Like a snapshot or a change of members, it needs the root role. */
    public void checkRootRole() {
        call(AuthGrpc.getRoleListMethod(), AuthRoleListRequest.getDefaultInstance(), timeout);
    }

    /** Returns the names of the cluster's active alarms, {@code NOSPACE} or {@code CORRUPT}. */
    public Set<String> alarms() {
        return call(MaintenanceGrpc.getAlarmMethod(), AlarmRequest.getDefaultInstance(), timeout)
                .getAlarmsList()
                .stream()
                .filter(alarm -> alarm.getAlarmValue() != AlarmType.NONE_VALUE)
                .map(alarm -> AlarmNames.of(alarm.getAlarmValue()))
                .collect(Collectors.toUnmodifiableSet());
    }

    /**
     * Transfers leadership from this member, which must be the leader.
     *
     * @param memberId the ID of the new leader
     */
    public void moveLeader(long memberId) {
        call(
                MaintenanceGrpc.getMoveLeaderMethod(),
                MoveLeaderRequest.newBuilder().setTargetID(memberId).build(),
                timeout);
    }

    /** Defragments the member's database. The member serves no requests until this is complete. */
    public void defragment() {
        call(MaintenanceGrpc.getDefragmentMethod(), DefragmentRequest.getDefaultInstance(), DEFRAGMENT_TIMEOUT);
    }

    /**
     * Streams a snapshot: the database, followed by its SHA-256 digest. The digest is not verified here. Call
     * {@link #confirmedRevision()} first if the snapshot must be current, because etcd also sends one without a quorum.
     *
     * @param out receives the bytes on the calling thread
     * @throws IOException if writing fails; the transfer is then cancelled
     */
    public void snapshot(OutputStream out) throws IOException {
        for (int repeats = 0; ; repeats++) {
            Optional<String> token = endpoint.login.token();
            SnapshotPipe pipe = newSnapshot();
            try {
                transfer(pipe, out);
                return;
            } catch (RollcallException e) {
                boolean isRefused =
                        !pipe.hasReceived() && EtcdRefusal.in(e.problem()).isPresent();
                // Without a leader, a login could only time out, and would delay the final backup from the
                // database file.
                if (!isRefused || report().leaderId() == 0 || !endpoint.login.prepareRepeat(e, token, repeats)) {
                    throw e;
                }
            }
        }
    }

    private SnapshotPipe newSnapshot() {
        CallOptions limited = CallOptions.DEFAULT
                .withDeadlineAfter(SNAPSHOT_TIMEOUT.toSeconds(), TimeUnit.SECONDS)
                .withExecutor(Runnable::run);
        return new SnapshotPipe(endpoint.newCall(MaintenanceGrpc.getSnapshotMethod(), limited), buffers);
    }

    private void transfer(SnapshotPipe snapshot, OutputStream out) throws IOException {
        long start = System.nanoTime();
        runningSnapshots.incrementAndGet();
        try {
            snapshot.transferTo(out);
        } catch (StatusRuntimeException e) {
            throw failure(e, Duration.ofNanos(System.nanoTime() - start));
        } finally {
            runningSnapshots.decrementAndGet();
        }
    }

    /** Closes the connection and cancels calls in progress. */
    @Override
    public void close() {
        endpoint.close();
        threads.shutdownNow();
    }

    private <Q, A> A call(MethodDescriptor<Q, A> method, Q request, Duration limit) {
        if (runningSnapshots.get() == 0) {
            return call(endpoint, method, request, limit);
        }
        // A snapshot that is written slowly blocks its connection.
        try (EtcdCalls spare = connector.get()) {
            return call(spare, method, request, limit);
        }
    }

    private <Q, A> A call(EtcdCalls connection, MethodDescriptor<Q, A> method, Q request, Duration limit) {
        for (int repeats = 0; ; repeats++) {
            Optional<String> token = connection.login.token();
            long start = System.nanoTime();
            try {
                return EtcdCalls.await(connection.send(method, request, limit), limit);
            } catch (ExecutionException | TimeoutException e) {
                Duration elapsed = Duration.ofNanos(System.nanoTime() - start);
                RollcallException failure = failure(e, elapsed.compareTo(limit) < 0 ? elapsed : limit);
                if (!connection.login.prepareRepeat(failure, token, repeats)) {
                    throw failure;
                }
            }
        }
    }

    /** Reports the time that was actually spent, because a failed keep-alive ping ends a long call before its deadline. */
    private RollcallException failure(Exception cause, Duration elapsed) {
        return EtcdErrors.of(cause, member.toString(), Duration.ofSeconds(Math.round(elapsed.toMillis() / 1000.0)));
    }

    private ResponseHeader checked(ResponseHeader header) {
        if (header.getClusterId() == 0) {
            throw new RollcallException(ExitCode.UNAVAILABLE, "the server at " + member + " is not etcd's v3 API");
        }
        return header;
    }
}
