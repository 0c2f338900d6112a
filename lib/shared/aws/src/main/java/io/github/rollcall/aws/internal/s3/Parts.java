package io.github.rollcall.aws.internal.s3;

import io.github.rollcall.tool.DaemonThreads;
import io.github.rollcall.tool.ExitCode;
import io.github.rollcall.tool.RollcallException;
import io.github.rollcall.tool.internal.HeapLimit;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import org.jspecify.annotations.NullMarked;
import software.amazon.awssdk.awscore.AwsRequestOverrideConfiguration;

/** Divides a large transfer into parts, which run concurrently and are retried separately. */
@NullMarked
final class Parts {
    private static final long MIN_PART_BYTES = 32L << 20;
    private static final int MAX_PARTS = 8;

    /** A transfer that is slower than this many bytes per second is abandoned and retried. */
    private static final long MIN_RATE = 256 * 1024;

    /** All parts share one network link. If there are more parts than this, each gets proportionally more time. */
    private static final int PARTS_AT_MIN_RATE = 4;

    private Parts() {}

    static List<FileRange> of(FileRange content) {
        return content.split(Math.max(MIN_PART_BYTES, (content.length() + MAX_PARTS - 1) / MAX_PARTS));
    }

    /** Returns the timeout for one of this many concurrent requests. */
    static AwsRequestOverrideConfiguration timeout(FileRange content, int concurrent) {
        Duration timeout = Duration.ofSeconds(60 + content.length() / MIN_RATE)
                .multipliedBy(Math.max(concurrent, PARTS_AT_MIN_RATE))
                .dividedBy(PARTS_AT_MIN_RATE);
        return AwsRequestOverrideConfiguration.builder()
                .apiCallAttemptTimeout(timeout)
                .build();
    }

    /** Returns how many parts run at a time. Each has its own buffers. */
    static int connections(HeapLimit heap) {
        return heap.isSmall() ? MAX_PARTS / 2 : MAX_PARTS;
    }

    /** Runs the task for each index below the count, and returns the results in that order. */
    static <T> List<T> concurrently(int count, IntFunction<T> task) {
        ExecutorService pool = Executors.newFixedThreadPool(connections(HeapLimit.OWN), new DaemonThreads("s3"));
        try {
            List<Future<T>> futures = IntStream.range(0, count)
                    .mapToObj(i -> pool.submit(() -> task.apply(i)))
                    .toList();
            List<T> results = new ArrayList<>();
            for (Future<T> future : futures) {
                results.add(future.get());
            }
            return results;
        } catch (ExecutionException e) {
            throw e.getCause() instanceof RuntimeException failure ? failure : new IllegalStateException(e.getCause());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new RollcallException(ExitCode.TEMPORARY, "the transfer was interrupted", e);
        } finally {
            pool.shutdownNow();
        }
    }
}
