///usr/bin/env true; exec jbang "$0" "$@"
//JAVA 25+
// In a checkout, first run ./jbang --version once to build these libraries.
//DEPS io.github.rollcall:rollcall-parent:0.22.0@pom
//DEPS io.github.rollcall:rollcall-loadbalancer:0.22.0

import io.github.rollcall.aws.AwsOptions;
import io.github.rollcall.loadbalancer.ClassicLoadBalancer;
import io.github.rollcall.loadbalancer.LoadBalancer;
import io.github.rollcall.loadbalancer.MemberHealth;
import io.github.rollcall.tool.ExitCode;
import io.github.rollcall.tool.Log;
import io.github.rollcall.tool.RollcallException;
import io.github.rollcall.tool.Tool;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.NullMarked;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import software.amazon.awssdk.services.elasticloadbalancing.ElasticLoadBalancingClient;

/** A command that gets its options, its error messages and its exit codes from the library. */
@NullMarked
@Command(
        name = "elb-wait",
        version = "elb-wait 1.0",
        description = "Waits until every member of a classic load balancer is in service.")
class ElbWait extends Tool {
    @Parameters(paramLabel = "LOAD_BALANCER")
    String name = "";

    @Option(names = "--timeout", description = "How long to wait (default: 5m).")
    Duration timeout = Duration.ofMinutes(5);

    @Mixin
    AwsOptions aws;

    public static void main(String... args) {
        Tool.main(new ElbWait(), args);
    }

    @Override
    public Integer call() throws InterruptedException {
        LoadBalancer elb = new ClassicLoadBalancer(aws.clients().client(ElasticLoadBalancingClient.builder()), name);
        long end = System.nanoTime() + timeout.toNanos();
        while (true) {
            List<MemberHealth> missing = elb.health().stream()
                    .filter(member -> member.state() != MemberHealth.State.IN_SERVICE)
                    .toList();
            if (missing.isEmpty()) {
                return ExitCode.OK;
            }
            if (System.nanoTime() - end > 0) {
                throw new RollcallException(
                        ExitCode.TEMPORARY, missing.size() + " members of " + name + " are not in service");
            }
            missing.forEach(m -> Log.of("elb/" + name).info("waiting", "member", m.member(), "state", m.word()));
            Thread.sleep(2_000);
        }
    }
}
