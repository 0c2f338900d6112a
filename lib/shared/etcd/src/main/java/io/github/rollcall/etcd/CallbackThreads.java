package io.github.rollcall.etcd;

import io.github.rollcall.tool.DaemonThreads;
import io.github.rollcall.tool.internal.ThreadLimit;
import java.util.List;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.SynchronousQueue;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.NullMarked;

/**
 * Runs the callbacks of gRPC and jetcd. The pool has no upper limit, because a callback can block. If the operating system refuses
 * a thread, the callback is queued for a thread that was started in advance, so a lease can always be renewed. Thread-safe.
 */
@NullMarked
final class CallbackThreads extends ThreadPoolExecutor {
    private final ThreadPoolExecutor reserve = new ThreadPoolExecutor(
            1, 1, 0, TimeUnit.SECONDS, new LinkedBlockingQueue<>(), new DaemonThreads("etcd-reserve"));

    CallbackThreads(ThreadFactory factory) {
        super(0, Integer.MAX_VALUE, 60, TimeUnit.SECONDS, new SynchronousQueue<>(), factory);
        reserve.prestartCoreThread();
    }

    @Override
    public void execute(Runnable callback) {
        try {
            super.execute(callback);
        } catch (OutOfMemoryError e) {
            if (!ThreadLimit.isCauseOf(e)) {
                throw e;
            }
            reserve.execute(callback);
        }
    }

    @Override
    public List<Runnable> shutdownNow() {
        reserve.shutdownNow();
        return super.shutdownNow();
    }
}
