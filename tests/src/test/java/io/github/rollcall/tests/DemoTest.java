package io.github.rollcall.tests;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.github.rollcall.containers.docker.DockerContainers;
import io.github.rollcall.etcd.EtcdConnection;
import io.github.rollcall.etcd.EtcdMember;
import io.github.rollcall.harness.EtcdServer;
import io.github.rollcall.harness.Moto;
import io.github.rollcall.harness.Programs;
import io.github.rollcall.harness.Servers;
import io.github.rollcall.harness.ToolRunner;
import io.github.rollcall.harness.ToolRunner.Run;
import io.github.rollcall.tool.internal.ProcessEntry;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What is promised of demo: what it shows is asked of its servers while it waits between two parts. */
@Order(1)
class DemoTest {
    private static final Duration PATIENCE = ToolRunner.LONG_PATIENCE;
    private static final String WAITING = "Press Enter to continue.";

    /** Gives a starting etcd node longer time limits, because the demo shares the processors with the boot scenes. */
    private static final String PATIENT_START =
            "case $0$* in */etcd-aws-cluster*--output*) set -- \"$@\" --peer-timeout 5s --wait 5m ;; esac\n";

    private Run demo;

    /** A PATH with a {@code jbang} that starts the tools without JBang, which costs a processor seconds less each. */
    private static String pathOfQuickTools(Path folder) throws IOException {
        Map<String, ToolRunner> tools = Map.of(
                "etcd-aws-cluster", ToolRunner.withoutJbang("EtcdAwsCluster"),
                "elb-presence", ToolRunner.installed("elb-presence"),
                "clustercron", ToolRunner.installed("clustercron"),
                "lbmanager", ToolRunner.withoutJbang("LbManager"),
                "rollcall", ToolRunner.withoutJbang("RollcallCommand"));
        for (Map.Entry<String, ToolRunner> tool : tools.entrySet()) {
            String command = "'" + String.join("' '", tool.getValue().words()) + "'";
            String script = "#!/bin/sh\n" + PATIENT_START + "exec " + command + " \"$@\"\n";
            Programs.write(folder.resolve(tool.getKey()), script);
        }
        String plain =
                Packed.jbang("$JAVA_HOME/bin/java", ToolRunner.jbangsOwnJars().toString());
        String first = "#!/bin/sh\ntool=${0%/*}/${1%%@*}\n[ ! -x $tool ] || { shift; exec $tool \"$@\"; }\n";
        Programs.write(folder.resolve("jbang"), plain.replace("#!/bin/sh\n", first));
        return folder + ":" + System.getenv("PATH");
    }

    @AfterEach
    void end() {
        if (demo != null) {
            demo.close();
        }
    }

