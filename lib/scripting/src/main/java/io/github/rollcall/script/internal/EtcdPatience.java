package io.github.rollcall.script.internal;

import io.github.rollcall.clustercron.coordination.JobStore;
import io.github.rollcall.etcd.EtcdTransaction;
import io.github.rollcall.tool.Log;
import io.github.rollcall.tool.OutageLog;
import io.github.rollcall.tool.RollcallException;
import io.github.rollcall.tool.Shutdown;
import java.util.function.Supplier;
import org.jspecify.annotations.NullMarked;

/** Lets a script's calls outlast a restart of etcd, with the same retries as a job store. */
@NullMarked
public final class EtcdPatience {
    private EtcdPatience() {}

    /** Repeats a read while etcd is temporarily unavailable. */
    public static <T> T read(Supplier<T> request) {
        return JobStore.retry(JobStore.USUAL_RETRY, Shutdown.byCode())
                .logging(new OutageLog(Log.of("etcd")))
                .get(request);
    }

    /**
     * Sends a write once. Call it after a {@link #read}. In class {@code single}, a repeated write could undo a later switch-over.
     *
     * @param doubt what the error says if etcd may have applied the write
     */
    static void writeOnce(EtcdTransaction write, String doubt) {
        try {
            write.commit();
        } catch (RollcallException e) {
            throw e.isTransient() ? new RollcallException(e.exit(), e.getMessage() + "; " + doubt, e) : e;
        }
    }
}
