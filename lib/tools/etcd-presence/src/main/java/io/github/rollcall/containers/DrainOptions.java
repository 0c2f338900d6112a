package io.github.rollcall.containers;

import io.github.rollcall.aws.AwsClients;
import io.github.rollcall.aws.AwsOptions;
import io.github.rollcall.containers.discovery.Discovery;
import io.github.rollcall.containers.discovery.HostLookup;
import io.github.rollcall.containers.publish.Draining;
import io.github.rollcall.containers.watch.PresenceOptions;
import io.github.rollcall.ec2.IdentityOptions;
import io.github.rollcall.lifecycle.HookOptions;
import io.github.rollcall.lifecycle.LeaveOptions;
import io.github.rollcall.lifecycle.Lifecycle;
import io.github.rollcall.membership.internal.KeyLinger;
import io.github.rollcall.tool.OptionGroup;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/**
 * The options that decide how long etcd-presence waits for the traffic to end after it has withdrawn all containers. Use it
 * as a {@code @Mixin}. The script must depend on the AWS SDK's modules for Auto Scaling, both kinds of
 * load balancers and Route 53, which are loaded only if a hook is named.
 */
@NullMarked
@Command(optionListHeading = "Draining:%n")
public final class DrainOptions extends OptionGroup {
    private static final Duration DEFAULT_TIMEOUT = Duration.ofMinutes(10);
    private static final List<String> AWS_OPTIONS =
            List.of("--region", "--endpoint-url", "--aws-timeout", "--aws-retries", "--profile");

    @Option(
            names = "--linger",
            paramLabel = "DURATION",
            description =
                    "Keep running this long after withdrawing all containers, while requests still arrive (default: 0, or up to 150s in the shipped unit).")
    private @Nullable Duration linger;

    @Option(
            names = "--drain-timeout",
            paramLabel = "DURATION",
            description = "With --termination-hook, wait at most this long for the drain (default: 10m).")
    private @Nullable Duration timeout;

    @Spec(Spec.Target.MIXEE)
    private @Nullable CommandSpec command;

    private LeaveOptions leave = new LeaveOptions();
    private HookOptions hooks = new HookOptions();
    private AwsOptions aws = new AwsOptions();

    /** Creates the options with their defaults. */
    public DrainOptions() {}

    /**
     * Adds the command's options for notices, hooks and AWS. Without them, no notice is followed and no hook is completed.
     *
     * @return this object
     */
    public DrainOptions with(LeaveOptions leave, HookOptions hooks, AwsOptions aws) {
        this.leave = leave;
        this.hooks = hooks;
        this.aws = aws;
        return this;
    }

    /** Applies the default of {@code --leave-on} if the daemon takes its instance from the metadata service. */
    void useDefaultNotices(IdentityOptions identity, Discovery discovery, PresenceOptions options) {
        if (hooks.isEnabled() || HostLookup.needsIdentity(discovery, Optional.ofNullable(options.hostIp()))) {
            leave.useDaemonDefault(identity);
        }
    }

    /**
     * Returns the validated options. It makes no request yet.
     *
     * @param ttl the TTL of the keys
     */
    Draining draining(IdentityOptions identity, Duration ttl) {
        for (String option : AWS_OPTIONS) {
            boolean isUnused = !hooks.isEnabled() && isGiven(option) && isOfAws(option);
            check(!isUnused, option + " requires --launch-hook or --termination-hook");
        }
        Optional<AwsClients> clients =
                hooks.isEnabled() ? Optional.of(aws.clients(identity.metadata())) : Optional.empty();
        Lifecycle lifecycle = clients.isPresent() ? hooks.lifecycle(leave, identity, clients.get()) : leave.lifecycle();
        check(timeout == null || lifecycle.hasTerminationHook(), "--drain-timeout requires --termination-hook");
        return new Draining(
                lifecycle,
                clients,
                hooks.hasLaunchHook(),
                KeyLinger.ofDaemon(Optional.ofNullable(linger), environment()),
                timeout == null ? DEFAULT_TIMEOUT : timeout,
                ttl);
    }

    /** A user's tool can have its own {@code --profile}. */
    private boolean isOfAws(String option) {
        return command != null
                && command.mixins().values().stream()
                        .anyMatch(mixin -> aws.equals(mixin.userObject()) && mixin.findOption(option) != null);
    }

    private boolean isGiven(String option) {
        CommandLine line = command == null ? null : command.commandLine();
        return line != null
                && line.getParseResult() != null
                && line.getParseResult().hasMatchedOption(option);
    }

    LeaveOptions leave() {
        return leave;
    }

    HookOptions hooks() {
        return hooks;
    }
}
