package io.github.rollcall.aws;

import static org.assertj.core.api.Assertions.assertThat;

import io.github.rollcall.harness.Tier;
import io.github.rollcall.tool.Shutdown;
import java.io.IOException;
import java.io.InputStream;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import software.amazon.awssdk.http.ContentStreamProvider;
import software.amazon.awssdk.http.ExecutableHttpRequest;
import software.amazon.awssdk.http.HttpExecuteResponse;

/** The uploads that must not be aborted. {@link QuietAwsTest} has those that must. */
@Tag(Tier.SLOW)
class WatchedUploadTest {
    private static final Duration LIMIT = Duration.ofSeconds(3);
    private static final int BYTES = 80;

    @Test
    void aBodyThatKeepsMovingMayTakeLongerThanTheLimit() throws IOException {
        assertThat(isAborted(Duration.ofMillis(50), Duration.ZERO)).isFalse();
    }

    @Test
    void theWaitForTheResponseDoesNotCount() throws IOException {
        assertThat(isAborted(Duration.ZERO, LIMIT.plusSeconds(1))).isFalse();
    }

    private static boolean isAborted(Duration eachByte, Duration response) throws IOException {
        AtomicBoolean isAborted = new AtomicBoolean();
        new WatchedUpload(
                        ContentStreamProvider.fromByteArray(new byte[BYTES]),
                        LIMIT,
                        body -> new ExecutableHttpRequest() {
                            @Override
                            public HttpExecuteResponse call() throws IOException {
                                InputStream in = body.newStream();
                                while (in.read() >= 0) {
                                    Shutdown.byCode().sleep(eachByte);
                                }
                                Shutdown.byCode().sleep(response);
                                return HttpExecuteResponse.builder().build();
                            }

                            @Override
                            public void abort() {
                                isAborted.set(true);
                            }
                        })
                .call();
        return isAborted.get();
    }
}
