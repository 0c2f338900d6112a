package io.github.rollcall.tests;

import static org.assertj.core.api.Assertions.assertThat;

import io.github.rollcall.elbpresence.ElbPresenceScene;
import io.github.rollcall.harness.Bundles;
import io.github.rollcall.harness.Library;
import io.github.rollcall.harness.Programs;
import io.github.rollcall.harness.Servers;
import io.github.rollcall.harness.ToolRunner;
import io.github.rollcall.harness.ToolRunner.Run;
import io.github.rollcall.harness.WebFolder;
import io.github.rollcall.install.BuiltJavadoc;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What {@code publish} makes, and the tools as somebody runs them who has JBang and a URL. */
@Order(3)
@Tag("install")
class PublishTest extends ElbPresenceScene {
    private static final String URL = "http://tools.example";
    private static final String CATALOG = URL + "/jbang-catalog.json";

    @TempDir
    private static Path checkout;

    private final ToolRunner publish = ToolRunner.withoutJbang("Publish")
            .env("ROLLCALL_HOME", checkout.toString())
            .env("JBANG_REPO", Servers.repository().toString());

    @BeforeAll
    static void buildTheJavadoc() throws InterruptedException {
        BuiltJavadoc.jar();
    }

    /** The copy lists only the releases of this run. It uses this checkout's history. */
    @BeforeAll
    static void copyTheCheckout() throws IOException {
        Library.copyCheckout(checkout, "examples", "scripts");
        Files.createSymbolicLink(checkout.resolve(".git"), ToolRunner.root().resolve(".git"));
    }

    private static void assertIsZero(Run run) {
        assertThat(run.exit()).as("%s", run).isZero();
    }

    /** The names of the jars that a script of this checkout needs. */
    private static List<String> jars(String scriptClass) {
        return names(ToolRunner.classPath(scriptClass).stream().skip(1));
    }

    private static List<String> names(Stream<Path> files) {
        return files.map(file -> file.getFileName().toString()).sorted().toList();
    }

    @Test
    void aBundleThatIsMissingIsMadeAsByInstall() throws IOException {
        Path inTheWay = Files.createFile(folder.resolve("bundles"));

        Run run = publish.args("--to", folder.toString(), "--url", URL).run();

        assertThat(run.exit()).as("%s", run).isEqualTo(78);
        assertThat(run.err()).contains("cannot publish to " + folder + ": " + inTheWay);
        assertThat(jars("Publish")).isEqualTo(jars("Install"));
    }

    /** A site that was published, with what this machine has of Maven Central. */
    private Path site() throws IOException {
        Path site = folder.resolve("site");
        Path bundles = Files.createDirectories(site.resolve("bundles"));
        for (String tool :
                List.of("clustercron", "elb-presence", "etcd-aws-cluster", "etcd-presence", "lbmanager", "rollcall")) {
            Path bundle = Files.createFile(bundles.resolve(Bundles.fileName(tool, ".tar.gz")));
            Files.setLastModifiedTime(bundle, FileTime.from(Instant.now().plus(1, ChronoUnit.DAYS)));
        }
        assertIsZero(publish.args("--to", site.toString(), "--url", URL).run());
        assertThat(site.resolve("maven/io/github/rollcall/rollcall/" + ToolRunner.version()))
                .isDirectoryContaining("glob:**-sources.jar")
                .isDirectoryContaining("glob:**-javadoc.jar");
        Path central = Servers.linkRepositoryWithout("io/github/rollcall", site.resolve("central"));
        // What anybody may publish there one day; the company's own goes before it.
        Path other = Files.createDirectories(central.resolve("io/github/rollcall/rollcall/" + ToolRunner.version()));
        Files.writeString(other.resolve("rollcall-" + ToolRunner.version() + ".pom"), "not ours");
        return site;
    }

    /** Plain JBang on a machine with nothing of ours. No name server knows the hosts: only by a proxy are they reached. */
    @Test
    void runsThroughAnotherCatalogAndAsAnAppThatNeedsNoNetwork() throws IOException {
        Path home = folder.resolve("home");
        Path command = Programs.write(
                folder.resolve("jbang"),
                Packed.jbang("$JAVA_HOME/bin/java", ToolRunner.jbangsOwnJars().toString()));
        Files.writeString(
                folder.resolve("jbang-catalog.json"),
                "{\"aliases\": {\"cron\": {\"script-ref\": \"clustercron@" + CATALOG + "\"}}}");
        String web = moto.classic();
        moto.elb.registerInstancesWithLoadBalancer(r -> r.loadBalancerName(web).instances(i -> i.instanceId(id)));
        try (WebFolder proxy = new WebFolder(site())) {
            String host = proxy.url().getHost();
            int port = proxy.url().getPort();
            Files.writeString(
                    Files.createDirectories(home.resolve(".m2")).resolve("settings.xml"), """
                    <settings>
                      <proxies><proxy><protocol>http</protocol><host>%s</host><port>%d</port></proxy></proxies>
                      <mirrors><mirror><id>central</id><mirrorOf>central</mirrorOf><url>http://central.example/central</url></mirror></mirrors>
                    </settings>
                    """.formatted(host, port));
            ToolRunner bare = ToolRunner.command()
                    .env("PATH", folder + ":/usr/bin:/bin")
                    .env("HOME", home.toString())
                    .env("JBANG_DIR", home.resolve(".jbang").toString())
                    .env("JBANG_REPO", home.resolve("repository").toString())
                    .env("XDG_CACHE_HOME", null)
                    .env("JBANG_CACHE_DIR", null)
                    .env("JBANG_NO_VERSION_CHECK", "true");
            ToolRunner jbang = bare.args(command.toString())
                    .env("JBANG_JAVA_OPTIONS", "-Dhttp.proxyHost=%s -Dhttp.proxyPort=%d".formatted(host, port));

            assertIsZero(jbang.args("trust", "add", URL + "/").run());
            Run run = jbang.args("cron", "--version").start(folder, "");
            assertIsZero(run);
            assertThat(run.out()).startsWith("clustercron ");
            try (Stream<Path> files = Files.walk(home.resolve("repository"))) {
                assertThat(names(files.filter(file -> file.toString().endsWith(".jar"))))
                        .as("what it has in the checkout")
                        .isEqualTo(jars("ClusterCron"));
            }

            assertIsZero(jbang.args("catalog", "add", "--global", "--name", "catalog", CATALOG)
                    .run());
            assertIsZero(jbang.args("clustercron@catalog", "--version").run());

            assertIsZero(jbang.args("app", "install", "clustercron@" + CATALOG).run());
            assertIsZero(bare.args(home.resolve(".jbang/bin/clustercron").toString(), "elb", web)
                    .on(metadata)
                    .aws(aws.url())
                    .run());

            assertTheShellRunsAScript(jbang, web);
        }
    }

    private void assertTheShellRunsAScript(ToolRunner jbang, String web) throws IOException {
        Path script = Files.writeString(folder.resolve("count.jsh"), """
                System.out.println(rc.members("elb/" + args[0]).size())
                rc.members("elb/missing")
                System.out.println("after the error")
                """);

        Run run = jbang.args("shell@" + CATALOG, script.toString(), web)
                .on(metadata)
                .aws(aws.url())
                .run();

        assertThat(run.exit()).as("%s", run).isEqualTo(78);
        assertThat(run.out()).isEqualTo("1\n");
        assertThat(run.err()).contains("missing");
    }
}
