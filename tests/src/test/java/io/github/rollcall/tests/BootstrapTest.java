package io.github.rollcall.tests;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.github.rollcall.harness.Library;
import io.github.rollcall.harness.Programs;
import io.github.rollcall.harness.Servers;
import io.github.rollcall.harness.ToolRunner;
import io.github.rollcall.harness.ToolRunner.Run;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.jar.JarFile;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipFile;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

/** What is promised of {@code ./jbang}. */
@Execution(ExecutionMode.SAME_THREAD) // JBang's lock lets one go on at a time: more threads would only wait.
@Order(3)
class BootstrapTest {
    private static final String VERSION_LINE =
            "elb-presence " + Pattern.quote(ToolRunner.version()) + ", commit .+, Java .+\n";
    private static final List<String> WHAT_IT_CALLS = List.of(
            "bash",
            "env",
            "readlink",
            "dirname",
            "sed",
            "head",
            "mkdir",
            "cat",
            "sort",
            "find",
            "xargs",
            "cksum",
            "tar",
            "mktemp",
            "cp",
            "mv",
            "rm",
            "grep",
            "flock",
            "awk",
            "id");

    /** Where our artifacts are in a Maven repository. */
    private static final String OURS = "io/github/rollcall";

    private static final String ONE_CLASS = "lib/core/src/main/java/io/github/rollcall/tool/ExitCode.java";

    @TempDir
    private Path folder;

    /** A clone of this checkout, as far as the bootstrap needs one. */
    private Path clone(String name) throws Exception {
        Path clone = Files.createDirectories(folder.resolve(name));
        Library.copyCheckout(clone, "scripts");
        return clone;
    }

    /** A checkout whose library is one class: built in half the time. */
    private Path smallCheckout() throws Exception {
        Path checkout = Files.createDirectories(folder.resolve("small"));
        Library.copyCheckout(checkout);
        for (Path source : Library.sources(checkout)) {
            if (!source.endsWith(ONE_CLASS)) {
                Files.delete(source);
            }
        }
        return checkout;
    }

    /** A {@code ./jbang} that finds an installed one, which prints what it is given and ends with 3, or CODE: no JVM is started. */
    private ToolRunner beforeAnInstalledJbang(Path checkout) throws IOException {
        Path bin = Files.createDirectories(folder.resolve("installed"));
        Programs.write(bin.resolve("jbang"), "#!/bin/sh\necho installed \"$@\"\nexit ${CODE:-3}\n");
        return jbang(checkout).env("PATH", checkout + ":" + bin + ":" + System.getenv("PATH"));
    }

    /** The local Maven repository, of which one folder is empty. */
    private String repositoryWithout(String emptied) throws IOException {
        return Servers.linkRepositoryWithout(emptied, folder.resolve("repository"))
                .toString();
    }

    private static void shell(String command) throws IOException, InterruptedException {
        assertThat(new ProcessBuilder("sh", "-c", command).inheritIO().start().waitFor())
                .as(command)
                .isZero();
    }

    private static ToolRunner jbang(Path clone, String... args) {
        ToolRunner.tool("elb-presence");
        return ToolRunner.command(clone.resolve("jbang").toString()).args(args);
    }

    @Test
    void isTheSameAsJbang() throws IOException {
        String tool = "elb-presence@" + ToolRunner.root() + "/jbang-catalog.json";
        for (String how : List.of(
                "elb-presence --elb web",
                "run elb-presence",
                "--quiet run elb-presence",
                "--quiet build elb-presence",
                "--quiet info tools elb-presence",
                "-Dx=a.b elb-presence",
                "--java 25+ elb-presence")) {
            assertThat(givenToJbang(how)).isEqualTo(how.replace("elb-presence", tool));
        }
        for (String how : List.of(
                "scripts/ElbPresence.java --version",
                "Say.java elb-presence",
                "alias add -f x.json --name elb-presence X.java")) {
            assertThat(givenToJbang(how)).as("no alias of ours").isEqualTo(how);
        }
    }

