package io.github.rollcall.lbmanager.keys;

import io.github.rollcall.etcd.EtcdConnection;
import io.github.rollcall.etcd.KeyCursor;
import io.github.rollcall.membership.BalancerType;
import io.github.rollcall.tool.ExitCode;
import io.github.rollcall.tool.RollcallException;
import io.github.rollcall.tool.internal.EditDistance;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;

/**
 * Finds keys that were probably meant for lbmanager, but are below a nearly identical path, such as {@code /lbmanager} for {@code
 * /lbManager}. It makes one request per folder, and skips the folder's content. An instance serves one search.
 */
@NullMarked
public final class SimilarPaths {
    private static final int MOST_REQUESTS = 500;

    /** This sorts after all printable ASCII characters, of which a path consists. */
    private static final char END = 0x7f;

    private final KeyCursor cursor;
    private final String configPath;
    private final List<String> segments;
    private final Set<String> found = new TreeSet<>();
    private int requests;

    private SimilarPaths(EtcdConnection etcd, String configPath) {
        cursor = new KeyCursor(etcd);
        this.configPath = configPath;
        segments = List.of(configPath.substring(1).split("/"));
    }

    /**
     * Returns the similar paths that have keys, except those that another lbmanager uses.
     *
     * @throws RollcallException if etcd cannot be read, does not allow reading other paths, or has too many folders
     */
    public static Set<String> find(EtcdConnection etcd, String configPath) {
        SimilarPaths search = new SimilarPaths(etcd, configPath);
        for (String root : List.of("/", "//", "")) {
            search.descend(root, 0, configPath.length() < 7 ? 1 : 2);
        }
        return search.found;
    }

    /** Describes a result of {@link #find}. */
    public static String describe(String path, String configPath) {
        return "the keys below " + path + " are ignored, because --config-path is " + configPath;
    }

    private void descend(String prefix, int depth, int editsLeft) {
        if (depth == segments.size()) {
            String path = prefix.substring(0, prefix.length() - 1);
            if (!path.equals(configPath)
                    && Stream.of(BalancerType.values()).anyMatch(type -> hasKeys(prefix + type.word() + "/"))
                    && !(path.startsWith("/") && hasKeys("/rollcall/lbmanager" + prefix + "cluster"))) {
                found.add(path);
            }
            return;
        }
        for (String name : folders(prefix)) {
            int edits = EditDistance.between(
                    name.toLowerCase(Locale.ROOT), segments.get(depth).toLowerCase(Locale.ROOT));
            if (!name.isEmpty() && edits <= editsLeft) {
                descend(prefix + name + "/", depth + 1, editsLeft - edits);
            }
        }
    }

    private List<String> folders(String prefix) {
        List<String> names = new ArrayList<>();
        Optional<String> key = first(prefix + " ", prefix + END);
        while (key.isPresent()) {
            String rest = key.get().substring(prefix.length());
            String name = rest.replaceFirst("(?s)[^ -.0-~].*", "");
            boolean isFolder = rest.startsWith(name + "/");
            if (isFolder) {
                names.add(name);
            }
            // '0' follows '/'. Keys with characters that no path has are skipped together.
            boolean isUnprintable = rest.length() > name.length() && rest.charAt(name.length()) >= END;
            String next = isUnprintable ? successor(name) : name + (isFolder ? "0" : " ");
            key = first(prefix + next, prefix + END);
        }
        return names;
    }

    private static String successor(String name) {
        return name.substring(0, name.length() - 1) + (char) (name.charAt(name.length() - 1) + 1);
    }

    private boolean hasKeys(String prefix) {
        return first(prefix, prefix + END).isPresent();
    }

    private Optional<String> first(String from, String end) {
        if (++requests > MOST_REQUESTS) {
            throw new RollcallException(ExitCode.TEMPORARY, "etcd has too many top-level keys and folders to search");
        }
        return cursor.first(from, end);
    }
}
