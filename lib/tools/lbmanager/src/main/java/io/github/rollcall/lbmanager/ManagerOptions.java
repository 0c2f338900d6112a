package io.github.rollcall.lbmanager;

import io.github.rollcall.aws.AwsClients;
import io.github.rollcall.aws.AwsOptions;
import io.github.rollcall.ec2.IdentityOptions;
import io.github.rollcall.ec2.InstanceIdentity;
import io.github.rollcall.etcd.EtcdConnection;
import io.github.rollcall.etcd.EtcdOptions;
import io.github.rollcall.lbmanager.api.DnsApi;
import io.github.rollcall.lbmanager.api.LoadBalancerApis;
import io.github.rollcall.lbmanager.reconcile.Planner;
import io.github.rollcall.lbmanager.replica.EtcdRestoreGuard;
import io.github.rollcall.membership.ConfigPath;
import io.github.rollcall.tool.Durations;
import io.github.rollcall.tool.OptionGroup;
import io.github.rollcall.tool.internal.EmptyIsAbsent;
import io.github.rollcall.tool.internal.StateFolders;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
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
                description = "The path of the keys in etcd (default: ${DEFAULT-VALUE}).")
        private String path = "/lbManager";

        /** Without a final slash. */
        public String path() {
            return ConfigPath.of(path).toString();
        }

        /** Removes the configuration path from the beginning of a key, if the key has it. */
        public String relative(String key) {
            return ConfigPath.of(path).relative(key);
        }

        EtcdOptions etcdOptions() {
            return etcd;
        }

        /** A client, to be closed. */
        public EtcdConnection connect() {
            return etcd.connect(Duration.ofSeconds(5));
        }
    }

    /** How load balancers are asked for and changed. */
    @Command(optionListHeading = "Load balancers:%n")
    public static sealed class LoadBalancers extends OptionGroup {
        /** Also has {@code --profile}. */
        public static final class WithProfile extends LoadBalancers {
            /** Creates the options with their defaults. */
            public WithProfile() {
                super.aws = new AwsOptions.WithProfile();
            }
        }

        @Mixin
        private AwsOptions aws;

        @Mixin
        private IdentityOptions identity;

        @Option(
                names = "--concurrency",
                paramLabel = "N",
                description =
                        "Maximum number of load balancers read or changed at once, per type and region (default: ${DEFAULT-VALUE}).")
        int concurrency = 16;

        @Option(
                names = "--aws-rate",
                paramLabel = "N",
                defaultValue = "10",
                description =
                        "AWS requests per second and region, with bursts of 4 times as many (default: ${DEFAULT-VALUE}).")
        double rate;

        private AwsClients clients;

        /** Returns the default options for a program that has its own clients. */
        public static LoadBalancers of(AwsClients clients) {
            LoadBalancers options = new LoadBalancers();
            options.clients = clients;
            options.rate = 10;
            return options;
        }

        /** Returns the same clients on every call. */
        AwsClients clients() {
            if (clients == null) {
                clients = createClients();
            }
            return clients;
        }

        private AwsClients createClients() {
            check(concurrency > 0, "--concurrency is " + concurrency + ": expected at least 1");
            check(rate > 0 && Double.isFinite(rate), "--aws-rate is " + rate + ": expected a number greater than 0");
            // The JDK's HTTP client keeps as many connections, read when it makes the first.
            System.setProperty("http.maxConnections", String.valueOf(concurrency));
            return aws.clients(identity.metadata());
        }

        /** The load balancers of all kinds and regions. */
        public LoadBalancerApis apis() {
            return new LoadBalancerApis(clients(), rate, () -> {});
        }

        IdentityOptions identity() {
            return identity;
        }

        /** This instance. */
        public InstanceIdentity instance() {
            return identity.instance();
        }
    }

    /** Which changes may be made. */
    @Command(optionListHeading = "Changes:%n")
    public static final class Changes extends OptionGroup {
        @Option(
                names = "--accept-reset",
                description =
                        "Resume removals after the etcd cluster was replaced or restored. This deregisters members"
                                + " that have no key, so first follow docs/lbmanager-runbook.md#removals-are-held-back.")
        private boolean acceptReset;

        @Option(
                names = "--policy",
                paramLabel = "POLICY",
                description =
                        "Which members without a key are deregistered: keep-existing (all but those from before the first key),"
                                + " sync (all), upsert-only (none) or owned (those that lbmanager registered). The default is ${DEFAULT-VALUE}.")
        private String policy = "keep-existing";

        @Option(
                names = "--min-members",
                paramLabel = "N",
                description = "Hold back removals that would leave fewer than N members (default: ${DEFAULT-VALUE}).")
        private int minMembers;

        @Option(
                names = "--max-removals",
                paramLabel = "N|P%",
                description =
                        "Hold back a change that removes more than N members or P percent (default: ${DEFAULT-VALUE}).")
        private String maxRemovals = "100%";

        private Optional<Duration> dnsTtl = Optional.empty();

        @Option(
                names = "--dns-ttl",
                paramLabel = "DURATION",
                description =
                        "TTL of Route 53 records (default: 60s). If given, it is also applied to unchanged records.")
        void setDnsTtl(Duration ttl) {
            check(
                    ttl.getNano() == 0 && ttl.toSeconds() <= Integer.MAX_VALUE,
                    "--dns-ttl is " + Durations.format(ttl) + ": expected whole seconds, at most " + Integer.MAX_VALUE);
            dnsTtl = Optional.of(ttl);
        }

        @Option(
                names = "--switch-timeout",
                paramLabel = "DURATION",
                defaultValue = "10m",
                description =
                        "Keep replaced members until a new member is in service, and report a longer wait than this."
                                + " 0 removes them immediately (default: ${DEFAULT-VALUE}).")
        private Duration switchTimeout = Duration.ofMinutes(10);

        /** Returns the default options with another value of {@code --policy}. */
        public static Changes withPolicy(String policy) {
            Changes changes = new Changes();
            changes.policy = policy;
            return changes;
        }

        /** Returns the planner for these options. */
        Planner planner() {
            return new Planner(rules(), dnsTtl);
        }

        /** Returns the rules that these options set. */
        public ChangeRules rules() {
            check(
                    policy.matches("keep-existing|sync|upsert-only|owned"),
                    "--policy: expected keep-existing, sync, upsert-only or owned");
            check(minMembers >= 0, "--min-members is " + minMembers + ": expected 0 or more");
            String form = "--max-removals is '" + maxRemovals + "': expected N or P%, such as 3 or 20%";
            check(maxRemovals.matches("\\d{1,6}|(\\d\\d?|100)%"), form);
            String name = policy.toUpperCase(Locale.ROOT).replace('-', '_');
            return new ChangeRules(
                    ChangeRules.Policy.valueOf(name),
                    minMembers,
                    maxRemovals,
                    switchTimeout.isZero() ? null : switchTimeout,
                    acceptReset);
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
                description =
                        "Read AWS and etcd again at this interval and correct drift. announce only checks its key (default: ${DEFAULT-VALUE}).")
        void setResync(Duration time) {
            check(!time.isZero(), "--resync is 0: expected a positive duration");
            resync = time;
        }

        @Option(
                names = "--ttl",
                paramLabel = "DURATION",
                defaultValue = "15s",
                description = "Lifetime of the etcd lease of a leader or an announced key (default: ${DEFAULT-VALUE}).")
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

        @Option(names = "--wait", description = "Report readiness only when the member is in service.")
        boolean untilInService;

        @Option(
                names = "--linger",
                paramLabel = "DURATION",
                preprocessor = EmptyIsAbsent.class,
                description =
                        "Keep running this long after deleting the key, while requests still arrive (default: 0, or"
                                + " 30s to 150s in the shipped unit).")
        Duration linger;

        @Option(
                names = "--drain-timeout",
                paramLabel = "DURATION",
                defaultValue = "10m",
                description =
                        "With --termination-hook, wait at most this long for the drain (default: ${DEFAULT-VALUE}).")
        Duration drainTimeout;

        Map<String, String> variables() {
            return environment();
        }
    }

    /** How the daemon works. */
    @Command(optionListHeading = "Running:%n")
    public static final class Running extends OptionGroup {
        @Mixin
        private Changes changes;

        @Mixin
        Timing timing;

        @Option(names = "--ha", description = "Elect a leader among all replicas. Only the leader makes changes.")
        private boolean ha;

        /** Where to note etcd's revision: the folder that systemd gives a service; or null. */
        Path stateFolder() {
            return StateFolders.file(environment(), EtcdRestoreGuard.FILE)
                    .map(Path::getParent)
                    .orElse(null);
        }

        Planner planner() {
            return changes.planner();
        }

        Duration dnsTtl() {
            return changes.dnsTtl.orElse(DnsApi.DEFAULT_TTL);
        }

        /** Returns the options that decide which changes are made. */
        public Changes changes() {
            return changes;
        }

        /** Whether there may be other copies. */
        public boolean ha() {
            return ha;
        }

        /** Which changes may be made, and how. */
        public ChangeRules rules() {
            return changes.rules();
        }
    }
}
