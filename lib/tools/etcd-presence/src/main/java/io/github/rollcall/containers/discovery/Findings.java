package io.github.rollcall.containers.discovery;

import java.util.List;
import java.util.SortedSet;
import java.util.TreeSet;
import org.jspecify.annotations.NullMarked;

/** Collects what is wrong with one container. Each finding is one sentence, and a repeated sentence counts once. */
@NullMarked
final class Findings {
    /** A container can have any number of labels, and each finding becomes a log line. */
    private static final int MOST = 64;

    private final SortedSet<String> problems = new TreeSet<>();
    private final SortedSet<String> warnings = new TreeSet<>();

    /** Records that something which the container asks for is not done. */
    void problem(String sentence) {
        if (problems.size() < MOST) {
            problems.add(sentence);
        }
    }

    /** Records something that is probably a mistake, but is correct in some set-ups. */
    void warning(String sentence) {
        if (warnings.size() < MOST) {
            warnings.add(sentence);
        }
    }

    List<String> problems() {
        return List.copyOf(problems);
    }

    List<String> warnings() {
        return List.copyOf(warnings);
    }
}
