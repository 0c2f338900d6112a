package io.github.rollcall.aws.internal;

import java.util.function.Supplier;
import org.jspecify.annotations.NullMarked;
import software.amazon.awssdk.awscore.AwsRequest;
import software.amazon.awssdk.awscore.AwsRequestOverrideConfiguration;
import software.amazon.awssdk.awscore.retry.AwsRetryStrategy;
import software.amazon.awssdk.core.SdkServiceClientConfiguration;

/** Turns off the SDK's retries for the requests of a caller that repeats them at its own pace. */
@NullMarked
public final class SingleAttempt {
    private static final ThreadLocal<Boolean> IS_ACTIVE = ThreadLocal.withInitial(() -> false);

    private SingleAttempt() {}

    /** Runs the work on this thread. Each request that it passes to {@link #ifRequested} is sent only once. */
    public static <T> T of(Supplier<T> work) {
        boolean wasActive = IS_ACTIVE.get();
        IS_ACTIVE.set(true);
        try {
            return work.get();
        } finally {
            IS_ACTIVE.set(wasActive);
        }
    }

    /** Returns true if this thread is inside {@link #of}. */
    public static boolean isActive() {
        return IS_ACTIVE.get();
    }

    /** Returns the request, with retries turned off if this thread is inside {@link #of}. */
    public static <B extends AwsRequest.Builder> B ifRequested(B request) {
        if (IS_ACTIVE.get()) {
            AwsRequestOverrideConfiguration given = request.overrideConfiguration();
            request.overrideConfiguration(
                    (given == null ? AwsRequestOverrideConfiguration.builder() : given.toBuilder())
                            .addPlugin(SingleAttempt::turnOffRetries)
                            .build());
        }
        return request;
    }

    private static void turnOffRetries(SdkServiceClientConfiguration.Builder client) {
        client.overrideConfiguration(client.overrideConfiguration().toBuilder()
                .retryStrategy(AwsRetryStrategy.doNotRetry())
                .build());
    }
}
