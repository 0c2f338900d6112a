package io.github.rollcall.etcd;

import io.etcd.jetcd.common.exception.EtcdException;
import io.github.rollcall.etcd.internal.EtcdRefusal;
import io.github.rollcall.etcd.internal.Runbooks;
import io.github.rollcall.tool.Durations;
import io.github.rollcall.tool.ExitCode;
import io.github.rollcall.tool.RollcallException;
import io.github.rollcall.tool.internal.CertificateProblems;
import io.github.rollcall.tool.internal.Diagnosis;
import io.grpc.Status;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.TimeoutException;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * etcd's errors, by gRPC's status codes and by its own words, told apart as the exit codes of {@link ExitCode} do. The words are
 * those of etcd's {@code api/v3rpc/rpctypes/error.go}; they reach the user. For how TLS fails, the likely cause is named.
 */
final class EtcdErrors {
    static final String NO_LEASE = "requested lease not found";
    static final String LATE = " did not respond within ";
    private static final String NOT_ETCD = "the response is not from etcd's v3 API";
    private static final String BROKEN_OFF = "the connection was closed";
    private static final String USE_SCHEME = "use https:// if etcd uses TLS on this endpoint, and http:// otherwise";
    private static final String SCHEME_HINT = "; " + USE_SCHEME;
    private static final String SPECIFY_CA = "specify --cacert";

    /** What to say of a failed connection. @param sign of it, as a regular expression @param words with what was found for %s */
    private record Cause(String sign, String words) {}

    /** The first that fits counts. */
    private static final List<Cause> CAUSES = List.of(
            new Cause(
                    "not an SSL/TLS record|closed while performing TLS negotiation",
                    "the TLS handshake failed" + SCHEME_HINT),
            new Cause(
                    "unable to find valid certification path",
                    "its certificate is not signed by a trusted CA; " + SPECIFY_CA),
            // The record of a TLS alert begins so.
            new Cause("(frame was not SETTINGS|Unexpected HTTP/1.x request).*1503", BROKEN_OFF + SCHEME_HINT),
            // Such as a proxy's page.
            new Cause(
                    "frame was not SETTINGS|Unexpected HTTP/1.x request|invalid content-type|HTTP status code"
                            + "|InvalidProtocolBufferException",
                    NOT_ETCD),
            // The alerts that Go's TLS sends where it does not take a client certificate.
            new Cause(
                    "Received fatal alert: (certificate_\\w+|bad_certificate|unsupported_certificate|unknown_ca|decrypt_error)",
                    "it rejects the client certificate (%s); --cert must not be expired, must be signed by a CA that etcd"
                            + " trusts, and must have clientAuth in its extended key usage"),
            new Cause("Network closed for unknown reason", BROKEN_OFF),
            new Cause("UnknownHostException|UnresolvedAddressException", "unknown host"));

    private EtcdErrors() {}

    private static int exit(Status.Code code) {
        return switch (code) {
            case PERMISSION_DENIED, UNAUTHENTICATED -> ExitCode.REFUSED;
            case UNAVAILABLE -> ExitCode.UNAVAILABLE;
            case INVALID_ARGUMENT, NOT_FOUND, ALREADY_EXISTS, UNIMPLEMENTED -> ExitCode.CONFIG;
            // Out of range as well: a revision that was compacted in the midst of reading, or is not there any more.
            default -> ExitCode.TEMPORARY;
        };
    }

    /** Whether these are etcd's own words, and not those of what lies between. */
    static boolean isEtcds(String words) {
        return words.startsWith("etcdserver: ") || words.startsWith("auth: ");
    }

    /** Whether a member cannot serve now, while another may: nothing has been done. Space all of them lack together. */
    static boolean isUnable(String words) {
        return head(words).matches("etcdserver: .*(not supported for learner|no leader|corrupt cluster|not capable).*");
    }

    /** Returns the start of a text from a server, which bounds the time for matching it. */
    private static String head(String text) {
        return text.substring(0, Math.min(text.length(), 2_000));
    }

    /** What a status says to a person: etcd's words, or why there is no connection. */
    static String words(Status status) {
        // What follows in further lines is netty's pipeline, or a proxy's page.
        String description = status.getDescription() == null
                ? ""
                : status.getDescription().lines().findFirst().orElse("");
        if (isEtcds(description)) {
            return description;
        }
        Throwable root = status.getCause();
        while (root != null && root.getCause() != null && !(root instanceof CallFailure)) {
            root = root.getCause();
        }
        String evidence = head(description) + " " + head(String.valueOf(root));
        Optional<String> certificate = CertificateProblems.explain(evidence);
        if (certificate.isPresent()) {
            return certificate.get();
        }
        for (Cause cause : CAUSES) {
            Matcher found = Pattern.compile(cause.sign).matcher(evidence);
            if (found.find()) {
                return cause.words.formatted(found.group());
            }
        }
        if (root != null && root.getMessage() != null) {
            return root.getMessage();
        }
        return description.isEmpty() ? status.getCode().name() : description;
    }

