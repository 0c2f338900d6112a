package io.github.rollcall.install;

import static org.assertj.core.api.Assertions.assertThat;

import io.github.rollcall.compatibility.PreviousRelease;
import io.github.rollcall.harness.Programs;
import io.github.rollcall.harness.Servers;
import io.github.rollcall.harness.ToolRunner;
import io.github.rollcall.harness.ToolRunner.Run;
import io.github.rollcall.harness.WebFolder;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;

/** Tests {@code publish --git} with a local repository and a local server that serves the files of its branches. */
@Order(3)
class CatalogBranchTest extends GitScene {
    private Path fork;
    private Path remote;

    /** Concurrent publications would each build it. */
    @BeforeAll
    static void buildTheJavadoc() throws InterruptedException {
        BuiltJavadoc.jar();
    }

    @BeforeEach
    void hostAFork() throws IOException {
        fork = fork();
        remote = folder.resolve("remote.git");
        sh(fork, "git clone -q --bare . ../remote.git && git remote add origin " + remote);
    }

    private Run publish(String... arguments) {
        return withoutCompression(ToolRunner.withoutJbang("Publish"))
                .env("ROLLCALL_HOME", fork.toString())
                .env("JBANG_REPO", Servers.repository().toString())
                .args(arguments)
                .start();
    }

    private static String succeeds(Run run) {
        assertThat(run.exit(ToolRunner.LONG_PATIENCE)).as("%s", run).isZero();
        return run.out();
    }

    /** Runs JBang itself, as a user who has nothing of Rollcall. Only downloads from Maven Central are reused. */
    private ToolRunner plainJbang(String url) throws IOException {
        Path home = folder.resolve("home");
        Path repository = Servers.linkRepositoryWithout("io/github/rollcall", home.resolve("repository"));
        String script = """
                out=$("$JAVA_HOME/bin/java" -XX:TieredStopAtLevel=1 "-Duser.home=$HOME" -cp "$0/*" dev.jbang.Main "$@")
                code=$?
                [ $code != 255 ] || eval "exec $out"
                exit $code
                """;
        ToolRunner jbang = ToolRunner.command(
                        "sh", "-c", script, ToolRunner.jbangsOwnJars().toString())
                .env("HOME", home.toString())
                .env("JBANG_DIR", home.resolve(".jbang").toString())
                .env("JBANG_REPO", repository.toString())
                .env("JBANG_NO_VERSION_CHECK", "true");
        succeeds(jbang.args("trust", "add", url + "/").start());
        return jbang;
    }

    private void serveBranches() {
        sh(remote, """
                for branch in main catalog; do
                  mkdir -p ../www/$branch
                  git archive $branch | tar -x -C ../www/$branch
                done
                """);
    }

    @Test
    void plainJbangRunsAToolFromTheBranchAndFromMain() throws IOException {
        try (WebFolder web = new WebFolder(folder.resolve("www"))) {
            succeeds(publish("--git", "origin", "--url", web.url() + "/catalog", "--update-catalog"));
            sh(fork, "git commit -q -a -m catalog && git push -q origin main");
            serveBranches();
            sh(folder.resolve("www/catalog"), "sha256sum -c SHA256SUMS && ! test -e bundles");
            ToolRunner jbang = plainJbang(web.url().toString());

            // The catalog of main is first, while the local repository does not have the library yet.
            for (String branch : new String[] {"main", "catalog"}) {
                String alias = "elb-presence@" + web.url() + "/" + branch + "/jbang-catalog.json";
                assertThat(succeeds(jbang.args(alias, "--version").start()))
                        .startsWith("elb-presence " + ToolRunner.version());
            }
        }
    }

    @Test
    void aPinnedScriptOfAnEarlierPublicationStillRuns() throws Exception {
        PreviousRelease.library();
        Path previous = PreviousRelease.export(folder.resolve("previous"));
        sh(previous, "git init -q && git config user.name test && git config user.email test@example.com");
        try (WebFolder web = new WebFolder(folder.resolve("www"))) {
            String url = web.url() + "/catalog";
            new Publisher(previous, Servers.repository(), (tools, to) -> {})
                    .publishToBranch(remote.toString(), "catalog", url);

            succeeds(publish("--git", remote.toString(), "--url", url));

            serveBranches();
            sh(folder.resolve("www/catalog"), "sha256sum -c SHA256SUMS");
            ToolRunner jbang = plainJbang(url);
            String pinned = "etcd-hosts@" + url + "/releases/" + PreviousRelease.VERSION + "/jbang-catalog.json";
            String own = previous + "/examples/operator/etcd-hosts.java";
            assertThat(succeeds(jbang.args(pinned, "--version").start())).contains(" " + PreviousRelease.VERSION);
            assertThat(succeeds(jbang.args("--repos", "rollcall=" + url + "/maven,central", own, "--version")
                            .start()))
                    .contains(" " + PreviousRelease.VERSION);
        }
    }

    @Test
    void aSecondPublicationAddsACommitOnlyForAChange() throws IOException {
        String[] arguments = {"--git", "origin", "--url", "https://tools.example.com"};
        succeeds(publish(arguments));

        Run unchanged = publish(arguments);
        succeeds(unchanged);
        Files.writeString(fork.resolve("scripts/ClusterCron.java"), "// changed\n");
        succeeds(publish(arguments));

        assertThat(unchanged.err()).contains("already up to date");
        assertThat(sh(remote, "git log --format=%ae catalog").lines())
                .containsExactly("test@example.com", "test@example.com");
        assertThat(sh(remote, "git show catalog:scripts/ClusterCron.java")).isEqualTo("// changed");
    }

    @Test
    void aBranchWithSourcesIsNeverOverwritten() {
        String before = sh(remote, "git rev-parse main");

        Run run = publish("--git", "origin", "--branch", "main", "--url", "https://tools.example.com");

        assertThat(run.exit()).as("%s", run).isEqualTo(78);
        assertThat(run.err()).contains("which publish did not write; choose another --branch");
        assertThat(sh(remote, "git rev-parse main")).isEqualTo(before);
    }

    @Test
    void aMissingUrlAndARejectedPushAreExplained() throws IOException {
        Programs.write(remote.resolve("hooks/pre-receive"), "#!/bin/sh\nexit 1\n");

        Run noUrl = publish("--git", "origin");
        Run rejected = publish("--git", "origin", "--url", "https://tools.example.com");

        assertThat(noUrl.exit()).as("%s", noUrl).isEqualTo(64);
        assertThat(noUrl.err()).contains("use --url");
        assertThat(rejected.exit(ToolRunner.LONG_PATIENCE)).as("%s", rejected).isEqualTo(69);
        assertThat(rejected.err()).contains("cannot publish to " + remote, "pre-receive hook declined");
    }
}
