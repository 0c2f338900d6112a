package io.github.rollcall.tiers;

import static org.assertj.core.api.Assertions.assertThat;

import io.github.rollcall.harness.ToolRunner;
import org.junit.jupiter.api.Test;

/** CI does not run PIT, so this test notices if a rename outdates {@code tests/mutations.txt}. */
class MutationListTest {
    @Test
    void everyEntryMatchesAClass() {
        // The script resolves the whole list, and exits with 78 for a stale entry, before it looks at its arguments.
        ToolRunner.Run run = ToolRunner.command(
                        ToolRunner.root().resolve("tests/mutations").toString(), "NoSuchRule")
                .run();

        assertThat(run.exit()).as("%s", run).isEqualTo(64);
        assertThat(run.err()).contains("NoSuchRule");
    }
}
