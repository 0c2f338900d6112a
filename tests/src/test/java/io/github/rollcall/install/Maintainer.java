package io.github.rollcall.install;

import static org.assertj.core.api.Assertions.assertThat;

import io.github.rollcall.harness.Library;
import io.github.rollcall.harness.Servers;
import io.github.rollcall.harness.ToolRunner;
import io.github.rollcall.harness.ToolRunner.Run;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/** Has a copy of the working tree on a {@link GitHubStandIn}, and releases it with the steps of the release workflow. */
public final class Maintainer {
    /** The tag of the working tree's version. */
    public static final String TAG = "v" + ToolRunner.version();

    /** Holds a folder with the release's files and the repository for each set of bundles. */
    private static final Map<Set<Path>, Path> PUBLICATIONS = new ConcurrentHashMap<>();

    private final GitHubStandIn github;
    private final Path checkout;

    /** Commits the sources in a new folder, pushes them, and pushes their tag with the commands of the manual. */
    public Maintainer(GitHubStandIn github, Path checkout) throws IOException {
        this.github = github;
        this.checkout = Files.createDirectory(checkout);
        // The copy's ./jbang then finds the library installed, because the sources are the same.
        ToolRunner.built();
        Library.copyCheckout(checkout, ".github", "CHANGELOG.md", "examples", "scripts");
        GitScene.sh(checkout, """
                git init -q -b main
                git config user.name Test
                git config user.email test@example.com
                git remote add origin %s
                git add -A
                git commit -q -m sources
                git push -q origin main
                %s
                """.formatted(github.repository(), ManualBlocks.block("docs/releasing.md", "git tag")));
        assertThat(GitScene.sh(github.repository(), "git tag"))
                .as("the tag in docs/releasing.md")
                .isEqualTo(TAG);
    }

    /** Returns a step of the workflow, with the variables that GitHub Actions sets. */
    static ToolRunner step(Path checkout, String name, String path) {
        return GitScene.withoutCompression(
                        ToolRunner.command(checkout.resolve(".github/release").toString(), name))
                .env("PATH", path)
                .env("GITHUB_REF_NAME", TAG)
                .env("GITHUB_REPOSITORY", GitHubStandIn.REPOSITORY)
                .env("GITHUB_ACTOR", "maintainer")
                .env("GITHUB_ACTOR_ID", "1");
    }

    /** Runs the workflow's last job. These bundles stand in for the results of the jobs before it. Returns the last step. */
    Run runTheWorkflow(List<Path> bundles) throws IOException {
        Path dist = Files.createDirectories(checkout.resolve("dist"));
        for (Path bundle : bundles) {
            Files.createSymbolicLink(dist.resolve(bundle.getFileName()), bundle);
        }
        assertSucceeds(step(checkout, "files", github.pathWithGh()).start(checkout, ""));
        Run run = step(checkout, "publish", github.pathWithGh()).start(checkout, "");
        run.exit(ToolRunner.LONG_PATIENCE);
        return run;
    }

    /** Releases the working tree with these bundles. */
    void release(List<Path> bundles) throws IOException {
        assertSucceeds(runTheWorkflow(bundles));
    }

    /**
     * Provides a first release with these bundles, for a test that does not examine the workflow. Only the first such test runs
     * the workflow. The others get their own copy of its result.
     */
    public void provideRelease(List<Path> bundles) {
        Path saved = PUBLICATIONS.computeIfAbsent(Set.copyOf(bundles), any -> releaseAndSave(bundles));
        if (!Files.exists(github.release(TAG))) {
            GitScene.sh(
                    saved,
                    "cp -R %s latest '%s'; git -C repository.git push -q '%s' catalog"
                            .formatted(TAG, github.release(TAG).getParent(), github.repository()));
        }
    }

    private Path releaseAndSave(List<Path> bundles) {
        try {
            release(bundles);
            Path saved = Files.createTempDirectory("rollcall-publication");
            Runtime.getRuntime().addShutdownHook(new Thread(() -> Servers.delete(saved)));
            GitScene.sh(
                    github.release(TAG).getParent(),
                    "cp -R %s latest '%s' '%s'".formatted(TAG, github.repository(), saved));
            return saved;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Moves the default branch to a version that is not released. */
    public void startTheNextVersion() {
        GitScene.sh(checkout, """
                sed -i -E 's/(rollcall(-parent|-all)?:|<version>)%s/\\199.0.0/' pom.xml scripts/*.java
                git commit -q -a -m next
                git push -q origin main
                """.formatted(ToolRunner.version()));
    }

    private static void assertSucceeds(Run run) {
        assertThat(run.exit(ToolRunner.LONG_PATIENCE)).as("%s", run).isZero();
    }
}
