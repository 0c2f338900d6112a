package io.github.rollcall.etcdcluster.restore;

import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import io.github.rollcall.etcd.internal.ErrorTexts;
import io.github.rollcall.etcdcluster.node.InstalledEtcd;
import io.github.rollcall.etcdcluster.node.RestoreCommand;
import io.github.rollcall.etcdcluster.snapshot.DatabaseSummary;
import io.github.rollcall.etcdcluster.snapshot.DownloadedBackup;
import io.github.rollcall.tool.ExitCode;
import io.github.rollcall.tool.RollcallException;
import io.github.rollcall.tool.Shutdown;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import org.jspecify.annotations.NullMarked;

/**
 * Restores a snapshot as a cluster of one member, and reads its state. A restore replaces the list of members, so this etcd never
 * contacts the real cluster. It listens only on Unix sockets in the workspace, which no other user can reach.
 */
@NullMarked
record TemporaryEtcd(InstalledEtcd installed, RestoreCommand command, Workspace workspace, Shutdown shutdown) {
    private static final String NAME = "verify";

    /** Every supported etcd takes the host and the port of a unix URL as the name of a socket in its working directory. */
    private static final String CLIENT_SOCKET = "client:0";

    private static final String PEER_URL = "unix://peer:0";

    private static final Duration START_TIMEOUT = Duration.ofMinutes(15);
    private static final Duration POLL = Duration.ofMillis(100);
    private static final int MAX_SOCKET_PATH = 102;

    /** The key and the end of the range are one zero byte in Base64, which selects all keys. */
    private static final String COUNT_ALL = "{\"key\":\"AA==\",\"range_end\":\"AA==\",\"count_only\":true}";

    /**
     * What etcd serves from a backup.
     *
     * @param revision the current revision
     * @param keys the number of keys
     */
    public record Contents(long revision, long keys) {}

    /** Rejects a workspace in which no socket can be reached, because the path of a socket has at most about 100 bytes. */
    public TemporaryEtcd {
        if (workspace.file(CLIENT_SOCKET).toString().getBytes(StandardCharsets.UTF_8).length > MAX_SOCKET_PATH) {
            throw RollcallException.withRemedy(
                    ExitCode.CONFIG,
                    "the path " + workspace.file(CLIENT_SOCKET) + " is too long for a Unix socket",
                    "set --backup-temp-dir to a shorter path, or to a symbolic link",
                    null);
        }
    }

    /**
     * Restores the snapshot and starts etcd, which runs until the workspace is closed.
     *
     * @throws RollcallException with exit code 65 if the data is the reason for a failure
     */
    public Contents serve(DownloadedBackup snapshot) throws IOException {
        DatabaseSummary expected = snapshot.data();
        Path data = workspace.file("data");
        RestoreRun.Target target = new RestoreRun.Target(
                data,
                Optional.empty(),
                NAME,
                PEER_URL,
                NAME + "=" + PEER_URL,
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

    private Contents startAndRead(Path data, DatabaseSummary expected) throws IOException {
        Process etcd = start(
                "etcd",
                "--name=" + NAME,
                "--data-dir=" + data,
                "--listen-peer-urls=" + PEER_URL,
                "--listen-client-urls=unix://" + CLIENT_SOCKET,
                "--advertise-client-urls=unix://" + CLIENT_SOCKET,
                "--quota-backend-bytes=-1");
        Optional<Contents> contents = awaitContents(etcd, workspace.file(CLIENT_SOCKET), expected);
        if (contents.isEmpty()) {
            throw output().failure("etcd cannot start from it", etcd.exitValue());
        }
        return contents.get();
    }

    /** Returns empty if etcd has exited. */
    private Optional<Contents> awaitContents(Process etcd, Path client, DatabaseSummary data) throws IOException {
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
    private static Optional<Contents> read(Path client, DatabaseSummary data) {
        try {
            SocketRequest.Response reply = new SocketRequest("POST", "/v3/kv/range", COUNT_ALL).send(client);
            if (reply.isOk()) {
                JsonObject range = JsonParser.parseString(reply.body()).getAsJsonObject();
                return Optional.of(new Contents(
                        range.getAsJsonObject("header").get("revision").getAsLong(),
                        range.has("count") ? range.get("count").getAsLong() : 0));
            }
            // A backup keeps its authentication. The metrics have both numbers and need no password.
            return ErrorTexts.needsUser(reply.body()) ? fromMetrics(client, data) : Optional.empty();
        } catch (IOException e) {
            return Optional.empty();
        }
    }

    private static Optional<Contents> fromMetrics(Path client, DatabaseSummary data) throws IOException {
        String metrics = new SocketRequest("GET", "/metrics", "").send(client).body();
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
}
