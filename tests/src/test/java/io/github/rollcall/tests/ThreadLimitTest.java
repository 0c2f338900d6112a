package io.github.rollcall.tests;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.google.gson.JsonObject;
import com.sun.net.httpserver.HttpServer;
import io.github.rollcall.elbpresence.ElbPresenceScene;
import io.github.rollcall.etcd.EtcdConnection;
import io.github.rollcall.etcd.EtcdEntry;
import io.github.rollcall.harness.EtcdServer;
import io.github.rollcall.harness.MetadataServer;
import io.github.rollcall.harness.Ports;
import io.github.rollcall.harness.Tier;
import io.github.rollcall.harness.ToolRun;
import io.github.rollcall.harness.ToolRunner;
import io.github.rollcall.tool.internal.ProcessEntry;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the tools whose command uses up the limit on threads. The limit applies to a user ID that nothing else has. */
class ThreadLimitTest extends ElbPresenceScene {
    private static final AtomicInteger USER = new AtomicInteger(
            1_000_000_000 + 100 * (int) ProcessHandle.current().pid());

    /** This holds every free thread while the file "take" exists. It exits with 3 when the file "exit" appears. */
    private static final String GREEDY = """
            import os, threading, time
            os.chdir(os.environ["FOLDER"])
            release = threading.Event()
            while not os.path.exists("exit"):
                if os.path.exists("take"):
                    release.clear()
                    try:
                        while True:
                            threading.Thread(target=release.wait, daemon=True).start()
                    except RuntimeError:
                        open("full", "w").close()
                else:
                    release.set()
                time.sleep(0.02)
            os._exit(3)
            """;

    private final String user = String.valueOf(USER.incrementAndGet());
    private final String web = moto.classic();

    @BeforeEach
    void letTheUserWrite() throws IOException {
        assumeTrue(System.getProperty("user.name").equals("root"), "only root can change the user ID");
        assumeTrue(Files.exists(Path.of("/usr/bin/python3")), "the command needs Python");
        Files.setPosixFilePermissions(folder, PosixFilePermissions.fromString("rwxrwxrwx"));
    }

    ToolRunner tool(String script) {
        return ToolRunner.withoutJbang(script);
    }

    /** The capability lets the user read the jars in root's home. It does not lift the limit. */
    ToolRunner.Run startLimited(ToolRunner tool, String... launcher) {
        return closedAfterwards(tool.aws(aws.url())
                .on(metadata.closingConnections())
                .env("FOLDER", folder.toString())
                .env("HOME", folder.toString())
                .env("XDG_CACHE_HOME", null)
                .env("XDG_STATE_HOME", null)
                .args("--")
                .args(launcher)
                .args("/usr/bin/python3", "-c", GREEDY)
                .under("prlimit", "--nproc=60")
                .under(
                        "setpriv",
                        "--reuid=" + user,
                        "--regid=" + user,
                        "--clear-groups",
                        "--inh-caps=+dac_read_search",
                        "--ambient-caps=+dac_read_search")
                .start());
    }

    void useUpTheLimit(ToolRun run) throws IOException {
        Files.createFile(folder.resolve("take"));
        eventually(run, () -> Files.exists(folder.resolve("full")));
    }

    static void eventually(ToolRun run, Callable<Boolean> condition) {
        await().atMost(ToolRun.PATIENCE)
                .untilAsserted(() -> assertThat(condition.call()).as("%s", run).isTrue());
    }

    @Test
    void aSpotNoticeDeregistersTheInstanceAndTheServerKeepsRunning() throws IOException {
        ToolRunner.Run run = startLimited(tool("ElbPresence").args("--elb", web, "--leave-on", "spot"))
                .says("ready");
        useUpTheLimit(run);

        metadata.spotNotice("terminate", Instant.now().plusSeconds(120));
        eventually(run, () -> !run.isAlive() || moto.members(web).isEmpty());
        assertThat(moto.members(web)).as("%s", run).isEmpty();
        assertThat(commandOf(run)).as("%s", run).hasSize(1);

        Files.delete(folder.resolve("take"));
        run.says("out of service until the notice ends");
        metadata.without(MetadataServer.SPOT);
        run.says("ready", 2);
        assertThat(moto.members(web)).containsExactly(id);

        Files.createFile(folder.resolve("exit"));
        assertThat(run.exit()).as("%s", run).isEqualTo(3);
        assertThat(moto.members(web)).isEmpty();
        assertThat(run.err()).contains("limit on threads").doesNotContain("error");
    }

