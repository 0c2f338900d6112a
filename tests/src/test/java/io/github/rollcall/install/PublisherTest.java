package io.github.rollcall.install;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.google.gson.JsonParser;
import io.github.rollcall.harness.InProcess;
import io.github.rollcall.harness.Library;
import io.github.rollcall.harness.SmallDisk;
import io.github.rollcall.harness.ToolRunner;
import io.github.rollcall.harness.ToolRunner.Run;
import io.github.rollcall.harness.WebFolder;
import io.github.rollcall.install.internal.Catalog;
import io.github.rollcall.tool.Digests;
import io.github.rollcall.tool.RollcallException;
import java.io.IOException;
import java.nio.file.FileVisitOption;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What a publication's folder holds, and what becomes of an older one. */
class PublisherTest {
    private static final String URL = "https://tools.example.org/rollcall";
    private static final String VERSION = ToolRunner.version();
    private static final String GROUP = "io/github/rollcall/rollcall/";

    @TempDir
    private Path folder;

    private Path site;
    private Path repository;
    private final List<String> bundlesMade = new ArrayList<>();
    /** clustercron's script, to be changed while its bundle is made; or null, and no bundle is. */
    private Path edited;

    @BeforeEach
    void libraryIsInstalled() throws IOException {
        site = folder.resolve("site");
        repository = folder.resolve("repository");
        write(repository.resolve(GROUP + VERSION + "/rollcall-" + VERSION + ".jar"), "jar");
        write(repository.resolve(GROUP + VERSION + "/rollcall-" + VERSION + ".pom"), "pom");
        write(
                repository.resolve(
                        "io/github/rollcall/rollcall-parent/" + VERSION + "/rollcall-parent-" + VERSION + ".pom"),
                "parent");
        write(
                repository.resolve(PublishedFiles.artifact("rollcall-lib", VERSION, ".pom")),
                "<module>merged/all</module>");
    }

    private static void write(Path file, String content) throws IOException {
        Files.writeString(Folders.make(file.getParent()).resolve(file.getFileName()), content);
    }

    /** Makes a bundle that has nothing but its checksum. */
    private Path bundle(String tool) throws IOException {
        String name = Bundle.fileName(tool, VERSION);
        Path bundle = site.resolve("bundles").resolve(name);
        write(bundle, "bundle");
        write(Path.of(bundle + ".sha256"), Digests.hex("SHA-256", "bundle".getBytes(ISO_8859_1)) + "  " + name + "\n");
        return bundle;
    }

    /** @return what clients see */
    private Map<String, String> publish() throws IOException {
        return publish(ToolRunner.root());
    }

    private Map<String, String> publish(Path checkout) throws IOException {
        try {
            new Publisher(checkout, repository, this::makeBundle).publish(site, URL + "/");
        } catch (InterruptedException e) {
            throw new IllegalStateException(e);
        }
        return contents();
    }

    private void makeBundle(List<String> made, Path to) throws IOException, InterruptedException {
        bundlesMade.addAll(made);
        if (edited != null) {
            if (made.contains("clustercron")) {
                Thread.sleep(5);
                Files.setLastModifiedTime(edited, FileTime.fromMillis(System.currentTimeMillis()));
            }
            bundle(made.get(0));
        }
        if (Files.exists(site.resolve("maven"))) {
            bundlesMade.add("after the library");
        }
    }

    private Map<String, String> contents() throws IOException {
        Map<String, String> contents = new TreeMap<>();
        try (Stream<Path> files = Files.walk(site, FileVisitOption.FOLLOW_LINKS)) {
            for (Path file : files.filter(Files::isRegularFile).toList()) {
                contents.put(site.relativize(file).toString(), new String(Files.readAllBytes(file), ISO_8859_1));
            }
        }
        return contents;
    }

    @Test
    void theJavadocIsPublishedUnlessItIsOlderThanTheLibrary() throws Exception {
        String jar = GROUP + VERSION + "/rollcall-" + VERSION + "-javadoc.jar";
        write(repository.resolve(jar), "old");
        Files.setLastModifiedTime(repository.resolve(jar), FileTime.fromMillis(1_000));
        JavadocJar javadoc = new JavadocJar(repository, VERSION);

        try (InProcess.Recording log = new InProcess.Recording()) {
            javadoc.install(folder.resolve("no sources"));
            assertThat(log.err()).contains("cannot build the Javadoc");
        }
        assertThat(publish()).doesNotContainKey("maven/" + jar);

        write(repository.resolve(jar), "new");
        assertThat(publish()).containsEntry("maven/" + jar, "new").containsKey("maven/" + jar + ".sha1");
    }

