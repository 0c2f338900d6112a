package io.github.rollcall.etcd;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import io.etcd.jetcd.api.ClusterGrpc;
import io.etcd.jetcd.api.DeleteRangeResponse;
import io.etcd.jetcd.api.KVGrpc;
import io.etcd.jetcd.api.KeyValue;
import io.etcd.jetcd.api.LeaseGrantResponse;
import io.etcd.jetcd.api.LeaseGrpc;
import io.etcd.jetcd.api.LeaseKeepAliveResponse;
import io.etcd.jetcd.api.MaintenanceGrpc;
import io.etcd.jetcd.api.Member;
import io.etcd.jetcd.api.MemberAddRequest;
import io.etcd.jetcd.api.MemberAddResponse;
import io.etcd.jetcd.api.MemberListResponse;
import io.etcd.jetcd.api.PutRequest;
import io.etcd.jetcd.api.PutResponse;
import io.etcd.jetcd.api.RangeRequest;
import io.etcd.jetcd.api.RangeResponse;
import io.etcd.jetcd.api.RequestOp;
import io.etcd.jetcd.api.ResponseHeader;
import io.etcd.jetcd.api.ResponseOp;
import io.etcd.jetcd.api.SnapshotResponse;
import io.etcd.jetcd.api.StatusResponse;
import io.etcd.jetcd.api.TxnRequest;
import io.etcd.jetcd.api.TxnResponse;
import io.etcd.jetcd.api.WatchGrpc;
import io.etcd.jetcd.api.WatchRequest;
import io.etcd.jetcd.api.WatchResponse;
import io.grpc.MethodDescriptor;
import io.grpc.MethodDescriptor.PrototypeMarshaller;
import io.grpc.Server;
import io.grpc.ServerMethodDefinition;
import io.grpc.ServerServiceDefinition;
import io.grpc.ServiceDescriptor;
import io.grpc.netty.GrpcSslContexts;
import io.grpc.netty.NettyServerBuilder;
import io.grpc.stub.ServerCalls;
import io.grpc.stub.StreamObserver;
import io.netty.handler.ssl.ClientAuth;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslContextBuilder;
import io.netty.handler.ssl.SslProvider;
import java.io.File;
import java.io.IOException;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;

/**
 * A stand-in for etcd during the training runs of {@code install}, so that the class archive contains the classes of successful
 * calls on a machine without etcd. It is not an API, and it is not a correct etcd: every transaction succeeds, leases never expire
 * and watches deliver no events.
 *
 * <p>It runs as its own process on the class path of the tool, because the installer does not depend on gRPC.
 */
@NullMarked
final class CannedEtcd {
    private final NavigableMap<ByteString, KeyValue> keys =
            new TreeMap<>(ByteString.unsignedLexicographicalComparator());
    private final List<Member> members = new ArrayList<>();
    private long revision = 1;

    private CannedEtcd() {}

    /**
     * Prints its client URLs on one line, the plain one first, and serves until standard input ends.
     *
     * @param args the peer URL of the only member; the PEM files of the CA, the certificate and the key with commas between them,
     *     or an empty string for no TLS port; and the keys that exist
     */
    public static void main(String... args) throws IOException {
        CannedEtcd etcd = new CannedEtcd();
        List<Server> servers = new ArrayList<>(List.of(etcd.onLoopback().build().start()));
        String url = "http://127.0.0.1:" + servers.get(0).getPort();
        etcd.seed(url, args[0], List.of(args).subList(2, args.length));
        if (!args[1].isEmpty()) {
            servers.add(etcd.onLoopback()
                    .sslContext(tls(args[1].split(",", -1)))
                    .build()
                    .start());
            url += " https://127.0.0.1:" + servers.get(1).getPort();
        }
        System.out.println(url);
        System.in.transferTo(OutputStream.nullOutputStream());
        servers.forEach(Server::shutdownNow);
    }

