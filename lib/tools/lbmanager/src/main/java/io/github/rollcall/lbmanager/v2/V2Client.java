package io.github.rollcall.lbmanager.v2;

import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonParseException;
import com.google.gson.JsonParser;
import io.github.rollcall.etcd.EtcdOptions;
import io.github.rollcall.etcd.PemFiles;
import io.github.rollcall.tool.ExitCode;
import io.github.rollcall.tool.RollcallException;
import io.github.rollcall.tool.internal.HttpCall;
import io.github.rollcall.tool.internal.HttpReply;
import io.github.rollcall.tool.internal.ResponseTooLargeException;
import java.io.IOException;
import java.net.PasswordAuthentication;
import java.net.SocketTimeoutException;
import java.net.URI;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Base64;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** Reads the keys below one path through etcd's v2 API. It never writes. This class is not thread-safe. */
@NullMarked
public final class V2Client {
    private static final int LARGEST_RESPONSE = 16 * 1024 * 1024;
    private static final int KEY_NOT_FOUND = 100;

    /**
     * The keys below the path at one moment.
     *
     * @param index etcd's index at that moment
     * @param keys empty if the path itself does not exist
     * @param directories the directories by their paths below the configuration's path, each with a final slash
     */
    public record Listing(long index, Optional<List<V2Key>> keys, Map<String, V2Directory> directories) {
        /** Returns the existing directories on the path of a key. */
        List<V2Directory> directoriesOf(String name) {
            return IntStream.rangeClosed(0, name.length())
                    .filter(end -> end == 0 || name.charAt(end - 1) == '/')
                    .mapToObj(end -> name.substring(0, end))
                    .flatMap(path -> Stream.ofNullable(directories.get(path)))
                    .toList();
        }
    }

    private final EtcdOptions options;
    private final List<URI> endpoints;
    private final @Nullable PasswordAuthentication login;
    private final String path;
    private final Duration timeout;
    private int current;

    /**
     * Creates a client that makes no request yet.
     *
     * @param from the endpoints of a separate cluster, or none for the cluster in {@code options}. The password is not sent to a
     *     separate cluster.
     */
    public V2Client(EtcdOptions options, List<URI> from, String path, Duration timeout) {
        this.options = options;
        this.endpoints = from.isEmpty() ? options.endpoints() : from;
        this.login = from.isEmpty() ? options.login() : null;
        this.path = path;
        this.timeout = timeout;
    }

    /**
     * Reads all keys with a quorum, from the first endpoint that returns them.
     *
     * @throws RollcallException if no endpoint returns them
     */
    public Listing list() {
        for (int attempt = 1; ; attempt++) {
            try {
                return listCurrent();
            } catch (RollcallException e) {
                current = (current + 1) % endpoints.size();
                if (attempt == endpoints.size()) {
                    throw e;
                }
            }
        }
    }

    private Listing listCurrent() {
        try {
            return listing(request("recursive=true&quorum=true").send());
        } catch (ResponseTooLargeException e) {
            throw failure(ExitCode.CONFIG, "returned more than 16 MiB of keys below " + path);
        } catch (IOException e) {
            throw failure(ExitCode.UNAVAILABLE, "cannot be reached: " + RollcallException.reason(e));
        } catch (JsonParseException | IllegalStateException | UnsupportedOperationException | NumberFormatException e) {
            throw failure(ExitCode.UNAVAILABLE, "returned a malformed response");
        }
    }

    /**
     * Waits until a key changes after this index, or until the time is over.
     *
     * @return false if the wait failed, so the caller should pause before it lists the keys again
     */
    public boolean awaitChange(long index, Duration limit) {
        try {
            // etcd sends the headers at once, and the body when a key has changed.
            HttpReply reply = request("recursive=true&wait=true&waitIndex=" + (index + 1))
                    .readTimeout(limit)
                    .send();
            return reply.status() == 200 && reply.bytes().length > 0;
        } catch (SocketTimeoutException e) {
            return true;
        } catch (IOException | RollcallException e) {
            return false;
        }
    }

