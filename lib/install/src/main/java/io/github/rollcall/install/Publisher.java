package io.github.rollcall.install;

import io.github.rollcall.install.internal.Catalog;
import io.github.rollcall.install.internal.CatalogBranch;
import io.github.rollcall.install.internal.GitRemote;
import io.github.rollcall.tool.ExitCode;
import io.github.rollcall.tool.Log;
import io.github.rollcall.tool.RollcallException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Publishes a checkout's tools as a JBang catalog, either to a folder for a static web server or to a git branch. The libraries
 * and scripts that earlier publications wrote are kept.
 *
 * <p>A bundle is rebuilt only if it is older than its script, the library or the JDK.
 *
 * <p>JBang requests every library from the publication before it tries Maven Central. This order ensures that JBang prefers
 * your library to an artifact that someone else publishes on Maven Central under Rollcall's name. A script or a catalog cannot
 * restrict a repository to certain libraries.
 */
@NullMarked
public final class Publisher {
    private static final Log LOG = Log.of("publish");

    private final Path checkout;
    private final Path repository;
    private final BundleMaker maker;
    private final Preparation preparation;
    /** The tools that get a bundle. An empty list means all tools. */
    private final List<String> tools;

    /** Makes bundles, as {@link Bundle#make} does. */
    public interface BundleMaker {
        /** Makes the bundles of these tools in a folder. */
        void make(List<String> tools, Path to) throws IOException, InterruptedException;
    }

    /** Fills the Maven repository after the arguments were checked and before anything is published. */
    private interface Preparation {
        void run() throws IOException, InterruptedException;
    }

    /**
     * Creates a publisher that includes the Javadoc only if the Maven repository already has it.
     *
     * @param checkout a folder with a {@code jbang-catalog.json}
     * @param repository the Maven repository in which the library is installed
     * @param maker makes the bundles that are published
     */
    public Publisher(Path checkout, Path repository, BundleMaker maker) {
        this(checkout, repository, maker, () -> {}, List.of());
    }

    private Publisher(Path checkout, Path repository, BundleMaker maker, Preparation preparation, List<String> tools) {
        this.checkout = checkout;
        this.repository = repository;
        this.maker = maker;
        this.preparation = preparation;
        this.tools = tools;
    }

    /** Returns a publisher that first builds the Javadoc. */
    public Publisher withJavadoc() {
        Preparation build = () -> new JavadocJar(repository, PublishedFiles.versionOf(checkout)).install(checkout);
        return new Publisher(checkout, repository, maker, build, tools);
    }

    /**
     * Returns a publisher that makes bundles only of some tools. The catalog still has all tools.
     *
     * @param names the tools, or an empty list for all
     * @throws RollcallException with {@link ExitCode#USAGE} if a name is not a tool
     */
    public Publisher withBundlesOf(List<String> names) {
        if (!names.isEmpty()) {
            ToolSource.of(checkout.toString()).requireTools(names);
        }
        return new Publisher(checkout, repository, maker, preparation, List.copyOf(names));
    }

    /**
     * Publishes the catalog, bundles, their installer, cloud-init files and an index page to a folder. Clients can use the folder meanwhile, and
     * the next publication completes one that was interrupted.
     *
     * @param url the address at which clients reach the folder
     * @throws RollcallException if the URL is malformed, or the folder has another index page or is not writable
     */
    public void publish(Path to, String url) throws InterruptedException {
        PublicationUrl base = PublicationUrl.of("--url", url);
        Path folder = to.toAbsolutePath().normalize();
        try {
            Path page = folder.resolve("index.html");
            if (Files.exists(page) && !Files.readString(page).contains(ToolSource.CATALOG)) {
                throw new RollcallException(
                        ExitCode.CONFIG, page + " exists and was not written by publish; choose another --to");
            }
            PublishedFiles publication = new PublishedFiles(checkout, repository, folder, base);
            // The slow steps come first, so that a failure does not leave new scripts beside an old library.
            publication.addBundles(maker, tools);
            preparation.run();
            publication.addLibraryAndScripts();
            publication.addInstallerAndRecipes();
            publication.addIndexPage();
            publication.finish();
            LOG.info("published", "version", publication.version(), "folder", folder, "url", base.base());
        } catch (IOException e) {
            throw RollcallException.of(ExitCode.CONFIG, "cannot publish to " + folder, e);
        }
    }