    private NettyServerBuilder onLoopback() {
        NettyServerBuilder builder =
                NettyServerBuilder.forAddress(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0));
        Stream.of(
                        KVGrpc.getServiceDescriptor(),
                        LeaseGrpc.getServiceDescriptor(),
                        WatchGrpc.getServiceDescriptor(),
                        ClusterGrpc.getServiceDescriptor(),
                        MaintenanceGrpc.getServiceDescriptor())
                .forEach(service -> builder.addService(serve(service)));
        return builder;
    }

    private static SslContext tls(String[] files) throws IOException {
        return GrpcSslContexts.configure(
                        SslContextBuilder.forServer(new File(files[1]), new File(files[2])), SslProvider.JDK)
                .keyStoreType("JKS")
                .trustManager(new File(files[0]))
                .clientAuth(ClientAuth.REQUIRE)
                .build();
    }

    private synchronized void seed(String clientUrl, String peerUrl, List<String> initialKeys) {
        members.add(Member.newBuilder()
                .setID(1)
                .setName("canned")
                .addPeerURLs(peerUrl)
                .addClientURLs(clientUrl)
                .build());
        initialKeys.forEach(key ->
                put(PutRequest.newBuilder().setKey(ByteString.copyFromUtf8(key)).build()));
    }

    private ServerServiceDefinition serve(ServiceDescriptor service) {
        ServerServiceDefinition.Builder definition = ServerServiceDefinition.builder(service);
        service.getMethods().forEach(method -> definition.addMethod(serve(method)));
        return definition.build();
    }

    /** Sends one response per request, which suits both unary and streaming methods. */
    private <Q, A> ServerMethodDefinition<Q, A> serve(MethodDescriptor<Q, A> method) {
        ServerCalls.BidiStreamingMethod<Q, A> handler = responses -> new StreamObserver<>() {
            @Override
            public void onNext(Q request) {
                responses.onNext(method.parseResponse(
                        respond(method, request).toByteString().newInput()));
            }

            @Override
            public void onError(Throwable disconnected) {
                // There is nobody left to respond to.
            }

            @Override
            public void onCompleted() {
                responses.onCompleted();
            }
        };
        return ServerMethodDefinition.create(method, ServerCalls.asyncBidiStreamingCall(handler));
    }

    private synchronized Message respond(MethodDescriptor<?, ?> method, Object request) {
        Message.Builder response = switch (String.valueOf(method.getBareMethodName())) {
            case "Range" -> range((RangeRequest) request);
            case "Put" -> put((PutRequest) request);
            case "Txn" -> transaction((TxnRequest) request);
            case "LeaseGrant" -> LeaseGrantResponse.newBuilder().setID(1).setTTL(60);
            case "LeaseKeepAlive" ->
                LeaseKeepAliveResponse.newBuilder().setID(1).setTTL(60);
            case "MemberList" -> MemberListResponse.newBuilder().addAllMembers(members);
            case "MemberAdd" -> add((MemberAddRequest) request);
            case "Status" -> StatusResponse.newBuilder().setVersion("3.5.0").setLeader(1);
            case "Snapshot" -> SnapshotResponse.newBuilder().setBlob(ByteString.copyFrom(CannedSnapshot.bytes()));
            case "Watch" -> {
                boolean isNew = ((WatchRequest) request).hasCreateRequest();
                yield WatchResponse.newBuilder().setCreated(isNew);
            }
            default -> emptyResponse(method);
        };
        ResponseHeader header = ResponseHeader.newBuilder()
                .setClusterId(1)
                .setMemberId(1)
                .setRevision(revision)
                .build();
        return response.setField(response.getDescriptorForType().findFieldByName("header"), header)
                .build();
    }

    private static Message.Builder emptyResponse(MethodDescriptor<?, ?> method) {
        Object prototype = ((PrototypeMarshaller<?>) method.getResponseMarshaller()).getMessagePrototype();
        return ((Message) Objects.requireNonNull(prototype)).newBuilderForType();
    }

    private RangeResponse.Builder range(RangeRequest request) {
        Map<ByteString, KeyValue> found = select(request.getKey(), request.getRangeEnd());
        return RangeResponse.newBuilder().addAllKvs(found.values()).setCount(found.size());
    }

    private Map<ByteString, KeyValue> select(ByteString key, ByteString end) {
        if (end.isEmpty()) {
            return keys.subMap(key, true, key, true);
        }
        return end.byteAt(0) == 0 ? keys.tailMap(key, true) : keys.subMap(key, true, end, false);
    }

    private PutResponse.Builder put(PutRequest request) {
        revision++;
        KeyValue entry = KeyValue.newBuilder()
                .setKey(request.getKey())
                .setValue(request.getValue())
                .setLease(request.getLease())
                .setCreateRevision(revision)
                .setModRevision(revision)
                .setVersion(1)
                .build();
        keys.put(request.getKey(), entry);
        return PutResponse.newBuilder();
    }

    private TxnResponse.Builder transaction(TxnRequest request) {
        TxnResponse.Builder response = TxnResponse.newBuilder().setSucceeded(true);
        for (RequestOp operation : request.getSuccessList()) {
            ResponseOp.Builder result = response.addResponsesBuilder();
            if (operation.hasRequestPut()) {
                result.setResponsePut(put(operation.getRequestPut()));
            } else if (operation.hasRequestRange()) {
                result.setResponseRange(range(operation.getRequestRange()));
            } else if (operation.hasRequestTxn()) {
                result.setResponseTxn(transaction(operation.getRequestTxn()));
            } else {
                keys.remove(operation.getRequestDeleteRange().getKey());
                result.setResponseDeleteRange(DeleteRangeResponse.getDefaultInstance());
            }
        }
        return response;
    }

    private MemberAddResponse.Builder add(MemberAddRequest request) {
        Member added = Member.newBuilder()
                .setID(members.size() + 1L)
                .addAllPeerURLs(request.getPeerURLsList())
                .setIsLearner(request.getIsLearner())
                .build();
        members.add(added);
        return MemberAddResponse.newBuilder().setMember(added).addAllMembers(members);
    }
}
