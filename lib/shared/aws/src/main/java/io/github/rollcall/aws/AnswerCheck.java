package io.github.rollcall.aws;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.SequenceInputStream;
import java.nio.charset.StandardCharsets;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import software.amazon.awssdk.core.exception.RetryableException;
import software.amazon.awssdk.core.interceptor.Context;
import software.amazon.awssdk.core.interceptor.ExecutionAttributes;
import software.amazon.awssdk.core.interceptor.ExecutionInterceptor;
import software.amazon.awssdk.core.interceptor.SdkExecutionAttribute;

/**
 * Lets nothing count as an answer that AWS did not give: a proxy's page, an empty body, a list without its list. The SDK's parser
 * makes an empty response of them, which reads as "no members", or as "registered". Thread-safe.
 *
 * <p>Answers are XML whose root is named after the operation, with something in it beside the request's id; of what has a
 * list, the result is not empty either, for an empty list is an element, too.
 */
final class AnswerCheck implements ExecutionInterceptor {
    /** The start of an answer, up to its first element that is not about the request. */
    private static final String START = "(?s)\\s*(?:<\\?xml[^>]*>\\s*)?<%sResponse\\b[^>]*(?<!/)>\\s*"
            + "(?:<ResponseMetadata/>\\s*|<(ResponseMetadata|[Rr]equestId)>.*?</\\1>\\s*)*+"
            + "(?!<(?:Describe|List|\\w*Instances)\\w*Result\\s*(?:/>|>\\s*</))<[^/]";

    /** Only this much of a response is matched against {@link #START}, which bounds the time for the match. */
    private static final int HEAD_BYTES = 4 * 1024;

    private static final int LARGEST_RESPONSE = 64 * 1024 * 1024;

    /** The operations for signing in respond with a JSON object, whose fields the caller checks. */
    private static final Set<String> JSON_OPERATIONS = Set.of("GetRoleCredentials", "CreateToken", "CreateOAuth2Token");

    @Override
    public Optional<InputStream> modifyHttpResponseContent(
            Context.ModifyHttpResponse context, ExecutionAttributes attributes) {
        // S3 bodies are objects that are streamed. The code that calls S3 validates them.
        if (!context.httpResponse().isSuccessful()
                || "S3".equals(attributes.getAttribute(SdkExecutionAttribute.SERVICE_NAME))) {
            return context.responseBody();
        }
        InputStream body = context.responseBody().orElseGet(InputStream::nullInputStream);
        byte[] head = read(body, HEAD_BYTES);
        String operation = String.valueOf(attributes.getAttribute(SdkExecutionAttribute.OPERATION_NAME));
        String start = JSON_OPERATIONS.contains(operation) ? "\\s*\\{" : START.formatted(operation);
        if (!Pattern.compile(start)
                .matcher(new String(head, StandardCharsets.UTF_8))
                .lookingAt()) {
            throw RetryableException.create(AwsErrors.FOREIGN + "HTTP "
                    + context.httpResponse().statusCode() + (head.length == 0 ? " with an empty body" : ""));
        }
        byte[] rest = read(body, LARGEST_RESPONSE);
        if (rest.length == LARGEST_RESPONSE) {
            throw RetryableException.create(AwsErrors.FOREIGN + "more than 64 MiB");
        }
        return Optional.of(new SequenceInputStream(new ByteArrayInputStream(head), new ByteArrayInputStream(rest)));
    }

    private static byte[] read(InputStream body, int most) {
        try {
            return body.readNBytes(most);
        } catch (IOException e) {
            throw RetryableException.create("the response was incomplete", e);
        }
    }
}