    /**
     * Adds the installer, the user data, the CloudFormation template and the IAM policies to a folder of bundles. The result has no
     * subfolders, so that its files can be attached to a release.
     *
     * @param bundles the folder with the bundles of the checkout's version, for any architectures
     * @param url the address at which clients reach the release's files
     * @param catalogUrl the address that {@link #publishToBranch} returns, for the user data that uses JBang
     * @throws RollcallException if a URL is malformed, or the folder has no bundle or is not writable
     */
    public void completeRelease(Path bundles, String url, String catalogUrl) {
        PublicationUrl base = PublicationUrl.of("--url", url);
        PublicationUrl catalog = PublicationUrl.of("--catalog-url", catalogUrl);
        Path folder = bundles.toAbsolutePath().normalize();
        try {
            String version = PublishedFiles.versionOf(checkout);
            ReleaseFiles.complete(checkout, version, folder, base, catalog);
            LOG.info("wrote the release's files", "version", version, "folder", folder, "url", base.base());
        } catch (IOException e) {
            throw RollcallException.of(ExitCode.CONFIG, "cannot write the release's files to " + folder, e);
        }
    }

    /**
     * Commits the catalog, the scripts and the library to a git branch, and pushes the commit. Bundles are too large for a git
     * repository and are left out.
     *
     * @param remote the name of one of the checkout's remotes, or a git URL
     * @param branch the branch, which is created if it does not exist
     * @param url the address at which the branch's files are served, or null to derive it for GitHub, GitLab or Bitbucket
     * @return the address at which the branch's files are served
     * @throws RollcallException if an argument is malformed, the branch has other content, or git fails
     */
    public String publishToBranch(String remote, String branch, @Nullable String url) throws InterruptedException {
        GitRemote.requireRef("--branch", branch);
        GitRemote target = GitRemote.named(checkout, remote).orElseGet(() -> GitRemote.of("--git", remote));
        PublicationUrl base = PublicationUrl.of(
                "--url",
                url != null
                        ? url
                        : target.filesOf(branch)
                                .orElseThrow(
                                        () -> new RollcallException(
                                                ExitCode.USAGE,
                                                target
                                                        + " is not on GitHub, GitLab or Bitbucket; use --url to say where the branch's files are served")));
        try (TemporaryFolder folder = new TemporaryFolder("publish")) {
            CatalogBranch copy = CatalogBranch.checkOut(target, branch, folder.path());
            preparation.run();
            PublishedFiles publication = new PublishedFiles(checkout, repository, folder.path(), base);
            publication.addLibraryAndScripts();
            publication.addReadme();
            publication.finish();
            boolean changed = copy.push("Publish Rollcall " + publication.version(), checkout);
            LOG.info(
                    changed ? "published" : "already up to date",
                    "version",
                    publication.version(),
                    "branch",
                    branch,
                    "catalog",
                    base.base() + "/" + ToolSource.CATALOG);
            return base.base();
        } catch (IOException e) {
            throw RollcallException.of(ExitCode.UNAVAILABLE, "cannot publish to " + target, e);
        }
    }

    /**
     * Makes the aliases in the checkout's own catalog take the library from a publication. Once that change is on the default
     * branch, {@code jbang TOOL@OWNER/REPO} works without a branch name.
     *
     * @param url the address of the publication
     * @throws RollcallException if the URL is malformed or the catalog cannot be written
     */
    public void updateCheckoutCatalog(String url) {
        Path file = checkout.resolve(ToolSource.CATALOG);
        Catalog catalog = new Catalog(ToolSource.of(checkout.toString()).catalog());
        PublicationUrl publication = PublicationUrl.of("--url", url);
        catalog.useRepositoryOf(publication.base());
        catalog.installFrom(publication.forJbang() + "/" + ToolSource.CATALOG);
        try {
            Folders.write(file, catalog.json());
        } catch (IOException e) {
            throw RollcallException.of(ExitCode.CONFIG, "cannot write " + file, e);
        }
        LOG.info("updated the checkout's catalog; commit it to the default branch", "file", file);
    }
}
