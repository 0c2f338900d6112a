package io.github.rollcall.etcd;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;
import static org.awaitility.Awaitility.await;

import io.github.rollcall.harness.EtcdProxy;
import io.github.rollcall.harness.EtcdServer;
import io.github.rollcall.harness.InProcess;
import io.github.rollcall.harness.ToolRunner;
import io.github.rollcall.tool.ExitCode;
import io.github.rollcall.tool.RollcallException;
import io.grpc.Status;
import io.grpc.internal.SerializingExecutor;
import java.net.PasswordAuthentication;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

/** {@link EtcdEndpoints}: endpoints that cannot serve, and servers that talk otherwise, each named with its likely cause. */
@Execution(ExecutionMode.SAME_THREAD)
class EtcdEndpointsTest extends EtcdScene {
    private final InProcess.Recording logged = closed(new InProcess.Recording());

    private RollcallException failureOf(String... options) {
        EtcdConnection etcd = client(options);
        return catchThrowableOfType(RollcallException.class, () -> etcd.get("/k"));
    }

    private long linesWith(URI endpoint) {
        return logged.err()
                .lines()
                .filter(line -> line.contains("temporarily skipped") && line.contains(endpoint.toString()))
                .count();
    }

    @Test
    void aLearnerIsLeftOutAndNamedOnce() {
        EtcdServer voter = etcd();
        EtcdServer learner = closed(voter.startLearner());
        EtcdConnection etcd = connect(learner.url(), voter.url());

        await().ignoreExceptions().until(() -> put(etcd, "/k", "v") > 0);
        for (int i = 0; i < 50; i++) {
            assertThat(etcd.get("/k")).isPresent();
            put(etcd, "/k", "v" + i);
        }

        assertThat(linesWith(learner.url())).isOne();
        assertThat(linesWith(voter.url())).isZero();
    }

    @Test
    void aMemberWithoutALeaderIsLeftOutAndNamedOnce() {
        List<EtcdServer> cluster = EtcdServer.startCluster(3);
        cluster.forEach(this::closed);
        EtcdServer other = etcd();
        EtcdServer alone = cluster.get(0);
        cluster.get(1).kill();
        cluster.get(2).kill();
        await().ignoreExceptions().until(() -> {
            try (EtcdConnection itself = new EtcdOptions().connectToMember(alone.url(), Duration.ofSeconds(2))) {
                return itself.cluster().status().leader() == 0;
            }
        });

        EtcdConnection etcd = connect(alone.url(), other.url());
        for (int i = 0; i < 20; i++) {
            put(etcd, "/k", "v" + i);
        }

        assertThat(linesWith(alone.url())).isOne();
        assertThat(logged.err()).contains("no leader");
    }

    @Test
    void oneThatServesAgainIsNamedAgainWhenItDoesNot() {
        EtcdServer other = etcd();
        EtcdProxy unable = closed(EtcdProxy.before(etcd()));
        unable.refuse("kv/txn", Status.Code.UNAVAILABLE, "etcdserver: no leader");
        EtcdConnection etcd = connect(unable.url(), other.url());

        put(etcd, "/k", "v");
        assertThat(other.all("/k")).containsKey("/k");
        assertThat(linesWith(unable.url())).isOne();
        other.kill();
        await().ignoreExceptions().until(() -> etcd.get("/k").isEmpty());
        // jetcd has the answer before the call has ended.
        await().untilAsserted(() -> assertThat(logged.err()).contains("endpoint " + unable.url() + " recovered"));

        unable.refuse("kv/txn", Status.Code.UNAVAILABLE, "etcdserver: no leader");
        assertThat(catchThrowableOfType(RollcallException.class, () -> put(etcd, "/k", "v")))
                .isNotNull();
        assertThat(linesWith(unable.url())).isEqualTo(2);
    }

    /** Puts a few times at the endpoint that it is given. A new JVM may need 10 s for its first call on a busy machine. */
    private static final class Writer {
        public static void main(String[] endpoint) {
            try (EtcdConnection etcd =
                    new EtcdOptions().connect(List.of(URI.create(endpoint[0])), Duration.ofSeconds(60))) {
                IntStream.range(0, 5).forEach(n -> put(etcd, "/k", "v" + n));
            }
        }
    }

