package io.github.rollcall.etcd;

import io.etcd.jetcd.api.AuthGrpc;
import io.etcd.jetcd.api.AuthenticateRequest;
import io.github.rollcall.tool.ExitCode;
import io.github.rollcall.tool.Log;
import io.github.rollcall.tool.RollcallException;
import io.github.rollcall.tool.internal.KeyExchange;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.ClientInterceptor;
import io.grpc.ForwardingClientCall.SimpleForwardingClientCall;
import io.grpc.ForwardingClientCallListener.SimpleForwardingClientCallListener;
import io.grpc.Grpc;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.grpc.netty.NettyChannelBuilder;
import io.grpc.stub.ClientCalls;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.nio.NioIoHandler;
import io.netty.channel.socket.nio.NioSocketChannel;
import io.netty.handler.ssl.DelegatingSslContext;
import io.netty.handler.ssl.SslContext;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.PasswordAuthentication;
import java.net.URI;
import java.net.UnknownHostException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLParameters;

/**
 * Sends jetcd's calls to an endpoint that serves: always to the same one, until it is a learner, or has no leader or no connection;
 * then to the next. Thread-safe.
 *
 * <p>After a connection has failed the next call makes a new one: gRPC would pause for up to two minutes between its attempts, the
 * certificates may be others by then, and behind one name there may be several members, of which it goes to the next.
 *
 * <p>jetcd's own choice of an endpoint goes by connections alone, and its connections share one event loop that ends a second
 * after the last call: the JVM waits 0.3 s at its end for such a thread. This is therefore put before jetcd's channel, which
 * is never used.
 */
final class EtcdEndpoints implements ClientInterceptor, AutoCloseable {
    private static final Metadata.Key<String> TOKEN = Metadata.Key.of("token", Metadata.ASCII_STRING_MARSHALLER);
    /** A member without a leader is to say so, and not to be silent. */
    private static final Metadata.Key<String> HAS_LEADER =
            Metadata.Key.of("hasleader", Metadata.ASCII_STRING_MARSHALLER);

    /**
     * etcd takes 0.1 s of a processor for each password, one login after another, and goes on with those that were given up: with an
     * ordinary call's deadline, clients that log in at the same time would keep each other out forever.
     */
    private static final Duration LOGIN_TIMEOUT = Duration.ofSeconds(30);

    private final List<URI> urls;
    private final PemFiles tls;
    private final PasswordAuthentication login;
    private final Executor threads;
    private final Duration timeout;
    private final boolean requireLeader;
    private final Consumer<NettyChannelBuilder> tuning;
    private final EventLoopGroup eventLoop;
    private final Map<URI, ManagedChannel> connections = new ConcurrentHashMap<>();
    /** How many addresses each one's name had when it was last looked up. */
    private final Map<URI, Integer> addresses = new ConcurrentHashMap<>();
    /** How often a call had to leave an endpoint, which says where the next one goes. */
    private final AtomicInteger turns = new AtomicInteger();
    /** Which endpoints do not serve: each is logged once, and when it serves again. */
    private final Set<URI> leftOut = ConcurrentHashMap.newKeySet();

    private volatile String token;
    /** Why etcd has not let this user in, and when: each question costs it a tenth of a second of a processor. */
    private RollcallException refusal;

    private long refusedAt;
    private volatile boolean closed;

    /**
     * @param login or null for none: etcd may know the client by its certificate's common name
     * @param requireLeader whether a member without a leader is to refuse calls
     * @param tuning changes the settings of each new connection
     */
    EtcdEndpoints(
            List<URI> urls,
            PemFiles tls,
            PasswordAuthentication login,
            Executor threads,
            Duration timeout,
            boolean requireLeader,
            Consumer<NettyChannelBuilder> tuning) {
        this.urls = urls;
        this.tls = tls;
        this.login = login;
        this.eventLoop = new MultiThreadIoEventLoopGroup(1, threads, NioIoHandler.newFactory());
        this.threads = threads;
        this.timeout = timeout;
        this.requireLeader = requireLeader;
        this.tuning = tuning;
    }

    /** Asks what jetcd's client has no method for. */
    <Q, A> Future<A> ask(MethodDescriptor<Q, A> method, Q question, Duration atMost) {
        CallOptions timed = CallOptions.DEFAULT.withDeadlineAfter(atMost.toMillis(), TimeUnit.MILLISECONDS);
        return ClientCalls.futureUnaryCall(interceptCall(method, timed, null), question);
    }

