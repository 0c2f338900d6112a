package io.github.rollcall.containers.watch;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.github.rollcall.containers.EtcdPresenceScene;
import io.github.rollcall.containers.docker.DockerContainers;
import io.github.rollcall.containers.docker.RunningContainer;
import io.github.rollcall.harness.DockerProxy;
import io.github.rollcall.tool.Durations;
import io.github.rollcall.tool.Shutdown;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** {@link ContainerWatcher} before a real Docker. */
public class ContainerWatcherTest extends EtcdPresenceScene {
    private static final Duration TIMEOUT = Duration.ofSeconds(10);

    private final List<Map<String, String>> states = new CopyOnWriteArrayList<>();

    private volatile String health;
    private volatile Duration ahead = Duration.ZERO;
    private ContainerWatcher watcher;

    /** As a command has them. */
    public static PresenceOptions options(String... args) {
        Line line = new Line();
        new CommandLine(line)
                .registerConverter(Duration.class, Durations::parse)
                .parseArgs(args);
        return line.options;
    }

    @Command
    private static final class Line {
        @Mixin
        private PresenceOptions options;
    }

    private void watching(String host, Duration interval, String... more) {
        Shutdown shutdown = new Shutdown(
                () -> System.nanoTime() + ahead.toNanos(),
                (time, stopped) -> CompletableFuture.anyOf(
                                stopped,
                                new CompletableFuture<>().completeOnTimeout(null, time.toNanos(), TimeUnit.NANOSECONDS))
                        .join(),
                code -> {});
        DockerContainers docker = new DockerContainers(host, Map.of(), TIMEOUT);
        List<String> args = new ArrayList<>(List.of(more));
        args.addAll(List.of("--container", web + "," + db, "--interval", Durations.format(interval)));
        PresenceOptions options = options(args.toArray(String[]::new));
        watcher = new ContainerWatcher(docker, options, container -> false, containers -> {}, shutdown);
        Thread thread = new Thread(() -> watcher.run(containers -> {
            health = containers.stream().map(RunningContainer::health).collect(Collectors.joining());
            states.add(containers.stream()
                    .collect(Collectors.toMap(
                            RunningContainer::name, RunningContainer::state, (a, b) -> b, TreeMap::new)));
        }));
        closed(() -> {
            shutdown.request("the test is over");
            thread.join(10_000);
            assertThat(thread.isAlive()).as("the watcher's thread").isFalse();
        });
        thread.start();
    }

    private Map<String, String> last() {
        return states.get(states.size() - 1);
    }

    /** A list of Docker's with a container that runs. */
    private String listed(String id, String health) {
        return "[{\"Id\":\"%s\",\"Names\":[\"/%s\"],\"State\":\"running\",\"Status\":\"Up 1 minute (%s)\"}]"
                .formatted(id, web, health);
    }

    private void awaitLists() {
        int before = states.size();
        await().until(() -> states.size() > before + 2);
    }

    @Test
    void eventsThatStayAwayForAnIntervalAreAskedForAgain() {
        DockerProxy proxy = closed(DockerProxy.before(docker()));
        proxy.swallowEvents();
        watching(proxy.host(), Duration.ofSeconds(1));

        await().until(() -> proxy.eventStreams() > 2);

        assertThat(watcher.whyNotReady()).as("silence is no failure").isNull();
    }

    @Test
    void whereEventsEndAtOnceContainersAreListedAgainAndAgain() {
        DockerProxy proxy = closed(DockerProxy.before(docker()));
        proxy.answerEvents("");
        watching(proxy.host(), Duration.ofHours(1));
        await().until(() -> !states.isEmpty());

        container(web);

        await().until(() -> last().equals(Map.of(web, "running")));
        assertThat(proxy.eventStreams()).as("about one a second").isLessThan(20);
    }

