///usr/bin/env true; exec jbang "$0" "$@"
// Shows clustercron's master of each fleet. A name without a prefix, such as tg/, is a classic load balancer.
// Usage: who-is-master.jsh FLEET...
//JAVA 17+
//DEPS io.github.rollcall:rollcall-parent:0.13.0@pom
//DEPS io.github.rollcall:rollcall-scripting:0.13.0

import io.github.rollcall.aws.AwsOptions
import io.github.rollcall.script.*
import io.github.rollcall.tool.*

// A missing region is an error of the whole run, and not of one row.
try {
    new AwsOptions().clients().region();
} catch (RollcallException e) {
    System.err.println("who-is-master: " + e.getMessage());
    System.exit(e.exit());
}

var rc = Rollcall.open()
var table = new TextTable("LOAD BALANCER", "MASTER", "WHY")
for (String given : args) {
    String name = given.contains("/") ? given : "elb/" + given;
    try {
        Master master = rc.master(name);
        table.row(name, master.id().orElse(null), master.reason());
    } catch (RollcallException e) {
        table.row(name, "?", e.getMessage());
    }
}
System.out.print(table)
