///usr/bin/env true; exec jbang "$0" "$@"
//DESCRIPTION Prints the members of an etcd cluster as a host list, for pssh, ansible or a loop.
//JAVA 17+
//COMPILE_OPTIONS --release 17
//RUNTIME_OPTIONS -XX:+UseSerialGC -XX:TieredStopAtLevel=1
//DEPS io.github.rollcall:rollcall-parent:0.4.0@pom
//DEPS io.github.rollcall:rollcall:0.4.0
//DEPS io.etcd:jetcd-core

import io.github.rollcall.etcd.EtcdConnection;
import io.github.rollcall.etcd.EtcdMember;
import io.github.rollcall.etcd.EtcdOptions;
import io.github.rollcall.etcd.EtcdUrls;
import io.github.rollcall.tool.ExitCode;
import io.github.rollcall.tool.Tool;
import java.time.Duration;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

@Command(
        name = "etcd-hosts",
        description = "Prints an address of each member: for host in $(etcd-hosts.java); do ssh $host uptime; done")
class EtcdHosts extends Tool {
    @Mixin
    private EtcdOptions etcd;

    public static void main(String... args) {
        main(new EtcdHosts(), args);
    }

    @Override
    public Integer call() {
        try (EtcdConnection connection = etcd.connect(Duration.ofSeconds(5))) {
            connection.cluster().members().members().stream()
                    .filter(EtcdMember::hasStarted)
                    .map(member -> EtcdUrls.address(member.clientUrls().get(0)))
                    .sorted()
                    .forEach(System.out::println);
        }
        return ExitCode.OK;
    }
}
