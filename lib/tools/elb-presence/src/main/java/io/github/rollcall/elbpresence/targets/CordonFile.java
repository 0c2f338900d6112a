package io.github.rollcall.elbpresence.targets;

import io.github.rollcall.loadbalancer.internal.cordon.Cordon;
import io.github.rollcall.loadbalancer.internal.cordon.CordonTags;
import io.github.rollcall.tool.Log;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.NullMarked;

/**
 * Remembers the cordons that were last seen in force, also for the next process. Each line of the file has the key of a tag, a tab and
 * the value. The tags name the instance, so a copy in a machine image has no effect. Thread-safe.
 */
@NullMarked
final class CordonFile {
    private final MarkFile file;
    private final Supplier<String> instance;

    CordonFile(Map<String, String> environment, Supplier<String> instance) {
        this.file = new MarkFile(environment, ".cordons", Log.of("elb-presence"));
        this.instance = instance;
    }

    List<Cordon> cordons() {
        String text = file.line();
        if (text.isEmpty()) {
            return List.of();
        }
        Map<String, String> tags = text.lines()
                .map(line -> line.split("\t", 2))
                .filter(parts -> parts.length == 2)
                .collect(Collectors.toMap(parts -> parts[0], parts -> parts[1], (first, _) -> first));
        return inForce(CordonTags.parse(instance.get(), tags));
    }

    /** Returns the content of the file, which is empty if there are no cordons. */
    String text() {
        return file.line();
    }

    /** Omits the time of the last renewal, so that the file is written only when a cordon changes. */
    String format(List<Cordon> cordons) {
        return inForce(cordons).stream()
                .map(cordon -> CordonTags.format(instance.get(), cordon.with(cordon.state(), Optional.empty())))
                .flatMap(tags -> tags.entrySet().stream())
                .map(tag -> tag.getKey() + "\t" + tag.getValue())
                .collect(Collectors.joining("\n"));
    }

    void set(String text) {
        if (!text.isEmpty()) {
            file.set(text);
        } else if (!file.line().isEmpty()) {
            file.clear();
        }
    }

    private static List<Cordon> inForce(List<Cordon> cordons) {
        return cordons.stream()
                .filter(cordon -> cordon.state() != Cordon.State.RETURNING)
                .toList();
    }
}
