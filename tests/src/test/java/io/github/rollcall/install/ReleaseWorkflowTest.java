package io.github.rollcall.install;

import static io.github.rollcall.install.ManualBlocks.block;
import static org.assertj.core.api.Assertions.assertThat;

import io.github.rollcall.harness.Moto;
import io.github.rollcall.harness.Programs;
import io.github.rollcall.harness.Servers;
import io.github.rollcall.harness.Tier;
import io.github.rollcall.harness.ToolRunner;
import io.github.rollcall.harness.ToolRunner.Run;
import io.github.rollcall.tests.Packed;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Releases the working tree on a stand-in for GitHub, and uses the release with plain JBang, empty caches and no checkout. */
@Order(3)
@Tag(Tier.SLOW)
class ReleaseWorkflowTest {
    private static final String RAW = "https://raw.githubusercontent.com/OWNER/REPO/catalog/";
    private static final String CHECK = ".github/release-check OWNER/REPO";

    private static List<Path> bundles;

    @TempDir
    private Path folder;

    private GitHubStandIn github;
    private Maintainer maintainer;

    @BeforeAll
    static void writeTheBundle(@TempDir Path shared) throws IOException {
        bundles =
                List.of(Files.writeString(shared.resolve(Bundle.fileName("elb-presence", ToolRunner.version())), "x"));
    }

    @BeforeEach
    void pushTheTag() throws IOException {
        github = new GitHubStandIn(folder.resolve("github"));
        maintainer = new Maintainer(github, folder.resolve("checkout"));
    }

    @AfterEach
    void stopTheServer() throws IOException {
        github.close();
    }

    @Test
    void theFirstReleasePassesItsCheckAndAToolRunsByItsNameAlsoAfterTheDefaultBranchHasMovedOn() throws IOException {
        assertTheCheckFails("SHA256SUMS", "Check that the repository is public");
        maintainer.release(bundles);

        Run check = checkTheRelease();
        assertThat(check.exit()).as("%s", check).isZero();
        assertThat("$ " + CHECK + "\n" + check.out()).isEqualTo(block("docs/releasing.md", "$ " + CHECK));
        Stranger first = new Stranger("first");
        first.types("jbang catalog add --global --name catalog ../checkout/jbang-catalog.json");
        assertThat(first.types(block("docs/releasing.md", "jbang trust"))).contains("Usage: elb-presence");

        maintainer.startTheNextVersion();
        assertThat(new Stranger("second")
                        .trustsTheRepository()
                        .types("jbang elb-presence@OWNER/REPO/catalog --version"))
                .startsWith("elb-presence " + ToolRunner.version());
    }

    @Test
    void eachToolDoesItsMainJobFromThePublishedCatalog() throws IOException {
        maintainer.provideRelease(bundles);
        CatalogJobs jobs = new Stranger("user").trustsTheRepository().jobs();

        jobs.elbPresence(block("README.md", "jbang catalog add").replace("OWNER/REPO", GitHubStandIn.REPOSITORY));
        jobs.clustercron();
        jobs.lbmanager();
        jobs.etcdAwsCluster();
        jobs.etcdPresence();
    }

    @Test
    @Tag(Tier.LONG)
    void aCommandFromTheCatalogRunsFourJobsAtOnceWithoutTheServer() throws IOException {
        maintainer.provideRelease(bundles);
        Stranger user = new Stranger("user").trustsTheRepository();
        String install = block("README.md", "jbang install@");
        assertThat(block("docs/publishing.md", "jbang install@")).isEqualTo(install.replace("@", "@OWNER/REPO/"));

        user.types(block("README.md", "jbang catalog add").lines().findFirst().orElseThrow());
        user.types(install.strip() + " --to usr/bin; rm -r .jbang repository");
        github.close();

        user.jobs().cronJobs(user.home.resolve("usr/bin/clustercron"));
    }

    @Test
    void theUserDataOfAReleaseTrustsTheCatalogThatItUses() throws IOException {
        maintainer.provideRelease(bundles);
        String commands = Files.readString(github.release(Maintainer.TAG).resolve("elb-presence-jbang.yaml"))
                .replaceFirst("(?s).*(catalog=.*?)retry .*(jbang --fresh install@\\S+).*", "$1$2 --version");

        assertThat(new Stranger("root").types(commands)).startsWith("install " + ToolRunner.version());
    }

