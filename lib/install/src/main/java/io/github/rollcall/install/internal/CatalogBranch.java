package io.github.rollcall.install.internal;

import io.github.rollcall.tool.ExitCode;
import io.github.rollcall.tool.RollcallException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.NullMarked;

/** A working copy of the git branch that a catalog is published to. The branch is only ever extended, never rewritten. */
@NullMarked
public final class CatalogBranch {
    private final GitRemote remote;
    private final String ref;
    private final Git git;

    private CatalogBranch(GitRemote remote, String branch, Path folder) {
        this.remote = remote;
        this.ref = "refs/heads/" + branch;
        this.git = new Git(folder);
    }

    /**
     * Checks the branch out into an empty folder. The folder stays empty if the branch does not exist yet.
     *
     * @throws RollcallException with {@link ExitCode#CONFIG} if publishing would overwrite another catalog or the sources
     */
    public static CatalogBranch checkOut(GitRemote remote, String branch, Path folder)
            throws IOException, InterruptedException {
        CatalogBranch copy = new CatalogBranch(remote, branch, folder);
        copy.git.run("init", "--quiet");
        // The checksums are those of the files as they are written.
        copy.git.run("config", "core.autocrlf", "false");
        if (!copy.git.run("ls-remote", remote.url(), copy.ref).isBlank()) {
            copy.git.run("fetch", "--quiet", "--depth=1", remote.url(), copy.ref);
            copy.git.run("checkout", "--quiet", "--detach", "FETCH_HEAD");
        }
        boolean isPublication =
                Files.exists(folder.resolve("SHA256SUMS")) && Files.isDirectory(folder.resolve("maven"));
        for (String file : List.of(Catalog.FILE, "pom.xml", "scripts")) {
            if (!isPublication && Files.exists(folder.resolve(file))) {
                throw new RollcallException(
                        ExitCode.CONFIG,
                        "the branch " + branch + " of " + remote + " contains " + file
                                + ", which publish did not write; choose another --branch");
            }
        }
        return copy;
    }

    /**
     * Commits the folder and pushes the commit.
     *
     * @param checkout the checkout whose git identity signs the commit
     * @return false if the branch already had these files
     */
    public boolean push(String message, Path checkout) throws IOException, InterruptedException {
        // A global ignore file often lists *.jar.
        git.run("add", "--all", "--force");
        if (git.run("status", "--porcelain").isBlank()) {
            return false;
        }
        for (String setting : List.of("user.name", "user.email")) {
            Optional<String> value = new Git(checkout).query("config", setting);
            if (value.isPresent()) {
                git.run("config", setting, value.get());
            }
        }
        if (git.query("var", "GIT_COMMITTER_IDENT").isEmpty()) {
            throw new RollcallException(
                    ExitCode.CONFIG,
                    "git has no identity for the commit; set user.name and user.email with git config");
        }
        git.run("commit", "--quiet", "--message", message);
        git.run("push", "--quiet", remote.url(), "HEAD:" + ref);
        return true;
    }
}
