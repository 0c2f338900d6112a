package io.github.rollcall.harness;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import io.etcd.jetcd.api.ClusterGrpc;
import io.etcd.jetcd.api.Compare;
import io.etcd.jetcd.api.DeleteRangeResponse;
import io.etcd.jetcd.api.Event;
import io.etcd.jetcd.api.KVGrpc;
import io.etcd.jetcd.api.KeyValue;
import io.etcd.jetcd.api.LeaseGrantResponse;
import io.etcd.jetcd.api.LeaseGrpc;
import io.etcd.jetcd.api.LeaseKeepAliveResponse;
import io.etcd.jetcd.api.LeaseRevokeResponse;
import io.etcd.jetcd.api.LeaseTimeToLiveResponse;
import io.etcd.jetcd.api.MaintenanceGrpc;
import io.etcd.jetcd.api.Member;
import io.etcd.jetcd.api.MemberAddResponse;
import io.etcd.jetcd.api.MemberListResponse;
import io.etcd.jetcd.api.MemberPromoteResponse;
import io.etcd.jetcd.api.MemberRemoveResponse;
import io.etcd.jetcd.api.MemberUpdateResponse;
import io.etcd.jetcd.api.MoveLeaderResponse;
import io.etcd.jetcd.api.PutRequest;
import io.etcd.jetcd.api.PutResponse;
import io.etcd.jetcd.api.RangeRequest;
import io.etcd.jetcd.api.RangeResponse;
import io.etcd.jetcd.api.RequestOp;
import io.etcd.jetcd.api.ResponseHeader;
import io.etcd.jetcd.api.TxnRequest;
import io.etcd.jetcd.api.TxnResponse;
import io.etcd.jetcd.api.WatchGrpc;
import io.etcd.jetcd.api.WatchRequest;
import io.etcd.jetcd.api.WatchResponse;
import io.github.rollcall.etcd.EtcdMember;
import io.grpc.MethodDescriptor;
import io.grpc.Server;
import io.grpc.ServerMethodDefinition;
import io.grpc.ServerServiceDefinition;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.netty.NettyServerBuilder;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.ServerCalls;
import io.grpc.stub.StreamObserver;
import java.io.IOException;
import java.net.URI;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.function.UnaryOperator;

/**
 * etcd's keys, leases and list of members, in this process. Leases expire by the given clock. Faults name a method as gRPC does, such as {@code Txn} or
 * {@code LeaseKeepAlive}. Thread-safe.
 */
public final class MemoryEtcd implements AutoCloseable {
    /** The failure of a request that may or may not have been applied. */
    public static final Status TIMED_OUT = Status.UNAVAILABLE.withDescription("etcdserver: request timed out");

    private static final int MOST_OPERATIONS = 128;

    private record Grant(long seconds, long expiresAt) {}

    private final NavigableMap<ByteString, KeyValue> keys =
            new TreeMap<>(ByteString.unsignedLexicographicalComparator());
    private final Map<Long, Grant> leases = new HashMap<>();
    private final LongSupplier nanoTime;
    private final BooleanSupplier isDown;
    private final Server server;
    private long revision = 1;
    private long lastLease;
    private long leader;
    private long clusterId = 1;
    private boolean areWatchesMuted;
    private final List<Event> events = new ArrayList<>();
    private final List<StreamObserver<WatchResponse>> watches = new ArrayList<>();
    private final NavigableMap<Long, Member> members = new TreeMap<>();
    private final List<String> requests = new ArrayList<>();
    private final Map<String, Status> refusals = new ConcurrentHashMap<>();
    private final Map<String, Status> refusedKeys = new ConcurrentHashMap<>();
    private final Map<String, Runnable> afterNext = new ConcurrentHashMap<>();

