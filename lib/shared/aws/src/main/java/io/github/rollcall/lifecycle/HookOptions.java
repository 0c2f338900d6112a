package io.github.rollcall.lifecycle;

import io.github.rollcall.aws.AwsClients;
import io.github.rollcall.ec2.IdentityOptions;
import io.github.rollcall.ec2.InstanceIdentity;
import io.github.rollcall.lifecycle.internal.HookNotices;
import io.github.rollcall.tool.OptionGroup;
import io.github.rollcall.tool.internal.Timeline;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.NullMarked;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/**
 * The options that name Auto Scaling lifecycle hooks. Use it as a {@code @Mixin}, after {@link LeaveOptions}. The script
 * must depend on {@code software.amazon.awssdk:autoscaling}, which is loaded only if a hook is named.
 */
@NullMarked
@Command(optionListHeading = "Lifecycle hooks:%n")
public final class HookOptions extends OptionGroup {
    private final Map<Hook.Kind, Hook> hooks = new EnumMap<>(Hook.Kind.class);

    /** Creates the options with their defaults, which name no hook. */
    public HookOptions() {}

    @Option(
            names = "--launch-hook",
            paramLabel = "NAME",
            description = "Complete this lifecycle hook of the Auto Scaling group when the instance is in service.")
    void setLaunchHook(String name) {
        add(Hook.Kind.LAUNCH, name);
    }

    @Option(
            names = "--termination-hook",
            paramLabel = "NAME",
            description = "Keep this lifecycle hook waiting until the instance has left, then complete it. Implies"
                    + " --leave-on scale-in.")
    void setTerminationHook(String name) {
        add(Hook.Kind.TERMINATION, name);
    }

    private void add(Hook.Kind kind, String text) {
        String name = text.strip();
        check(
                name.matches("[A-Za-z0-9_/-]{1,255}"),
                kind.option + " is '" + text + "': expected 1 to 255 letters, digits, '-', '_' or '/'");
        hooks.put(kind, new Hook(kind, name));
        check(
                hooks.values().stream().filter(hook -> hook.name().equals(name)).count() == 1,
                "--launch-hook and --termination-hook are both '" + name + "': expected two different hooks");
    }

    /** Returns the value of {@code --launch-hook}. */
    public Optional<String> launchHook() {
        return Optional.ofNullable(hooks.get(Hook.Kind.LAUNCH)).map(Hook::name);
    }

    /** Returns the value of {@code --termination-hook}. */
    public Optional<String> terminationHook() {
        return Optional.ofNullable(hooks.get(Hook.Kind.TERMINATION)).map(Hook::name);
    }

    /** Returns true if a hook was named. */
    public boolean isEnabled() {
        return !hooks.isEmpty();
    }

    /** Returns true if {@code --launch-hook} was given. */
    public boolean hasLaunchHook() {
        return hooks.containsKey(Hook.Kind.LAUNCH);
    }

    /** Returns a lifecycle with the notices of {@code leave} and these hooks. It is not started yet. */
    public Lifecycle lifecycle(LeaveOptions leave, IdentityOptions identity, AwsClients aws) {
        if (hooks.isEmpty()) {
            return leave.lifecycle(identity.metadata());
        }
        InstanceNotices notices = new InstanceNotices(identity.metadata(), identity::instance);
        return lifecycle(leave, notices::read, notices::isRemote, identity::instance, aws, Timeline.system());
    }

    /** Returns a lifecycle with the given sources, which a simulation replaces. */
    Lifecycle lifecycle(
            LeaveOptions leave,
            Function<String, Optional<String>> metadata,
            BooleanSupplier isRemote,
            Supplier<InstanceIdentity> instance,
            AwsClients aws,
            Timeline timeline) {
        HookApi api = new AutoScalingHookApi(aws, instance);
        List<HookClient> clients = hooks.values().stream()
                .map(hook -> new HookClient(hook, api, timeline))
                .toList();
        HookNotices notices = HookNotices.of(launchHook(), terminationHook());
        return new Lifecycle(
                leave.reader(metadata, notices.leaveOn(), notices.read(), timeline),
                clients,
                Optional.of(new GroupStateReader(api, isRemote, timeline)),
                timeline);
    }
}
