package io.github.rollcall.tests;

import io.github.rollcall.harness.Servers;
import io.github.rollcall.harness.ToolRunner;
import io.github.rollcall.harness.ToolRunner.Run;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/** Bundles of a tool, made once for all tests, and plain JBang. */
public final class Packed {
    /** Before, an archive of classes would not fit where a bundle is unpacked. */
    public static final boolean ARCHIVED = ToolRunner.release(ToolRunner.NEWEST_JDK) >= 25;

    private static final Map<String, Path> BUNDLES = new ConcurrentHashMap<>();

    private Packed() {}

    /** The folder with a tool's bundles, its Debian package among them. */
    public static Path bundles(String tool) {
        // With -Drollcall.bundles=DIR, the bundles in DIR/TOOL are used instead, which saves a minute per tool.
        String kept = System.getProperty("rollcall.bundles");
        if (kept != null && Files.isDirectory(Path.of(kept, tool))) {
            return Path.of(kept, tool);
        }
        return BUNDLES.computeIfAbsent(tool, t -> {
            try {
                Path folder = Files.createTempDirectory("rollcall-bundles");
                Runtime.getRuntime().addShutdownHook(new Thread(() -> Servers.delete(folder)));
                // Bundles are for all users, whatever the umask of who makes them is.
                ToolRunner install = ToolRunner.withoutJbang("Install", ToolRunner.NEWEST_JDK)
                        .under("sh", "-c", "umask 077; exec \"$@\"", "sh")
                        .args("--from", ToolRunner.built().toString(), "--bundle", folder.toString(), t);
                boolean debian = Files.isExecutable(Path.of("/usr/bin/dpkg-deb"));
                Run run = (debian ? install.args("--deb") : install).start();
                // A runtime is linked, and a hundred megabytes are compressed twice.
                if (run.exit(ToolRunner.LONG_PATIENCE) != 0) {
                    throw new IllegalStateException(run.toString());
                }
                return folder;
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        });
    }

    /** A tool's bundle. @param ending such as {@code .tar.gz} */
    public static Path bundle(String tool, String ending) {
        return bundles(tool).resolve(fileName(tool, ending));
    }

    /** Of a tool's bundle for this machine. @param ending such as {@code .tar.gz} */
    static String fileName(String tool, String ending) {
        String arch = System.getProperty("os.arch").equals("aarch64") ? "arm64" : "amd64";
        String name = ending.equals(".deb")
                ? tool + "_" + ToolRunner.version() + "_" + arch
                : tool + "-" + ToolRunner.version() + "-linux-" + arch;
        return name + ending;
    }

    /** JBang's own launcher does no more: it runs what JBang prints when that ends with 255. @param jars JBang's */
    public static String jbang(String java, String jars) {
        return """
                #!/bin/sh
                out=$("%s" $JBANG_JAVA_OPTIONS -XX:TieredStopAtLevel=1 "-Duser.home=$HOME" -cp "%s/*" dev.jbang.Main "$@")
                code=$?
                [ $code = 255 ] && eval "exec $out"
                [ -z "$out" ] || printf '%%s\\n' "$out"
                exit $code
                """
                .formatted(java, jars);
    }
}
