///usr/bin/env true; exec jbang "$0" "$@"
//JAVA 17+
// The serial collector and the first-tier compiler need the least memory and CPU time.
//RUNTIME_OPTIONS -XX:+UseSerialGC -XX:TieredStopAtLevel=1 -Xmx96m
//JAVA_TOOL_OPTIONS may select a second collector, with which the JVM would not start.
//RUNTIME_OPTIONS -XX:-UseG1GC -XX:-UseParallelGC -XX:-UseZGC -XX:-UseShenandoahGC
//COMPILE_OPTIONS --release 17 -XDstringConcat=inline -J-XX:TieredStopAtLevel=1
//DEPS io.github.rollcall:rollcall-parent:0.3.0@pom
//DEPS io.github.rollcall:rollcall:0.3.0
//DEPS software.amazon.awssdk:autoscaling
//DEPS software.amazon.awssdk:ec2
//DEPS software.amazon.awssdk:elasticloadbalancing
//DEPS software.amazon.awssdk:elasticloadbalancingv2
//DEPS software.amazon.awssdk:route53
//DEPS software.amazon.awssdk:url-connection-client
//DEPS org.awaitility:awaitility:4.3.0
//SOURCES demo/Commands.java
//SOURCES demo/Fleet.java
//SOURCES demo/Node.java
//SOURCES demo/Page.java
//SOURCES ../tests/src/main/java/io/github/rollcall/harness/DockerServer.java
//SOURCES ../tests/src/main/java/io/github/rollcall/harness/MetadataServer.java
//SOURCES ../tests/src/main/java/io/github/rollcall/harness/Moto.java
//SOURCES ../tests/src/main/java/io/github/rollcall/harness/MotoProcess.java
//SOURCES ../tests/src/main/java/io/github/rollcall/harness/Servers.java

import io.github.rollcall.harness.DockerServer;
import io.github.rollcall.harness.Moto;
import io.github.rollcall.harness.Servers;
import io.github.rollcall.tool.ExitCode;
import io.github.rollcall.tool.RollcallException;
import io.github.rollcall.tool.Shutdown;
import io.github.rollcall.tool.TextTable;
import io.github.rollcall.tool.Tool;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.ThreadLocalRandom;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

@Command(
        name = "demo",
        header = "Shows the tools at work on servers of this machine, and removes everything.",
        description = {
            "",
            "AWS is played by moto; etcd and Docker are real. They are found or fetched, listen on loopback only, and"
                    + " are removed at the end, also after Ctrl-C. A part that cannot run here is reported and skipped.",
            ""
        })
class Demo extends Tool {
    @Option(names = "--stay", description = "Leave the servers up until Ctrl-C, and print how to use them by hand.")
    private boolean stay;

    @Option(names = "--step", description = "Wait for Enter after each part.")
    private boolean step;

    private final Page page = new Page();
    private final Commands commands = new Commands(page);
    private final int clientPort = Servers.freePort();
    private final int peerPort = Servers.freePort();

    private Path root;
    private String jbang;
    private Path lab;
    private Moto moto;
    private DockerServer docker;
    private Fleet fleet;
    private Commands.Job presence;

    /** Why there is no etcd, or no Docker, or null where there is. */
    private String noEtcd;

    private String noDocker;

    /** Where lbmanager serves its page, or null before it runs. */
    private String http;

    private int worst;

    public static void main(String... args) {
        main(new Demo(), args);
    }

