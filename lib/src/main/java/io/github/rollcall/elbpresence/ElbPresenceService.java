package io.github.rollcall.elbpresence;

import io.github.rollcall.aws.AwsClients;
import io.github.rollcall.ec2.InstanceIdentity;
import io.github.rollcall.loadbalancer.ClassicLoadBalancer;
import io.github.rollcall.loadbalancer.LoadBalancer;
import io.github.rollcall.loadbalancer.TargetGroupClient;
import io.github.rollcall.process.ChangeHistory;
import io.github.rollcall.process.ChildProcess;
import io.github.rollcall.process.Monitoring;
import io.github.rollcall.tool.Durations;
import io.github.rollcall.tool.ExitCode;
import io.github.rollcall.tool.Log;
import io.github.rollcall.tool.RollcallException;
import io.github.rollcall.tool.Shutdown;
import io.github.rollcall.tool.TextTable;
import io.github.rollcall.tool.Tool;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import java.util.function.ToIntFunction;
import java.util.stream.Collectors;

/** Keeps this instance in load balancers and target groups, or does one half of that. For one call of one method. */
public final class ElbPresenceService {
    /** How often AWS is asked only so that {@code --http} has the truth. */
    private static final Duration SHOWN_WITHIN = Duration.ofMinutes(5);

    /** How long a deregistration is retried after the command has crashed: longer would only delay its restart. */
    private static final Duration AFTER_CRASH = Duration.ofSeconds(5);

    /** How long after a keystroke that went to the command, too, it may take to end by itself. */
    private static final Duration TIME_TO_END = Duration.ofSeconds(5);

    private final Log log = Log.of("elb-presence");
    private final AwsClients aws;
    private final Supplier<InstanceIdentity> identity;
    private final TimingOptions timing;
    private final Shutdown shutdown;
    private final ChangeHistory changes = new ChangeHistory();
    /** Each once, by its label. Not added to while threads use it. */
    private final Map<String, TargetRegistration> targets = new LinkedHashMap<>();

    private Monitoring monitoring = Monitoring.none();
    /** The command that runs while the instance is present, or null. Its end is one more reason to leave. */
    private ChildProcess child;

    private long leaveBy;
    private boolean isReady;

    /** Makes no call yet, and has no target. @param identity asked when it is first needed, and again while it throws */
    public ElbPresenceService(
            AwsClients aws, Supplier<InstanceIdentity> identity, TimingOptions timing, Shutdown shutdown) {
        this.aws = aws;
        this.identity = identity;
        this.timing = timing;
        this.shutdown = shutdown;
    }

    /** Makes classic load balancers and target groups targets. Groups of two regions may have one name. */
    public void add(List<String> names, List<TargetGroupClient.Ref> groups) {
        names.forEach(name -> add("elb/" + name, () -> ClassicLoadBalancer.named(aws, name)));
        groups.forEach(ref -> add(
                "tg/" + ref + (ref.region() == null ? "" : "@" + ref.region()),
                () -> TargetGroupClient.find(aws, ref)));
    }

    private void add(String label, Supplier<LoadBalancer> finder) {
        targets.putIfAbsent(label, new TargetRegistration(label, finder, identity, timing, shutdown, changes));
    }

    /** Does the same with every target at once. A failure of one hinders no other, and is logged. */
    private Map<TargetRegistration, CompletableFuture<Integer>> start(ToIntFunction<TargetRegistration> action) {
        Executor threads = task -> new Thread(task).start();
        Map<TargetRegistration, CompletableFuture<Integer>> codes = new LinkedHashMap<>();
        for (TargetRegistration target : targets.values()) {
            codes.put(target, CompletableFuture.supplyAsync(() -> codeOf(action, target), threads));
        }
        return codes;
    }

    private static int codeOf(ToIntFunction<TargetRegistration> action, TargetRegistration target) {
        try {
            return action.applyAsInt(target);
        } catch (RollcallException f) {
            target.failure = new TargetRegistration.Failure(f, false, false, null);
            target.log.trace(f);
            target.log.error(f.getMessage());
            return f.exit();
        } catch (RuntimeException | Error e) {
            return Tool.internalError(target.log, e);
        }
    }

