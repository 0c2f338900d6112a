package io.github.rollcall.clustercron;

import static org.assertj.core.api.Assertions.assertThat;

import io.github.rollcall.harness.InProcess;
import io.github.rollcall.harness.ToolRunner.Run;
import java.io.IOException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** A person types the line of a job. {@code StoreContract} has the rules of {@code --now}. */
class ManualRunTest extends StoreScene {
    private Run typed(Store store, String options, String redirection) {
        return job(current(store), group.master(), options, "sh", "-c", "echo typed >>ran")
                .under("bash", "-c", "script -qec \"${*@Q} " + redirection + "\" /dev/null", "bash")
                .env("SHELL", "/bin/sh")
                .run();
    }

    @ParameterizedTest
    @EnumSource
    void aTypedLineDoesNotTakeTheSlotOfAScheduledJob(Store store) throws IOException {
        job(current(store), group.master(), "--job report --slot 2s", "true").run();

        Run refused = typed(store, ONCE + " --skip-exit-code 0", ">/dev/null");
        assertThat(refused.exit()).as("%s", refused).isEqualTo(78);
        assertThat(refused.out()).contains("--now", "</dev/null");
        assertThat(lines("ran")).isEmpty();

        assertThat(typed(store, "--now " + ONCE, "").exit()).isZero();
        assertThat(typed(store, ONCE, "</dev/null").exit()).isZero();
        assertThat(typed(store, ONCE, "").out()).contains("the slot is taken");
        assertThat(lines("ran")).hasSize(2);
    }

    @ParameterizedTest
    @EnumSource
    void aJobThatOnlyPeopleHaveStartedTakesItsSlot(Store store) throws IOException {
        assertThat(typed(store, "--job report", "").exit()).isZero();

        assertThat(typed(store, ONCE, "").exit()).isZero();
        assertThat(lines("ran")).hasSize(2);
    }

    @Test
    void runNamesTheOptionIfThereIsNoUnit() {
        InProcess.Run run =
                InProcess.script("ClusterCron").args("run", "a/job of cron").run();

        assertThat(run.exit()).isEqualTo(78);
        assertThat(run.err()).contains("crontab's line with --now");
    }

    @Test
    void withoutAStoreAManualRunNeedsNoAws() {
        InProcess.Run run = InProcess.script("ClusterCron")
                .args("--now", "asg", "self", "sh", "-c", "exit 7")
                .run();

        assertThat(run.exit()).as("%s", run).isEqualTo(7);
    }
}
