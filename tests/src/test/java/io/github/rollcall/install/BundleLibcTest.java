package io.github.rollcall.install;

import static org.assertj.core.api.Assertions.assertThat;

import io.github.rollcall.harness.ToolRunner;
import io.github.rollcall.harness.ToolRunner.Run;
import io.github.rollcall.install.internal.RequiredLibc;
import io.github.rollcall.tests.Packed;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Checks that a bundle needs no newer C library than that of Amazon Linux 2023, which is glibc 2.34. */
@Order(3)
class BundleLibcTest {
    private static final int NEWEST_MINOR = 34;

    @Test
    void theRuntimeAndTheNativeLibrariesOfAllToolsRunOnAmazonLinux(@TempDir Path folder) throws IOException {
        Run unpack = ToolRunner.command("tar", "-C", folder.toString(), "-xzf")
                .args(Packed.bundle("elb-presence", ".tar.gz").toString())
                .run();
        assertThat(unpack.exit()).as("%s", unpack).isZero();
        Map<String, Integer> needed = new TreeMap<>(RequiredLibc.minorVersions(folder));
        // The other bundles have the same runtime, but their own jars.
        for (Path jar : Stream.of("ClusterCron", "EtcdAwsCluster", "EtcdPresence", "LbManager", "RollcallCommand")
                .flatMap(script -> ToolRunner.classPath(script).stream())
                .distinct()
                .toList()) {
            needed.putAll(RequiredLibc.minorVersions(jar));
        }

        assertThat(needed)
                .containsKey("libjvm.so")
                .allSatisfy((file, minor) -> assertThat(minor).as(file).isLessThanOrEqualTo(NEWEST_MINOR));
    }
}
