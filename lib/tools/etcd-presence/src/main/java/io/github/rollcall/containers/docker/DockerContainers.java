package io.github.rollcall.containers.docker;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.github.dockerjava.api.DockerClient;
import com.github.dockerjava.api.exception.DockerException;
import com.github.dockerjava.core.DefaultDockerClientConfig;
import com.github.dockerjava.core.DefaultDockerCmdExecFactory;
import com.github.dockerjava.core.DockerClientConfig;
import com.github.dockerjava.core.DockerClientImpl;
import com.github.dockerjava.httpclient5.ApacheDockerHttpClient;
import com.github.dockerjava.transport.DockerHttpClient;
import io.github.rollcall.tool.DaemonThreads;
import io.github.rollcall.tool.Durations;
import io.github.rollcall.tool.ExitCode;
import io.github.rollcall.tool.Log;
import io.github.rollcall.tool.RollcallException;
import io.github.rollcall.tool.internal.Diagnosis;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.net.SocketTimeoutException;
import java.net.URI;
import java.net.URLEncoder;
import java.security.GeneralSecurityException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The questions that are put to Docker, by docker-java. Thread-safe.
 *
 * <p>Each has a client of its own: a connection that was kept might be to a daemon that is no more, and certificates are replaced. It
 * has to be answered in time as a whole, which on a Unix socket no time-out of the JDK's sees to.
 */
public final class DockerContainers {
    /** In a refusal of Docker's; a page of a proxy's has none. */
    private static final Pattern MESSAGE = Pattern.compile("\"message\"\\s*:\\s*\"([^\"\\\\]+)");

    /** One for all clients: what it learns of the answers' classes takes longer than to read an answer. */
    private static final ObjectMapper JSON = DockerClientConfig.getDefaultObjectMapper();

    /** Docker cannot inspect a container that is stuck, and all other containers wait for this request. */
    private static final Duration INSPECT_TIMEOUT = Duration.ofSeconds(3);

    private static final int LONGEST_ERROR = 4_096;

    private final DockerEndpoint endpoint;
    private final String where;
    private final Duration timeout;
    private final ExecutorService threads = Executors.newCachedThreadPool(new DaemonThreads("docker-question"));

    /**
     * @param option where Docker is, or null for what {@link DockerEndpoint} finds
     * @param timeout for connecting, and for each answer
     * @throws RollcallException usage when it is no address that can be used, configuration when docker's own cannot be read
     */
    public DockerContainers(String option, Map<String, String> environment, Duration timeout) {
        endpoint = DockerEndpoint.of(option, environment);
        where = "Docker at " + endpoint.uri();
        this.timeout = timeout;
    }

    /**
     * The containers that run, be they paused.
     *
     * @param labels that they are to have, each {@code KEY} or {@code KEY=VALUE}
     * @param names of those that are asked for; none for all. Podman lists nothing where it cannot read one of them
     * @throws RollcallException unavailable when Docker does not answer in time, refused where it lets us not in, configuration when
     *     a certificate or a key cannot be read
     */
    public List<ListedContainer> containers(List<String> labels, List<String> names) {
        return containers(labels, names, "");
    }

    /** Returns the IDs of the containers with these labels, including stopped containers. At least one label is required. */
    public List<String> allIds(List<String> labels) {
        return containers(labels, List.of(), "&all=1").stream()
                .map(container -> container.published().id())
                .toList();
    }

    private List<ListedContainer> containers(List<String> labels, List<String> names, String parameters) {
        ObjectNode filters = JSON.createObjectNode();
        // Podman matches nothing with an empty filter, so a filter is added only with its first value.
        labels.forEach(label -> filters.withArrayProperty("label").add(label));
        // Both take patterns. Docker's names begin with a slash, which Podman leaves out of a pattern.
        names.forEach(name -> filters.withArrayProperty("name").add("^\\W?" + name.replace(".", "\\.") + "$"));
        String query = filters.isEmpty() ? "" : "?filters=" + URLEncoder.encode(filters.toString(), UTF_8);
        return get("its containers", "/containers/json" + query + parameters, timeout, json -> {
            if (json.nextToken() != JsonToken.START_ARRAY) {
                throw new IllegalStateException("not a list");
            }
            List<ListedContainer> containers = new ArrayList<>();
            while (json.nextToken() != JsonToken.END_ARRAY) {
                JsonNode listed = json.readValueAsTree();
                containers.add(ListedContainer.of(listed, PublishedPorts.of(listed)));
            }
            return containers;
        });
    }