    /** Starts an empty etcd on a loopback port. It has no leader while {@code isDown} is true. */
    public MemoryEtcd(LongSupplier nanoTime, BooleanSupplier isDown) throws IOException {
        this.nanoTime = nanoTime;
        this.isDown = isDown;
        server = NettyServerBuilder.forAddress(Ports.loopback())
                .addService(ServerServiceDefinition.builder(KVGrpc.SERVICE_NAME)
                        .addMethod(serve(KVGrpc.getRangeMethod(), this::range))
                        .addMethod(serve(KVGrpc.getTxnMethod(), this::transaction))
                        .build())
                .addService(ServerServiceDefinition.builder(LeaseGrpc.SERVICE_NAME)
                        .addMethod(serve(LeaseGrpc.getLeaseGrantMethod(), request -> grant(request.getTTL())))
                        .addMethod(serve(LeaseGrpc.getLeaseKeepAliveMethod(), request -> renew(request.getID())))
                        .addMethod(serve(LeaseGrpc.getLeaseRevokeMethod(), request -> revoke(request.getID())))
                        .addMethod(serve(LeaseGrpc.getLeaseTimeToLiveMethod(), request -> attached(request.getID())))
                        .build())
                .addService(cluster())
                .addService(ServerServiceDefinition.builder(WatchGrpc.SERVICE_NAME)
                        .addMethod(WatchGrpc.getWatchMethod(), ServerCalls.asyncBidiStreamingCall(this::watch))
                        .build())
                .addService(ServerServiceDefinition.builder(MaintenanceGrpc.SERVICE_NAME)
                        .addMethod(serve(MaintenanceGrpc.getMoveLeaderMethod(), request -> {
                            leader = request.getTargetID();
                            return MoveLeaderResponse.newBuilder()
                                    .setHeader(header())
                                    .build();
                        }))
                        .build())
                .build()
                .start();
    }

    /** Returns the client URL. */
    public URI url() {
        return URI.create("http://127.0.0.1:" + server.getPort());
    }

    /** Refuses every request of a method, until {@link #recover}. */
    public void refuse(String method, Status status) {
        refusals.put(method, status);
    }

    /** Refuses every transaction that would put this key, until {@link #recover}. */
    public void refuseKey(String key, Status status) {
        refusedKeys.put(key, status);
    }

    /** Ends all refusals. */
    public void recover() {
        refusals.clear();
        refusedKeys.clear();
    }

    /** Runs an action once, after the next request of a method has been applied and before its response is sent. */
    public void afterNext(String method, Runnable action) {
        afterNext.put(method, action);
    }

    /** Applies the next request of a method, and reports a timeout to the client. */
    public void loseResponse(String method) {
        afterNext(method, () -> {
            throw TIMED_OUT.asRuntimeException();
        });
    }

    /** Returns the method of each request so far. */
    public synchronized List<String> requests() {
        return List.copyOf(requests);
    }

    /** Returns all keys with their values. */
    public synchronized Map<String, String> content() {
        expire();
        Map<String, String> content = new TreeMap<>();
        keys.forEach(
                (key, entry) -> content.put(key.toStringUtf8(), entry.getValue().toStringUtf8()));
        return content;
    }

    /** Returns the IDs of the leases that have neither expired nor been revoked. */
    public synchronized Set<Long> leases() {
        expire();
        return Set.copyOf(leases.keySet());
    }

    /** Ends all leases, as if they had expired. */
    public synchronized void loseLeases() {
        leases.clear();
    }

    /** Puts a key without a lease, as another client would. */
    public synchronized void write(String key, String value) {
        revision++;
        put(PutRequest.newBuilder()
                .setKey(ByteString.copyFromUtf8(key))
                .setValue(ByteString.copyFromUtf8(value))
                .build());
        publish(Event.newBuilder().setKv(keys.get(ByteString.copyFromUtf8(key))).build());
    }

    /** Deletes a key, as another client would. */
    public synchronized void delete(String key) {
        revision++;
        keys.remove(ByteString.copyFromUtf8(key));
        publish(Event.newBuilder()
                .setType(Event.EventType.DELETE)
                .setKv(KeyValue.newBuilder()
                        .setKey(ByteString.copyFromUtf8(key))
                        .setModRevision(revision))
                .build());
    }