    @Test
    void aRestartOfWhichNoEventTellsEndsAStop() {
        DockerProxy proxy = closed(DockerProxy.before(docker()));
        String id = container(web);
        watching(proxy.host(), Duration.ofHours(1), "--withdraw-on-stop-signal");
        await().until(() -> !states.isEmpty());
        // As process 1 it ignores a signal for which it has no handler.
        docker().docker("kill", "--signal", "TERM", web);
        await().until(() -> last().equals(Map.of(web, "stopping")));

        proxy.answerLists("{}");
        container(db);
        await().until(() -> watcher.whyNotReady() != null);
        proxy.answerLists(null);
        await().until(() -> last().containsKey(db));
        assertThat(last()).as("after a list that failed").containsEntry(web, "stopping");

        proxy.swallowEvents();
        proxy.answerLists(listed(id, "healthy"));
        docker().docker("restart", "-t", "0", web);
        proxy.cut();

        await().until(() -> last().equals(Map.of(web, "running")));
    }

    @Test
    void aContainerThatOutlivesItsStopSignalIsBackAfterAWhile() {
        container(web);
        watching(docker().host(), Duration.ofSeconds(1), "--withdraw-on-stop-signal");
        await().until(() -> !states.isEmpty());
        docker().docker("kill", "--signal", "QUIT", web);
        await().until(() -> last().equals(Map.of(web, "stopping")));

        ahead = Duration.ofMinutes(6);

        await().until(() -> last().equals(Map.of(web, "running")));
    }

    /** Returns once a container that was killed is not seen any more. @return what still lists it as running */
    private DockerProxy afterADeathThatIsNotListed() {
        DockerProxy proxy = closed(DockerProxy.before(docker()));
        proxy.answerLists(listed(container(web), "healthy"));
        watching(proxy.host(), Duration.ofHours(1));
        await().until(() -> states.contains(Map.of(web, "running")));
        docker().docker("kill", web);
        await().until(() -> states.contains(Map.of()));
        return proxy;
    }

    @Test
    void aContainerThatDiesIsGoneBeforeDockersListShowsIt() {
        afterADeathThatIsNotListed();

        ahead = Duration.ofMinutes(1);

        await("as after a start that was missed").until(() -> last().equals(Map.of(web, "running")));
    }

    @Test
    void aDeathIsForgottenWhereAStartMayHaveBeenMissed() {
        DockerProxy proxy = afterADeathThatIsNotListed();
        await("the stream that follows the last death").until(() -> proxy.eventStreams() > 1);
        proxy.cut();

        await().until(() -> last().equals(Map.of(web, "running")));
    }

    /** As where systemd keeps Docker's socket open while Docker is restarted. */
    @Test
    void whatEndsWhileDockerDoesNotAnswerIsNotHealthyAnyMore() {
        DockerProxy proxy = closed(DockerProxy.before(docker()));
        String id = container(web);
        proxy.answerLists(listed(id, "healthy"));
        watching(proxy.host(), Duration.ofHours(1));
        await().until(() -> "healthy".equals(health));

        proxy.holdLists();
        proxy.answerLists("{}");
        container(db);
        await().until(() -> proxy.eventStreams() > 1);
        docker().docker("restart", "-t", "0", web);
        proxy.answerLists(listed(id, "health: starting"));
        proxy.letListsGo();

        await().until(() -> "starting".equals(health));
    }

    /** Podman tells of none where it cannot read one of those that are asked for. */
    @Test
    void containersAreAskedForByName() {
        DockerProxy proxy = closed(DockerProxy.before(docker()));
        proxy.allowOnly("/containers/json.*name.*" + web + ".*", "/events", "/networks");
        container(web);
        watching(proxy.host(), Duration.ofHours(1));

        await().until(() -> states.contains(Map.of(web, "running")));
    }