    @Test
    void everyPartShowsWhatTheServersHave(@TempDir Path bin) throws IOException {
        // Linux shares the processors between sessions. In the tests' session, etcd's requests can time out.
        demo = ToolRunner.tool("demo")
                .under("setsid")
                .env("PATH", pathOfQuickTools(bin))
                .args("--step", "--stay")
                .startWithOpenInput();

        awaitPart(1);
        Moto aws = Moto.at(URI.create(exported("AWS_ENDPOINT_URL")));
        assertThat(aws.members("web")).isEmpty();
        List<String> founders = aws.group("fleet");
        assertThat(shown("The fleet")).contains(founders);

        assertThat(demo.out().lines().limit(14).toList().toString())
                .containsSubsequence("clustercron", "elb-presence", "etcd-aws-cluster", "etcd-presence", "lbmanager");

        awaitPart(2);
        assertThat(shown("clustercron: "))
                .contains("this instance is master master=" + founders.get(0), "s3://jobs/cron")
                .containsOnlyOnce("    the report\n")
                .containsPattern("report .* ok");

        awaitPart(3);
        assertThat(aws.members("web")).isEqualTo(founders.subList(1, 3));
        assertThat(aws.targets("api")).hasSize(2);
        assertThat(shown("elb-presence: "))
                .contains("ready present=\"elb/web, tg/api\"", "reason=spot")
                .containsPattern("tg/apl +failed +not found");

        awaitPart(4);
        EtcdConnection etcd = EtcdServer.connect(URI.create(endpoint()));
        List<String> members = aws.group("fleet");
        assertThat(etcd.cluster().members().members())
                .extracting(EtcdMember::name)
                .containsExactlyInAnyOrderElementsOf(members);
        assertThat(members).doesNotContainAnyElementsOf(founders);
        assertThat(etcd.get("/greeting").orElseThrow().value()).isEqualTo("hello");
        assertThat(shown("etcd-aws-cluster: "))
                .contains(members)
                .contains("verdict new", "verdict eject", "verdict join", "restore done");

        awaitPart(5);
        if (demo.out().contains("Docker                   not available")) {
            assertThat(shown("etcd-presence: ")).contains("skipped: ");
        } else {
            assertThat(shown("etcd-presence: "))
                    .contains(
                            "published ports=\"80=172.",
                            "/containers/hello/80/port\n    8080",
                            "withdrawn reason=\"not running\"");
            assertThat(etcd.all("/containers/")).isEmpty();
            assertThat(new DockerContainers(exported("DOCKER_HOST"), Map.of(), Duration.ofSeconds(5))
                            .containers(List.of(), List.of()))
                    .hasSize(1);
            awaitPart(6);
            assertThat(shown("lbmanager: "))
                    .containsPattern("alb/us-east-1/cart: changed registered=" + members.get(0));
            assertThat(aws.targets("cart")).isEmpty();
        }
        assertThat(aws.members("shop")).hasSize(1).allMatch(members::contains);
        assertThat(etcd.all("/lbManager/elb/")).hasSize(1);
        assertThat(shown("lbmanager: ")).contains("shop");

        awaitPart(demo.out().split(WAITING, -1).length);
        String[] operator = shown("rollcall: ")
                .split("The node stays out|Any colleague|A roll deploys|The roll of the corrected", -1);
        assertThat(operator[0])
                .containsPattern("tg/site:8000 +node-. \\(" + members.get(2) + ", [0-9.]+\\) .*stopped")
                .containsPattern("job cleanup +node-. \\(" + members.get(0) + ", [0-9.]+\\) +failed");
        assertThat(operator[1]).contains("bad disk").containsPattern("(?m)" + members.get(0) + " .* -$");
        assertThat(operator[2]).contains("is back").containsPattern("(?m)" + members.get(0) + " .* registered$");
        assertThat(operator[3])
                .containsOnlyOnce("release 2.0 does not start")
                .contains("(exit code 75)")
                .containsPattern("(?m) i-\\S+ .* -$");
        assertThat(members)
                .allSatisfy(id -> assertThat(operator[4])
                        .containsOnlyOnce("release 2.1 is running on " + id)
                        .containsPattern("(?m)" + id + " .* registered$"));
        assertThat(withoutVaryingValues(demo.out())).containsSubsequence(linesInTheReadme());

        List<ProcessHandle> started = demo.handle().descendants().toList();
        assertThat(started).isNotEmpty();
        demo.type("\n");
        awaitOutput("Press Ctrl-C or Enter to end the demo and remove everything.");
        String staying = shown("Next steps");
        assertThat(staying).contains("export AWS_ENDPOINT_URL=" + exported("AWS_ENDPOINT_URL"));
        try (InputStream page =
                URI.create(first("status\\spage\\sis\\s(\\S+)")).toURL().openStream()) {
            assertThat(page).asString(UTF_8).contains("<html", "lbmanager");
        }
        followTutorial(staying, bin, aws);
        assertThat(etcd.cluster().members().members()).hasSize(3);
        demo.type("\n");
        assertThat(demo.exit()).as("%s", demo).isZero();
        assertThat(demo.out()).doesNotContain("\033", "this part failed");
        assertNothingIsLeft(started);
    }

    @Test
    void theTutorialNeedsOnlyTheFleet(@TempDir Path bin) throws IOException {
        String options = Files.readString(ToolRunner.root().resolve("docs/tutorial.md"))
                .replaceFirst("(?s).*?```sh\n\\./jbang demo (.*?)\n.*", "$1");
        demo = ToolRunner.tool("demo")
                .env("PATH", pathOfQuickTools(bin))
                .args(options.split(" "))
                .startWithOpenInput();
        awaitOutput("Press Ctrl-C or Enter");
        List<ProcessHandle> started = demo.handle().descendants().toList();
        assertThat(started)
                .isNotEmpty()
                .noneMatch(process -> process.info().command().orElse("").matches(".*/(etcd|dockerd)"));

        assertThat(shown("Next steps")).doesNotContain("ETCDCTL_ENDPOINTS");

        followTutorial(shown("Next steps"), bin, Moto.at(URI.create(exported("AWS_ENDPOINT_URL"))));

        demo.type("\n");
        assertThat(demo.exit()).as("%s", demo).isZero();
        assertNothingIsLeft(started);
    }

    /** Returns the lines of the demo's output that the README shows. */
    private static List<String> linesInTheReadme() throws IOException {
        return Files.readString(ToolRunner.root().resolve("README.md"))
                .replaceFirst("(?s).*?```text\n(.*?)```.*", "$1")
                .lines()
                .map(DemoTest::withoutVaryingValues)
                .filter(line -> !line.equals("..."))
                .toList();
    }

    private static String withoutVaryingValues(String output) {
        return output.replaceAll("i-[0-9a-f]{17}|after=\\S+", "VALUE")
                .replaceAll("\\s+", " ")
                .strip();
    }

