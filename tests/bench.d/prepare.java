///usr/bin/env true; exec jbang "$0" "$@"
//DESCRIPTION Builds the commands that the benchmarks run, and prints the sizes of the bundles.
//JAVA 25+
//COMPILE_OPTIONS -J-XX:TieredStopAtLevel=1 -J-XX:+UseSerialGC
//RUNTIME_OPTIONS -Djava.util.logging.config.file=/dev/null
//DEPS io.github.rollcall:rollcall-parent:0.22.0@pom
//DEPS io.github.rollcall:rollcall:0.22.0
//DEPS software.amazon.awssdk:autoscaling
//DEPS software.amazon.awssdk:elasticloadbalancing
//DEPS software.amazon.awssdk:elasticloadbalancingv2
//DEPS software.amazon.awssdk:ec2
//DEPS software.amazon.awssdk:route53
//DEPS software.amazon.awssdk:s3
//DEPS software.amazon.awssdk:sts
//DEPS software.amazon.awssdk:url-connection-client
//DEPS io.etcd:jetcd-core
//DEPS io.prometheus:prometheus-metrics-core
//DEPS io.prometheus:prometheus-metrics-exposition-textformats
//DEPS org.wiremock:wiremock:3.13.3
//DEPS org.awaitility:awaitility:4.4.1
//SOURCES ../src/main/java/io/github/rollcall/harness/*.java

import io.github.rollcall.harness.Bundles;
import io.github.rollcall.harness.Measurements;
import io.github.rollcall.harness.ToolRunner;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.NullMarked;

/** With {@code tests/bench --commands}, later benchmarks use these commands and start measuring immediately. */
@NullMarked
class PrepareBench {
    public static void main(String... args) throws IOException {
        Measurements sizes = new Measurements();
        for (String tool : List.of("clustercron", "elb-presence", "etcd-aws-cluster", "etcd-presence", "lbmanager")) {
            System.err.println("building " + tool);
            ToolRunner.ways(tool);
            Path bundle = ToolRunner.commandsFolder().resolve("bundles").resolve(Bundles.fileName(tool, ".tar.gz"));
            Path root = Bundles.root(tool, ToolRunner.commandsFolder().resolve("unpacked"));
            String usage =
                    ToolRunner.command("du", "-sk", root.toString()).run().out();
            sizes.add(tool, "download MiB", Files.size(bundle) / 1048576.0);
            sizes.add(tool, "on disk MiB", Long.parseLong(usage.split("\t", -1)[0]) / 1024.0);
        }
        System.out.printf("bundles%n%s", sizes);
        System.exit(0);
    }
}