    @Test
    @Tag(Tier.LONG)
    void aProtectedBranchIsExplainedAndTheReleaseIsStillPublished() throws IOException {
        Programs.write(github.repository().resolve("hooks/pre-receive"), "#!/bin/sh\nexit 1\n");

        Run run = maintainer.runTheWorkflow(bundles);

        assertThat(run.exit()).as("%s", run).isEqualTo(1);
        assertThat(run.err()).contains("pre-receive hook declined");
        assertThat(run.out()).contains("::error::", "exclude the branch catalog from that rule");
        assertThat(new Stranger("user")
                        .types("curl -fsSL https://github.com/OWNER/REPO/releases/latest/download/install.sh"))
                .contains("url='https://github.com/example/rollcall/releases/download/" + Maintainer.TAG + "'");
        assertTheCheckFails("cannot download https://raw.githubusercontent.com/");

        Files.delete(github.repository().resolve("hooks/pre-receive"));
        maintainer.release(List.of());
        assertThat(GitScene.sh(github.repository(), "git ls-tree --name-only catalog"))
                .contains("jbang-catalog.json");
    }

    @Test
    @Tag(Tier.LONG)
    void theCheckReportsAnotherLatestReleaseAMissingBundleAndAForeignResponse() throws IOException {
        maintainer.provideRelease(bundles);
        Path release = github.release(Maintainer.TAG);

        GitScene.sh(release.getParent(), "mkdir v0.0.1; echo old >v0.0.1/install.sh; echo v0.0.1 >latest");
        assertTheCheckFails("the latest release is not");

        Files.delete(release.resolve(bundles.get(0).getFileName()));
        assertTheCheckFails("cannot download", ".tar.gz");

        Files.writeString(release.resolve("SHA256SUMS"), "<html>Sign in</html>");
        assertTheCheckFails("does not list install.sh");
    }

    @Test
    @Tag(Tier.LONG)
    void aLowerVersionsScriptFindsItsLibraryInANewerCatalog() throws IOException {
        GitScene.sh(folder, """
                git init -q -b catalog higher; cd higher; mkdir scripts
                echo '//DEPS io.github.rollcall:rollcall:99.0.0' >scripts/ElbPresence.java
                sha256sum scripts/* >SHA256SUMS
                git add -A; git -c user.name=Test -c user.email=test@example.com commit -q -m higher; git push -q %s catalog
                """.formatted(github.repository()));

        maintainer.release(bundles);

        assertTheCheckFails("the tools of the branch catalog are not version");
        String userData = Files.readString(github.release(Maintainer.TAG).resolve("clustercron-paste.yaml"));
        Stranger user = new Stranger("user");
        Files.writeString(
                user.home.resolve("ClusterCron.java"),
                userData.substring(userData.indexOf("      ///usr"), userData.indexOf("  - path: /opt/rollcall/jbang-"))
                        .replaceAll("(?m)^ {6}", ""));
        assertThat(user.types("jbang ClusterCron.java --version")).startsWith("clustercron " + ToolRunner.version());
        assertThat(user.types("curl -fsSL " + RAW + "scripts/ElbPresence.java")).contains("rollcall:99.0.0");
    }

    @Test
    @Tag(Tier.LONG)
    void copiedScriptsAndOperatorScriptsRun() throws IOException {
        maintainer.provideRelease(bundles);

        assertThat(new Stranger("tool").types(block("docs/publishing.md", "curl -fsSLO " + RAW)))
                .contains("Usage: elb-presence");
        assertThat(new Stranger("operator")
                        .trustsTheRepository()
                        .types("curl -fsSLO " + RAW
                                + "examples/operator/etcd-hosts.java; jbang etcd-hosts.java --help\n"
                                + "jbang etcd-hosts@OWNER/REPO/catalog --help"))
                .containsSubsequence("Usage: etcd-hosts", "Usage: etcd-hosts");
    }

    @Test
    @Tag(Tier.LONG)
    void theScriptOfTheReadmeRuns() throws IOException {
        maintainer.provideRelease(bundles);
        Moto moto = Moto.shared();
        String web = moto.classic();
        String id = moto.instance().instanceId();
        String peer = moto.instance().instanceId();
        moto.elb.registerInstancesWithLoadBalancer(
                r -> r.loadBalancerName(web).instances(i -> i.instanceId(id), i -> i.instanceId(peer)));
        Stranger user = new Stranger("user").trustsTheRepository();
        Files.writeString(user.home.resolve("patch.jsh"), block("README.md", "// patch.jsh"));
        Programs.write(user.home.resolve("patch"), "#!/bin/sh\necho patched $1\n");

        String output = user.types("export AWS_ENDPOINT_URL=" + moto.url() + "\n"
                + block("README.md", "jbang shell@").replace("INSTANCE_ID", id));

        assertThat(output).contains("patched " + id);
        assertThat(moto.members(web)).containsExactlyInAnyOrder(id, peer);
    }