    private HttpCall request(String query) {
        String encoded = URLEncoder.encode(path, StandardCharsets.UTF_8).replace("%2F", "/");
        URI url = URI.create(endpoints.get(current) + "/v2/keys" + encoded + "?" + query);
        HttpCall call = HttpCall.get(url, timeout)
                .sizeLimit(LARGEST_RESPONSE)
                .tls(https -> https.setSSLSocketFactory(
                        PemFiles.sslContext(options.trust(), options.certificate(), options.key())
                                .getSocketFactory()));
        if (login != null) {
            String credentials = login.getUserName() + ":" + new String(login.getPassword());
            call.header(
                    "Authorization",
                    "Basic " + Base64.getEncoder().encodeToString(credentials.getBytes(StandardCharsets.UTF_8)));
        }
        return call;
    }

    private Listing listing(HttpReply reply) {
        int status = reply.status();
        long index = reply.header("X-Etcd-Index").map(Long::parseLong).orElse(-1L);
        if (status == 401 || status == 403) {
            throw failure(ExitCode.REFUSED, "refused access to " + path + " (HTTP " + status + ")");
        }
        if (index < 0 && status == 404) {
            throw failure(ExitCode.CONFIG, "is not enabled; see docs/import-v2.md#importing-keys-from-etcds-v2-api");
        }
        if (index < 0 || (status != 200 && status != 404)) {
            throw failure(ExitCode.UNAVAILABLE, "returned HTTP " + status + " without a list of keys");
        }
        JsonObject body = JsonParser.parseString(reply.text()).getAsJsonObject();
        if (status == 404 && field(body, "errorCode").getAsInt() == KEY_NOT_FOUND) {
            return new Listing(index, Optional.empty(), Map.of());
        }
        return walk(
                index,
                reply.header("X-Etcd-Cluster-Id").orElse(""),
                field(body, "node").getAsJsonObject());
    }

    /** Collects the keys of a tree without recursion. A key also expires if one of its directories has a TTL. */
    private Listing walk(long index, String cluster, JsonObject root) {
        record Pending(JsonObject node, boolean expires, V2Directory directory) {}
        List<V2Key> keys = new ArrayList<>();
        Map<String, V2Directory> directories = new HashMap<>();
        Deque<Pending> pending = new ArrayDeque<>(List.of(new Pending(root, false, new V2Directory(cluster, -1, 0))));
        while (!pending.isEmpty()) {
            Pending next = pending.pop();
            JsonObject node = next.node();
            boolean expires = next.expires() || node.has("expiration");
            String key = field(node, "key").getAsString();
            long created = field(node, "createdIndex").getAsLong();
            if (node.has("dir") && (key + "/").startsWith(path + "/")) {
                V2Directory directory = expires
                        ? next.directory()
                        : new V2Directory(cluster, next.directory().depth() + 1, created);
                directories.put((key + "/").substring(path.length() + 1), directory);
                if (node.has("nodes")) {
                    node.get("nodes")
                            .getAsJsonArray()
                            .forEach(child -> pending.push(new Pending(child.getAsJsonObject(), expires, directory)));
                }
            } else if (key.startsWith(path + "/")) {
                String value = node.has("value") ? node.get("value").getAsString() : "";
                keys.add(new V2Key(key.substring(path.length() + 1), value, created, expires, next.directory()));
            }
        }
        return new Listing(index, Optional.of(keys), directories);
    }

    private static JsonElement field(JsonObject object, String name) {
        if (!object.has(name)) {
            throw new JsonParseException("no field " + name);
        }
        return object.get(name);
    }

    private RollcallException failure(int exit, String what) {
        return new RollcallException(exit, "etcd's v2 API at " + endpoints.get(current) + " " + what);
    }
}
