package io.github.rollcall.containers.compose;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.MissingNode;
import com.github.dockerjava.api.async.ResultCallback;
import com.github.dockerjava.api.model.Frame;
import io.github.rollcall.containers.deploy.Clearance;
import io.github.rollcall.containers.deploy.ServiceHost;
import io.github.rollcall.containers.discovery.AnnounceLabels;
import io.github.rollcall.containers.docker.DockerContainers;
import io.github.rollcall.containers.docker.LabelNames;
import io.github.rollcall.containers.docker.ListedContainer;
import io.github.rollcall.containers.replica.Reference;
import io.github.rollcall.containers.replica.Replica;
import io.github.rollcall.containers.replica.ReplicaReader;
import io.github.rollcall.containers.replica.ServiceDefinition;
import io.github.rollcall.tool.DaemonThreads;
import io.github.rollcall.tool.RollcallException;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.NullMarked;

/**
 * Changes the containers of one service through Docker's API, and creates them through Compose. It decides nothing.
 *
 * @param logFolder the folder for the logs of failed replicas
 */
@NullMarked
public record ComposeHost(
        DockerContainers docker,
        ComposeCommand compose,
        String project,
        DeploymentLock lock,
        ReplicaReader reader,
        Path logFolder)
        implements ServiceHost {
    /** Docker delays the requests for a container while it starts or stops that container. */
    public static final Duration REQUEST_TIMEOUT = Duration.ofSeconds(30);

    private static final int DEFAULT_GRACE_SECONDS = 10;
    private static final int LOG_LINES = 10_000;

    @Override
    public Clearance tryLock() {
        return lock.tryOnce();
    }

    @Override
    public ServiceDefinition definition(Consumer<String> warnings) {
        return compose.definition(warnings);
    }

    @Override
    public List<Replica> replicas() {
        return docker.allIds(labels(compose.service())).stream()
                .flatMap(id -> inspect(id).stream())
                .map(reader::read)
                .sorted(Comparator.comparing(Replica::name))
                .toList();
    }

    @Override
    public Optional<Replica> preview() {
        return compose.preview(docker::image).map(reader::read);
    }

    @Override
    public List<Client> clients() {
        List<Client> clients = new ArrayList<>();
        compose.clients().forEach((name, dependency) -> {
            List<ListedContainer> running = docker.containers(labels(name), List.of());
            if (!running.isEmpty()) {
                boolean isAnnounced = running.stream().anyMatch(AnnounceLabels::asksForTarget);
                clients.add(
                        new Client(name, isAnnounced, dependency.path("restart").asBoolean()));
            }
        });
        return clients;
    }

    @Override
    public List<Reference> referencesTo(List<Replica> replicas) {
        List<Reference> references = new ArrayList<>();
        for (ListedContainer other : docker.containers(List.of(), List.of())) {
            JsonNode details = MissingNode.getInstance();
            try {
                details = inspect(other.published().id()).orElse(details);
            } catch (RollcallException e) {
                // A container that is stuck must not prevent the deployments of all other services.
                references.add(Reference.unknown(other));
            }
            references.addAll(Reference.of(other, details, replicas));
        }
        return references;
    }

    @Override
    public List<String> wouldStop(int total) {
        return compose.wouldStop(total);
    }

    @Override
    public void create(int total) {
        compose.create(total);
    }

    @Override
    public void discard(Replica replica) {
        docker.command(
                "the removal of " + replica.name(),
                slowRequestTimeout(),
                client -> client.removeContainerCmd(replica.id())
                        .withRemoveVolumes(true)
                        .exec());
    }

    @Override
    public void start(int total) {
        compose.start(total);
    }

    @Override
    public void rename(Replica replica, String name) {
        docker.command(
                "a new name for " + replica.name(),
                REQUEST_TIMEOUT,
                client -> client.renameContainerCmd(replica.id()).withName(name).exec());
    }

    @Override
    public void remove(List<Replica> replicas) {
        DaemonThreads threads = new DaemonThreads("stop");
        CompletableFuture<?>[] removals = replicas.stream()
                .map(replica -> CompletableFuture.runAsync(
                        () -> remove(replica), task -> threads.newThread(task).start()))
                .toArray(CompletableFuture<?>[]::new);
        try {
            CompletableFuture.allOf(removals).join();
        } catch (CompletionException e) {
            throw e.getCause() instanceof RollcallException failure ? failure : e;
        }
    }

    private void remove(Replica replica) {
        inspect(replica.id()).ifPresent(details -> {
            int grace = details.at("/Config/StopTimeout").asInt(DEFAULT_GRACE_SECONDS);
            docker.stop(
                    "the stop of " + replica.name(),
                    replica.id(),
                    slowRequestTimeout().plusSeconds(grace));
            docker.command(
                    "the removal of " + replica.name(),
                    slowRequestTimeout(),
                    client -> client.removeContainerCmd(replica.id()).exec());
        });
    }

    private Duration slowRequestTimeout() {
        return REQUEST_TIMEOUT.plus(compose.waiting().timeout());
    }

    @Override
    public List<String> saveEvidence(Replica replica) {
        List<String> sentences = new ArrayList<>();
        inspect(replica.id())
                .map(details -> details.at("/State/Health/Log"))
                .map(checks -> checks.path(checks.size() - 1))
                .filter(check -> check.path("ExitCode").asInt() != 0)
                .ifPresent(check -> sentences.add("the last health check of %s exited with %s: %.500s"
                        .formatted(
                                replica.name(),
                                check.path("ExitCode"),
                                check.path("Output").asText().strip())));
        try {
            byte[] log = log(replica);
            // A log can contain secrets. Only its owner can read a temporary file.
            Path file = Files.write(Files.createTempFile(logFolder, replica.name() + ".", ".log"), log);
            sentences.add("the log of " + replica.name() + " is in " + file);
        } catch (IOException | RollcallException e) {
            sentences.add("cannot save the log of " + replica.name() + ": " + e.getMessage());
        }
        return sentences;
    }

    private byte[] log(Replica replica) {
        ByteArrayOutputStream log = new ByteArrayOutputStream();
        CompletableFuture<Boolean> end = new CompletableFuture<>();
        ResultCallback.Adapter<Frame> collector = new ResultCallback.Adapter<>() {
            @Override
            public void onNext(Frame frame) {
                log.writeBytes(frame.getPayload());
            }

            @Override
            public void onError(Throwable failure) {
                end.completeExceptionally(failure);
            }

            @Override
            public void onComplete() {
                end.complete(true);
            }
        };
        docker.command("the log", REQUEST_TIMEOUT, client -> {
            client.logContainerCmd(replica.id())
                    .withStdOut(true)
                    .withStdErr(true)
                    .withTail(LOG_LINES)
                    .exec(collector);
            end.join();
        });
        return log.toByteArray();
    }

    private Optional<JsonNode> inspect(String id) {
        return docker.inspect(id, REQUEST_TIMEOUT, Function.identity());
    }

    private List<String> labels(String service) {
        return List.of(
                LabelNames.COMPOSE_PROJECT + "=" + project,
                LabelNames.COMPOSE_SERVICE + "=" + service,
                LabelNames.COMPOSE_ONE_OFF + "=False");
    }
}
