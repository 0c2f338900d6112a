///usr/bin/env true; exec jbang "$0" "$@"
//DESCRIPTION Installs the commands that the benchmarks run.
//JAVA 17+
//COMPILE_OPTIONS -J-XX:TieredStopAtLevel=1 -J-XX:+UseSerialGC
//RUNTIME_OPTIONS -Djava.util.logging.config.file=/dev/null
//DEPS io.github.rollcall:rollcall-parent:0.9.0@pom
//DEPS io.github.rollcall:rollcall:0.9.0
//DEPS software.amazon.awssdk:autoscaling
//DEPS software.amazon.awssdk:elasticloadbalancing
//DEPS software.amazon.awssdk:elasticloadbalancingv2
//DEPS software.amazon.awssdk:ec2
//DEPS software.amazon.awssdk:route53
//DEPS software.amazon.awssdk:s3
//DEPS software.amazon.awssdk:url-connection-client
//DEPS io.etcd:jetcd-core
//DEPS io.prometheus:prometheus-metrics-core
//DEPS io.prometheus:prometheus-metrics-exposition-textformats
//DEPS org.wiremock:wiremock:3.13.2
//DEPS org.awaitility:awaitility:4.3.0
//SOURCES ../src/main/java/io/github/rollcall/harness/*.java

import io.github.rollcall.harness.ToolRunner;
import java.util.List;
import org.jspecify.annotations.NullMarked;

/** With {@code tests/bench --commands}, later benchmarks use these commands and start measuring immediately. */
@NullMarked
class PrepareBench {
    public static void main(String... args) {
        for (String tool : List.of("clustercron", "elb-presence", "etcd-aws-cluster", "etcd-presence", "lbmanager")) {
            System.err.println("installing " + tool);
            ToolRunner.ways(tool);
        }
        System.exit(0);
    }
}
