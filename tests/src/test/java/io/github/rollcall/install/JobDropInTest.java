package io.github.rollcall.install;

import static org.assertj.core.api.Assertions.assertThat;

import io.github.rollcall.harness.ToolRunner;
import java.io.IOException;
import java.nio.file.Files;
import java.util.regex.Pattern;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** systemd applies drop-ins in the order of their names. {@code NightlyJobGuideTest} checks the result with the real systemd. */
class JobDropInTest {
    @ParameterizedTest
    @ValueSource(
            strings = {
                "docs/clustercron.md",
                "docs/guides/nightly-job.md",
                "examples/cloud-init/clustercron-timer.yaml",
                "examples/systemd/clustercron@.service"
            })
    void theDropInsOfAJobSortBeforeTheFileOfSystemctlEdit(String file) throws IOException {
        String text = Files.readString(ToolRunner.root().resolve(file));

        assertThat(Pattern.compile("clustercron@\\w+\\.\\w+\\.d/([\\w-]+\\.conf)")
                        .matcher(text)
                        .results()
                        .map(found -> found.group(1)))
                .isNotEmpty()
                .allSatisfy(name -> assertThat(name).isLessThan("override.conf"));
    }
}
