package io.github.rollcall.tool.internal;

import io.github.rollcall.tool.DaemonThreads;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.HttpURLConnection;
import java.net.MalformedURLException;
import java.net.Proxy;
import java.net.SocketTimeoutException;
import java.net.URI;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import javax.net.ssl.HttpsURLConnection;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * One HTTP request with a timeout and a size limit. It uses no proxy unless {@link #via} sets a rule. It never follows a redirect,
 * because that could send a secret to another host. Not thread-safe.
 *
 * <p>It is built on {@link HttpURLConnection}, because {@code java.net.http} starts slowly and rejects a host name with an
 * underscore.
 */
@NullMarked
public final class HttpCall {
    private static final int DEFAULT_SIZE_LIMIT = 64 * 1024;

    /** The whole body may take this many read timeouts. This stops a server that sends one byte at a time. */
    private static final int READ_TIMEOUTS_PER_BODY = 5;

    private final String method;
    private final URI url;
    private final Duration connectTimeout;
    private final Map<String, String> headers = new LinkedHashMap<>();
    private Duration readTimeout;
    private int sizeLimit = DEFAULT_SIZE_LIMIT;
    private byte @Nullable [] body;
    private @Nullable ProxyRule proxies;
    private @Nullable Consumer<HttpsURLConnection> tls;

    private HttpCall(String method, URI url, Duration timeout) {
        this.method = method;
        this.url = url;
        this.connectTimeout = timeout;
        this.readTimeout = timeout;
    }

    /** Prepares a GET request. The timeout applies to connecting and to each read. */
    public static HttpCall get(URI url, Duration timeout) {
        return new HttpCall("GET", url, timeout);
    }

    /** Prepares a PUT request without a body. The timeout applies to connecting and to each read. */
    public static HttpCall put(URI url, Duration timeout) {
        return new HttpCall("PUT", url, timeout);
    }

    /** Prepares a POST request. The timeout applies to connecting and to each read. */
    public static HttpCall post(URI url, Duration timeout, byte[] body) {
        HttpCall call = new HttpCall("POST", url, timeout);
        call.body = body;
        return call;
    }

    /** Sets a request header. */
    public HttpCall header(String name, String value) {
        headers.put(name, value);
        return this;
    }

    /** Sets another timeout for each read. */
    public HttpCall readTimeout(Duration timeout) {
        readTimeout = timeout;
        return this;
    }

    /** Sets the size limit of the response's body in bytes. The default is 64 KiB. */
    public HttpCall sizeLimit(int bytes) {
        sizeLimit = bytes;
        return this;
    }

    /** Lets a rule choose the proxy. */
    public HttpCall via(ProxyRule rule) {
        proxies = rule;
        return this;
    }

    /** Sets the TLS configuration, which is called only for an https URL. */
    public HttpCall tls(Consumer<HttpsURLConnection> configuration) {
        tls = configuration;
        return this;
    }

    /**
     * Sends the request and reads the response. The body of an unsuccessful response is empty if it cannot be read in full.
     *
     * @throws SocketTimeoutException if the server is too slow
     * @throws ResponseTooLargeException if a successful response exceeds the size limit
     * @throws IOException if there is no complete HTTP response
     */
    public HttpReply send() throws IOException {
        HttpURLConnection http = open();
        try {
            int status = exchange(http);
            byte[] content = status / 100 == 2 ? read(http, http.getInputStream()) : readIfPossible(http, status);
            return new HttpReply(status, http.getHeaderFields(), content);
        } catch (OutOfMemoryError e) {
            // The JDK starts a thread for a connection that the server keeps open.
            throw new IOException(ThreadLimit.failure(e).getMessage());
        } finally {
            http.disconnect();
        }
    }

    /**
     * Sends a request whose result is its status code. The body of the response is empty if it cannot be read in full in time.
     *
     * @param bodyTimeout how long to wait for the body after the status code has arrived
     * @throws IOException if there is no HTTP response
     */
    public HttpReply sendForStatus(Duration bodyTimeout) throws IOException {
        HttpURLConnection http = open();
        int status;
        try {
            status = exchangeDespiteThreadLimit(http);
        } catch (IOException | RuntimeException e) {
            http.disconnect();
            throw e;
        }
        Map<String, List<String>> responseHeaders = http.getHeaderFields();
        CompletableFuture<byte[]> content = new CompletableFuture<>();
        // The timeout of a connection cannot be shortened once it is open.
        Thread reader = new DaemonThreads("http-body").newThread(() -> {
            try {
                content.complete(readIfPossible(http, status));
            } finally {
                http.disconnect();
            }
        });
        try {
            reader.start();
            Timeline.system().await(bodyTimeout, content);
        } catch (OutOfMemoryError e) {
            // The connection stays open, because disconnect() would start the JDK's thread for idle connections.
            if (!ThreadLimit.isCauseOf(e)) {
                throw e;
            }
        }
        return new HttpReply(status, responseHeaders, content.getNow(new byte[0]));
    }

    /** After a response without a body, the JDK starts its thread for idle connections. The status is known even if that fails. */
    private int exchangeDespiteThreadLimit(HttpURLConnection http) throws IOException {
        try {
            return exchange(http);
        } catch (OutOfMemoryError e) {
            if (!ThreadLimit.isCauseOf(e)) {
                throw e;
            }
            return http.getResponseCode();
        }
    }

    private HttpURLConnection open() throws IOException {
        if (!HttpUrls.isValid(url)) {
            // The URL may contain a secret.
            throw new MalformedURLException("not a valid http or https URL");
        }
        HttpURLConnection http =
                proxies == null ? (HttpURLConnection) url.toURL().openConnection(Proxy.NO_PROXY) : proxies.open(url);
        TlsSockets.useFor(http);
        if (tls != null && http instanceof HttpsURLConnection https) {
            tls.accept(https);
        }
        http.setRequestMethod(method);
        http.setInstanceFollowRedirects(false);
        http.setConnectTimeout(millis(connectTimeout));
        http.setReadTimeout(millis(readTimeout));
        for (Map.Entry<String, String> header : headers.entrySet()) {
            http.setRequestProperty(header.getKey(), header.getValue());
        }
        return http;
    }

    private int exchange(HttpURLConnection http) throws IOException {
        if (body != null) {
            http.setDoOutput(true);
            try (OutputStream out = http.getOutputStream()) {
                out.write(body);
            }
        }
        int status = http.getResponseCode();
        if (status < 0) {
            throw new IOException("the response is not HTTP");
        }
        return status;
    }

    /** Reads the body of a response whose result is its status, which a defect of the body must not hide. */
    private byte[] readIfPossible(HttpURLConnection http, int status) {
        try {
            InputStream stream = status >= 400 ? http.getErrorStream() : http.getInputStream();
            return stream == null ? new byte[0] : read(http, stream);
        } catch (IOException e) {
            return new byte[0];
        }
    }

    private byte[] read(HttpURLConnection http, InputStream stream) throws IOException {
        long start = System.nanoTime();
        long allowedNanos = millis(readTimeout) * 1_000_000L * READ_TIMEOUTS_PER_BODY;
        ByteArrayOutputStream content = new ByteArrayOutputStream();
        byte[] buffer = new byte[8192];
        for (int count = stream.read(buffer); count >= 0; count = stream.read(buffer)) {
            if (count > sizeLimit - content.size()) {
                throw new ResponseTooLargeException(sizeLimit);
            }
            content.write(buffer, 0, count);
            if (content.size() != http.getContentLengthLong() && System.nanoTime() - start > allowedNanos) {
                throw new SocketTimeoutException("the response arrives too slowly");
            }
        }
        if (content.size() < http.getContentLengthLong()) {
            throw new IOException("incomplete response");
        }
        return content.toByteArray();
    }

    /** The JDK takes 0 for no limit, so the result is at least 1. */
    private static int millis(Duration time) {
        return (int) Math.max(1, Math.min(time.toMillis(), Integer.MAX_VALUE));
    }
}
