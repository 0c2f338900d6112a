package io.github.rollcall.clustercron;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.github.rollcall.harness.EtcdServer;
import io.github.rollcall.harness.InProcess;
import io.github.rollcall.harness.NotifySocket;
import io.github.rollcall.harness.Programs;
import io.github.rollcall.harness.ToolRunner;
import io.github.rollcall.harness.ToolRunner.Run;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** What is promised of clustercron: the command that it runs, its output, signals and end; and the syslog. */
@Order(2)
class ClusterCronCommandTest extends ClusterCronScene {
    private static final Duration LONG = Duration.ofSeconds(60);

    private final String web = classic();

    private Run sh(String script, String... options) {
        return closedAfterwards(shTool(script, options).start());
    }

    private ToolRunner shTool(String script, String... options) {
        return installedOn(first, options).args("elb", web, "sh", "-c", script);
    }

    /** The tool through JBang. */
    private ToolRunner jbangOn(String id, String... args) {
        return ToolRunner.tool("clustercron")
                .aws(aws.url())
                .args("--instance-id", id)
                .args(args);
    }

    /** A script that is run by the tool in this process. */
    private InProcess.Run here(String script, String... options) {
        return closedAfterwards(
                on(first, options).args("elb", web, "sh", "-c", script).start());
    }

    private Path file(String name) {
        return folder.resolve(name);
    }

    private void awaitLine(String name) {
        await().atMost(LONG)
                .until(() -> Files.exists(file(name))
                        && !Files.readString(file(name)).isBlank());
    }

    private long pid(String name) throws IOException {
        awaitLine(name);
        return Long.parseLong(Files.readString(file(name)).strip());
    }

    /** Whether this process ignores a signal: proc(5), SigIgn of /proc/self/status. */
    private static boolean isIgnored(int signal) throws IOException {
        String mask = Files.readAllLines(Path.of("/proc/self/status")).stream()
                .filter(line -> line.startsWith("SigIgn:"))
                .map(line -> line.split("\\s+")[1])
                .findFirst()
                .orElseThrow();
        return (Long.parseUnsignedLong(mask, 16) >> (signal - 1) & 1) == 1;
    }

    private void assertEnds(long pid) {
        await("process " + pid + " ends")
                .atMost(LONG)
                .until(() -> ProcessHandle.of(pid).isEmpty());
    }

    // --- its code and output

    @ParameterizedTest
    @CsvSource({
        "exit 0, 0",
        "exit 1, 1",
        "exit 7, 7",
        "exit 255, 255",
        "kill -KILL $$, 137",
        "kill -TERM $$, 143",
    })
    void theCommandsCodeComesBack(String script, int code) {
        InProcess.Run run = here(script);

        assertThat(run.exit()).as("%s", run).isEqualTo(code);
    }

    @Test
    void notFoundIs127AndNotExecutableIs126AsAShellSaysIt() throws IOException {
        Path plain = Files.writeString(file("plain"), "#!/bin/sh\n");

        InProcess.Run absent = on(first, "elb", web, "no-such-command").run();

        assertThat(absent.exit()).isEqualTo(127);
        assertThat(absent.err()).isEqualTo("clustercron: error: cannot start 'no-such-command': no such command\n");
        assertThat(on(first, "elb", web, plain.toString()).run().exit()).isEqualTo(126);
        assertThat(on(first, "elb", web, folder.toString()).run().exit()).isEqualTo(126);
        assertThat(on(first, "--job=a", "--grace=none", "--slot", "1m", "elb", web, "no-such-command")
                        .run()
                        .exit())
                .as("without etcd the slot is asked first")
                .isEqualTo(69);
        assertThat(on(second, "elb", web, "no-such-command").run().exit()).isEqualTo(1);
    }

    @ParameterizedTest
    @CsvSource({
        "#!/bin/sh -e,          0",
        "#!/usr/bin/env sh,     0",
        "#! /no/such/ruby -w, 127",
        "#!/bin/sh<CR>,       127",
        "#!/usr/bin/env no-such, 127",
    })
    void aScriptWhoseInterpreterIsAbsentIsReported(String line, int code) throws IOException {
        Path job = Programs.write(file("job"), line.replace("<CR>", "\r") + "\nexit 0\n");

        InProcess.Run run = on(first, "elb", web, job.toString()).run();

        assertThat(run.exit()).as("%s", run).isEqualTo(code);
        assertThat(run.err()).contains(code == 0 ? "" : "/job' exited with 127: the command, its interpreter");
    }

