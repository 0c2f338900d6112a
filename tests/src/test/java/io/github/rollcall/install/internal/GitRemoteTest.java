package io.github.rollcall.install.internal;

import static org.assertj.core.api.Assertions.assertThat;

import io.github.rollcall.install.GitInstallation;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests what is derived from the address of a git repository. Nothing is contacted. */
class GitRemoteTest {
    @ParameterizedTest
    @CsvSource({
        "git@github.com:OWNER/REPO.git, https://github.com/OWNER/REPO, https://raw.githubusercontent.com/OWNER/REPO/b",
        "https://x:token@github.com/OWNER/REPO/, https://github.com/OWNER/REPO, https://raw.githubusercontent.com/OWNER/REPO/b",
        "ssh://git@gitlab.com:22/A/B/REPO.git, https://gitlab.com/A/B/REPO, https://gitlab.com/A/B/REPO/-/raw/b",
        "git@bitbucket.org:OWNER/REPO, https://bitbucket.org/OWNER/REPO, https://bitbucket.org/OWNER/REPO/raw/b",
        "https://git.example.com:8443/tools.git, https://git.example.com:8443/tools,",
        "git@git.example.com:tools.git,,",
        "/srv/git/tools.git,,"
    })
    void pageAndFilesAreDerivedOnlyIfTheyAreKnown(String url, String page, String files) {
        assertThat(new GitRemote(url).webPage().orElse(null)).isEqualTo(page);
        assertThat(new GitRemote(url).filesOf("b").orElse(null)).isEqualTo(files);
    }

    @Test
    void credentialsAreNotShown() {
        assertThat(new GitRemote("https://user:p@ss@git.example.com/tools"))
                .hasToString("https://git.example.com/tools");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {"file:///srv/tools", "git@example.com:tools", "ssh://example.com/t", "https://example.com/t.git"
            })
    void gitUrlsAreRecognized(String from) {
        assertThat(GitInstallation.isGitUrl(from)).isTrue();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {"/opt/rollcall", "OWNER/REPO", "https://example.com/tools", "file:///srv/jbang-catalog.json"})
    void checkoutsAndCatalogsAreNotGitUrls(String from) {
        assertThat(GitInstallation.isGitUrl(from)).isFalse();
    }
}
