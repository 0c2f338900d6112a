package io.github.rollcall.elbpresence.registration;

import io.github.rollcall.elbpresence.targets.Target;
import io.github.rollcall.elbpresence.targets.TimingOptions;
import io.github.rollcall.lifecycle.internal.Period;
import io.github.rollcall.loadbalancer.MemberHealth.State;
import io.github.rollcall.tool.ExitCode;
import io.github.rollcall.tool.Log;
import io.github.rollcall.tool.RollcallException;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.NullMarked;

/** The command {@code --status}, whose table {@code --dry-run} prints too. */
@NullMarked
public record StatusCommand(TargetSet targets, TimingOptions timing) {
    /** Returns the highest exit code of all targets. */
    public int run(StatusFormat format) {
        Map<Target, String> errors = new ConcurrentHashMap<>();
        Period period = Period.endless(targets.timeline());
        targets.cordons().readAhead();
        int searchCode = targets.search(timing.stopTimeout);
        int code = targets.forEach(target -> {
            try {
                if (target.refreshHealth().state() == State.ABSENT) {
                    targets.otherPorts().check(target);
                }
                target.refreshCordon(period);
                return ExitCode.OK;
            } catch (RollcallException e) {
                errors.put(target, String.valueOf(e.getMessage()));
                throw e;
            }
        });
        System.out.print(format.format(targets.all(), errors));
        if (targets.all().isEmpty() && searchCode == ExitCode.OK) {
            // A cordoned instance is normally in no load balancer, so the search finds no row for its cordon.
            targets.cordons()
                    .inForce(period)
                    .forEach(cordon -> Log.of("elb-presence").info("the instance is " + cordon.describe()));
        }
        return Math.max(code, searchCode);
    }
}
