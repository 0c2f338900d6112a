package io.github.rollcall.clustercron.store;

import io.github.rollcall.check.internal.Finding;
import io.github.rollcall.tool.Printable;
import org.jspecify.annotations.NullMarked;

/** Reports whether a job is paused, for {@code --check}. */
@NullMarked
final class PauseCheck {
    private PauseCheck() {}

    /** Returns the finding for a pause that could be read. */
    static Finding of(String job, boolean isPaused) {
        return isPaused
                ? Finding.warning(
                        Printable.quote(job) + " is paused, so no node runs it",
                        "if the pause is no longer needed, follow docs/clustercron-runbook.md#pausing-a-job")
                : Finding.ok(Printable.quote(job) + " is not paused");
    }
}
