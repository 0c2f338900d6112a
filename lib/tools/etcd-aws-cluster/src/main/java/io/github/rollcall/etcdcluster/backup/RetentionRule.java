package io.github.rollcall.etcdcluster.backup;

import io.github.rollcall.etcdcluster.history.RecordedPolicy;
import org.jspecify.annotations.NullMarked;

/**
 * Determines a run's retention policy from its options and from the policy that the store has recorded. A single run can make
 * later runs keep more than the defaults or the policy of {@code --watch}, but never less. Immutable.
 */
@NullMarked
sealed interface RetentionRule {
    /** Returns what a new backup records. It is empty if the run leaves the policy open. */
    RecordedPolicy policy(RecordedPolicy recorded);

    /** Returns where the policy comes from, as a phrase for the log and the status page. */
    String source(RecordedPolicy recorded);

    /** Returns the rule of a single run with the same options. */
    RetentionRule forOneRun();

    /** Returns true if the options alone say that nothing is deleted. */
    default boolean keepsAll() {
        return false;
    }

    /** Version 0.4.0 did not record who set the policy. It may have been {@code --watch} or a single run, so both are allowed for. */
    private static Retention ofWatch(RecordedPolicy recorded) {
        if (!recorded.ofWatch().isEmpty()) {
            return Retention.parse(recorded.ofWatch());
        }
        return recorded.isEmpty() ? Retention.DEFAULT : Retention.DEFAULT.atLeast(Retention.parse(recorded.current()));
    }

    /** {@code --watch} with a {@code --keep-} option replaces the recorded policy. */
    record Given(Retention retention) implements RetentionRule {
        @Override
        public RecordedPolicy policy(RecordedPolicy recorded) {
            return new RecordedPolicy(retention.text(), retention.text());
        }

        @Override
        public String source(RecordedPolicy recorded) {
            return "the --keep- options";
        }

        @Override
        public RetentionRule forOneRun() {
            return new GivenOnce(retention);
        }

        @Override
        public boolean keepsAll() {
            return retention.equals(Retention.KEEP_ALL);
        }
    }

    /** A single run with a {@code --keep-} option records its policy, and leaves the policy of {@code --watch} as it is. */
    record GivenOnce(Retention retention) implements RetentionRule {
        @Override
        public RecordedPolicy policy(RecordedPolicy recorded) {
            return new RecordedPolicy(retention.text(), ofWatch(recorded).text());
        }

        @Override
        public String source(RecordedPolicy recorded) {
            return "the --keep- options";
        }

        @Override
        public RetentionRule forOneRun() {
            return this;
        }

        @Override
        public boolean keepsAll() {
            return retention.equals(Retention.KEEP_ALL);
        }
    }

    /** {@code --watch} without {@code --keep-} options keeps what its own recorded policy or the last run's policy keeps. */
    record RecordedOrDefault() implements RetentionRule {
        @Override
        public RecordedPolicy policy(RecordedPolicy recorded) {
            Retention own = ofWatch(recorded);
            Retention raised = recorded.isEmpty() ? own : own.atLeast(Retention.parse(recorded.current()));
            return new RecordedPolicy(raised.text(), own.text());
        }

        @Override
        public String source(RecordedPolicy recorded) {
            RecordedPolicy policy = policy(recorded);
            if (!policy.current().equals(policy.ofWatch())) {
                return "the store, raised by --backup with a --keep- option";
            }
            return policy.current().equals(Retention.DEFAULT.text())
                    ? "the defaults"
                    : "the store, recorded by an earlier run with a --keep- option";
        }

        @Override
        public RetentionRule forOneRun() {
            return new RecordedOnly();
        }
    }

    /**
     * A single run without {@code --keep-} options keeps what {@code --watch} without them would keep. It records no policy if the
     * store has none, because a daemon of version 0.3.0 may have another policy.
     */
    record RecordedOnly() implements RetentionRule {
        @Override
        public RecordedPolicy policy(RecordedPolicy recorded) {
            RecordedPolicy raised = new RecordedOrDefault().policy(recorded);
            boolean keepsEnough = Retention.parse(raised.current()).equals(Retention.parse(recorded.current()));
            return recorded.isEmpty() || keepsEnough ? recorded : raised;
        }

        @Override
        public String source(RecordedPolicy recorded) {
            return recorded.isEmpty() ? "the defaults" : "the store";
        }

        @Override
        public RetentionRule forOneRun() {
            return this;
        }
    }
}
