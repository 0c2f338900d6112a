package io.github.rollcall.install.boot;

import io.github.rollcall.harness.Ports;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.StandardProtocolFamily;
import java.net.URI;
import java.nio.ByteBuffer;
import java.nio.channels.Channel;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * A bridge for guests, in a network namespace that has no route out. A guest reaches only the other guests, and the servers on
 * this machine's loopback address that a test has exposed.
 */
final class Vpc implements AutoCloseable {
    /** The guests' subnet, which is reserved for documentation. */
    static final String SUBNET = "192.0.2.0/24";

    /** The address at which guests reach the exposed servers. */
    static final String SERVICES = "192.0.2.1";

    private interface Connector {
        SocketChannel connect() throws IOException;
    }

    private final NetworkNamespace namespace = new NetworkNamespace();
    private final ExecutorService threads = Executors.newCachedThreadPool();
    private final Set<Channel> listeners = ConcurrentHashMap.newKeySet();
    private final AtomicInteger links = new AtomicInteger();

    /** Creates the bridge. */
    Vpc() throws IOException {
        namespace.sh("ip link set lo up; ip link add vpc type bridge; ip link set vpc up; ip address add " + SERVICES
                + "/24 dev vpc");
    }

    /** Makes a server on the loopback address reachable for guests, and returns the URL that they use. */
    URI expose(URI server) throws IOException {
        return expose(server, 0);
    }

    /** Like {@link #expose(URI)}, but on a given port. */
    URI expose(URI server, int port) throws IOException {
        ServerSocketChannel listener = namespace.inside(() -> ServerSocketChannel.open(StandardProtocolFamily.INET));
        listener.bind(new InetSocketAddress(SERVICES, port));
        relay(listener, () -> SocketChannel.open(new InetSocketAddress(server.getHost(), server.getPort())));
        return URI.create("http://" + SERVICES + ":" + listener.socket().getLocalPort());
    }

    /** Returns a port on the loopback address that leads to a guest's port. */
    int forward(Guest guest, int port) throws IOException {
        ServerSocketChannel listener = ServerSocketChannel.open(StandardProtocolFamily.INET);
        listener.bind(Ports.loopback());
        relay(listener, () -> {
            SocketChannel channel = namespace.inside(() -> SocketChannel.open(StandardProtocolFamily.INET));
            channel.connect(new InetSocketAddress(guest.address(), port));
            return channel;
        });
        return listener.socket().getLocalPort();
    }

    /** Gives a guest's namespace the interface eth0, which is connected to the bridge. */
    void attach(NetworkNamespace guest) {
        String link = "guest" + links.incrementAndGet();
        namespace.sh("ip link add " + link + " type veth peer name eth0 netns " + guest.id() + "; ip link set " + link
                + " master vpc up");
    }

    private void relay(ServerSocketChannel listener, Connector target) {
        listeners.add(listener);
        Future<?> _ = threads.submit(() -> {
            while (true) {
                SocketChannel client = listener.accept();
                threads.execute(() -> serve(client, target));
            }
        });
    }

    private void serve(SocketChannel client, Connector target) {
        try (client;
                SocketChannel server = target.connect()) {
            Future<?> _ = threads.submit(() -> {
                copy(client, server);
                return server.shutdownOutput();
            });
            copy(server, client);
        } catch (IOException e) {
            // The client sees a closed connection, as it would without the relay.
        }
    }

    private static void copy(SocketChannel from, SocketChannel to) throws IOException {
        ByteBuffer buffer = ByteBuffer.allocate(64 * 1024);
        while (from.read(buffer.clear()) >= 0) {
            buffer.flip();
            while (buffer.hasRemaining()) {
                to.write(buffer);
            }
        }
    }

    @Override
    public void close() throws IOException {
        for (Channel listener : listeners) {
            listener.close();
        }
        threads.shutdownNow();
        namespace.close();
    }
}
