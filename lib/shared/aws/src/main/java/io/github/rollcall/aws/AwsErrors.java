package io.github.rollcall.aws;

import io.github.rollcall.tool.ExitCode;
import io.github.rollcall.tool.RollcallException;
import io.github.rollcall.tool.internal.CertificateProblems;
import io.github.rollcall.tool.internal.Diagnosis;
import io.github.rollcall.tool.internal.ThreadLimit;
import java.net.SocketTimeoutException;
import java.net.URI;
import java.net.UnknownHostException;
import java.security.cert.CertPathBuilderException;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import javax.xml.stream.XMLStreamException;
import software.amazon.awssdk.awscore.exception.AwsErrorDetails;
import software.amazon.awssdk.awscore.exception.AwsServiceException;
import software.amazon.awssdk.core.exception.AbortedException;
import software.amazon.awssdk.core.exception.ApiCallAttemptTimeoutException;
import software.amazon.awssdk.core.exception.SdkClientException;
import software.amazon.awssdk.core.exception.SdkException;

/** What the errors of calls to AWS mean, told apart as the exit codes of {@link ExitCode} do. */
public final class AwsErrors {
    private static final Set<String> THROTTLING =
            Set.of("DependencyThrottle", "PriorRequestNotComplete", "SlowDownException");
    private static final Set<String> NOT_FOUND =
            Set.of("LoadBalancerNotFound", "AccessPointNotFound", "TargetGroupNotFound", "NoSuchHostedZone");
    /** Members that AWS does not take now: not running yet, or too many. That may pass. */
    private static final Set<String> NOT_NOW =
            Set.of("InvalidInstance", "InvalidTarget", "TooManyTargets", "TooManyRegistrationsForTargetId");

    /** Credentials that have expired or were replaced: newer ones may be there. */
    private static final Pattern ABOUT_CREDENTIALS =
            Pattern.compile("ExpiredToken(Exception)?|RequestExpired|InvalidClientTokenId|UnrecognizedClientException"
                    + "|InvalidAccessKeyId|SignatureDoesNotMatch|IncompleteSignature|AuthFailure");

    /** What the sentence about an answer begins with that AWS did not give. */
    static final String FOREIGN = "unexpected response, not from AWS: ";

    private static final int LONGEST = 500;

    /** Goes with a failed call, among its suppressed exceptions, and names the endpoint that it was sent to. */
    static final class SentTo extends Exception {
        private static final long serialVersionUID = 1;

        /** @param request of which path and query are of no interest */
        SentTo(URI request) {
            super(request.getScheme() + "://" + request.getAuthority(), null, false, false);
        }
    }

    /** Goes with a failed call, among its suppressed exceptions, and names the source of its credentials. */
    static final class SignedWith extends Exception {
        private static final long serialVersionUID = 1;

        SignedWith(String origin) {
            super(origin, null, false, false);
        }
    }

    /** Goes with a call that AWS did not authenticate, if other credentials have replaced the ones that it used. */
    static final class CredentialsReplaced extends Exception {
        private static final long serialVersionUID = 1;

        CredentialsReplaced() {
            super(null, null, false, false);
        }
    }

    /** Carries a failure of the credential source through the SDK, as the type of exception that its callers expect. */
    static final class NoCredentials extends SdkClientException {
        private static final long serialVersionUID = 1;

        // This is not the cause, because the SDK would retry the call if it found an IOException among the causes.
        private final RollcallException failure;

        NoCredentials(RollcallException failure) {
            super(SdkClientException.builder().message(failure.getMessage()));
            this.failure = failure;
        }
    }

    private static final String CHECK_DNS = "check its name and DNS";

    private AwsErrors() {}

    /** Makes the call. @throws RollcallException with AWS's words, or transient for everything that is no answer of AWS's */
    public static <T> T translate(Supplier<T> call) {
        try {
            return withCurrentCredentials(call);
        } catch (RollcallException e) {
            throw e;
        } catch (AwsServiceException e) {
            throw answered(e);
        } catch (SdkException e) {
            throw unanswered(e);
        } catch (OutOfMemoryError e) {
            // The JDK starts a thread for a connection that the server keeps open.
            throw ThreadLimit.failure(e);
        } catch (RuntimeException e) {
            // What the SDK did not foresee happens to it when a process is paused or short of memory, and passes. The
            // JDK quotes a header that it refuses to send, which may be the session token: only the class is shown.
            Throwable problem = rootCause(e);
            Throwable bare = new Exception(problem.getClass().getSimpleName());
            bare.setStackTrace(problem.getStackTrace());
            throw new RollcallException(ExitCode.UNAVAILABLE, "the call to AWS failed: " + bare.getMessage(), bare);
        }
    }

