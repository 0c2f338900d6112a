package io.github.rollcall.aws;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.util.Optional;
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

    @Override
    public Optional<InputStream> modifyHttpResponseContent(
            Context.ModifyHttpResponse context, ExecutionAttributes attributes) {
        // S3 bodies are objects that are streamed. The code that calls S3 validates them.
        if (!context.httpResponse().isSuccessful()
                || "S3".equals(attributes.getAttribute(SdkExecutionAttribute.SERVICE_NAME))) {
            return context.responseBody();
        }
        byte[] bytes = read(context.responseBody());
        String answer = new String(bytes, StandardCharsets.UTF_8);
        String start = START.formatted(attributes.getAttribute(SdkExecutionAttribute.OPERATION_NAME));
        if (!Pattern.compile(start).matcher(answer).lookingAt()) {
            throw RetryableException.create(AwsErrors.FOREIGN + "HTTP "
                    + context.httpResponse().statusCode() + (answer.isEmpty() ? " with nothing" : ""));
        }
        return Optional.of(new ByteArrayInputStream(bytes));
    }

    private static byte[] read(Optional<? extends InputStream> body) {
        try {
            return body.isPresent() ? body.get().readAllBytes() : new byte[0];
        } catch (IOException e) {
            throw RetryableException.create("the answer broke off", e);
        }
    }
}
