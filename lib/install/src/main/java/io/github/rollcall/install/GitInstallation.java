package io.github.rollcall.install;

import io.github.rollcall.install.internal.Git;
import io.github.rollcall.install.internal.GitRemote;
import io.github.rollcall.tool.ExitCode;
import io.github.rollcall.tool.Log;
import io.github.rollcall.tool.RollcallException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import org.jspecify.annotations.NullMarked;

/**
 * Installs tools from a git repository. It fetches one commit into a temporary folder, runs the {@code install} of that commit
 * and deletes the folder. Each version is thus installed with its own launcher and units.
 */
@NullMarked
public final class GitInstallation {
    private static final Pattern GIT_URL = Pattern.compile("(file|ssh|git)://.*|[\\w.-]++@[\\w.-]++:.*|.*\\.git/?");
    private static final Log LOG = Log.of("install");

    private final GitRemote remote;
    private final String ref;

    /**
     * Checks the address and the ref.
     *
     * @param url the repository, in any form that git accepts
     * @param ref a branch, a tag, a commit, or {@code HEAD} for the default branch
     * @throws RollcallException with {@link ExitCode#USAGE} if an argument is malformed
     */
    public GitInstallation(String url, String ref) {
        GitRemote.requireRef("--ref", ref);
        this.remote = GitRemote.of("--from", url);
        this.ref = ref;
    }

    /** Returns true if a value of {@code --from} can only be a git URL, and not a checkout or a JBang catalog. */
    public static boolean isGitUrl(String from) {
        return GIT_URL.matcher(from).matches()
                && !from.endsWith(".json")
                && !Files.exists(Path.of(from, ToolSource.CATALOG));
    }

    /**
     * Fetches the commit and runs its installer.
     *
     * @param arguments the installer's arguments, without {@code --from} and {@code --ref}
     * @return the installer's exit code
     * @throws RollcallException if the commit cannot be fetched or is not a version of Rollcall
     */
    public int run(List<String> arguments) throws InterruptedException {
        try (TemporaryFolder checkout = new TemporaryFolder("checkout")) {
            LOG.info("fetching", "url", remote, "ref", ref);
            fetch(new Git(checkout.path()));
            Path jbang = checkout.path().resolve("jbang");
            if (!Files.isRegularFile(jbang) || !Files.exists(checkout.path().resolve("scripts/Install.java"))) {
                throw new RollcallException(
                        ExitCode.CONFIG, ref + " of " + remote + " has no Rollcall sources; check --from and --ref");
            }
            List<String> line = new ArrayList<>(List.of(jbang.toString(), "install"));
            line.addAll(arguments);
            ProcessBuilder builder = Program.inCallerEnvironment(line).inheritIO();
            Map<String, String> environment = builder.environment();
            environment.put("JAVA_HOME", JavaCommand.OWN_HOME.toString());
            Process installer = builder.start();
            checkout.usedBy(installer);
            return installer.waitFor();
        } catch (IOException e) {
            throw RollcallException.of(ExitCode.UNAVAILABLE, "cannot install from " + remote, e);
        }
    }

    private void fetch(Git git) throws IOException, InterruptedException {
        git.run("init", "--quiet");
        String commit = "FETCH_HEAD";
        try {
            git.run("fetch", "--quiet", "--depth=1", remote.url(), ref);
        } catch (IOException notByName) {
            // A server does not resolve an abbreviated commit, and plain HTTP has no shallow fetch.
            git.run(
                    "fetch",
                    "--quiet",
                    "--tags",
                    remote.url(),
                    "+HEAD:refs/fetched/HEAD",
                    "+refs/heads/*:refs/fetched/*");
            String name =
                    git.query("rev-parse", "--verify", "refs/fetched/" + ref).orElse(ref);
            commit = git.query("rev-parse", "--verify", name + "^{commit}")
                    .orElseThrow(() -> new RollcallException(
                            ExitCode.CONFIG, remote + " has no branch, tag or commit '" + ref + "'; check --ref"));
        }
        git.run("-c", "core.autocrlf=false", "checkout", "--quiet", "--detach", commit);
    }
}
