package io.github.rollcall.clustercron.history;

import java.util.HexFormat;
import java.util.concurrent.ThreadLocalRandom;
import org.jspecify.annotations.NullMarked;

/**
 * Identifies one run of a job on one node.
 *
 * @param run unique across the fleet
 * @param instance the node's instance ID
 * @param pid the process ID of clustercron on that node
 */
@NullMarked
public record RunIdentity(String job, String run, String instance, long pid) {
    public static RunIdentity create(String job, String instance) {
        // A random UUID would initialize SecureRandom, which is slow, and this ID is not a secret.
        String run = HexFormat.of().toHexDigits(ThreadLocalRandom.current().nextLong() ^ instance.hashCode());
        return new RunIdentity(job, run, instance, ProcessHandle.current().pid());
    }

    /** Returns true if a text has the form of the ID of a run. */
    public static boolean isId(String text) {
        return text.matches("[0-9a-f]{16}");
    }

    public String toJson() {
        return StoredJson.write(this);
    }
}
