package io.github.rollcall.containers;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.github.rollcall.harness.DockerServer;
import io.github.rollcall.harness.Tier;
import io.github.rollcall.harness.ToolRunner;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs examples/compose/deploy.sh with the real Compose. {@link DeployInterruptionTest} interrupts it at every step. */
@Order(3)
@Tag(Tier.LONG)
class ComposeDeployTest {
    private static final String FAST = "healthcheck: {interval: 500ms, timeout: 20s}, stop_grace_period: 1s";
    private static final String MTU = "{driver_opts: {com.docker.network.driver.mtu: '1400'}}";
    private static final String HOOK = ", post_start: [{command: touch /hooked}]";

    @TempDir
    private Path folder;

    private DockerServer docker;
    private ComposeProject shop;

    @BeforeEach
    void start() throws IOException {
        ComposeProject.mustBeThere();
        docker = DockerServer.start();
        ComposeProject.buildImage(docker, folder, "first");
        shop = new ComposeProject(docker, "shop", folder);
    }

    @AfterEach
    void stop() {
        if (docker != null) {
            docker.close();
        }
    }

    private ToolRunner deploy(int joinSeconds) {
        return shop.deploy("api").env("JOIN_SECONDS", "" + joinSeconds).env("DRAIN_SECONDS", "0");
    }

    private List<String> containers(String filter) {
        return docker.docker("ps", "--all", "--quiet", "--filter", filter)
                .lines()
                .toList();
    }

    private List<String> all() {
        return containers("name=shop");
    }

    private List<String> healthy() {
        return containers("health=healthy");
    }

    @Test
    void aSharedMarkerIsRefusedAndTheOldReplicasStillServe() throws IOException {
        shop.override(FAST + ", volumes: ['" + Files.createDirectory(folder.resolve("shm")) + ":/dev/shm']");
        shop.compose("up", "-d");
        await().until(() -> healthy().size() == 1);
        List<String> old = all();

        ToolRunner.Run run = deploy(0).run();

        assertThat(run.exit()).as("%s", run).isEqualTo(78);
        assertThat(run.err()).contains("share /dev/shm");
        assertThat(all()).isEqualTo(old).isEqualTo(healthy());
        assertThat(folder.resolve("shm")).isEmptyDirectory();
    }

    @Test
    void aFailedReplicaLeavesItsHealthCheckAndAPrivateLog() throws IOException {
        shop.override(FAST);
        shop.compose("up", "-d");
        await().until(() -> healthy().size() == 1);
        shop.override(FAST + ", command: 'sh -c \"echo secret >&2; sleep 600\"', logging: {driver: json-file}");

        ToolRunner.Run run = deploy(0).run();

        assertThat(run.exit()).as("%s", run).isEqualTo(1);
        assertThat(run.err())
                .containsOnlyOnce("Connection refused")
                .contains("(exit code 1)")
                .doesNotContain("secret");
        Path log = Path.of(run.err().replaceFirst("(?s).*new replica is in (\\S+).*", "$1"));
        assertThat(log).hasContent("secret");
        assertThat(Files.getPosixFilePermissions(log)).isEqualTo(PosixFilePermissions.fromString("rw-------"));
    }

    @Test
    void aChangedNetworkIsRefusedAndAnAddedNetworkIsDeployed() throws IOException {
        shop.override(FAST);
        shop.compose("up", "-d");
        await().until(() -> healthy().size() == 1);
        List<String> old = all();
        String startedAt = docker.docker("inspect", "--format", "{{.State.StartedAt}}", old.get(0));
        shop.overrideFile("services: {api: {" + FAST + "}}\nnetworks: {default: " + MTU + "}\n");

        ToolRunner.Run refused = deploy(0).env("COMPOSE_PROGRESS", "quiet").run();

        assertThat(refused.exit()).as("%s", refused).isEqualTo(78);
        assertThat(refused.err()).contains("would stop shop-api-1");
        assertThat(all()).isEqualTo(old).isEqualTo(healthy());
        assertThat(docker.docker("inspect", "--format", "{{.State.StartedAt}}", old.get(0)))
                .isEqualTo(startedAt);
        assertThat(docker.docker("volume", "ls", "--quiet")).isBlank();

        shop.overrideFile(
                "services: {api: {" + FAST + ", networks: [default, more]}}\nnetworks: {more: " + MTU + "}\n");

        ToolRunner.Run added = deploy(0).run();

        assertThat(added.exit()).as("%s", added).isZero();
        assertThat(all()).hasSize(1).doesNotContainAnyElementsOf(old).isEqualTo(containers("network=shop_more"));
    }

