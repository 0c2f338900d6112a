///usr/bin/env true; exec jbang "$0" "$@"
//JAVA 17+
//RUNTIME_OPTIONS -XX:+UseSerialGC -XX:TieredStopAtLevel=1 -XX:CompileThresholdScaling=3 -Xms8m
//RUNTIME_OPTIONS -Djdk.reflect.useNativeAccessorOnly=true -Dsun.reflect.inflationThreshold=10000
//RUNTIME_OPTIONS -Dio.netty.jfr.enabled=false
//RUNTIME_OPTIONS -Dsun.misc.unsafe.memory.access=allow --enable-native-access=ALL-UNNAMED
//RUNTIME_OPTIONS -Dio.netty.allocator.type=unpooled
//RUNTIME_OPTIONS -XX:+IgnoreUnrecognizedVMOptions -XX:TrimNativeHeapInterval=30000
//COMPILE_OPTIONS --release 17 -XDstringConcat=inline -J-XX:TieredStopAtLevel=1 -J-XX:+UseSerialGC
//DEPS io.github.rollcall:rollcall-parent:0.3.0@pom
//DEPS io.github.rollcall:rollcall:0.3.0
//DEPS io.etcd:jetcd-core
//DEPS com.github.docker-java:docker-java-core
//DEPS com.github.docker-java:docker-java-transport-zerodep
//DEPS io.prometheus:prometheus-metrics-core
//DEPS io.prometheus:prometheus-metrics-exposition-textformats
//DEPS net.java.dev.jna:jna

import io.github.rollcall.containers.DockerContainers;
import io.github.rollcall.containers.EtcdPresenceService;
import io.github.rollcall.containers.PresenceOptions;
import io.github.rollcall.etcd.EtcdOptions;
import io.github.rollcall.process.MonitoringOptions;
import io.github.rollcall.tool.Tool;
import java.time.Duration;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

@Command(
        name = "etcd-presence",
        header = "Keeps the ports of Docker containers in etcd while they run.",
        description = {
            "",
            "For each published port of a running container etcd has ROOT/NAME/PORT/host and ROOT/NAME/PORT/port, under a"
                    + " lease, so that they go when the container stops, and when this tool or its host dies."
        },
        footer = "  etcd-presence --all --host-ip 10.0.1.7")
class EtcdPresence extends Tool {
    @Mixin
    private PresenceOptions presence;

    @Option(
            names = "--docker-host",
            paramLabel = "URL",
            description =
                    "Where Docker is (default: DOCKER_HOST, else docker's context, else unix:///var/run/docker.sock).")
    private String dockerHost;

    @Mixin
    private EtcdOptions etcd;

    @Mixin
    private MonitoringOptions monitoring;

    public static void main(String... args) {
        Tool.main(new EtcdPresence(), args);
    }

    @Override
    public Integer call() {
        DockerContainers docker = new DockerContainers(dockerHost, environment(), Duration.ofSeconds(10));
        return new EtcdPresenceService(
                        docker, etcd.connect(Duration.ofSeconds(5)), presence, monitoring.monitoring(), stopOnSignals())
                .run();
    }
}