    @Test
    @Tag(Tier.LONG)
    void theTemplateRunsWithoutACheckout() throws IOException {
        maintainer.provideRelease(bundles);
        Moto moto = Moto.shared();
        String web = moto.classic();
        String id = moto.instance().instanceId();
        moto.elb.registerInstancesWithLoadBalancer(r -> r.loadBalancerName(web).instances(i -> i.instanceId(id)));
        moto.ec2.stopInstances(r -> r.instanceIds(id));

        String output = new Stranger("user")
                .trustsTheRepository()
                .types("export AWS_ENDPOINT_URL=" + moto.url() + "\n"
                        + block("docs/library-reference.md", "jbang init").strip() + " elb/" + web);

        assertThat(output).contains(id + " out of service");
    }

    @Test
    @Tag(Tier.LONG)
    void aCheckoutIsACatalogWithoutARelease() throws IOException {
        String job = block("README.md", "jbang catalog add").replaceFirst(".*\n", "");

        new Stranger("user")
                .jobs()
                .elbPresence("export JBANG_REPO='" + Servers.repository() + "'; cd ../checkout\n"
                        + block("docs/publishing.md", "./jbang build") + "cd\n" + job);
    }

    private Run checkTheRelease() {
        ToolRunner shell = ToolRunner.command("sh", "-c", CHECK.replace("OWNER/REPO", GitHubStandIn.REPOSITORY));
        for (Map.Entry<String, String> variable : github.curlEnvironment().entrySet()) {
            shell = shell.env(variable.getKey(), variable.getValue());
        }
        Run run = shell.start(folder.resolve("checkout"), "");
        run.exit(ToolRunner.LONG_PATIENCE);
        return run;
    }

    private void assertTheCheckFails(String... messages) {
        Run run = checkTheRelease();
        assertThat(run.exit()).as("%s", run).isEqualTo(1);
        assertThat(run.err()).contains(messages);
    }

    /** A user with plain JBang and an empty home folder. JBang resolves no host name, and Maven Central is a local folder. */
    private final class Stranger {
        private final Path home;

        Stranger(String name) throws IOException {
            home = Files.createDirectory(folder.resolve(name));
            Programs.write(
                    Files.createDirectory(home.resolve("bin")).resolve("jbang"),
                    Packed.jbang(
                            "$JAVA_HOME/bin/java", ToolRunner.jbangsOwnJars().toString()));
            Files.writeString(home.resolve("hosts"), "127.0.0.1 localhost\n");
            Path central = Servers.linkRepositoryWithout("io/github/rollcall", home.resolve("central"));
            Files.writeString(Files.createDirectory(home.resolve(".m2")).resolve("settings.xml"), """
                    <settings>
                      <proxies><proxy><protocol>https</protocol><host>127.0.0.1</host><port>%d</port></proxy></proxies>
                      <mirrors><mirror><id>central</id><mirrorOf>central</mirrorOf><url>%s</url></mirror></mirrors>
                    </settings>
                    """.formatted(
                            github.proxyPort(), central.toUri()));
            GitScene.sh(
                    home,
                    "$JAVA_HOME/bin/keytool -importcert -noprompt -keystore trust.p12 -storepass changeit -file "
                            + github.certificate());
        }

        /** At a terminal, JBang would ask instead. */
        Stranger trustsTheRepository() throws IOException {
            types(block("docs/publishing.md", "jbang trust add https://github.com/")
                    .lines()
                    .findFirst()
                    .orElseThrow());
            return this;
        }

        CatalogJobs jobs() {
            return new CatalogJobs(environment(), home);
        }

        /** Runs commands that must all succeed, and returns their output. */
        String types(String commands) {
            Run run = environment()
                    .args("sh", "-ec", commands.replace("OWNER/REPO", GitHubStandIn.REPOSITORY))
                    .start(home, "");
            assertThat(run.exit(ToolRunner.LONG_PATIENCE)).as("%s", run).isZero();
            return run.out();
        }

        private ToolRunner environment() {
            ToolRunner shell = ToolRunner.command()
                    .env("PATH", home.resolve("bin") + ":/usr/bin:/bin")
                    .env("HOME", home.toString())
                    .env("JBANG_DIR", home.resolve(".jbang").toString())
                    .env("JBANG_REPO", home.resolve("repository").toString())
                    .env("JBANG_CACHE_DIR", null)
                    .env("XDG_CACHE_HOME", null)
                    .env("JBANG_NO_VERSION_CHECK", "true")
                    .env(
                            "JBANG_JAVA_OPTIONS",
                            "-Djdk.net.hosts.file=%1$s/hosts -Djavax.net.ssl.trustStore=%1$s/trust.p12".formatted(home)
                                    + " -Djavax.net.ssl.trustStorePassword=changeit"
                                    + " -Dhttps.proxyHost=127.0.0.1 -Dhttps.proxyPort=" + github.proxyPort());
            for (Map.Entry<String, String> variable : github.curlEnvironment().entrySet()) {
                shell = shell.env(variable.getKey(), variable.getValue());
            }
            return shell;
        }
    }
}