    @Test
    void anInstalledJbangGetsTheToolsOwnJavaOptions() throws IOException {
        Run run = beforeAnInstalledJbang(ToolRunner.root())
                .env("ROLLCALL_JAVA_OPTIONS", "-Xss2m -Da=b")
                .args("--quiet", "elb-presence", "--elb", "web")
                .run();

        assertThat(run.out())
                .as("%s", run)
                .startsWith("installed --quiet --runtime-option=-Xss2m --runtime-option=-Da=b elb-presence@");
    }

    @Test
    void anInstalledJbangDoesNotGetHeapSizesThatConflictWithTheUsers() throws IOException {
        Run run = beforeAnInstalledJbang(ToolRunner.root())
                .env("ROLLCALL_JAVA_OPTIONS", "-Xms8m")
                .args("clustercron")
                .run();

        assertThat(run.out()).as("%s", run).contains("=-XX:ErgoHeapSizeLimit=64m --runtime-option=-Xms8m /");
        assertThat(Path.of(run.out().strip().replaceFirst(".*-Xms8m ", "")))
                .content()
                .contains("class ClusterCron", "-XX:+UseSerialGC")
                .doesNotContain("-Xm");
    }

    @Test
    void anInstalledJbangKeepsTheYoungGenerationWithALargeMaximum() throws IOException {
        ToolRunner jbang = beforeAnInstalledJbang(ToolRunner.root()).env("ROLLCALL_JAVA_OPTIONS", "-Xmx256m");

        assertThat(jbang.args("lbmanager").run().out()).startsWith("installed --runtime-option=-Xmx256m lbmanager@");
        assertThat(jbang.args("clustercron").run().out()).contains(" --runtime-option=-Xmn12m ");
    }

    private String givenToJbang(String how) throws IOException {
        Run run = beforeAnInstalledJbang(ToolRunner.root()).args(how.split(" ")).run();
        assertThat(run.exit()).as("%s", run).isEqualTo(3);
        return run.out().replaceFirst("^installed ", "").strip();
    }

    @Test
    void withoutArgumentsItListsTheToolsAndNeedsNoJdk() throws Exception {
        Run run = ToolRunner.command(ToolRunner.root().resolve("jbang").toString())
                .env("PATH", "/usr/bin:/bin")
                .env("JAVA_HOME", "/nowhere")
                .run();

        assertThat(run.exit()).as("%s", run).isZero();
        assertThat(run.out()).contains("\n  clustercron        Runs a cron job").contains("\n  publish ");
    }

    @Test
    void aMistypedToolIsReportedWithThoseThatThereAre() throws Exception {
        assumeNoJbangIsInstalled();

        Run run = jbang(ToolRunner.root(), "elb-presense").run();

        assertThat(run.exit()).as("%s", run).isEqualTo(64);
        assertThat(run.errWithBuilding()).contains("elb-presense", "jbang: the tools here are:\n", "\n  elb-presence ");
    }

    @Test
    void onlyAMistypedToolIsA64ForTheCodeOfJbangsOwn() throws IOException {
        ToolRunner installed = beforeAnInstalledJbang(ToolRunner.root()).env("CODE", "2");

        Run mistyped = installed.args("elb-presense", "--elb", "web").run();
        assertThat(mistyped.exit()).as("%s", mistyped).isEqualTo(64);
        assertThat(mistyped.errWithBuilding()).contains("\n  elb-presence ");
        for (String other : List.of("alias nonsense", "--nonsense", "Nonesuch.java", "elb-presence")) {
            assertThat(installed.args(other.split(" ")).run().exit()).as(other).isEqualTo(2);
        }
    }