    @Test
    void withDashOTheOutputStreamsInOrderAlsoAfterASignal() throws IOException {
        String script = "i=0; while [ $i -lt 2000 ]; do echo out $i; echo err $i >&2; i=$((i+1)); done";
        String last = "; trap 'echo bye; exit 0' TERM; echo last >&2; while :; do sleep 0.1; done";
        Run run = sh("echo now; echo now >&2; read line < " + fifo() + "; " + script + last, "-o")
                .says("now");
        assertThat(run.isAlive()).isTrue();
        assertThat(run.out()).isEqualTo("now\n");

        Files.writeString(file("fifo"), "go on\n");
        run.says("last").signal("TERM");

        assertThat(run.exit()).isZero();
        assertThat(run.out()).isEqualTo("now\n" + lines("out ") + "bye\n");
        // Then the shell may say that its sleep was ended.
        assertThat(run.err()).startsWith("now\n" + lines("err ") + "last\n");
    }

    private static String lines(String word) {
        return IntStream.range(0, 2000).mapToObj(i -> word + i + "\n").collect(Collectors.joining());
    }

    private String fifo() {
        ToolRunner.command("mkfifo", file("fifo").toString()).run();
        return file("fifo").toString();
    }

    @Test
    void outputThatNobodyWantsNeitherBlocksItNorGrowsMemory() throws IOException {
        Run run = sh("head -c 300M /dev/zero; head -c 300M /dev/zero >&2; echo $PPID >" + file("done") + "; sleep 60");

        long tool = pid("done");
        String peak = Files.readAllLines(Path.of("/proc/" + tool + "/status")).stream()
                .filter(line -> line.startsWith("VmHWM:"))
                .findFirst()
                .orElseThrow();
        assertThat(tool).isEqualTo(run.handle().pid());
        assertThat(Long.parseLong(peak.replaceAll("\\D", "")) / 1024)
                .as("MiB, of the JVM and all")
                .isLessThan(200);
    }

    @Test
    void aFileThatWasReadInPartIsReadOnFromThere() throws IOException {
        Path lines = Files.writeString(file("lines"), "one\ntwo\nthree\n");
        try (EtcdServer etcd = EtcdServer.start()) {
            Run run = ToolRunner.command(
                            "sh", "-c", "exec <" + lines + "; read -r one; \"$@\"; read -r two; echo $two", "sh")
                    .aws(aws.url())
                    .env("ETCDCTL_ENDPOINTS", etcd.url().toString())
                    .args(installedOn(first, "--job=a", "--slot=24h", "-o", "elb", web, "cat")
                            .words())
                    .run();

            assertThat(run.exit()).as("%s", run).isZero();
            assertThat(run.out()).as("the shell goes on after it").isEqualTo("two\nthree\n\n");
        }
    }

    // --- signals and time

    @ParameterizedTest
    @CsvSource({"TERM, 15", "INT, 2", "HUP, 1"})
    @Tag("each-jdk")
    void aSignalReachesTheWholeProcessGroup(String signal, int number) throws IOException {
        // A job of a shell's background is started deaf to INT, one under nohup to HUP, and so is all that it starts.
        assumeTrue(!isIgnored(number), "these tests run deaf to " + signal);
        InProcess.Run run =
                here("sleep 300 & echo $! >" + file("grandchild") + "; echo $$ >" + file("child") + "; wait");
        long grandchild = pid("grandchild");
        long child = pid("child");

        run.signal(signal);

        assertEnds(child);
        if (!signal.equals("INT")) {
            // A shell starts background commands deaf to INT.
            assertEnds(grandchild);
        }
        assertThat(run.exit()).isIn(129, 130, 143);
        ProcessHandle.of(grandchild).ifPresent(ProcessHandle::destroyForcibly);
    }

    @Test
    void theCommandMayHandleASignalInItsOwnWay() {
        InProcess.Run run = here("trap 'exit 5' TERM; echo ready >" + file("ready") + "; while :; do sleep 0.1; done");
        awaitLine("ready");

        assertThat(run.signal("TERM").exit()).isEqualTo(5);
    }

    /** As a supervisor does that has lost its patience. */
    @Test
    void aSecondSignalEndsItAtOnceAndTheCommandToo() throws IOException {
        Run run = sh("trap 'echo yes >" + file("asked") + "' TERM; echo $$ >" + file("child")
                + "; while :; do sleep 0.1; done");
        long child = pid("child");

        run.signal("TERM");
        awaitLine("asked");
        assertThat(ProcessHandle.of(child)).isPresent();
        run.signal("INT");

        assertThat(run.exit()).isEqualTo(130);
        assertEnds(child);
    }

