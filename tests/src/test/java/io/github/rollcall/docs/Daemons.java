package io.github.rollcall.docs;

import io.github.rollcall.harness.DockerServer;
import io.github.rollcall.harness.EtcdServer;
import io.github.rollcall.harness.InProcess;
import io.github.rollcall.harness.MetadataServer;
import io.github.rollcall.harness.Moto;
import io.github.rollcall.harness.Ports;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse.BodyHandlers;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Map;
import java.util.TreeMap;

/** The three daemons at work in this process, each with {@code --http}, on real servers. */
final class Daemons implements AutoCloseable {
    private final Deque<AutoCloseable> open = new ArrayDeque<>();

    /** By tool. */
    private final Map<String, String> addresses = new TreeMap<>();

    final Moto moto = Moto.shared();
    final EtcdServer etcd = opened(EtcdServer.start());
    final String web = moto.classic();
    final String instance = moto.instance().instanceId();

    /** Starts them; returns when all have work to do and have done it. */
    Daemons() {
        etcd.put("/lbManager/elb/" + Moto.REGION + "/" + web + "/multiple/" + instance, "");
        start("lbmanager", InProcess.script("LbManager").args("--endpoint-url", url(), "--resync", "5s"));
        MetadataServer metadata = opened(MetadataServer.of(instance, "10.0.0.1"));
        // The metrics of notices have their own table and panels, which OptionalPanelsTest covers.
        start(
                "elb-presence",
                InProcess.script("ElbPresence")
                        .on(metadata)
                        .args("--endpoint-url", url(), "--elb", web, "--leave-on", "none"));
        String container = DockerServer.shared().runContainer(Moto.name("web"), "-p", "80");
        open.push(() -> DockerServer.shared().docker("rm", "-f", container));
        start(
                "etcd-presence",
                InProcess.script("EtcdPresence")
                        .env("DOCKER_HOST", DockerServer.shared().host())
                        .args("--all"));
    }

    private String url() {
        return moto.url().toString();
    }

    private void start(String tool, InProcess daemon) {
        String address = Ports.hostAndPort();
        addresses.put(tool, address);
        opened(daemon.env("ETCDCTL_ENDPOINTS", etcd.url().toString())
                        .args("--http", address)
                        .start())
                .says(tool + ": ready");
    }

    private <T extends AutoCloseable> T opened(T one) {
        open.push(one);
        return one;
    }

    /** Where each serves HTTP. */
    Map<String, String> addresses() {
        return addresses;
    }

    /** What one of them answers. */
    String get(String tool, String path) throws IOException, InterruptedException {
        URI uri = URI.create("http://" + addresses.get(tool) + path);
        return HttpClient.newHttpClient()
                .send(HttpRequest.newBuilder(uri).build(), BodyHandlers.ofString())
                .body();
    }

    @Override
    public void close() throws Exception {
        while (!open.isEmpty()) {
            open.pop().close();
        }
    }
}
