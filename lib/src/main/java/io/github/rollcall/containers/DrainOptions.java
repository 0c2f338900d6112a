package io.github.rollcall.containers;

import io.github.rollcall.aws.AwsClients;
import io.github.rollcall.aws.AwsOptions;
import io.github.rollcall.containers.internal.drain.Draining;
import io.github.rollcall.ec2.IdentityOptions;
import io.github.rollcall.lifecycle.HookOptions;
import io.github.rollcall.lifecycle.LeaveOptions;
import io.github.rollcall.lifecycle.Lifecycle;
import io.github.rollcall.tool.OptionGroup;
import java.time.Duration;
import java.util.Optional;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/**
 * The options that decide when etcd-presence withdraws all containers, and how long it then waits for their traffic to end. Use it
 * as a {@code @Mixin}. All of it is off by default. The script must depend on the AWS SDK's modules for Auto Scaling, both kinds of
 * load balancers and Route 53, which are loaded only if a hook is named.
 */
@NullMarked
@Command(optionListHeading = "Draining:%n")
public final class DrainOptions extends OptionGroup {
    private static final Duration DEFAULT_TIMEOUT = Duration.ofMinutes(10);

    @Option(
            names = "--linger",
            paramLabel = "DURATION",
            description = "Keep running this long after withdrawing all containers, while requests still arrive.")
    private Duration linger = Duration.ZERO;

    @Option(
            names = "--drain-timeout",
            paramLabel = "DURATION",
            description = "With --termination-hook, wait at most this long for the drain (default: 10m).")
    private @Nullable Duration timeout;

    @Mixin
    private LeaveOptions leave = new LeaveOptions();

    @Mixin
    private HookOptions hooks = new HookOptions();

    @Mixin
    private AwsOptions aws = new AwsOptions();

    /** Creates the options with their defaults. */
    public DrainOptions() {}

    /**
     * Returns the validated options. It makes no request yet.
     *
     * @param ttl the TTL of the keys
     */
    Draining draining(IdentityOptions identity, Duration ttl) {
        Optional<AwsClients> clients =
                hooks.isEnabled() ? Optional.of(aws.clients(identity.metadata())) : Optional.empty();
        Lifecycle lifecycle = clients.isPresent() ? hooks.lifecycle(leave, identity, clients.get()) : leave.lifecycle();
        check(timeout == null || lifecycle.hasTerminationHook(), "--drain-timeout requires --termination-hook");
        return new Draining(
                lifecycle, clients, hooks.hasLaunchHook(), linger, timeout == null ? DEFAULT_TIMEOUT : timeout, ttl);
    }

    LeaveOptions leave() {
        return leave;
    }

    HookOptions hooks() {
        return hooks;
    }
}
