package io.github.rollcall.install;

import io.github.rollcall.install.internal.Catalog;
import io.github.rollcall.tool.Digests;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;

/** Writes the files of one publication into a folder. Each file is replaced atomically. */
@NullMarked
final class PublishedFiles {
    private static final String OPERATOR_SCRIPTS = "examples/operator";
    private static final Pattern VERSION = Pattern.compile("<version>([^<]+)</version>");
    private static final Pattern MODULE = Pattern.compile("<module>(?:[^<]*/)?([^</]+)</module>");
    private static final List<String> CHECKSUMMED = List.of(
            "maven",
            "scripts",
            OPERATOR_SCRIPTS,
            Catalog.TEMPLATE,
            "releases",
            "bundles",
            InstallerScript.NAME,
            InstallerScript.BY_DIGEST,
            "cloud-init",
            "cloudformation",
            "iam",
            "index.html",
            ToolSource.CATALOG);
    /** Files whose names start with a dot are still being written. */
    private static final String SUMS =
            "find -L \"$@\" -type f ! -path '*/.*' -print0 | LC_ALL=C sort -z | xargs -0 sha256sum";

    private final Path checkout;
    private final Path repository;
    private final Path folder;
    private final PublicationUrl url;
    private final String version;
    private final Catalog catalog;

    PublishedFiles(Path checkout, Path repository, Path folder, PublicationUrl url) throws IOException {
        this.checkout = checkout;
        this.repository = repository;
        this.folder = folder;
        this.url = url;
        version = versionOf(checkout);
        catalog = new Catalog(ToolSource.of(checkout.toString()).catalog());
    }

    /** Returns the version in a checkout's POM. */
    static String versionOf(Path checkout) throws IOException {
        Matcher first = VERSION.matcher(Files.readString(checkout.resolve("pom.xml")));
        if (!first.find()) {
            throw new IOException(checkout.resolve("pom.xml") + " has no version");
        }
        return first.group(1);
    }

    String version() {
        return version;
    }

    /**
     * Makes the bundles for this machine that are missing, or older than their script, the library or the JDK.
     *
     * @param tools the tools that get a bundle, or an empty list for all
     */
    void addBundles(Publisher.BundleMaker maker, List<String> tools) throws IOException, InterruptedException {
        Path to = folder.resolve("bundles");
        // A JDK's package keeps the modification times of the machine that built it, so the change time is used.
        FileTime jdk = (FileTime) Files.getAttribute(JavaCommand.OWN_HOME.resolve("bin/java"), "unix:ctime");
        long library = repository
                .resolve(artifact("rollcall", version, ".jar"))
                .toFile()
                .lastModified();
        for (String tool : tools.isEmpty() ? catalog.names() : tools) {
            long changed = Math.max(
                    library, checkout.resolve(catalog.script(tool)).toFile().lastModified());
            Path bundle = to.resolve(Bundle.fileName(tool, version));
            if (ToolSource.isTool(tool) && bundle.toFile().lastModified() < Math.max(changed, jdk.toMillis())) {
                long begun = System.currentTimeMillis();
                maker.make(List.of(tool), to);
                // A change that was made meanwhile is not in the bundle, and must count as newer.
                bundle.toFile().setLastModified(begun);
            }
        }
    }

    /** Adds the library and the scripts of this version. Those of other versions stay, so that a pinned script still runs. */
    void addLibraryAndScripts() throws IOException {
        addLibrary();
        // The operator scripts join the catalog only now, because they get no bundles.
        Path operator = checkout.resolve(OPERATOR_SCRIPTS);
        for (Path script : Files.isDirectory(operator)
                ? Folders.list(operator).stream().sorted().toList()
                : List.<Path>of()) {
            if (Catalog.isScript(script.toString())) {
                catalog.addOperatorScript(OPERATOR_SCRIPTS + "/" + script.getFileName(), Files.readString(script));
            }
        }
        Map<String, String> files = currentScripts();
        for (Map.Entry<String, String> file : files.entrySet()) {
            Folders.write(folder.resolve(file.getKey()), url.addRepositoryTo(file.getValue()));
        }
        addPinnedScripts(files);
    }

    /** Returns the checkout's published scripts and its template by path. */
    private Map<String, String> currentScripts() throws IOException {
        Map<String, String> files = new HashMap<>();
        for (String name : catalog.names()) {
            files.put(catalog.script(name), Files.readString(checkout.resolve(catalog.script(name))));
        }
        if (Files.exists(checkout.resolve(Catalog.TEMPLATE))) {
            files.put(Catalog.TEMPLATE, Files.readString(checkout.resolve(Catalog.TEMPLATE)));
        }
        return files;
    }

    /** Adds every artifact. The merged jar comes last, because it marks the version as published. */
    private void addLibrary() throws IOException {
        List<String> files = new ArrayList<>(
                List.of(artifact("rollcall-parent", version, ".pom"), artifact("rollcall", version, ".pom")));
        List<String> optional = new ArrayList<>(List.of(artifact("rollcall", version, "-sources.jar")));
        for (String module : modules()) {
            Stream.of(".pom", "-sources.jar", ".jar")
                    .forEach(ending -> optional.add(artifact(module, version, ending)));
        }
        optional.stream().filter(file -> Files.exists(repository.resolve(file))).forEach(files::add);
        if (new JavadocJar(repository, version).isCurrent()) {
            files.add(artifact("rollcall", version, "-javadoc.jar"));
        }
        files.add(artifact("rollcall", version, ".jar"));
        Path maven = folder.resolve("maven");
        for (String file : files) {
            byte[] content = Files.readAllBytes(repository.resolve(file));
            Folders.write(maven.resolve(file), content, "rw-r--r--");
            Folders.write(maven.resolve(file + ".sha1"), Digests.hex("SHA-1", content));
            Folders.write(maven.resolve(file + ".sha256"), Digests.hex("SHA-256", content));
        }
    }

