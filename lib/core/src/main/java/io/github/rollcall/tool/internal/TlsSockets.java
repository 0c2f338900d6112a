package io.github.rollcall.tool.internal;

import io.github.rollcall.tool.Log;
import java.io.IOException;
import java.net.HttpURLConnection;
import java.net.InetAddress;
import java.net.Socket;
import java.net.SocketException;
import java.util.Collections;
import java.util.Set;
import java.util.WeakHashMap;
import javax.net.ssl.HttpsURLConnection;
import javax.net.ssl.SNIHostName;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.SSLSocket;
import javax.net.ssl.SSLSocketFactory;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * The socket factory that all HTTPS requests share. It creates the sockets of the JVM's default factory, so the JVM's trust store,
 * protocol versions and host name checks apply. It sets the order of {@link KeyExchange}, and lets a blocked socket be closed.
 * Thread-safe.
 */
@NullMarked
public final class TlsSockets extends SSLSocketFactory {
    /** The sockets that may still be open. The JDK does not reveal which of them a connection uses. */
    private static final Set<Socket> SOCKETS = Collections.newSetFromMap(new WeakHashMap<>());

    private static @Nullable TlsSockets shared;

    private final SSLSocketFactory standard;

    private TlsSockets(SSLSocketFactory standard) {
        this.standard = standard;
    }

    /** Makes a connection use the shared factory. A connection without TLS is left as it is. */
    public static void useFor(HttpURLConnection connection) {
        if (connection instanceof HttpsURLConnection https) {
            https.setSSLSocketFactory(shared());
        }
    }

    /** Reads the trust store and the tables that the first handshake needs, in the order in which it needs them. */
    public static void prepare() {
        shared();
        // This loads the Unicode tables for host names.
        var _ = new SNIHostName("localhost");
        try {
            // The JDK reads its trust store a second time when it verifies the first host name.
            Class.forName("sun.security.util.AnchorCertificates");
        } catch (ClassNotFoundException e) {
            Log.of("tls").trace(e);
        }
    }

    /**
     * Limits how long closing any of the existing sockets waits for its peer. Call this before aborting a request from another thread.
     * Otherwise {@link SSLSocket#close} waits for a blocked write without a limit.
     *
     * <p>Sockets do not have this option from the start, because Linux then makes every close wait for the peer's acknowledgement.
     * The value 0 would discard the unsent data of other requests.
     */
    public static void limitClosingTime() {
        synchronized (SOCKETS) {
            for (Socket socket : SOCKETS) {
                try {
                    socket.setSoLinger(true, 1);
                } catch (SocketException e) {
                    // The socket is already closed.
                }
            }
        }
    }

    /**
     * The JDK reuses a connection only for the same factory object. Without this lock, two threads can each create a default
     * factory. A script may also replace the default factory.
     */
    private static synchronized TlsSockets shared() {
        SSLSocketFactory standard = HttpsURLConnection.getDefaultSSLSocketFactory();
        if (shared == null || !shared.standard.equals(standard)) {
            shared = new TlsSockets(standard);
        }
        return shared;
    }

    private static Socket configured(Socket socket) {
        if (socket instanceof SSLSocket tls) {
            SSLParameters parameters = tls.getSSLParameters();
            if (KeyExchange.reorder(parameters)) {
                tls.setSSLParameters(parameters);
            }
        }
        synchronized (SOCKETS) {
            SOCKETS.add(socket);
        }
        return socket;
    }

    @Override
    public Socket createSocket() throws IOException {
        return configured(standard.createSocket());
    }

    @Override
    public Socket createSocket(Socket tunnel, String host, int port, boolean autoClose) throws IOException {
        return configured(standard.createSocket(tunnel, host, port, autoClose));
    }

    @Override
    public Socket createSocket(String host, int port) throws IOException {
        return configured(standard.createSocket(host, port));
    }

    @Override
    public Socket createSocket(String host, int port, InetAddress local, int localPort) throws IOException {
        return configured(standard.createSocket(host, port, local, localPort));
    }

    @Override
    public Socket createSocket(InetAddress host, int port) throws IOException {
        return configured(standard.createSocket(host, port));
    }

    @Override
    public Socket createSocket(InetAddress host, int port, InetAddress local, int localPort) throws IOException {
        return configured(standard.createSocket(host, port, local, localPort));
    }

    @Override
    public String[] getDefaultCipherSuites() {
        return standard.getDefaultCipherSuites();
    }

    @Override
    public String[] getSupportedCipherSuites() {
        return standard.getSupportedCipherSuites();
    }
}
