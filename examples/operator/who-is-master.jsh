///usr/bin/env true; exec jbang "$0" "$@"
//DESCRIPTION Shows clustercron's master of each fleet.
// A name without a prefix, such as tg/, is a classic load balancer.
// Usage: [AWS_PROFILE=NAME] who-is-master.jsh [--region REGION] FLEET...
//JAVA 25+
// In a checkout, first run ./jbang --version once to build these libraries.
//DEPS io.github.rollcall:rollcall-parent:0.22.0@pom
//DEPS io.github.rollcall:rollcall-scripting:0.22.0

import io.github.rollcall.aws.AwsOptions
import io.github.rollcall.script.*
import io.github.rollcall.tool.*
import picocli.CommandLine

@CommandLine.Command(name = "who-is-master")
class WhoIsMaster extends Tool {
    @CommandLine.Parameters(paramLabel = "FLEET")
    List<String> fleets = List.of();

    @CommandLine.Mixin
    AwsOptions.WithProfile aws;

    public Integer call() {
        // A missing region is an error of the whole run, and not of one row.
        aws.clients().region();
        var rc = Rollcall.of(aws);
        var table = new TextTable("LOAD BALANCER", "MASTER", "WHY");
        for (String given : fleets) {
            String name = given.contains("/") ? given : "elb/" + given;
            try {
                Master master = rc.master(name);
                table.row(name, master.id().orElse(null), master.reason());
            } catch (RollcallException e) {
                table.row(name, "?", e.getMessage());
            }
        }
        System.out.print(table);
        return 0;
    }
}

int code = Tool.run(new WhoIsMaster(), System.getenv(), Shutdown.byCode(), args);
if (code != 0) System.exit(code);
