package io.github.rollcall.harness;

import io.github.rollcall.harness.ToolRunner.Run;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.jspecify.annotations.NullMarked;

/** Builds and unpacks the bundles of this checkout's version, for this machine's architecture. */
@NullMarked
public final class Bundles {
    private Bundles() {}

    /** Returns the name of a tool's bundle. The ending is {@code .tar.gz}, {@code .tar.gz.sha256} or {@code .deb}. */
    public static String fileName(String tool, String ending) {
        String architecture = System.getProperty("os.arch").equals("aarch64") ? "arm64" : "amd64";
        String pattern = ending.equals(".deb") ? "%s_%s_%s" : "%s-%s-linux-%s";
        return pattern.formatted(tool, ToolRunner.version(), architecture) + ending;
    }

    /** Builds a tool's bundle in a folder with the newest JDK, which takes about a minute. The options are those of install. */
    public static void build(String tool, Path folder, String... options) {
        requireSuccess(install(tool, folder).args(options));
    }

    /**
     * Builds a tool's bundle as the release workflow does.
     *
     * @param parent stands for {@code /opt}: the bundle starts fastest if it is unpacked there
     */
    public static void buildAsRelease(String tool, Path folder, Path parent) {
        createFolder(parent);
        requireSuccess(install(tool, folder).env("ROLLCALL_BUNDLE_PARENT", parent.toString()));
    }

    private static ToolRunner install(String tool, Path folder) {
        // Bundles are for all users, whatever the umask of their builder is.
        return ToolRunner.withoutJbang("Install", ToolRunner.NEWEST_JDK)
                .under("sh", "-c", "umask 077; exec \"$@\"", "sh")
                .args("--from", ToolRunner.built().toString(), "--bundle", folder.toString(), tool);
    }

    /** Unpacks a tool's bundle from one folder into another, and returns the bundle's top folder. */
    public static Path unpack(String tool, Path from, Path to) {
        createFolder(to);
        String bundle = from.resolve(fileName(tool, ".tar.gz")).toAbsolutePath().toString();
        requireSuccess(ToolRunner.command("tar", "-xzf", bundle, "-C", to.toString()));
        return root(tool, to);
    }

    /** Returns the top folder of a bundle that is unpacked in this folder. */
    public static Path root(String tool, Path folder) {
        return folder.resolve(tool + "-" + ToolRunner.version());
    }

    /** Returns the command of an unpacked bundle. */
    public static ToolRunner command(String tool, Path root) {
        return ToolRunner.command(root.resolve("bin").resolve(tool).toString()).env("JAVA_HOME", null);
    }

    private static void createFolder(Path folder) {
        try {
            Files.createDirectories(folder);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static void requireSuccess(ToolRunner command) {
        Run run = command.start();
        if (run.exit(ToolRunner.LONG_PATIENCE) != 0) {
            throw new IllegalStateException(run.toString());
        }
    }
}