    @Test
    void theLibraryIsBuiltWithTheTarOfBusyBox() throws Exception {
        Path unpacked = Servers.unpacked("busybox-static");
        Optional<Path> busybox = Stream.of("bin/busybox", "usr/bin/busybox")
                .map(unpacked::resolve)
                .filter(Files::isExecutable)
                .findFirst();
        assumeTrue(busybox.isPresent(), "BusyBox is missing: run tests/servers docker");
        ToolRunner start = beforeAnInstalledJbang(smallCheckout());
        Files.createSymbolicLink(folder.resolve("installed/tar"), busybox.get());
        String repository = repositoryWithout(OURS);

        Run run = start.args("elb-presence")
                .withOwnJbangCache(folder)
                .env("JBANG_REPO", repository)
                .run();

        assertThat(run.exit()).as("%s", run).isEqualTo(3);
        assertThat(library(Path.of(repository))).exists();
    }

    @Test
    void theLibraryIsInstalledOnceAndAgainWhenItsSourcesChange() throws Exception {
        Path checkout = smallCheckout();
        shell("cd '" + checkout + "' && git init -q && git add -A"
                + " && git -c user.name=a -c user.email=a@example.org commit -q -m all");
        Run log = ToolRunner.command("git", "log", "-1", "--format=%h").start(checkout, "");
        assertThat(log.exit()).as("%s", log).isZero();
        String repository = repositoryWithout(OURS);
        ToolRunner start = beforeAnInstalledJbang(checkout)
                .args("elb-presence")
                .withOwnJbangCache(folder)
                .env("JBANG_REPO", repository);

        Run a = start.start();
        Run b = start.start();

        assertThat(List.of(a.exit(), b.exit())).as("%s%s", a, b).containsOnly(3);
        assertThat((a.errWithBuilding() + b.errWithBuilding()).split("installing the Rollcall library", -1))
                .hasSize(2);
        try (ZipFile sources =
                new ZipFile(library(Path.of(repository)).toString().replace(".jar", "-sources.jar"))) {
            assertThat(sources.getEntry("io/github/rollcall/tool/ExitCode.java"))
                    .isNotNull();
        }
        assertThat(attribute(library(Path.of(repository)), "Implementation-Version"))
                .isEqualTo(ToolRunner.version() + "+" + log.out().strip());

        String before = Files.readString(checkout.resolve(ONE_CLASS));
        Files.writeString(checkout.resolve(ONE_CLASS), "garbage");
        Run garbage = start.run();
        assertThat(garbage.exit()).isEqualTo(69);
        assertThat(garbage.errWithBuilding()).contains("COMPILATION ERROR").contains("jbang: Maven failed, see above");
        assertThat(garbage.out()).isEmpty();

        Files.writeString(checkout.resolve(ONE_CLASS), before);
        assertThat(start.run().errWithBuilding()).isEmpty();

        Path module = jarOf("rollcall-lbmanager", Path.of(repository));
        Files.delete(module);
        assertThat(start.run().errWithBuilding()).contains("installing the Rollcall library");
        assertThat(module).exists();
    }

    private static Path library(Path repository) {
        return jarOf("rollcall", repository);
    }

    private static Path jarOf(String artifact, Path repository) {
        return repository.resolve(OURS + "/%1$s/%2$s/%1$s-%2$s.jar".formatted(artifact, ToolRunner.version()));
    }

    /** Compares the build of ./jbang with a plain Maven build in another folder. */
    @Test
    void theLibraryIsTheSameBytesWhereverItIsBuilt() throws Exception {
        ToolRunner.tool("elb-presence");
        Path clone = clone("built by Maven");
        Run maven = ToolRunner.command("mvn", "-B", "-q", "-Dmaven.repo.local=" + Servers.repository())
                .args("-f", "lib/pom.xml", "-pl", "!merged/rollcall,!merged/all", "package")
                .start(clone, "");
        assertThat(maven.exit(ToolRunner.LONG_PATIENCE)).as("%s", maven).isZero();
        for (Path module : Library.modules(clone)) {
            Path installed = jarOf(Library.artifact(module), Servers.repository());
            Path built = module.resolve("target").resolve(installed.getFileName());
            assumeTrue(
                    attribute(built, "Build-Jdk-Spec").equals(attribute(installed, "Build-Jdk-Spec")),
                    "they were built by different JDKs");

            assertThat(checksums(installed)).as("%s", installed).isEqualTo(checksums(built));
        }
    }

