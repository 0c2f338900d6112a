package io.github.rollcall.containers.compose;

import static org.assertj.core.api.Assertions.assertThat;

import io.github.rollcall.containers.deploy.StepWait;
import io.github.rollcall.containers.discovery.Discovery;
import io.github.rollcall.containers.discovery.Host;
import io.github.rollcall.containers.discovery.PublicationRules;
import io.github.rollcall.containers.docker.DockerContainers;
import io.github.rollcall.containers.docker.ListedContainer;
import io.github.rollcall.containers.docker.PublishedPorts;
import io.github.rollcall.containers.replica.Replica;
import io.github.rollcall.containers.replica.ReplicaReader;
import io.github.rollcall.harness.ToolRunner;
import io.github.rollcall.membership.ConfigPath;
import io.github.rollcall.tool.Log;
import io.github.rollcall.tool.RollcallException;
import io.github.rollcall.tool.Shutdown;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/** Compares the preview of the service api with the replica that Compose creates. It uses its own project, and removes it again. */
public final class PreviewComparison {
    private static final String PROJECT = "twin";
    private static final PublicationRules RULES = new PublicationRules(
            new Discovery(Optional.of(ConfigPath.of(ConfigPath.DEFAULT)), Optional.empty(), List.of("lan", "host")),
            new Host(Optional.of("i-1"), Optional.of("10.0.1.7"), Set.of("10.0.1.7")),
            false,
            List.of());

    private PreviewComparison() {}

    /** Returns false if there is no preview. Compose must then fail to create the replica too. */
    public static boolean assertEqual(
            Map<String, String> variables, List<String> files, List<String> envFiles, Optional<String> directory) {
        ProjectOptions options = new ProjectOptions(files, envFiles, Optional.of(PROJECT), directory);
        List<ListedContainer> seen = new ArrayList<>();
        ReplicaReader reader = new ReplicaReader(
                container -> {
                    seen.add(container.listed());
                    return RULES.of(container, List.of());
                },
                PublishedPorts::of);
        StepWait wait = new StepWait(Duration.ofMinutes(5), Shutdown.byCode(), () -> 0, Log.of("api"));
        Path folder = Path.of(variables.get("TMPDIR"));
        ComposeHost host = new ComposeHost(
                new DockerContainers(null, variables, ComposeHost.REQUEST_TIMEOUT),
                new ComposeCommand("api", options, variables, wait),
                PROJECT,
                new DeploymentLock(folder, PROJECT, "api"),
                reader,
                folder);
        Optional<Replica> preview = previewIfValid(host);

        boolean isCreated = compose(variables, options, "up", "--no-start", "--no-build", "--pull=never", "api");
        try {
            assertThat(isCreated).as("Compose has created a replica").isEqualTo(preview.isPresent());
            if (isCreated) {
                Replica real = host.replicas().get(0);
                assertThat(preview.orElseThrow())
                        .usingRecursiveComparison()
                        .ignoringFields("id", "name", "origin.number", "origin.containerName", "addresses")
                        .withEqualsForType((a, b) -> withoutIds(a).equals(withoutIds(b)), String.class)
                        .isEqualTo(real);
                assertThat(seen.get(0))
                        .usingRecursiveComparison()
                        .comparingOnlyFields("labels", "exposed", "networks", "bindings")
                        .isEqualTo(seen.get(1));
            }
        } finally {
            assertThat(compose(variables, options, "down", "--volumes", "--timeout=0") || !isCreated)
                    .isTrue();
        }
        return isCreated;
    }

    private static Optional<Replica> previewIfValid(ComposeHost host) {
        try {
            return host.preview();
        } catch (RollcallException e) {
            assertThat(e).hasMessageStartingWith("docker compose config");
            return Optional.empty();
        }
    }

    /** Docker generates the names of anonymous volumes and the IDs of containers. */
    private static String withoutIds(String text) {
        return text.replaceAll("\\p{XDigit}{64}", "a new anonymous volume")
                .replaceAll("container '[^']*'", "container");
    }

    private static boolean compose(Map<String, String> variables, ProjectOptions options, String... words) {
        ToolRunner command = ToolRunner.command("env", "docker", "compose")
                .args(Stream.concat(options.words().stream(), Stream.of(words)).toArray(String[]::new));
        for (var variable : variables.entrySet()) {
            command = command.env(variable.getKey(), variable.getValue());
        }
        ToolRunner.Run run = command.run();
        if (run.exit() != 0) {
            System.out.println(run);
        }
        return run.exit() == 0;
    }
}
