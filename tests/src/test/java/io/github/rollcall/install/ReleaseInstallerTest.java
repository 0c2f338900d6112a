package io.github.rollcall.install;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.github.rollcall.harness.Programs;
import io.github.rollcall.harness.ToolRunner;
import io.github.rollcall.harness.ToolRunner.Run;
import io.github.rollcall.harness.WebFolder;
import io.github.rollcall.tool.RollcallException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;

/** Tests the files of a release with small bundles. The installer and the user data write to a temporary folder. */
class ReleaseInstallerTest {
    private static final String VERSION = ToolRunner.version();
    /** The address is as long as a real one, because it counts towards the size of the user data. */
    private static final String CATALOG = "https://raw.example.org/an-organisation-with-a-long-name/rollcall/catalog";

    private static final String MANUAL = "share/man/man1/tool.1";
    private static final String COMPLETION = "share/bash-completion/completions/tool";

    @TempDir
    private Path folder;

    private Path release;
    private WebFolder web;

    @BeforeEach
    void completeARelease() throws IOException {
        release = Files.createDirectory(folder.resolve("release"));
        for (String architecture : List.of("amd64", "arm64")) {
            Path bin = Files.createDirectories(folder.resolve(architecture + "/tool-" + VERSION + "/bin"));
            Programs.write(bin.resolve("tool"), "#!/bin/sh\necho " + architecture + "\n");
            for (String file : List.of(MANUAL, COMPLETION)) {
                Files.createDirectories(bin.resolveSibling(file).getParent());
                Files.writeString(bin.resolveSibling(file), "of the bundle");
            }
            GitScene.sh(
                    folder.resolve(architecture),
                    "tar -czf ../release/tool-%1$s-linux-%2$s.tar.gz tool-%1$s".formatted(VERSION, architecture));
        }
        web = new WebFolder(release);
        complete(release);
    }

    @AfterEach
    void stopTheServer() {
        web.close();
    }

    private void complete(Path bundles) {
        new Publisher(ToolRunner.root(), folder, (tools, to) -> {})
                .completeRelease(bundles, web.url().toString(), CATALOG);
    }

    private Run install(String machine, String... arguments) throws IOException {
        Path bin = Files.createDirectory(folder.resolve("bin"));
        Programs.write(bin.resolve("uname"), "#!/bin/sh\necho " + machine + "\n");
        Programs.write(bin.resolve("id"), "#!/bin/sh\necho 0\n");
        Programs.write(bin.resolve("sync"), "#!/bin/sh\n");
        Files.createDirectory(folder.resolve("run"));
        String script = Files.readString(release.resolve("install.sh"))
                .replaceAll("(?<=[ =>\"])/(opt|run|etc|usr/local)/", folder + "/$1/");
        return ToolRunner.command("sh", "-c", script, "install.sh")
                .args(arguments)
                .env("PATH", bin + ":/usr/bin:/bin")
                .env("ROLLCALL_RETRY_SECONDS", "0")
                .run();
    }

    @ParameterizedTest
    @CsvSource({"x86_64, amd64", "aarch64, arm64"})
    void oneInstallerServesBothArchitectures(String machine, String architecture) throws IOException {
        Run run = install(machine, "tool");

        assertThat(run.exit()).as("%s", run).isZero();
        assertThat(GitScene.sh(folder, "usr/local/bin/tool")).isEqualTo(architecture);
    }

    @ParameterizedTest
    @CsvSource({
        "true, of the bundle",
        "ln -s $PWD/opt/tool-0.1.0/" + MANUAL + " $page, of the bundle",
        "echo mine >$page, mine",
        "ln -s mine $page, mine"
    })
    void theManualPageIsLinkedUnlessTheUserHasOne(String before, String expected) throws IOException {
        String page = "page=usr/local/" + MANUAL + "; ";
        GitScene.sh(folder, page + "mkdir -p ${page%/*}; " + before);

        Run run = install("x86_64", "tool");

        assertThat(run.exit()).as("%s", run).isZero();
        assertThat(GitScene.sh(folder, page + "cat $page 2>/dev/null || readlink $page"))
                .isEqualTo(expected);
        assertThat(folder.resolve("usr/local/" + COMPLETION)).hasContent("of the bundle");
    }

