///usr/bin/env true; exec jbang "$0" "$@"
//JAVA 17+
//DEPS io.github.rollcall:rollcall-parent:0.6.0@pom
//DEPS io.github.rollcall:rollcall:0.6.0
//DEPS org.ow2.asm:asm

import io.github.rollcall.install.Bundle;
import io.github.rollcall.install.Publisher;
import io.github.rollcall.tool.ExitCode;
import io.github.rollcall.tool.Tool;
import java.nio.file.Path;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

@Command(
        name = "publish",
        header = "Publishes the tools as a JBang catalog, to a folder or a git branch.",
        description = {
            "",
            "Writes the catalog, the scripts and a Maven repository with the library, including earlier releases. A folder"
                    + " also gets bundles, their installer, cloud-init files and an index page, for any static web server."
                    + " Run it again to publish a newer version.",
            ""
        },
        exitCodeList = {
            "0:published",
            "64:unknown option or malformed value",
            "65:the checkout's catalog is malformed",
            "69:a tool cannot be built, or git cannot fetch or push",
            "70:internal error",
            "78:the folder is not writable, or the folder or branch has other content"
        },
        footer = {
            "  ./jbang publish --to /srv/www/rollcall --url https://tools.example.com/rollcall",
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

    public static void main(String... args) {
        Tool.main(new Publish(), args);
    }

    @Override
    public Integer call() throws InterruptedException {
        check((to == null) != (git == null), "use either --to DIR or --git REMOTE");
        check(to == null || url != null, "--to requires --url");
        check(git != null || (branch == null && !updateCatalog), "--branch and --update-catalog require --git");
        String checkout = System.getenv("ROLLCALL_HOME");
        String repository = System.getenv("JBANG_REPO");
        check(checkout != null && repository != null, "no checkout to publish: run ./jbang publish in a checkout");
        Publisher publisher = new Publisher(Path.of(checkout), Path.of(repository), new Bundle(checkout, false)::make)
                .withEarlierReleases();
        if (to != null) {
            publisher.publish(to, url);
        } else {
            String published = publisher.publishToBranch(git, branch != null ? branch : "catalog", url);
            if (updateCatalog) {
                publisher.updateCheckoutCatalog(published);
            }
        }
        return ExitCode.OK;
    }
}

// The following lines tune the JVM. JBang reads its directives anywhere in the file.
// The serial collector and the first-tier compiler need the least memory and CPU time.
// The heap limit leaves room for the other JVMs that this script starts.
//RUNTIME_OPTIONS -XX:+UseSerialGC -XX:TieredStopAtLevel=1 -Xmx128m
// The variable JAVA_TOOL_OPTIONS may select a second collector, with which the JVM would not start.
//RUNTIME_OPTIONS -XX:-UseG1GC -XX:-UseParallelGC -XX:-UseZGC -XX:-UseShenandoahGC
// Inline concatenation generates no classes at startup, and javac is faster with the first-tier compiler.
//COMPILE_OPTIONS --release 17 -XDstringConcat=inline -J-XX:TieredStopAtLevel=1
