///usr/bin/env true; exec jbang "$0" "$@"
//JAVA 25+
// In a checkout, first run ./jbang --version once to build these libraries.
//DEPS io.github.rollcall:rollcall-parent:0.22.0@pom
//DEPS io.github.rollcall:rollcall-install:0.22.0

import io.github.rollcall.install.Bundle;
import io.github.rollcall.install.Publisher;
import io.github.rollcall.tool.ExitCode;
import io.github.rollcall.tool.Tool;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
        name = "publish",
        header = "Publishes the tools as a JBang catalog, to a folder or a git branch.",
        description = {
            "",
            "Writes the catalog, the scripts and a Maven repository with the library. A folder"
                    + " also gets bundles, their installer, cloud-init files and an index page, for any static web server."
                    + " Run it again to publish a newer version beside the earlier ones.",
            ""
        },
        exitCodeList = {
            "0:published",
            "64:unknown option or malformed value",
            "65:the checkout's catalog is malformed",
            "69:a tool cannot be built, or git cannot fetch or push",
            "70:internal error",
            "78:the folder is not writable or lacks the bundles for --release, or the folder or branch has other content"
        },
        footer = {
            "  ./jbang publish --to /srv/www/rollcall --url https://tools.example.com/rollcall elb-presence",
            "  ./jbang publish --git origin"
        })
class Publish extends Tool {
    @Option(names = "--to", paramLabel = "DIR", description = "Publish to this folder. Requires --url.")
    private Path to;

    @Option(
            names = "--git",
            paramLabel = "REMOTE",
            description = "Publish to a branch of this repository: a remote of the checkout, or a git URL.")
    private String git;

    @Option(names = "--branch", paramLabel = "NAME", description = "The branch for --git (default: catalog).")
    private String branch;

    @Option(
            names = "--url",
            paramLabel = "URL",
            description = "The address at which clients reach the files. Optional for GitHub, GitLab and Bitbucket.")
    private String url;

    @Option(
            names = "--update-catalog",
            description = "With --git, also make the checkout's jbang-catalog.json use the published library.")
    private boolean updateCatalog;

    @Option(
            names = "--release",
            paramLabel = "DIR",
            description = "Add the other files of a release to the bundles in DIR. Requires --url and --catalog-url.")
    private Path release;

    @Option(
            names = "--catalog-url",
            paramLabel = "URL",
            description = "With --release, the --url of the catalog's branch.")
    private String catalogUrl;

    @Parameters(paramLabel = "TOOL", description = "With --to, make bundles only of these tools (default: all).")
    private List<String> tools = List.of();

    public static void main(String... args) {
        Tool.main(new Publish(), args);
    }

    @Override
    public Integer call() throws InterruptedException {
        long targets = Stream.of(to, git, release).filter(Objects::nonNull).count();
        check(targets == 1, "use either --to DIR or --git REMOTE or --release DIR");
        check(release == null || (url != null && catalogUrl != null), "--release requires --url and --catalog-url");
        check(release != null || catalogUrl == null, "--catalog-url requires --release");
        check(to != null || tools.isEmpty(), "the names of tools require --to");
        check(to == null || url != null, "--to requires --url");
        check(git != null || (branch == null && !updateCatalog), "--branch and --update-catalog require --git");
        String checkout = System.getenv("ROLLCALL_HOME");
        String repository = System.getenv("JBANG_REPO");
        check(checkout != null && repository != null, "no checkout to publish: run ./jbang publish in a checkout");
        Publisher publisher =
                new Publisher(Path.of(checkout), Path.of(repository), new Bundle(checkout, false)::make).withJavadoc();
        if (to != null) {
            publisher.withBundlesOf(tools).publish(to, url);
        } else if (release != null) {
            publisher.completeRelease(release, url, catalogUrl);
        } else {
            String published = publisher.publishToBranch(git, branch != null ? branch : "catalog", url);
            if (updateCatalog) {
                publisher.updateCheckoutCatalog(published);
            }
        }
        return ExitCode.OK;
    }
}

// These options make the JVM start faster and use less memory. See docs/java.md#the-options-in-the-scripts.
//RUNTIME_OPTIONS -XX:+UseSerialGC -XX:TieredStopAtLevel=1 -Xmx128m
//RUNTIME_OPTIONS -XX:-UseG1GC -XX:-UseParallelGC -XX:-UseZGC -XX:-UseShenandoahGC
//COMPILE_OPTIONS --release 25 -XDstringConcat=inline -J-XX:TieredStopAtLevel=1
