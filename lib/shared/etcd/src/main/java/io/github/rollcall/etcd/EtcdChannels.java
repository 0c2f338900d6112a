package io.github.rollcall.etcd;

import io.github.rollcall.etcd.EtcdEndpoints.Choice;
import io.github.rollcall.tool.DaemonThreads;
import io.github.rollcall.tool.internal.KeyExchange;
import io.grpc.ManagedChannel;
import io.grpc.netty.NettyChannelBuilder;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.nio.NioIoHandler;
import io.netty.channel.socket.nio.NioSocketChannel;
import io.netty.handler.ssl.DelegatingSslContext;
import io.netty.handler.ssl.SslContext;
import java.net.InetSocketAddress;
import java.net.URI;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLParameters;
import org.jspecify.annotations.NullMarked;

/**
 * Owns the connections to etcd, at most one for each endpoint. Thread-safe.
 *
 * <p>A failed connection is replaced instead of being reopened by gRPC. gRPC would wait up to two minutes between its attempts, and
 * would use the same address and the same certificates again.
 */
@NullMarked
final class EtcdChannels implements AutoCloseable {
    /**
     * The settings of each new connection.
     *
     * @param timeout the deadline of an ordinary call
     * @param openingLimit the time after which a connection that has not opened is dropped, unless the timeout is longer
     * @param tuning changes further settings
     */
    record Settings(
            PemFiles tls,
            Executor threads,
            Duration timeout,
            Duration openingLimit,
            Consumer<NettyChannelBuilder> tuning) {
        Settings(PemFiles tls, Executor threads, Duration timeout, Consumer<NettyChannelBuilder> tuning) {
            this(tls, threads, timeout, OPENING_LIMIT, tuning);
        }
    }

    private static final Duration OPENING_LIMIT = Duration.ofSeconds(20);

    private final EtcdEndpoints endpoints;
    private final Settings settings;
    private final EventLoopGroup eventLoop;
    private final Map<URI, EtcdChannel> channels = new ConcurrentHashMap<>();
    private volatile boolean closed;

    EtcdChannels(EtcdEndpoints endpoints, Settings settings) {
        this.endpoints = endpoints;
        this.settings = settings;
        // The event loop never returns its thread, so it must not get the reserve of the callbacks.
        this.eventLoop = new MultiThreadIoEventLoopGroup(1, new DaemonThreads("etcd"), NioIoHandler.newFactory());
    }

    /** Returns the connection to an endpoint, and creates it if there is no usable one. */
    EtcdChannel of(Choice choice) {
        EtcdChannel channel = channels.compute(
                choice.url(), (url, known) -> known == null || known.hasTimedOut() ? open(choice) : known);
        if (closed) {
            channel.shutdownNow();
        }
        return channel;
    }

    /** Makes the next call to an endpoint use a new connection. Calls in progress can finish on the old one. */
    void retire(URI url, EtcdChannel channel) {
        if (channels.remove(url, channel)) {
            channel.shutdown();
        }
    }

    boolean isClosed() {
        return closed;
    }

    @Override
    public void close() {
        closed = true;
        channels.values().forEach(EtcdChannel::shutdownNow);
        // The usual quiet period is not needed, because no further task arrives.
        eventLoop.shutdownGracefully(0, 0, TimeUnit.SECONDS).awaitUninterruptibly(100);
    }

    private EtcdChannel open(Choice choice) {
        Duration limit = Collections.max(List.of(settings.openingLimit(), settings.timeout()));
        return new EtcdChannel(build(choice), eventLoop, limit);
    }

    private ManagedChannel build(Choice choice) {
        URI url = choice.url();
        // With several endpoints, a dead host leaves half of a call's time for the next endpoint.
        Duration connectTimeout = settings.timeout().dividedBy(endpoints.hasSeveral() ? 2 : 1);
        NettyChannelBuilder builder = NettyChannelBuilder.forAddress(endpoints.resolve(choice))
                .channelType(NioSocketChannel.class, InetSocketAddress.class)
                .eventLoopGroup(eventLoop)
                .executor(settings.threads())
                .offloadExecutor(settings.threads())
                .overrideAuthority(url.getAuthority())
                .withOption(ChannelOption.CONNECT_TIMEOUT_MILLIS, (int) connectTimeout.toMillis())
                // etcd refuses pings that come more often than every five seconds, or while there is no call.
                .keepAliveTime(10, TimeUnit.SECONDS)
                .keepAliveTimeout(5, TimeUnit.SECONDS)
                // A larger response would not fit into the heap both as bytes and as objects.
                .maxInboundMessageSize((int) Math.min(Runtime.getRuntime().maxMemory() / 4, Integer.MAX_VALUE))
                .disableRetry();
        settings.tuning().accept(builder);
        return url.getScheme().equals("https")
                ? builder.sslContext(withFastKeyExchange(settings.tls().grpcContext()))
                        .build()
                : builder.usePlaintext().build();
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
}
