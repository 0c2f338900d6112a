package io.github.rollcall.lbmanager.keys;

import io.github.rollcall.tool.Log;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.NullMarked;

/**
 * The keys that are ignored because they are malformed, each with the reason. It is not thread-safe.
 *
 * <p>A key may have 1,024 characters after the path. The status page names the first 1,000 malformed keys.
 */
@NullMarked
public final class MalformedKeys {
    /** A key is shortened to this length in the log and on the status page. */
    private static final int LONGEST_SHOWN = 300;
    /** One batch of changes logs at most this many keys, so that a flood of them does not delay valid keys. */
    private static final int MOST_LOGGED = 1_000;

    /** A malformed key, shortened for display. */
    public record Entry(String key, String reason) {}

    private final Log log = Log.of("lbmanager");
    private final Map<String, String> reasons = new TreeMap<>();
    private final List<String> notLogged = new ArrayList<>();

    public void add(String key, String reason) {
        if (reasons.put(key, reason) == null) {
            notLogged.add(key);
        }
    }

    public void remove(String key) {
        reasons.remove(key);
    }

    /** Logs the keys that were added since the last call. */
    void logNewKeys() {
        notLogged.stream()
                .limit(MOST_LOGGED)
                .forEach(key -> log.error("malformed key, ignored: " + reasons.get(key), "key", shortened(key)));
        if (notLogged.size() > MOST_LOGGED) {
            log.error("more malformed keys are ignored", "keys", notLogged.size() - MOST_LOGGED);
        }
        notLogged.clear();
    }

    public int count() {
        return reasons.size();
    }

    List<Entry> first(int limit) {
        return reasons.entrySet().stream()
                .limit(limit)
                .map(entry -> new Entry(shortened(entry.getKey()), entry.getValue()))
                .toList();
    }

    private static String shortened(String key) {
        return key.length() <= LONGEST_SHOWN ? key : key.substring(0, LONGEST_SHOWN) + "...";
    }
}
