///usr/bin/env true; exec jbang "$0" "$@"
// Who is master right now, as clustercron sees it: examples/operator/who-is-master.jsh LOAD_BALANCER...
//JAVA 17+
//RUNTIME_OPTIONS -XX:+UseSerialGC -XX:TieredStopAtLevel=1
//DEPS io.github.rollcall:rollcall-parent:0.4.0@pom
//DEPS io.github.rollcall:rollcall:0.4.0
//DEPS software.amazon.awssdk:elasticloadbalancing
//DEPS software.amazon.awssdk:sts
//DEPS software.amazon.awssdk:url-connection-client

import io.github.rollcall.aws.AwsOptions
import io.github.rollcall.clustercron.MasterElection
import io.github.rollcall.loadbalancer.ClassicLoadBalancer
import io.github.rollcall.tool.*
import software.amazon.awssdk.services.elasticloadbalancing.ElasticLoadBalancingClient

TextTable table = new TextTable("LOAD BALANCER", "MASTER", "WHY")

void add(String name, ElasticLoadBalancingClient elb) {
    try {
        MasterElection choice = MasterElection.of(new ClassicLoadBalancer(elb, name).health(), null, null).certain();
        table.row("elb/" + name, choice.master(), choice.master() == null ? choice.summary() : choice.rule());
    } catch (RollcallException f) {
        table.row("elb/" + name, "?", f.getMessage());
    }
}

try {
    ElasticLoadBalancingClient elb = new AwsOptions().clients().client(ElasticLoadBalancingClient.builder());
    for (String name : args) add(name, elb);
    System.out.print(table);
} catch (RollcallException f) {
    System.err.println("who-is-master: " + f.getMessage());
    System.exit(f.exit());
}
