package io.github.rollcall.clustercron;

import io.github.rollcall.aws.AwsClients;
import io.github.rollcall.aws.internal.s3.S3Options;
import io.github.rollcall.clustercron.coordination.JobStore;
import io.github.rollcall.clustercron.store.StoreChoice;
import io.github.rollcall.etcd.EtcdConnection;
import io.github.rollcall.etcd.internal.EtcdChecks;
import io.github.rollcall.etcd.internal.EtcdRefusal;
import io.github.rollcall.tool.ExitCode;
import io.github.rollcall.tool.RollcallException;
import io.github.rollcall.tool.internal.Timeline;
import java.util.function.Supplier;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * The store of a job's slots, history and pause: etcd, or a prefix in S3. {@link StoreOptions} creates it. It connects at its first
 * use, and {@link #close} closes that connection. Not thread-safe.
 */
@NullMarked
public final class JobStorage implements AutoCloseable {
    /** Where the choice of the store comes from. */
    enum Source {
        OPTION,
        VARIABLE
    }

    private final Source source;
    private final String value;
    private final S3Options options;
    private final Supplier<EtcdConnection> connector;
    private final Supplier<AwsClients> aws;
    private @Nullable EtcdConnection connection;

    JobStorage(
            Source source,
            String value,
            S3Options options,
            Supplier<EtcdConnection> connector,
            Supplier<AwsClients> aws) {
        this.source = source;
        this.value = value.strip();
        this.options = options;
        this.connector = connector;
        this.aws = aws;
    }

    /** Rejects options that do not fit this store. Every node does this, even if it never opens the store. */
    void checkUseBy(CronOptions job) {
        if (job.usesStore()) {
            var _ = choice();
        } else if (isSetByOption()) {
            throw new RollcallException(ExitCode.USAGE, "--store requires --job");
        } else {
            options.checkUnusedWithout("--job");
        }
    }

    private boolean isSetByOption() {
        return source == Source.OPTION;
    }

    /**
     * Returns the chosen store. The default is etcd.
     *
     * @throws RollcallException with {@link ExitCode#USAGE} if the option or the variable is malformed
     */
    StoreChoice choice() {
        StoreChoice choice = value.isEmpty() && !isSetByOption()
                ? new StoreChoice.Etcd()
                : StoreChoice.parse(isSetByOption() ? "--store" : StoreOptions.VARIABLE, value, options);
        if (!(choice instanceof StoreChoice.S3)) {
            options.checkUnusedWithout("--store s3://BUCKET/PREFIX");
        }
        return choice;
    }

    /** Returns the job's AWS clients, whichever store it uses. */
    AwsClients aws() {
        return aws.get();
    }

    JobStore open() {
        return choice().open(this::etcd, aws, Timeline.system());
    }

    /** Adds a remedy to a missing right in etcd. It also adds one if etcd is unreachable and no store was chosen, because the jobs may be in S3. */
    RollcallException explained(RollcallException failure) {
        if (failure.exit() == ExitCode.REFUSED && EtcdRefusal.PERMISSION_DENIED.caused(failure)) {
            return RollcallException.withRemedy(failure.exit(), failure.problem(), EtcdChecks.RIGHTS, failure);
        }
        return value.isEmpty() && failure.exit() == ExitCode.UNAVAILABLE
                ? new RollcallException(
                        failure.exit(),
                        failure.getMessage() + "; if the jobs are in S3, add --store s3://BUCKET/PREFIX or set "
                                + StoreOptions.VARIABLE,
                        failure)
                : failure;
    }

    private EtcdConnection etcd() {
        if (connection == null) {
            connection = connector.get();
        }
        return connection;
    }

    @Override
    public void close() {
        if (connection != null) {
            connection.close();
            connection = null;
        }
    }
}
