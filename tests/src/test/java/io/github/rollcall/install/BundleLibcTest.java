package io.github.rollcall.install;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.github.rollcall.harness.ToolRunner;
import io.github.rollcall.harness.ToolRunner.Run;
import io.github.rollcall.tests.Packed;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipFile;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Checks that a bundle needs no newer C library than that of Amazon Linux 2023, which is glibc 2.34. */
@Order(3)
class BundleLibcTest {
    private static final int NEWEST_MINOR = 34;

    /** An ELF file lists the symbol versions that it needs as strings that end with a zero byte. */
    private static final Pattern SYMBOL_VERSION = Pattern.compile("\0GLIBC_(?:2\\.(\\d+)[.\\d]*|ABI_DT_RELR)(?=\0)");

    private final Map<String, Integer> needed = new TreeMap<>();

    private void inspect(String name, InputStream file) throws IOException {
        try (file) {
            if (new String(file.readNBytes(4), StandardCharsets.ISO_8859_1).equals("\177ELF")) {
                SYMBOL_VERSION
                        .matcher(new String(file.readAllBytes(), StandardCharsets.ISO_8859_1))
                        .results()
                        // glibc 2.36 introduced the relocation format RELR.
                        .map(version -> version.group(1) == null ? 36 : Integer.parseInt(version.group(1)))
                        .forEach(minor -> needed.merge(name, minor, Math::max));
            }
        }
    }

    @Test
    void theRuntimeAndTheNativeLibrariesOfAllToolsRunOnAmazonLinux(@TempDir Path folder) throws IOException {
        assumeTrue(Packed.ARCHIVED, "releases are bundled with JDK 25 or later, which this machine does not have");
        Run unpack = ToolRunner.command("tar", "-C", folder.toString(), "-xzf")
                .args(Packed.bundle("elb-presence", ".tar.gz").toString())
                .run();
        assertThat(unpack.exit()).as("%s", unpack).isZero();
        try (Stream<Path> files = Files.walk(folder)) {
            for (Path file : files.filter(Files::isRegularFile).toList()) {
                inspect(file.getFileName().toString(), Files.newInputStream(file));
            }
        }
        // The other bundles have the same runtime, but their own jars.
        for (Path jar : Stream.of("ClusterCron", "EtcdAwsCluster", "EtcdPresence", "LbManager")
                .flatMap(script -> ToolRunner.classPath(script).stream())
                .distinct()
                .toList()) {
            try (ZipFile zip = new ZipFile(jar.toFile())) {
                List<? extends ZipEntry> entries = Collections.list(zip.entries());
                for (ZipEntry entry : entries) {
                    if (entry.getName().matches(".*(x86.64|amd64|aarch.?64).*\\.so")) {
                        inspect(entry.getName(), zip.getInputStream(entry));
                    }
                }
            }
        }

        assertThat(needed)
                .containsKeys("libjvm.so", "libjnidispatch.so")
                .allSatisfy((file, minor) -> assertThat(minor).as(file).isLessThanOrEqualTo(NEWEST_MINOR));
    }
}
