package io.github.rollcall.install;

import static org.assertj.core.api.Assertions.assertThat;

import io.github.rollcall.harness.ToolRunner;
import java.io.IOException;
import java.nio.file.Files;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

/** systemd applies drop-ins in the order of their names.  */
class JobDropInTest {
    @Test
    void theDropInsOfAJobSortBeforeTheFileOfSystemctlEdit() throws IOException {
        String text = Files.readString(ToolRunner.root().resolve("docs/guides/nightly-job.md"));

        assertThat(Pattern.compile("clustercron@\\w+\\.\\w+\\.d/([\\w-]+\\.conf)")
                        .matcher(text)
                        .results()
                        .map(found -> found.group(1)))
                .isNotEmpty()
                .allSatisfy(name -> assertThat(name).isLessThan("override.conf"));
    }
}
