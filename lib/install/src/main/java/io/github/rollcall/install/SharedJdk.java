package io.github.rollcall.install;

import io.github.rollcall.tool.ExitCode;
import io.github.rollcall.tool.RollcallException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermission;
import org.jspecify.annotations.NullMarked;

/**
 * Checks that the users of an installed command can also use its JDK. On a host whose JDK is too old, JBang downloads one into
 * root's home folder. The command would then work for root, and fail in every unit and in the crontabs of other users.
 */
@NullMarked
final class SharedJdk {
    private SharedJdk() {}

    /**
     * Refuses a private JDK for a library folder that all users can reach.
     *
     * @throws RollcallException with {@link ExitCode#CONFIG} in that case
     */
    static void require(Path jdk, Path lib) throws IOException {
        if (isShared(lib) && !isShared(jdk)) {
            throw new RollcallException(
                    ExitCode.CONFIG,
                    "cannot install for all users: the JDK at " + jdk + " is in a private or home folder;"
                            + " install JDK 25 or later for the whole system, and set JAVA_HOME to it");
        }
    }

    /** The installer creates missing folders for all users. {@code ProtectHome=} hides {@code /home} from the units. */
    private static boolean isShared(Path folder) throws IOException {
        for (Path one = folder; one != null; one = one.getParent()) {
            if (Files.exists(one) && !Files.getPosixFilePermissions(one).contains(PosixFilePermission.OTHERS_EXECUTE)) {
                return false;
            }
        }
        return !folder.startsWith("/home");
    }
}