    @Test
    void aCommandThatOverrunsIsEndedByTerm() throws IOException {
        InProcess.Run run = here("sleep 300 & echo $! >" + file("grandchild") + "; wait", "--timeout", "5s");

        assertThat(run.exit()).isEqualTo(124);
        assertThat(run.err()).isEqualTo("clustercron: error: 'sh' timed out after 5s; stopping it\n");
        assertEnds(pid("grandchild"));
    }

    @Test
    void andByKillWhenItDoesNotListen() throws IOException {
        InProcess.Run run =
                here("trap '' TERM; sleep 300 & echo $! >" + file("grandchild") + "; wait; wait", "--timeout", "5s");

        assertThat(run.exit()).isEqualTo(124);
        assertEnds(pid("grandchild"));
    }

    @Test
    void aCommandThatIsInTimeIsLeftAlone() {
        assertThat(here("sleep 0.2; exit 3", "--timeout", "60s").exit()).isEqualTo(3);
    }

    /** As by sudo: the job is root's, and its clustercron an ordinary user's. */
    @Test
    void aJobOfAnotherUserIsAwaited() throws IOException {
        Path asRoot = Programs.copy(Path.of("/usr/bin/setpriv"), file("as-root"));
        Files.setAttribute(asRoot, "unix:mode", 04755);
        Path goesOn = Files.createFile(file("goes-on"));
        String job = "while [ -e " + goesOn + " ]; do sleep 0.1; done; exit 3";
        Run run = closedAfterwards(ordinaryUser(List.of(), "--timeout", "1s", "elb", web)
                .args(asRoot.toString(), "--reuid=0", "--regid=0", "--clear-groups", "sh", "-c", job)
                .start());

        run.says("timed out after 1s; stopping it").signal("TERM");
        assertThat(run.isAlive()).isTrue();
        Files.delete(goesOn);

        assertThat(run.exit()).as("%s", run).isEqualTo(124);
    }

    // --- the syslog

    /** A logger that speaks to a socket of ours; there may be no /dev/log here, and there is but one. */
    private ToolRunner withSyslogAt(Path socket, ToolRunner tool) throws IOException {
        assumeTrue(System.getProperty("user.name").equals("root"), "only root can put a file in another's place");
        Path real = file("real-logger");
        Programs.copy(Path.of("/usr/bin/logger"), real);
        Path logger = Programs.write(file("logger"), "#!/bin/sh\nexec " + real + " --socket " + socket + " \"$@\"\n");
        return ToolRunner.command(
                        "unshare", "-m", "sh", "-c", "mount --bind " + logger + " /usr/bin/logger && exec \"$@\"", "sh")
                .aws(aws.url())
                .args(tool.words());
    }

    @Test
    void theOriginalsCronLineLogsToTheSyslog() throws IOException {
        assumeTrue(Files.isExecutable(Path.of("/usr/bin/logger")), "logger is not on this machine");
        try (NotifySocket syslog = new NotifySocket(folder)) {
            Run run = withSyslogAt(syslog.path(), installedOn(first, "-v", "-s", "elb", web, "logger", "some text"))
                    .run();

            assertThat(run.exit()).isZero();
            assertThat(run.err()).isEmpty();
            await().atMost(LONG).until(() -> String.join("\n", syslog.said()).contains("clustercron: ended"));
            List<String> said = syslog.said();
            // user.info is 14, user.notice 13.
            assertThat(said)
                    .anyMatch(line ->
                            line.matches("<14>.* clustercron\\[\\d+]: elb/" + web + ": this instance is master .*"));
            assertThat(said).anyMatch(line -> line.matches("<13>.*: some text"));
            assertThat(said).anyMatch(line -> line.matches("<14>.*: clustercron: ended command=logger exit=0 .*"));
        }
    }

    @ParameterizedTest
    @CsvSource({"-vs, dumped", "-vso, dumped"})
    void theSyslogNeverGetsTheOutputOfTheJob(String options, String passedThrough) throws IOException {
        assumeTrue(Files.isExecutable(Path.of("/usr/bin/logger")), "logger is not on this machine");
        try (NotifySocket syslog = new NotifySocket(folder)) {
            Run run = withSyslogAt(syslog.path(), shTool("printf dumped; printf dumped >&2", options))
                    .run();

            assertThat(run.exit()).as("%s", run).isZero();
            assertThat(run.out()).isEqualTo(passedThrough);
            assertThat(run.err()).isEqualTo(passedThrough);
            await().atMost(LONG).until(() -> String.join("\n", syslog.said()).contains("clustercron: ended"));
            assertThat(syslog.said()).noneMatch(line -> line.contains("dumped"));
        }
    }