    private static String attribute(Path jar, String name) throws IOException {
        try (JarFile file = new JarFile(jar.toFile())) {
            return file.getManifest().getMainAttributes().getValue(name);
        }
    }

    /** Of what is in a jar, but for the manifest with the commit, which only ./jbang puts there. */
    private static Map<String, Long> checksums(Path jar) throws IOException {
        try (ZipFile zip = new ZipFile(jar.toFile())) {
            return zip.stream()
                    .filter(entry -> !entry.getName().endsWith("/MANIFEST.MF"))
                    .collect(Collectors.toMap(ZipEntry::getName, ZipEntry::getCrc));
        }
    }

    /** By a symbolic link, in a path with spaces, from another folder. */
    @Test
    void aToolStartsAgainWithoutJbangUntilSomethingOfItChanges() throws Exception {
        assumeNoJbangIsInstalled();
        Path checkout = clone("a clone/of mine");
        Path link = Files.createSymbolicLink(folder.resolve("a link"), checkout.resolve("jbang"));
        Path script = checkout.resolve("scripts/ElbPresence.java");
        Files.writeString(script, """
                class ElbPresence { public static void main(String[] a) { System.out.println(1); } }
                """);
        Path jars = ToolRunner.jbangsOwnJars();
        Path home = Files.createDirectories(
                folder.resolve("cache/rollcall").resolve(jars.getParent().getFileName()));
        Path lib = Files.createSymbolicLink(home.resolve("lib"), jars);
        ToolRunner tool = ToolRunner.command(link.toString(), "elb-presence")
                .env("XDG_CACHE_HOME", folder.resolve("cache").toString())
                .env("JBANG_DIR", folder.resolve("jbang").toString());
        assertThat(tool.run().out()).isEqualTo("1\n");

        Files.delete(lib);
        assertThat(tool.run().out()).as("without JBang").isEqualTo("1\n");

        for (Path changed : List.of(script, checkout.resolve("jbang-catalog.json"))) {
            String before = Files.readString(changed);
            Files.writeString(changed, before + "\n");
            assertThat(tool.run().errWithBuilding()).as("%s", changed).contains("dev.jbang.Main");
            Files.writeString(changed, before);
        }
        assertThat(tool.run().out()).as("all is as before").isEqualTo("1\n");
        shell("rm -r '" + folder.resolve("jbang/cache/jars") + "'");
        assertThat(tool.run().errWithBuilding()).as("a jar that is gone").contains("dev.jbang.Main");
    }

    private static void assumeNetworksCanBeMade() throws IOException, InterruptedException {
        boolean canUnshare =
                new ProcessBuilder("unshare", "-rn", "true").start().waitFor() == 0;
        assumeTrue(canUnshare, "no network namespace can be made here");
    }

    @Test
    void aSecondStartNeedsNoNetworkNoMavenAndNoHome() throws Exception {
        ToolRunner.tool("elb-presence");
        assumeNetworksCanBeMade();
        Path noMaven = pathWithout("mvn");

        Run run = ToolRunner.command(
                        "unshare", "-rn", ToolRunner.root().resolve("jbang").toString())
                // Named so, JBang is asked each time.
                .args("run", "elb-presence", "--version")
                .env("PATH", noMaven + ":" + pathOf("unshare"))
                // As in cloud-init.
                .env("HOME", null)
                .env("XDG_CACHE_HOME", cacheOutsideTheUsersHome())
                .run();

        assertThat(run.exit()).as("%s", run).isZero();
        assertThat(run.out()).matches(VERSION_LINE);
    }

    /** Returns the folder with the warm cache, or null if ./jbang must find that folder by the password file. */
    private static String cacheOutsideTheUsersHome() {
        Path cache = Servers.cache().getParent();
        return cache.equals(Path.of(System.getProperty("user.home"), ".cache")) ? null : cache.toString();
    }

