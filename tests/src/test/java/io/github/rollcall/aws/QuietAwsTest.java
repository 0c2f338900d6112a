package io.github.rollcall.aws;

import static org.assertj.core.api.Assertions.assertThat;

import io.github.rollcall.harness.Tier;
import io.github.rollcall.harness.ToolRunner;
import io.github.rollcall.harness.ToolRunner.Run;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Every call to S3 and the other AWS APIs ends with a temporary failure if its peer goes quiet, and a later call succeeds. The
 * {@link QuietAwsScenes} run in their own JVM, because they replace its default trust.
 */
@Tag(Tier.SLOW)
class QuietAwsTest {
    @TempDir
    Path folder;

    @Test
    @Tag("each-jdk")
    void everyCallToAQuietPeerEnds() {
        assertPassed("short", 116);
    }

    @Test
    @Tag(Tier.LONG)
    void aStalledUploadIsAbortedAndASlowOneIsKept() {
        assertPassed("long", 8);
    }

    private void assertPassed(String form, int scenes) {
        try (Run run = ToolRunner.command(
                        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                        "-XX:+UseSerialGC",
                        "-Xmx256m")
                .args("-cp", System.getProperty("surefire.test.class.path", System.getProperty("java.class.path")))
                .args(QuietAwsScenes.class.getName(), form, folder.toString())
                .start()) {
            assertThat(run.exit(ToolRunner.LONG_PATIENCE)).as(run.err()).isZero();
            assertThat(run.out().lines()).hasSize(scenes).allMatch(line -> line.endsWith(": passed"));
        }
    }
}
