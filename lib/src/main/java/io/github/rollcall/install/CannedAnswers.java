package io.github.rollcall.install;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.io.StringReader;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.util.Properties;

/**
 * The same answers to every client, as AWS and the metadata service give them on an instance whose load balancers have it in
 * service, on a port of 127.0.0.1: so that a training run reads such answers.
 */
final class CannedAnswers implements AutoCloseable {
    private final HttpServer server = HttpServer.create(new InetSocketAddress("127.0.0.1", 0), 0);
    /** By AWS's action, or by path. */
    private final Properties answers = new Properties();

    CannedAnswers() throws IOException {
        answers.load(new StringReader(Folders.resource("canned-answers.properties")));
        server.createContext("/", this::answer);
        server.start();
    }

    int port() {
        return server.getAddress().getPort();
    }

    private void answer(HttpExchange exchange) throws IOException {
        try (exchange) {
            String form = new String(exchange.getRequestBody().readAllBytes(), StandardCharsets.UTF_8);
            String action = form.replaceFirst("(?:.*&)?Action=(\\w+).*", "$1");
            String answer = form.isEmpty()
                    ? answers.getProperty(exchange.getRequestURI().getPath(), "{}")
                    : "<%1$sResponse>%2$s</%1$sResponse>"
                            .formatted(action, answers.getProperty(action, "<" + action + "Result/>"));
            byte[] body = answer.getBytes(StandardCharsets.UTF_8);
            exchange.getResponseHeaders().set("Content-Type", form.isEmpty() ? "application/json" : "text/xml");
            exchange.getResponseHeaders().set("X-Etcd-Cluster-Id", "1");
            exchange.sendResponseHeaders(200, body.length);
            exchange.getResponseBody().write(body);
        }
    }

    @Override
    public void close() {
        server.stop(0);
    }
}
