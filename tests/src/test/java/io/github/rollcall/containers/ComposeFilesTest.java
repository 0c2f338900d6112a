package io.github.rollcall.containers;

import static io.github.rollcall.containers.ComposeProject.messages;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.github.rollcall.compatibility.Release;
import io.github.rollcall.harness.DockerServer;
import io.github.rollcall.harness.Tier;
import io.github.rollcall.harness.ToolRunner;
import io.github.rollcall.harness.ToolRunner.Run;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs deploy.sh with the real Compose, for a service whose production settings are in further files. */
@Order(3)
class ComposeFilesTest {
    private static final String SCRIPT = "examples/compose/deploy.sh";
    private static final String DEPLOY = "sh deploy.sh api";
    private static final String START = "docker compose -f compose.yaml -f live.yaml --env-file live.env up --detach";
    private static final String COMPOSE_YAML =
            """
            name: shop
            services:
              api:
                image: nginx:stable-alpine
                labels: {stage: "${STAGE:-development}"}
                healthcheck: {test: test ! -e /dev/shm/draining, interval: 500ms, timeout: 20s, retries: 1}
                stop_grace_period: 1s
            """;
    private static final String LIVE_YAML =
            "services: {api: {labels: {rollcall.80.announce: alb/us-east-1/api/multiple}}}\n";

    @TempDir
    private Path folder;

    private DockerServer docker;
    private ComposeProject shop;

    @BeforeEach
    void startDocker() throws IOException {
        ComposeProject.mustBeThere();
        docker = DockerServer.start();
        ComposeProject.buildImage(docker, folder, "first");
        shop = new ComposeProject(docker, "shop", folder);
    }

    @AfterEach
    void stopDocker() {
        if (docker != null) {
            docker.close();
        }
    }

    /** Creates the folder of one release of the service. */
    private Path release(String name) throws IOException {
        Path release = Files.createDirectories(folder.resolve(name));
        Files.writeString(release.resolve("compose.yaml"), COMPOSE_YAML);
        Files.writeString(release.resolve("live.yaml"), LIVE_YAML);
        Files.writeString(release.resolve("live.env"), "STAGE=production\n");
        Files.copy(ToolRunner.root().resolve(SCRIPT), release.resolve("deploy.sh"));
        return release;
    }

    private Run run(Path in, String command, int exit) {
        Run run = shop.shell(in, command)
                .env("JOIN_SECONDS", "0")
                .env("DRAIN_SECONDS", "0")
                .run();
        assertThat(run.exit()).as("%s", run).isEqualTo(exit);
        return run;
    }

    private List<String> start(Path in, String command) {
        run(in, command, 0);
        await().until(() -> containers("health=healthy").size() == 1);
        return containers("name=shop-api");
    }

    private List<String> containers(String... filters) {
        List<String> words = new ArrayList<>(List.of("ps", "--all", "--quiet"));
        for (String filter : filters) {
            words.add("--filter=" + filter);
        }
        return docker.docker(words.toArray(String[]::new)).lines().toList();
    }

    /** Returns the healthy replicas that have the settings of both live.yaml and live.env. */
    private List<String> production() {
        return containers("health=healthy", "label=rollcall.80.announce", "label=stage=production");
    }

    private static String commandOfTheManual() throws IOException {
        String page = Files.readString(ToolRunner.root().resolve("docs/deploy-script.md"));
        assertThat(page).contains(START);
        return page.lines()
                .filter(line -> line.startsWith("COMPOSE_FILE="))
                .findFirst()
                .orElseThrow();
    }

