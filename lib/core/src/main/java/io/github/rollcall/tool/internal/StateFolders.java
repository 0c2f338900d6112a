package io.github.rollcall.tool.internal;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.NullMarked;

/**
 * The state folders of a systemd unit. systemd lists all of them in one variable, including those that a drop-in adds. A unit in which
 * the tool starts a server names the tool's own folder in a second variable.
 */
@NullMarked
public final class StateFolders {
    private static final String ALL = "STATE_DIRECTORY";
    private static final String OWN = "ROLLCALL_STATE_DIRECTORY";

    private StateFolders() {}

    /**
     * Returns the path of a state file. An existing file is used in whichever folder it is, because a drop-in can change the order of
     * the folders. A new file belongs in the tool's own folder, or else in the first one.
     *
     * @return empty if the unit has no state folder
     */
    public static Optional<Path> file(Map<String, String> environment, String name) {
        List<Path> candidates = folders(environment).stream()
                .sorted(Comparator.comparing(folder -> !folder.equals(environment.get(OWN))))
                .map(folder -> Path.of(folder, name))
                .toList();
        return candidates.stream()
                .filter(Files::exists)
                .findFirst()
                .or(() -> candidates.stream().findFirst());
    }

    /** Removes the tool's own folder from the environment of a command, unless the command would then have no folder. */
    public static void hideOwnFolder(Map<String, String> environment) {
        String own = environment.remove(OWN);
        if (own != null) {
            List<String> others = folders(environment).stream()
                    .filter(folder -> !folder.equals(own))
                    .toList();
            if (!others.isEmpty()) {
                environment.put(ALL, String.join(":", others));
            }
        }
    }

    private static List<String> folders(Map<String, String> environment) {
        return Arrays.stream(environment.getOrDefault(ALL, "").split(":", -1))
                .filter(folder -> !folder.isBlank())
                .toList();
    }
}
