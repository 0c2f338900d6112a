import io.github.rollcall.harness.MetadataServer;
import io.github.rollcall.tool.ExitCode;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** Shows elb-presence and clustercron, which need only AWS. */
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

    void presence() {
        List<Node> nodes = fleet.nodes();
        Node first = nodes.get(0);
        String tool = jbang + " elb-presence --elb web --target-group api";
        page.text("`--check` tests a command line without changing anything. Here it finds a mistyped name:");
        commands.runFailing(first, jbang + " elb-presence --target-group apl --register-only --check", ExitCode.CONFIG);
        page.text("The tool registers the node, waits until its health checks pass, and keeps running:");
        presence = commands.start(first, tool + " --drain-timeout 5s --leave-on spot,scale-in", "elb-presence: ready");
        page.table(fleet.table());
        page.text("In a script, one command registers the node, and another shows its state:");
        commands.together(nodes.subList(1, 3), tool + " --register-only");
        commands.run(first, tool + " --status");
        page.table(fleet.table());
    }

    void master() {
        List<Node> nodes = fleet.nodes();
        Node first = nodes.get(0);
        page.text("Every node has the same line in its crontab. The first node in service, in alphabetical order of the"
                + " instance IDs, is the master and runs the job. On the other nodes the exit code is 1:");
        commands.together(nodes, jbang + " clustercron -v -o elb web echo \"the report\"");

        page.text("Node `" + first.name() + "` gets a Spot notice: EC2 will stop it in two minutes. Its elb-presence"
                + " deregisters it now, so that requests can drain:");
        first.metadata().spotNotice("stop", Instant.now().plusSeconds(120).truncatedTo(ChronoUnit.SECONDS));
        Commands.await(
                "the deregistration",
                () -> !fleet.isRegistered("elb/web", first) && !fleet.isRegistered("tg/api", first));
        Objects.requireNonNull(presence).end();
        first.metadata().without(MetadataServer.SPOT);
        page.table(fleet.table());
        page.text("Another node is now the master:");
        commands.run(nodes.get(1), jbang + " clustercron --explain elb web");
    }

    void slots() {
        Node master = fleet.nodes().get(1);
        page.text("While nodes change, two of them can each conclude that they are the master. With `--slot`, a key in"
                + " etcd lets the job run only once in each period:");
        String once = jbang + " clustercron -v -o --slot 12h --job report elb web echo \"the report\"";
        commands.run(master, once);
        commands.run(master, once);
        page.text("etcd also keeps the result, so any node can show whether the job ran:");
        commands.run(master, jbang + " clustercron jobs");
    }
}
