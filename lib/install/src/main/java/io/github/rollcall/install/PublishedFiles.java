package io.github.rollcall.install;

import com.google.gson.JsonParser;
import io.github.rollcall.install.internal.Catalog;
import io.github.rollcall.install.internal.EarlierReleases;
import io.github.rollcall.install.internal.EarlierReleases.Release;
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

    /** Adds the library and the scripts of this version, and of each earlier release that the Maven repository has. */
    void addLibrariesAndScripts() throws IOException, InterruptedException {
        addLibrary(version);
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
        files.put(ToolSource.CATALOG, catalog.json());
        addScripts(version, files);
        EarlierReleases releases = new EarlierReleases(checkout);
        for (Release release : releases.list()) {
            String jar = artifact("rollcall", release.version(), ".jar");
            if (!release.version().equals(version) && Files.exists(repository.resolve(jar))) {
                // Clients have cached a published release, so it is never replaced.
                if (!Files.exists(folder.resolve("maven").resolve(jar + ".sha256"))) {
                    addLibrary(release.version());
                }
                addScripts(release.version(), releases.files(release));
            }
        }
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

    /** Adds every artifact of a version. The merged jar comes last, because it marks the version as published. */
    private void addLibrary(String release) throws IOException {
        List<String> files = new ArrayList<>(
                List.of(artifact("rollcall-parent", release, ".pom"), artifact("rollcall", release, ".pom")));
        List<String> optional = new ArrayList<>(List.of(artifact("rollcall", release, "-sources.jar")));
        for (String module : modules(release)) {
            Stream.of(".pom", "-sources.jar", ".jar")
                    .forEach(ending -> optional.add(artifact(module, release, ending)));
        }
        optional.stream().filter(file -> Files.exists(repository.resolve(file))).forEach(files::add);
        if (new JavadocJar(repository, release).isCurrent()) {
            files.add(artifact("rollcall", release, "-javadoc.jar"));
        }
        files.add(artifact("rollcall", release, ".jar"));
        Path maven = folder.resolve("maven");
        for (String file : files) {
            byte[] content = Files.readAllBytes(repository.resolve(file));
            Folders.write(maven.resolve(file), content, "rw-r--r--");
            Folders.write(maven.resolve(file + ".sha1"), Digests.hex("SHA-1", content));
            Folders.write(maven.resolve(file + ".sha256"), Digests.hex("SHA-256", content));
        }
    }

    /**
     * Returns the artifacts beside {@code rollcall} and its parent that a version can have. The installed list of modules names them,
     * because a Maven repository can also contain artifacts that must not be published, such as the tests.
     */
    private List<String> modules(String release) throws IOException {
        Path list = repository.resolve(artifact("rollcall-lib", release, ".pom"));
        if (!Files.exists(list)) {
            return List.of("rollcall-all");
        }
        List<String> modules = new ArrayList<>(List.of("rollcall-lib"));
        MODULE.matcher(Files.readString(list))
                .results()
                .map(module -> module.group(1))
                .filter(name -> !name.equals("rollcall"))
                .forEach(name -> modules.add("rollcall-" + name));
        return modules;
    }

    /** Writes a release's scripts unchanged, with a catalog of its tools and its operator scripts. */
    private void addScripts(String release, Map<String, String> files) throws IOException {
        String json = files.get(ToolSource.CATALOG);
        if (json == null) {
            return;
        }
        Path to = folder.resolve("releases").resolve(release);
        Catalog pinned = new Catalog(JsonParser.parseString(json).getAsJsonObject());
        for (Map.Entry<String, String> file : files.entrySet()) {
            String name = file.getKey();
            if (name.equals(Catalog.TEMPLATE)) {
                // A copy of the template runs without the catalog, which names the repository for the other scripts.
                Folders.write(to.resolve(name), url.addRepositoryTo(file.getValue()));
            } else if (!name.equals(ToolSource.CATALOG)) {
                Folders.write(to.resolve(name), file.getValue());
            }
            if (name.startsWith(OPERATOR_SCRIPTS)) {
                pinned.addOperatorScript(name, file.getValue());
            }
        }
        writeCatalog(pinned, release, to);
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
        writeCatalog(catalog, version, folder);
        List<String> line = new ArrayList<>(List.of("sh", "-c", SUMS, "sh"));
        CHECKSUMMED.stream().filter(part -> Files.exists(folder.resolve(part))).forEach(line::add);
        Folders.write(folder.resolve("SHA256SUMS"), Program.run(new ProcessBuilder(line).directory(folder.toFile())));
    }

    private void writeCatalog(Catalog published, String release, Path to) throws IOException {
        published.removeCheckoutOnlyAliases();
        published.useRepositoryOf(url.base());
        // JBang caches each address separately. With the version's own address, a new installer never takes a cached
        // older tool.
        // The file name is omitted, because with it JBang 0.132 cannot find a catalog in a subfolder on GitHub.
        published.installFrom(url.forJbang() + "/releases/" + release);
        Folders.write(to.resolve(ToolSource.CATALOG), published.json());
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