    @Test
    void everyAliasNamesTheRepository() throws IOException {
        var aliases = JsonParser.parseString(publish().get("jbang-catalog.json"))
                .getAsJsonObject()
                .getAsJsonObject("aliases");

        assertThat(aliases.keySet()).contains("elb-presence", "install").doesNotContain("demo", "publish");
        aliases.asMap()
                .values()
                .forEach(alias -> assertThat(
                                alias.getAsJsonObject().get("repositories").toString())
                        .isEqualTo("[\"rollcall=" + URL + "/maven\",\"central\"]"));
    }

    @Test
    void theCurrentVersionHasItsOwnCatalogFromWhichInstallTakesTheTools() throws IOException {
        Map<String, String> files = publish();
        String pinned = "releases/" + VERSION + "/";

        assertThat(files.get(pinned + "jbang-catalog.json"))
                .isEqualTo(files.get("jbang-catalog.json"))
                .contains("\"rollcall.catalog\": \"" + URL + "/releases/" + VERSION + "\"");
        Catalog catalog = new Catalog(
                JsonParser.parseString(files.get("jbang-catalog.json")).getAsJsonObject());
        assertThat(catalog.names())
                .contains("who-is-master")
                .doesNotContain("script")
                .allSatisfy(name -> {
                    assertThat(catalog.description(name)).endsWith(".");
                    assertThat(files.get(pinned + catalog.script(name))).contains("./jbang --version once");
                    assertThat(files.get(catalog.script(name))).doesNotContain("./jbang --version once");
                });
        assertThat(files.get(pinned + Catalog.TEMPLATE))
                .isEqualTo(files.get(Catalog.TEMPLATE))
                .contains("//REPOS ");
    }

    @Test
    void everyFileAndBundleHasItsChecksumAndTwiceIsTheSame() throws IOException {
        Path largerDisk = Files.createDirectory(folder.resolve("disk"));
        Files.createSymbolicLink(Files.createDirectory(site).resolve("bundles"), largerDisk);
        bundle("elb-presence");
        write(largerDisk.resolve("the operator's notes.txt"), "notes");
        Map<String, String> all = publish();

        assertThat(publish()).isEqualTo(all);
        Map<String, String> sums = new TreeMap<>();
        all.remove("SHA256SUMS").lines().forEach(line -> sums.put(line.substring(66), line.substring(0, 64)));
        all.replaceAll((file, content) -> Digests.hex("SHA-256", content.getBytes(ISO_8859_1)));
        assertThat(sums).isEqualTo(all).containsKey("maven/" + GROUP + VERSION + "/rollcall-" + VERSION + ".jar.sha1");
    }

    @Test
    void bundlesThatAreMissingOrOlderAreMade() throws IOException {
        bundle("elb-presence");
        Files.setLastModifiedTime(bundle("clustercron"), FileTime.fromMillis(0));

        publish();

        assertThat(bundlesMade)
                .contains("clustercron", "lbmanager", "rollcall")
                .doesNotContain("elb-presence", "install", "shell", "after the library");
    }

    @Test
    void onlyTheNamedToolsGetABundle() throws Exception {
        Publisher publisher = new Publisher(ToolRunner.root(), repository, this::makeBundle);

        publisher.withBundlesOf(List.of("lbmanager")).publish(site, URL);

        assertThat(bundlesMade).containsExactly("lbmanager");
        assertThat(contents()).containsKey("scripts/ClusterCron.java");
        assertThatThrownBy(() -> publisher.withBundlesOf(List.of("shell")))
                .hasMessageStartingWith("unknown tool 'shell'");
    }

    @Test
    void everyScriptNamesTheRepositorySoThatACopyRuns() throws IOException {
        Map<String, String> files = publish();

        assertThat(files.keySet().stream().filter(file -> file.matches("(scripts|examples)/.*")))
                .contains("scripts/ElbPresence.java", "examples/operator/who-is-master.jsh")
                .allSatisfy(file ->
                        assertThat(files.get(file)).containsOnlyOnce("\n//REPOS rollcall=" + URL + "/maven,central\n"));
        assertThat(files.get("jbang-catalog.json")).contains("\"etcd-hosts\"");
        assertThat(bundlesMade).doesNotContain("etcd-hosts");
    }