    /** Java loses a signal at the limit, so the launcher lets its server use up the limit after the signal. */
    @Test
    void aStopAtTheLimitEndsALaunchedServer() {
        String launcher = "cd \"$FOLDER\"; trap ': > take; until [ -e full ]; do :; done; exit 5' TERM;"
                + " \"$@\" & echo launched >&2; wait";
        ToolRunner.Run run = startLimited(tool("ElbPresence").args("--elb", web), "sh", "-c", launcher, "sh")
                .says("launched")
                .says("ready");
        List<ProcessHandle> launched = commandOf(run);

        try {
            assertThat(run.signal("TERM").exit()).as("%s", run).isEqualTo(5);

            assertThat(launched)
                    .hasSize(2)
                    .allMatch(process -> ProcessEntry.of(process.pid()).isEmpty());
        } finally {
            launched.forEach(ProcessHandle::destroyForcibly);
        }
    }

    @Test
    void aJobKeepsItsLock() throws IOException {
        assertThat(elbPresence("--elb", web, "--register-only").run().exit()).isZero();
        try (EtcdServer server = EtcdServer.start();
                EtcdConnection etcd = server.connect()) {
            ToolRunner.Run run = startLimited(tool("ClusterCron")
                            .args("-v", "--aws-timeout=30s", "--no-overlap", "--job", "greedy")
                            .args("--endpoints", server.url().toString(), "elb", web))
                    .says("started");
            EtcdEntry lock = etcd.all("/").stream()
                    .filter(entry -> entry.key().endsWith("/lock"))
                    .findFirst()
                    .orElseThrow();
            useUpTheLimit(run);

            AtomicLong left = new AtomicLong(secondsLeft(server, lock));
            for (int renewal = 0; renewal < renewals(); renewal++) {
                eventually(run, () -> {
                    long now = secondsLeft(server, lock);
                    return left.getAndSet(now) < now || now < 0;
                });
                assertThat(etcd.get(lock.key())).as("%s", run).contains(lock);
            }

            Files.createFile(folder.resolve("exit"));
            assertThat(run.exit()).as("%s", run).isEqualTo(3);
            assertThat(etcd.get(lock.key())).isEmpty();
            assertThat(run.err()).doesNotContain("cannot start a thread", "lock expired");
        }
    }

    /** The JDK starts the thread for an open connection at different steps, depending on whether the response has a body. */
    @ParameterizedTest
    @ValueSource(strings = {"", "OK"})
    void aJobThatLeavesTheLimitUsedUpKeepsItsExitCodeAndItsPing(String body) throws IOException {
        assertThat(elbPresence("--elb", web, "--register-only").run().exit()).isZero();
        List<String> pings = new CopyOnWriteArrayList<>();
        HttpServer service = HttpServer.create(Ports.loopback(), 0);
        service.createContext("/", request -> {
            pings.add(request.getRequestURI().getPath());
            request.sendResponseHeaders(200, body.isEmpty() ? -1 : body.length());
            request.getResponseBody().write(body.getBytes(StandardCharsets.UTF_8));
            request.close();
        });
        service.start();
        try {
            String url = "http://127.0.0.1:" + service.getAddress().getPort() + "/job";
            // The shell gets "--" as its name, and starts the greedy program in the background.
            ToolRunner.Run run = startLimited(tool("ClusterCron")
                            .args("-v", "--aws-timeout=30s", "--ping", url, "elb", web, "--")
                            .args("sh", "-c", "trap 'exit 5' USR1; \"$@\" & wait"))
                    .says("started");
            eventually(run, () -> pings.contains("/job/start"));
            // As in a long job, the JDK's thread for open connections has exited.
            eventually(run, () -> !threadNames(run).contains("Keep-Alive-Time"));
            useUpTheLimit(run);

            long shell = run.handle().children().findFirst().orElseThrow().pid();
            ToolRunner.command("sh", "-c", "kill -USR1 " + shell).run();

            assertThat(run.exit()).as("%s", run).isEqualTo(5);
            assertThat(pings).as("%s", run).containsExactly("/job/start", "/job/5");
            assertThat(run.err()).doesNotContain("could not report");
        } finally {
            service.stop(0);
            Files.createFile(folder.resolve("exit"));
            await().atMost(ToolRun.PATIENCE)
                    .until(() -> ProcessHandle.allProcesses().noneMatch(process -> isOfTheUser(process.pid())));
        }
    }

    private static String threadNames(ToolRunner.Run run) {
        return ToolRunner.command("sh", "-c", "cat /proc/" + run.handle().pid() + "/task/*/comm")
                .run()
                .out();
    }

    private boolean isOfTheUser(long pid) {
        try {
            String status = Files.readString(Path.of("/proc/" + pid + "/status"));
            return status.contains("\nUid:\t" + user + "\t") && !status.contains("\nState:\tZ");
        } catch (IOException exited) {
            return false;
        }
    }

    /** The long form outlasts the minute after which an idle thread of a pool ends. */
    int renewals() {
        return Tier.size(2, 24);
    }

    private static long secondsLeft(EtcdServer server, EtcdEntry key) {
        JsonObject lease = new JsonObject();
        lease.addProperty("ID", String.valueOf(key.lease()));
        JsonObject response = server.ask("lease/timetolive", lease);
        return response.has("TTL") ? response.get("TTL").getAsLong() : 0;
    }
}
