import io.github.rollcall.tool.ExitCode;
import java.util.List;
import org.jspecify.annotations.NullMarked;

/** Shows the command rollcall, which an operator runs on a laptop. */
@NullMarked
final class OperatorParts {
    private static final String GROUP = "site";

    /** Stands for a deployment through SSH. Its arguments are the instance's ID and the release. */
    private static final String DEPLOY = """
            #!/bin/sh
            if [ "$2" = 2.0 ]; then
              echo "release $2 does not start on $1" >&2
              exit 1
            fi
            echo "release $2 is running on $1"
            """;

    private final Page page;
    private final Commands commands;
    private final Fleet fleet;
    private final String jbang;

    OperatorParts(Page page, Commands commands, Fleet fleet, String jbang) {
        this.page = page;
        this.commands = commands;
        this.fleet = fleet;
        this.jbang = jbang;
    }

    void findFaultsAndKeepOut() {
        List<Node> nodes = fleet.nodes();
        Node first = nodes.get(0);
        String presence = jbang + " elb-presence --target-group " + GROUP + ":8000";
        String daemonCommand = presence + " --drain-timeout 5s";
        fleet.addTargetGroup(GROUP);
        fleet.addListener(GROUP);
        page.text("All nodes join the new target group `" + GROUP + "`:");
        Commands.Job daemon = commands.start(first, daemonCommand, "elb-presence: ready");
        commands.together(nodes.subList(1, 3), presence + " --register-only");

        findFaults(first, nodes.get(2));

        page.text("The operator takes node `" + first.name() + "` out to repair it. The command writes a cordon into"
                + " the instance's tags, and takes at least 15 seconds:");
        commands.run(fleet.laptop(), jbang + " rollcall take-out " + Fleet.nameTag(first) + " --reason \"bad disk\"");
        page.text("The node stays out, even if its elb-presence is restarted:");
        daemon.end();
        daemon = commands.start(first, daemonCommand, "elb-presence: ready");
        page.table(fleet.table());
        page.text("Any colleague can put it back:");
        commands.run(fleet.laptop(), jbang + " rollcall put-back " + Fleet.nameTag(first));
        page.table(fleet.table());

        rollReleases();
        daemon.end();
    }

    private void rollReleases() {
        String roll = jbang + " rollcall roll tg/" + GROUP + " --parallel 2 --keep-others -- \\\n    "
                + Commands.quoted(fleet.addProgram("deploy", DEPLOY)) + " {} ";
        page.text(
                "A roll deploys a release while each node is out of service. `--keep-others` leaves its other"
                        + " ports in their load balancers. The first node has its turn alone, so a bad release reaches only that node, which stays out:");
        commands.runFailing(fleet.laptop(), roll + "2.0", ExitCode.TEMPORARY);
        page.table(fleet.table());
        page.text("The roll of the corrected release starts with that node, and then changes two nodes at once:");
        commands.run(fleet.laptop(), roll + "2.1");
        page.table(fleet.table());
    }

    private void findFaults(Node master, Node stopped) {
        String store = "--store s3://" + fleet.addBucket("jobs") + "/cron";
        page.text("A job fails on node `" + master.name() + "`, and somebody stops node `" + stopped.name() + "`:");
        commands.run(master, jbang + " clustercron --job cleanup --slot 1d " + store + " \\\n    asg self false");
        fleet.whileStopped(stopped, () -> {
            page.text("One command on a laptop finds both problems:");
            commands.runFailing(fleet.laptop(), jbang + " rollcall status tg/" + GROUP + " " + store, 2);
        });
        page.text("Node `" + stopped.name() + "` is started again.");
    }
}
