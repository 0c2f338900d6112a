package io.github.rollcall.install;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import com.sun.net.httpserver.HttpsConfigurator;
import com.sun.net.httpserver.HttpsServer;
import io.github.rollcall.tool.DaemonThreads;
import java.io.IOException;
import java.io.StringReader;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.util.Properties;
import java.util.concurrent.Executors;
import javax.net.ssl.SSLContext;

/**
 * Serves fixed responses to a training run, on a port of 127.0.0.1. It stands in for AWS, the metadata service, Docker and the
 * peer port of etcd.
 */
final class CannedAnswers implements AutoCloseable {
    private static final InetSocketAddress ANY_PORT = new InetSocketAddress("127.0.0.1", 0);

    private final HttpServer server;
    /** By AWS's action, or by path. */
    private final Properties answers = new Properties();

    private volatile int lastUploadBytes;

    /** Starts a server for plain HTTP. */
    CannedAnswers() throws IOException {
        this(HttpServer.create(ANY_PORT, 0));
    }

    private CannedAnswers(HttpServer server) throws IOException {
        this.server = server;
        answers.load(new StringReader(Folders.resource("canned-answers.properties")));
        // After a TLS handshake times out, the JDK's client leaves its connection open, which blocks one thread.
        server.setExecutor(Executors.newCachedThreadPool(new DaemonThreads("canned-answers")));
        server.createContext("/", this::answer);
        server.start();
    }

    /** Starts a server for HTTPS. */
    static CannedAnswers withTls(SSLContext context) throws IOException {
        HttpsServer server = HttpsServer.create(ANY_PORT, 0);
        server.setHttpsConfigurator(new HttpsConfigurator(context));
        return new CannedAnswers(server);
    }

    /** Returns the server's URL. With TLS it has a host name if possible, because verifying a name needs more classes. */
    String url() {
        if (!(server instanceof HttpsServer)) {
            return "http://127.0.0.1:" + port();
        }
        boolean isNameOurs = ANY_PORT.getAddress().equals(new InetSocketAddress("localhost", 0).getAddress());
        return "https://" + (isNameOurs ? "localhost" : "127.0.0.1") + ":" + port();
    }

    int port() {
        return server.getAddress().getPort();
    }

    private void answer(HttpExchange exchange) throws IOException {
        // Docker's clients put the API version before the path.
        String path = exchange.getRequestURI().getPath().replaceFirst("^/v[0-9.]+/", "/");
        if (path.equals("/events")) {
            // Docker's event stream stays open, and no event ever arrives.
            exchange.sendResponseHeaders(200, 0);
            exchange.getResponseBody().flush();
            return;
        }
        if (path.startsWith("/bucket")) {
            answerAsS3(exchange);
            return;
        }
        try (exchange) {
            String form = new String(exchange.getRequestBody().readAllBytes(), StandardCharsets.UTF_8);
            String action = form.replaceFirst("(?:.*&)?Action=(\\w+).*", "$1");
            String key = form.contains("AutoScalingGroupNames.member.1=pair") ? action + ".pair" : action;
            String answer = form.isEmpty()
                    ? answers.getProperty(path, "{}").replace("{own-port}", String.valueOf(port()))
                    : "<%1$sResponse xmlns=\"urn:training\">%2$s<ResponseMetadata><RequestId>1</RequestId></ResponseMetadata></%1$sResponse>"
                            .formatted(action, answers.getProperty(key, "<" + action + "Result/>"));
            byte[] body = answer.getBytes(StandardCharsets.UTF_8);
            exchange.getResponseHeaders().set("Content-Type", form.isEmpty() ? "application/json" : "text/xml");
            exchange.getResponseHeaders().set("X-Etcd-Cluster-Id", "1");
            exchange.sendResponseHeaders(200, body.length);
            exchange.getResponseBody().write(body);
        }
    }

    /** The bucket accepts every write. It lists one slot, and has only the status of one job. */
    private void answerAsS3(HttpExchange exchange) throws IOException {
        try (exchange) {
            int received = exchange.getRequestBody().readAllBytes().length;
            if (exchange.getRequestMethod().equals("PUT")) {
                lastUploadBytes = received;
            } else if (exchange.getRequestMethod().equals("HEAD")) {
                exchange.getResponseHeaders().set("Content-Length", String.valueOf(lastUploadBytes));
            }
            exchange.getResponseHeaders().set("x-amz-request-id", "1");
            exchange.getResponseHeaders().set("ETag", "\"1\"");
            exchange.getResponseHeaders().set("Last-Modified", "Thu, 01 Jan 2026 00:00:00 GMT");
            if (exchange.getRequestMethod().equals("POST")) {
                byte[] upload = "<InitiateMultipartUploadResult><UploadId>1</UploadId></InitiateMultipartUploadResult>"
                        .getBytes(StandardCharsets.UTF_8);
                exchange.sendResponseHeaders(200, upload.length);
                exchange.getResponseBody().write(upload);
                return;
            }
            if ("uploadId=1".equals(exchange.getRequestURI().getQuery())) {
                // If --check cannot abort its upload, it completes the upload, as a large backup does.
                exchange.sendResponseHeaders(403, -1);
                return;
            }
            if (!exchange.getRequestMethod().equals("GET")) {
                exchange.sendResponseHeaders(200, -1);
                return;
            }
            String key = exchange.getRequestURI().getQuery() != null
                    ? "ListObjectsV2"
                    : exchange.getRequestURI().getPath();
            String found = answers.getProperty(key);
            byte[] body =
                    (found != null ? found : "<Error><Code>NoSuchKey</Code></Error>").getBytes(StandardCharsets.UTF_8);
            exchange.sendResponseHeaders(found != null ? 200 : 404, body.length);
            exchange.getResponseBody().write(body);
        }
    }

    @Override
    public void close() {
        server.stop(0);
    }
}