    @Override
    public Integer call() {
        root = checkout();
        jbang = Path.of("").toAbsolutePath().equals(root) ? "./jbang" : Commands.quoted(root.resolve("jbang"));
        lab = newLab();
        Servers.writeInto(lab);
        Runtime.getRuntime().addShutdownHook(new Thread(this::removeEverything));
        Shutdown.ofProcess().forwardSignals(name -> System.exit(ExitCode.OK), "INT", "TERM", "HUP");

        page.print(page.paint(Page.BOLD, "Rollcall, the demo"));
        page.text("A fleet of three instances, and the tools that call its roll. AWS is played by moto, etcd and Docker"
                + " are real. All of it runs on this machine, listens on loopback, and is removed at the end. No"
                + " request goes to AWS.");
        startServers();
        if (!part("The scene", null, this::scene)) {
            return worst;
        }
        if (!part("etcd-aws-cluster: the group becomes an etcd cluster", noEtcd, this::cluster)) {
            noEtcd = "there is no etcd cluster";
        }
        boolean registered = part("elb-presence: a node is in its load balancers while it runs", null, this::presence);
        part("clustercron: one node runs the job", registered ? null : "no node is in its load balancers", this::cron);
        part("etcd-presence: containers' ports in etcd", noEtcd != null ? noEtcd : noDocker, this::containers);
        part("lbmanager: load balancers follow keys in etcd", noEtcd, this::manager);
        end();
        return worst;
    }

    // --- the parts

    private void scene() {
        fleet = new Fleet(moto, lab);
        // From now on: no command must find an etcd that is not the demo's.
        commands.exported.put(
                "ETCDCTL_ENDPOINTS",
                fleet.nodes().stream()
                        .map(node -> "http://" + node.address() + ":" + clientPort)
                        .collect(Collectors.joining(",")));
        page.text("An Auto Scaling group with three instances, a classic load balancer `web` and a target group `api`,"
                + " both empty:");
        page.table(fleet.table());
        page.text(
                "These variables give every command below the addresses of AWS and etcd, and the node that it runs on."
                        + " For node `a` they are:");
        exports();
    }

    private void cluster() {
        List<Node> nodes = fleet.nodes();
        Node first = nodes.get(0);
        page.text(
                "Before each start of etcd the tool finds out which part its node has in the cluster, and writes etcd's"
                        + " parameters. No member answers yet, and all three instances are there: each gets the same founders.");
        String tool = jbang + " etcd-aws-cluster --listen private --client-port " + clientPort + " --peer-port "
                + peerPort + " \\\n    --output $ETCD_DATA_DIR.env";
        commands.together(nodes, tool);
        commands.run(first, "cat $ETCD_DATA_DIR.env");
        page.text("So etcd starts, here and on the other nodes:");
        String etcd = "env $(cat $ETCD_DATA_DIR.env) etcd >$ETCD_DATA_DIR.log 2>&1";
        page.command(first, etcd + " &");
        List<Commands.Job> members =
                nodes.stream().map(node -> commands.quietly(node, etcd)).toList();
        showMembers(first);

        Node lost = nodes.get(2);
        page.text("Node `" + lost.name() + "` is terminated, and the group starts another in its place. There the tool"
                + " finds a cluster with a dead member, removes that member, and joins:");
        members.get(2).kill();
        Node next = fleet.replace(lost);
        commands.run(next, tool);
        page.command(next, etcd + " &");
        commands.quietly(next, etcd);
        showMembers(first);

        page.text("A client of the cluster gets its addresses by:");
        String client = jbang + " etcd-aws-cluster --client --asg " + Fleet.GROUP + " --client-port " + clientPort;
        String[] endpoints = commands.run(first, client).lastLine().split("=", 2);
        commands.exported.put(endpoints[0], endpoints[1]);
    }

    private void showMembers(Node node) {
        String list = "etcdctl member list";
        Commands.await("etcd's members", () -> {
            String members = commands.output(node, list);
            return fleet.nodes().stream().allMatch(one -> members.contains("started, " + one.id()));
        });
        commands.run(node, list);
    }

    private void presence() {
        List<Node> nodes = fleet.nodes();
        String tool = jbang + " elb-presence --elb web --target-group api";
        page.text("It registers the node, waits until its health checks pass, and stays:");
        presence = commands.start(nodes.get(0), tool + " --drain-timeout 5s", "elb-presence: ready");
        page.table(fleet.table());
        page.text("For scripts, one command registers, and another shows the state:");
        commands.together(nodes.subList(1, 3), tool + " --register-only");
        commands.run(nodes.get(0), tool + " --status");
        page.table(fleet.table());
    }

