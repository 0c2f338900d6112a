package io.github.rollcall.install;

import io.github.rollcall.install.internal.MavenArtifact;
import io.github.rollcall.install.internal.Sbom;
import io.github.rollcall.tool.Tool;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.zip.ZipEntry;
import java.util.zip.ZipFile;
import org.jspecify.annotations.NullMarked;

/** Writes a bundle's licence, third-party notices and bill of materials. */
@NullMarked
final class LegalFiles {
    /** The files in a bundle's folder {@code share/doc/TOOL}. */
    static final List<String> NAMES = List.of("LICENSE", "THIRD-PARTY-NOTICES", "sbom.cdx.json");

    private static final Pattern LEGAL_TEXT = Pattern.compile(
            "(?i)(?!.*\\.class$)(META-INF/(licenses?/.+|[^/]*(licen[cs]e|notice)[^/]*)|(licen[cs]e|notice)[^/]*)");
    /** Protocol Buffers has no licence file in its jar. The comment at the start of this file is the whole licence. */
    private static final String PROTOBUF_LICENCE = "google/protobuf/any.proto";

    private static final String RULE = "=".repeat(78);

    private LegalFiles() {}

    /**
     * Writes the files into a bundle that already has its jars and its runtime.
     *
     * @param jars the originals of the bundle's jars
     */
    static void write(Path root, String tool, List<Path> jars) throws IOException {
        List<MavenArtifact> libraries = new ArrayList<>();
        for (Path jar : jars) {
            MavenArtifact.of(jar).ifPresent(libraries::add);
        }
        libraries.sort(Comparator.comparing(MavenArtifact::coordinates));
        Path copies = root.resolve("lib/jars");
        Path doc = root.resolve("share/doc").resolve(tool);
        Folders.write(doc.resolve("LICENSE"), Folders.resource("LICENSE"));
        Folders.write(doc.resolve("THIRD-PARTY-NOTICES"), notices(tool, libraries, copies));
        Folders.write(doc.resolve("sbom.cdx.json"), Sbom.json(tool, Tool.version(), libraries, copies));
        // jlink copies the modules' licences. Temurin has a further notice, and Debian moves the licence to its own
        // file.
        for (String file : List.of("NOTICE", "docs/copyright")) {
            Path text = JavaCommand.OWN_HOME.resolve(file);
            if (Files.isRegularFile(text)) {
                Path copy = root.resolve("lib/runtime/legal").resolve(text.getFileName());
                Folders.write(copy, Files.readAllBytes(text), "rw-r--r--");
            }
        }
    }

    private static String notices(String tool, List<MavenArtifact> libraries, Path copies) throws IOException {
        StringBuilder list = new StringBuilder();
        Map<String, List<String>> sourcesOfText = new LinkedHashMap<>();
        for (MavenArtifact library : libraries) {
            list.append(library.coordinates()).append('\n');
            for (MavenArtifact.Licence licence : library.licences()) {
                list.append("    ")
                        .append((licence.name() + " " + licence.url()).strip())
                        .append('\n');
            }
            if (library.licences().isEmpty()) {
                list.append("    Its POM declares no licence.\n");
            }
            if (Files.mismatch(library.jar(), copies.resolve(library.jar().getFileName())) >= 0) {
                list.append("    Modified: its class files were converted to a newer class file format.\n");
            }
            collectTexts(library, sourcesOfText);
        }
        StringBuilder texts = new StringBuilder();
        sourcesOfText.forEach((text, sources) ->
                texts.append(String.join("\n", "", RULE, String.join("\n", sources), RULE, "", text, "")));
        return Templates.fill(
                "notices.txt",
                Map.of(
                        "{TOOL}",
                        tool,
                        "{RUNTIME}",
                        System.getProperty("java.runtime.name") + " " + Runtime.version(),
                        "{VENDOR}",
                        System.getProperty("java.vendor") + ", " + System.getProperty("java.vendor.url"),
                        "{LIBRARIES}",
                        list.toString(),
                        "{TEXTS}",
                        texts.toString()));
    }

    /** Adds the licence and notice files in a jar. Many jars have the same text, which is kept once. */
    private static void collectTexts(MavenArtifact library, Map<String, List<String>> sourcesOfText)
            throws IOException {
        try (ZipFile jar = new ZipFile(library.jar().toFile())) {
            for (ZipEntry entry : Collections.list(jar.entries())) {
                legalText(jar, entry)
                        .ifPresent(text -> sourcesOfText
                                .computeIfAbsent(text.stripTrailing(), first -> new ArrayList<>())
                                .add(entry.getName() + " in " + library.coordinates()));
            }
        }
    }

    private static Optional<String> legalText(ZipFile jar, ZipEntry entry) throws IOException {
        if (entry.getName().equals(PROTOBUF_LICENCE)) {
            return Optional.of(read(jar, entry)
                    .lines()
                    .takeWhile(line -> line.startsWith("//"))
                    .collect(Collectors.joining("\n")));
        }
        boolean isLegal =
                !entry.isDirectory() && LEGAL_TEXT.matcher(entry.getName()).matches();
        return isLegal ? Optional.of(read(jar, entry)) : Optional.empty();
    }

    private static String read(ZipFile jar, ZipEntry entry) throws IOException {
        try (InputStream content = jar.getInputStream(entry)) {
            return new String(content.readAllBytes(), StandardCharsets.UTF_8).replace("\r\n", "\n");
        }
    }
}
