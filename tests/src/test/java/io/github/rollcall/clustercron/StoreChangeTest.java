package io.github.rollcall.clustercron;

import static org.assertj.core.api.Assertions.assertThat;

import io.github.rollcall.harness.ToolRunner;
import java.io.IOException;
import java.nio.file.Files;
import java.util.List;
import java.util.regex.Pattern;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Follows "Changing the store" with the commands of the runbook. */
class StoreChangeTest extends StoreScene {
    @ParameterizedTest
    @CsvSource({"ETCD, S3", "S3, ETCD"})
    void theJobRunsInOneStoreAtATime(Store old, Store next) throws IOException {
        String section = Files.readString(ToolRunner.root().resolve("docs/clustercron-runbook.md"))
                .replaceFirst("(?s).*\n## Changing the store\n(.*?)\n## .*", "$1");
        List<ToolRunner> steps = Pattern.compile("`clustercron ([^`]+)`")
                .matcher(section)
                .results()
                .map(command -> command.group(1)
                        .replace("JOB", "report")
                        .replace("OLD_STORE", url(old))
                        .replace("NEW_STORE", url(next)))
                .map(line -> current(old).args(line.split(" ")))
                .toList();
        assertThat(steps).hasSize(3);
        assertThat(start(old)).isZero();

        assertThat(steps.subList(0, 2))
                .allSatisfy(pause -> assertThat(pause.run().exit()).isZero());
        assertThat(List.of(start(old), start(next))).as("during the rollout").containsOnly(1);

        assertThat(steps.get(2).run().exit()).isZero();
        assertThat(List.of(start(old), start(next))).containsExactly(1, 0);
    }

    private int start(Store store) {
        return job(current(store), group.master(), "--job report", "true").run().exit();
    }
}
