package io.github.rollcall.script.internal;

import io.github.rollcall.aws.AwsOptions;
import io.github.rollcall.aws.internal.credentials.AwsEnvironment;
import io.github.rollcall.aws.internal.credentials.CommandVariables;
import io.github.rollcall.aws.internal.s3.S3Options;
import io.github.rollcall.ec2.IdentityOptions;
import io.github.rollcall.etcd.EtcdOptions;
import io.github.rollcall.etcdcluster.backup.BackupOptions;
import io.github.rollcall.maintenance.cordon.RecordFiles;
import io.github.rollcall.membership.ConfigPath;
import io.github.rollcall.tool.Durations;
import io.github.rollcall.tool.OptionGroup;
import io.github.rollcall.tool.RollcallException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeSet;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.UnmatchedArgumentException;

/** The options of a script, which are the options that the tools share. */
@NullMarked
public final class ScriptOptions extends OptionGroup {
    private static final String LITERAL_PREFIX = "--literal-prefix";

    @Mixin
    private AwsOptions aws = new AwsOptions.WithProfile();

    @Mixin
    private EtcdOptions etcd = new EtcdOptions();

    @Mixin
    private IdentityOptions identity = new IdentityOptions();

    @Option(names = "--config-path")
    private String configPath = ConfigPath.DEFAULT;

    @Option(names = "--store")
    private @Nullable String store;

    @Option(names = LITERAL_PREFIX)
    private boolean isLiteralPrefix;

    private ScriptOptions() {}

    /** Parses options. Variables supply their defaults. */
    public static ScriptOptions parse(Map<String, String> environment, String... words) {
        ScriptOptions options = new ScriptOptions();
        List.of(options, options.aws, options.etcd, options.identity)
                .forEach(group -> group.readEnvironment(Map.copyOf(environment)));
        fill(options, words);
        ConfigPath.of(options.configPath);
        return options;
    }

    /** Takes groups of options that a tool has parsed. The other groups have their defaults. */
    public static ScriptOptions of(OptionGroup... groups) {
        ScriptOptions options = new ScriptOptions();
        for (OptionGroup group : groups) {
            switch (group) {
                case AwsOptions aws -> {
                    options.aws = aws;
                    options.readEnvironment(environmentOf(aws));
                }
                case EtcdOptions etcd -> options.etcd = etcd;
                case IdentityOptions identity -> options.identity = identity;
                default ->
                    throw usage("cannot use " + group.getClass().getSimpleName()
                            + ": expected AwsOptions, EtcdOptions or IdentityOptions");
            }
        }
        return options;
    }

    private static void fill(OptionGroup options, String... words) {
        CommandLine line = new CommandLine(options)
                .registerConverter(Duration.class, Durations::parse)
                .setExpandAtFiles(false);
        try {
            line.parseArgs(words);
        } catch (UnmatchedArgumentException e) {
            // Only an option's name is repeated, because its value may be a secret.
            String name = e.getUnmatched().get(0).replaceFirst("(?s)=.*", "");
            throw usage((name.matches("--?[a-z-]{1,40}") ? "unknown option " + name : "an argument is not an option")
                    + ": expected one of "
                    + String.join(
                            ", ",
                            new TreeSet<>(line.getCommandSpec().optionsMap().keySet())));
        } catch (ParameterException e) {
            throw e.getCause() instanceof RollcallException rejection
                    ? rejection
                    : usage(String.valueOf(e.getMessage()));
        }
    }

    public AwsOptions aws() {
        return aws;
    }

    /** Gives a command the script's profile and region, by changing the variables that it would inherit. */
    public void passOn(Map<String, String> command) {
        new CommandVariables(new AwsEnvironment(environmentOf(aws))).applyTo(command);
    }

    public EtcdOptions etcd() {
        return etcd;
    }

    public IdentityOptions identity() {
        return identity;
    }

    public ConfigPath configPath() {
        return ConfigPath.of(configPath);
    }

    /** Returns clustercron's store, which is an S3 URL or {@code etcd}. */
    public String store() {
        return Optional.ofNullable(store)
                .or(() -> Optional.ofNullable(environment().get("CLUSTERCRON_STORE")))
                .filter(url -> !url.isBlank())
                .orElse("etcd");
    }

    /** Returns the folder in which earlier releases recorded the members that they took out. */
    public Optional<Path> stateFolder() {
        return RecordFiles.folder(environment());
    }

    /** Returns the options of the backups at this URL. */
    public BackupOptions backups(String url) {
        BackupOptions backups = new BackupOptions();
        backups.readEnvironment(environment());
        fill(backups, "--backup-url=" + url, LITERAL_PREFIX + "=" + isLiteralPrefix);
        return backups;
    }

    /** Returns the options of a job store in S3. */
    public S3Options s3() {
        S3Options s3 = new S3Options();
        fill(s3, LITERAL_PREFIX + "=" + isLiteralPrefix);
        return s3;
    }
}
