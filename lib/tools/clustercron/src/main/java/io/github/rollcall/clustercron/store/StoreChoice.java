package io.github.rollcall.clustercron.store;

import io.github.rollcall.aws.AwsClients;
import io.github.rollcall.aws.internal.s3.S3Location;
import io.github.rollcall.aws.internal.s3.S3Options;
import io.github.rollcall.check.internal.Checklist;
import io.github.rollcall.check.internal.Fact;
import io.github.rollcall.clustercron.coordination.JobPlan;
import io.github.rollcall.clustercron.coordination.JobStore;
import io.github.rollcall.etcd.EtcdConnection;
import io.github.rollcall.etcd.EtcdOptions;
import io.github.rollcall.etcd.internal.EtcdChecks;
import io.github.rollcall.tool.ExitCode;
import io.github.rollcall.tool.RollcallException;
import io.github.rollcall.tool.internal.Timeline;
import java.util.function.Supplier;
import org.jspecify.annotations.NullMarked;

/** The store that a command or a script has chosen for its jobs. Each step that depends on the kind of store is a method here. */
@NullMarked
public sealed interface StoreChoice {
    /**
     * Parses {@code etcd} or {@code s3://BUCKET/PREFIX}, without connecting.
     *
     * @param source the option or variable to name in an error
     * @throws RollcallException with {@link ExitCode#USAGE} if the name or the options are invalid
     */
    static StoreChoice parse(String source, String name, S3Options options) {
        if (name.equals("etcd")) {
            return new Etcd();
        }
        if (name.strip().startsWith("s3://")) {
            return new S3(S3StoreSettings.parse(source, name, options));
        }
        // The value is not shown, because a URL of another kind may contain a password.
        throw S3Location.invalid(source, "expected s3://BUCKET/PREFIX or the word etcd");
    }

    /** Opens the store. It calls only the supplier that it needs, and never closes the supplier's result. */
    JobStore open(Supplier<EtcdConnection> etcd, Supplier<AwsClients> aws, Timeline clock);

    /** Adds the rows of {@code --check} for one job. */
    void addChecks(Checklist list, EtcdOptions etcd, Fact<AwsClients> aws, JobPlan plan);

    /** The jobs are keys in etcd. */
    record Etcd() implements StoreChoice {
        @Override
        public JobStore open(Supplier<EtcdConnection> etcd, Supplier<AwsClients> aws, Timeline clock) {
            return new EtcdJobStore(etcd.get());
        }

        @Override
        public void addChecks(Checklist list, EtcdOptions etcd, Fact<AwsClients> aws, JobPlan plan) {
            EtcdStoreChecks.add(list, EtcdChecks.cluster(list, etcd), plan);
        }
    }

    /** The jobs are objects below a prefix in S3. */
    record S3(S3StoreSettings settings) implements StoreChoice {
        @Override
        public JobStore open(Supplier<EtcdConnection> etcd, Supplier<AwsClients> aws, Timeline clock) {
            return new S3JobStore(aws.get(), settings, clock);
        }

        @Override
        public void addChecks(Checklist list, EtcdOptions etcd, Fact<AwsClients> aws, JobPlan plan) {
            S3StoreChecks.add(list, aws, settings, plan);
        }
    }
}