    /** Waits for an answer: the call has a deadline of its own, but not every end of one is told. */
    static <A> A await(Future<A> answer, Duration atMost) throws ExecutionException, TimeoutException {
        try {
            return answer.get(atMost.toMillis() + 500, TimeUnit.MILLISECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new RollcallException(ExitCode.TEMPORARY, "the request to etcd was interrupted", e);
        }
    }

    /** To how many places a call can go. */
    int addresses() {
        return urls.stream().mapToInt(url -> addresses.getOrDefault(url, 1)).sum();
    }

    String names() {
        return urls.stream().map(URI::toString).collect(Collectors.joining(","));
    }

    @Override
    public void close() {
        closed = true;
        connections.values().forEach(ManagedChannel::shutdownNow);
        // Without the usual pause, for there is nothing more to come.
        eventLoop.shutdownGracefully(0, 0, TimeUnit.SECONDS).awaitUninterruptibly(100);
    }

    // --- the token of a user with a password

    /** What calls are sent with, or null. */
    String token() {
        return token;
    }

    /**
     * Gets another token, unless that was done since, if a call was refused because of the one that was sent, or none: what answers
     * that is no learner, has a leader, and is not silent. A token lives for five minutes without use, and some die with the server
     * that gave them. jetcd's own renewal covers some of its calls, and not those of members.
     *
     * @return whether the call is to be repeated @throws RollcallException when etcd does not let this user in
     */
    synchronized boolean logIn(String words, String sent) {
        boolean isRefused = words.contains("invalid auth token")
                || words.contains("revision of auth store is old")
                || sent == null && (words.contains("user name is empty") || words.contains("permission denied"));
        if (login == null || !isRefused) {
            return false;
        }
        if (refusal != null && System.nanoTime() - refusedAt < LOGIN_TIMEOUT.toNanos()) {
            throw refusal;
        }
        if (token == null || token.equals(sent)) {
            // etcd refuses a login that comes with a token that it does not know.
            token = null;
            AuthenticateRequest request = AuthenticateRequest.newBuilder()
                    .setName(login.getUserName())
                    .setPassword(String.valueOf(login.getPassword()))
                    .build();
            // A member without a quorum lets no user in: to wait long for that is of no use.
            Duration atMost = requireLeader ? LOGIN_TIMEOUT : timeout;
            try {
                token = await(ask(AuthGrpc.getAuthenticateMethod(), request, atMost), atMost)
                        .getToken();
                refusal = null;
            } catch (ExecutionException | TimeoutException e) {
                RollcallException failure = EtcdErrors.of(e, names(), atMost);
                refusal = failure.isTransient() ? null : failure;
                refusedAt = System.nanoTime();
                throw failure;
            }
        }
        return true;
    }

    // --- calls

    @Override
    public <Q, A> ClientCall<Q, A> interceptCall(MethodDescriptor<Q, A> method, CallOptions options, Channel unused) {
        int turn = turns.get();
        ManagedChannel connection = connection(turn);
        // Only a watch goes on: a renewal of a lease, which is a stream as well, has one answer.
        boolean isQuestion = !method.getBareMethodName().equals("Watch") && options.getDeadline() == null;
        CallOptions timed = isQuestion ? options.withDeadlineAfter(timeout.toMillis(), TimeUnit.MILLISECONDS) : options;
        return new SimpleForwardingClientCall<>(connection.newCall(method, timed)) {
            @Override
            public void start(Listener<A> listener, Metadata headers) {
                String given = token;
                if (given != null) {
                    headers.put(TOKEN, given);
                }
                if (requireLeader) {
                    headers.put(HAS_LEADER, "true");
                }
                Listener<A> outcome = new SimpleForwardingClientCallListener<>(listener) {
                    @Override
                    public void onClose(Status status, Metadata trailers) {
                        if (status.isOk() && leftOut.remove(url(turn))) {
                            Log.of("etcd").info("endpoint " + url(turn) + " recovered");
                        }
                        // Without a connection it has not left this process.
                        boolean sent = getAttributes().get(Grpc.TRANSPORT_ATTR_REMOTE_ADDR) != null;
                        super.onClose(status.isOk() ? status : failed(turn, connection, sent, status), trailers);
                    }
                };
                super.start(outcome, headers);
            }
        };
    }

    /** Has the next call go elsewhere, if that may help. @param sent whether the request left this process @return with a {@link CallFailure} */
    private Status failed(int turn, ManagedChannel connection, boolean sent, Status status) {
        URI url = url(turn);
        String words = sent ? EtcdErrors.words(status) : EtcdErrors.wordsOfUnsent(status);
        boolean isUnable = EtcdErrors.isUnable(words);
        Status.Code code = status.getCode();
        boolean isLate = code == Status.Code.DEADLINE_EXCEEDED || EtcdErrors.isLate(status);
        if (isUnable || isLate || code == Status.Code.UNAVAILABLE) {
            // First, or another call would connect to the same address again.
            turns.compareAndSet(turn, turn + 1);
            // A slow one, as where TLS takes long to begin, is kept, unless the next call has another address to try.
            boolean isLeft =
                    code == Status.Code.UNAVAILABLE && !EtcdErrors.isEtcds(words) || addresses.getOrDefault(url, 1) > 1;
            if (isLeft && connections.remove(url, connection)) {
                // What goes on may end.
                connection.shutdown();
            }
            if (urls.size() > 1 && !closed && (isUnable || !sent) && leftOut.add(url)) {
                Log.of("etcd").warn("endpoint " + url + " is temporarily skipped: " + words);
            }
        }
        CallFailure failure = new CallFailure(url, sent && !isUnable, words, status.getCause());
        return status.withDescription(words).withCause(failure);
    }

    // --- connections

    private URI url(int turn) {
        return urls.get(turn % urls.size());
    }

    private ManagedChannel connection(int turn) {
        ManagedChannel connection = connections.computeIfAbsent(url(turn), url -> connect(url, turn));
        if (closed) {
            connection.shutdownNow();
        }
        return connection;
    }

    private ManagedChannel connect(URI url, int turn) {
        // Where there is another endpoint to go to, a dead one is not waited for as long as an answer.
        Duration connectTimeout = urls.size() == 1 ? timeout : timeout.dividedBy(2);
        NettyChannelBuilder builder = NettyChannelBuilder.forAddress(address(url, turn / urls.size()))
                .channelType(NioSocketChannel.class, InetSocketAddress.class)
                .eventLoopGroup(eventLoop)
                .executor(threads)
                .offloadExecutor(threads)
                .overrideAuthority(url.getAuthority())
                .withOption(ChannelOption.CONNECT_TIMEOUT_MILLIS, (int) connectTimeout.toMillis())
                // etcd refuses pings that come more often than every five seconds, or while there is no call.
                .keepAliveTime(10, TimeUnit.SECONDS)
                .keepAliveTimeout(5, TimeUnit.SECONDS)
                // More would not fit into the memory that there is, as bytes and as objects.
                .maxInboundMessageSize((int) Math.min(Runtime.getRuntime().maxMemory() / 4, Integer.MAX_VALUE))
                .disableRetry();
        tuning.accept(builder);
        boolean secure = url.getScheme().equals("https");
        return (secure ? builder.sslContext(withFastKeyExchange(tls.grpcContext())) : builder.usePlaintext()).build();
    }

    private static SslContext withFastKeyExchange(SslContext context) {
        return new DelegatingSslContext(context) {
            @Override
            protected void initEngine(SSLEngine engine) {
                SSLParameters parameters = engine.getSSLParameters();
                if (KeyExchange.reorder(parameters)) {
                    engine.setSSLParameters(parameters);
                }
            }
        };
    }

    /** Looked up by each new connection: names of clusters move. */
    private InetSocketAddress address(URI url, int round) {
        String host = url.getHost().replaceAll("[\\[\\]]", "");
        try {
            InetAddress[] found = InetAddress.getAllByName(host);
            addresses.put(url, found.length);
            return new InetSocketAddress(found[round % found.length], url.getPort());
        } catch (UnknownHostException e) {
            // The call fails by that.
            return InetSocketAddress.createUnresolved(host, url.getPort());
        }
    }

    /** Goes along as the cause of a failed call's status: where it failed, in which words, and whether it may have been done. */
    static final class CallFailure extends Exception {
        private static final long serialVersionUID = 1;
        final URI endpoint;
        final boolean mayBeDone;

        CallFailure(URI endpoint, boolean mayBeDone, String words, Throwable cause) {
            super(words, cause);
            this.endpoint = endpoint;
            this.mayBeDone = mayBeDone;
        }
    }
}