    @Test
    void anErrorGoesToTheSyslogAndToStderrWhereThereIsNone() throws IOException {
        assumeTrue(Files.isExecutable(Path.of("/usr/bin/logger")), "logger is not on this machine");
        try (NotifySocket syslog = new NotifySocket(folder)) {
            Run run = withSyslogAt(syslog.path(), installedOn(first, "-s", "elb", "büro"))
                    .env("LC_ALL", "C")
                    .run();
            assertThat(run.exit()).isEqualTo(78);
            assertThat(run.err()).isEmpty();
            await().atMost(LONG).until(() -> !syslog.said().isEmpty());
            // user.err is 11.
            assertThat(syslog.said().get(0)).startsWith("<11>").contains("clustercron: error: elb/büro: not found");
        }
        Run run = withSyslogAt(file("nothing"), installedOn(first, "-s", "elb", "no-such-thing"))
                .run();
        assertThat(run.exit()).isEqualTo(78);
        assertThat(run.err()).contains("logger: socket ").contains("clustercron: error: elb/no-such-thing: not found");
    }

    // --- where cron runs it

    @Test
    void runsAnOrdinaryUsersJobOnceInASlotFromCronsBareEnvironment() throws IOException {
        try (EtcdServer etcd = EtcdServer.start()) {
            Run run = asAnOrdinaryUser(List.of(), "-c", "--job=a", "--slot=24h", "--endpoints=" + etcd.url());

            assertThat(run.exit()).as("%s", run).isZero();
            assertThat(run.out()).isEqualTo("65534\na line\n");
            // Debian's user 65534 has no home, so nothing can be kept there; that is said, and AWS is asked.
            assertThat(run.err()).startsWith("cache: error: not used: ").hasLineCount(1);
        }
    }

    /** As a crontab does that sets HOME=/root for a job of another user; the cache is in a folder of root's and this user's group. */
    @Test
    void runsWithAHomeThatItMayNotLookInto() throws IOException {
        assumeTrue(System.getProperty("user.name").equals("root"), "only root can give folders away");
        Path home = Files.createDirectory(file("home"));
        Files.setPosixFilePermissions(home, PosixFilePermissions.fromString("rwx------"));
        Path shared = Files.createDirectories(file("caches").resolve("rollcall"));
        Files.setAttribute(shared, "unix:gid", 65534);
        Files.setAttribute(shared, "unix:mode", 0775);

        Run run = asAnOrdinaryUser(List.of("HOME=" + home, "XDG_CACHE_HOME=" + shared.getParent()), "-c");

        assertThat(run.exit()).as("%s", run).isZero();
        assertThat(run.out()).isEqualTo("65534\na line\n");
        assertThat(run.err())
                .startsWith("cache: error: " + home + "/.clustercron.ini is ignored: ")
                .hasLineCount(1);
    }

    /** As cron does: the pipe that is its standard input is root's, and the user may not open it again. */
    private Run asAnOrdinaryUser(List<String> variables, String... options) throws IOException {
        return ordinaryUser(variables, options)
                .args("elb", web, "sh", "-c", "id -u; cat")
                .start(Path.of("/"), "a line\n");
    }

    /** The tool with cron's bare environment. @param variables what else is in it */
    private ToolRunner ordinaryUser(List<String> variables, String... args) throws IOException {
        assumeTrue(System.getProperty("user.name").equals("root"), "only root can become somebody else");
        Files.setPosixFilePermissions(folder, PosixFilePermissions.fromString("rwxr-xr-x"));
        return ToolRunner.command("setpriv", "--reuid=65534", "--regid=65534", "--clear-groups")
                .args("env", "-i", "PATH=/usr/bin:/bin", "AWS_REGION=us-east-1")
                .args("AWS_ENDPOINT_URL=" + aws.url(), "AWS_ACCESS_KEY_ID=a", "AWS_SECRET_ACCESS_KEY=b")
                .args("AWS_EC2_METADATA_SERVICE_ENDPOINT=http://127.0.0.1:9")
                .args(variables.toArray(String[]::new))
                .args(installedOn(first, "-o").words())
                .args(args);
    }

