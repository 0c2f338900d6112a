package io.github.rollcall.elbpresence;

import io.github.rollcall.loadbalancer.MemberHealth.State;
import io.github.rollcall.tool.ExitCode;
import io.github.rollcall.tool.RollcallException;
import io.github.rollcall.tool.TextTable;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.NullMarked;

/** The command {@code --status}, whose table {@code --dry-run} prints too. */
@NullMarked
record StatusCommand(TargetSet targets, TimingOptions timing) {
    /** Returns the highest exit code of all targets. */
    int run(TargetSet.WithoutAddress withoutAddress) {
        Map<Target, String> errors = new ConcurrentHashMap<>();
        int searchCode = targets.search(withoutAddress, timing.stopTimeout);
        int code = targets.forEach(target -> {
            try {
                if (target.refreshHealth().state() == State.ABSENT) {
                    targets.otherPorts().check(target);
                }
                return ExitCode.OK;
            } catch (RollcallException e) {
                errors.put(target, String.valueOf(e.getMessage()));
                throw e;
            }
        });
        TextTable table = new TextTable("TARGET", "MEMBER", "STATE", "AWS SAYS");
        for (Target target : targets.all()) {
            String error = errors.get(target);
            String state = error == null ? target.health().state().words() : "";
            table.row(
                    target.label(),
                    target.member(),
                    state,
                    error == null ? target.health().words() : error);
        }
        System.out.print(table);
        return Math.max(code, searchCode);
    }
}
