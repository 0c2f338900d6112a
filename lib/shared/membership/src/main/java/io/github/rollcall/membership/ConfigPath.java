package io.github.rollcall.membership;

import io.github.rollcall.tool.ExitCode;
import io.github.rollcall.tool.RollcallException;
import org.jspecify.annotations.NullMarked;

/** The path in etcd below which lbmanager's keys are stored. It is immutable. */
@NullMarked
public final class ConfigPath {
    /** The default value of {@code --config-path}. */
    public static final String DEFAULT = "/lbManager";

    private final String path;

    private ConfigPath(String path) {
        this.path = path;
    }

    /**
     * Parses the value of {@code --config-path}. Final slashes are ignored.
     *
     * @throws RollcallException with the exit code for usage errors, unless the value is an absolute path of printable ASCII
     *     characters
     */
    public static ConfigPath of(String option) {
        int end = option.length();
        while (end > 0 && option.charAt(end - 1) == '/') {
            end--;
        }
        String path = option.substring(0, end);
        if (path.length() > MemberKey.MAX_LENGTH) {
            throw new RollcallException(
                    ExitCode.USAGE, "--config-path is longer than " + MemberKey.MAX_LENGTH + " characters");
        }
        if (!path.startsWith("/") || path.contains("//") || !path.chars().allMatch(c -> c > ' ' && c <= '~')) {
            throw new RollcallException(
                    ExitCode.USAGE, "--config-path is '" + option + "': expected one such as " + DEFAULT);
        }
        return new ConfigPath(path);
    }

    /** Returns the etcd key for a key that is relative to this path. */
    public String key(String relative) {
        return path + "/" + relative;
    }

    /** Removes this path from the start of a key that a user gave. A key without the path is returned unchanged. */
    public String relative(String key) {
        return key.startsWith(path + "/") ? key.substring(path.length() + 1) : key;
    }

    /** Returns the path without a final slash. */
    @Override
    public String toString() {
        return path;
    }
}
