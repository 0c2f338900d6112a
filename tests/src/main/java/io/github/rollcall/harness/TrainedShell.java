package io.github.rollcall.harness;

import io.github.rollcall.harness.ToolRunner.Run;

/** Starts {@code ./jbang shell} once before the tests do. Its first start creates a class archive, which can take longer than a test waits. */
final class TrainedShell {
    private static boolean isTrained;

    private TrainedShell() {}

    static synchronized void require() {
        if (isTrained) {
            return;
        }
        Run first = ToolRunner.command(ToolRunner.root().resolve("jbang").toString(), "shell", "/dev/null")
                .start();
        if (first.exit(ToolRunner.LONG_PATIENCE) != 0) {
            throw new IllegalStateException(first.toString());
        }
        isTrained = true;
    }
}
