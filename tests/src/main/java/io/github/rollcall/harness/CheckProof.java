package io.github.rollcall.harness;

import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * Proves that {@code --check} tests a policy. With the whole policy the check must pass. Without any one action it must exit with
 * 77 and name the action; an action that only {@code Optional} statements list, an EC2 prerequisite, or the read of cordons, must be named, but need not fail. No run may change
 * the state.
 */
public final class CheckProof {
    private final IamProxy iam;
    private final IamPolicy policy;
    private final Supplier<?> state;
    private Set<String> unused = Set.of();

    /**
     * Prepares a proof.
     *
     * @param state returns everything that a check could change, as a value with {@code equals}
     */
    public CheckProof(IamProxy iam, IamPolicy policy, Supplier<?> state) {
        this.iam = iam;
        this.policy = policy;
        this.state = state;
    }

    /** Skips actions that these command lines do not need. Another proof must cover them. */
    public CheckProof except(String... actions) {
        unused = Set.of(actions);
        return this;
    }

    /**
     * Runs the proof. For each action, it is enough that one of the command lines reports it.
     *
     * @param commands command lines with {@code --check --json} that use {@link IamProxy#url}
     * @return the requests of the runs with the whole policy
     */
    public List<IamRequest> verify(InProcess... commands) {
        Object before = state.get();
        int earlier = iam.requests().size();
        iam.enforce(policy);
        for (InProcess command : commands) {
            CheckReport report = CheckReport.of(command.run());
            require(report.exit() == 0, "the check fails with the whole policy: " + report.with("failed"));
        }
        List<IamRequest> requests = iam.requests().stream().skip(earlier).toList();
        requireUnchanged(before);
        for (String action : policy.actions()) {
            if (!unused.contains(action)) {
                iam.enforce(policy.without(action));
                require(
                        Stream.of(commands).anyMatch(command -> reports(CheckReport.of(command.run()), action)),
                        "no check reports that " + action + " is missing");
            }
        }
        iam.enforce(policy);
        requireUnchanged(before);
        return requests;
    }

    private boolean reports(CheckReport report, String action) {
        boolean isPrerequisite = report.exit() == 0
                && report.with("warning").stream().anyMatch(row -> row.check().matches("EC2 prerequisites|cordons"));
        boolean isOptional = isPrerequisite || policy.isOptional(action);
        return (isOptional || report.exit() == 77)
                && report.checks().stream()
                        .filter(row -> isOptional
                                ? !row.result().equals("ok")
                                : row.result().equals("failed"))
                        .anyMatch(row -> (row.detail() + " " + row.remedy()).matches("(?s).*\\b" + action + "\\b.*"));
    }

    private void requireUnchanged(Object before) {
        Object after = state.get();
        require(Objects.equals(before, after), "the check changed " + before + " into " + after);
    }

    private static void require(boolean isTrue, String problem) {
        if (!isTrue) {
            throw new AssertionError(problem);
        }
    }
}
