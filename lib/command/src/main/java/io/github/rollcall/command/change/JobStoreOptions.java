package io.github.rollcall.command.change;

import io.github.rollcall.aws.AwsClients;
import io.github.rollcall.aws.internal.s3.S3Options;
import io.github.rollcall.clustercron.coordination.RunningJobs;
import io.github.rollcall.clustercron.store.StoreChoice;
import io.github.rollcall.etcd.EtcdConnection;
import io.github.rollcall.etcd.EtcdOptions;
import io.github.rollcall.tool.OptionGroup;
import io.github.rollcall.tool.internal.Timeline;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The store in which {@code take-out} and {@code roll} look for running jobs. The variables of etcdctl say where etcd is. */
@NullMarked
public final class JobStoreOptions extends OptionGroup {
    private static final String VARIABLE = "CLUSTERCRON_STORE";
    private static final Duration ETCD_TIMEOUT = Duration.ofSeconds(5);

    @Option(
            names = "--store",
            paramLabel = "URL",
            description = "clustercron's store: s3://BUCKET/PREFIX or etcd (default: CLUSTERCRON_STORE).")
    private @Nullable String store;

    private @Nullable EtcdConnection etcd;

    /** Fails for an invalid option. An invalid variable only makes the store unreadable, because it may be meant for another tool. */
    void validate() {
        if (store != null) {
            var _ = choice();
        }
    }

    private Optional<StoreChoice> choice() {
        S3Options s3 = S3Options.forReading(true);
        return store != null
                ? Optional.of(StoreChoice.parse("--store", store.strip(), s3))
                : Optional.of(environment().getOrDefault(VARIABLE, "").strip())
                        .filter(url -> !url.isEmpty())
                        .map(url -> StoreChoice.parse(VARIABLE, url, s3));
    }

    /**
     * Returns the runs that are going now. Without a store, it makes no request.
     *
     * @throws RollcallException if the store cannot be read
     */
    List<RunningJobs.Run> runs(AwsClients aws) {
        return choice().map(chosen -> RunningJobs.read(chosen.open(this::etcd, () -> aws, Timeline.system()))
                        .runs())
                .orElse(List.of());
    }

    private EtcdConnection etcd() {
        if (etcd == null) {
            EtcdOptions options = new EtcdOptions();
            options.readEnvironment(environment());
            etcd = options.connect(ETCD_TIMEOUT);
        }
        return etcd;
    }
}