    /** Waits for all. @return the worst code */
    private static int worst(Map<?, CompletableFuture<Integer>> codes) {
        return codes.values().stream().mapToInt(CompletableFuture::join).max().orElse(ExitCode.OK);
    }

    /** Registers, stays until the end is asked for or the command, if there is one, ends, deregisters. @return the exit code */
    public int run(List<String> command, Monitoring shownBy) {
        monitoring = shownBy;
        // Not to be killed by what is meant for a command.
        shutdown.forwardSignals(name -> {}, "USR1", "USR2");
        monitoring.start(new PresenceMonitor(targets.values(), aws.calls(), shutdown, changes));
        if (!command.isEmpty() && !shutdown.isRequested()) {
            startCommand(command);
        }
        Map<TargetRegistration, CompletableFuture<Integer>> codes = start(this::keepPresent);
        monitoring.awaitStop(shutdown, log);
        // Once for all targets: a command that ends during the drain leaves each of them time to notice.
        Duration drain = isServing() ? timing.drainTimeout : Duration.ZERO;
        // Half a second more, for a thread that gives up by itself at the deadline to log why.
        long left = TimeUnit.NANOSECONDS.toMillis(leaveBy() - shutdown.nanoTime()) + drain.toMillis() + 500;
        CompletableFuture.allOf(codes.values().toArray(CompletableFuture[]::new))
                .completeOnTimeout(null, left, TimeUnit.MILLISECONDS)
                .join();
        codes.forEach((target, code) -> {
            if (code.complete(ExitCode.TEMPORARY)) {
                String state = target.isDeregistered ? "drained" : "registered";
                target.log.error("timed out waiting for AWS; it may still be " + state);
            }
        });
        int worst = worst(codes);
        linger();
        int code = child == null ? worst : endCommand(worst);
        monitoring.close();
        return code;
    }

    private void startCommand(List<String> command) {
        child = ChildProcess.start(command);
        child.ended().thenAccept(code -> shutdown.request("command ended with " + code));
        shutdown.beforeHalt(child::kill);
        // Those that are no reason to leave.
        shutdown.forwardSignals(child::signal, "HUP", "USR1", "USR2", "WINCH", "CONT");
    }

    private int keepPresent(TargetRegistration target) {
        int code = ExitCode.OK;
        try {
            Duration idle = monitoring.isServed() ? SHOWN_WITHIN : TimingOptions.NEVER;
            target.keepRegistered(idle, TimingOptions.NEVER, this::updateReadiness);
        } catch (RuntimeException | Error e) {
            code = Tool.internalError(target.log, e);
            shutdown.request("internal error");
        }
        if (haveFailedPermanently()) {
            return target.failure.why().exit();
        }
        try {
            // A stop that did not succeed is 75, whatever the reason.
            return Math.max(code, Math.min(ExitCode.TEMPORARY, target.leave(leaveBy(), this::isServing)));
        } catch (RollcallException missing) {
            target.log.info("nothing to deregister: " + missing.getMessage());
            return code;
        }
    }

    /** Whether there may be requests under way. */
    private boolean isServing() {
        return child == null || child.process().isAlive();
    }

    /** Nothing that is asked for can be had until an operator changes something: the only reason to give up by itself. */
    private boolean haveFailedPermanently() {
        return targets.values().stream().allMatch(target -> target.failure.isPermanent());
    }

    /** When what could not be deregistered is given up: counted from the first who asks, once it is time to leave. */
    private synchronized long leaveBy() {
        if (leaveBy == 0) {
            // What started elb-presence may start it again.
            boolean hasCrashed = !isServing()
                    && child.ended().join() != 0
                    && shutdown.signal().isEmpty();
            boolean isShort = hasCrashed && timing.stopTimeout.compareTo(AFTER_CRASH) > 0;
            leaveBy = shutdown.nanoTime() + (isShort ? AFTER_CRASH : timing.stopTimeout).toNanos();
        }
        return leaveBy;
    }

