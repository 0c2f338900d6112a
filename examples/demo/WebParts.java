import io.github.rollcall.harness.MetadataServer;
import io.github.rollcall.tool.ExitCode;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** Shows clustercron and elb-presence, which need only AWS. */
@NullMarked
final class WebParts {
    private final Page page;
    private final Commands commands;
    private final Fleet fleet;
    private final String jbang;
    private Commands.@Nullable Job presence;

    WebParts(Page page, Commands commands, Fleet fleet, String jbang) {
        this.page = page;
        this.commands = commands;
        this.fleet = fleet;
        this.jbang = jbang;
    }

    void cron() {
        List<Node> nodes = fleet.nodes();
        String store = "--store s3://" + fleet.addBucket("jobs") + "/cron";
        String job =
                jbang + " clustercron -v --job report --slot 1d " + store + " \\\n    asg self echo \"the report\"";
        page.text(
                "Every node has the same line in its crontab. The first healthy node of the group, in alphabetical order"
                        + " of the instance IDs, is the master and runs the job. On the other nodes the exit code is 1:");
        commands.together(nodes, job);
        page.text(
                "With `--slot`, an object in S3 lets the job run only once in each period, even if the master changes."
                        + " A second start on the same day is skipped:");
        commands.run(nodes.get(0), job);
        page.text("S3 also keeps the result, so any node can show whether the job ran:");
        commands.run(nodes.get(1), jbang + " clustercron jobs " + store);
    }

    void presence() {
        List<Node> nodes = fleet.nodes();
        Node first = nodes.get(0);
        String tool = jbang + " elb-presence --elb web --target-group api";
        page.text("`--check` tests a command line without changing anything. Here it finds a mistyped name:");
        commands.runFailing(first, jbang + " elb-presence --target-group apl --register-only --check", ExitCode.CONFIG);
        page.text("The tool registers the node, waits until its health checks pass, and keeps running:");
        presence = commands.start(first, tool + " --drain-timeout 5s", "elb-presence: ready");
        page.table(fleet.table());
        page.text("In a script, one command registers the node, and another shows its state:");
        commands.together(nodes.subList(1, 3), tool + " --register-only");
        commands.run(first, tool + " --status");
        page.table(fleet.table());
    }

    void spotNotice() {
        List<Node> nodes = fleet.nodes();
        Node first = nodes.get(0);
        page.text("Node `" + first.name() + "` gets a Spot notice: EC2 will stop it in two minutes. Its elb-presence"
                + " deregisters it now, so that requests can drain:");
        first.metadata().spotNotice("stop", Instant.now().plusSeconds(120).truncatedTo(ChronoUnit.SECONDS));
        Commands.await(
                "the deregistration",
                () -> !fleet.isRegistered("elb/web", first) && !fleet.isRegistered("tg/api", first));
        Objects.requireNonNull(presence).end();
        first.metadata().without(MetadataServer.SPOT);
        page.table(fleet.table());
        page.text("clustercron can also choose its master from a load balancer. That is now another node:");
        commands.run(nodes.get(1), jbang + " clustercron --explain elb web");
    }
}
