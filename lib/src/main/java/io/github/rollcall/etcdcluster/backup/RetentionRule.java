package io.github.rollcall.etcdcluster.backup;

import org.jspecify.annotations.NullMarked;

/** Determines a run's retention policy from its options and from the policy that the store has recorded. Immutable. */
@NullMarked
sealed interface RetentionRule {
    /**
     * Returns the policy that a new backup records.
     *
     * @param recorded the policy in the store, or an empty string
     * @return the policy, or an empty string if the run leaves it open
     */
    String policy(String recorded);

    /** A {@code --keep-} option is given. It replaces the recorded policy. */
    record Given(Retention retention) implements RetentionRule {
        @Override
        public String policy(String recorded) {
            return retention.text();
        }
    }

    /** A daemon without {@code --keep-} options records the default policy if the store has none. */
    record RecordedOrDefault() implements RetentionRule {
        @Override
        public String policy(String recorded) {
            return recorded.isEmpty() ? Retention.DEFAULT.text() : recorded;
        }
    }

    /** A single run without {@code --keep-} options records nothing, because a daemon of version 0.3.0 may have another policy. */
    record RecordedOnly() implements RetentionRule {
        @Override
        public String policy(String recorded) {
            return recorded;
        }
    }
}
