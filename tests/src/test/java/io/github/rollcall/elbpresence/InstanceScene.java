package io.github.rollcall.elbpresence;

import io.github.rollcall.harness.AwsProxy;
import io.github.rollcall.harness.InProcess;
import io.github.rollcall.harness.MetadataServer;
import io.github.rollcall.harness.Moto;
import io.github.rollcall.harness.ToolRun;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.concurrent.Callable;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import software.amazon.awssdk.services.ec2.model.Instance;

/** One instance with its metadata service, and AWS behind a proxy. */
abstract class InstanceScene {
    private static final HttpClient HTTP = HttpClient.newHttpClient();

    private final Deque<AutoCloseable> resources = new ArrayDeque<>();
    final Moto moto;
    final AwsProxy aws;
    final String id;
    final String privateIp;
    final MetadataServer metadata;

    InstanceScene(Moto moto) {
        this.moto = moto;
        aws = closedAfterwards(AwsProxy.before(moto));
        Instance instance = moto.instance();
        id = instance.instanceId();
        privateIp = instance.privateIpAddress();
        metadata = closedAfterwards(MetadataServer.of(id, privateIp));
    }

    @AfterEach
    void closeResources() throws Exception {
        while (!resources.isEmpty()) {
            resources.pop().close();
        }
    }

    final <R extends AutoCloseable> R closedAfterwards(R resource) {
        resources.push(resource);
        return resource;
    }

    InProcess elbPresence(String... args) {
        return InProcess.script("ElbPresence")
                .aws(aws.url())
                .on(metadata)
                .env("AWS_METADATA_SERVICE_TIMEOUT", "60")
                .args(args);
    }

    InProcess.Run started(InProcess tool) {
        return closedAfterwards(tool.start());
    }

    static void eventually(Callable<Boolean> condition) {
        Awaitility.await().atMost(ToolRun.PATIENCE).until(condition);
    }

    /** Waits until the tool has read a path often enough to have acted on its current content. */
    void awaitPolls(String path) {
        int before = metadata.requests(path);
        eventually(() -> metadata.requests(path) >= before + 2);
    }

    static HttpResponse<String> get(int port, String path) throws IOException, InterruptedException {
        return get(URI.create("http://127.0.0.1:" + port + path));
    }

    static HttpResponse<String> get(URI url) throws IOException, InterruptedException {
        return HTTP.send(HttpRequest.newBuilder(url).build(), HttpResponse.BodyHandlers.ofString());
    }
}