    /**
     * Returns the address of the host on Docker's default bridge.
     *
     * @throws RollcallException with the exit code for configuration errors, if the bridge has no IPv4 address
     */
    public String bridgeAddress() {
        JsonNode pools = get(
                "its default bridge (not needed with --host-ip)",
                "/networks/bridge",
                timeout,
                json -> json.<JsonNode>readValueAsTree().required("IPAM").path("Config"));
        for (JsonNode pool : pools) {
            Optional<String> gateway = DockerNetwork.gateway(pool).filter(address -> !Bindings.isIpv6(address));
            if (gateway.isPresent()) {
                return gateway.get();
            }
        }
        throw RollcallException.withRemedy(
                ExitCode.CONFIG, "Docker's default bridge has no IPv4 address", "specify --host-ip", null);
    }

    /** Lists Docker's networks. */
    public List<DockerNetwork> networks() {
        return get("its networks", "/networks", Collections.min(List.of(timeout, INSPECT_TIMEOUT)), json -> {
            JsonNode listed = json.readValueAsTree();
            if (listed == null || !listed.isArray()) {
                throw new IllegalStateException("not a list");
            }
            List<DockerNetwork> networks = new ArrayList<>();
            listed.forEach(network -> networks.add(DockerNetwork.of(network)));
            return networks;
        });
    }

    /** Returns no networks if the request fails. The daemon also works without this list, which a proxy may deny. */
    public List<DockerNetwork> networksIfAllowed() {
        try {
            return networks();
        } catch (RollcallException e) {
            Log.of("etcd-presence").debug("cannot list Docker's networks: " + e.getMessage());
            return List.of();
        }
    }

    /** Inspects a container. Returns nothing if the container no longer exists. */
    public Optional<ContainerDetails> inspect(String id) {
        return inspect(id, ContainerDetails::of);
    }

    /** Like {@link #inspect(String)}, for other parts of the response. */
    public <T> Optional<T> inspect(String id, Function<JsonNode, T> reader) {
        return inspect(id, Collections.min(List.of(timeout, INSPECT_TIMEOUT)), reader);
    }

    /** Like {@link #inspect(String, Function)}, with another timeout. */
    public <T> Optional<T> inspect(String id, Duration limit, Function<JsonNode, T> reader) {
        return find("the container's details", "/containers/" + URLEncoder.encode(id, UTF_8) + "/json", limit, reader);
    }

    /** Inspects an image. Returns nothing if the image is not on this host. */
    public Optional<JsonNode> image(String name) {
        String path = "/images/" + URLEncoder.encode(name, UTF_8).replace("%2F", "/") + "/json";
        return find("the image's details", path, timeout, Function.identity());
    }

    private <T> Optional<T> find(String what, String path, Duration limit, Function<JsonNode, T> reader) {
        try {
            return Optional.of(get(what, path, limit, json -> reader.apply(json.readValueAsTree())));
        } catch (RollcallException e) {
            if (e.getCause() instanceof DockerException response && response.getHttpStatus() == 404) {
                return Optional.empty();
            }
            throw e;
        }
    }

    /** Runs a command for one container. It also succeeds if the container is gone, or already has the wanted state. */
    public void command(String what, Duration limit, Consumer<DockerClient> command) {
        try (DockerClient client = client(limit)) {
            await(what, CompletableFuture.runAsync(() -> command.accept(client), threads), limit);
        } catch (IOException e) {
            throw failure(what, e, limit);
        } catch (RollcallException e) {
            if (!(e.getCause() instanceof DockerException response
                    && List.of(304, 404).contains(response.getHttpStatus()))) {
                throw e;
            }
        }
    }

    /** Stops a container unless it is stopped or gone. Docker chooses the grace period, which docker-java would set to 10 seconds. */
    public void stop(String what, String id, Duration limit) {
        DockerHttpClient.Request request = DockerHttpClient.Request.builder()
                .method(DockerHttpClient.Request.Method.POST)
                .path("/containers/" + URLEncoder.encode(id, UTF_8) + "/stop")
                .build();
        try (DockerHttpClient http = http(limit)) {
            await(what, CompletableFuture.runAsync(() -> stop(http, request), threads), limit);
        } catch (IOException e) {
            throw failure(what, e, limit);
        }
    }