    @Test
    void whatIsMissingIsNamedInOneSentence() throws Exception {
        ToolRunner tool = jbang(ToolRunner.root(), "elb-presence");
        Path old = Files.createDirectories(folder.resolve("jdk/bin")).getParent();
        Files.writeString(old.resolve("release"), "JAVA_VERSION=\"24.0.2\"\n");
        Programs.write(old.resolve("bin/javac"), "#!/bin/sh\n");

        assertFails(
                69,
                tool.env("PATH", pathWithout("javac").toString()).env("JAVA_HOME", null),
                "no JDK was found: install one, version 25 or later (Debian: apt-get install");
        assertFails(69, tool.env("JAVA_HOME", "/nowhere"), "no JDK at JAVA_HOME, /nowhere was");
        assertFails(
                69,
                tool.env("JAVA_HOME", old.toString()),
                "the JDK at " + old + " is too old (24): install version 25 or later");
        Files.delete(old.resolve("release"));
        Programs.write(old.resolve("bin/java"), "#!/bin/sh\necho 'openjdk full version \"17.0.15+6\"' >&2\n");
        assertFails(69, tool.env("JAVA_HOME", old.toString()), "the JDK at " + old + " is too old (17)");
        Programs.write(old.resolve("bin/java"), "#!/bin/sh\nexit 1\n");
        assertFails(69, tool.env("JAVA_HOME", old.toString()), "the JDK at " + old + " does not start");
        assertFails(
                69,
                tool.env("PATH", pathWithout("mvn").toString()).env("JBANG_REPO", folder + "/empty"),
                "Maven is needed to build the Rollcall library: install version 3.10 or later");
        assertFails(
                78, tool.env("XDG_CACHE_HOME", "/dev/null"), "cannot write to /dev/null/rollcall: set XDG_CACHE_HOME");
    }

    private static void assertFails(int exit, ToolRunner tool, String reason) {
        Run run = tool.run();
        assertThat(run.exit()).as("%s", run).isEqualTo(exit);
        assertThat(run.errWithBuilding().lines().reduce((earlier, later) -> later))
                .get()
                .asString()
                .startsWith("jbang: " + reason);
    }

    @Test
    void twoCheckoutsOnThePathDoNotCallEachOther() throws Exception {
        Path other = clone("other");
        String path = ToolRunner.root() + ":" + other + ":" + System.getenv("PATH");

        Run run = jbang(ToolRunner.root(), "elb-presence", "--version")
                .env("PATH", path)
                .run();

        assertThat(run.exit()).as("%s", run).isZero();
        assertThat(run.out()).matches(VERSION_LINE);
    }

    /** Of this test's own, with a lock that no other test holds. */
    private Path cacheWithJbang() throws IOException {
        Path home = ToolRunner.jbangsOwnJars().getParent();
        Path ours = Files.createDirectories(folder.resolve("cache/rollcall"));
        Files.createSymbolicLink(ours.resolve(home.getFileName()), home);
        return ours.getParent();
    }

    @Test
    void whatWaitsForSomebodyHoldsUpNoOther() throws Exception {
        assumeNoJbangIsInstalled();
        Path cache = cacheWithJbang();
        try (Run waiting = jbang(ToolRunner.root(), "-")
                .env("XDG_CACHE_HOME", cache.toString())
                .startWithOpenInput()) {
            Awaitility.await()
                    .until(() -> waiting.handle()
                            .children()
                            .anyMatch(child -> child.info().command().orElse("").endsWith("/java")));

            shell("flock -n '" + cache + "/rollcall/lock' true");
        }
    }

    /** Where one is, it is used as it is. */
    private static void assumeNoJbangIsInstalled() {
        assumeTrue(
                Stream.of(System.getenv("PATH").split(":")).noneMatch(dir -> Files.exists(Path.of(dir, "jbang"))),
                "a jbang is installed here");
    }

