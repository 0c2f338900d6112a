package io.github.rollcall.etcd;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;
import static org.awaitility.Awaitility.await;

import com.google.protobuf.ByteString;
import io.etcd.jetcd.api.KVGrpc;
import io.etcd.jetcd.api.PutRequest;
import io.etcd.jetcd.api.WatchGrpc;
import io.etcd.jetcd.api.WatchRequest;
import io.github.rollcall.harness.EtcdServer;
import io.github.rollcall.harness.QuietProxy;
import io.github.rollcall.tool.ExitCode;
import io.github.rollcall.tool.RollcallException;
import io.grpc.CallOptions;
import io.grpc.stub.ClientCalls;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A connection to etcd that goes quiet is replaced, and a slow connection is kept. The limit for opening a connection is shortened. */
@Order(2)
class QuietEtcdTest extends EtcdScene {
    private static final Duration TIMEOUT = Duration.ofSeconds(2);
    private static final Duration OPENING_LIMIT = Duration.ofSeconds(6);

    /** The request, and the previous value in the response, are much longer than a TLS handshake. */
    private static final PutRequest PUT = PutRequest.newBuilder()
            .setKey(ByteString.copyFromUtf8("/k"))
            .setValue(ByteString.copyFromUtf8("v".repeat(40_000)))
            .setPrevKv(true)
            .build();

    enum Fault {
        NEVER_RESPONDS,
        STOPS_IN_THE_HANDSHAKE,
        STOPS_IN_A_REQUEST,
        STOPS_IN_A_RESPONSE,
        ESTABLISHED_CONNECTION_GOES_QUIET
    }

    private EtcdCalls calls(EtcdServer etcd, QuietProxy proxy, Duration timeout) {
        String[] tls = etcd.tlsOptions();
        PemFiles files = tls.length == 0
                ? new PemFiles(null, null, null)
                : new PemFiles(Path.of(tls[1]), Path.of(tls[3]), Path.of(tls[5]));
        ExecutorService threads = Executors.newCachedThreadPool();
        closed(threads::shutdownNow);
        EtcdChannels.Settings settings =
                new EtcdChannels.Settings(files, threads, timeout, OPENING_LIMIT, channel -> {});
        return closed(new EtcdCalls(List.of(proxy.url()), settings, null, true));
    }

    /** Returns the failure of a write, or null if it succeeds. */
    private static RollcallException write(EtcdCalls calls, Duration timeout) {
        try {
            EtcdCalls.await(calls.send(KVGrpc.getPutMethod(), PUT, timeout), timeout);
            return null;
        } catch (ExecutionException | TimeoutException e) {
            return EtcdErrors.of(e, calls.endpoints.names(), timeout);
        }
    }

    private static void awaitWrite(EtcdCalls calls) {
        await().until(() -> {
            RollcallException failure = write(calls, TIMEOUT);
            if (failure != null) {
                assertThat(failure.exit()).as("%s", failure).isEqualTo(ExitCode.UNAVAILABLE);
            }
            return failure == null;
        });
    }

    private static void failUntilQuiet(EtcdCalls calls, QuietProxy proxy) {
        await().until(() -> write(calls, TIMEOUT) != null && proxy.quietConnections() > 0);
    }

    @ParameterizedTest
    @CsvSource({
        "NEVER_RESPONDS, false",
        "NEVER_RESPONDS, true",
        "STOPS_IN_THE_HANDSHAKE, false",
        "STOPS_IN_THE_HANDSHAKE, true",
        "STOPS_IN_A_REQUEST, false",
        "STOPS_IN_A_REQUEST, true",
        "STOPS_IN_A_RESPONSE, false",
        "STOPS_IN_A_RESPONSE, true",
        "ESTABLISHED_CONNECTION_GOES_QUIET, false",
        "ESTABLISHED_CONNECTION_GOES_QUIET, true"
    })
    void aQuietConnectionFailsTemporarilyAndIsReplaced(Fault fault, boolean withTls) {
        EtcdServer etcd = withTls ? closed(EtcdServer.startWithTls()) : etcd();
        etcd.put("/k", PUT.getValue().toStringUtf8());
        QuietProxy proxy = closed(QuietProxy.before(etcd.url()));
        EtcdCalls calls = calls(etcd, proxy, TIMEOUT);
        switch (fault) {
            case NEVER_RESPONDS -> proxy.neverRespond();
            case STOPS_IN_THE_HANDSHAKE -> proxy.stopInResponse(5);
            case STOPS_IN_A_REQUEST -> proxy.stopInRequest(20_000);
            case STOPS_IN_A_RESPONSE -> proxy.stopInResponse(20_000);
            case ESTABLISHED_CONNECTION_GOES_QUIET -> {
                awaitWrite(calls);
                proxy.silenceOpenConnections();
            }
        }
        failUntilQuiet(calls, proxy);

        proxy.heal();

        awaitWrite(calls);
    }

    /** gRPC reconnects by itself after the server has closed an idle connection, and that connection needs the same limit. */
    @Test
    void aQuietConnectionThatFollowsAWorkingOneIsReplaced() {
        EtcdServer etcd = etcd();
        QuietProxy proxy = closed(QuietProxy.before(etcd.url()));
        EtcdCalls calls = calls(etcd, proxy, TIMEOUT);
        awaitWrite(calls);
        proxy.neverRespond();
        etcd.kill();
        etcd.startAgain();
        failUntilQuiet(calls, proxy);

        proxy.heal();

        awaitWrite(calls);
    }

    @Test
    void aWatchThatIsNeverSentTimesOutAlthoughItHasNoDeadline() {
        EtcdServer etcd = etcd();
        QuietProxy proxy = closed(QuietProxy.before(etcd.url())).neverRespond();
        EtcdCalls calls = calls(etcd, proxy, TIMEOUT);

        Future<?> watch = ClientCalls.futureUnaryCall(
                calls.newCall(WatchGrpc.getWatchMethod(), CallOptions.DEFAULT), WatchRequest.getDefaultInstance());

        ExecutionException end = catchThrowableOfType(ExecutionException.class, () -> watch.get(2, TimeUnit.MINUTES));
        assertThat(EtcdConnection.hasTimedOut(EtcdErrors.of(end, "etcd", TIMEOUT)))
                .as("%s", end)
                .isTrue();
    }

    @Test
    void aConnectionThatOpensAfterItsCallTimedOutIsKept() throws InterruptedException {
        EtcdServer etcd = etcd();
        QuietProxy proxy = closed(QuietProxy.before(etcd.url())).respondAfter(Duration.ofSeconds(1));
        EtcdCalls calls = calls(etcd, proxy, TIMEOUT);
        assertThat(write(calls, Duration.ofMillis(200))).isNotNull();

        Thread.sleep(OPENING_LIMIT.plusSeconds(1).toMillis());

        assertThat(write(calls, Duration.ofMinutes(1))).isNull();
        assertThat(proxy.connections()).isOne();
    }

    @Test
    void aClientWithALongerTimeoutWaitsThatLongForItsConnection() {
        EtcdServer etcd = etcd();
        QuietProxy proxy = closed(QuietProxy.before(etcd.url())).respondAfter(OPENING_LIMIT.plusSeconds(1));
        Duration timeout = Duration.ofMinutes(1);

        assertThat(write(calls(etcd, proxy, timeout), timeout)).isNull();
    }
}
