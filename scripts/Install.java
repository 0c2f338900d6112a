///usr/bin/env true; exec jbang "$0" "$@"
//JAVA 25+
// In a checkout, first run ./jbang --version once to build these libraries.
//DEPS io.github.rollcall:rollcall-parent:0.22.0@pom
//DEPS io.github.rollcall:rollcall-install:0.22.0

import io.github.rollcall.install.Bundle;
import io.github.rollcall.install.GitInstallation;
import io.github.rollcall.install.Installer;
import io.github.rollcall.tool.ExitCode;
import io.github.rollcall.tool.RollcallException;
import io.github.rollcall.tool.Tool;
import java.io.IOException;
import java.nio.file.FileSystemException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
        name = "install",
        header = "Installs a tool as a fast command that works offline.",
        description = {
            "",
            "The command starts without JBang, Maven or a network. It consists of a launcher, the tool's jars and a class"
                    + " archive for the JDK that runs the installation. To upgrade, install the tool again.",
            ""
        },
        exitCodeList = {
            "0:installed or removed",
            "64:unknown option or tool, or a malformed value",
            "65:the catalog or JBang's output is malformed",
            "69:the tool cannot be fetched or built",
            "70:the tool does not start, or an internal error occurred",
            "78:a folder is not writable, another program has the name, the JDK is private, or --ref does not exist"
        },
        footer = "  ./jbang install clustercron elb-presence")
class Install extends Tool {
    @Parameters(paramLabel = "TOOL", arity = "1..*", description = "The tools, such as clustercron.")
    private List<String> tools;

    @Option(names = "--to", paramLabel = "DIR", description = "The folder for the command (default: ${DEFAULT-VALUE}).")
    private Path to = Path.of("/usr/local/bin");

    @Option(
            names = "--lib-dir",
            paramLabel = "DIR",
            description = "The folder for jars and archives (default: ../lib/rollcall, relative to --to).")
    private Path libDir;

    @Option(names = "--systemd", description = "Also install or remove the tool's systemd units.")
    private boolean systemd;

    @Option(names = "--unit-dir", paramLabel = "DIR", description = "The folder for units (default: ${DEFAULT-VALUE}).")
    private Path unitDir = Path.of("/usr/local/lib/systemd/system");

    @Option(names = "--remove", description = "Remove the command and its files.")
    private boolean remove;

    @Option(
            names = "--from",
            paramLabel = "SOURCE",
            defaultValue = "${env:ROLLCALL_HOME:-${sys:rollcall.catalog:-}}",
            description =
                    "A checkout, a JBang catalog or a git URL (default: the checkout of ./jbang, or the published catalog).")
    private String from;

    @Option(
            names = "--ref",
            paramLabel = "REF",
            description = "The branch, tag or commit to install from a git URL (default: the default branch).")
    private String ref;

    @Option(
            names = "--bundle",
            paramLabel = "DIR",
            description = "Do not install. Create an archive with a Java runtime in DIR.")
    private Path bundle;

    @Option(names = "--deb", description = "With --bundle, also create a Debian package.")
    private boolean deb;

    @Option(
            names = "--maintainer",
            paramLabel = "CONTACT",
            description = "The package's maintainer, as 'NAME <EMAIL>' (default: the checkout's git identity).")
    private String maintainer;

    @Option(
            names = "--homepage",
            paramLabel = "URL",
            description = "The package's home page (default: the web page of the checkout's remote 'origin').")
    private String homepage;

    public static void main(String... args) {
        Tool.main(new Install(), args);
    }

    @Override
    public Integer call() throws InterruptedException {
        Installer installer = new Installer(to, libDir, systemd ? unitDir.toAbsolutePath() : null);
        check(!deb || bundle != null, "--deb requires --bundle DIR");
        check(deb || (maintainer == null && homepage == null), "--maintainer and --homepage require --deb");
        try {
            if (remove) {
                installer.remove(tools);
            } else if (from == null || from.isEmpty()) {
                throw usage("no source for the tools: run ./jbang install in a checkout, or use --from");
            } else if (ref != null || GitInstallation.isGitUrl(from)) {
                return new GitInstallation(from, ref != null ? ref : "HEAD").run(argumentsWithoutSource());
            } else if (bundle != null) {
                new Bundle(from, deb).withContact(maintainer, homepage).make(tools, bundle);
            } else {
                installer.install(tools, from);
            }
        } catch (IOException e) {
            String folders = bundle != null ? bundle.toString() : to + (libDir == null ? "" : " and " + libDir);
            String remedy = e instanceof FileSystemException ? " (run as root, or choose another folder)" : "";
            throw RollcallException.of(ExitCode.CONFIG, "cannot write to " + folders + remedy, e);
        }
        return ExitCode.OK;
    }

    /** Returns this command line without --from and --ref, for the installer of the fetched commit. */
    private List<String> argumentsWithoutSource() {
        List<String> arguments = new ArrayList<>(tools);
        for (OptionSpec option : spec.commandLine().getParseResult().matchedOptions()) {
            String name = option.longestName();
            if (!name.equals("--from") && !name.equals("--ref")) {
                arguments.add(option.arity().max() == 0 ? name : name + "=" + option.getValue());
            }
        }
        return arguments;
    }
}

// These options make the JVM start faster and use less memory. See docs/java.md#the-options-in-the-scripts.
//RUNTIME_OPTIONS -XX:+UseSerialGC -XX:TieredStopAtLevel=1 -Xmx128m
//RUNTIME_OPTIONS -XX:-UseG1GC -XX:-UseParallelGC -XX:-UseZGC -XX:-UseShenandoahGC
//COMPILE_OPTIONS --release 25 -XDstringConcat=inline -J-XX:TieredStopAtLevel=1
