package io.github.rollcall.install.internal;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import javax.xml.XMLConstants;
import javax.xml.parsers.DocumentBuilder;
import javax.xml.parsers.DocumentBuilderFactory;
import javax.xml.parsers.ParserConfigurationException;
import org.jspecify.annotations.NullMarked;
import org.w3c.dom.Element;
import org.w3c.dom.Node;
import org.xml.sax.SAXException;
import org.xml.sax.helpers.DefaultHandler;

/**
 * A jar in a local Maven repository, with the licences that its POM declares or inherits.
 *
 * @param jar the file in the repository
 */
@NullMarked
public record MavenArtifact(String group, String name, String version, List<Licence> licences, Path jar) {
    /** This limit ends a chain of parent POMs that is circular. */
    private static final int MAX_PARENTS = 20;

    /**
     * A licence as a POM declares it.
     *
     * @param url the address of the text, or an empty string
     */
    public record Licence(String name, String url) {}

    /** Reads the POM beside a jar. The result is empty for a jar that is not in a Maven repository, such as a script's jar. */
    public static Optional<MavenArtifact> of(Path jar) throws IOException {
        int depth = jar.getNameCount();
        if (depth < 4) {
            return Optional.empty();
        }
        String version = jar.getName(depth - 2).toString();
        String name = jar.getName(depth - 3).toString();
        Path file = jar.resolveSibling(name + "-" + version + ".pom");
        if (!Files.exists(file)) {
            return Optional.empty();
        }
        Element pom = parse(file);
        String group = text(pom, "groupId")
                .or(() -> children(pom, "parent").stream().findFirst().flatMap(parent -> text(parent, "groupId")))
                .orElseThrow(() -> new IOException(file + " has no groupId"));
        Path repository = jar.resolveSibling("../".repeat(group.split("\\.", -1).length + 2))
                .normalize();
        return Optional.of(new MavenArtifact(group, name, version, licences(pom, repository), jar));
    }

    /** Returns the Maven coordinates. */
    public String coordinates() {
        return group + ":" + name + ":" + version;
    }

    /** Returns the package URL, by which vulnerability scanners identify the artifact. */
    public String packageUrl() {
        return "pkg:maven/" + group + "/" + name + "@" + version;
    }

    private static List<Licence> licences(Element own, Path repository) throws IOException {
        Element pom = own;
        for (int i = 0; i < MAX_PARENTS; i++) {
            List<Licence> declared = children(pom, "licenses").stream()
                    .flatMap(list -> children(list, "license").stream())
                    .map(licence -> new Licence(
                            text(licence, "name").orElse("Unnamed licence"),
                            text(licence, "url").orElse("")))
                    .toList();
            Optional<Path> parent = children(pom, "parent").stream()
                    .map(reference -> pomOf(reference, repository))
                    .filter(Files::exists)
                    .findFirst();
            if (!declared.isEmpty() || parent.isEmpty()) {
                return declared;
            }
            pom = parse(parent.get());
        }
        return List.of();
    }

    private static Path pomOf(Element reference, Path repository) {
        String group = text(reference, "groupId").orElse("").replace('.', '/');
        String name = text(reference, "artifactId").orElse("");
        String version = text(reference, "version").orElse("");
        return Path.of(repository.toString(), group, name, version, name + "-" + version + ".pom");
    }

    private static Element parse(Path file) throws IOException {
        try {
            DocumentBuilderFactory factory = DocumentBuilderFactory.newDefaultInstance();
            factory.setFeature(XMLConstants.FEATURE_SECURE_PROCESSING, true);
            DocumentBuilder parser = factory.newDocumentBuilder();
            // The default error handler would print to stderr.
            parser.setErrorHandler(new DefaultHandler());
            return parser.parse(file.toFile()).getDocumentElement();
        } catch (ParserConfigurationException | SAXException e) {
            throw new IOException(file + " is malformed: " + e.getMessage(), e);
        }
    }

    private static Optional<String> text(Element parent, String name) {
        return children(parent, name).stream()
                .findFirst()
                .map(element -> element.getTextContent().strip().replaceAll("\\s+", " "));
    }

    private static List<Element> children(Element parent, String name) {
        List<Element> found = new ArrayList<>();
        for (Node node = parent.getFirstChild(); node != null; node = node.getNextSibling()) {
            if (node instanceof Element element && element.getTagName().equals(name)) {
                found.add(element);
            }
        }
        return found;
    }
}
