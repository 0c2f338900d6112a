package io.github.rollcall.etcd;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.etcd.jetcd.api.KeyValue;
import io.etcd.jetcd.api.RangeResponse;
import io.grpc.StatusRuntimeException;
import java.io.ByteArrayInputStream;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class KeyPageTest {
    private final List<String> keys = new ArrayList<>();

    private static KeyValue key(String name, long revision) {
        return KeyValue.newBuilder()
                .setKey(ByteString.copyFromUtf8(name))
                .setModRevision(revision)
                .setLease(9)
                .build();
    }

    private KeyPage<?> parse(byte[] response, int length) {
        KeyPage.Collector collector = (key, size, revision, lease) ->
                keys.add(new String(key, 0, size, StandardCharsets.UTF_8) + "=" + revision);
        return new KeyPage.Reader<>(() -> collector).parse(new ByteArrayInputStream(response, 0, length));
    }

    @Test
    void theNextPageStartsAfterTheLastKey() {
        String longName = "a".repeat(1_000);
        byte[] response = RangeResponse.newBuilder()
                .addKvs(key(longName, 2))
                .addKvs(key("b", 3))
                .setMore(true)
                .setCount(7)
                .build()
                .toByteArray();

        KeyPage<?> page = parse(response, response.length);

        assertThat(keys).containsExactly(longName + "=2", "b=3");
        assertThat(page.hasMore()).isTrue();
        assertThat(page.total()).isEqualTo(7);
        assertThat(page.nextKey().toStringUtf8()).isEqualTo("b\0");
    }

    /** A key without its revision would count as deleted. */
    @Test
    void aResponseThatEndsInsideAKeyIsRejected() {
        byte[] response =
                RangeResponse.newBuilder().addKvs(key("/p/a", 2)).build().toByteArray();

        for (int length = 1; length < response.length; length++) {
            int cut = length;
            assertThatThrownBy(() -> parse(response, cut)).isInstanceOf(StatusRuntimeException.class);
        }
        assertThat(keys).isEmpty();
    }

    /** The next request would start at the first key of etcd, outside the prefix. */
    @Test
    void anEmptyPageCannotBeFollowedByAnother() {
        byte[] response = RangeResponse.newBuilder().setMore(true).build().toByteArray();

        assertThatThrownBy(() -> parse(response, response.length)).isInstanceOf(StatusRuntimeException.class);
    }
}
