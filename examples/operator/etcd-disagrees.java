///usr/bin/env true; exec jbang "$0" "$@"
//DESCRIPTION Lists the load balancers whose members differ from lbmanager's keys in etcd.
//JAVA 25+
//COMPILE_OPTIONS --release 25
//RUNTIME_OPTIONS -XX:+UseSerialGC -XX:TieredStopAtLevel=1
// In a checkout, first run ./jbang --version once to build these libraries.
//DEPS io.github.rollcall:rollcall-parent:0.21.0@pom
//DEPS io.github.rollcall:rollcall-scripting:0.21.0

import io.github.rollcall.aws.AwsOptions;
import io.github.rollcall.etcd.EtcdOptions;
import io.github.rollcall.script.Difference;
import io.github.rollcall.script.Rollcall;
import io.github.rollcall.tool.TextTable;
import io.github.rollcall.tool.Tool;
import java.util.List;
import org.jspecify.annotations.NullMarked;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

@NullMarked
@Command(
        name = "etcd-disagrees",
        description =
                "Lists the load balancers whose members differ from the keys in etcd. Exits with 1 if there are any.")
class EtcdDisagrees extends Tool {
    @Mixin
    private AwsOptions.WithProfile aws;

    @Mixin
    private EtcdOptions etcd;

    public static void main(String... args) {
        Tool.main(new EtcdDisagrees(), args);
    }

    @Override
    public Integer call() {
        List<Difference> differences = Rollcall.of(aws, etcd).differences();
        TextTable table = new TextTable("LOAD BALANCER", "ONLY IN ETCD", "ONLY IN AWS");
        for (Difference one : differences) {
            table.row(
                    one.balancer(),
                    one.problem().isPresent() ? "?" : String.join(" ", one.onlyInEtcd()),
                    one.problem().orElse(String.join(" ", one.onlyInAws())));
        }
        System.out.print(differences.isEmpty() ? "" : table);
        return differences.isEmpty() ? 0 : 1;
    }
}
