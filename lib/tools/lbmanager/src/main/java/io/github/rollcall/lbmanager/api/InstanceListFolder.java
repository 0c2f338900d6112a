package io.github.rollcall.lbmanager.api;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import software.amazon.awssdk.core.exception.RetryableException;
import software.amazon.awssdk.core.interceptor.Context;
import software.amazon.awssdk.core.interceptor.ExecutionAttribute;
import software.amazon.awssdk.core.interceptor.ExecutionAttributes;
import software.amazon.awssdk.core.interceptor.ExecutionInterceptor;

/**
 * Folds each list of instances in a {@code DescribeLoadBalancers} response into one element whose IDs are separated by spaces.
 *
 * <p>The SDK builds a tree of the whole response, with several objects per XML element. For a page of 400 large load balancers,
 * that tree causes long garbage collections. The folded response is still validated and parsed by the SDK. A list in an unexpected
 * form is left unchanged, and {@link #ids} reads both forms.
 */
@NullMarked
final class InstanceListFolder implements ExecutionInterceptor {
    /** Only the responses to requests with this attribute are folded. */
    static final ExecutionAttribute<Boolean> ENABLED = new ExecutionAttribute<>("RollcallFoldInstanceLists");

    /** These tags, with any white space between them, separate two instances. */
    private static final byte[][] SEPARATOR = Stream.of("</InstanceId>", "</member>", "<member>", "<InstanceId>")
            .map(tag -> tag.getBytes(StandardCharsets.US_ASCII))
            .toArray(byte[][]::new);

    /** Returns the IDs in the text of an {@code InstanceId} element. */
    static List<String> ids(String text) {
        return Stream.of(text.split(" ")).filter(id -> !id.isEmpty()).toList();
    }

    @Override
    public Optional<InputStream> modifyHttpResponseContent(
            Context.ModifyHttpResponse context, ExecutionAttributes attributes) {
        Optional<InputStream> body = context.responseBody();
        if (attributes.getAttribute(ENABLED) == null || body.isEmpty()) {
            return body;
        }
        try {
            byte[] xml = body.get().readAllBytes();
            return Optional.of(new ByteArrayInputStream(xml, 0, fold(xml)));
        } catch (IOException e) {
            throw RetryableException.create("the response was cut off", e);
        }
    }

    /** Folds the lists in place, and returns the new length. */
    static int fold(byte[] xml) {
        int length = 0;
        int next = 0;
        while (next < xml.length) {
            int end = xml[next] == '<' ? endOfSeparator(xml, next) : -1;
            xml[length++] = end < 0 ? xml[next] : (byte) ' ';
            next = end < 0 ? next + 1 : end;
        }
        return length;
    }

    /** Returns the index after the separator that begins at an index, or -1 if none begins there. */
    private static int endOfSeparator(byte[] xml, int start) {
        int next = start;
        for (byte[] tag : SEPARATOR) {
            while (next < xml.length && Character.isWhitespace(xml[next])) {
                next++;
            }
            int end = next + tag.length;
            if (end > xml.length || !Arrays.equals(xml, next, end, tag, 0, tag.length)) {
                return -1;
            }
            next = end;
        }
        return next;
    }
}
