///usr/bin/env true; exec jbang "$0" "$@"
//JAVA 25+
// The serial collector and the first-tier compiler need the least memory and CPU time.
//RUNTIME_OPTIONS -XX:+UseSerialGC -XX:TieredStopAtLevel=1 -Xmx96m
// The variable JAVA_TOOL_OPTIONS may select a second collector, with which the JVM would not start.
//RUNTIME_OPTIONS -XX:-UseG1GC -XX:-UseParallelGC -XX:-UseZGC -XX:-UseShenandoahGC
//COMPILE_OPTIONS --release 25 -XDstringConcat=inline -J-XX:TieredStopAtLevel=1
// In a checkout, first run ./jbang --version once to build these libraries.
//DEPS io.github.rollcall:rollcall-parent:0.22.0@pom
//DEPS io.github.rollcall:rollcall-core:0.22.0
//DEPS software.amazon.awssdk:autoscaling
//DEPS software.amazon.awssdk:ec2
//DEPS software.amazon.awssdk:elasticloadbalancing
//DEPS software.amazon.awssdk:elasticloadbalancingv2
//DEPS software.amazon.awssdk:route53
//DEPS software.amazon.awssdk:s3
//DEPS software.amazon.awssdk:url-connection-client
//DEPS org.awaitility:awaitility:4.4.1
//SOURCES demo/ClusterParts.java
//SOURCES demo/Commands.java
//SOURCES demo/Fleet.java
//SOURCES demo/Lab.java
//SOURCES demo/Node.java
//SOURCES demo/OperatorParts.java
//SOURCES demo/Page.java
//SOURCES demo/RegistryParts.java
//SOURCES demo/WebParts.java
//SOURCES ../tests/src/main/java/io/github/rollcall/harness/DockerServer.java
//SOURCES ../tests/src/main/java/io/github/rollcall/harness/MetadataServer.java
//SOURCES ../tests/src/main/java/io/github/rollcall/harness/Moto.java
//SOURCES ../tests/src/main/java/io/github/rollcall/harness/MotoProcess.java
//SOURCES ../tests/src/main/java/io/github/rollcall/harness/PortRange.java
//SOURCES ../tests/src/main/java/io/github/rollcall/harness/Ports.java
//SOURCES ../tests/src/main/java/io/github/rollcall/harness/Servers.java

import io.github.rollcall.tool.ExitCode;
import io.github.rollcall.tool.RollcallException;
import io.github.rollcall.tool.Shutdown;
import io.github.rollcall.tool.TextTable;
import io.github.rollcall.tool.Tool;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

@NullMarked
@Command(
        name = "demo",
        header = "Runs the five tools against local servers, and then removes everything.",
        description = {
            "",
            "moto simulates AWS; etcd and Docker are real. The servers are downloaded if necessary and listen on"
                    + " loopback only. They are removed at the end, also after Ctrl-C. A part that cannot run on this"
                    + " machine is reported and skipped.",
            ""
        },
        footer = "  ./jbang demo --stay")
class Demo extends Tool {
    @Option(names = "--stay", description = "Keep the servers running until Ctrl-C, and print how to use them.")
    private boolean stay;

    @Option(names = "--step", description = "Wait for Enter after each part.")
    private boolean step;

    @Option(
            names = "--fleet-only",
            description = "Start only the simulated fleet for docs/tutorial.md, and keep it until Ctrl-C.")
    private boolean fleetOnly;

    private final Page page = new Page();
    private final Commands commands = new Commands(page);
    private int exitCode = ExitCode.OK;

    public static void main(String... args) {
        main(new Demo(), args);
    }

    @Override
    public Integer call() {
        Lab lab = new Lab(page, commands);
        Runtime.getRuntime().addShutdownHook(new Thread(lab::removeEverything));
        Shutdown.ofProcess().forwardSignals(name -> System.exit(ExitCode.OK), "INT", "TERM", "HUP");
        page.print(page.paint(Page.BOLD, "Rollcall demo"));
        if (fleetOnly) {
            serveFleet(lab);
        } else {
            showTools(lab);
        }
        return exitCode;
    }

    private void serveFleet(Lab lab) {
        Fleet fleet = lab.startFleet(List.of("elb-presence", "clustercron"));
        commands.exported.put("CLUSTERCRON_STORE", "s3://" + fleet.addBucket("jobs") + "/cron");
        page.heading("Next steps");
        prepareTutorial(fleet);
        pause("Press Ctrl-C or Enter to end the demo and remove everything.");
    }