    /**
     * Returns the artifacts beside {@code rollcall} and its parent. The installed list of modules names them,
     * because a Maven repository can also contain artifacts that must not be published, such as the tests.
     */
    private List<String> modules() throws IOException {
        Path list = repository.resolve(artifact("rollcall-lib", version, ".pom"));
        List<String> modules = new ArrayList<>(List.of("rollcall-lib"));
        MODULE.matcher(Files.readString(list))
                .results()
                .map(module -> module.group(1))
                .filter(name -> !name.equals("rollcall"))
                .forEach(name -> modules.add("rollcall-" + name));
        return modules;
    }

    /** Writes the scripts unchanged into the folder of this version, with their own catalog. */
    private void addPinnedScripts(Map<String, String> files) throws IOException {
        Path to = folder.resolve("releases").resolve(version);
        for (Map.Entry<String, String> file : files.entrySet()) {
            // A copy of the template runs without the catalog, which names the repository for the other scripts.
            boolean isTemplate = file.getKey().equals(Catalog.TEMPLATE);
            Folders.write(
                    to.resolve(file.getKey()), isTemplate ? url.addRepositoryTo(file.getValue()) : file.getValue());
        }
        writeCatalog(to);
    }

    /** Adds the installer of the bundles, and the recipes that use it. */
    void addInstallerAndRecipes() throws IOException {
        Recipes recipes = new Recipes(checkout, InstallerScript.publish(folder, url, version), url, "iam/");
        for (String kind : Recipes.KINDS) {
            for (Map.Entry<String, String> recipe : recipes.of(kind).entrySet()) {
                Folders.write(folder.resolve(kind).resolve(recipe.getKey()), recipe.getValue());
            }
        }
    }

    /** Adds a web page with the commands to type. The page loads nothing from other servers. */
    void addIndexPage() throws IOException {
        Map<String, String> values = new HashMap<>(addresses(url.base()));
        values.put(
                "{TOOLS}\n",
                catalog.names().stream()
                        .filter(name -> !catalog.script(name).startsWith(OPERATOR_SCRIPTS))
                        .map(name -> "<tr><td><code>%s</code></td><td>%s</td></tr>\n"
                                .formatted(html(name), html(catalog.description(name))))
                        .collect(Collectors.joining()));
        values.put("{BUNDLES}\n", links("bundles"));
        values.put("{CLOUD_INIT}\n", links("cloud-init"));
        Folders.write(folder.resolve("index.html"), Templates.fill("index.html", values));
    }

    /** Adds a README with the commands to type, unless the folder has a README that somebody else wrote. */
    void addReadme() throws IOException {
        Path readme = folder.resolve("README.md");
        if (!Files.exists(readme) || Files.readString(readme).contains("`./jbang publish` generates it")) {
            Folders.write(readme, Templates.fill("branch-readme.md", addresses(url.forJbang())));
        }
    }

    /** Writes the catalog and the checksums. They come last, because they refer to the other files. */
    void finish() throws IOException, InterruptedException {
        writeCatalog(folder);
        List<String> line = new ArrayList<>(List.of("sh", "-c", SUMS, "sh"));
        CHECKSUMMED.stream().filter(part -> Files.exists(folder.resolve(part))).forEach(line::add);
        Folders.write(folder.resolve("SHA256SUMS"), Program.run(new ProcessBuilder(line).directory(folder.toFile())));
    }

    private void writeCatalog(Path to) throws IOException {
        catalog.removeCheckoutOnlyAliases();
        catalog.useRepositoryOf(url.base());
        // JBang caches each address separately. With the version's own address, a new installer never takes a cached
        // older tool.
        // The file name is omitted, because with it JBang 0.132 cannot find a catalog in a subfolder on GitHub.
        catalog.installFrom(url.forJbang() + "/releases/" + version);
        Folders.write(to.resolve(ToolSource.CATALOG), catalog.json());
    }

    private Map<String, String> addresses(String base) {
        return Map.of("{VERSION}", version, "{CATALOG}", base + "/" + ToolSource.CATALOG, "{URL}", base);
    }

    private String links(String part) throws IOException {
        return Folders.list(Folders.make(folder.resolve(part))).stream()
                .map(file -> file.getFileName().toString())
                .filter(name -> !name.startsWith(".") && !name.endsWith(".sha256"))
                .sorted()
                .map(name -> "<li><a href=\"%1$s/%2$s\">%2$s</a></li>\n".formatted(part, html(name)))
                .collect(Collectors.joining());
    }

    private static String html(String text) {
        return text.replace("&", "&amp;")
                .replace("<", "&lt;")
                .replace(">", "&gt;")
                .replace("\"", "&quot;");
    }

    /** Returns the path of one of our files in a Maven repository. */
    static String artifact(String name, String version, String ending) {
        return "io/github/rollcall/" + name + "/" + version + "/" + name + "-" + version + ending;
    }
}