    private void cron() {
        List<Node> nodes = fleet.nodes();
        page.text(
                "The same line is in the crontab of every node. The first in alphabetic order of those in service is the"
                        + " master, and runs the job; on the others the exit code is 1:");
        commands.together(nodes, jbang + " clustercron -v -o elb web echo \"the report\"");
        page.text("Node `" + nodes.get(0).name() + "` stops, and is taken out of its load balancers:");
        presence.end();
        page.table(fleet.table());
        Node master = nodes.get(1);
        page.text("So another node is the master now. It explains why:");
        commands.run(master, jbang + " clustercron --explain elb web");
        if (noEtcd == null) {
            page.text(
                    "In the middle of a deployment, for example, two nodes may both find that they are the master. With a"
                            + " key in etcd the job runs once in twelve hours, and no more:");
            String once = jbang + " clustercron -v -o --slot 12h --job report elb web echo \"the report\"";
            commands.run(master, once);
            commands.run(master, once);
            commands.run(master, "etcdctl get --prefix /clustercron/");
        }
    }

    private void containers() {
        Node first = fleet.nodes().get(0);
        page.text("A container with a published port:");
        commands.run(first, "docker run -d --name hello -p 8080:80 " + DockerServer.IMAGE + " /bin/busybox httpd -f");
        commands.run(first, "docker ps --format '{{.Names}}: {{.Status}}, {{.Ports}}'");
        page.text("Its address and port are in etcd while it runs:");
        Commands.Job daemon = commands.start(first, jbang + " etcd-presence --container hello", "etcd-presence: ready");
        showContainers(first, true);
        page.text("It stops, and its keys are deleted at once:");
        commands.run(first, "docker stop -t 0 hello");
        showContainers(first, false);
        page.text("It starts again, and they are restored:");
        commands.run(first, "docker start hello");
        showContainers(first, true);
        daemon.end();
    }

    private void showContainers(Node node, boolean published) {
        String list = "etcdctl get --prefix /containers/";
        Commands.await(
                "the container's keys",
                () -> published == commands.output(node, list).contains("/hello/"));
        commands.run(node, list);
    }

    private void manager() {
        Node first = fleet.nodes().get(0);
        Node second = fleet.nodes().get(1);
        Node last = fleet.nodes().get(2);
        String group = "elb/" + Moto.REGION + "/shop/multiple";
        fleet.addClassic("shop");
        page.text(
                "A key in etcd makes a node a member of a load balancer. Two keys for a new load balancer `shop`, and the"
                        + " changes that they would bring:");
        commands.run(first, "etcdctl put /lbManager/" + group + "/" + first.id() + " ''");
        commands.run(first, "etcdctl put /lbManager/" + group + "/" + second.id() + " ''");
        commands.run(first, jbang + " lbmanager plan");
        String address = "127.0.0.1:" + Servers.freePort();
        page.text("The daemon makes these changes, and watches the keys. What it does is on the page http://" + address
                + "/ as long as it runs:");
        Commands.Job daemon = commands.start(first, jbang + " lbmanager --http " + address, "lbmanager: ready");
        Commands.await("two members", () -> moto.members("shop").size() == 2);
        page.table(fleet.table());
        page.text(
                "A deleted key deregisters its node. A key that a node announces under a lease registers the node, and"
                        + " expires with it, also when the node crashes:");
        commands.run(first, "etcdctl del /lbManager/" + group + "/" + first.id());
        Commands.Job announced = commands.start(last, jbang + " lbmanager announce " + group, "announced");
        Commands.await(
                "the announced member",
                () -> fleet.isRegistered("elb/shop", last) && !fleet.isRegistered("elb/shop", first));
        page.table(fleet.table());
        announced.end();
        Commands.await("the end of the announced member", () -> !fleet.isRegistered("elb/shop", last));
        page.table(fleet.table());
        if (stay) {
            http = "http://" + address + "/";
        } else {
            daemon.end();
        }
    }

