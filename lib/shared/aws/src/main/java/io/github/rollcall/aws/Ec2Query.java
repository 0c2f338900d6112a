package io.github.rollcall.aws;

import io.github.rollcall.aws.internal.Ec2Calls;
import io.github.rollcall.aws.internal.SingleAttempt;
import io.github.rollcall.aws.internal.XmlNode;
import io.github.rollcall.tool.RollcallException;
import io.github.rollcall.tool.internal.Backoff;
import io.github.rollcall.tool.internal.HttpCall;
import io.github.rollcall.tool.internal.HttpReply;
import io.github.rollcall.tool.internal.Retry;
import java.io.IOException;
import java.net.URI;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.time.format.DateTimeParseException;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ThreadLocalRandom;
import java.util.stream.Collectors;
import org.jspecify.annotations.NullMarked;
import software.amazon.awssdk.auth.credentials.AwsCredentials;
import software.amazon.awssdk.awscore.exception.AwsErrorDetails;
import software.amazon.awssdk.awscore.exception.AwsServiceException;
import software.amazon.awssdk.core.exception.SdkClientException;
import software.amazon.awssdk.core.exception.SdkException;
import software.amazon.awssdk.http.ContentStreamProvider;
import software.amazon.awssdk.http.SdkHttpMethod;
import software.amazon.awssdk.http.SdkHttpRequest;
import software.amazon.awssdk.http.auth.aws.signer.AwsV4HttpSigner;
import software.amazon.awssdk.utils.DateUtils;

/**
 * Calls EC2 in one region, so that no tool has to download the SDK's largest module. A call is counted, retried and classified
 * like a call of an SDK client. This class is not part of the library's interface. Thread-safe.
 */
@NullMarked
public final class Ec2Query implements Ec2Calls {
    /** This is enough for a page of 1,000 instances. */
    private static final int SIZE_LIMIT = 16 * 1024 * 1024;

    /** AWS rejects a signature whose time is wrong by 5 minutes. */
    private static final Duration CLOCK_TOLERANCE = Duration.ofMinutes(4);

    private static final Backoff AFTER_FAILURE = new Backoff(Duration.ofMillis(100), Duration.ofSeconds(2), 0.5);
    private static final Backoff AFTER_THROTTLING = new Backoff(Duration.ofSeconds(1), Duration.ofSeconds(20), 1);

    private final AwsClients aws;
    private final String region;

    /** The time in a response, with the value of {@link System#nanoTime} at its arrival. */
    private record AwsTime(Instant date, long nanoTime) {}

    private volatile AwsTime lastTime = new AwsTime(Instant.now(), System.nanoTime());

    /** Returns the calls of these clients to a region, without making one. */
    public static Ec2Calls of(AwsClients aws, String region) {
        return aws.ec2(region);
    }

    @Override
    public Instant now() {
        AwsTime last = lastTime;
        return last.date().plusNanos(System.nanoTime() - last.nanoTime());
    }

    Ec2Query(AwsClients aws, String region) {
        this.aws = aws;
        this.region = region;
    }

    /**
     * Returns the root element of the operation's response. A transient failure is retried as often as {@code --aws-retries} says,
     * except inside {@link SingleAttempt#of}.
     *
     * @param parameters the parameters of the query protocol, such as {@code Filter.1.Name}, without URL encoding
     * @throws RollcallException as {@link AwsErrors#translate} does
     */
    @Override
    public XmlNode call(String operation, Map<String, String> parameters) {
        return Retry.withDelays(Ec2Query::delay)
                .atMost(SingleAttempt.isActive() ? 1 : aws.retries() + 1)
                .get(() -> AwsErrors.translate(() -> attempt(operation, parameters)));
    }

    private static Duration delay(RollcallException failure, int failures) {
        return (AwsErrors.isThrottling(failure) ? AFTER_THROTTLING : AFTER_FAILURE)
                .delay(failures, ThreadLocalRandom.current().nextDouble());
    }