    @Test
    void aJarThatCannotBeFetchedIs69AndNotACodeThatTheToolHas() throws Exception {
        assumeNoJbangIsInstalled();
        assumeNetworksCanBeMade();

        Run run = ToolRunner.command("unshare", "-rn")
                .args(ToolRunner.root().resolve("jbang").toString(), "clustercron", "elb", "web")
                .env("JBANG_REPO", repositoryWithout("info/picocli"))
                .env("JBANG_DIR", folder.resolve("jbang").toString())
                .run();

        assertThat(run.exit()).as("%s", run).isEqualTo(69);
        assertThat(run.errWithBuilding()).contains("Could not resolve dependencies");
    }

    private Path scriptThatCopies() throws IOException {
        return Files.writeString(folder.resolve("Cat.java"), """
                class Cat { public static void main(String[] a) throws Exception {
                  System.out.println(String.join(",", a));
                  System.in.transferTo(System.out); System.out.flush(); System.exit(42); } }
                """);
    }

    @Test
    void aBuildWaitsForAnotherJbangsAlsoWithoutAnAlias() throws Exception {
        assumeNoJbangIsInstalled();
        Path cache = cacheWithJbang();
        try (Run other = ToolRunner.command("flock", cache + "/rollcall/lock")
                .args("sh", "-c", "echo locked >&2; exec sleep 60")
                .start()
                .says("locked")) {
            Run run = jbang(ToolRunner.root(), scriptThatCopies().toString())
                    .env("XDG_CACHE_HOME", cache.toString())
                    .env("JBANG_DIR", folder.resolve("own").toString())
                    .start();
            Awaitility.await().until(() -> run.errWithBuilding().contains("jbang: waiting for another jbang"));
            assertThat(run.out()).isEmpty();

            other.close();

            assertThat(run.exit()).as("%s", run).isEqualTo(42);
        }
    }

    /** With arguments, standard input and an exit code, which are the script's. */
    @Test
    void aSecondStartNeedsNoCacheThatCanBeWrittenTo() throws Exception {
        assumeTrue(System.getProperty("user.name").equals("root"), "only root can become somebody else");
        Path cache = folder.resolve("cache");
        Path script = scriptThatCopies();
        Run warm = jbang(ToolRunner.root(), "--version")
                .env("XDG_CACHE_HOME", cache.toString())
                .run();
        assertThat(warm.exit()).as("%s", warm).isZero();
        shell("chmod 755 '" + folder + "' && mkdir -m 777 '" + folder + "/own' && mkdir -p '" + folder + "/repository/"
                + OURS + "' && cp -r '" + Servers.repository() + "/" + OURS + "/.' '" + folder + "/repository/" + OURS
                + "' && find '" + folder + "/repository' -type d -exec chmod 755 {} +");

        Run run = ToolRunner.command("setpriv", "--reuid=65534", "--regid=65534", "--clear-groups")
                .args(clone("clone").resolve("jbang").toString(), script.toString(), "elb-presence", "a b", "$x'")
                .env("XDG_CACHE_HOME", cache.toString())
                .env("JBANG_REPO", folder.resolve("repository").toString())
                .env("JBANG_DIR", folder.resolve("own").toString())
                .start(folder, "to the script\n");

        assertThat(run.exit()).as("%s", run).isEqualTo(42);
        assertThat(run.out()).isEqualTo("elb-presence,a b,$x'\nto the script\n");
    }

    /** A PATH with what the bootstrap calls and with mvn and javac, but for one. */
    private Path pathWithout(String missing) throws IOException, InterruptedException {
        Path bin = Files.createDirectories(folder.resolve("bin-without-" + missing));
        for (String name : WHAT_IT_CALLS) {
            Files.createSymbolicLink(bin.resolve(name), Path.of(pathOf(name), name));
        }
        for (String name : List.of("mvn", "javac")) {
            if (!name.equals(missing)) {
                Files.createSymbolicLink(bin.resolve(name), Path.of(pathOf(name), name));
            }
        }
        return bin;
    }

    private static String pathOf(String name) {
        for (String folder : System.getenv("PATH").split(":")) {
            if (Files.isExecutable(Path.of(folder, name))) {
                return folder;
            }
        }
        throw new IllegalStateException(name + " is not on the PATH");
    }
}