    @Test
    void whereHealthIsIgnoredDockerIsNotAskedForIt() {
        DockerProxy proxy = closed(DockerProxy.before(docker()));
        proxy.allowOnly("/containers/json", "/events", "/networks");
        String id = container(web);
        proxy.answerLists(listed(id, "healthy"));
        watching(proxy.host(), Duration.ofSeconds(1), "--ignore-health");
        await().until(() -> "healthy".equals(health));

        proxy.answerLists(listed(id, "unhealthy"));
        awaitLists();

        assertThat(health).as("as it was, without a question that is refused").isEqualTo("healthy");
    }

    @Test
    void aContainerOfWhichDockerTellsNothingHoldsUpNoOther() {
        DockerProxy proxy = closed(DockerProxy.before(docker()));
        proxy.allowOnly("/containers/json", "/events", "/networks");
        container(web, "--health-cmd", "true", "--health-interval", "5s");
        watching(proxy.host(), Duration.ofHours(1));
        await().until(() -> "healthy".equals(health));

        docker().docker("pause", web);
        await().until(() -> last().equals(Map.of(web, "paused")));
        docker().docker("unpause", web);
        await().until(() -> "unhealthy".equals(health));
        container(db);

        await().until(() -> last().equals(Map.of(web, "running", db, "running")));
    }

    @Test
    void aPauseDoesNotMakeAHealthyContainerUnhealthy() {
        container(web, "--health-cmd", "true", "--health-interval", "5s");
        watching(docker().host(), Duration.ofHours(1));
        await().until(() -> "healthy".equals(health));

        docker().docker("pause", web);
        await().until(() -> last().equals(Map.of(web, "paused")));
        docker().docker("unpause", web);
        await().until(() -> last().equals(Map.of(web, "running")));

        assertThat(health).as("before the next check").isEqualTo("healthy");
    }

    /** As after a restart of it with {@code live-restore}. */
    @Test
    void aForgottenHealthHoldsUntilTheContainerIsStartedAgain() {
        DockerProxy proxy = closed(DockerProxy.before(docker()));
        String id =
                container(web, "--health-cmd", "test ! -e /ill", "--health-interval", "1s", "--health-retries", "99");
        watching(proxy.host(), Duration.ofSeconds(1));
        await().until(() -> "healthy".equals(health));

        proxy.answerLists(listed(id, "health: starting"));
        docker().docker("exec", web, "/bin/busybox", "touch", "/ill");
        await("a check that fails")
                .until(() -> !docker().docker("inspect", "--format", "{{.State.Health.FailingStreak}}", web)
                        .strip()
                        .equals("0"));
        awaitLists();
        assertThat(health).as("one is not enough for Docker").isEqualTo("healthy");

        // Docker's list may have a container that has ended.
        proxy.answerLists(listed(id, "healthy"));
        docker().docker("stop", "-t", "0", web);
        awaitLists();
        proxy.answerLists(listed(id, "health: starting"));
        docker().docker("start", web);
        await("another start").until(() -> "starting".equals(health));

        proxy.answerLists(listed(id, "healthy"));
        await().until(() -> "healthy".equals(health));
        proxy.answerLists(listed(id, "health: starting").replace("1 minute", "3 seconds"));
        await("a start without an event").until(() -> "started".equals(health));
    }

    @ParameterizedTest
    @ValueSource(strings = {"{}", "null", "{\"signal\":null}"})
    void aSignalThatIsNotNamedIsNoStopSignal(String attributes) {
        String event = "{\"Type\":\"container\",\"Action\":\"kill\",\"Actor\":{\"ID\":\"" + container(web)
                + "\",\"Attributes\":%s}}\n";
        DockerProxy proxy = closed(DockerProxy.before(docker()));
        proxy.answerEvents(event.formatted(attributes));
        watching(proxy.host(), Duration.ofHours(1), "--withdraw-on-stop-signal");

        await().until(() -> states.size() > 5);
        assertThat(states).containsOnly(Map.of(web, "running"));

        proxy.answerEvents(event.formatted("{\"signal\":\"15\"}"));
        await("one that is").until(() -> states.contains(Map.of(web, "stopping")));
    }
}
