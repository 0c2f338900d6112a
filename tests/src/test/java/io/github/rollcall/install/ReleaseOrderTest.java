package io.github.rollcall.install;

import static org.assertj.core.api.Assertions.assertThat;

import io.github.rollcall.harness.Programs;
import io.github.rollcall.harness.ToolRunner;
import io.github.rollcall.harness.ToolRunner.Run;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Releases several versions in turn, and checks which one new instances would install. */
class ReleaseOrderTest {
    /** Stands in for {@code ./jbang publish --git REMOTE}, and publishes one script and one jar. */
    private static final String JBANG = """
            #!/bin/sh -e
            remote=$3 version=${GITHUB_REF_NAME#v}
            [ "$remote" != origin ] || remote=$(git remote get-url origin)
            rm -rf copy; git init -q copy; cd copy
            [ -z "$(git ls-remote "$remote" catalog)" ] || git pull -q "$remote" catalog
            mkdir -p scripts "releases/$version" "maven/io/github/rollcall/rollcall/$version"
            echo "//DEPS io.github.rollcall:rollcall:$version" >scripts/ElbPresence.java
            echo "$version" >"releases/$version/jbang-catalog.json"
            echo "$version" >"maven/io/github/rollcall/rollcall/$version/rollcall.jar"
            find maven releases scripts -type f | LC_ALL=C sort | xargs sha256sum >SHA256SUMS
            git add -A; git -c user.name=Test -c user.email=test@example.com commit -q --allow-empty -m "$version"
            git push -q "$remote" HEAD:refs/heads/catalog
            """;

    @TempDir
    private Path folder;

    private String path;

    @BeforeEach
    void createTheRepository() throws IOException {
        path = GitHubStandIn.installGh(folder);
        Programs.write(folder.resolve("jbang"), JBANG);
        GitScene.sh(folder, """
                git init -q --bare origin.git; git init -q; git remote add origin "$PWD/origin.git"
                mkdir dist; touch dist/bundle dist/SHA256SUMS
                """);
    }

    @ParameterizedTest
    @CsvSource({
        "0.9.0 0.10.0, 0.10.0",
        "0.10.0 0.9.1, 0.10.0",
        "0.9.0 0.10.0 0.9.0, 0.10.0",
        "0.7.0 0.8.0 0.7.0, 0.8.0",
        "0.8.0 0.7.1 0.7.1, 0.8.0",
        "0.7.0 0.8.0-rc.1, 0.7.0",
        "0.7.0 0.8.0-rc.1 0.7.1, 0.7.1",
        "0.7.0 0.8.0-rc.1 0.8.0, 0.8.0"
    })
    void theHighestStableVersionIsInstalledAndAllHaveTheirFiles(String versions, String highest) throws IOException {
        for (String version : versions.split(" ", -1)) {
            release(version, 0);
        }

        assertThat(folder.resolve("releases/latest")).hasContent("v" + highest);
        Path catalog = catalogOf(highest);
        for (String version : versions.split(" ", -1)) {
            Path release = folder.resolve("releases/v" + version);
            assertThat(release.resolve("SHA256SUMS")).exists();
            assertThat(release.resolve(".draft")).doesNotExist();
            assertThat(Files.exists(release.resolve(".prerelease"))).isEqualTo(version.contains("-"));
            assertThat(catalog.resolve("releases/" + version + "/jbang-catalog.json"))
                    .hasContent(version);
            assertThat(catalog.resolve("maven/io/github/rollcall/rollcall/" + version + "/rollcall.jar"))
                    .hasContent(version);
        }
    }

    @Test
    void theCatalogOfAnUnfinishedReleaseDoesNotGoBack() throws IOException {
        release("0.10.0", 0);
        GitScene.sh(folder, "touch releases/v0.10.0/.draft; rm releases/latest");

        release("0.9.1", 0);

        catalogOf("0.10.0");
        assertThat(folder.resolve("releases/latest")).hasContent("v0.9.1");
    }

    @Test
    void aHigherVersionThatIsPublishedMeanwhileStaysTheLatest() throws IOException {
        Programs.write(
                folder.resolve("origin.git/hooks/post-receive"),
                "#!/bin/sh\nmkdir ../releases/v0.10.0\necho v0.10.0 >../releases/latest\n");

        release("0.9.1", 0);

        assertThat(folder.resolve("releases/latest")).hasContent("v0.10.0");
        assertThat(folder.resolve("releases/v0.9.1/.draft")).doesNotExist();
    }

    @Test
    void aPreReleaseDoesNotCreateTheCatalog() throws IOException {
        release("0.8.0-rc.1", 0);

        assertThat(GitScene.sh(folder, "git ls-remote origin")).isBlank();
        assertThat(folder.resolve("releases/latest")).doesNotExist();
    }

    @Test
    void nothingIsPublishedIfTheReleasesCannotBeListed() throws IOException {
        Files.createFile(folder.resolve("releases/unlisted"));

        release("0.7.1", 1);

        assertThat(GitScene.sh(folder, "git ls-remote origin")).isBlank();
        assertThat(folder.resolve("releases/v0.7.1")).doesNotExist();
    }

    @Test
    void theRemedyForARejectedPushDoesNotDowngradeTheCatalog() throws IOException {
        release("0.8.0", 0);
        Programs.write(folder.resolve("origin.git/hooks/pre-receive"), "#!/bin/sh\nexit 1\n");

        assertThat(release("0.7.1", 1).out()).contains("run this job again").doesNotContain("./jbang publish");
        assertThat(folder.resolve("releases/v0.7.1/SHA256SUMS")).exists();
    }

    private Run release(String version, int exit) throws IOException {
        Files.writeString(folder.resolve("pom.xml"), "<version>" + version + "</version>\n");
        Run run = Maintainer.step(ToolRunner.root(), "publish", path)
                .env("GITHUB_REF_NAME", "v" + version)
                .start(folder, "");
        assertThat(run.exit()).as("%s", run).isEqualTo(exit);
        return run;
    }

    /** Checks that the catalog has the scripts of this version and complete checksums, and returns a copy of the catalog. */
    private Path catalogOf(String version) {
        GitScene.sh(folder, "git clone -q -b catalog origin.git catalog");
        Path catalog = folder.resolve("catalog");
        assertThat(catalog.resolve("scripts/ElbPresence.java"))
                .hasContent("//DEPS io.github.rollcall:rollcall:" + version);
        assertThat(catalog.resolve("SHA256SUMS"))
                .hasContent(
                        GitScene.sh(catalog, "find maven releases scripts -type f | LC_ALL=C sort | xargs sha256sum"));
        return catalog;
    }
}
