///usr/bin/env true; exec jbang "$0" "$@"
//DESCRIPTION Prints which load balancers have other members than lbmanager's keys in etcd say.
//JAVA 17+
//COMPILE_OPTIONS --release 17
//RUNTIME_OPTIONS -XX:+UseSerialGC -XX:TieredStopAtLevel=1
//DEPS io.github.rollcall:rollcall-parent:0.4.0@pom
//DEPS io.github.rollcall:rollcall:0.4.0
//DEPS io.etcd:jetcd-core
//DEPS software.amazon.awssdk:elasticloadbalancing
//DEPS software.amazon.awssdk:elasticloadbalancingv2
//DEPS software.amazon.awssdk:route53
//DEPS software.amazon.awssdk:sts
//DEPS software.amazon.awssdk:url-connection-client

import io.github.rollcall.aws.AwsOptions;
import io.github.rollcall.etcd.EtcdConnection;
import io.github.rollcall.etcd.EtcdOptions;
import io.github.rollcall.etcd.PrefixWatcher;
import io.github.rollcall.lbmanager.DesiredState;
import io.github.rollcall.lbmanager.api.LoadBalancerApis;
import io.github.rollcall.lbmanager.api.LoadBalancerId;
import io.github.rollcall.lbmanager.api.MemberSnapshot;
import io.github.rollcall.loadbalancer.Member;
import io.github.rollcall.tool.TextTable;
import io.github.rollcall.tool.Tool;
import java.time.Duration;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

@Command(name = "etcd-disagrees", description = "Exits with 1 when a load balancer has other members than etcd says.")
class EtcdDisagrees extends Tool {
    @Mixin
    private AwsOptions aws;

    @Mixin
    private EtcdOptions etcd;

    public static void main(String... args) {
        main(new EtcdDisagrees(), args);
    }

    @Override
    public Integer call() {
        TextTable table = new TextTable("LOAD BALANCER", "ONLY IN ETCD", "ONLY IN AWS");
        boolean agree = true;
        LoadBalancerApis balancers = new LoadBalancerApis(aws.clients(), 10, () -> {});
        DesiredState keys = keys();
        for (LoadBalancerId name : new TreeSet<>(keys.balancers())) {
            MemberSnapshot reading = balancers.of(name).members(Set.of(name)).get(name);
            if (reading == null || reading.problem() != null) {
                table.row(
                        name,
                        "?",
                        reading == null ? "there is no such" : reading.problem().getMessage());
                agree = false;
                continue;
            }
            Set<Member> desired = reading.complete(keys.members(name).members());
            if (!desired.equals(reading.members())) {
                table.row(name, without(desired, reading.members()), without(reading.members(), desired));
                agree = false;
            }
        }
        System.out.print(agree ? "" : table);
        return agree ? 0 : 1;
    }

    private DesiredState keys() {
        DesiredState keys = new DesiredState("/lbManager");
        try (EtcdConnection connection = etcd.connect(Duration.ofSeconds(5))) {
            new PrefixWatcher(connection, "/lbManager/", Duration.ofMinutes(1), keys::apply, why -> {}).readOnce();
        }
        return keys;
    }

    private static String without(Set<Member> members, Set<Member> others) {
        return members.stream()
                .filter(member -> !others.contains(member))
                .map(Member::toString)
                .sorted()
                .collect(Collectors.joining(" "));
    }
}
