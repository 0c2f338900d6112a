package io.github.rollcall.harness;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import javax.net.ServerSocketFactory;

/**
 * Gives every listener of the tests its address, so that no test can reach the server of another test. A listener must not bind port
 * 0, because the kernel can choose the port of a closed server that a client still calls. {@code ListenersTest} enforces this.
 */
public final class Ports {
    /** These ports are below those of outgoing connections, which could take a port before its server starts or restarts. */
    private static final PortRange RANGE =
            new PortRange(10_000, 32_760, Servers.cache().resolve("next-port"));

    private Ports() {}

    /**
     * Returns a port that is free on every address, and that no other caller gets.
     *
     * @throws IllegalStateException if all ports are used up
     */
    public static int next() {
        return RANGE.next();
    }

    /** Returns a new port on the loopback address. */
    public static InetSocketAddress loopback() {
        return new InetSocketAddress(InetAddress.getLoopbackAddress(), next());
    }

    /** Returns a new port on the loopback address, as the value of an option such as {@code --http}. */
    public static String hostAndPort() {
        return "127.0.0.1:" + next();
    }

    /** Returns the address for a listener on a port that the test already has, for example to restart or replace its own server. */
    public static InetSocketAddress own(String host, int port) {
        if (!RANGE.hasGiven(port)) {
            throw new IllegalArgumentException("port " + port + " does not come from Ports.next()");
        }
        awaitRelease(host, port);
        return new InetSocketAddress(host, port);
    }

    /**
     * Waits up to 5 seconds until nothing listens on an address. A closed listener stays open while another test starts a process,
     * because that process inherits the socket for a moment. If the address remains in use, the caller's server reports it.
     */
    static void awaitRelease(String host, int port) {
        long deadline = System.nanoTime() + TimeUnit.SECONDS.toNanos(5);
        while (isInUse(host, port) && System.nanoTime() - deadline < 0) {
            LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(10));
        }
    }

    /** The probe does not listen, so it blocks no server even if a process inherits it. */
    private static boolean isInUse(String host, int port) {
        try (Socket probe = new Socket()) {
            probe.setReuseAddress(true);
            probe.bind(new InetSocketAddress(host, port));
            return false;
        } catch (IOException e) {
            return true;
        }
    }

    /** Listens on a new port of the loopback address. */
    public static ServerSocket listen(int backlog) {
        return listen(ServerSocketFactory.getDefault(), backlog);
    }

    /** Listens on a new port of the loopback address, with a socket from the factory. */
    public static ServerSocket listen(ServerSocketFactory factory, int backlog) {
        try {
            return factory.createServerSocket(next(), backlog, InetAddress.getLoopbackAddress());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
