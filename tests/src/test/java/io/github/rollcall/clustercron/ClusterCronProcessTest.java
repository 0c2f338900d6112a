package io.github.rollcall.clustercron;

import static io.github.rollcall.harness.AwsProxy.ALWAYS;
import static io.github.rollcall.harness.AwsProxy.ANY;
import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.github.rollcall.harness.MetadataServer;
import io.github.rollcall.harness.Ports;
import io.github.rollcall.harness.ToolRunner;
import io.github.rollcall.harness.ToolRunner.Run;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.UncheckedIOException;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

/** What only a process of its own can show of clustercron, beside its command. */
class ClusterCronProcessTest extends ClusterCronScene {
    @Test
    void loadsNothingOfEtcdWhereNoneIsNeeded() throws IOException {
        Path loaded = folder.resolve("loaded");
        String jars =
                ToolRunner.classPath("ClusterCron").stream().map(Path::toString).collect(Collectors.joining(":"));

        Run run = ToolRunner.command(System.getProperty("java.home") + "/bin/java")
                .args("-Xlog:class+load:file=" + loaded, "-cp", jars, "ClusterCron", "--instance-id", first)
                .args("--aws-timeout", "30s", "elb", classic(), "true")
                .aws(aws.url())
                .run();

        assertThat(run.exit()).as("%s", run).isZero();
        assertThat(Files.readString(loaded))
                .contains("io.github.rollcall.clustercron.ClusterCronService ")
                .doesNotContainPattern("\\b(io\\.etcd|io\\.grpc|io\\.netty|io\\.vertx|com\\.google\\.protobuf)\\.");
    }

    /** As a machine that is short of CPU does: the time-out fires while the answer is on its way. */
    @Test
    void aPauseInTheMidstOfACallIsNoMatterOfConfiguration() throws Exception {
        aws.delay(ANY, ALWAYS, Duration.ofMillis(1_500));
        Run run = closedAfterwards(
                installedOn(first, "--aws-timeout", "2s", "elb", classic()).start());
        await().atMost(Duration.ofSeconds(60)).until(() -> aws.calls(ANY) >= 1 || !run.isAlive());

        run.signal("STOP");
        Thread.sleep(2_500);
        run.signal("CONT");

        assertThat(run.exit()).as("%s", run).isIn(0, 69, 75);
    }

    /** As on an instance. The JDK reads once, before its first connection of any kind, whether a proxy may get a password. */
    @Test
    void aProxyGetsItsPasswordAfterTheMetadataServiceWasAsked() throws Exception {
        try (MetadataServer metadata = MetadataServer.of(first, "10.0.0.1");
                ServerSocket proxy = Ports.listen(0)) {
            CompletableFuture<String> login = CompletableFuture.supplyAsync(() -> loginTo(proxy));

            Run run = ToolRunner.withoutJbang("ClusterCron")
                    .args("--endpoint-url", "https://aws.example.com", "elb", "web")
                    .env("AWS_EC2_METADATA_SERVICE_ENDPOINT", metadata.url().toString())
                    .env("HTTPS_PROXY", "http://me:secret@127.0.0.1:" + proxy.getLocalPort())
                    .run();

            assertThat(login).as("%s", run).isCompletedWithValue("Proxy-authorization: Basic bWU6c2VjcmV0");
        }
    }

    /** Asks each connection for a password until one has it. */
    private static String loginTo(ServerSocket proxy) {
        while (true) {
            try (Socket client = proxy.accept()) {
                Optional<String> login = new BufferedReader(new InputStreamReader(client.getInputStream(), US_ASCII))
                        .lines()
                        .takeWhile(line -> !line.isEmpty())
                        .filter(line -> line.startsWith("Proxy-authorization"))
                        .findFirst();
                if (login.isPresent()) {
                    return login.get();
                }
                String ask = "HTTP/1.1 407 Login\r\nProxy-Authenticate: Basic realm=\"proxy\"\r\nContent-Length: 0\r\n"
                        + "Connection: close\r\n\r\n";
                client.getOutputStream().write(ask.getBytes(US_ASCII));
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }
    }
}