    /** The script is frozen, so this is its only test outside {@code --all}. */
    @Test
    void aMissingFileIsRefusedAndTheManualsCommandDeploys() throws IOException {
        Path first = release("releases/1, old");
        Files.writeString(
                first.resolve("live.yaml"), LIVE_YAML.replace("{api:", "{worker: {image: nginx:stable-alpine}, api:"));
        List<String> old = start(first, START);
        List<String> all = containers();

        Run withoutBoth = run(first, "COMPOSE_REMOVE_ORPHANS=true " + DEPLOY, 78);
        Run withoutEnv = run(first, "COMPOSE_FILE=compose.yaml:live.yaml " + DEPLOY, 78);

        assertThat(withoutBoth.err())
                .contains("from live.yaml,", "in COMPOSE_FILE,", "the old replicas still serve")
                .doesNotContain("Starting");
        assertThat(withoutEnv.err()).contains("from live.env,", "in COMPOSE_ENV_FILES,");
        assertThat(containers()).hasSize(2).isEqualTo(all);
        assertThat(production()).isEqualTo(old);
        assertThat(docker.docker("volume", "ls", "--quiet")).isBlank();

        assertThat(messages(run(release("releases/2"), commandOfTheManual(), 0)))
                .isEmpty();
        assertThat(production()).hasSize(1).isNotEqualTo(old).isEqualTo(containers("name=shop-api"));
    }

    @Test
    @Tag(Tier.LONG)
    void aFileCountsAsDeletedOnlyIfNeitherFolderHasIt() throws IOException {
        Path first = release("1");
        Path second = release("2");
        List<String> old = start(first, "docker compose -f compose.yaml -f live.yaml up --detach");

        Files.move(second.resolve("live.yaml"), second.resolve("unused.yaml"));
        run(second, DEPLOY, 78);
        Files.move(first.resolve("live.yaml"), second.resolve("live.yaml"));
        run(second, DEPLOY, 78);
        Files.delete(second.resolve("live.yaml"));

        assertThat(messages(run(second, DEPLOY, 0)))
                .satisfiesExactly(
                        line -> assertThat(line).contains("warning", "live.yaml", "no longer exists"),
                        line -> assertThat(line).contains("leaves its load balancers"));
        assertThat(containers()).hasSize(1).isNotEqualTo(old);
    }

    @Test
    @Tag(Tier.LONG)
    void aNewFolderAnAddedFileAndDotEnvCauseNoMessage() throws IOException {
        Path first = release("1");
        Files.move(first.resolve("live.env"), first.resolve(".env"));
        start(first, "docker compose --env-file .env up --detach");
        Path second = release("2");
        Files.move(second.resolve("live.env"), second.resolve(".env"));
        Files.move(second.resolve("live.yaml"), second.resolve("compose.override.yaml"));

        assertThat(messages(run(second, "COMPOSE_FILE=compose.yaml:compose.override.yaml " + DEPLOY, 0)))
                .isEmpty();
        assertThat(production()).hasSize(1).isEqualTo(containers());
    }

    @Test
    @Tag(Tier.LONG)
    void aGainedOverrideFileCausesOneWarningWhoseRemedyWorks() throws IOException {
        Path release = release("1");
        Files.writeString(release.resolve("compose.override.yaml"), "services: {api: {labels: {debug: enabled}}}\n");
        start(release, "docker compose -f compose.yaml up --detach");

        assertThat(messages(run(release, DEPLOY, 0)))
                .singleElement()
                .asString()
                .contains("warning", "compose.override.yaml", "COMPOSE_FILE");
        assertThat(messages(run(release, DEPLOY, 0)))
                .as("the old replicas have the file too")
                .isEmpty();
        assertThat(containers("label=debug")).hasSize(1);

        run(release, "COMPOSE_FILE=compose.yaml " + DEPLOY, 0);
        assertThat(containers("label=debug")).isEmpty();
    }

    @Test
    @Tag(Tier.LONG)
    void aSharedFileIsFoundFromALinkToTheRelease() throws IOException {
        Path shared = release("shared");
        Path current = Files.createSymbolicLink(folder.resolve("current"), release("releases/1"));
        List<String> old = start(current, "docker compose --env-file " + shared + "/live.env up --detach");

        assertThat(run(current, DEPLOY, 78).err()).contains("from ../shared/live.env,");
        assertThat(containers("label=stage=production")).isEqualTo(old).isEqualTo(containers());
    }

    @Test
    @Tag(Tier.LONG)
    void aNewReleaseMayRenameOrDropTheFilesThatComposeFindsItself() throws IOException {
        Path first = release("1");
        Files.move(first.resolve("compose.yaml"), first.resolve("docker-compose.yml"));
        Files.move(first.resolve("live.yaml"), first.resolve("docker-compose.override.yml"));
        List<String> old = start(first, "docker compose up --detach");

        assertThat(messages(run(release("2"), DEPLOY, 0)))
                .hasSize(3)
                .allMatch(line -> line.contains("warning"))
                .last()
                .asString()
                .contains("leaves its load balancers");
        assertThat(containers()).hasSize(1).isNotEqualTo(old);
    }

