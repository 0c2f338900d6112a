package io.github.rollcall.elbpresence.daemon;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.github.rollcall.elbpresence.daemon.DescendantRule.Remaining;
import io.github.rollcall.harness.InProcess;
import io.github.rollcall.harness.Ports;
import io.github.rollcall.harness.Simulation;
import io.github.rollcall.tool.Log;
import io.github.rollcall.tool.Shutdown;
import io.github.rollcall.tool.internal.ProcessEntry;
import io.github.rollcall.tool.internal.Timeline;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class SupervisedCommandTest {
    /** This process survives SIGTERM, and records it. */
    private static final String STUBBORN =
            "trap 'echo term >> signals' TERM; echo $$ > pid; while :; do sleep 0.05; done";

    private static final String FORKING_SERVER = """
            import os, socketserver, time
            server = os.getpid()
            class Slow(socketserver.BaseRequestHandler):
                def handle(self):
                    open("requested", "w").close()
                    while os.getppid() == server:
                        time.sleep(0.05)
                    time.sleep(4)
                    self.request.sendall(b"done")
                    open("finished", "w").close()
            listener = socketserver.ForkingTCPServer(("127.0.0.1", %d), Slow)
            print(server, file=open("pid", "w"), flush=True)
            listener.serve_forever()
            """;

    /** Each wait takes a second. Every poll reads all processes of the machine, which is slow beside the boot tests. */
    private record LongWaits(Timeline host) implements Timeline {
        @Override
        public void await(Duration limit, CompletableFuture<?>... events) {
            host.await(Duration.ofSeconds(1), events);
        }

        @Override
        public long nanoTime() {
            return host.nanoTime();
        }

        @Override
        public Instant instant() {
            return host.instant();
        }

        @Override
        public double random() {
            return host.random();
        }

        @Override
        public void start(String name, Runnable task) {
            host.start(name, task);
        }
    }

    private final Shutdown shutdown = Shutdown.byCode();
    private Optional<ProcessHandle> helper = Optional.empty();

    @TempDir
    Path folder;

    @AfterEach
    void killTheHelper() {
        helper.ifPresent(ProcessHandle::destroyForcibly);
    }

    /** Starts a launcher that runs its argument as a script. That script writes its process ID into the file "pid". */
    private SupervisedCommand launch(String launcher, String script, Timeline timeline) {
        SupervisedCommand command = new SupervisedCommand(
                List.of("sh", "-c", "cd \"$0\"; exec >/dev/null 2>&1; " + launcher, folder.toString(), script),
                shutdown,
                timeline,
                () -> {});
        helper = ProcessHandle.of(await().ignoreExceptions()
                .until(
                        () -> Long.valueOf(
                                Files.readString(folder.resolve("pid")).strip()),
                        pid -> pid > 0));
        return command;
    }

    private boolean isHelperRunning() {
        return ProcessEntry.of(helper.orElseThrow().pid()).isPresent();
    }

    @ParameterizedTest
    @CsvSource({"true, true, true", "true, false, false", "false, true, false"})
    void warnsOnlyIfTheToolAndTheCommandAreStoppedTogether(boolean toTool, boolean toCommand, boolean warns) {
        String log = InProcess.logOf(() -> {
            SupervisedCommand command = new SupervisedCommand(
                    List.of("sh", "-c", toCommand ? "kill -TERM $$" : "exec sleep 600"),
                    shutdown,
                    Timeline.system(),
                    () -> {});
            // The exit of the command can be noticed before the signal.
            await().until(() -> !toCommand || !command.isRunning());
            if (toTool) {
                shutdown.signalled("TERM", Log.of("test"));
            }

            assertThat(command.stop(0)).isEqualTo(143);
        });

        assertThat(log.matches("(?s).*warning.*only elb-presence may get the stop signal.*"))
                .isEqualTo(warns);
    }

    @Test
    void aHelperWithoutAHandlerIsStoppedAndTheExitCodeIsTheCommands() {
        SupervisedCommand command =
                launch("trap 'exit 3' TERM; sh -c \"$1\" & wait", "echo $$ > pid; exec sleep 600", Timeline.system());

        assertThat(command.stop(0)).isEqualTo(3);

        assertThat(isHelperRunning()).isFalse();
    }

    @ParameterizedTest
    @CsvSource(
            quoteCharacter = '`',
            value = {"sh, trap '' TERM;", "setsid sh, trap exit TERM;"})
    void aHelperThatIgnoresTheSignalOrHasItsOwnSessionIsLeftAlone(String shell, String trap) {
        SupervisedCommand command = launch(
                shell + " -c \"$1\" & wait", trap + " echo $$ > pid; while :; do sleep 0.05; done", Timeline.system());

        assertThat(InProcess.logOf(() -> command.stop(0))).isEmpty();

        assertThat(isHelperRunning()).isTrue();
    }

    /**
     * The first step of the pipeline ends after the launcher has exited, and its shell then starts the server. That shell catches
     * SIGTERM, so it waits for the server. In the second row, the launcher's own handler starts the server.
     */
    @ParameterizedTest
    @ValueSource(
            strings = {
                "{ trap exit TERM; sh -c \"$1\"; sh -c \"$SERVER\" & wait; } | cat",
                "trap 'sh -c \"$SERVER\" & sleep 2; exit' TERM; sh -c \"$1\" & wait"
            })
    void aServerThatStartsDuringTheStopIsStopped(String launcher) throws IOException {
        SupervisedCommand command = launch(
                "export TOP=$$ SERVER='echo $$ > server; exec sleep 600'; " + launcher,
                "echo $$ > pid; while kill -0 $TOP; do sleep 0.05; done",
                Timeline.system());

        command.stop(0);

        helper = ProcessHandle.of(
                Long.parseLong(Files.readString(folder.resolve("server")).strip()));
        assertThat(helper.flatMap(server -> ProcessEntry.of(server.pid()))).isEmpty();
    }

    /** The request lasts until 4 seconds after the server's exit. */
    @ParameterizedTest
    @ValueSource(strings = {"exec python3 -c \"$1\"", "python3 -c \"$1\" | cat"})
    void aChildOfAForkingServerFinishesItsRequest(String launcher) throws IOException {
        int port = Ports.next();
        SupervisedCommand command = launch(launcher, FORKING_SERVER.formatted(port), Timeline.system());
        try (Socket client = new Socket(InetAddress.getLoopbackAddress(), port)) {
            await().until(() -> Files.exists(folder.resolve("requested")));

            assertThat(command.stop(0)).isEqualTo(143);

            assertThat(folder.resolve("finished")).exists();
            assertThat(client.getInputStream()).hasContent("done");
        }
    }

    /** A load balancer keeps idle connections open. */
    @Test
    void aConnectionToTheServerItselfDoesNotDelayItsSignal() throws IOException {
        int port = Ports.next();
        String server = FORKING_SERVER
                .replace("Forking", "Threading")
                .replace("os.getppid() == server", "True")
                .formatted(port);
        Process launcher = new ProcessBuilder("sh", "-c", "python3 -c \"$0\"; exit", server)
                .directory(folder.toFile())
                .start();
        await().until(() -> Files.exists(folder.resolve("pid")));
        helper = launcher.children().findFirst();
        try (Socket _ = new Socket(InetAddress.getLoopbackAddress(), port)) {
            await().until(() -> Files.exists(folder.resolve("requested")));

            assertThat(new Descendants(launcher).listAgain())
                    .extracting(Remaining::hasRequest)
                    .containsExactly(false);
        }
    }

    @Test
    void aCommandThatExitsByItselfKeepsItsHelper() {
        SupervisedCommand command = launch("sh -c \"$1\" & exit 4", STUBBORN, Timeline.system());
        await().until(() -> !command.isRunning());

        assertThat(command.stop(0)).isEqualTo(4);

        assertThat(isHelperRunning()).isTrue();
        assertThat(folder.resolve("signals")).doesNotExist();
    }

    @Test
    void aProcessGetsOneSignalAndIsNotKilledAfterTheWait() {
        try (Simulation simulation = new Simulation()) {
            SupervisedCommand command = launch("sh -c \"$1\"; exit", STUBBORN, new LongWaits(simulation.host()));

            String log = InProcess.logOf(() -> assertThat(command.stop(0)).isEqualTo(143));

            assertThat(simulation.elapsed()).isEqualTo(Duration.ofSeconds(60));
            assertThat(log).containsOnlyOnce("sent SIGTERM").contains("still running 60s after its exit", "sh[");
        }
        await().until(() -> Files.exists(folder.resolve("signals")));
        assertThat(isHelperRunning()).isTrue();
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aSecondSignalKillsTheDescendants(boolean hasCommandExited) {
        SupervisedCommand command = launch("sh -c \"$1\"; exit", STUBBORN, Timeline.system());
        shutdown.signalled("TERM", Log.of("test"));
        if (hasCommandExited) {
            Timeline.system().start("stop", () -> command.stop(0));
            await().until(() -> !command.isRunning());
        }

        shutdown.signalled("INT", Log.of("test"));

        await().until(() -> !command.isRunning() && !isHelperRunning());
    }
}