    /** This one, as old as can be, with a library that is as old. */
    private Path oldCheckout() throws IOException {
        Path checkout = folder.resolve("checkout");
        Run copy = ToolRunner.command("sh", "-c", "cp -r --parents \"$@\"", "sh")
                .args("jbang-catalog.json", "pom.xml", "scripts", "examples/cloud-init")
                .args(Files.createDirectory(checkout).toString())
                .start(ToolRunner.root(), "");
        assertThat(copy.exit()).as("%s", copy).isZero();
        for (Path part : List.of(checkout, repository)) {
            try (Stream<Path> files = Files.walk(part)) {
                files.forEach(file -> file.toFile().setLastModified(0));
            }
        }
        return checkout;
    }

    @Test
    void bundlesAreMadeAgainAfterAnUpdateOfTheJdk() throws IOException {
        Path checkout = oldCheckout();
        Files.setLastModifiedTime(bundle("clustercron"), FileTime.fromMillis(1000));

        publish(checkout);

        assertThat(bundlesMade).contains("clustercron");
    }

    @Test
    void aBundleIsMadeAgainWhereItsScriptWasEditedMeanwhile() throws IOException {
        Path checkout = oldCheckout();
        edited = checkout.resolve("scripts/ClusterCron.java");
        publish(checkout);
        edited = null;
        bundlesMade.clear();

        publish(checkout);

        assertThat(bundlesMade).contains("clustercron").doesNotContain("lbmanager");
    }

    @Test
    void anEarlierVersionStaysBesideTheNewOne() throws IOException {
        String earlier = "maven/" + GROUP + "0.0.1/rollcall-0.0.1.jar";
        write(site.resolve(earlier), "older");

        assertThat(publish())
                .containsEntry(earlier, "older")
                .containsEntry("maven/" + GROUP + VERSION + "/rollcall-" + VERSION + ".jar", "jar")
                .hasEntrySatisfying("SHA256SUMS", sums -> assertThat(sums).contains("  " + earlier + "\n"));
    }

    @Test
    void whatCannotBePublishedLeavesTheFolderAsItWas() throws IOException {
        write(site.resolve("index.html"), "a page of the operator's");

        assertThatThrownBy(() -> publish())
                .isInstanceOfSatisfying(
                        RollcallException.class, e -> assertThat(e.exit()).isEqualTo(78))
                .hasMessageContaining("site/index.html exists and was not written by publish; choose another --to");

        assertThat(contents()).containsOnlyKeys("index.html");

        // The page is in use, so the operator takes the first step of the remedy.
        Path page = site.resolve("index.html");
        site = site.resolve("rollcall");
        publish();
        assertThat(contents()).containsKey("index.html");
        assertThat(page).hasContent("a page of the operator's");
    }

    /** The catalog names what is there already, and comes last: without it nothing counts yet. */
    @Test
    void whatIsInterruptedIsCompletedByTheNext() throws IOException {
        assumeTrue(System.getProperty("user.name").equals("root"), "only root can mount");
        try (SmallDisk disk = new SmallDisk(site, "1m")) {
            Path filler = Files.write(
                    site.resolve("filler"), new byte[(int) site.toFile().getUsableSpace() - 64 * 1024]);
            assertThatThrownBy(() -> publish())
                    .isInstanceOfSatisfying(
                            RollcallException.class, e -> assertThat(e.exit()).isEqualTo(78))
                    .hasMessageContaining("No space left");

            assertThat(contents()).doesNotContainKey("jbang-catalog.json");
            // A process that another test starts can inherit the open file. Only truncation then frees its space.
            Files.write(filler, new byte[0]);
            Files.delete(filler);
            Map<String, String> all = publish();
            assertThat(all)
                    .containsKey("jbang-catalog.json")
                    .allSatisfy((file, content) -> assertThat(file).doesNotEndWith(".new"));
        }
    }