    /** Becomes an empty cluster with this ID and revision. Open watches continue. */
    public synchronized void replace(long newClusterId, long newRevision) {
        clusterId = newClusterId;
        revision = newRevision;
        keys.clear();
        events.clear();
    }

    /** Lets all watches stay open and deliver nothing from now on. */
    public synchronized void muteWatches() {
        areWatchesMuted = true;
    }

    /** Ends the open watches, as etcd does when their revision has been compacted. */
    public synchronized void compact() {
        watches.forEach(watch -> watch.onNext(WatchResponse.newBuilder()
                .setHeader(header())
                .setCanceled(true)
                .setCompactRevision(revision)
                .build()));
        watches.clear();
    }

    /** Lists a member, in place of an earlier one with its ID. */
    public synchronized void list(EtcdMember member) {
        members.put(
                member.id(),
                Member.newBuilder()
                        .setID(member.id())
                        .setName(member.name())
                        .addAllPeerURLs(member.peerUrls())
                        .addAllClientURLs(member.clientUrls())
                        .setIsLearner(member.learner())
                        .build());
    }

    /** Returns the listed members, sorted by ID. A member that a client adds gets the next higher ID. */
    public synchronized List<EtcdMember> members() {
        return members.values().stream()
                .map(member -> new EtcdMember(
                        member.getID(),
                        member.getName(),
                        member.getPeerURLsList(),
                        member.getClientURLsList(),
                        member.getIsLearner()))
                .toList();
    }

    /** Returns the member to which leadership was last transferred, or 0. */
    public synchronized long leader() {
        return leader;
    }

    @Override
    public void close() {
        server.shutdownNow();
    }

    /** A watch covers all keys. It reports only the changes that {@link #write} and {@link #delete} make. */
    private StreamObserver<WatchRequest> watch(StreamObserver<WatchResponse> responses) {
        ((ServerCallStreamObserver<WatchResponse>) responses).setOnCancelHandler(() -> {});
        return new StreamObserver<>() {
            @Override
            public void onNext(WatchRequest request) {
                if (request.hasCreateRequest()) {
                    startWatch(responses, request.getCreateRequest().getStartRevision());
                }
            }

            @Override
            public void onError(Throwable disconnected) {}

            @Override
            public void onCompleted() {}
        };
    }

    private synchronized void startWatch(StreamObserver<WatchResponse> watch, long firstRevision) {
        requests.add("Watch");
        watch.onNext(
                WatchResponse.newBuilder().setHeader(header()).setCreated(true).build());
        watches.add(watch);
        events.stream()
                .filter(event -> event.getKv().getModRevision() >= firstRevision)
                .forEach(event -> deliver(watch, event));
    }

    private void publish(Event event) {
        events.add(event);
        watches.forEach(watch -> deliver(watch, event));
    }

    private void deliver(StreamObserver<WatchResponse> watch, Event event) {
        if (!areWatchesMuted) {
            watch.onNext(WatchResponse.newBuilder()
                    .setHeader(header())
                    .addEvents(event)
                    .build());
        }
    }

