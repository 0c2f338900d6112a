package io.github.rollcall.harness;

import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.extension.AnnotatedElementContext;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.io.TempDirDeletionStrategy;

/**
 * Deletes a temporary folder again if that has failed. A tool in this process cannot be killed, so it can write a state file
 * while it stops after its test. {@code junit-platform.properties} applies this strategy to every {@code @TempDir}.
 */
final class RepeatedDeletion implements TempDirDeletionStrategy {
    private static final int ATTEMPTS = 10;

    private final TempDirDeletionStrategy once;

    RepeatedDeletion() {
        this(Standard.INSTANCE);
    }

    RepeatedDeletion(TempDirDeletionStrategy once) {
        this.once = once;
    }

    @Override
    public DeletionResult delete(Path folder, AnnotatedElementContext element, ExtensionContext context)
            throws IOException {
        DeletionResult result = once.delete(folder, element, context);
        for (int attempts = 1; attempts < ATTEMPTS && !result.isSuccessful(); attempts++) {
            result = once.delete(folder, element, context);
        }
        return result;
    }
}
