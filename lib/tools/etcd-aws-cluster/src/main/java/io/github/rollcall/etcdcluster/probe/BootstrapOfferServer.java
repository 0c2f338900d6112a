package io.github.rollcall.etcdcluster.probe;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import io.github.rollcall.tool.DaemonThreads;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.Executors;

/** Publishes a {@link BootstrapOffer} at this node's peer port, as long as no etcd listens there. For one thread. */
public final class BootstrapOfferServer implements AutoCloseable {
    public volatile BootstrapOffer published;
    private HttpServer server;

    /** Listens where etcd will. @throws IOException when it cannot */
    public void open(String address, int port) throws IOException {
        server = HttpServer.create(new InetSocketAddress(address, port), 0);
        // One each: a client that is silent holds nobody up.
        server.setExecutor(Executors.newCachedThreadPool(new DaemonThreads("bootstrap-offer")));
        server.createContext(BootstrapOffer.PATH, this::answer);
        server.start();
    }

    public boolean isOpen() {
        return server != null;
    }

    /** Leaves the port to etcd. */
    @Override
    public void close() {
        if (server != null) {
            server.stop(0);
            server = null;
        }
    }

    private void answer(HttpExchange exchange) throws IOException {
        byte[] body = published.toJson().getBytes(StandardCharsets.UTF_8);
        try (exchange) {
            exchange.getResponseHeaders().set("Connection", "close");
            exchange.sendResponseHeaders(200, body.length);
            exchange.getResponseBody().write(body);
        }
    }
}
