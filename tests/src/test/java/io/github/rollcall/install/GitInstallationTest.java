package io.github.rollcall.install;

import static org.assertj.core.api.Assertions.assertThat;

import io.github.rollcall.harness.Servers;
import io.github.rollcall.harness.ToolRunner;
import io.github.rollcall.harness.ToolRunner.Run;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;

/** Tests installation from a git URL. */
@Order(2)
class GitInstallationTest extends GitScene {
    /** Runs the command from the manual. The home is empty; only downloads from Maven Central are reused. */
    @Test
    void theDocumentedCommandLeavesNoCheckout() throws IOException {
        Path fork = fork();
        sh(fork, "git tag v9 && git rm -q jbang && git commit -q -m 'not this one'");
        Path home = Files.createDirectory(folder.resolve("home"));
        Path tmp = Files.createDirectory(folder.resolve("tmp"));
        ToolRunner.built();
        Path repository = Servers.linkRepositoryWithout("io/github/rollcall", folder.resolve("repository"));
        String command = Files.readString(ToolRunner.root().resolve("docs/install-reference.md"))
                .replaceFirst("(?s).*?\n(\\(dir=\\$\\(mktemp.*?)\n```.*", "$1")
                .replace("URL", "file://" + fork)
                .replace("REF", "v9")
                .replace("install clustercron", "install clustercron --to " + folder.resolve("bin"));

        Run run = ToolRunner.command("sh", "-c", command)
                .env("HOME", home.toString())
                .env("TMPDIR", tmp.toString())
                .env("XDG_CACHE_HOME", null)
                .env("JBANG_DIR", home.resolve(".jbang").toString())
                .env("JBANG_REPO", repository.toString())
                .start();

        assertThat(run.exit(ToolRunner.LONG_PATIENCE)).as("%s", run).isZero();
        assertThat(tmp).isEmptyDirectory();
        sh(folder, "rm -rf fork home repository");
        assertThat(sh(folder, "bin/clustercron --version")).startsWith("clustercron " + ToolRunner.version());
    }

    /** Creates a repository with two commits, whose installers print their commit's name and their arguments. */
    private Path repositoryWithStubs() throws IOException {
        Path stubs = Files.createDirectory(folder.resolve("stubs"));
        sh(stubs, """
                git init -q -b main
                mkdir scripts
                touch scripts/Install.java
                for name in first second; do
                  printf '#!/bin/sh\\nprintf "%%s|" %s "$@"\\nexit 3\\n' $name > jbang
                  chmod +x jbang
                  git add -A
                  git -c user.name=Test -c user.email=test@example.com commit -q -m $name
                  git tag $name
                done
                """);
        return stubs;
    }

    private Run install(String url, String... more) {
        return ToolRunner.withoutJbang("Install")
                .env("XDG_CACHE_HOME", folder.resolve("cache").toString())
                .args("one", "--from", url, "--systemd", "--to", "a b")
                .args(more)
                .run();
    }

    @Test
    void theInstallerOfTheRefGetsTheOtherOptions() throws IOException {
        Path stubs = repositoryWithStubs();
        String url = "file://" + stubs;

        Run head = install(url);

        assertThat(head.out()).as("%s", head).isEqualTo("second|install|one|--systemd|--to=a b|");
        assertThat(head.exit()).isEqualTo(3);
        assertThat(install(url, "--ref", "first").out()).startsWith("first|");
        assertThat(install(url, "--ref", sh(stubs, "git rev-parse --short first"))
                        .out())
                .startsWith("first|");
        assertThat(folder.resolve("cache/rollcall")).isEmptyDirectory();
    }

    @Test
    void aMissingRefOrRepositoryIsNamed() throws IOException {
        String url = "file://" + repositoryWithStubs();

        Run ref = install(url, "--ref", "third");
        Run repository = install(url + "-missing");
        Run option = install(url, "--ref=--upload-pack=x");

        assertThat(ref.exit()).as("%s", ref).isEqualTo(78);
        assertThat(ref.err()).contains("has no branch, tag or commit 'third'");
        assertThat(repository.exit()).as("%s", repository).isEqualTo(69);
        assertThat(repository.err()).contains("cannot install from " + url + "-missing", "fatal: ");
        assertThat(option.exit()).as("%s", option).isEqualTo(64);
        assertThat(folder.resolve("cache/rollcall")).isEmptyDirectory();
    }
}
