package io.github.rollcall.tests;

import io.github.rollcall.harness.Bundles;
import io.github.rollcall.harness.Servers;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/** Bundles of a tool, made once for all tests, and plain JBang. */
public final class Packed {
    private static final Map<String, Path> BUNDLES = new ConcurrentHashMap<>();

    private Packed() {}

    /** The folder with a tool's bundle. That of elb-presence also has its Debian package. */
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
                // Only this tool's package is installed by a test.
                if (t.equals("elb-presence") && Files.isExecutable(Path.of("/usr/bin/dpkg-deb"))) {
                    Bundles.build(t, folder, "--deb");
                } else if (t.equals("clustercron")) {
                    // The tests unpack this bundle elsewhere, so they also show that a release's bundle can be moved.
                    Bundles.buildAsRelease(t, folder, folder);
                } else {
                    Bundles.build(t, folder);
                }
                return folder;
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        });
    }

    /** A tool's bundle. @param ending such as {@code .tar.gz} */
    public static Path bundle(String tool, String ending) {
        return bundles(tool).resolve(Bundles.fileName(tool, ending));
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
                """.formatted(java, jars);
    }
}