    @Test
    @Tag(Tier.LONG)
    void aMissingFileIsRefusedOnlyIfItChangesTheService() throws IOException {
        Path release = release("1");
        Files.writeString(
                release.resolve("compose.yaml"),
                COMPOSE_YAML + "    depends_on: [db]\n  db: {image: nginx:stable-alpine}\n");
        Files.writeString(
                release.resolve("live.yaml"), "x-size: &size large\nservices: {db: {labels: {size: *size}}}\n");
        start(release, START);
        Files.createSymbolicLink(release.resolve(".env"), Path.of("live.env"));

        assertThat(messages(run(release, DEPLOY, 0))).isEmpty();
        assertThat(containers("label=stage=production")).hasSize(1).isEqualTo(containers("name=shop-api"));
    }

    /** The missing file sets nothing, but naming it kept Compose from reading the development settings. */
    @Test
    @Tag(Tier.LONG)
    void aFileThatReplacedTheDefaultFileIsRefused() throws IOException {
        Path release = release("1");
        Files.writeString(release.resolve("live.env"), "OTHER=1\n");
        Files.writeString(release.resolve(".env"), "STAGE=test\n");
        List<String> old = start(release, "docker compose --env-file live.env up --detach");

        assertThat(run(release, DEPLOY, 78).err()).contains("from live.env,");
        assertThat(containers()).isEqualTo(old);
    }

    /** The service's own settings are the same without the file, but it would mount another volume. */
    @Test
    @Tag(Tier.LONG)
    void aMissingFileThatOnlyRenamesAVolumeIsRefused() throws IOException {
        Path release = release("1");
        Files.writeString(
                release.resolve("compose.yaml"), COMPOSE_YAML + "    volumes: [data:/data]\nvolumes: {data: {}}\n");
        Files.writeString(release.resolve("live.yaml"), "volumes: {data: {name: production}}\n");
        List<String> old = start(release, "docker compose -f compose.yaml -f live.yaml up --detach");

        assertThat(run(release, DEPLOY, 78).err()).contains("from live.yaml,");
        assertThat(containers()).isEqualTo(old);
    }

    @Test
    @Tag(Tier.LONG)
    void filesThatTheVariablesLeaveOutOnlyCauseWarnings() throws IOException {
        Path release = release("1");
        start(release, START);
        Files.writeString(release.resolve("other.env"), "COMPOSE_FILE=compose.yaml\n");

        List<String> messages = messages(run(release, "COMPOSE_ENV_FILES=other.env " + DEPLOY, 0));

        assertThat(messages).hasSize(3).allMatch(line -> line.contains("warning"));
        assertThat(messages.get(0)).contains("live.yaml", "COMPOSE_FILE does not name");
        assertThat(messages.get(1)).contains("live.env", "COMPOSE_ENV_FILES does not name");
        assertThat(messages.get(2)).contains("leaves its load balancers");
    }

    @Test
    @Tag(Tier.LONG)
    void filesOutsideTheProjectsFolderAreRecognized() throws IOException {
        Path shared = release("shared");
        String variables = "COMPOSE_FILE=compose.yaml:../live.yaml COMPOSE_ENV_FILES=" + shared + "/live.env ";
        release("1");
        release("deeper/2");
        List<String> old = start(release("1/app"), variables + "docker compose up --detach");

        assertThat(messages(run(release("deeper/2/app"), variables + DEPLOY, 0)))
                .isEmpty();
        assertThat(production()).hasSize(1).isNotEqualTo(old);
    }

    @Test
    @Tag(Tier.LONG)
    void theScriptOfAnEarlierReleaseLosesTheProductionSettings() throws IOException {
        Path release = release("1");
        Files.writeString(release.resolve("deploy.sh"), Release.V0_9_0.file(SCRIPT));
        start(release, START);

        run(release, DEPLOY, 0);

        assertThat(production()).isEmpty();
    }
}