    @Test
    void ofMembersBehindOneNameThatWhichServesIsAsked(@TempDir Path folder) throws Exception {
        EtcdServer server = etcd();
        EtcdProxy unable = closed(EtcdProxy.beside(server, "127.0.0.2"));
        IntStream.range(0, 100).forEach(n -> unable.refuse("kv/txn", Status.Code.UNAVAILABLE, "etcdserver: no leader"));
        // The JDK reads it once, and then nothing else.
        Path hosts = Files.writeString(folder.resolve("hosts"), "127.0.0.2 etcd.internal\n127.0.0.1 etcd.internal\n");

        ToolRunner.Run run = ToolRunner.command(
                        Path.of(System.getProperty("java.home"), "bin/java").toString(),
                        "-Djdk.net.hosts.file=" + hosts,
                        "-cp",
                        System.getProperty("surefire.test.class.path", System.getProperty("java.class.path")),
                        Writer.class.getName(),
                        "http://etcd.internal:" + server.url().getPort())
                .run();

        assertThat(run.exit()).as("%s", run).isZero();
        assertThat(server.all("/k")).containsEntry("/k", "v4");
    }

    /** As where the limit of processes is reached: while one logs in, all other calls wait for it. */
    @Test
    void aLoginWhoseAnswerGetsNoThreadEndsInTime() {
        Executor noThreadForAnAnswer = task -> {
            // gRPC delivers the events of a call through this task. Its other tasks open the connection.
            if (task instanceof SerializingExecutor) {
                throw new OutOfMemoryError("for a test");
            }
            new Thread(task, "the connection's own").start();
        };
        PasswordAuthentication login = new PasswordAuthentication("root", new char[0]);
        EtcdChannels.Settings settings = new EtcdChannels.Settings(
                new PemFiles(null, null, null), noThreadForAnAnswer, Duration.ofSeconds(1), channel -> {});
        EtcdCalls calls = closed(new EtcdCalls(List.of(etcd().url()), settings, login, false));
        RollcallException refusal = new RollcallException(ExitCode.REFUSED, "etcdserver: invalid auth token");

        assertThat(CompletableFuture.supplyAsync(() -> calls.login.renewAfter(refusal, Optional.empty())))
                .failsWithin(Duration.ofSeconds(30))
                .withThrowableThat()
                .withMessageContaining(EtcdErrors.LATE);
    }

    @Test
    void aCertificatesCommonNameIsTheUser() {
        EtcdServer server = closed(EtcdServer.startWithTls());
        EtcdConnection etcd = closed(server.connect());
        put(etcd, "/other", "v");
        server.addUser("etcd", "unused", "/own/");
        server.enableAuth("secret");

        put(etcd, "/own/k", "v");
        RollcallException refused = catchThrowableOfType(RollcallException.class, () -> etcd.get("/other"));

        assertThat(etcd.get("/own/k")).isPresent();
        assertThat(refused.exit()).isEqualTo(ExitCode.REFUSED);
        assertThat(refused).hasMessageContaining("etcdserver: permission denied");
    }

    @Test
    void otherWaysOfTalkingAreNamed() {
        EtcdServer plain = etcd();
        EtcdServer secure = closed(EtcdServer.startWithTls());
        String ca = secure.tlsOptions()[1];
        String https = plain.url().toString().replace("http:", "https:");
        String http = secure.url().toString().replace("https:", "http:");

        assertThat(failureOf("--endpoints", https, "--cacert", ca))
                .hasMessageContaining(https)
                .hasMessageContaining("http://");
        assertThat(failureOf("--endpoints", http)).hasMessageContaining(http).hasMessageContaining("https://");
        assertThat(failureOf("--endpoints", secure.url().toString(), "--cacert", ca))
                .hasMessageContaining("client certificate")
                .hasMessageContaining("--cert")
                .hasMessageNotContaining("null");
        assertThat(failureOf("--endpoints", secure.url().toString()))
                .hasMessageContaining("certificat")
                .hasMessageContaining("--cacert");
    }
}
