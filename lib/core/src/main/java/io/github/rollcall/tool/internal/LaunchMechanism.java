package io.github.rollcall.tool.internal;

import java.io.FileInputStream;
import java.io.IOException;
import java.io.InputStream;
import org.jspecify.annotations.NullMarked;

/**
 * Chooses how the JDK starts processes. By default it runs the program {@code jspawnhelper} from its own folder, which fails after
 * an update has replaced or removed that folder. The mechanism {@code FORK} needs no file.
 */
@NullMarked
public final class LaunchMechanism {
    private static final String PROPERTY = "jdk.lang.Process.launchMechanism";
    private static final String OVERCOMMIT_MODE = "/proc/sys/vm/overcommit_memory";

    private LaunchMechanism() {}

    /**
     * Selects {@code FORK} if it is safe and the user has selected nothing. The JDK reads the choice only once, at the first
     * call of {@link System#getenv}.
     */
    public static void choose() {
        if (System.getProperty(PROPERTY) == null && canFork(OVERCOMMIT_MODE)) {
            System.setProperty(PROPERTY, "FORK");
        }
    }

    /** With strict accounting, Linux refuses a fork unless it can reserve the JVM's memory a second time. */
    static boolean canFork(String overcommitFile) {
        try (InputStream mode = new FileInputStream(overcommitFile)) {
            return mode.read() != '2';
        } catch (IOException e) {
            // A unit can hide the file. Strict accounting is not the kernel's default.
            return true;
        }
    }
}
