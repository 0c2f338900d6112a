package io.github.rollcall.install.internal;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.Collections;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipFile;
import org.jspecify.annotations.NullMarked;

/** Finds the version of glibc that native files need. It depends on the JDK and the jars, and not on the machine that packs them. */
@NullMarked
public final class RequiredLibc {
    /** This is the first version with arm64. */
    private static final int OLDEST_MINOR = 17;

    /** This version introduced the relocation format RELR. */
    private static final int RELR_MINOR = 36;

    /** An ELF file lists the symbol versions that it needs as strings that end with a zero byte. */
    private static final Pattern SYMBOL_VERSION =
            Pattern.compile("\0GLIBC_(?:2\\.(\\d{1,4})(?:\\.\\d+)?|ABI_DT_RELR)(?=\0)");

    /** A jar can have libraries for many architectures, of which bundles support two. */
    private static final Pattern LIBRARY_IN_JAR = Pattern.compile(".*(x86.64|amd64|aarch.?64).*\\.so");

    private RequiredLibc() {}

    /** Returns the oldest version with which all files below a folder work, such as {@code 2.17}. */
    public static String version(Path folder) throws IOException {
        return "2." + minorVersions(folder).values().stream().reduce(OLDEST_MINOR, Math::max);
    }

    /** Returns the minor version that each native file needs, by the file's name. The path is that of a folder or a jar. */
    public static Map<String, Integer> minorVersions(Path path) throws IOException {
        Map<String, Integer> needed = new TreeMap<>();
        try (Stream<Path> files = Files.walk(path)) {
            for (Path file : files.filter(one -> Files.isRegularFile(one, LinkOption.NOFOLLOW_LINKS))
                    .toList()) {
                if (file.toString().endsWith(".jar")) {
                    inspectJar(file, needed);
                } else {
                    inspect(String.valueOf(file.getFileName()), new ElfFile(() -> Files.newInputStream(file)), needed);
                }
            }
        }
        return needed;
    }

    private static void inspectJar(Path jar, Map<String, Integer> needed) throws IOException {
        try (ZipFile zip = new ZipFile(jar.toFile())) {
            for (ZipEntry entry : Collections.list(zip.entries())) {
                if (entry.getName().endsWith(".so")
                        && LIBRARY_IN_JAR.matcher(entry.getName()).matches()) {
                    inspect(entry.getName(), new ElfFile(() -> zip.getInputStream(entry)), needed);
                }
            }
        }
    }

    private static void inspect(String name, ElfFile file, Map<String, Integer> needed) throws IOException {
        SYMBOL_VERSION
                .matcher(file.dynamicStrings())
                .results()
                .map(version -> version.group(1) == null ? RELR_MINOR : Integer.parseInt(version.group(1)))
                .forEach(minor -> needed.merge(name, minor, Math::max));
    }
}