    @Test
    void cloudInitFilesNameTheFolderAndFitIntoUserData() throws IOException {
        Map<String, String> files = publish();

        assertThat(files.keySet().stream().filter(file -> file.startsWith("cloud-init/")))
                .hasSizeGreaterThan(5)
                .allSatisfy(file -> assertThat(files.get(file))
                        .hasSizeLessThan(16 * 1024)
                        .doesNotContain("rollcall.example.com", "VERSION", "INSTALLER_SHA256"));
        assertThat(files.get("cloud-init/elb-presence.yaml"))
                .contains(" iam/elb-presence.json")
                .doesNotContain("Use the copy in a release");
        assertThat(files).containsKey("iam/elb-presence.json");
        assertThat(files.get("cloud-init/clustercron-paste.yaml").replaceAll("(?m)^ {6}", ""))
                .as("the script is in it whole")
                .contains(files.get("scripts/ClusterCron.java"));
    }

    /** No name server knows the host: only by the proxy is it reached. */
    @Test
    void userDataFetchesTheInstallerThroughAProxy() throws IOException {
        String fetch = publish()
                .get("cloud-init/elb-presence.yaml")
                .replaceFirst("(?s).*\n +(url=.*sha256sum -c).*", "$1")
                .replace("/run/", "")
                .replace(URL, "http://tools.example");
        assertThat(fetch).contains("curl ", "sha256sum");
        try (WebFolder proxy = new WebFolder(site)) {
            Run run = ToolRunner.command("sh", "-c", "set -e\n" + fetch)
                    .env("http_proxy", proxy.url().toString())
                    .start(Files.createDirectory(folder.resolve("tmp")), "");

            assertThat(run.exit()).as("%s", run).isZero();
        }
        assertThat(folder.resolve("tmp/rollcall.sh")).hasSameTextualContentAs(site.resolve("install.sh"));
    }

    @Test
    void theUrlStaysOneWordInTheRecipesAndTheTemplate() throws Exception {
        new Publisher(ToolRunner.root(), repository, this::makeBundle).publish(site, URL + "/o'hare;$x");

        for (String file : List.of("install.sh", "cloud-init/lbmanager.yaml", "cloudformation/etcd-in-group.yaml")) {
            assertThat(site.resolve(file))
                    .content()
                    .contains(URL + "/o%27hare%3B%24x")
                    .doesNotContain("INSTALLER_SHA256");
        }
    }

    @Test
    void everyListedModuleIsPublishedAndNoOtherArtifact() throws IOException {
        String list = PublishedFiles.artifact("rollcall-lib", VERSION, ".pom");
        write(repository.resolve(list), Files.readString(ToolRunner.root().resolve("lib/pom.xml")));
        List<String> expected = new ArrayList<>(List.of("maven/" + list));
        for (Path module : Library.modules()) {
            for (String ending : List.of(".pom", ".jar", "-sources.jar")) {
                String file = PublishedFiles.artifact(Library.artifact(module), VERSION, ending);
                write(repository.resolve(file), "content");
                expected.add("maven/" + file);
            }
        }
        write(repository.resolve(PublishedFiles.artifact("rollcall-tests", VERSION, ".jar")), "after mvn install");

        assertThat(publish().keySet()).containsAll(expected).noneMatch(file -> file.contains("rollcall-tests"));
    }

    @Test
    void theShellIsPublishedButIsNotATool() throws IOException {
        String all = "io/github/rollcall/rollcall-all/" + VERSION + "/rollcall-all-" + VERSION;
        write(repository.resolve(all + ".pom"), "pom");
        write(repository.resolve(all + ".jar"), "jar");

        assertThat(publish()).containsKeys("maven/" + all + ".pom", "maven/" + all + ".jar", "scripts/Shell.java");
        assertThat(bundlesMade).doesNotContain("shell");
        for (String from : List.of(ToolRunner.root().toString(), URL + "/jbang-catalog.json")) {
            assertThatThrownBy(() -> ToolSource.of(from).requireTools(List.of("shell")))
                    .isInstanceOfSatisfying(
                            RollcallException.class, e -> assertThat(e.exit()).isEqualTo(64));
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"tools.example.org", "ftp://tools.example.org", "https://", "https://a/b?c", "http://a b"})
    void aMistakeInTheUrlIsReported(String url) {
        assertThatThrownBy(() -> new Publisher(folder, folder, null).publish(site, url))
                .isInstanceOfSatisfying(
                        RollcallException.class, e -> assertThat(e.exit()).isEqualTo(64))
                .hasMessageStartingWith("--url is '" + url + "': expected a URL such as https://");
    }
}
