package io.github.rollcall.lbmanager;

import io.github.rollcall.aws.AwsClients;
import io.github.rollcall.aws.AwsOptions;
import io.github.rollcall.ec2.IdentityOptions;
import io.github.rollcall.ec2.InstanceIdentity;
import io.github.rollcall.etcd.EtcdConnection;
import io.github.rollcall.etcd.EtcdOptions;
import io.github.rollcall.lbmanager.api.LoadBalancerApis;
import io.github.rollcall.membership.ConfigPath;
import io.github.rollcall.tool.Durations;
import io.github.rollcall.tool.OptionGroup;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Locale;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** The options of lbmanager's commands by groups, each part of a command by {@code @Mixin}. */
public final class ManagerOptions {
    private ManagerOptions() {}

    /** Where the keys are. */
    @Command(optionListHeading = "Keys:%n")
    public static final class Keys extends OptionGroup {
        @Mixin
        private EtcdOptions etcd;

        @Option(
                names = "--config-path",
                paramLabel = "PATH",
                description = "Where the keys are in etcd (default: ${DEFAULT-VALUE}).")
        private String path = "/lbManager";

        /** Without a final slash. */
        public String path() {
            return ConfigPath.of(path).toString();
        }

        /** A client, to be closed. */
        public EtcdConnection connect() {
            return etcd.connect(Duration.ofSeconds(5));
        }
    }

    /** How load balancers are asked for and changed. */
    @Command(optionListHeading = "Load balancers:%n")
    public static final class LoadBalancers extends OptionGroup {
        @Mixin
        private AwsOptions aws;

        @Mixin
        private IdentityOptions identity;

        @Option(
                names = "--concurrency",
                paramLabel = "N",
                description = "Load balancers worked on at once, for each type and region (default: ${DEFAULT-VALUE}).")
        int concurrency = 16;

        @Option(
                names = "--aws-rate",
                paramLabel = "N",
                defaultValue = "10",
                description = "AWS calls a second and region (default: ${DEFAULT-VALUE}).")
        double rate;

        AwsClients clients() {
            check(concurrency > 0, "--concurrency is " + concurrency + ": expected more");
            check(rate > 0, "--aws-rate is " + rate + ": expected more");
            // The JDK's HTTP client keeps as many connections, read when it makes the first.
            System.setProperty("http.maxConnections", String.valueOf(concurrency));
            return aws.clients(identity.metadata());
        }

        /** The load balancers of all kinds and regions. */
        public LoadBalancerApis apis() {
            return new LoadBalancerApis(clients(), rate, () -> {});
        }

        /** This instance. */
        public InstanceIdentity instance() {
            return identity.instance();
        }
    }

    /** Which changes may be made. */
    @Command(optionListHeading = "Changes:%n")
    public static final class Changes extends OptionGroup {
        @Option(names = "--accept-reset", description = "Resume removals although etcd was restored, or is another.")
        private boolean acceptReset;

        @Option(
                names = "--policy",
                paramLabel = "sync|upsert-only|owned",
                description = "Deregister members without a key; none; those only that lbmanager itself added (default:"
                        + " ${DEFAULT-VALUE}).")
        private String policy = "sync";

        @Option(
                names = "--min-members",
                paramLabel = "N",
                description = "Hold back removals that would leave fewer (default: ${DEFAULT-VALUE}).")
        private int minMembers;

        @Option(
                names = "--max-removals",
                paramLabel = "N|P%",
                description = "Hold back a change that removes more, or more percent (default: ${DEFAULT-VALUE}).")
        private String maxRemovals = "100%";

        /** Without a switch-over. */
        public ChangeRules rules() {
            return rules(null);
        }

        private ChangeRules rules(Duration switchTimeout) {
            check(policy.matches("sync|upsert-only|owned"), "--policy: expected sync, upsert-only or owned");
            check(minMembers >= 0, "--min-members is " + minMembers + ": expected 0 or more");
            String form = "--max-removals is '" + maxRemovals + "': expected N or P%, such as 3 or 20%";
            check(maxRemovals.matches("\\d{1,6}|(\\d\\d?|100)%"), form);
            String name = policy.toUpperCase(Locale.ROOT).replace('-', '_');
            return new ChangeRules(
                    ChangeRules.Policy.valueOf(name), minMembers, maxRemovals, switchTimeout, acceptReset);
        }
    }

    /** How often what is known is read again, and how long leases live. */
    @Command(optionListHeading = "Time:%n")
    public static final class Timing extends OptionGroup {
        Duration resync;
        Duration ttl;

        @Option(
                names = "--resync",
                paramLabel = "DURATION",
                defaultValue = "60s",
                description = "Read the real state again this often, and correct drift (default: ${DEFAULT-VALUE}).")
        void setResync(Duration time) {
            check(!time.isZero(), "--resync is 0: expected more");
            resync = time;
        }

        @Option(
                names = "--ttl",
                paramLabel = "DURATION",
                defaultValue = "15s",
                description = "How long a death goes unnoticed, with --ha and announce (default: ${DEFAULT-VALUE}).")
        void setTtl(Duration time) {
            check(time.toSeconds() >= 2, "--ttl is " + Durations.format(time) + ": expected at least 2s");
            ttl = time;
        }
    }

    /** How long {@code announce} waits for what. */
    @Command(optionListHeading = "Time:%n")
    public static final class Waits extends OptionGroup {
        @Mixin
        Timing timing;

        @Option(names = "--wait", description = "Be ready only once the member is in service.")
        boolean untilInService;

        @Option(names = "--linger", paramLabel = "DURATION", description = "Go on this long after deleting the key.")
        Duration linger = Duration.ZERO;
    }

    /** How the daemon works. */
    @Command(optionListHeading = "Running:%n")
    public static final class Running extends OptionGroup {
        @Mixin
        private Changes changes;

        @Mixin
        Timing timing;

        @Option(names = "--ha", description = "Any number of copies: one leads, the others stand by.")
        private boolean ha;

        @Option(
                names = "--switch-timeout",
                paramLabel = "DURATION",
                description = "In class single the old member goes once the new one is in service; report when that"
                        + " takes longer than this (default: it goes at once).")
        private Duration switchTimeout;

        /** Where to note etcd's revision: the folder that systemd gives a service; or null. */
        Path stateFolder() {
            String folder = environment().get("STATE_DIRECTORY");
            return folder == null ? null : Path.of(folder);
        }

        /** Whether there may be other copies. */
        public boolean ha() {
            return ha;
        }

        /** Which changes may be made, and how. */
        public ChangeRules rules() {
            check(!Duration.ZERO.equals(switchTimeout), "--switch-timeout is 0: expected more");
            return changes.rules(switchTimeout);
        }
    }
}
