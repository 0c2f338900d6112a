package io.github.rollcall.harness;

import com.google.protobuf.ByteString;
import com.google.protobuf.MessageLite;
import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.ClientInterceptors;
import io.grpc.HandlerRegistry;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Server;
import io.grpc.ServerCall;
import io.grpc.ServerMethodDefinition;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.netty.NettyChannelBuilder;
import io.grpc.netty.NettyServerBuilder;
import io.grpc.stub.ClientCalls;
import io.grpc.stub.MetadataUtils;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Locale;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * A proxy before etcd's gRPC API that breaks calls and answers, by service and method ({@code kv/txn}, {@code lease/grant},
 * {@code watch}): before a request arrives, or after it was done. What is told of one path happens in that order, to one request
 * each. Watches and renewals of leases are passed on as they come. Thread-safe.
 */
public final class EtcdProxy implements AutoCloseable {
    /** @param status what ends the call */
    private record Answer(byte[] body, Status status) {
        static Answer of(byte[] body) {
            return new Answer(body, Status.OK);
        }
    }

    private interface Request {
        Answer done();
    }

    /** What happens to a request; null is to break off. */
    private interface Fault {
        Answer on(Request request) throws InterruptedException;
    }

    private static final Set<String> STREAMS = Set.of("watch", "lease/keepalive");
    private static final Status BROKEN_OFF = Status.UNAVAILABLE.withDescription("broken off by the proxy");
    private static final MethodDescriptor.Marshaller<byte[]> BYTES = new MethodDescriptor.Marshaller<>() {
        @Override
        public InputStream stream(byte[] value) {
            return new ByteArrayInputStream(value);
        }

        @Override
        public byte[] parse(InputStream stream) {
            try {
                return stream.readAllBytes();
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }
    };

    private final Server server;
    private final ExecutorService threads = Executors.newCachedThreadPool();
    private final Map<URI, ManagedChannel> channels = new ConcurrentHashMap<>();
    private volatile URI etcd;
    private final Map<String, Queue<Fault>> faults = new ConcurrentHashMap<>();
    private final Map<String, AtomicInteger> requests = new ConcurrentHashMap<>();
    private final Set<String> silent = ConcurrentHashMap.newKeySet();
    private final Set<ServerCall<byte[], byte[]>> watches = ConcurrentHashMap.newKeySet();
    private final CountDownLatch held = new CountDownLatch(1);
    private volatile boolean mute;
    private volatile String subject = "";

    private EtcdProxy(URI etcd, String host, int port) {
        this.etcd = etcd;
        try {
            server = NettyServerBuilder.forAddress(Ports.own(host, port))
                    .executor(threads)
                    .permitKeepAliveTime(1, TimeUnit.SECONDS)
                    .permitKeepAliveWithoutCalls(true)
                    .maxInboundMessageSize(Integer.MAX_VALUE)
                    .fallbackHandlerRegistry(new HandlerRegistry() {
                        @Override
                        public ServerMethodDefinition<?, ?> lookupMethod(String method, String authority) {
                            return ServerMethodDefinition.create(
                                    descriptor(method), (call, headers) -> start(call, headers, path(method)));
                        }
                    })
                    .build()
                    .start();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** A proxy before this etcd, which passes everything on. */
    public static EtcdProxy before(EtcdServer etcd) {
        return before(etcd.url());
    }

    /** Returns a proxy for the member at this client URL, which must not use TLS. */
    public static EtcdProxy before(URI member) {
        return new EtcdProxy(member, "127.0.0.1", Ports.next());
    }

    /** The same on etcd's own port at another address of this machine, as where one name has both. */
    public static EtcdProxy beside(EtcdServer etcd, String address) {
        return new EtcdProxy(etcd.url(), address, etcd.url().getPort());
    }

    /** Where it listens; for {@code ETCDCTL_ENDPOINTS}. */
    public URI url() {
        return URI.create("http://127.0.0.1:" + server.getPort());
    }

    /** Limits the faults of unary calls to the requests that contain this text, because concurrent requests arrive in any order. */
    public EtcdProxy onlyFor(String text) {
        subject = text;
        return this;
    }

    /** Passes the next request to a path on, before anything else that is told of it. */
    public EtcdProxy pass(String path) {
        return fault(path, Request::done);
    }

    /** The next request to a path is lost. */
    public EtcdProxy loseRequest(String path) {
        return fault(path, request -> null);
    }

    /** The next request to a path is done, and its answer is lost. */
    public EtcdProxy loseAnswer(String path) {
        return fault(path, request -> {
            request.done();
            return null;
        });
    }

    /** The next request to a path is done, and its answer ends in the middle. */
    public EtcdProxy cutAnswer(String path) {
        return fault(path, request -> {
            Answer whole = request.done();
            return new Answer(Arrays.copyOf(whole.body, whole.body.length / 2), BROKEN_OFF);
        });
    }

    /** The next request to a path is answered with that, which is no message of etcd's. */
    public EtcdProxy garble(String path, String text) {
        return fault(path, request -> Answer.of(text.getBytes(StandardCharsets.UTF_8)));
    }

    /** The next request to a path is done, and its answer has these fields in place of its own. */
    public EtcdProxy change(String path, MessageLite fields) {
        return fault(
                path,
                request -> Answer.of(ByteString.copyFrom(request.done().body)
                        .concat(fields.toByteString())
                        .toByteArray()));
    }

    /** The next request to a path is refused with these words. */
    public EtcdProxy refuse(String path, Status.Code code, String words) {
        return fault(path, request -> new Answer(null, code.toStatus().withDescription(words)));
    }

    /** The next request to a path is done, and before its answer is passed back this happens. */
    public EtcdProxy meanwhile(String path, Runnable what) {
        return fault(path, request -> {
            Answer answer = request.done();
            what.run();
            return answer;
        });
    }

    /** What comes after that which was told of a path is done, and its answers never come. */
    public EtcdProxy holdAllAnswers(String path) {
        silent.add(path);
        return this;
    }

    /** Nothing more is passed back of watches, which look alive. */
    public EtcdProxy muteWatches() {
        mute = true;
        return this;
    }

    /** Ends the watches that there are. */
    public EtcdProxy endWatches() {
        watches.forEach(call -> close(call, BROKEN_OFF));
        return this;
    }

    /** Passes everything on to another etcd from now on; watches that there are remain. */
    public EtcdProxy turnTo(EtcdServer other) {
        etcd = other.url();
        return this;
    }

    /** Passes everything on again that is yet to come. */
    public EtcdProxy heal() {
        mute = false;
        silent.clear();
        faults.clear();
        return this;
    }

    /** How many requests to a path have been passed on and done. */
    public int done(String path) {
        return requests.computeIfAbsent(path, p -> new AtomicInteger()).get();
    }

    @Override
    public void close() {
        held.countDown();
        server.shutdownNow();
        channels.values().forEach(ManagedChannel::shutdownNow);
        threads.shutdownNow();
    }

    private synchronized EtcdProxy fault(String path, Fault fault) {
        faults.computeIfAbsent(path, p -> new ArrayDeque<>()).add(fault);
        return this;
    }

    /** {@code etcdserverpb.Lease/LeaseGrant} is {@code lease/grant}. */
    private static String path(String method) {
        String[] both = method.replaceFirst("^.*\\.", "").split("/");
        // Lease/LeaseGrant, but Auth/Authenticate.
        String name = both[1].replaceFirst("^" + both[0] + "(?![a-z])", "").toLowerCase(Locale.ROOT);
        String service = both[0].toLowerCase(Locale.ROOT);
        return name.isEmpty() ? service : service + "/" + name;
    }

    private static MethodDescriptor<byte[], byte[]> descriptor(String method) {
        return MethodDescriptor.newBuilder(BYTES, BYTES)
                .setFullMethodName(method)
                .setType(
                        STREAMS.contains(path(method))
                                ? MethodDescriptor.MethodType.BIDI_STREAMING
                                : MethodDescriptor.MethodType.UNARY)
                .build();
    }

    private synchronized Fault next(String path) {
        Queue<Fault> told = faults.get(path);
        Fault afterwards = silent.contains(path) ? this::hold : Request::done;
        return told == null || told.isEmpty() ? afterwards : told.remove();
    }

    private Answer hold(Request request) throws InterruptedException {
        request.done();
        held.await();
        return null;
    }

    private ServerCall.Listener<byte[]> start(ServerCall<byte[], byte[]> call, Metadata headers, String path) {
        Metadata passed = new Metadata();
        for (String name : Set.of("token", "hasleader")) {
            Metadata.Key<String> key = Metadata.Key.of(name, Metadata.ASCII_STRING_MARSHALLER);
            if (headers.containsKey(key)) {
                passed.put(key, headers.get(key));
            }
        }
        call.sendHeaders(new Metadata());
        call.request(STREAMS.contains(path) ? 1 : 2);
        return STREAMS.contains(path) ? new Stream(call, passed, path, next(path)) : new Unary(call, passed, path);
    }

    private ClientCall<byte[], byte[]> passOn(ServerCall<byte[], byte[]> call, Metadata headers) {
        ManagedChannel channel = channels.computeIfAbsent(
                etcd,
                url -> NettyChannelBuilder.forAddress(url.getHost(), url.getPort())
                        .usePlaintext()
                        .maxInboundMessageSize(Integer.MAX_VALUE)
                        .build());
        return ClientInterceptors.intercept(channel, MetadataUtils.newAttachHeadersInterceptor(headers))
                .newCall(
                        descriptor(call.getMethodDescriptor().getFullMethodName()),
                        CallOptions.DEFAULT.withWaitForReady());
    }

    private void done(ServerCall<byte[], byte[]> call, Answer answer) {
        if (answer != null && answer.body != null) {
            send(call, answer.body);
        }
        close(call, answer == null ? BROKEN_OFF : answer.status);
    }

    private static void send(ServerCall<byte[], byte[]> call, byte[] body) {
        synchronized (call) {
            if (!call.isCancelled()) {
                call.sendMessage(body);
            }
        }
    }

    private static void close(ServerCall<byte[], byte[]> call, Status status) {
        try {
            call.close(status, new Metadata());
        } catch (IllegalStateException alreadyClosed) {
            // By the other side.
        }
    }

    private final class Unary extends ServerCall.Listener<byte[]> {
        private final ServerCall<byte[], byte[]> call;
        private final Metadata headers;
        private final String path;
        private byte[] body;

        Unary(ServerCall<byte[], byte[]> call, Metadata headers, String path) {
            this.call = call;
            this.headers = headers;
            this.path = path;
        }

        @Override
        public void onMessage(byte[] message) {
            body = message;
        }

        @Override
        public void onHalfClose() {
            Fault fault = new String(body, StandardCharsets.UTF_8).contains(subject) ? next(path) : Request::done;
            try {
                done(call, fault.on(this::passed));
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
            }
        }

        private Answer passed() {
            try {
                return Answer.of(
                        ClientCalls.futureUnaryCall(passOn(call, headers), body).get());
            } catch (ExecutionException e) {
                return new Answer(null, ((StatusRuntimeException) e.getCause()).getStatus());
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                return new Answer(null, BROKEN_OFF);
            } finally {
                requests.computeIfAbsent(path, p -> new AtomicInteger()).incrementAndGet();
            }
        }
    }

    private final class Stream extends ServerCall.Listener<byte[]> {
        private final ServerCall<byte[], byte[]> call;
        private final ClientCall<byte[], byte[]> passed;
        private final boolean isWatch;

        Stream(ServerCall<byte[], byte[]> call, Metadata headers, String path, Fault fault) {
            this.call = call;
            this.passed = passOn(call, headers);
            this.isWatch = path.equals("watch");
            passed.start(new Back(), new Metadata());
            passed.request(1);
            if (isWatch) {
                watches.add(call);
            }
            try {
                Answer nothingYet = Answer.of(new byte[0]);
                Answer answer = fault.on(() -> {
                    requests.computeIfAbsent(path, p -> new AtomicInteger()).incrementAndGet();
                    return nothingYet;
                });
                if (answer != nothingYet) {
                    done(call, answer);
                }
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
            }
        }

        @Override
        public void onMessage(byte[] message) {
            passed.sendMessage(message);
            call.request(1);
        }

        @Override
        public void onHalfClose() {
            passed.halfClose();
        }

        @Override
        public void onCancel() {
            passed.cancel("cancelled", null);
            watches.remove(call);
        }

        private final class Back extends ClientCall.Listener<byte[]> {
            @Override
            public void onMessage(byte[] message) {
                passed.request(1);
                if (!(isWatch && mute) && !call.isCancelled()) {
                    call.sendMessage(message);
                }
            }

            @Override
            public void onClose(Status status, Metadata trailers) {
                watches.remove(call);
                close(call, status);
            }
        }
    }
}
