///usr/bin/env true; exec jbang "$0" "$@"
//DESCRIPTION etcd-aws-cluster beside a shell script that does the naive job with awscli, curl and jq.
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

import io.github.rollcall.etcd.EtcdMember;
import io.github.rollcall.harness.AwsProxy;
import io.github.rollcall.harness.EtcdLab;
import io.github.rollcall.harness.EtcdLab.Node;
import io.github.rollcall.harness.InProcess;
import io.github.rollcall.harness.Measurements;
import io.github.rollcall.harness.Moto;
import io.github.rollcall.harness.TlsFront;
import io.github.rollcall.harness.ToolRun;
import io.github.rollcall.harness.ToolRunner;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;

class EtcdAwsClusterBench {
    private static final String SHELL_NAME = "sh, awscli, curl and jq";

    /** Reads the group, adds this node through the first member that responds, and prints the result. It checks nothing. */
    private static final String SHELL = """
            set -eu
            id=$1 client=$2 peer=$3
            group=$(aws autoscaling describe-auto-scaling-instances --instance-ids "$id" |
              jq -r '.AutoScalingInstances[0].AutoScalingGroupName')
            ids=$(aws autoscaling describe-auto-scaling-groups --auto-scaling-group-names "$group" |
              jq -r '.AutoScalingGroups[0].Instances[].InstanceId')
            nodes=$(aws ec2 describe-instances --instance-ids $ids |
              jq -r '.Reservations[].Instances[] | .InstanceId + " " + .PrivateIpAddress' | sort)
            ip=$(echo "$nodes" | sed -n "s/^$id //p")
            state=new
            list=$(echo "$nodes" | sed "s|\\\\(.*\\\\) \\\\(.*\\\\)|\\\\1=http://\\\\2:$peer|" | paste -sd,)
            for at in $(echo "$nodes" | cut -d' ' -f2); do
              if members=$(curl -sf -m 2 -d '{}' "http://$at:$client/v3/cluster/member/list"); then
                state=existing
                list=$(curl -sf -m 10 -d "{\\"peerURLs\\":[\\"http://$ip:$peer\\"]}" "http://$at:$client/v3/cluster/member/add" |
                  jq -r --arg id "$id" '[.members[] | (.name // $id) + "=" + .peerURLs[0]] | join(",")')
                break
              fi
            done
            echo "ETCD_NAME=$id"
            echo "ETCD_INITIAL_CLUSTER_STATE=$state"
            echo "ETCD_INITIAL_CLUSTER=$list"
            """;

    public static void main(String... args) throws Exception {
        // The clusters are made by the tool in this process, whose AWS is moto.
        System.setProperty("aws.accessKeyId", "AKIAROLLCALLTEST");
        System.setProperty("aws.secretAccessKey", "test");
        System.setProperty("aws.region", Moto.REGION);
        int runs = args.length == 2 ? Integer.parseInt(args[1]) : 3;
        progress("building the tool");
        Map<String, Function<Node, ToolRunner>> contestants = new LinkedHashMap<>();
        ToolRunner.ways("etcd-aws-cluster").forEach((name, tool) -> contestants.put(name, node -> node.own(tool)));
        contestants.put(SHELL_NAME, EtcdAwsClusterBench::shell);
        System.out.printf("etcd-aws-cluster, %d runs in turn after one warm-up run%n", runs);
        System.out.printf("%njoin, to a cluster of 3%n%s", joining(contestants, runs));
        System.out.printf(
                "%nnew, on the last node of a group of 3 while the others wait%n%s", founding(contestants, runs));
        System.exit(0);
    }

    private static Measurements joining(Map<String, Function<Node, ToolRunner>> contestants, int runs)
            throws InterruptedException {
        Measurements results = new Measurements();
        progress("starting a cluster");
        try (EtcdLab cluster = EtcdLab.cluster(3);
                TlsFront aws = TlsFront.before(cluster.aws.url()).warmedUp()) {
            Node newcomer = cluster.scale(4).get(0);
            // etcd rejects additions for five seconds after a start.
            Thread.sleep(6_000);
            for (int run = 0; run <= runs; run++) {
                progress("join, " + (run == 0 ? "warm-up" : "run " + run + " of " + runs));
                for (Map.Entry<String, Function<Node, ToolRunner>> c : contestants.entrySet()) {
                    Measurements into = run == 0 ? new Measurements() : results;
                    into.addRun(c.getKey(), c.getValue().apply(newcomer), aws);
                    removeUnstarted(cluster);
                }
                results.addRatiosToBundle("etcd-aws-cluster", aws::row);
            }
        }
        return results;
    }

    private static Measurements founding(Map<String, Function<Node, ToolRunner>> contestants, int runs) {
        Measurements results = new Measurements();
        try (EtcdLab empty = EtcdLab.of(3);
                TlsFront aws = TlsFront.before(empty.aws.url()).warmedUp();
                AwsProxy theirs = AwsProxy.before(Moto.shared())) {
            List<Node> nodes = empty.nodes();
            for (int run = 0; run <= runs; run++) {
                progress("new, " + (run == 0 ? "warm-up" : "run " + run + " of " + runs));
                for (Map.Entry<String, Function<Node, ToolRunner>> c : contestants.entrySet()) {
                    List<ToolRun> others =
                            c.getKey().equals(SHELL_NAME) ? List.of() : waiting(nodes.subList(1, 3), theirs);
                    Measurements into = run == 0 ? new Measurements() : results;
                    into.addRun(c.getKey(), c.getValue().apply(nodes.get(0)), aws);
                    others.forEach(ToolRun::exit);
                }
                results.addRatiosToBundle("etcd-aws-cluster", aws::row);
            }
        }
        return results;
    }

    private static void progress(String step) {
        System.err.println("etcd-aws-cluster: " + step);
    }

    /**
     * Starts the tool on the other founders, and returns when they wait for the measured node. They run in this process, because
     * on real instances they would not compete with it for the processors. Their calls to AWS are not counted.
     */
    private static List<ToolRun> waiting(List<Node> nodes, AwsProxy theirs) {
        List<InProcess.Run> runs = nodes.stream()
                .map(node -> node.toolWithVariables().aws(theirs.url()).start())
                .toList();
        runs.forEach(run -> run.says("has not reported that it has no data"));
        return List.copyOf(runs);
    }

    private static ToolRunner shell(Node node) {
        return node.withAws(ToolRunner.command(
                        "sh", "-c", SHELL, "sh", node.id, port(node.clientUrl()), port(node.peerUrl())))
                .env("AWS_DEFAULT_REGION", Moto.REGION);
    }

    private static String port(String url) {
        return url.replaceFirst(".*:", "");
    }

    private static void removeUnstarted(EtcdLab lab) throws InterruptedException {
        for (EtcdMember m : lab.members()) {
            if (!m.hasStarted()) {
                lab.serving().get(0).etcd().cluster().remove(m.id());
            }
        }
        Thread.sleep(200);
    }
}
