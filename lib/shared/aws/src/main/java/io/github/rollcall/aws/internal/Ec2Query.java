package io.github.rollcall.aws.internal;

import io.github.rollcall.aws.AwsClients;
import io.github.rollcall.tool.internal.HttpCall;
import io.github.rollcall.tool.internal.HttpReply;
import java.io.IOException;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.util.Optional;
import java.util.regex.Pattern;
import org.jspecify.annotations.NullMarked;
import software.amazon.awssdk.http.ContentStreamProvider;
import software.amazon.awssdk.http.SdkHttpMethod;
import software.amazon.awssdk.http.SdkHttpRequest;
import software.amazon.awssdk.http.auth.aws.signer.AwsV4HttpSigner;

/** Signs and sends requests to EC2, so that a tool does not have to download the SDK's largest module for a single call. */
@NullMarked
public final class Ec2Query {
    private static final Pattern CODE = Pattern.compile("<Code>([\\w.]{1,100})</Code>");

    /** The description of an instance with many network interfaces exceeds the default limit. */
    private static final int SIZE_LIMIT = 4 * 1024 * 1024;

    private Ec2Query() {}

    /**
     * Sends one request, without retries.
     *
     * @param parameters the URL-encoded parameters, such as {@code DryRun=true}
     */
    public static HttpReply send(AwsClients aws, String region, String operation, String parameters)
            throws IOException {
        URI endpoint = aws.ec2Endpoint(region);
        byte[] body = ("Action=" + operation + "&Version=2016-11-15&" + parameters).getBytes(StandardCharsets.UTF_8);
        SdkHttpRequest request = SdkHttpRequest.builder()
                .method(SdkHttpMethod.POST)
                .uri(endpoint)
                .putHeader("Content-Type", "application/x-www-form-urlencoded; charset=utf-8")
                .build();
        SdkHttpRequest signed = AwsV4HttpSigner.create()
                .sign(signing -> signing.identity(aws.credentials(region))
                        .request(request)
                        .payload(ContentStreamProvider.fromByteArray(body))
                        .putProperty(AwsV4HttpSigner.SERVICE_SIGNING_NAME, "ec2")
                        .putProperty(AwsV4HttpSigner.REGION_NAME, region))
                .request();
        HttpCall call = HttpCall.post(endpoint, aws.timeout(), body)
                .sizeLimit(SIZE_LIMIT)
                .via(aws.proxies()::open);
        signed.forEachHeader((name, values) -> call.header(name, String.join(",", values)));
        return call.send();
    }

    /** Returns EC2's error code, if the response has one. */
    public static Optional<String> errorCode(HttpReply reply) {
        return CODE.matcher(reply.text()).results().findFirst().map(match -> match.group(1));
    }
}
