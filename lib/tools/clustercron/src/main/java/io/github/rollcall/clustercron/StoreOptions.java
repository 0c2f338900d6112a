package io.github.rollcall.clustercron;

import io.github.rollcall.aws.AwsClients;
import io.github.rollcall.aws.internal.s3.S3Options;
import io.github.rollcall.etcd.EtcdConnection;
import io.github.rollcall.tool.OptionGroup;
import java.util.function.Supplier;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** The option that selects the store of slots, history and pauses. Add it to a command with {@code @Mixin}. */
@NullMarked
public sealed class StoreOptions extends OptionGroup {
    static final String VARIABLE = "CLUSTERCRON_STORE";

    @Option(
            names = "--store",
            order = 3,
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
                ? new JobStorage(JobStorage.Source.OPTION, store, s3(), etcd, aws)
                : new JobStorage(JobStorage.Source.VARIABLE, environment().getOrDefault(VARIABLE, ""), s3(), etcd, aws);
    }

    S3Options s3() {
        return new S3Options();
    }

    /** Adds the options for the encryption and the prefix in S3. A command that has the backup options has these names already. */
    public static final class WithS3 extends StoreOptions {
        @Mixin
        private final S3Options s3 = new S3Options();

        /** Creates the options with their default values. */
        public WithS3() {}

        @Override
        S3Options s3() {
            return s3;
        }
    }
}