    private void linger() {
        boolean hasLeft = targets.values().stream().anyMatch(target -> target.isDeregistered);
        if (timing.linger.isZero() || !hasLeft || !isServing()) {
            return;
        }
        log.info("lingering", "for", timing.linger);
        if (child == null) {
            shutdown.sleep(timing.linger);
        } else {
            child.endsWithin(timing.linger);
        }
    }

    /** Ends it by the signal that came, or by TERM. @return its own code, unless it ended well, or by that signal, and leaving did not */
    private int endCommand(int left) {
        // A HUP that asked for the end would only have a server read its configuration again.
        String signal = shutdown.signal().filter(name -> !name.equals("HUP")).orElse("TERM");
        if (!child.signal(signal)) {
            // It may have been a keystroke, which the terminal has sent to the command too, or a kill of this process.
            child.endsWithin(TIME_TO_END);
            child.signal("TERM");
        }
        int code = child.ended().join();
        boolean hasEndedWell = code == ExitCode.OK || code == Shutdown.codeOf(signal);
        return hasEndedWell && left != ExitCode.OK || haveFailedPermanently() ? left : code;
    }

    /** @return whether the end was asked for */
    private synchronized boolean updateReadiness() {
        if (!shutdown.isRequested() && haveFailedPermanently()) {
            shutdown.request("no target can be registered with");
        }
        if (isReady || shutdown.isRequested()) {
            // What was under way then is no reason to be called ready.
            return shutdown.isRequested();
        }
        Map<Boolean, String> labels = targets.values().stream()
                .collect(Collectors.partitioningBy(
                        target -> target.failure.isRefusal(),
                        Collectors.mapping(target -> target.label, Collectors.joining(", "))));
        String present = labels.get(false);
        String failing = labels.get(true);
        if (!present.isEmpty()
                && targets.values().stream().allMatch(target -> target.isSettled() || target.failure.isRefusal())) {
            isReady = true;
            log.info("ready", "present", present, "still-trying", failing.isEmpty() ? null : failing);
            monitoring.ready("present in " + present + (failing.isEmpty() ? "" : ", still trying " + failing));
        }
        return false;
    }

    /** Registers, waits where that is asked for, and leaves it so. @return the worst target's exit code */
    public int registerOnly() {
        return worst(start(target -> {
            if (timing.serviceTimeout != null) {
                return registerAndWait(target);
            }
            target.register();
            return ExitCode.OK;
        }));
    }

    private int registerAndWait(TargetRegistration target) {
        Duration within = timing.serviceTimeout;
        target.keepUntilInService(within);
        if (target.isInService() && target.isSettled()) {
            return ExitCode.OK;
        }
        RollcallException failure = target.failure.why();
        String health = target.health.words() + (target.isInService() ? ", to be confirmed" : "");
        String last = failure != null ? failure.getMessage() : health;
        String when = target.failure.isPermanent() ? ", and will not be" : " in " + Durations.format(within);
        target.log.error("not in service" + when, "last", last);
        return failure != null && !failure.isTransient() ? failure.exit() : ExitCode.TEMPORARY;
    }

    /** Deregisters from the targets. @return the worst target's exit code */
    public int deregisterOnly() {
        int code = worst(start(target -> target.leave(leaveBy(), this::isServing)));
        linger();
        return code;
    }

    /** Prints a table of the targets and this instance's health. @return the worst target's exit code */
    public int printStatus() {
        int code = worst(start(target -> {
            target.refreshHealth();
            return ExitCode.OK;
        }));
        TextTable table = new TextTable("TARGET", "MEMBER", "STATE", "AWS SAYS");
        for (TargetRegistration t : targets.values()) {
            RollcallException failure = t.failure.why();
            String state = failure == null ? t.health.state().words() : "";
            table.row(t.label, t.member, state, failure == null ? t.health.words() : failure.getMessage());
        }
        System.out.print(table);
        return code;
    }
}
