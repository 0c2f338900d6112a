package io.github.rollcall.command.status;

import io.github.rollcall.aws.internal.s3.S3Options;
import io.github.rollcall.clustercron.store.StoreChoice;
import io.github.rollcall.ec2.InstanceMetadataClient;
import io.github.rollcall.etcd.EtcdOptions;
import io.github.rollcall.etcdcluster.backup.BackupOptions;
import io.github.rollcall.lbmanager.ManagerOptions;
import io.github.rollcall.membership.ConfigPath;
import io.github.rollcall.tool.OptionGroup;
import java.util.Map;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** The options of {@code rollcall status} that say where its subjects are. */
@NullMarked
@Command(optionListHeading = "Subjects:%n")
public final class StatusOptions extends OptionGroup {
    @Option(
            names = "--store",
            paramLabel = "URL",
            description = "clustercron's store: s3://BUCKET/PREFIX or etcd (default: CLUSTERCRON_STORE).")
    private @Nullable String store;

    @Option(
            names = "--backup-url",
            paramLabel = "URL",
            description = "etcd's backups: s3://BUCKET/PREFIX (default: ROLLCALL_BACKUP_URL).")
    private @Nullable String backupUrl;

    @Option(names = "--literal-prefix", description = "Accept an S3 URL whose prefix looks like a mistake.")
    private boolean isLiteralPrefix;

    @Option(
            names = "--config-path",
            paramLabel = "PATH",
            description = "The path of lbmanager's keys in etcd (default: ${DEFAULT-VALUE}).")
    private String configPath = ConfigPath.DEFAULT;

    @Option(names = "--policy", paramLabel = "POLICY", description = "lbmanager's --policy (default: keep-existing).")
    private @Nullable String policy;

    @Mixin
    private final EtcdOptions etcd = new EtcdOptions();

    /** Creates the options with their defaults. */
    public StatusOptions() {}

    EtcdOptions etcd() {
        return etcd;
    }

    /** The default endpoint of the other tools does not count, because a laptop has no etcd there. */
    boolean hasEtcd() {
        return !etcd.endpointsOfOption().isEmpty() || isSet("ETCDCTL_ENDPOINTS") || isSet("ETCD_HOST");
    }

    boolean hasStore() {
        return store != null || isSet("CLUSTERCRON_STORE");
    }

    boolean hasBackups() {
        return backupUrl != null || isSet("ROLLCALL_BACKUP_URL");
    }

    StoreChoice store() {
        S3Options s3 = S3Options.forReading(isLiteralPrefix);
        return store != null
                ? StoreChoice.parse("--store", store.strip(), s3)
                : StoreChoice.parse(
                        "CLUSTERCRON_STORE",
                        environment().getOrDefault("CLUSTERCRON_STORE", "").strip(),
                        s3);
    }

    BackupOptions backups() {
        return BackupOptions.forReading(backupUrl, S3Options.forReading(isLiteralPrefix), environment());
    }

    String configPath() {
        return ConfigPath.of(configPath).toString();
    }

    ManagerOptions.Changes changes() {
        return policy == null ? new ManagerOptions.Changes() : ManagerOptions.Changes.withPolicy(policy);
    }

    /** Returns the ID of this instance, for {@code asg/self}. */
    String self() {
        return new InstanceMetadataClient(environment()).identity().id();
    }

    Map<String, String> variables() {
        return environment();
    }

    private boolean isSet(String variable) {
        return !environment().getOrDefault(variable, "").isBlank();
    }
}
