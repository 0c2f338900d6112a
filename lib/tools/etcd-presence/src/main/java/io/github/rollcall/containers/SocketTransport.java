package io.github.rollcall.containers;

import com.github.dockerjava.transport.DockerHttpClient;
import com.github.dockerjava.transport.SSLConfig;
import com.github.dockerjava.transport.UnixSocket;
import java.io.Closeable;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.URI;
import java.security.GeneralSecurityException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.SSLSocket;
import org.apache.hc.core5.http.ClassicHttpResponse;
import org.apache.hc.core5.http.Header;
import org.apache.hc.core5.http.HttpException;
import org.apache.hc.core5.http.config.Http1Config;
import org.apache.hc.core5.http.impl.io.DefaultBHttpClientConnection;
import org.apache.hc.core5.http.message.BasicClassicHttpRequest;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Sends requests without a body to Docker using only HttpCore. Each request has its own connection. Thread-safe.
 *
 * <p>This transport is for a Java runtime without the module {@code jdk.net}, which HttpClient needs. The installers of 0.7.0 and
 * earlier create such a runtime, also when they bundle a later version of etcd-presence.
 */
@NullMarked
final class SocketTransport implements DockerHttpClient {
    private final URI docker;
    private final @Nullable SSLConfig tls;
    private final Duration connectTimeout;
    private final Duration responseTimeout;
    private final List<Socket> sockets = new ArrayList<>();
    private boolean closed;

    SocketTransport(DockerEndpoint endpoint, Duration connectTimeout, Duration responseTimeout) {
        this.docker = endpoint.uri();
        this.tls = endpoint.tls();
        this.connectTimeout = connectTimeout;
        this.responseTimeout = responseTimeout;
    }

    @Override
    public Response execute(Request request) {
        try {
            if (docker.getScheme().equals("unix")) {
                Socket socket = register(UnixSocket.get(docker.getPath()));
                return read(send(socket, "localhost", "", request), socket);
            }
            Socket socket = register(new Socket());
            socket.connect(new InetSocketAddress(docker.getHost(), docker.getPort()), millis(connectTimeout));
            socket.setSoTimeout(millis(responseTimeout));
            String prefix = docker.getRawPath().replaceFirst("/$", "");
            return read(
                    send(tls == null ? socket : secure(socket, tls), docker.getAuthority(), prefix, request), socket);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        } catch (HttpException | GeneralSecurityException e) {
            throw new IllegalStateException(e);
        }
    }

    /** Closes all connections, which also ends the requests that wait for a response. */
    @Override
    public synchronized void close() throws IOException {
        closed = true;
        for (Socket socket : sockets) {
            socket.close();
        }
    }

    private synchronized Socket register(Socket socket) throws IOException {
        if (closed) {
            socket.close();
            throw new IOException("the client is closed");
        }
        sockets.add(socket);
        return socket;
    }

    private static int millis(Duration timeout) {
        return (int) Math.min(timeout.toMillis(), Integer.MAX_VALUE);
    }

    private Socket secure(Socket socket, SSLConfig config) throws IOException, GeneralSecurityException {
        SSLSocket secured = (SSLSocket) config.getSSLContext()
                .getSocketFactory()
                .createSocket(socket, docker.getHost(), docker.getPort(), true);
        SSLParameters parameters = secured.getSSLParameters();
        parameters.setEndpointIdentificationAlgorithm("HTTPS");
        secured.setSSLParameters(parameters);
        secured.startHandshake();
        return secured;
    }

    private static ClassicHttpResponse send(Socket socket, String host, String pathPrefix, Request request)
            throws IOException, HttpException {
        BasicClassicHttpRequest message = new BasicClassicHttpRequest(request.method(), pathPrefix + request.path());
        message.addHeader("Host", host);
        request.headers().forEach(message::addHeader);
        DefaultBHttpClientConnection connection = new DefaultBHttpClientConnection(Http1Config.DEFAULT);
        connection.bind(socket);
        connection.sendRequestHeader(message);
        connection.flush();
        ClassicHttpResponse response = connection.receiveResponseHeader();
        connection.receiveResponseEntity(response);
        return response;
    }

    private static Response read(ClassicHttpResponse response, Closeable connection) throws IOException {
        InputStream body = response.getEntity() == null
                ? InputStream.nullInputStream()
                : response.getEntity().getContent();
        return new Response() {
            @Override
            public int getStatusCode() {
                return response.getCode();
            }

            @Override
            public Map<String, List<String>> getHeaders() {
                Map<String, List<String>> headers = new TreeMap<>(String.CASE_INSENSITIVE_ORDER);
                for (Header header : response.getHeaders()) {
                    headers.computeIfAbsent(header.getName(), name -> new ArrayList<>())
                            .add(header.getValue());
                }
                return headers;
            }

            @Override
            public InputStream getBody() {
                return body;
            }

            @Override
            public void close() {
                try {
                    connection.close();
                } catch (IOException e) {
                    throw new UncheckedIOException(e);
                }
            }
        };
    }
}
