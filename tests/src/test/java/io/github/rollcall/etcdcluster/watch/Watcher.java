package io.github.rollcall.etcdcluster.watch;

import io.github.rollcall.harness.AwsProxy;
import io.github.rollcall.harness.EtcdLab;
import io.github.rollcall.harness.InProcess;
import io.github.rollcall.harness.MetadataServer;
import io.github.rollcall.harness.Moto;
import io.github.rollcall.harness.Ports;
import io.github.rollcall.harness.aws.StandInAutoScaling;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;

/** One {@code --watch} daemon with its own metadata service, lifecycle hooks and view of AWS. */
public final class Watcher implements AutoCloseable {
    final MetadataServer metadata;
    public final StandInAutoScaling hooks;
    public final AwsProxy aws;
    public final InProcess tool;
    InProcess.Run run;

    private final int port = Ports.next();

    Watcher(String id, String address, List<String> options) {
        this(id, address, options, "--leave-on spot --launch-hook join --termination-hook leave");
        hooks.launchHook("join").terminationHook("leave");
    }

    /** Prepares a daemon whose group has no hooks yet. */
    Watcher(String id, String address, List<String> options, String lifecycleOptions) {
        metadata = MetadataServer.of(id, address);
        hooks = new StandInAutoScaling(id, metadata);
        aws = AwsProxy.before(Moto.shared()).with(hooks);
        tool = InProcess.script("EtcdAwsCluster")
                .on(metadata)
                .aws(aws.url())
                .args(options.toArray(String[]::new))
                .args("--watch", "--http", "127.0.0.1:" + port)
                .args(lifecycleOptions.split(" "));
    }

    public static Watcher of(EtcdLab lab, EtcdLab.Node node) {
        List<String> options = new ArrayList<>(lab.options(node.dataDir));
        options.addAll(List.of("--asg", lab.group));
        return new Watcher(node.id, node.address, options);
    }

    Watcher start(String... arguments) {
        run = tool.args(arguments).start().says("watch: started");
        return this;
    }

    String get(String path) {
        try (InputStream in =
                URI.create("http://127.0.0.1:" + port + path).toURL().openStream()) {
            return new String(in.readAllBytes(), StandardCharsets.UTF_8);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    double metric(String name) {
        return get("/metrics")
                .lines()
                .filter(line -> line.startsWith(name + " "))
                .mapToDouble(
                        line -> Double.parseDouble(line.substring(name.length()).replace("+Inf", "Infinity")))
                .findFirst()
                .orElseThrow();
    }

    boolean isCoordinator() {
        return metric("rollcall_etcd_coordinator") == 1;
    }

    @Override
    public void close() {
        if (run != null) {
            run.close();
            run.exit();
        }
        aws.close();
        hooks.close();
        metadata.close();
    }

    @Override
    public String toString() {
        return String.valueOf(run);
    }
}
