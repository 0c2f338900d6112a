package io.github.rollcall.harness;

import io.github.rollcall.harness.PacedHttpsServer.Request;
import io.github.rollcall.harness.PacedHttpsServer.Response;
import java.io.IOException;
import java.net.URI;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import org.jspecify.annotations.NullMarked;

/**
 * The part of S3's API that transfers large objects, for benchmarks. It keeps the objects in memory, and verifies neither signatures
 * nor checksums, so that it needs little CPU time. Thread-safe.
 */
@NullMarked
public final class PacedBucket implements AutoCloseable {
    /** The name of the only bucket. */
    public static final String NAME = "bench";

    private static final Map<String, String> HEADERS =
            Map.of("x-amz-request-id", "1", "ETag", "\"1\"", "Last-Modified", "Thu, 01 Jan 2026 00:00:00 GMT");

    private record Stored(Map<String, String> headers, Map<Integer, ByteBuffer> parts) {
        static Stored begunBy(Request request) {
            Map<String, String> headers = new HashMap<>(request.headers());
            headers.keySet().removeIf(name -> !name.startsWith("x-amz-meta-"));
            headers.putAll(HEADERS);
            return new Stored(headers, new TreeMap<>());
        }

        List<ByteBuffer> content() {
            return List.copyOf(parts.values());
        }
    }

    private final Map<String, Stored> objects = new TreeMap<>();
    private final Map<String, Stored> uploads = new HashMap<>();
    private final PacedHttpsServer server;

    /** Starts an empty bucket. Each call takes one round trip, and each connection is limited to the rate. */
    public PacedBucket(Duration roundTrip, long bytesPerSecond) throws IOException {
        server = new PacedHttpsServer(roundTrip, bytesPerSecond, this::handle);
    }

    /** Returns the URL for {@code AWS_ENDPOINT_URL_S3}. Its certificate is from the shared {@link Authority}. */
    public URI url() {
        return server.url();
    }

    /** Deletes all objects. */
    public synchronized void clear() {
        objects.clear();
    }

    private synchronized Response handle(Request request) {
        String key = request.target().getPath().replaceFirst("^/" + NAME + "/?", "");
        Map<String, String> query = new HashMap<>();
        for (String parameter :
                Objects.toString(request.target().getQuery(), "").split("&", -1)) {
            String[] pair = parameter.split("=", 2);
            query.put(pair[0], pair.length == 2 ? pair[1] : "");
        }
        if (query.containsKey("uploadId")) {
            return continueUpload(key, request, Integer.parseInt(query.getOrDefault("partNumber", "0")));
        }
        return switch (request.method()) {
            case "POST" -> {
                uploads.put(key, Stored.begunBy(request));
                yield text(
                        200, "<InitiateMultipartUploadResult><UploadId>1</UploadId></InitiateMultipartUploadResult>");
            }
            case "PUT" -> {
                Stored object = Stored.begunBy(request);
                object.parts().put(1, request.body());
                objects.put(key, object);
                yield text(200, "");
            }
            case "DELETE" -> {
                objects.remove(key);
                yield text(204, "");
            }
            default -> key.isEmpty() ? list(query.getOrDefault("prefix", "")) : get(key, request);
        };
    }

    private Response continueUpload(String key, Request request, int partNumber) {
        Stored upload = uploads.get(key);
        if (upload == null) {
            return text(404, "<Error><Code>NoSuchUpload</Code></Error>");
        }
        if (request.method().equals("PUT")) {
            upload.parts().put(partNumber, request.body());
            return text(200, "");
        }
        uploads.remove(key);
        if (request.method().equals("DELETE")) {
            return text(204, "");
        }
        objects.put(key, upload);
        return text(200, "<CompleteMultipartUploadResult><ETag>\"1\"</ETag></CompleteMultipartUploadResult>");
    }

    private Response list(String prefix) {
        StringBuilder xml =
                new StringBuilder("<ListBucketResult><Name>" + NAME + "</Name><IsTruncated>false</IsTruncated>");
        objects.forEach((key, object) -> {
            if (key.startsWith(prefix)) {
                xml.append("<Contents><Key>%s</Key><Size>%d</Size></Contents>"
                        .formatted(key, PacedHttpsServer.length(object.content())));
            }
        });
        return text(200, xml + "</ListBucketResult>");
    }

    private Response get(String key, Request request) {
        Stored object = objects.get(key);
        if (object == null) {
            return text(404, "<Error><Code>NoSuchKey</Code></Error>");
        }
        String range = request.headers().get("range");
        if (range == null) {
            return new Response(200, object.headers(), object.content());
        }
        long size = PacedHttpsServer.length(object.content());
        String[] bounds = range.split("[=-]", -1);
        long first = Long.parseLong(bounds[1]);
        long last = bounds[2].isEmpty() ? size - 1 : Long.parseLong(bounds[2]);
        List<ByteBuffer> pieces = new ArrayList<>();
        long offset = 0;
        for (ByteBuffer part : object.content()) {
            long from = Math.max(first - offset, 0);
            long to = Math.min(last + 1 - offset, part.limit());
            if (from < to) {
                pieces.add(part.slice((int) from, (int) (to - from)));
            }
            offset += part.limit();
        }
        Map<String, String> headers = new HashMap<>(object.headers());
        headers.put("Content-Range", "bytes " + first + "-" + last + "/" + size);
        return new Response(206, headers, pieces);
    }

    private static Response text(int status, String body) {
        return new Response(status, HEADERS, List.of(ByteBuffer.wrap(body.getBytes(StandardCharsets.UTF_8))));
    }

    @Override
    public void close() throws IOException {
        server.close();
    }
}