    private ServerServiceDefinition cluster() {
        return ServerServiceDefinition.builder(ClusterGrpc.SERVICE_NAME)
                .addMethod(serve(
                        ClusterGrpc.getMemberListMethod(),
                        request -> MemberListResponse.newBuilder()
                                .setHeader(header())
                                .addAllMembers(members.values())
                                .build()))
                .addMethod(serve(ClusterGrpc.getMemberAddMethod(), request -> {
                    list(new EtcdMember(
                            members.lastKey() + 1, "", request.getPeerURLsList(), List.of(), request.getIsLearner()));
                    return MemberAddResponse.newBuilder()
                            .setHeader(header())
                            .addAllMembers(members.values())
                            .build();
                }))
                .addMethod(serve(ClusterGrpc.getMemberRemoveMethod(), request -> {
                    members.remove(request.getID());
                    return MemberRemoveResponse.newBuilder()
                            .setHeader(header())
                            .addAllMembers(members.values())
                            .build();
                }))
                .addMethod(serve(ClusterGrpc.getMemberPromoteMethod(), request -> {
                    change(request.getID(), member -> member.setIsLearner(false));
                    return MemberPromoteResponse.newBuilder()
                            .setHeader(header())
                            .addAllMembers(members.values())
                            .build();
                }))
                .addMethod(serve(ClusterGrpc.getMemberUpdateMethod(), request -> {
                    change(request.getID(), member -> member.clearPeerURLs().addAllPeerURLs(request.getPeerURLsList()));
                    return MemberUpdateResponse.newBuilder()
                            .setHeader(header())
                            .addAllMembers(members.values())
                            .build();
                }))
                .build();
    }

    private void change(long id, UnaryOperator<Member.Builder> change) {
        members.put(id, change.apply(members.get(id).toBuilder()).build());
    }

    private <Q, A extends Message> ServerMethodDefinition<Q, A> serve(
            MethodDescriptor<Q, A> method, Function<Q, A> handler) {
        ServerCalls.BidiStreamingMethod<Q, A> stream = responses -> new StreamObserver<>() {
            @Override
            public void onNext(Q request) {
                if (isDown.getAsBoolean()) {
                    responses.onError(Status.UNAVAILABLE
                            .withDescription("etcdserver: no leader")
                            .asException());
                } else {
                    try {
                        responses.onNext(respond(method.getBareMethodName(), handler, request));
                        responses.onCompleted();
                    } catch (StatusRuntimeException refusal) {
                        responses.onError(refusal);
                    }
                }
            }

            @Override
            public void onError(Throwable disconnected) {}

            @Override
            public void onCompleted() {}
        };
        return ServerMethodDefinition.create(method, ServerCalls.asyncBidiStreamingCall(stream));
    }

    private synchronized <Q, A> A respond(String method, Function<Q, A> handler, Q request) {
        requests.add(method);
        if (refusals.containsKey(method)) {
            throw refusals.get(method).asRuntimeException();
        }
        expire();
        A response = handler.apply(request);
        Optional.ofNullable(afterNext.remove(method)).ifPresent(Runnable::run);
        return response;
    }

    private void expire() {
        leases.values().removeIf(lease -> lease.expiresAt() <= nanoTime.getAsLong());
        keys.values().removeIf(entry -> entry.getLease() != 0 && !leases.containsKey(entry.getLease()));
    }

    private ResponseHeader header() {
        return ResponseHeader.newBuilder()
                .setClusterId(clusterId)
                .setMemberId(1)
                .setRevision(revision)
                .build();
    }

    private Map<ByteString, KeyValue> select(ByteString key, ByteString end) {
        return end.isEmpty() ? keys.subMap(key, true, key, true) : keys.subMap(key, true, end, false);
    }

    private RangeResponse range(RangeRequest request) {
        // No earlier values are kept, so a read at a revision only hides the keys that were created since.
        List<KeyValue> found = select(request.getKey(), request.getRangeEnd()).values().stream()
                .filter(entry -> request.getRevision() == 0 || entry.getCreateRevision() <= request.getRevision())
                .toList();
        int size = request.getLimit() == 0 ? found.size() : (int) Math.min(found.size(), request.getLimit());
        return RangeResponse.newBuilder()
                .setHeader(header())
                .setCount(found.size())
                .setMore(size < found.size())
                .addAllKvs(found.subList(0, size))
                .build();
    }

