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
import io.github.rollcall.install.Publisher;
import io.github.rollcall.tool.ExitCode;
import io.github.rollcall.tool.Tool;
import java.nio.file.Path;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

@Command(
        name = "publish",
        header = "Makes a folder for a web server from which JBang runs the tools.",
        description = {
            "",
            "Writes a catalog, the scripts, the library as a Maven repository, bundles of the tools with a Java runtime,"
                    + " cloud-init files, checksums and a page that names the commands to type, for any static web server or"
                    + " bucket. Run it again to publish a newer version: earlier versions of the library stay."
        },
        footer = "  ./jbang publish --to /srv/www/rollcall --url https://tools.example.com/rollcall")
class Publish extends Tool {
    @Option(names = "--to", paramLabel = "DIR", required = true, description = "The folder.")
    private Path to;

    @Option(names = "--url", paramLabel = "URL", required = true, description = "Where clients will find the folder.")
    private String url;

    public static void main(String... args) {
        Tool.main(new Publish(), args);
    }

    @Override
    public Integer call() throws InterruptedException {
        String checkout = System.getenv("ROLLCALL_HOME");
        if (checkout == null) {
            throw usage("which tools? Start this by the ./jbang of a checkout");
        }
        new Publisher(Path.of(checkout), Path.of(System.getenv("JBANG_REPO")), new Bundle(checkout, false)::make)
                .publish(to, url);
        return ExitCode.OK;
    }
}