    @Test
    void aPostStartHookCausesNoWarningAndHidesNoChangedNetwork() throws IOException {
        shop.override(FAST + HOOK);
        shop.compose("up", "-d");
        await().until(() -> healthy().size() == 1);
        List<String> old = all();

        ToolRunner.Run run = deploy(0).run();

        assertThat(run.exit()).as("%s", run).isZero();
        assertThat(ComposeProject.messages(run)).isEmpty();
        List<String> deployed = all();
        assertThat(deployed).hasSize(1).doesNotContainAnyElementsOf(old);
        assertThat(docker.docker("diff", deployed.get(0))).contains("A /hooked");

        shop.overrideFile("services: {api: {" + FAST + HOOK + "}}\nnetworks: {default: " + MTU + "}\n");

        ToolRunner.Run refused = deploy(0).run();

        assertThat(refused.exit()).as("%s", refused).isEqualTo(78);
        assertThat(refused.err()).contains("would stop shop-api-2");
        assertThat(all()).isEqualTo(deployed).isEqualTo(healthy());
    }

    @Test
    void aDryRunThatFailsBeforeTheHookStillWarns() throws IOException {
        shop.override(FAST + HOOK);
        shop.compose("up", "-d");
        await().until(() -> healthy().size() == 1);
        List<String> old = all();
        // Compose misses the secret after it has created the container.
        shop.overrideFile(
                "services: {api: {" + FAST + HOOK + ", secrets: [key]}}\nsecrets: {key: {environment: NOT_SET}}\n");

        ToolRunner.Run run = deploy(0).run();

        assertThat(run.exit()).as("%s", run).isEqualTo(1);
        assertThat(run.err()).contains("warning: cannot find out whether Compose would stop a replica", "NOT_SET");
        assertThat(all()).isEqualTo(old).isEqualTo(healthy());
    }

    @Test
    void pruningVolumesDuringADeploymentDoesNotFailIt() throws IOException {
        // The new replica is not healthy until the test has pruned the volumes.
        Path gate = Files.createDirectory(folder.resolve("gate"));
        shop.override(FAST);
        shop.compose("up", "-d");
        await().until(() -> healthy().size() == 1);
        List<String> old = all();
        shop.override("healthcheck: {interval: 500ms, timeout: 20s, start_period: 10m, test: 'test -e /gate/open'},"
                + " stop_grace_period: 1s, volumes: ['" + gate + ":/gate']");

        try (ToolRunner.Run run = deploy(0).start()) {
            await().until(() -> all().size() == 2);
            // Since Docker 23, named volumes are pruned only with --all. Earlier versions do not have that option.
            String pruned = docker.docker("volume", "prune", "--help").contains("--all")
                    ? docker.docker("volume", "prune", "--force", "--all")
                    : docker.docker("volume", "prune", "--force");
            assertThat(pruned).contains("shop_api_deploying");
            Files.createFile(gate.resolve("open"));

            assertThat(run.exit()).as("%s", run).isZero();
            assertThat(ComposeProject.messages(run)).isEmpty();
        }
        assertThat(all()).hasSize(1).doesNotContainAnyElementsOf(old).isEqualTo(healthy());
    }

    @Test
    void aSkippedMigrationIsNamedWithACommandThatRunsIt() throws IOException {
        String file =
                """
                services:
                  api:
                    <<: {%s}
                    depends_on:
                      db: {condition: service_started}
                      migrate: {condition: service_completed_successfully}
                  db: {image: "nginx:stable-alpine", depends_on: {init: {condition: service_completed_successfully}}}
                  init: {image: "nginx:stable-alpine", command: "sh -c :"}
                  migrate: {image: "nginx:stable-alpine", command: "sh -c 'echo migrated'"}
                  %s
                """;
        shop.overrideFile(file.formatted(FAST, "retired: {image: 'nginx:stable-alpine'}"));
        shop.compose("up", "-d");
        await().until(() -> healthy().size() == 1);
        shop.overrideFile(file.formatted(FAST, ""));

        // The removal of an orphan is requested, so it is no reason to refuse.
        ToolRunner.Run run = deploy(0).env("COMPOSE_REMOVE_ORPHANS", "true").run();

        assertThat(run.exit()).as("%s", run).isZero();
        assertThat(ComposeProject.messages(run))
                .singleElement()
                .asString()
                .endsWith("docker compose run --rm --no-deps migrate");
        assertThat(shop.compose("run", "--rm", "--no-deps", "migrate")).isEqualTo("migrated");
    }

    @Test
    void skippedPreStartStepsCauseAWarning() throws IOException {
        Path data = Files.createDirectory(folder.resolve("data"));
        // Compose omits a service with a profile from its configuration, unless the service is named.
        shop.override(FAST + ", profiles: [web], volumes: ['" + data + ":/data'],"
                + " pre_start: [{command: [touch, /data/migrated]}]");
        shop.compose("up", "-d", "api");
        await().until(() -> healthy().size() == 1);
        Files.delete(data.resolve("migrated"));

        ToolRunner.Run run = deploy(0).run();

        assertThat(run.exit()).as("%s", run).isZero();
        assertThat(data).isEmptyDirectory();
        assertThat(ComposeProject.messages(run))
                .singleElement()
                .asString()
                .contains("warning", "pre_start")
                .endsWith("docker compose run --rm --no-deps api COMMAND");
        shop.compose("run", "--rm", "--no-deps", "api", "touch", "/data/migrated");
        assertThat(data.resolve("migrated")).exists();
    }

