package io.github.rollcall.harness.traffic;

import io.github.rollcall.harness.Servers;
import io.github.rollcall.harness.ToolCommand;
import io.github.rollcall.harness.ToolRunner;
import java.util.Optional;

/**
 * A way to keep a host in its target group.
 *
 * @param daemon the program that runs beside the web server, if any. It logs {@code ": ready"} when it has registered the host.
 * @param runsServer whether the server is the daemon's command
 */
public record Contender(String name, Optional<ToolCommand> daemon, boolean runsServer) {
    /** Only Auto Scaling and the health checks take a host out of service. */
    public static final Contender NO_TOOL = new Contender("no tool", Optional.empty(), false);

    private static final String BOTO3 = """
            import os, signal, sys, boto3
            signal.pthread_sigmask(signal.SIG_BLOCK, [signal.SIGTERM])
            elb = boto3.client("elbv2", region_name=os.environ["AWS_REGION"])
            group = elb.describe_target_groups(Names=[os.environ["TARGET_GROUP"]])["TargetGroups"][0]
            target = {"TargetGroupArn": group["TargetGroupArn"], "Targets": [{"Id": os.environ["HOST_ID"]}]}
            elb.register_targets(**target)
            print("script: ready", file=sys.stderr, flush=True)
            signal.sigwait([signal.SIGTERM])
            elb.deregister_targets(**target)
            """;

    /** Returns a script that registers the host, and on SIGTERM deregisters it and exits. */
    public static Contender boto3() {
        return new Contender(
                "boto3 script", Optional.of(ToolRunner.command(Servers.pythonOfMoto(), "-c", BOTO3)), false);
    }

    /** Returns elb-presence with the command line and the variable of {@code elb-presence@.service}, and with these {@code OPTIONS}. */
    public static Contender unit(ToolCommand tool, String... options) {
        return new Contender(
                ("elb-presence@ " + String.join(" ", options)).strip(),
                Optional.of(tool.env("ROLLCALL_UNIT", "elb-presence@")
                        .args("--drain-timeout", "60s", "--leave-on", "spot,scale-in")
                        .args(options)),
                false);
    }

    /** Returns elb-presence without options, outside systemd and with the server as its command. */
    public static Contender withCommand(ToolCommand tool) {
        return new Contender("elb-presence -- server", Optional.of(tool), true);
    }
}
