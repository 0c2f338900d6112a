package io.github.rollcall.elbpresence.targets;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.github.rollcall.loadbalancer.Member;
import io.github.rollcall.tool.Log;
import java.net.URLEncoder;
import java.util.Map;
import org.jspecify.annotations.NullMarked;

/**
 * Remembers that a deregistration was sent to one target, and whether AWS has accepted it, until a registration has undone it. The
 * files name the member, so a copy in a machine image has no effect. Thread-safe.
 */
@NullMarked
final class DepartureMark {
    private final MarkFile sent;

    /** This is a second file, because version 0.14.0 ignores a first file that contains more than the member. */
    private final MarkFile accepted;

    /** Reads the mark of a target. */
    DepartureMark(Map<String, String> environment, String label) {
        String target = URLEncoder.encode(label, UTF_8);
        sent = new MarkFile(environment, ".deregistered-" + target, Log.of(label));
        accepted = new MarkFile(environment, ".left-" + target, Log.of(label));
    }

    boolean isSetFor(Member own) {
        return sent.line().equals(own.id());
    }

    boolean isAcceptedFor(Member own) {
        return isSetFor(own) && accepted.line().equals(own.id());
    }

    void set(Member own) {
        if (!isSetFor(own)) {
            // After a rollback, version 0.14.0 deletes only the first file.
            accepted.clear();
            sent.set(own.id());
        }
    }

    void setAccepted(Member own) {
        accepted.set(own.id());
    }

    void clear() {
        sent.clear();
        accepted.clear();
    }
}
