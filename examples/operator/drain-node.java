///usr/bin/env true; exec jbang "$0" "$@"
//DESCRIPTION Takes an instance out of every load balancer of the region, and waits until it is drained.
//JAVA 25+
//COMPILE_OPTIONS --release 25
//RUNTIME_OPTIONS -XX:+UseSerialGC -XX:TieredStopAtLevel=1
// In a checkout, first run ./jbang --version once to build these libraries.
//DEPS io.github.rollcall:rollcall-parent:0.21.0@pom
//DEPS io.github.rollcall:rollcall-scripting:0.21.0

import io.github.rollcall.aws.AwsOptions;
import io.github.rollcall.script.Registration;
import io.github.rollcall.script.Rollcall;
import io.github.rollcall.tool.ExitCode;
import io.github.rollcall.tool.RollcallException;
import io.github.rollcall.tool.Tool;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@NullMarked
@Command(
        name = "drain-node",
        description = "Takes an instance out of every load balancer, and waits until it is drained."
                + " The last healthy member stays in service.")
class DrainNode extends Tool {
    @Parameters(paramLabel = "INSTANCE", description = "The instance ID, or an address in target groups of type ip.")
    private String instance = "";

    @Option(
            names = "--timeout",
            description = "How long to wait. It must exceed the deregistration delay (default: 10m).")
    private Duration timeout = Duration.ofMinutes(10);

    @Option(names = "--vpc", description = "The VPC of the address. Required if the region has several VPCs.")
    private @Nullable String vpc;

    @Mixin
    private AwsOptions.WithProfile aws;

    public static void main(String... args) {
        Tool.main(new DrainNode(), args);
    }

    @Override
    public Integer call() {
        Rollcall rc = Rollcall.of(aws);
        List<Registration> members = vpc == null ? rc.registrations(instance) : rc.registrations(instance, vpc);
        if (members.isEmpty()) {
            // If an earlier run took it out, the search has logged how to bring it back.
            throw new RollcallException(ExitCode.CONFIG, instance + " is in no load balancer of this region");
        }
        rc.takeOutUnlessLast(members, timeout);
        return ExitCode.OK;
    }
}