    @Test
    void anImageIsBuiltOnceAndTheReplicasRunIt() throws IOException {
        Path context = Files.createDirectory(folder.resolve("context"));
        Files.writeString(context.resolve("Dockerfile"), "FROM nginx:stable-alpine\nLABEL built=yes\n");
        shop.override(FAST);
        shop.compose("up", "-d");
        await().until(() -> healthy().size() == 1);
        shop.override(
                FAST + ", image: shop-api, pull_policy: build, build: {no_cache: true, context: '" + context + "'}");

        // The classic builder needs no plugin.
        ToolRunner.Run run = deploy(0).env("DOCKER_BUILDKIT", "0").run();

        assertThat(run.exit()).as("%s", run).isZero();
        assertThat(run.out() + run.err()).containsOnlyOnce("LABEL built=yes");
        assertThat(docker.docker("inspect", "--format", "{{.Image}}", all().get(0)))
                .isEqualTo(docker.docker("image", "inspect", "--format", "{{.Id}}", "shop-api"));
    }

    @Test
    void crashingReplicasAreReplacedDespiteAnInterruption() throws IOException {
        shop.override(FAST + ", command: 'sh -c \"exit 1\"'");
        shop.compose("up", "-d", "--scale", "api=2");
        await().until(() -> containers("status=restarting").size() == 2);
        shop.override(FAST);
        try (ToolRunner.Run interrupted = deploy(600).start()) {
            await().until(() -> healthy().size() == 2);
            assertThat(interrupted.signal("TERM").exit()).as("%s", interrupted).isEqualTo(143);
        }
        List<String> old = all();

        ToolRunner.Run run = deploy(0).start();

        // This run replaces four replicas, and calls Docker several times for each.
        assertThat(run.exit(Duration.ofMinutes(5))).as("%s", run).isZero();
        assertThat(all()).hasSize(2).doesNotContainAnyElementsOf(old).isEqualTo(healthy());
        assertThat(docker.docker("volume", "ls", "--quiet")).isBlank();
    }

    @Test
    void anAnnouncedProxyAndAChangedNumberOfReplicasCauseWarnings() throws IOException {
        String file =
                """
                services:
                  api: {%s, labels: !reset {}, deploy: {replicas: %d}}
                  front:
                    image: nginx:stable-alpine
                    profiles: [edge]
                    depends_on: [api]
                    labels: {rollcall.announce: alb/us-east-1/front/multiple}
                  worker: {image: "nginx:stable-alpine", depends_on: [api]}
                """;
        shop.overrideFile(file.formatted(FAST, 1));
        shop.compose("--profile", "edge", "up", "-d");
        await().until(() -> healthy().size() == 1);
        shop.overrideFile(file.formatted(FAST, 2));

        ToolRunner.Run run = deploy(0).run();

        assertThat(run.exit()).as("%s", run).isZero();
        List<String> messages = ComposeProject.messages(run);
        assertThat(messages).hasSize(2).first().asString().contains("warning", "front depends on api");
        List<String> deployed = healthy();
        assertThat(deployed).hasSize(1);
        shop.compose(messages.get(1).replaceFirst(".*: docker compose ", "").split(" ", -1));
        assertThat(containers("name=shop-api")).hasSize(2).containsAll(deployed);
    }

    @Test
    void aMissingHealthCheckIsNamed() throws IOException {
        shop.override("healthcheck: !reset null");
        shop.compose("up", "-d");
        List<String> old = all();
        for (String check : List.of("!reset null", "!override {disable: true}", "!override {interval: 1s}")) {
            shop.override("healthcheck: " + check);

            ToolRunner.Run run = deploy(0).run();

            assertThat(run.exit()).as("%s", run).isEqualTo(1);
            assertThat(run.err()).contains("api has no health check").doesNotContain("healthy");
            assertThat(all()).isEqualTo(old);
        }
    }

    /** With {@code --dns}, a replica without a label is published, and its health check can read the marker in a script. */
    @Test
    void aFirstLabelStillWithdrawsAReplicaThatTestsTheMarker() throws IOException {
        shop.override("labels: !reset {}, healthcheck: {interval: 3s, timeout: 20s}");
        shop.compose("up", "-d", "--wait");
        shop.override(FAST);

        try (ToolRunner.Run run = deploy(0).start()) {
            assertThat(run.exit()).as("%s", run).isZero();
        }
        // Docker rounds a relative time down to a whole second, which can omit the last events.
        String end = String.valueOf(System.currentTimeMillis() / 1000 + 2);
        assertThat(docker.docker("events", "--since", "1h", "--until", end, "--filter", "container=shop-api-1"))
                .containsSubsequence("health_status: unhealthy", "container kill");
    }
}