    /** The SDK's own retries keep the credentials of the first attempt, so the whole call is repeated. */
    private static <T> T withCurrentCredentials(Supplier<T> call) {
        try {
            return call.get();
        } catch (AwsServiceException e) {
            if (Stream.of(e.getSuppressed()).noneMatch(CredentialsReplaced.class::isInstance)) {
                throw e;
            }
            return call.get();
        }
    }

    /** For what reads variables and profiles, and calls nothing. @throws RollcallException configuration */
    static <T> T configuring(Supplier<T> make) {
        try {
            return make.get();
        } catch (RollcallException e) {
            // A malformed AWS file is a mistake in the configuration.
            throw e.exit() == ExitCode.DATA ? new RollcallException(ExitCode.CONFIG, e.getMessage(), e) : e;
        } catch (RuntimeException e) {
            throw RollcallException.withRemedy(
                    ExitCode.CONFIG,
                    "the AWS configuration is not valid: " + rootMessage(e),
                    "check the AWS_ variables and the profile",
                    e);
        }
    }

    /** The failure of a call whose answer lacks something that every answer of AWS's has. @param what it lacks, or is */
    public static RollcallException foreign(String what) {
        return new RollcallException(ExitCode.UNAVAILABLE, FOREIGN + what);
    }

    /** Whether it was AWS saying that there is no such load balancer or target group. */
    public static boolean isNotFound(RollcallException failure) {
        return NOT_FOUND.contains(code(failure));
    }

    /** Whether it was AWS refusing a call for the sake of single members. */
    public static boolean isAboutMembers(RollcallException failure) {
        return NOT_NOW.contains(code(failure));
    }

    /** Whether it was AWS saying that there is no room for more members. */
    public static boolean isNoRoom(RollcallException failure) {
        return code(failure).equals("TooManyTargets");
    }

    /** Whether it was AWS saying that a policy does not allow this call, which other calls need not suffer from. */
    public static boolean isDenied(RollcallException failure) {
        return code(failure).startsWith("AccessDenied") || code(failure).equals("UnauthorizedOperation");
    }

    /** Whether AWS refuses the credentials themselves, for which the next call looks for others. @param thrown as {@link #code} */
    public static boolean isAboutCredentials(Throwable thrown) {
        return ABOUT_CREDENTIALS.matcher(code(thrown)).matches();
    }

    /** Whether AWS asks for fewer calls: by the SDK's list of codes, or one that it does not count. @param thrown as {@link #code} */
    public static boolean isThrottling(Throwable thrown) {
        return THROTTLING.contains(code(thrown))
                || error(thrown) != null && error(thrown).isThrottlingException();
    }

    /** AWS's error code, such as {@code InvalidInstance}, or empty. @param thrown a call's error, or the failure made of it */
    public static String code(Throwable thrown) {
        AwsErrorDetails details = error(thrown) == null ? null : error(thrown).awsErrorDetails();
        return details == null || details.errorCode() == null ? "" : details.errorCode();
    }

    private static AwsServiceException error(Throwable thrown) {
        Throwable error = thrown instanceof RollcallException ? thrown.getCause() : thrown;
        return error instanceof AwsServiceException e ? e : null;
    }

    private static String words(AwsServiceException e) {
        AwsErrorDetails details = e.awsErrorDetails();
        String message = details == null || details.errorMessage() == null ? "" : plain(details.errorMessage());
        return (message.isEmpty() ? "HTTP " + e.statusCode() : message.replaceAll("\\.$", ""))
                + (code(e).isEmpty() ? "" : " (" + code(e) + ")");
    }

    private static RollcallException answered(AwsServiceException e) {
        String code = code(e);
        String words = words(e);
        int status = e.statusCode();
        // AWS refuses some calls before a service sees them: without a code, but with a request id.
        if (code.isEmpty() && (status != 403 || e.requestId() == null)) {
            String proxy = status == 407 ? ", the proxy requires a password" : "";
            return new RollcallException(ExitCode.UNAVAILABLE, FOREIGN + "HTTP " + status + proxy, e);
        }
        if (isThrottling(e)) {
            return new RollcallException(ExitCode.TEMPORARY, "throttled by AWS: " + words, e);
        }
        if (status == 401 || status == 403 || isAboutCredentials(e) || code.startsWith("AccessDenied")) {
            String origin = Stream.of(e.getSuppressed())
                    .filter(SignedWith.class::isInstance)
                    .map(signed -> "; the credentials came from " + signed.getMessage())
                    .findFirst()
                    .orElse("");
            return RollcallException.withRemedy(
                    ExitCode.REFUSED, "refused by AWS: " + words + origin, "check the credentials and the policy", e);
        }
        if (NOT_FOUND.contains(code)) {
            return RollcallException.withRemedy(
                    ExitCode.CONFIG, "not found: " + words, "check the name and the region", e);
        }
        if (NOT_NOW.contains(code)) {
            return new RollcallException(ExitCode.TEMPORARY, "not accepted by AWS: " + words, e);
        }
        if (status >= 500 || status < 400 || code.startsWith("RequestTimeout")) {
            return new RollcallException(ExitCode.UNAVAILABLE, "AWS returned a server error: " + words, e);
        }
        return new RollcallException(ExitCode.CONFIG, "rejected by AWS: " + words, e);
    }

