package io.github.rollcall.clustercron;

import io.github.rollcall.aws.AwsClients;
import io.github.rollcall.etcd.EtcdConnection;
import io.github.rollcall.tool.OptionGroup;
import java.util.function.Supplier;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The option that selects the store of slots, history and pauses. Add it to a command with {@code @Mixin}. */
@NullMarked
public final class StoreOptions extends OptionGroup {
    static final String VARIABLE = "CLUSTERCRON_STORE";

    @Option(
            names = "--store",
            paramLabel = "URL",
            description = "Keep slots, history and pauses in s3://BUCKET/PREFIX, or in etcd (default: " + VARIABLE
                    + ", else etcd).")
    private @Nullable String store;

    /**
     * Returns the selected store, without connecting to it.
     *
     * @param etcd is called only if etcd is used; the result closes that connection
     * @param aws is called only if S3 is used
     */
    public JobStorage storage(Supplier<EtcdConnection> etcd, Supplier<AwsClients> aws) {
        return store != null
                ? new JobStorage(JobStorage.Source.OPTION, store, etcd, aws)
                : new JobStorage(JobStorage.Source.VARIABLE, environment().getOrDefault(VARIABLE, ""), etcd, aws);
    }
}
