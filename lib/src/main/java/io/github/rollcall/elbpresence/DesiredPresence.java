package io.github.rollcall.elbpresence;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.NullMarked;

/** What the daemon should be working towards. A change of the goal ends the current phase. Thread-safe. */
@NullMarked
final class DesiredPresence {
    /** Where the instance should be. */
    enum Goal {
        /** It should be registered with every target. */
        PRESENT,
        /** It should be deregistered because of a notice, and may return. */
        ABSENT,
        /** It should be deregistered because the daemon is stopping. No goal follows this one. */
        STOPPED
    }

    /** A goal and the period in which it holds. */
    static final class Phase implements Period {
        private final Goal goal;
        private final CompletableFuture<Void> end = new CompletableFuture<>();

        private Phase(Goal goal) {
            this.goal = goal;
        }

        Goal goal() {
            return goal;
        }

        @Override
        public boolean isOver() {
            return end.isDone();
        }

        @Override
        public void sleep(Duration time) {
            await(new CompletableFuture<>(), time);
        }

        @Override
        public long nanoTime() {
            return System.nanoTime();
        }

        /** Waits until the work is done, the limit is reached or this phase is over. */
        void await(CompletableFuture<?> work, Duration limit) {
            CompletableFuture.anyOf(work, end)
                    .completeOnTimeout(this, limit.toMillis(), TimeUnit.MILLISECONDS)
                    .join();
        }

        void awaitEnd() {
            end.join();
        }
    }

    private Phase current = new Phase(Goal.PRESENT);

    synchronized Phase current() {
        return current;
    }

    synchronized void set(Goal goal) {
        if (goal != current.goal && current.goal != Goal.STOPPED) {
            Phase previous = current;
            current = new Phase(goal);
            previous.end.complete(null);
        }
    }
}