    private static RollcallException unanswered(SdkException e) {
        if (e instanceof AbortedException) {
            return new RollcallException(ExitCode.TEMPORARY, "the call to AWS was interrupted", e);
        }
        Throwable cause = rootCause(e);
        if (cause instanceof NoCredentials none) {
            return none.failure;
        }
        if (isFromEndpointRules(cause)) {
            return RollcallException.withRemedy(
                    ExitCode.CONFIG,
                    "the AWS configuration is not valid: " + rootMessage(e).replace("Invalid Configuration: ", ""),
                    "check the region, the endpoint URL, AWS_USE_FIPS_ENDPOINT, AWS_USE_DUALSTACK_ENDPOINT"
                            + " and the profile",
                    e);
        }
        // Another time-out of a socket's is that of a connection.
        if (e instanceof ApiCallAttemptTimeoutException
                || cause instanceof SocketTimeoutException && "Read timed out".equals(cause.getMessage())) {
            return Diagnosis.noConnection("AWS did not respond within --aws-timeout", e);
        }
        if (String.valueOf(e.getMessage()).startsWith("Unable to load credentials")) {
            // This is the SDK's default chain, in a client that the caller built without AwsClients.
            boolean isTransient = e.getMessage().contains("Failed to load credentials from IMDS")
                    && !e.getMessage().contains("Status Code: 403");
            return Diagnosis.withRemedyAfterColon(
                    isTransient ? ExitCode.UNAVAILABLE : ExitCode.REFUSED,
                    "no AWS credentials",
                    "give the instance a role, or set AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY, or a profile",
                    e);
        }
        String root = rootMessage(e);
        String endpoint = Stream.of(e.getSuppressed())
                .filter(SentTo.class::isInstance)
                .map(Throwable::getMessage)
                .findFirst()
                .orElse("");
        RollcallException failure = RollcallException.withRemedy(
                ExitCode.UNAVAILABLE,
                root.startsWith(FOREIGN)
                        ? root
                        : "AWS cannot be reached" + (endpoint.isEmpty() ? "" : " at " + endpoint) + ": " + root,
                Ipv6Advice.after(cause, endpoint),
                e);
        return root.startsWith(FOREIGN) ? failure : Diagnosis.mayEndWith(Diagnosis.noConnection(failure), CHECK_DNS);
    }

    /** Returns true if the SDK found no endpoint for the configuration. It has no exception type for that. */
    private static boolean isFromEndpointRules(Throwable cause) {
        return cause instanceof SdkClientException
                && Stream.of(cause.getStackTrace())
                        .anyMatch(frame -> frame.getClassName().contains(".endpoints.internal.Default"));
    }

    /** The first cause in words for people: not a parser's, and without what names no thing. */
    private static String rootMessage(Throwable e) {
        Throwable root = rootCause(e);
        if (root instanceof UnknownHostException) {
            return "unknown host " + root.getMessage() + "; " + CHECK_DNS;
        }
        if (root instanceof XMLStreamException) {
            return FOREIGN + "incomplete or invalid XML";
        }
        Optional<String> trustStore = CertificateProblems.explainTrustStore(String.valueOf(root.getMessage()));
        if (trustStore.isPresent()) {
            return trustStore.get();
        }
        if (root instanceof CertPathBuilderException) {
            return "its certificate is not signed by a CA in the Java trust store (" + root.getMessage() + ")";
        }
        String message = root.getMessage() == null ? root.getClass().getSimpleName() : plain(root.getMessage());
        return CertificateProblems.explain(message).orElse(message);
    }

    private static Throwable rootCause(Throwable e) {
        Throwable root = e;
        for (int depth = 0; root.getCause() != null && depth < 100; depth++) {
            root = root.getCause();
        }
        return root;
    }

    /** One line without tags, of at most {@link #LONGEST} characters; addresses without the slash that Java puts before them. */
    private static String plain(String message) {
        String line = message.replaceAll("(?s)<[a-zA-Z!?/].*", "")
                .replaceAll(" \\(SDK Attempt Count: \\d+\\)", "")
                .replaceAll("\\s+", " ")
                // What AWS took for the key's id, which is the secret where the two were swapped.
                .replaceAll(", got '.*", "")
                .replaceAll("(?<![\\w/.:])/(?=\\d+\\.|\\[)", "")
                .strip();
        return line.length() <= LONGEST ? line : line.substring(0, LONGEST) + "...";
    }
}
