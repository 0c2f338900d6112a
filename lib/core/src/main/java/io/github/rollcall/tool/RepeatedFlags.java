package io.github.rollcall.tool;

import java.util.HashSet;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Model.ArgGroupSpec;
import picocli.CommandLine.Model.OptionSpec;

/**
 * Removes repeated boolean flags from one command line, because a unit, its settings file and a runbook can each add the same flag.
 * picocli's own setting would also accept a second value of any other option, and does not apply to exclusive groups.
 *
 * <p>Contradicting flags, such as {@code --wait --wait=false}, are kept, so that picocli rejects them. So is a flag that counts, such
 * as {@code -v}.
 */
@NullMarked
final class RepeatedFlags {
    /** One use of a flag. The value is empty or begins with {@code =}. */
    private record Use(String longestName, boolean isNegated, String value) {}

    private final Map<String, OptionSpec> options;
    private final Set<Use> seen = new HashSet<>();

    /** Creates a filter for the options with these names, which include negated names. */
    RepeatedFlags(Map<String, OptionSpec> options) {
        this.options = options;
    }

    /**
     * Returns the next option without the flags that have occurred before, or empty if nothing remains.
     *
     * @param clusterEnd the index at which a cluster of short options such as {@code -vq} ends, or -1 if the word is not a cluster
     */
    Optional<String> remove(String word, int clusterEnd) {
        if (clusterEnd < 0 || options.containsKey(Arguments.name(word))) {
            return isRepeated(word) ? Optional.empty() : Optional.of(word);
        }
        StringBuilder kept = new StringBuilder();
        for (int i = 1; i < clusterEnd; i++) {
            if (!isRepeated("-" + word.charAt(i))) {
                kept.append(word.charAt(i));
            }
        }
        return kept.isEmpty() ? Optional.empty() : Optional.of("-" + kept + word.substring(clusterEnd));
    }

    private boolean isRepeated(String word) {
        String name = Arguments.name(word);
        OptionSpec option = options.get(name);
        if (option == null || option.arity().max() > 0 || option.isMultiValue() || repeats(option.group())) {
            return false;
        }
        String value = word.substring(name.length()).toLowerCase(Locale.ROOT);
        // A flag without a value sets the opposite of its default.
        boolean isImplied = value.equals("=true") && !"true".equals(option.defaultValueString());
        boolean isNegated = !Set.of(option.names()).contains(name);
        return !seen.add(new Use(option.longestName(), isNegated, isImplied ? "" : value));
    }

    /** Each occurrence of a repeating group has its own flags. */
    private static boolean repeats(@Nullable ArgGroupSpec group) {
        return group != null && (group.multiplicity().max() > 1 || repeats(group.parentGroup()));
    }
}
