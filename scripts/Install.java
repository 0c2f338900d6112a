///usr/bin/env true; exec jbang "$0" "$@"
//JAVA 17+
// The serial collector and the first-tier compiler need the least memory and CPU time.
//RUNTIME_OPTIONS -XX:+UseSerialGC -XX:TieredStopAtLevel=1 -Xmx128m
//JAVA_TOOL_OPTIONS may select a second collector, with which the JVM would not start.
//RUNTIME_OPTIONS -XX:-UseG1GC -XX:-UseParallelGC -XX:-UseZGC -XX:-UseShenandoahGC
//COMPILE_OPTIONS --release 17 -XDstringConcat=inline -J-XX:TieredStopAtLevel=1
//DEPS io.github.rollcall:rollcall-parent:0.3.0@pom
//DEPS io.github.rollcall:rollcall:0.3.0
//DEPS org.ow2.asm:asm

import io.github.rollcall.install.Bundle;
import io.github.rollcall.install.Installer;
import io.github.rollcall.tool.ExitCode;
import io.github.rollcall.tool.RollcallException;
import io.github.rollcall.tool.Tool;
import java.io.IOException;
import java.nio.file.FileSystemException;
import java.nio.file.Path;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
        name = "install",
        header = "Turns a tool into a fast, offline command.",
        description = {
            "",
            "Leaves one command a tool that starts without JBang, Maven or network: its jars, a class archive for the JDK"
                    + " that runs this, recorded while the tool runs, and a launcher. Run it again to upgrade.",
            ""
        },
        footer = "  ./jbang install clustercron elb-presence")
class Install extends Tool {
    @Parameters(paramLabel = "TOOL", arity = "1..*", description = "Such as clustercron.")
    private List<String> tools;

    @Option(names = "--to", paramLabel = "DIR", description = "Where the command goes (default: ${DEFAULT-VALUE}).")
    private Path to = Path.of("/usr/local/bin");

    @Option(names = "--lib-dir", paramLabel = "DIR", description = "Where jars go (default: lib/rollcall beside it).")
    private Path libDir;

    @Option(names = "--bundle", paramLabel = "DIR", description = "Make archives with a Java runtime in DIR instead.")
    private Path bundle;

    @Option(names = "--deb", description = "Make a Debian package of each bundle, too.")
    private boolean deb;

    @Option(names = "--systemd", description = "Write the tool's systemd units, too.")
    private boolean systemd;

    @Option(names = "--unit-dir", paramLabel = "DIR", description = "Where units go (default: ${DEFAULT-VALUE}).")
    private Path unitDir = Path.of("/usr/local/lib/systemd/system");

    @Option(names = "--remove", description = "Remove the command with all that it has.")
    private boolean remove;

    @Option(
            names = "--from",
            paramLabel = "DIR|CATALOG",
            defaultValue = "${env:ROLLCALL_HOME}",
            description = "The checkout with the tools, or a JBang catalog (default: the checkout of the ./jbang which"
                    + " started this).")
    private String from;

    public static void main(String... args) {
        Tool.main(new Install(), args);
    }

    @Override
    public Integer call() throws InterruptedException {
        Installer installer = new Installer(to, libDir, systemd ? unitDir.toAbsolutePath() : null);
        check(!deb || bundle != null, "--deb makes a package of a bundle: give --bundle DIR, too");
        try {
            if (remove) {
                installer.remove(tools);
            } else if (from == null || from.isEmpty()) {
                throw usage("which tools? Start this by the ./jbang of a checkout, or give --from");
            } else if (bundle != null) {
                new Bundle(from, deb).make(tools, bundle);
            } else {
                installer.install(tools, from);
            }
        } catch (IOException e) {
            String folders = bundle != null ? bundle.toString() : to + (libDir == null ? "" : " and " + libDir);
            String wayOut = e instanceof FileSystemException ? " (run this as root, or give another DIR)" : "";
            throw RollcallException.of(ExitCode.CONFIG, "cannot write to " + folders + wayOut, e);
        }
        return ExitCode.OK;
    }
}
