package io.github.rollcall.loadbalancer.internal;

import io.github.rollcall.aws.AwsErrors;
import io.github.rollcall.check.internal.Finding;
import io.github.rollcall.tool.ExitCode;
import io.github.rollcall.tool.RollcallException;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.NullMarked;

/**
 * Tests the permissions to register and to deregister with a member that cannot exist. AWS rejects that member after it has
 * authorized the request. The ID is not an address, so a target group of addresses rejects it too.
 *
 * <p>If deregistering is denied, the request to register names no member.
 */
@NullMarked
final class WriteProbes {
    private static final String NOBODY = "i-00000000000000000";

    private WriteProbes() {}

    static Finding deregister(ProbedTarget target) {
        return target.deregistration().probe(() -> target.deregister(List.of(NOBODY)), WriteProbes::isAboutNobody);
    }

    /**
     * Tests the registration. An emulator of AWS may accept the member, which is then removed again.
     *
     * @param deregistration the result of {@link #deregister}
     */
    static Finding register(ProbedTarget target, Finding deregistration) {
        if (deregistration.result() != Finding.Result.OK) {
            return registerNothing(target);
        }
        AtomicBoolean isAccepted = new AtomicBoolean();
        Finding finding = target.registration()
                .probe(
                        () -> {
                            Object response = target.register(List.of(NOBODY));
                            isAccepted.set(true);
                            return response;
                        },
                        WriteProbes::isAboutNobody);
        if (isAccepted.get() && deregister(target).result() != Finding.Result.OK) {
            return Finding.warning("the probe " + NOBODY + " was registered and could not be removed", "deregister it");
        }
        return finding;
    }

    /** A member could not be removed again, so the request names none. That reveals a denial, but proves no permission. */
    private static Finding registerNothing(ProbedTarget target) {
        Finding finding = target.registration().probe(() -> target.register(List.of()));
        return finding.exit() == ExitCode.REFUSED
                ? finding
                : Finding.notChecked("this probe is sent only if deregistering is allowed");
    }

    private static boolean isAboutNobody(RollcallException error) {
        return AwsErrors.isAboutMembers(error)
                || (AwsErrors.code(error).equals("ValidationError")
                        && error.problem().contains(NOBODY));
    }
}
