package io.github.rollcall.elbpresence;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.github.rollcall.harness.Ports;
import io.github.rollcall.harness.ToolRunner;
import io.github.rollcall.harness.ToolRunner.Run;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Stops servers that are not the command itself, but its descendants. */
class ElbPresenceLauncherTest extends ElbPresenceScene {
    /** This server needs a second to stop. */
    private static final String SERVER =
            "trap 'sleep 1; echo cleaned; exit' TERM; echo serving >&2; while :; do sleep 0.05; done";

    private static final String LAUNCHER = "sh -c \"$0\"; echo unreachable";

    private final List<ProcessHandle> descendants = new ArrayList<>();

    @AfterEach
    void killTheOrphansOfAFailure() {
        descendants.forEach(ProcessHandle::destroyForcibly);
    }

    private Run withDescendants(Run run) {
        descendants.addAll(commandOf(run));
        return run;
    }

    @Test
    void aServerBehindAShellStopsBeforeTheToolExits() {
        String web = moto.classic();
        Run run = startedProcess("--elb", web, "--", "sh", "-c", LAUNCHER, SERVER);
        withDescendants(run.says("serving").says("ready"));

        assertThat(run.signal("TERM").exit()).as("%s", run).isEqualTo(143);

        assertThat(run.out()).isEqualTo("cleaned\n");
        assertThat(run.err()).containsSubsequence("deregistered", "sent SIGTERM", "name=sh");
        assertThat(moto.members(web)).isEmpty();
    }

    @Test
    void anErrorOfTheToolAlsoStopsTheServer() {
        Run run = startedProcess("--elb", "missing", "--startup-patience", "2s", "--", "sh", "-c", LAUNCHER, SERVER);
        withDescendants(run.says("serving"));

        assertThat(run.exit()).as("%s", run).isEqualTo(78);

        assertThat(run.out()).isEqualTo("cleaned\n");
    }

    @ParameterizedTest
    @EnumSource
    void aRealServerFinishesItsRequestsAndCleansUp(LaunchedServer server) throws IOException {
        for (Map.Entry<String, String> file : LaunchedServer.FILES.entrySet()) {
            Files.writeString(folder.resolve(file.getKey()), file.getValue());
        }
        int port = Ports.next();
        ToolRunner tool = process("--elb", moto.classic(), "--")
                .args(server.command().split(" ", -1))
                .env("PORT", String.valueOf(port))
                .env("PATH", LaunchedServer.node().resolve("bin") + ":" + System.getenv("PATH"))
                .env(
                        "PYTHONPATH",
                        Stream.of("python3-gunicorn", "python3-pkg-resources", "python3-packaging")
                                .map(name -> LaunchedServer.modules(name).toString())
                                .collect(Collectors.joining(":")));
        Run run = closedAfterwards(tool.start(folder, "")).says("ready");
        await().ignoreExceptions().until(() -> get(port, "/").join().equals("up"));
        CompletableFuture<String> slow = get(port, "/slow");
        await().until(() -> Files.exists(folder.resolve("requested")));

        assertThat(withDescendants(run).signal("TERM").exit()).as("%s", run).isEqualTo(143);

        assertThat(folder.resolve("cleaned")).as("%s", run).exists();
        assertThat(slow.join()).isEqualTo("done");
        if (server == LaunchedServer.PIPELINE) {
            assertThat(folder.resolve("log")).hasContent("last line");
        }
    }

    private static CompletableFuture<String> get(int port, String path) {
        return HttpClient.newBuilder()
                .version(HttpClient.Version.HTTP_1_1)
                .build()
                .sendAsync(
                        HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + port + path))
                                .build(),
                        HttpResponse.BodyHandlers.ofString())
                .thenApply(HttpResponse::body);
    }
}