    private static void stop(DockerHttpClient http, DockerHttpClient.Request request) {
        try (DockerHttpClient.Response response = http.execute(request)) {
            if (!List.of(204, 304, 404).contains(response.getStatusCode())) {
                throw new DockerException(
                        new String(response.getBody().readNBytes(LONGEST_ERROR), UTF_8), response.getStatusCode());
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Returns Docker's address. */
    public URI uri() {
        return endpoint.uri();
    }

    /**
     * Opens the stream of what happens to containers, to be closed: from now on nothing is missed until it has ended.
     *
     * @param silence after which one that comes over the network ends: the other end may have vanished
     */
    public EventStream events(Duration silence) {
        return events(silence, Optional.empty(), (stream, event) -> {});
    }

    /** Like {@link #events(Duration)}, with the further arguments of {@link EventStream}. */
    public EventStream events(
            Duration silence, Optional<Instant> after, BiConsumer<EventStream, EventStream.ContainerEvent> arrived) {
        EventStream stream = new EventStream(client(silence), after, arrived);
        try {
            await("its events", stream.start(), timeout);
            return stream;
        } catch (RollcallException f) {
            stream.close();
            throw f;
        }
    }

    private interface ResponseReader<T> {
        T read(JsonParser json) throws IOException;
    }

    /**
     * Sends a GET request. The response is not mapped to docker-java's model, because that rejects a whole response for one
     * unknown value in a field that is not needed here, such as the mount mode of {@code --volumes-from x:z}.
     */
    private <T> T get(String what, String path, Duration limit, ResponseReader<T> reader) {
        try (DockerHttpClient http = http(limit)) {
            return await(what, CompletableFuture.supplyAsync(() -> get(http, path, reader), threads), limit);
        } catch (IOException e) {
            throw failure(what, e, limit);
        }
    }

    private static <T> T get(DockerHttpClient http, String path, ResponseReader<T> reader) {
        DockerHttpClient.Request request = DockerHttpClient.Request.builder()
                .method(DockerHttpClient.Request.Method.GET)
                .path(path)
                .build();
        try (DockerHttpClient.Response response = http.execute(request)) {
            InputStream body = response.getBody();
            if (response.getStatusCode() != 200) {
                throw new DockerException(new String(body.readNBytes(LONGEST_ERROR), UTF_8), response.getStatusCode());
            }
            try (JsonParser json = JSON.createParser(body)) {
                return reader.read(json);
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private <T> T await(String what, CompletableFuture<T> answer, Duration limit) {
        try {
            return answer.orTimeout(limit.toMillis(), TimeUnit.MILLISECONDS).join();
        } catch (CompletionException e) {
            throw failure(what, e, limit);
        }
    }

    /** @param silence how long a TCP connection may be silent in the middle of an answer */
    private DockerClient client(Duration silence) {
        DefaultDockerClientConfig config = new DefaultDockerClientConfig.Builder()
                .withDockerHost(endpoint.uri().toString())
                .build();
        return DockerClientImpl.getInstance(config)
                .withDockerCmdExecFactory(new DefaultDockerCmdExecFactory(http(silence), JSON));
    }

    private DockerHttpClient http(Duration silence) {
        return new ApacheDockerHttpClient.Builder()
                .dockerHost(endpoint.uri())
                .sslConfig(endpoint.tls())
                .connectionTimeout(timeout)
                .responseTimeout(silence)
                .build();
    }

    /** What a failure comes to, in no parser's or proxy's words. @throws Error where it failed by that, in this process */
    private RollcallException failure(String what, Throwable problem, Duration limit) {
        Throwable root = problem;
        // A parser's own exceptions are of IOException, too, and say more than what they wrap.
        while (root.getCause() != null && !(root instanceof Error)) {
            root = root.getCause();
        }
        if (root instanceof Error error) {
            throw error;
        }
        if (root instanceof DockerException answer) {
            return refusal(what, answer);
        }
        if (root instanceof TimeoutException || root instanceof SocketTimeoutException) {
            return Diagnosis.noConnection(where + " did not respond within " + Durations.format(limit), problem);
        }
        if (root instanceof GeneralSecurityException) {
            return Diagnosis.noConnection(
                    where + " cannot be reached: cannot verify its certificate: " + root.getMessage(), problem);
        }
        if (root instanceof JsonProcessingException || !(root instanceof IOException)) {
            return unavailable("the server at " + endpoint.uri() + " is not Docker's API", problem);
        }
        String words = String.valueOf(root.getMessage()).replaceFirst("^Connect to .* failed: ", "");
        if (words.contains("Permission denied")) {
            return Diagnosis.withRemedyAfterColon(
                    ExitCode.REFUSED,
                    "permission denied on " + endpoint.uri(),
                    "run this as root or in the socket's group",
                    problem);
        }
        String hint = "unix".equals(endpoint.uri().getScheme()) ? " (is Docker running?)" : "";
        return Diagnosis.noConnection(where + " cannot be reached: " + words + hint, problem);
    }

    private RollcallException refusal(String what, DockerException answer) {
        int code = answer.getHttpStatus();
        boolean isAway = code == 429 || code >= 500;
        int exit = code == 401 || code == 403 ? ExitCode.REFUSED : isAway ? ExitCode.UNAVAILABLE : ExitCode.CONFIG;
        Matcher words = MESSAGE.matcher(answer.getMessage());
        String reason = words.find() ? ": " + words.group(1) : "";
        return new RollcallException(
                exit, where + " returned HTTP " + code + " to the request for " + what + reason, answer);
    }

    private static RollcallException unavailable(String sentence, Throwable problem) {
        return new RollcallException(ExitCode.UNAVAILABLE, sentence, problem);
    }
}