    /** As {@link #words(Status)}, for a call that did not get as far as to be sent. */
    static String wordsOfUnsent(Status status) {
        String words = words(status);
        // What etcd answered in its own way may be lost by a reset.
        return words.equals("Connection reset") || words.equals(BROKEN_OFF) ? words + SCHEME_HINT : words;
    }

    /** What a failed call comes to. @param names the endpoints, for what failed at none @param timeout the call's */
    static RollcallException of(Throwable problem, String names, Duration timeout) {
        RollcallException known = find(problem, RollcallException.class);
        if (known != null) {
            return known;
        }
        Status status = status(problem);
        if (status.getCause() == problem) {
            return new RollcallException(
                    ExitCode.SOFTWARE, "internal error: the request to etcd failed: " + problem, problem);
        }
        CallFailure call = find(problem, CallFailure.class);
        String words = call == null ? words(status) : call.getMessage();
        String etcd = "etcd at " + (call == null ? names : call.endpoint);
        if (status.getCode() == Status.Code.DEADLINE_EXCEEDED && !isEtcds(words)) {
            return Diagnosis.noConnection(etcd + LATE + Durations.format(timeout), problem);
        }
        if (EtcdRefusal.in(words).isPresent()) {
            return new RollcallException(ExitCode.REFUSED, etcd + " returned an error: " + words, problem);
        }
        if (status.getCode() == Status.Code.UNKNOWN && words.endsWith("no space left on device")) {
            // etcd passes on an error of its file system without its usual prefix.
            return RollcallException.withRemedy(
                    ExitCode.UNAVAILABLE,
                    etcd + " has a full disk: " + words,
                    "see " + Runbooks.DEFRAGMENTATION,
                    problem);
        }
        if (status.getCode() == Status.Code.RESOURCE_EXHAUSTED && words.contains("message exceeds maximum size")) {
            // This is the client's own limit, which EtcdChannels sets.
            return RollcallException.withRemedy(
                    exit(status.getCode()),
                    etcd + " sent a response that is larger than a quarter of Java's heap: " + words,
                    "if the host has enough free memory, raise -Xmx in ROLLCALL_JAVA_OPTIONS; see docs/java.md#java-options",
                    problem);
        }
        boolean isTransport = switch (status.getCode()) {
            case UNAVAILABLE, CANCELLED, UNKNOWN, INTERNAL -> !isEtcds(words);
            // Such as a proxy's page, whatever HTTP status it comes with.
            default -> words.equals(NOT_ETCD);
        };
        return isTransport
                ? Diagnosis.mayEndWith(
                        Diagnosis.noConnection(etcd + " cannot be reached: " + words, problem), USE_SCHEME, SPECIFY_CA)
                : new RollcallException(exit(status.getCode()), etcd + " returned an error: " + words, problem);
    }

    /** What gRPC, jetcd or the JDK have of a failed call; the problem itself is the cause where they have nothing. */
    private static Status status(Throwable problem) {
        EtcdException jetcds = find(problem, EtcdException.class);
        Status status = jetcds == null
                ? Status.fromThrowable(problem)
                : Status.Code.valueOf(jetcds.getErrorCode().name()).toStatus().withDescription(jetcds.getMessage());
        return find(problem, TimeoutException.class) != null || isLate(status) ? Status.DEADLINE_EXCEEDED : status;
    }

    /** Whether a call's time was over: etcd knows its deadline, and may be the first to say so; gRPC's pings may find out before both. */
    static boolean isLate(Status status) {
        String words = Objects.toString(status.getDescription(), "");
        return words.equals("context deadline exceeded") || words.contains("Keepalive failed");
    }

    /** The first of a kind among a failure and its causes, or null. */
    static <T> T find(Throwable problem, Class<T> kind) {
        for (Throwable t = problem; t != null; t = t.getCause()) {
            if (kind.isInstance(t)) {
                return kind.cast(t);
            }
        }
        return null;
    }

    static boolean isLeaseNotFound(RollcallException failure) {
        return failure.getMessage().endsWith(NO_LEASE);
    }

    static boolean isNotDone(Throwable problem) {
        CallFailure call = find(problem, CallFailure.class);
        return call != null && !call.mayBeDone;
    }
}
