package io.github.rollcall.elbpresence;

import io.github.rollcall.lifecycle.internal.Timeline;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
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
        private final Timeline timeline;
        private final CompletableFuture<Void> end = new CompletableFuture<>();

        private Phase(Goal goal, Timeline timeline) {
            this.goal = goal;
            this.timeline = timeline;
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
            timeline.await(time, end);
        }

        @Override
        public long nanoTime() {
            return timeline.nanoTime();
        }

        /** Waits until the work is done, the limit is reached or this phase is over. */
        void await(CompletableFuture<?> work, Duration limit) {
            timeline.await(limit, work, end);
        }

        void awaitEnd() {
            timeline.await(Timeline.FOREVER, end);
        }
    }

    private Phase current;

    DesiredPresence(Timeline timeline) {
        current = new Phase(Goal.PRESENT, timeline);
    }

    synchronized Phase current() {
        return current;
    }

    synchronized void set(Goal goal) {
        if (goal != current.goal && current.goal != Goal.STOPPED) {
            Phase previous = current;
            current = new Phase(goal, previous.timeline);
            previous.end.complete(null);
        }
    }
}
