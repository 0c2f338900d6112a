package io.github.rollcall.lbmanager;

import com.google.common.util.concurrent.Uninterruptibles;
import com.google.gson.Gson;
import com.google.gson.GsonBuilder;
import com.google.gson.JsonDeserializer;
import com.google.gson.JsonParseException;
import io.github.rollcall.lbmanager.status.ManagerStatus;
import io.github.rollcall.lbmanager.status.StatusTable;
import io.github.rollcall.process.Status;
import io.github.rollcall.tool.ExitCode;
import io.github.rollcall.tool.Log;
import io.github.rollcall.tool.RollcallException;
import io.github.rollcall.tool.internal.HttpCall;
import io.github.rollcall.tool.internal.HttpReply;
import io.github.rollcall.tool.internal.ResponseTooLargeException;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.Reader;
import java.net.URI;
import java.net.URISyntaxException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** The status of a running lbmanager, read from its {@code /status.json}. It needs no access to AWS or etcd. */
@NullMarked
public final class RemoteStatus {
    private static final Duration CONNECT_TIMEOUT = Duration.ofSeconds(5);
    private static final Duration READ_TIMEOUT = Duration.ofSeconds(15);
    private static final int MAX_MEBIBYTES = 256;

    /** The daemon loads health on demand, so the first response may lack it. */
    private static final int HEALTH_ATTEMPTS = 6;

    private static final Duration HEALTH_PAUSE = Duration.ofMillis(300);

    /** The fields of {@code /status.json} that are used here. Any of them may be missing in a foreign response. */
    private record Document(
            @Nullable String tool,
            @Nullable String role,
            @Nullable List<Status.Notice> notices,
            @Nullable List<Status.Subject> subjects) {}

    private final Status status;

    private RemoteStatus(Status status) {
        this.status = status;
    }

    /**
     * Reads the status of a daemon, and logs the problems that it reports.
     *
     * @param url the daemon's {@code --http} address as a URL, with or without {@code /status.json}
     * @throws RollcallException if the URL is malformed, the daemon is unreachable, or another program responds
     */
    public static RemoteStatus read(String url) {
        URI address = parse(url);
        Status status = fetch(address);
        for (int attempt = 1; attempt < HEALTH_ATTEMPTS && lacksHealth(status); attempt++) {
            Uninterruptibles.sleepUninterruptibly(HEALTH_PAUSE);
            status = fetch(address);
        }
        Log log = Log.of("lbmanager");
        if (status.role().startsWith(ManagerStatus.STANDBY)) {
            log.warn(
                    "this replica is on standby and knows only the keys; query the leader for members and health",
                    "role",
                    status.role());
        }
        for (Status.Notice notice : status.notices()) {
            log.warn(notice.text() + (notice.wayOut().isEmpty() ? "" : "; " + notice.wayOut()));
        }
        return new RemoteStatus(status);
    }

    /** Returns the table that {@code lbmanager status} prints. */
    public String text() {
        return new StatusTable(status.subjects()).text();
    }

    /** Returns the JSON that {@code lbmanager status --json} prints. */
    public String json() {
        return new StatusTable(status.subjects()).json();
    }

    private static URI parse(String text) {
        try {
            URI url = new URI(text);
            if (url.getRawUserInfo() != null) {
                throw new RollcallException(ExitCode.USAGE, "--from must not contain a user name or password");
            }
            if (("http".equals(url.getScheme()) || "https".equals(url.getScheme()))
                    && url.getHost() != null
                    && url.getPort() <= 65_535
                    && Set.of("", "/", "/status.json").contains(url.getRawPath())) {
                return url.resolve("/status.json");
            }
        } catch (URISyntaxException e) {
            Log.of("lbmanager").debug("cannot parse --from: " + e.getReason());
        }
        throw new RollcallException(
                ExitCode.USAGE, "--from is '" + text + "': expected a URL such as http://10.0.0.7:9102");
    }

    private static boolean lacksHealth(Status status) {
        return status.subjects().stream()
                .anyMatch(subject -> subject.members().stream().anyMatch(m -> Objects.equals(m.present(), true))
                        && subject.members().stream().allMatch(m -> m.health().isEmpty()));
    }

    private static Status fetch(URI url) {
        try {
            HttpReply reply = HttpCall.get(url, CONNECT_TIMEOUT)
                    .readTimeout(READ_TIMEOUT)
                    .sizeLimit(MAX_MEBIBYTES * 1_024 * 1_024)
                    .send();
            if (reply.status() != 200) {
                throw foreign(url, ": HTTP " + reply.status());
            }
            Reader body = new InputStreamReader(new ByteArrayInputStream(reply.bytes()), StandardCharsets.UTF_8);
            return toStatus(url, gson().fromJson(body, Document.class));
        } catch (ResponseTooLargeException e) {
            throw foreign(url, ": it is larger than " + MAX_MEBIBYTES + " MiB");
        } catch (IOException e) {
            throw new RollcallException(ExitCode.UNAVAILABLE, url + " cannot be reached: " + e.getMessage(), e);
        } catch (JsonParseException e) {
            throw foreign(url, ": the JSON is malformed or incomplete");
        }
    }

    private static Gson gson() {
        // The times are not printed, so they are skipped.
        JsonDeserializer<Instant> skip = (json, type, context) -> Instant.EPOCH;
        return new GsonBuilder().registerTypeAdapter(Instant.class, skip).create();
    }

    private static Status toStatus(URI url, @Nullable Document document) {
        if (document == null || document.tool() == null) {
            throw foreign(url, "");
        }
        if (!document.tool().equals("lbmanager")) {
            throw new RollcallException(
                    ExitCode.CONFIG, url + " is the status of " + document.tool() + ", not of lbmanager");
        }
        if (document.role() == null
                || document.notices() == null
                || document.subjects() == null
                || !document.notices().stream().allMatch(n -> n != null && hasAll(n.text(), n.wayOut()))
                || !document.subjects().stream().allMatch(RemoteStatus::isComplete)) {
            throw foreign(url, ": fields are missing");
        }
        return new Status(document.role(), document.notices(), document.subjects(), List.of());
    }

    private static boolean isComplete(Status.@Nullable Subject subject) {
        return subject != null
                && hasAll(subject.name(), subject.summary(), subject.failure(), subject.members())
                && subject.members().stream().allMatch(m -> m != null && hasAll(m.name(), m.health(), m.why()));
    }

    private static boolean hasAll(@Nullable Object... fields) {
        return Arrays.stream(fields).allMatch(Objects::nonNull);
    }

    private static RollcallException foreign(URI url, String detail) {
        return new RollcallException(
                ExitCode.UNAVAILABLE, "the response from " + url + " is not lbmanager's status" + detail);
    }
}