    /** The JVM would raise the limit, and stay in a folder of its own where it may not read the one that it is started in. */
    @Test
    void theCommandHasTheFolderAndLimitsOfItsUser() throws IOException {
        assumeTrue(System.getProperty("user.name").equals("root"), "only root can become somebody else");
        Path home = Files.createDirectory(file("home"));
        Files.setPosixFilePermissions(folder, PosixFilePermissions.fromString("rwxr-xr-x"));
        Files.setPosixFilePermissions(home, PosixFilePermissions.fromString("rwx--x--x"));

        Run run = ToolRunner.command(
                        "sh", "-c", "ulimit -Sn 300; exec setpriv --reuid=65534 --clear-groups \"$@\"", "sh")
                .aws(aws.url())
                .args(installedOn(first, "-o", "elb", web, "sh", "-c", "ulimit -Sn; pwd")
                        .words())
                .start(home, "");

        assertThat(run.exit()).as("%s", run).isZero();
        assertThat(run.out()).isEqualTo("300\n" + home + "\n");
    }

    @Test
    void findsCommandsAlsoInAFolderThatTheLocaleHasNoLettersFor() throws IOException {
        Path job = Programs.write(Files.createDirectory(file("büro")).resolve("my-job"), "#!/bin/sh\necho done\n");

        Run run = ToolRunner.command("env", "LC_ALL=C", "PATH=" + job.getParent() + ":/usr/bin:/bin")
                .aws(aws.url())
                .args(ToolRunner.withoutJbang("ClusterCron").words())
                .args("--instance-id", first, "-o", "elb", web, "my-job")
                .run();

        assertThat(run.exit()).as("%s", run).isZero();
        assertThat(run.out()).isEqualTo("done\n");
    }

    /** A crontab does not expand variables; the number of a closed stream is then that of a file of the JVM's. */
    @ParameterizedTest
    @ValueSource(strings = {"<&-", ">&-", "<&- >&- 2>&-"})
    void runsWithACrontabsPathAndClosedStreams(String closed) throws IOException {
        Path jobs = Files.createDirectory(file("jobs"));
        Programs.write(jobs.resolve("my-job"), "#!/bin/sh -e\necho out\necho err >&2\n/usr/bin/wc -c\n");

        Run run = ToolRunner.command("/bin/sh", "-c", "PATH='$PATH:" + jobs + "' exec \"$@\" " + closed, "sh")
                .aws(aws.url())
                .args(installedOn(first, "-o", "elb", web, "my-job").words())
                .run();

        assertThat(run.exit()).as("%s", run).isZero();
        assertThat(run.out()).isEqualTo(closed.contains(">&-") ? "" : "out\n0\n");
    }

    /**
     * Through JBang of ours without a home, and installed; in a locale without such letters, in one that is not installed, and
     * without any: the command gets the same.
     */
    @ParameterizedTest
    @CsvSource({"jbang, C", "jbang,", "installed, xx_XX.UTF-8", "installed,"})
    void runsACommandByteForByte(String way, String locale) {
        ToolRunner tool = way.equals("jbang") ? jbangOn(first) : installedOn(first);
        List<String> words = new ArrayList<>(List.of("sh", "-c", "exec \"$@\" \"$(printf 'B\\303\\274ro?')\"", "sh"));
        String script = "echo $PATH $LC_ALL $ROLLCALL_LC_ALL; printf %s \"$1\" | od -An -tx1";
        words.addAll(
                List.of(tool.args("-o", "elb", web, "sh", "-c", script, "sh").words()));

        Run run = ToolRunner.command(words.toArray(String[]::new))
                .aws(aws.url())
                .env("HOME", null)
                .env("LANG", null)
                .env("LC_ALL", locale)
                .env("PATH", "/usr/local/bin:/usr/bin:/bin")
                .run();

        assertThat(run.out())
                .as("%s", run)
                .isEqualTo("/usr/local/bin:/usr/bin:/bin" + (locale == null ? "" : " " + locale)
                        + "\n 42 c3 bc 72 6f 3f\n");
    }

    /** As what starts it without vouching for its arguments may do: JBang itself, for example. */
    @Test
    void refusesACommandThatMayBeGarbled() {
        Run run = ToolRunner.command(System.getProperty("java.home") + "/bin/java", "-cp")
                .args(ToolRunner.classPath("ClusterCron").stream()
                        .map(Path::toString)
                        .collect(Collectors.joining(":")))
                .args("ClusterCron", "-o", "elb", web, "echo", "B??ro")
                .env("LANG", null)
                .env("LC_ALL", "C")
                .run();

        assertThat(run.exit()).isEqualTo(64);
        assertThat(run.out()).isEmpty();
        assertThat(run.err()).contains("argument 5 ").contains("LC_ALL=C.UTF-8").hasLineCount(1);
    }
}
