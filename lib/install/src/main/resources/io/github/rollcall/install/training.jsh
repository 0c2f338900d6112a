// The shell is trained with this script, which has the usual kinds of snippets and reads both types of load balancer.
import java.util.function.Supplier;
record Host(String name, int port) {}
String describe(Host host) { return host.name() + ":" + host.port(); }
var keys = Map.of("AWS_ACCESS_KEY_ID", "training", "AWS_SECRET_ACCESS_KEY", "training", "AWS_REGION", "us-east-1")
System.out.println(Rollcall.open(keys, "--endpoint-url", args[0]).master("elb/web"))
for (var member : rc.members("tg/api")) {
    if (member != null) {
        printf("%s%n", member);
    }
}
try {
    println(rc.unhealthy("elb/web").stream().map(one -> describe(new Host("" + one, 80))).toList());
} catch (RollcallException e) {
    println(e.getMessage());
}
/exit 0
