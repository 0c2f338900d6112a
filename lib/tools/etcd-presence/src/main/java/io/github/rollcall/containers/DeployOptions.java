package io.github.rollcall.containers;

import io.github.rollcall.containers.compose.ProjectOptions;
import io.github.rollcall.containers.deploy.DeployRequest;
import io.github.rollcall.containers.discovery.Discovery;
import io.github.rollcall.membership.BalancerKey;
import io.github.rollcall.membership.ConfigPath;
import io.github.rollcall.membership.MemberClass;
import io.github.rollcall.membership.internal.KeyLinger;
import io.github.rollcall.tool.IpAddress;
import io.github.rollcall.tool.OptionGroup;
import io.github.rollcall.tool.Printable;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The options of {@code etcd-presence deploy}. Use it as a {@code @Mixin}. */
@NullMarked
public final class DeployOptions extends OptionGroup {
    private static final int MOST_REPLICAS = 1_000;

    @Parameters(index = "0", paramLabel = "SERVICE", description = "The name of the Compose service.")
    private String service = "";

    /** The parser would report a second service as an unknown command. */
    @Parameters(index = "1..*", hidden = true)
    private List<String> otherServices = List.of();

    @Option(
            names = "--leave",
            paramLabel = "TARGET",
            description = "Allow the release to drop this target, such as alb/us-east-1/old. May be repeated.")
    private List<String> leave = List.of();

    @Option(
            names = "--unverified",
            paramLabel = "TARGET",
            description =
                    "Do not read this target in AWS. A release that it rejects then replaces the old one. May be repeated.")
    private List<String> unverified = List.of();

    @Option(names = "--no-target", description = "Allow a release that names no target.")
    private boolean noTarget;

    @Option(names = "--adopt", description = "Confirm that each member that was registered by hand has a key in etcd.")
    private boolean adopt;

    @Option(
            names = "--replicas",
            paramLabel = "N",
            description = "The number of new replicas (default: the file's number, or 1 if only one replica runs).")
    private @Nullable Integer replicas;

    @Option(
            names = "--overlap",
            paramLabel = "DURATION",
            description = "How long both releases serve (default: 30s, or 60s with --unverified).")
    private @Nullable Duration overlap;

    @Option(
            names = "--linger",
            paramLabel = "DURATION",
            description =
                    "How long a deregistered replica keeps running (default: 30s, or 120s for Route 53, or 150s for a Network Load Balancer).")
    private @Nullable Duration linger;

    @Option(
            names = "--timeout",
            paramLabel = "DURATION",
            description = "The longest wait for the lock, Compose or AWS in each step (default: 5m).")
    private Duration timeout = Duration.ofMinutes(5);

    @Option(
            names = {"-f", "--file"},
            paramLabel = "FILE",
            description = "As in docker compose. May be repeated.")
    private List<String> files = List.of();

    @Option(names = "--env-file", paramLabel = "FILE", description = "As in docker compose. May be repeated.")
    private List<String> envFiles = List.of();

    @Option(
            names = {"-p", "--project-name"},
            paramLabel = "NAME",
            description = "As in docker compose.")
    private @Nullable String project;

    @Option(names = "--project-directory", paramLabel = "DIR", description = "As in docker compose.")
    private @Nullable String projectDirectory;

    @Option(
            names = "--host-ip",
            paramLabel = "ADDRESS",
            description = "The host's address, if the daemon has this option.")
    private @Nullable String hostIp;

    @Option(
            names = "--network",
            paramLabel = "NAME",
            split = ",",
            description = "The Docker networks, if the daemon has this option.")
    private List<String> networks = List.of();

    @Option(
            names = "--label",
            paramLabel = "KEY[=VALUE]",
            description = "Accept a label with which the daemon selects containers, such as rollcall.enable.")
    private List<String> selectors = List.of();

    @Option(
            names = "--config-path",
            paramLabel = "PATH",
            description = "The path of lbmanager's keys, if the daemon has this option.")
    private String configPath = ConfigPath.DEFAULT;

    /** Creates the options with their defaults. */
    public DeployOptions() {}

    /** Returns the validated options, or throws a usage error that names an invalid option. */
    DeployRequest request() {
        check(otherServices.isEmpty(), "expected one SERVICE: run the command once for each service");
        check(
                service.matches("[\\w.][\\w.-]*"),
                "SERVICE is " + Printable.quote(service) + ": expected the name of a Compose service");
        check(
                replicas == null || (replicas >= 1 && replicas <= MOST_REPLICAS),
                "--replicas is " + replicas + ": expected 1 to " + MOST_REPLICAS);
        check(!timeout.isZero(), "--timeout is 0: expected more than 0");
        check(
                hostIp == null || hostIp().isPresent(),
                "--host-ip is " + Printable.quote(String.valueOf(hostIp)) + ": expected an address");
        // Compose ignores an empty value, so an unset variable would select another project or file.
        check(!"".equals(project), "--project-name is empty: expected a name");
        check(!"".equals(projectDirectory), "--project-directory is empty: expected a folder");
        check(!envFiles.contains(""), "--env-file is empty: expected a file");
        check(!files.contains("") && !files.contains("-"), "--file is empty or '-': expected a file");
        Set<String> chosenFiles = new HashSet<>();
        if (!files.isEmpty() || isSet("COMPOSE_FILE")) {
            chosenFiles.add("--file");
        }
        if (!envFiles.isEmpty() || isSet("COMPOSE_ENV_FILES")) {
            chosenFiles.add("--env-file");
        }
        if (projectDirectory != null) {
            chosenFiles.add("--project-directory");
        }
        return new DeployRequest(
                service,
                targets("--leave", leave),
                targets("--unverified", unverified),
                noTarget,
                adopt,
                Optional.ofNullable(replicas),
                chosenFiles,
                // In an unverified target, the overlap must also cover the registration and the first health check.
                overlap != null ? overlap : Duration.ofSeconds(unverified.isEmpty() ? 30 : 60),
                linger == null ? KeyLinger.byTarget() : KeyLinger.fixed(linger),
                timeout);
    }

    private boolean isSet(String variable) {
        return !environment().getOrDefault(variable, "").isEmpty();
    }

    private static Set<String> targets(String option, List<String> values) {
        String anyClass = "/" + MemberClass.MULTIPLE.word();
        Set<String> targets = new TreeSet<>();
        for (String value : values) {
            try {
                String key = BalancerKey.parse(value + anyClass).toString();
                targets.add(key.substring(0, key.length() - anyClass.length()));
            } catch (IllegalArgumentException e) {
                throw usage(
                        option + " is " + Printable.quote(value)
                                + ": expected alb/REGION/TARGET_GROUP, elb/REGION/NAME or route53/REGION/ZONE_ID/FQDN, without a class");
            }
        }
        return targets;
    }

    ProjectOptions composeOptions() {
        // An old Compose ignores this variable, and would silently use other settings.
        List<String> chosen = envFiles.isEmpty() && isSet("COMPOSE_ENV_FILES")
                ? List.of(environment().getOrDefault("COMPOSE_ENV_FILES", "").split(","))
                : envFiles;
        return new ProjectOptions(files, chosen, Optional.ofNullable(project), Optional.ofNullable(projectDirectory));
    }

    Discovery discovery() {
        return new Discovery(Optional.of(ConfigPath.of(configPath)), Optional.empty(), networks);
    }

    Optional<String> hostIp() {
        return Optional.ofNullable(hostIp).map(IpAddress::canonical);
    }

    List<String> selectors() {
        return selectors;
    }

    Map<String, String> variables() {
        return environment();
    }
}