    private void end() {
        page.heading("What next");
        if (!stay) {
            page.text("`./jbang demo --stay` leaves these servers up to play with. `docs/` has a page for each tool."
                    + " `./jbang install clustercron` makes a fast command of one that needs neither JBang nor Maven."
                    + " `examples/` has units, cloud-init, crontabs, IAM policies, and scripts for operators.");
            return;
        }
        page.text("The servers stay up until Ctrl-C. To go on by hand, in another terminal in this folder:");
        exports();
        page.text("etcd-aws-cluster takes --listen private --client-port " + clientPort + " --peer-port " + peerPort
                + " here, too. The other nodes, by their metadata service:");
        TextTable table = new TextTable("NODE", "AWS_EC2_METADATA_SERVICE_ENDPOINT");
        fleet.nodes().forEach(node -> table.row(node.name(), node.metadata().url()));
        page.table(table);
        if (http != null) {
            page.text("lbmanager runs on; its page for people is " + http);
        }
        pause("Ctrl-C, Enter or SIGTERM ends the demo and removes everything.");
    }

    /** Prints the variables of the first node's commands. */
    private void exports() {
        page.print("");
        Stream.of(commands.exported, fleet.nodes().get(0).environment())
                .flatMap(variables -> variables.entrySet().stream())
                .forEach(variable -> page.print("  export " + variable));
    }

    /** Runs a part; where it cannot run or fails, a warning is printed, and the rest goes on. @return whether it went well */
    private boolean part(String title, String unless, Runnable part) {
        if (commands.isClosing()) {
            return false;
        }
        page.heading(title);
        if (unless != null) {
            page.warn("skipped: " + unless);
            return false;
        }
        boolean well = true;
        try {
            part.run();
        } catch (RuntimeException e) {
            if (commands.isClosing()) {
                return false;
            }
            page.warn("this part failed: " + (e instanceof RollcallException ? e.getMessage() : e));
            worst = Math.max(worst, e instanceof RollcallException f ? f.exit() : ExitCode.SOFTWARE);
            well = false;
        }
        if (step) {
            pause("Enter goes on.");
        }
        return well;
    }

    private void pause(String text) {
        page.print("");
        page.print(page.paint(Page.DIM, text));
        try {
            int read;
            do {
                read = System.in.read();
            } while (read != '\n' && read != -1);
            if (read == -1 && stay && !step) {
                Thread.sleep(Long.MAX_VALUE);
            }
        } catch (IOException | InterruptedException e) {
            throw new RollcallException(ExitCode.TEMPORARY, "interrupted", e);
        }
    }

    // --- servers and files

    private void startServers() {
        ExecutorService threads = Executors.newCachedThreadPool();
        Future<?> aws = threads.submit(() -> {
            prepare("tests/servers", "moto");
            moto = Moto.start();
        });
        Future<?> etcd = threads.submit(() -> {
            // Linux has them all.
            try (ServerSocket second = new ServerSocket(0, 1, InetAddress.getByName("127.2.1.4"))) {
                prepare("tests/servers", "etcd");
            } catch (IOException e) {
                throw new RollcallException(
                        ExitCode.UNAVAILABLE, "a cluster needs loopback addresses besides 127.0.0.1", e);
            }
        });
        Future<?> dockerd = threads.submit(() -> {
            String user = System.getProperty("user.name");
            if (!"root".equals(user)) {
                throw new RollcallException(ExitCode.UNAVAILABLE, "Docker needs root, and this is " + user);
            }
            prepare("tests/servers", "docker");
            // Within the network of its own; else each docker run would warn.
            docker = DockerServer.start("--ip-forward=true");
        });
        // A first start builds a tool, and ./jbang remembers what it has built, for those that start together later.
        Future<?> tools = threads.submit(
                () -> Stream.of("etcd-aws-cluster", "elb-presence", "clustercron", "etcd-presence", "lbmanager")
                        .forEach(tool -> prepare("jbang", tool + " --version")));
        String noAws = ready("moto, in place of AWS", aws);
        noEtcd = ready("etcd", etcd);
        noDocker = ready("Docker", dockerd);
        String noTools = ready("the tools", tools);
        if (noAws != null || noTools != null) {
            throw new RollcallException(ExitCode.UNAVAILABLE, noAws != null ? noAws : noTools);
        }
        String path = Stream.of("etcd-server", "etcd-client", "docker.io", "docker-cli")
                .map(debianPackage -> Servers.unpacked(debianPackage).resolve("usr/bin"))
                .filter(Files::isDirectory)
                .map(folder -> folder + ":")
                .collect(Collectors.joining());
        if (!path.isEmpty()) {
            commands.exported.put("PATH", path + "$PATH");
        }
        commands.exported.put("AWS_ENDPOINT_URL", moto.url().toString());
        commands.exported.put("AWS_REGION", Moto.REGION);
        commands.exported.put("AWS_ACCESS_KEY_ID", "demo");
        commands.exported.put("AWS_SECRET_ACCESS_KEY", "demo");
        if (docker != null) {
            commands.exported.put("DOCKER_HOST", docker.host());
        }
    }