    /** Throws the SDK's exceptions, so that {@link AwsErrors} classifies a failure as it does for every other call. */
    private XmlNode attempt(String operation, Map<String, String> parameters) {
        Request request = new Request(aws.ec2Endpoint(region), aws.credentials(region), operation, parameters);
        SdkException failure;
        try {
            HttpReply reply = sendAtTimeOfAws(request);
            if (reply.status() == 200) {
                return result(operation, reply);
            }
            failure = error(reply);
        } catch (IOException e) {
            failure = SdkClientException.create("the request to EC2 failed", e);
        }
        aws.observer()
                .failed(
                        failure,
                        Optional.of(request.endpoint()),
                        request.credentials().accessKeyId());
        throw failure;
    }

    private record Request(URI endpoint, AwsCredentials credentials, String operation, Map<String, String> parameters) {
        byte[] body() {
            String query = parameters.entrySet().stream()
                    .map(entry ->
                            "&" + entry.getKey() + "=" + URLEncoder.encode(entry.getValue(), StandardCharsets.UTF_8))
                    .collect(Collectors.joining());
            return ("Action=" + operation + "&Version=2016-11-15" + query).getBytes(StandardCharsets.UTF_8);
        }
    }

    /** If EC2 rejects the signature and this host's clock is wrong, the request is signed again with EC2's time. */
    private HttpReply sendAtTimeOfAws(Request request) throws IOException {
        HttpReply reply = send(request, Duration.ZERO);
        if (reply.status() == 200 || !AwsErrors.isAboutCredentials(error(reply))) {
            return reply;
        }
        Duration offset = clockOffset(reply);
        return offset.abs().compareTo(CLOCK_TOLERANCE) > 0 ? send(request, offset) : reply;
    }

    private static Duration clockOffset(HttpReply reply) {
        try {
            return reply.header("Date")
                    .map(date -> Duration.between(Instant.now(), DateUtils.parseRfc1123Date(date)))
                    .orElse(Duration.ZERO);
        } catch (DateTimeParseException _) {
            return Duration.ZERO;
        }
    }

    private HttpReply send(Request request, Duration clockOffset) throws IOException {
        byte[] body = request.body();
        SdkHttpRequest unsigned = SdkHttpRequest.builder()
                .method(SdkHttpMethod.POST)
                .uri(request.endpoint())
                .putHeader("Content-Type", "application/x-www-form-urlencoded; charset=utf-8")
                .build();
        SdkHttpRequest signed = AwsV4HttpSigner.create()
                .sign(signing -> signing.identity(request.credentials())
                        .request(unsigned)
                        .payload(ContentStreamProvider.fromByteArray(body))
                        .putProperty(AwsV4HttpSigner.SIGNING_CLOCK, Clock.offset(Clock.systemUTC(), clockOffset))
                        .putProperty(AwsV4HttpSigner.SERVICE_SIGNING_NAME, "ec2")
                        .putProperty(AwsV4HttpSigner.REGION_NAME, region))
                .request();
        HttpCall call = HttpCall.post(request.endpoint(), aws.timeout(), body)
                .sizeLimit(SIZE_LIMIT)
                .via(aws.proxies()::open);
        signed.forEachHeader((name, values) -> call.header(name, String.join(",", values)));
        HttpReply reply = call.send();
        lastTime = new AwsTime(Instant.now().plus(clockOffset(reply)), System.nanoTime());
        aws.observer().responded(request.operation(), reply.status());
        return reply;
    }

    private static XmlNode result(String operation, HttpReply reply) {
        return XmlNode.parse(reply.bytes())
                .filter(root -> root.name().equals(operation + "Response"))
                .orElseThrow(() -> AwsErrors.foreign("HTTP 200 without a complete response to " + operation));
    }

    private static AwsServiceException error(HttpReply reply) {
        Optional<XmlNode> document = XmlNode.parse(reply.bytes());
        Optional<XmlNode> error =
                document.flatMap(root -> root.first("Errors/Error").or(() -> root.first("Error")));
        return AwsServiceException.builder()
                .statusCode(reply.status())
                .requestId(reply.header("x-amzn-RequestId").orElse(null))
                .awsErrorDetails(AwsErrorDetails.builder()
                        .serviceName("Ec2")
                        .errorCode(error.flatMap(node -> node.text("Code"))
                                .filter(code -> code.matches("[\\w.]{1,100}"))
                                .orElse(""))
                        .errorMessage(
                                error.flatMap(node -> node.text("Message")).orElse(""))
                        .build())
                .build();
    }
}