    private void showTools(Lab lab) {
        page.text(
                "This demo runs the five tools on a fleet of three simulated instances. moto simulates AWS; etcd and"
                        + " Docker are real. Everything listens on loopback and is removed at the end. No request goes to AWS.");
        page.table(new TextTable("PART", "WHAT IT SHOWS")
                .row("clustercron", "One node runs a cron job, and S3 records the result.")
                .row("elb-presence", "A node leaves its load balancers on a Spot notice.")
                .row("etcd-aws-cluster", "The group forms an etcd cluster and survives a total loss.")
                .row("etcd-presence", "The ports of running containers are in etcd.")
                .row("lbmanager", "Load balancers follow keys in etcd.")
                .row("rollcall", "An operator finds problems, keeps a node out, and deploys."));
        Lab.Started started = lab.start();
        Fleet fleet = started.fleet();
        ClusterParts cluster = new ClusterParts(page, commands, fleet, lab.jbang());
        WebParts web = new WebParts(page, commands, fleet, lab.jbang());
        RegistryParts registry = new RegistryParts(page, commands, fleet, lab.jbang());

        part("The fleet", Optional.empty(), () -> showFleet(fleet, cluster));
        part("clustercron: one node runs the job", Optional.empty(), () -> {
            lab.awaitTool("clustercron");
            web.cron();
        });
        part("elb-presence: a node is in its load balancers while it runs", Optional.empty(), () -> {
            lab.awaitTool("elb-presence");
            web.presence();
            web.spotNotice();
        });
        Optional<String> noEtcd = part("etcd-aws-cluster: the group becomes an etcd cluster", started.noEtcd(), () -> {
                    lab.awaitTool("etcd-aws-cluster");
                    cluster.createAndReplace();
                    cluster.loseAndRestore();
                    cluster.showEndpoints();
                })
                .map(reason -> "there is no etcd cluster");
        Optional<String> noContainers = noEtcd.or(started::noDocker);
        part("etcd-presence: the ports of containers are in etcd", noContainers, () -> {
            lab.awaitTool("etcd-presence");
            registry.containers();
        });
        Optional<String> noManager = part("lbmanager: load balancers follow keys in etcd", noEtcd, () -> {
            lab.awaitTool("lbmanager");
            registry.manager();
            if (noContainers.isEmpty()) {
                registry.label();
            }
            if (!stay) {
                registry.stopManager();
            }
        });
        part("rollcall: an operator sees and changes the fleet", Optional.empty(), () -> {
            lab.awaitTool("rollcall");
            new OperatorParts(page, commands, fleet, lab.jbang()).findFaultsAndKeepOut();
        });

        page.heading("Next steps");
        if (stay) {
            explainServers(fleet, cluster);
            if (noManager.isEmpty()) {
                page.text("lbmanager is still running. Its status page is " + registry.statusPage());
            }
            pause("Press Ctrl-C or Enter to end the demo and remove everything.");
        } else {
            page.text("`./jbang demo --stay` keeps these servers running, and `docs/tutorial.md` shows what to try with"
                    + " them. `docs/` has a page for each tool. `examples/` has systemd units, cloud-init files, IAM"
                    + " policies and scripts for operators.");
        }
    }

    private void showFleet(Fleet fleet, ClusterParts cluster) {
        // From here on, no command can reach an etcd that is not part of the demo.
        commands.exported.put("ETCDCTL_ENDPOINTS", cluster.endpoints());
        page.text("An Auto Scaling group has three instances. The classic load balancer `web` and the target group"
                + " `api` are empty:");
        page.table(fleet.table());
        page.text("These variables direct each command to the local servers, and select the node that it runs on. For"
                + " node `a` they are:");
        printExports(fleet);
    }

    private void prepareTutorial(Fleet fleet) {
        fleet.addClassic("tutorial");
        page.text("The servers keep running. To use them, for example with `docs/tutorial.md`, open another terminal in"
                + " this folder and set these variables:");
        printExports(fleet);
        page.print("  export SECOND_NODE=" + fleet.nodes().get(1).metadata().url());
    }

    private void explainServers(Fleet fleet, ClusterParts cluster) {
        prepareTutorial(fleet);
        page.text("etcd-aws-cluster also needs the options " + cluster.addressOptions()
                + ". To act as another node, use its metadata service:");
        TextTable table = new TextTable("NODE", "AWS_EC2_METADATA_SERVICE_ENDPOINT");
        fleet.nodes().forEach(node -> table.row(node.name(), node.metadata().url()));
        page.table(table);
    }

    /** Prints the variables of the first node's commands. */
    private void printExports(Fleet fleet) {
        page.print("");
        Stream.of(commands.exported, fleet.nodes().get(0).environment())
                .flatMap(variables -> variables.entrySet().stream())
                .forEach(variable -> page.print("  export " + variable));
    }

    /**
     * Runs one part. If it is skipped or fails, a warning is printed and the demo continues.
     *
     * @param obstacle the reason why the part cannot run, if there is one
     * @return the reason why the part did not complete, if it did not
     */
    private Optional<String> part(String title, Optional<String> obstacle, Runnable part) {
        Optional<String> ended = Optional.of("the demo has ended");
        if (commands.isClosing()) {
            return ended;
        }
        page.heading(title);
        if (obstacle.isPresent()) {
            page.warn("skipped: " + obstacle.get());
            return obstacle;
        }
        Optional<String> failure = Optional.empty();
        try {
            part.run();
        } catch (RuntimeException e) {
            if (commands.isClosing()) {
                return ended;
            }
            failure = Optional.of("this part failed: " + (e instanceof RollcallException ? e.getMessage() : e));
            page.warn(failure.get());
            exitCode = Math.max(exitCode, e instanceof RollcallException known ? known.exit() : ExitCode.SOFTWARE);
        }
        if (step) {
            pause("Press Enter to continue.");
        }
        return failure;
    }

    private void pause(String text) {
        page.print("");
        page.print(page.paint(Page.DIM, text));
        try {
            int read;
            do {
                read = System.in.read();
            } while (read != '\n' && read != -1);
            if (read == -1 && (fleetOnly || (stay && !step))) {
                Thread.sleep(Long.MAX_VALUE);
            }
        } catch (IOException | InterruptedException e) {
            throw new RollcallException(ExitCode.TEMPORARY, "interrupted", e);
        }
    }
}
