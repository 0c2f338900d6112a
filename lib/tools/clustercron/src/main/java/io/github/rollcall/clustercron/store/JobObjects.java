package io.github.rollcall.clustercron.store;

import io.github.rollcall.aws.internal.s3.S3Bucket;
import io.github.rollcall.clustercron.history.RunIdentity;
import io.github.rollcall.tool.ExitCode;
import io.github.rollcall.tool.RollcallException;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.NullMarked;

/**
 * Recognizes and deletes the objects that clustercron wrote for one job. Other programs can use the same prefix, and {@code jobs/}
 * and {@code output/} are common names, so a key alone proves nothing.
 */
@NullMarked
final class JobObjects {
    /** This user metadata identifies the output of a run even if no status lists that run. */
    private static final String MARKER = "rollcall-output";

    private final StoreObjects objects;
    private final String job;
    private final String outputs;

    JobObjects(StoreObjects objects, String job) {
        this.objects = objects;
        this.job = job;
        this.outputs = objects.location().outputs(job);
    }

    void writeOutput(String run, String text) {
        objects.write(outputs + run, text, Map.of(MARKER, "1"));
    }

    /** Deletes the output of a run that the status has listed. */
    void deleteOutput(String run) {
        objects.delete(outputs + run);
    }

    /**
     * Deletes the output of every run.
     *
     * @param status the text of the job's status, which may be malformed. It identifies the output of version 0.4.0, which has no marker.
     */
    void deleteOutputs(String status) {
        for (S3Bucket.Entry entry : objects.list(outputs)) {
            String run = entry.key().substring(outputs.length());
            if (RunIdentity.isId(run) && (status.contains('"' + run + '"') || isMarked(entry.key()))) {
                deleteOutput(run);
            }
        }
    }

    private boolean isMarked(String key) {
        return objects.head(key)
                .filter(head -> head.metadata().containsKey(MARKER))
                .isPresent();
    }

    /**
     * Deletes the output, the pause and the status. The status is last, so that the command can be repeated if it is interrupted.
     *
     * @throws RollcallException with {@link ExitCode#DATA}, before any deletion, if the pause or the status is not recognized
     */
    void deleteAll() {
        String statusKey = objects.location().status(job);
        String pauseKey = objects.location().paused(job);
        Optional<String> status = readOwn(statusKey, "\"firstRun\"");
        Optional<String> pause = readOwn(pauseKey, "\"since\"");
        deleteOutputs(status.orElse(""));
        pause.ifPresent(text -> objects.delete(pauseKey));
        status.ifPresent(text -> objects.delete(statusKey));
    }

    /** A damaged object is recognized by one of its fields. An object without content holds nobody's data. */
    private Optional<String> readOwn(String key, String field) {
        Optional<String> stored = objects.read(key).map(S3Bucket.Text::text);
        if (stored.filter(text -> !text.contains(field) && !text.matches("[\\s{}]*"))
                .isPresent()) {
            throw new RollcallException(
                    ExitCode.DATA,
                    "nothing was deleted: clustercron does not recognize "
                            + objects.location().url(key)
                            + " as its own; check which program wrote it");
        }
        return stored;
    }
}
