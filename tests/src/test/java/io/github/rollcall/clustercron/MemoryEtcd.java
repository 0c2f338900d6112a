package io.github.rollcall.clustercron;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import io.etcd.jetcd.api.Compare;
import io.etcd.jetcd.api.DeleteRangeResponse;
import io.etcd.jetcd.api.KVGrpc;
import io.etcd.jetcd.api.KeyValue;
import io.etcd.jetcd.api.LeaseGrantResponse;
import io.etcd.jetcd.api.LeaseGrpc;
import io.etcd.jetcd.api.LeaseKeepAliveResponse;
import io.etcd.jetcd.api.LeaseRevokeResponse;
import io.etcd.jetcd.api.PutRequest;
import io.etcd.jetcd.api.PutResponse;
import io.etcd.jetcd.api.RangeRequest;
import io.etcd.jetcd.api.RangeResponse;
import io.etcd.jetcd.api.RequestOp;
import io.etcd.jetcd.api.ResponseHeader;
import io.etcd.jetcd.api.TxnRequest;
import io.etcd.jetcd.api.TxnResponse;
import io.grpc.MethodDescriptor;
import io.grpc.Server;
import io.grpc.ServerMethodDefinition;
import io.grpc.ServerServiceDefinition;
import io.grpc.Status;
import io.grpc.netty.NettyServerBuilder;
import io.grpc.stub.ServerCalls;
import io.grpc.stub.StreamObserver;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.util.HashMap;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.LongSupplier;

/** The part of etcd's API that the job store uses, in this process. Leases expire by the given clock. */
final class MemoryEtcd implements AutoCloseable {
    private record Grant(long seconds, long expiresAt) {}

    private final NavigableMap<ByteString, KeyValue> keys =
            new TreeMap<>(ByteString.unsignedLexicographicalComparator());
    private final Map<Long, Grant> leases = new HashMap<>();
    private final LongSupplier nanoTime;
    private final BooleanSupplier isDown;
    private final Server server;
    private long revision = 1;
    private long lastLease;

    MemoryEtcd(LongSupplier nanoTime, BooleanSupplier isDown) throws IOException {
        this.nanoTime = nanoTime;
        this.isDown = isDown;
        server = NettyServerBuilder.forAddress(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0))
                .addService(ServerServiceDefinition.builder(KVGrpc.SERVICE_NAME)
                        .addMethod(serve(KVGrpc.getRangeMethod(), this::range))
                        .addMethod(serve(KVGrpc.getTxnMethod(), this::transaction))
                        .build())
                .addService(ServerServiceDefinition.builder(LeaseGrpc.SERVICE_NAME)
                        .addMethod(serve(LeaseGrpc.getLeaseGrantMethod(), request -> grant(request.getTTL())))
                        .addMethod(serve(LeaseGrpc.getLeaseKeepAliveMethod(), request -> renew(request.getID())))
                        .addMethod(serve(LeaseGrpc.getLeaseRevokeMethod(), request -> revoke(request.getID())))
                        .build())
                .build()
                .start();
    }

    URI url() {
        return URI.create("http://127.0.0.1:" + server.getPort());
    }

    @Override
    public void close() {
        server.shutdownNow();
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
                    responses.onNext(afterExpiry(handler, request));
                    responses.onCompleted();
                }
            }

            @Override
            public void onError(Throwable disconnected) {}

            @Override
            public void onCompleted() {}
        };
        return ServerMethodDefinition.create(method, ServerCalls.asyncBidiStreamingCall(stream));
    }

    private synchronized <Q, A> A afterExpiry(Function<Q, A> handler, Q request) {
        leases.values().removeIf(lease -> lease.expiresAt() <= nanoTime.getAsLong());
        keys.values().removeIf(entry -> entry.getLease() != 0 && !leases.containsKey(entry.getLease()));
        return handler.apply(request);
    }

    private ResponseHeader header() {
        return ResponseHeader.newBuilder()
                .setClusterId(1)
                .setMemberId(1)
                .setRevision(revision)
                .build();
    }

    private Map<ByteString, KeyValue> select(ByteString key, ByteString end) {
        return end.isEmpty() ? keys.subMap(key, true, key, true) : keys.subMap(key, true, end, false);
    }

    private RangeResponse range(RangeRequest request) {
        return RangeResponse.newBuilder()
                .setHeader(header())
                .addAllKvs(select(request.getKey(), request.getRangeEnd()).values())
                .build();
    }

    private TxnResponse transaction(TxnRequest request) {
        boolean holds = request.getCompareList().stream().allMatch(this::holds);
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

    /** The store compares only revisions, and only for equality. */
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
        leases.remove(id);
        return LeaseRevokeResponse.newBuilder().setHeader(header()).build();
    }

    private Grant startingNow(long seconds) {
        return new Grant(seconds, nanoTime.getAsLong() + TimeUnit.SECONDS.toNanos(seconds));
    }
}