    /** Runs the tutorial's commands for the demo in one shell, with the variables that the demo has printed. */
    private static void followTutorial(String staying, Path bin, Moto aws) throws IOException {
        String page = Files.readString(ToolRunner.root().resolve("docs/tutorial.md"));
        String steps = page.substring(page.indexOf("## 2."), page.indexOf("## 6."));
        StringBuilder script = new StringBuilder();
        staying.lines()
                .filter(line -> line.startsWith("  export "))
                .forEach(line -> script.append(line).append('\n'));
        // A reader waits for the log line before the next step.
        String ready =
                "until [ \"$(grep -c 'elb-presence: ready' \"$0\")\" = \"$(jobs -p | wc -l)\" ]; do sleep 0.1; done\n";
        Pattern.compile("```sh\n(.*?)```", Pattern.DOTALL)
                .matcher(steps)
                .results()
                .map(block -> block.group(1))
                .forEach(block -> script.append(block.replace(" &\n", " 2>>\"$0\" &\n" + ready)));

        Run shell = ToolRunner.command(
                        "bash",
                        "-c",
                        script.toString(),
                        Files.createFile(bin.resolve("log")).toString())
                .env("PATH", bin + ":" + System.getenv("PATH"))
                .start(ToolRunner.root(), "");

        assertThat(shell.exit(PATIENCE)).as("%s", shell).isZero();
        assertThat(shell.out().lines())
                .as("%s", shell)
                .containsSubsequence(
                        "report sent",
                        "exit code 0",
                        "exit code 1",
                        "report sent",
                        "exit code 0",
                        "report sent",
                        "exit code 0",
                        "exit code 1");
        assertThat(shell.out()).contains("warning: 0, failed: 0, not checked: 3");
        assertThat(aws.members("tutorial")).isEmpty();
    }

    /** As nobody, and yet the owner of the caches of the user who tests, in a terminal that does not know its size. */
    @Test
    void withoutRootItStartsAndAfterCtrlCNothingIsLeft(@TempDir Path bin, @TempDir Path elsewhere) throws IOException {
        String[] nobody = {"unshare", "--user", "--map-user=65534", "--map-group=65534"};
        assumeTrue(
                ToolRunner.command("true").under(nobody).run().exit() == 0,
                "there are no user namespaces to be had here");
        String command = "stty rows 0 cols 0; exec " + ToolRunner.root().resolve("jbang") + " demo";
        String home = System.getProperty("user.home");
        demo = ToolRunner.command("script", "-qefc", command, "/dev/null")
                .under(nobody)
                .env("TERM", "xterm")
                .env("PATH", pathOfQuickTools(bin))
                .env("XDG_CACHE_HOME", Servers.cache().getParent().toString())
                .env("JBANG_DIR", Objects.requireNonNullElse(System.getenv("JBANG_DIR"), home + "/.jbang"))
                .env("JBANG_REPO", Servers.repository().toString())
                .env("HOME", elsewhere.toString())
                .startWithOpenInput();
        // moto runs, and three tools.
        awaitOutput("Every node has the same line in its crontab");
        List<ProcessHandle> started = demo.handle().descendants().toList();
        assertThat(started).hasSizeGreaterThan(1);

        // What the terminal does with Ctrl-C.
        demo.type("\003");

        assertThat(demo.exit()).as("%s", demo).isZero();
        assertThat(demo.out())
                .contains("not available: Docker needs root, and this is nobody", "\033[1;36mThe fleet\033[0m")
                .doesNotContain("internal error");
        assertThat(elsewhere).as("what is not its cache").isEmptyDirectory();
        assertNothingIsLeft(started);
    }

    private void assertNothingIsLeft(List<ProcessHandle> started) {
        // ProcessHandle.isAlive() is also true of an orphan that has exited, until process 1 reaps it.
        assertThat(started.stream().flatMap(process -> ProcessEntry.of(process.pid()).stream()))
                .isEmpty();
        assertThat(Path.of(exported("ETCD_DATA_DIR")).getParent()).doesNotExist();
    }

    private void awaitPart(int n) {
        if (n > 1) {
            demo.type("\n");
        }
        Awaitility.await("part " + n).atMost(PATIENCE).until(() -> demo.out().split(WAITING, -1).length > n);
        assertThat(demo.out()).doesNotContain("this part failed");
    }

    private void awaitOutput(String text) {
        Awaitility.await(text).atMost(PATIENCE).until(() -> demo.out().contains(text));
    }

    /** What was printed under a heading that begins like this. */
    private String shown(String heading) {
        String[] parts = demo.out().split("(?m)^-{3,}$");
        for (int i = 0; i + 1 < parts.length; i++) {
            if (parts[i].substring(parts[i].stripTrailing().lastIndexOf('\n') + 1)
                    .startsWith(heading)) {
                return parts[i + 1];
            }
        }
        throw new AssertionError("no part " + heading + ": " + demo.out());
    }

    private String endpoint() {
        return first("(?s).*ETCDCTL_ENDPOINTS=([^,\\s]+)");
    }

    private String exported(String variable) {
        return first("export " + variable + "=(\\S+)");
    }

    private String first(String pattern) {
        Matcher m = Pattern.compile(pattern).matcher(demo.out());
        assertThat(m.find()).as("%s in %s", pattern, demo.out()).isTrue();
        return m.group(1);
    }
}