    private TxnResponse transaction(TxnRequest request) {
        boolean holds = request.getCompareList().stream().allMatch(this::holds);
        if (request.getSuccessCount() > MOST_OPERATIONS) {
            throw Status.INVALID_ARGUMENT
                    .withDescription("etcdserver: too many operations in txn request")
                    .asRuntimeException();
        }
        if (holds) {
            request.getSuccessList().forEach(operation -> check(operation.getRequestPut()));
        }
        revision++;
        TxnResponse.Builder response =
                TxnResponse.newBuilder().setHeader(header()).setSucceeded(holds);
        for (RequestOp operation : holds ? request.getSuccessList() : request.getFailureList()) {
            switch (operation.getRequestCase()) {
                case REQUEST_RANGE ->
                    response.addResponsesBuilder().setResponseRange(range(operation.getRequestRange()));
                case REQUEST_PUT -> response.addResponsesBuilder().setResponsePut(put(operation.getRequestPut()));
                case REQUEST_DELETE_RANGE -> {
                    select(
                                    operation.getRequestDeleteRange().getKey(),
                                    operation.getRequestDeleteRange().getRangeEnd())
                            .clear();
                    response.addResponsesBuilder().setResponseDeleteRange(DeleteRangeResponse.getDefaultInstance());
                }
                default -> throw new UnsupportedOperationException(operation.toString());
            }
        }
        return response.build();
    }

    private void check(PutRequest put) {
        Status refusal = refusedKeys.get(put.getKey().toStringUtf8());
        if (refusal != null) {
            throw refusal.asRuntimeException();
        }
        if (put.getLease() != 0 && !leases.containsKey(put.getLease())) {
            throw noSuchLease();
        }
    }

    private static StatusRuntimeException noSuchLease() {
        return Status.NOT_FOUND
                .withDescription("etcdserver: requested lease not found")
                .asRuntimeException();
    }

    /** Rollcall compares only revisions, and only for equality. */
    private boolean holds(Compare comparison) {
        KeyValue entry = keys.getOrDefault(comparison.getKey(), KeyValue.getDefaultInstance());
        return comparison.getTarget() == Compare.CompareTarget.CREATE
                ? entry.getCreateRevision() == comparison.getCreateRevision()
                : entry.getModRevision() == comparison.getModRevision();
    }

    private PutResponse put(PutRequest request) {
        KeyValue before = keys.get(request.getKey());
        keys.put(
                request.getKey(),
                KeyValue.newBuilder()
                        .setKey(request.getKey())
                        .setValue(request.getValue())
                        .setLease(request.getLease())
                        .setCreateRevision(before == null ? revision : before.getCreateRevision())
                        .setModRevision(revision)
                        .build());
        return PutResponse.getDefaultInstance();
    }

    private LeaseGrantResponse grant(long seconds) {
        leases.put(++lastLease, startingNow(seconds));
        return LeaseGrantResponse.newBuilder()
                .setHeader(header())
                .setID(lastLease)
                .setTTL(seconds)
                .build();
    }

    private LeaseKeepAliveResponse renew(long id) {
        Grant renewed = leases.computeIfPresent(id, (any, lease) -> startingNow(lease.seconds()));
        return LeaseKeepAliveResponse.newBuilder()
                .setHeader(header())
                .setID(id)
                .setTTL(renewed == null ? 0 : renewed.seconds())
                .build();
    }

    private LeaseRevokeResponse revoke(long id) {
        if (leases.remove(id) == null) {
            throw noSuchLease();
        }
        return LeaseRevokeResponse.newBuilder().setHeader(header()).build();
    }

    private LeaseTimeToLiveResponse attached(long id) {
        LeaseTimeToLiveResponse.Builder response =
                LeaseTimeToLiveResponse.newBuilder().setHeader(header()).setID(id);
        keys.values().stream().filter(key -> key.getLease() == id).forEach(key -> response.addKeys(key.getKey()));
        return response.build();
    }

    private Grant startingNow(long seconds) {
        return new Grant(seconds, nanoTime.getAsLong() + TimeUnit.SECONDS.toNanos(seconds));
    }
}
