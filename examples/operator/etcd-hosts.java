///usr/bin/env true; exec jbang "$0" "$@"
//DESCRIPTION Prints the members of an etcd cluster as a host list, for pssh, Ansible or a loop.
//JAVA 25+
//COMPILE_OPTIONS --release 25
//RUNTIME_OPTIONS -XX:+UseSerialGC -XX:TieredStopAtLevel=1
// In a checkout, first run ./jbang --version once to build these libraries.
//DEPS io.github.rollcall:rollcall-parent:0.22.0@pom
//DEPS io.github.rollcall:rollcall-scripting:0.22.0

import io.github.rollcall.etcd.EtcdOptions;
import io.github.rollcall.script.Rollcall;
import io.github.rollcall.tool.ExitCode;
import io.github.rollcall.tool.Tool;
import org.jspecify.annotations.NullMarked;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

@NullMarked
@Command(
        name = "etcd-hosts",
        description = "Prints the address of each etcd member that has started, one per line.",
        footer = "  for host in $(etcd-hosts.java); do ssh $host uptime; done")
class EtcdHosts extends Tool {
    @Mixin
    private EtcdOptions etcd;

    public static void main(String... args) {
        Tool.main(new EtcdHosts(), args);
    }

    @Override
    public Integer call() {
        try (Rollcall rc = Rollcall.of(etcd)) {
            rc.etcdMembers().stream()
                    .flatMap(member -> member.address().stream())
                    .sorted()
                    .forEach(System.out::println);
        }
        return ExitCode.OK;
    }
}
