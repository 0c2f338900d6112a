package io.github.rollcall.etcdcluster.internal.start;

import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import io.github.rollcall.etcd.internal.ErrorTexts;
import io.github.rollcall.etcdcluster.backup.internal.DatabaseSummary;
import io.github.rollcall.etcdcluster.backup.internal.DownloadedBackup;
import io.github.rollcall.tool.ExitCode;
import io.github.rollcall.tool.RollcallException;
import io.github.rollcall.tool.Shutdown;
import io.github.rollcall.tool.internal.HttpCall;
import io.github.rollcall.tool.internal.HttpReply;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import org.jspecify.annotations.NullMarked;

/**
 * Restores a snapshot as a cluster of one member on the loopback interface, and reads its state. A restore replaces the list of
 * members, so this etcd never contacts the real cluster.
 */
@NullMarked
public record TemporaryEtcd(InstalledEtcd installed, RestoreCommand command, Workspace workspace, Shutdown shutdown) {
    private static final String NAME = "verify";
    private static final String LOOPBACK = "127.0.0.1";
    private static final Duration START_TIMEOUT = Duration.ofMinutes(15);
    private static final Duration REQUEST_TIMEOUT = Duration.ofSeconds(30);
    private static final Duration POLL = Duration.ofMillis(100);
    private static final int MAX_METRICS_BYTES = 4 << 20;
    private static final int MAX_STARTS = 5;

    /** The key and the end of the range are one zero byte in Base64, which selects all keys. */
    private static final String COUNT_ALL = "{\"key\":\"AA==\",\"range_end\":\"AA==\",\"count_only\":true}";

    /**
     * What etcd serves from a backup.
     *
     * @param revision the current revision
     * @param keys the number of keys
     */
    public record Contents(long revision, long keys) {}

    /**
     * Restores the snapshot and starts etcd, which runs until the workspace is closed.
     *
     * @throws RollcallException with exit code 65 if the data is the reason for a failure
     */
    public Contents serve(DownloadedBackup snapshot) throws IOException {
        DatabaseSummary expected = snapshot.data();
        Path data = workspace.file("data");
        // The peer URL only names the member. The port that etcd listens on is chosen by the kernel.
        String peerUrl = url(0).toString();
        RestoreRun.Target target = new RestoreRun.Target(
                data,
                Optional.empty(),
                NAME,
                peerUrl,
                NAME + "=" + peerUrl,
                UUID.randomUUID().toString(),
                0);
        try {
            new RestoreRun(installed, command, shutdown)
                    .restore(snapshot, target, output(), workspace::start, Optional.of(START_TIMEOUT));
        } finally {
            workspace.exited();
        }
        Contents served = startAndRead(data, expected);
        if (served.revision() < expected.revision()) {
            throw new RollcallException(
                    ExitCode.CONFIG,
                    "etcd serves revision %s, but the backup has revision %s; check the installation of %s"
                            .formatted(served.revision(), expected.revision(), command.program()));
        }
        return served;
    }

    /** Starts etcd on a free port. If that port is taken before etcd listens on it, another port is tried. */
    private Contents startAndRead(Path data, DatabaseSummary expected) throws IOException {
        for (int starts = 1; ; starts++) {
            URI client = url(freePort());
            Process etcd = start(
                    "etcd",
                    "--name=" + NAME,
                    "--data-dir=" + data,
                    "--listen-peer-urls=" + url(0),
                    "--listen-client-urls=" + client,
                    "--advertise-client-urls=" + client,
                    "--quota-backend-bytes=-1");
            Optional<Contents> contents = awaitContents(etcd, client, expected);
            if (contents.isPresent()) {
                return contents.get();
            }
            if (starts == MAX_STARTS || !output().reason().contains("address already in use")) {
                throw output().failure("etcd cannot start from it", etcd.exitValue());
            }
        }
    }

    /** Returns empty if etcd has exited. */
    private Optional<Contents> awaitContents(Process etcd, URI client, DatabaseSummary data) throws IOException {
        long start = shutdown.nanoTime();
        while (shutdown.nanoTime() - start < START_TIMEOUT.toNanos() && shutdown.sleepUnlessStopped(POLL)) {
            Optional<Contents> contents = read(client, data);
            if (!etcd.isAlive()) {
                workspace.exited();
                return Optional.empty();
            }
            if (contents.isPresent()) {
                return contents;
            }
        }
        throw new RollcallException(ExitCode.TEMPORARY, "the temporary etcd did not start: " + output().reason());
    }

    /** Returns empty while etcd is starting. */
    private static Optional<Contents> read(URI client, DatabaseSummary data) {
        try {
            HttpReply reply = HttpCall.post(
                            client.resolve("/v3/kv/range"), REQUEST_TIMEOUT, COUNT_ALL.getBytes(StandardCharsets.UTF_8))
                    .send();
            if (reply.status() == 200) {
                JsonObject range = JsonParser.parseString(reply.text()).getAsJsonObject();
                return Optional.of(new Contents(
                        range.getAsJsonObject("header").get("revision").getAsLong(),
                        range.has("count") ? range.get("count").getAsLong() : 0));
            }
            // A backup keeps its authentication. The metrics have both numbers and need no password.
            return ErrorTexts.needsUser(reply.text()) ? fromMetrics(client, data) : Optional.empty();
        } catch (IOException e) {
            return Optional.empty();
        }
    }

    private static Optional<Contents> fromMetrics(URI client, DatabaseSummary data) throws IOException {
        String metrics = HttpCall.get(client.resolve("/metrics"), REQUEST_TIMEOUT)
                .sizeLimit(MAX_METRICS_BYTES)
                .send()
                .text();
        return Optional.of(new Contents(
                metric(metrics, "etcd_debugging_mvcc_current_revision"),
                metric(metrics, "etcd_debugging_mvcc_keys_total") - (data.hasBumpEntry() ? 1 : 0)));
    }

    private static long metric(String metrics, String name) {
        return metrics.lines()
                .filter(line -> line.startsWith(name + " "))
                .map(line -> (long) Double.parseDouble(line.substring(name.length())))
                .findFirst()
                .orElseThrow(() -> new RollcallException(
                        ExitCode.CONFIG, "the backup requires a password, and this etcd has no metric " + name));
    }

    private Process start(String program, String... arguments) throws IOException {
        return workspace.start(output().redirect(installed.require(program, List.of(arguments))));
    }

    private ProgramOutput output() {
        return new ProgramOutput(workspace.file("output"));
    }

    private static URI url(int port) {
        return URI.create("http://" + LOOPBACK + ":" + port);
    }

    private static int freePort() throws IOException {
        try (ServerSocket socket = new ServerSocket()) {
            socket.bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0));
            return socket.getLocalPort();
        }
    }
}