    @Test
    void aLinkThatCannotBeCreatedIsOnlyAWarning() throws IOException {
        GitScene.sh(folder, "mkdir -p usr/local; touch usr/local/share");

        Run run = install("x86_64", "tool");

        assertThat(run.exit()).as("%s", run).isZero();
        assertThat(run.err()).contains("warning: cannot link", "installed tool");
    }

    @Test
    void aFailedDownloadOfABundleLogsItsUrlWithoutThePassword() throws IOException {
        String mirror = web.url() + "/missing";

        Run run = install("aarch64", "--url", mirror.replace("://", "://user:secret@"), "tool");

        assertThat(run.exit()).as("%s", run).isEqualTo(69);
        assertThat(run.err())
                .contains(mirror + "/tool-" + VERSION + "-linux-arm64.tar.gz")
                .doesNotContain("secret");
    }

    static Stream<String> recipes() throws IOException {
        return Stream.concat(
                Folders.list(ToolRunner.root().resolve("examples/cloud-init")).stream()
                        .map(file -> file.getFileName().toString()),
                Stream.of("cloudformation-etcd-in-group.yaml"));
    }

    @ParameterizedTest
    @MethodSource("recipes")
    void userDataVerifiesTheInstallerAndLogsTheUrlOfAFailedDownload(String recipe) throws IOException {
        String text = Files.readString(release.resolve(recipe));
        assertThat(text).hasSizeLessThan(16 * 1024).doesNotContain("rollcall.example.com", "catalog.example.com");
        String download = text.replaceFirst("(?s).*\n +(url=.*sha256sum -c).*", "$1")
                .replace("/run/", "")
                .replace("--retry 30", "--retry 0");
        assertThat(GitScene.sh(folder, download)).isEqualTo("rollcall.sh: OK");

        String installer = "install-" + VERSION + ".sh";
        Files.delete(release.resolve(installer));
        Run run = ToolRunner.command("sh", "-ec", download).start(folder, "");

        assertThat(run.exit()).as("%s", run).isEqualTo(69);
        assertThat(run.err()).contains("cannot download " + web.url() + "/" + installer);
    }

    @ParameterizedTest
    @MethodSource("recipes")
    void commentsNameThePoliciesAsFilesOfTheRelease(String recipe) throws IOException {
        String text = Files.readString(release.resolve(recipe));

        assertThat(text).doesNotContain("Use the copy in a release", "examples/iam");
        assertThat(Pattern.compile("(?m)^ *# .*").matcher(text).results())
                .flatMap(comment -> List.of(comment.group().split("[.,]?( |$)")))
                .filteredOn(word -> word.endsWith(".json"))
                .allSatisfy(policy -> assertThat(release.resolve(policy)).exists());
    }

    @Test
    void everyFileHasItsChecksumAndNoneIsInAFolder() throws IOException {
        complete(release);

        assertThat(Folders.list(release)).allMatch(Files::isRegularFile);
        assertThat(GitScene.sh(release, "sha256sum -c SHA256SUMS").lines())
                .hasSize(Folders.list(release).size() - 1)
                .contains("iam-elb-presence.json: OK", "install.sh: OK");
        assertThat(release.resolve("clustercron-paste.yaml"))
                .content()
                .contains("//REPOS rollcall=" + CATALOG + "/maven,central", "catalog=" + CATALOG);
    }

    @Test
    void aFolderWithoutBundlesIsRefused() {
        assertThatThrownBy(() -> complete(folder))
                .isInstanceOfSatisfying(
                        RollcallException.class, e -> assertThat(e.exit()).isEqualTo(78))
                .hasMessageContaining("has no bundle of version " + VERSION);
    }
}
