package io.github.rollcall.harness;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.DirectoryNotEmptyException;
import java.nio.file.Path;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.io.TempDirDeletionStrategy.DeletionResult;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class RepeatedDeletionTest {
    @ParameterizedTest
    @CsvSource({"0, true, 1", "2, true, 3", "1000, false, 10"})
    void onlyAFolderThatKeepsFillingFailsItsTest(int lateFiles, boolean isDeleted, int attempts) throws IOException {
        AtomicInteger calls = new AtomicInteger();
        RepeatedDeletion deletion = new RepeatedDeletion((folder, _, _) -> {
            DeletionResult.Builder result = DeletionResult.builder(folder);
            if (calls.incrementAndGet() <= lateFiles) {
                result.addFailure(folder, new DirectoryNotEmptyException(folder.toString()));
            }
            return result.build();
        });

        assertThat(deletion.delete(Path.of("state"), null, null).isSuccessful()).isEqualTo(isDeleted);
        assertThat(calls).hasValue(attempts);
    }
}