    /** Runs a command that may have to fetch something, and shows what it fetches. */
    private void prepare(String program, String args) {
        String command = Commands.quoted(root.resolve(program)) + " " + args;
        Commands.Job job = commands.new Job(null, command, line -> {
            if (line.matches(".*(fetching|Resolving).*")) {
                page.print("  " + line);
            }
        });
        if (job.exit() != 0) {
            throw new RollcallException(ExitCode.UNAVAILABLE, job.lastLine());
        }
    }

    /** Waits until a server is ready. @return why it cannot be, or null */
    private String ready(String server, Future<?> preparation) {
        String reason = null;
        try {
            preparation.get();
        } catch (ExecutionException e) {
            reason = e.getCause().getMessage();
        } catch (InterruptedException e) {
            throw new RollcallException(ExitCode.TEMPORARY, "interrupted", e);
        }
        String state =
                reason == null ? page.paint(Page.GREEN, "ready") : page.paint(Page.YELLOW, "not available: " + reason);
        page.print(String.format("  %-24s %s", server, state));
        return reason;
    }

    /** The checkout that this is part of. */
    private static Path checkout() {
        Path home = Path.of(Objects.requireNonNullElse(System.getenv("ROLLCALL_HOME"), ""))
                .toAbsolutePath();
        if (!Files.exists(home.resolve("tests/servers"))) {
            throw new RollcallException(ExitCode.CONFIG, "this is part of a checkout: start it there, by ./jbang demo");
        }
        return home;
    }

    private static Path newLab() {
        Path cache = Path.of(Objects.requireNonNullElse(
                        System.getenv("XDG_CACHE_HOME"), System.getProperty("user.home") + "/.cache"))
                .resolve("rollcall");
        if (!Commands.quoted(cache).equals(cache.toString())) {
            // It is part of command lines that are there to be copied.
            throw new RollcallException(
                    ExitCode.CONFIG, "the cache is " + cache + ": set XDG_CACHE_HOME to a folder of plain letters");
        }
        try {
            Files.createDirectories(cache);
            // Short, for the sockets in it.
            int number = ThreadLocalRandom.current().nextInt(1_000_000);
            return Files.createDirectory(cache.resolve("demo-" + Integer.toString(number, 36)));
        } catch (IOException e) {
            throw new RollcallException(
                    ExitCode.CONFIG, "cannot write to " + cache + ": set XDG_CACHE_HOME to a folder for it", e);
        }
    }

    /** Ends every process and removes every file of the demo's; nothing is started after this. */
    private void removeEverything() {
        commands.endAll();
        if (docker != null) {
            docker.close();
        }
        if (moto != null) {
            moto.close();
        }
        // A process that is just ending may still write.
        for (int n = 0; n < 50 && Files.exists(lab); n++) {
            try {
                Servers.delete(lab);
                Thread.sleep(Files.exists(lab) ? 100 : 0);
            } catch (UncheckedIOException | InterruptedException e) {
                // Once more.
            }
        }
        page.print("");
        page.print(page.paint(
                Page.DIM, Files.exists(lab) ? "Not everything is removed: " + lab : "All of it is removed."));
    }
}
