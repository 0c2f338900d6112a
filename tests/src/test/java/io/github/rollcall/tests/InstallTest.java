package io.github.rollcall.tests;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.github.rollcall.harness.InProcess;
import io.github.rollcall.harness.Moto;
import io.github.rollcall.harness.Programs;
import io.github.rollcall.harness.Servers;
import io.github.rollcall.harness.ToolRun;
import io.github.rollcall.harness.ToolRunner;
import io.github.rollcall.harness.ToolRunner.Run;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.awaitility.core.ConditionFactory;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** What is promised of install. That installed commands do their work is what the tools' own tests show. */
@Order(3)
@Tag("install")
class InstallTest {
    private static final String USE_OR_FAIL = "-Xshare:on";
    private static final String CATALOG = "https://tools.example.org/jbang-catalog.json";

    /** Where clustercron and elb-presence are installed, and nothing else. */
    private static Path shared;

    /**
     * A checkout in which all is built already, and whose tools, {@code one} and {@code two}, are install itself under names for which
     * there is no training: small, and installed in a second or two. {@code clustercron} does not start.
     */
    @TempDir
    private static Path small;

    @TempDir
    private Path folder;

    @BeforeAll
    static void installTwo() throws IOException {
        ToolRunner.installed("elb-presence");
        shared = Path.of(ToolRunner.installed("clustercron").words()[0])
                .getParent()
                .getParent();
        Programs.copy(ToolRunner.built().resolve("jbang"), small.resolve("jbang"));
        Files.writeString(
                small.resolve("jbang-catalog.json"),
                "{\"aliases\": {\"one\": {}, \"two\": {}, \"clustercron\": {}}}\n");
        String install = Files.readString(ToolRunner.built().resolve("install"));
        Files.writeString(small.resolve("one"), install);
        Files.writeString(small.resolve("two"), install);
        Files.writeString(small.resolve("clustercron"), install.replace("\"Install\"", "\"Nonesuch\""));
    }

    private static Path bin(Path folder) {
        return folder.resolve("bin");
    }

    private static Path units(Path folder) {
        return folder.resolve("units");
    }

    private static Path lib(Path folder) {
        return folder.resolve("lib/rollcall");
    }

    /** Runs install in this process. */
    private static InProcess.Run install(String... args) {
        InProcess.Run run = InProcess.script("Install").args(args).start();
        run.exit(ToolRunner.LONG_PATIENCE);
        return run;
    }

    private InProcess.Run installSmall(String tool) {
        return install(tool, "--from", small.toString(), "--to", bin(folder).toString());
    }

    /** To be killed, or beside another: from a catalog, by the {@code jbang} on the PATH, for the newest JDK. */
    private ToolRunner ownProcess(String tool) {
        return ToolRunner.withoutJbang("Install", ToolRunner.NEWEST_JDK)
                .env("PATH", small + ":" + System.getenv("PATH"))
                .args(tool, "--from", CATALOG, "--to", bin(folder).toString());
    }

    /** The clustercron that is installed, of whose command one thing is different. */
    private ToolRunner with(String what, String other) throws IOException {
        Path installed = bin(shared).resolve("clustercron");
        String command = Files.readString(installed);
        assertThat(command).contains(what);
        return ToolRunner.command(
                "/bin/sh",
                Files.writeString(folder.resolve("clustercron"), command.replace(what, other))
                        .toString(),
                "--version");
    }

    /** A copy of both commands, to be damaged. */
    private void copy() {
        assertThat(ToolRunner.command("sh", "-c", """
                                for part in bin lib share units; do cp -a "$0/$part" "$1" || exit; done
                                cd "$1"/lib/rollcall && for tool in *-bin-*; do
                                  name=${tool##*-bin-}
                                  new=$(echo "$1/bin/$name" | cut -c2- | tr / -)
                                  mv "$tool" "$new" && sed -i "s|^self=.*|self=$PWD/$new/1/bin/$name|" "$1/bin/$name" || exit
                                done
                                """)
                        .args(shared.toString(), folder.toString())
                        .run()
                        .exit())
                .isZero();
    }

    /** Where a command has its versions. */
    private static Path versions(Path folder, String tool) {
        return lib(folder)
                .resolve(bin(folder).resolve(tool).toString().substring(1).replace('/', '-'));
    }

    private static List<Path> files(Path folder) {
        try (Stream<Path> all = Files.walk(folder)) {
            return all.filter(Files::isRegularFile).toList();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static List<Path> jars(Path folder) {
        return files(folder).stream()
                .filter(file -> file.toString().endsWith(".jar"))
                .toList();
    }

    private static Path archive(Path folder, String tool) {
        return files(versions(folder, tool)).stream()
                .filter(file -> file.endsWith("archive"))
                .findFirst()
                .orElseThrow();
    }

    private static Run version(Path folder, String tool) {
        return ToolRunner.command(bin(folder).resolve(tool).toString(), "--version")
                .run();
    }

    private static ConditionFactory await(String what) {
        return Awaitility.await(what).atMost(Duration.ofSeconds(90)).pollInterval(Duration.ofMillis(5));
    }

    private static void assertTellsItsVersion(Run run) {
        assertThat(run.exit()).as("%s", run).isZero();
        assertThat(run.out()).matches("(clustercron|install) \\d+\\.\\d+\\.\\d+, commit .+, Java .+\n");
        assertThat(run.err()).isEmpty();
    }

    @Test
    void startsForAnyUserWithoutJbangMavenHomeOrNetwork() throws IOException {
        Path command = bin(shared).resolve("clustercron");
        String[] another = System.getProperty("user.name").equals("root")
                ? new String[] {"unshare", "--net", "setpriv", "--reuid=65534", "--regid=65534", "--clear-groups"}
                : new String[] {"unshare", "--user", "--net"};

        assertTellsItsVersion(ToolRunner.command("env", "-i", command.toString(), "--version")
                .under(another)
                .run());

        String home = System.getProperty("user.home");
        assertThat(command)
                .content()
                .doesNotContain(".m2", ".jbang", home + "/", ToolRunner.root().toString());
    }

    @Test
    void fromCronsBareEnvironmentItConnectsOnlyToItsEndpoint() throws IOException {
        boolean traced = Files.isExecutable(Path.of("/usr/bin/strace"));
        Path trace = folder.resolve("trace");
        try (Moto moto = Moto.start()) {
            String id = moto.instance().instanceId();
            String web = moto.classic();
            moto.elb.registerInstancesWithLoadBalancer(
                    r -> r.loadBalancerName(web).instances(i -> i.instanceId(id)));

            ToolRunner command = ToolRunner.command("env", "-i", "PATH=/usr/bin:/bin")
                    .args("AWS_ACCESS_KEY_ID=AKIAROLLCALLTEST", "AWS_SECRET_ACCESS_KEY=test")
                    .args("AWS_EC2_METADATA_SERVICE_ENDPOINT=http://127.0.0.1:9")
                    .args("AWS_CONFIG_FILE=/dev/null", "AWS_SHARED_CREDENTIALS_FILE=/dev/null")
                    .args(bin(shared).resolve("clustercron").toString())
                    .args("--endpoint-url", moto.url().toString(), "--region", Moto.REGION)
                    .args("--instance-id", id, "-o", "elb", web, "echo", "Grüße");
            String[] strace = {
                "strace", "--seccomp-bpf", "-f", "-o", trace.toString(), "-e", "trace=connect,sendto,sendmsg"
            };

            Run run = (traced ? command.under(strace) : command).run();

            assertThat(run.exit()).as("%s", run).isZero();
            assertThat(run.out()).isEqualTo("Grüße\n");
            assertThat(run.err()).isEmpty();
            assumeTrue(traced, "there is no strace");
            assertThat(Files.readAllLines(trace).stream().filter(line -> line.contains("sa_family=")))
                    .isNotEmpty()
                    // The C library looks for its cache of names, which is on this machine, too.
                    .allMatch(line -> line.contains("htons(" + moto.url().getPort() + ")") || line.contains("/nscd/"));
        }
    }

    @Test
    void theArchiveFitsTheJdkThatWillRunTheCommand() throws IOException {
        Run strict = ToolRunner.command(bin(shared).resolve("clustercron").toString(), "--version")
                .env("ROLLCALL_JAVA_OPTIONS", USE_OR_FAIL)
                .run();
        assertThat(strict.exit()).as("%s", strict).isZero();
        assertThat(Files.exists(archive(shared, "clustercron").resolveSibling("layer")))
                .as("what only --slot needs is in a layer")
                .isTrue();

        Path nonsense = Files.writeString(folder.resolve("archive"), "nonsense");
        Run damaged = with("$here/archive", nonsense.toString())
                .env("ROLLCALL_JAVA_OPTIONS", USE_OR_FAIL)
                .run();
        assertThat(damaged.exit()).as("the check can fail: %s", damaged).isNotZero();
    }

    @Test
    void anArchiveThatIsNoneCostsSpeedAndNothingElse() throws IOException {
        byte[] bytes = Files.readAllBytes(archive(shared, "clustercron"));
        Path damaged = folder.resolve("archive");
        ToolRunner command = with("$here/archive", damaged.toString());

        assertTellsItsVersion(command.run());
        Files.write(damaged, Arrays.copyOf(bytes, bytes.length / 2));
        assertTellsItsVersion(command.run());
    }

    @Test
    void anArchiveOfJarsThatHaveChangedSinceCostsSpeedAndNothingElse() throws IOException {
        copy();
        for (Path jar : jars(lib(folder))) {
            Files.setLastModifiedTime(jar, FileTime.fromMillis(System.currentTimeMillis() + 60_000));
        }

        assertTellsItsVersion(version(folder, "clustercron"));
    }

    @Test
    void runsOnAnotherJdkWhenItsOwnIsGone() throws IOException {
        // In the environment JAVA_HOME is the one of this process.
        assertTellsItsVersion(with("$here/runtime", "/no/such/jdk").run());
    }

    @Test
    void rootCannotInstallForAllUsersWithAPrivateJdk(@TempDir Path closed) throws IOException {
        Files.setPosixFilePermissions(closed, PosixFilePermissions.fromString("rwx------"));
        Files.setPosixFilePermissions(folder, PosixFilePermissions.fromString("rwxr-xr-x"));
        String mount = "mount --bind '%s' '%s' && exec \"$@\"".formatted(ToolRunner.NEWEST_JDK, closed + "/jdk");

        Run run = ToolRunner.withoutJbang("Install", Files.createDirectory(closed.resolve("jdk")))
                .under("unshare", "--user", "--map-root-user", "--mount", "sh", "-c", mount, "sh")
                .args("one", "--from", small.toString(), "--to", bin(folder).toString())
                .run();

        assertThat(run.exit()).as("%s", run).isEqualTo(78);
        assertThat(run.err()).contains("is in a private or home folder");
        assertThat(folder).isEmptyDirectory();
    }

    @Test
    void removeLeavesNothing() throws IOException {
        assertThat(units(shared).resolve("elb-presence@.service"))
                .content()
                .contains("ExecStart=" + bin(shared) + "/elb-presence ");
        copy();
        assertThat(remove("elb-presence")).contains("elb-presence: removed");

        assertThat(versions(folder, "elb-presence")).doesNotExist();
        assertThat(files(bin(folder))).containsExactly(bin(folder).resolve("clustercron"));
        assertTellsItsVersion(version(folder, "clustercron"));

        // As an installation leaves it that was killed.
        Files.move(bin(folder).resolve("clustercron"), bin(folder).resolve(".clustercron.new"));
        assertThat(remove("clustercron")).contains("is not installed");

        assertThat(files(folder)).containsExactly(lib(folder).resolve("lock"));
        assertThat(bin(folder)).isEmptyDirectory();
    }

    private String remove(String tool) {
        ToolRun run = install(
                "--remove", tool, "--to", bin(folder).toString(), "--systemd", "--unit-dir", units(folder) + "");
        assertThat(run.exit()).as("%s", run).isZero();
        return run.err();
    }

    @Test
    void anUpgradeIsAtomicAlsoWhereOthersWereKilled() throws IOException {
        assertThat(installSmall("one").exit()).isZero();
        Path tool = versions(folder, "one");
        Path command = bin(folder).resolve("one");
        Run strict = ToolRunner.command(command.toString(), "--version")
                .env("ROLLCALL_JAVA_OPTIONS", USE_OR_FAIL)
                .run();
        assertThat(tool.resolve("1/lib/runtime").toRealPath())
                .isEqualTo(Path.of(System.getProperty("java.home")).toRealPath());
        assertThat(strict.exit())
                .as("its archive fits the JDK of these tests, too: %s", strict)
                .isZero();
        Run killed = ownProcess("one").start();
        Path sign = tool.resolve("2/lib/training");
        await(sign + " is there").until(() -> Files.exists(sign) || !killed.isAlive());
        assertThat(killed.isAlive()).as("%s", killed).isTrue();
        killed.signal("KILL").exit();

        await("the training ends, too")
                .until(() -> ProcessHandle.allProcesses()
                        .noneMatch(process ->
                                process.info().commandLine().orElse("").contains(tool + "/")));
        assertTellsItsVersion(version(folder, "one"));

        Path before = tool.resolve("1/bin/one");
        Run upgrade = ownProcess("one").args("--systemd", "--unit-dir", "units").start(folder, "");
        Set<String> seen = new HashSet<>();
        await("the upgrade ends").until(() -> {
            boolean ended = !upgrade.isAlive();
            if (seen.add(Files.readString(command))) {
                assertTellsItsVersion(version(folder, "one"));
            }
            return ended;
        });

        assertThat(upgrade.exit()).as("%s", upgrade).isZero();
        assertThat(units(folder)).isDirectory();
        assertThat(seen).as("the old one, then the new one").hasSize(2).contains(Files.readString(before));
        assertThat(command).content().contains("To remove it: jbang install@" + CATALOG + " --remove one --to ");
        assertTellsItsVersion(version(folder, "one"));
        assertTellsItsVersion(ToolRunner.command(before.toString(), "--version").run());
        assertThat(tool.toFile().list())
                .as("the new one, and the one before for what still runs")
                .containsExactlyInAnyOrder("1", "2");
        assertThat(tool.resolve("2/lib").toFile().list()).containsExactlyInAnyOrder("archive", "jars", "runtime");
        assertThat(bin(folder).toFile().list()).containsExactly("one");
    }

    @Test
    void twoAtOnceWaitForEachOther() throws IOException {
        String hold = "import fcntl, sys; f = open(sys.argv[1], 'w'); fcntl.lockf(f, fcntl.LOCK_EX); print('locked',"
                + " file=sys.stderr, flush=True); sys.stdin.read()";
        Path lock = Files.createDirectories(versions(folder, "one")).resolveSibling("lock");
        try (Run other = ToolRunner.command(Servers.pythonOfMoto(), "-c", hold, lock.toString())
                .startWithOpenInput()
                .says("locked")) {
            InProcess.Run remove = InProcess.script("Install")
                    .args("--remove", "one", "--to", bin(folder).toString())
                    .start()
                    .says("waiting for another installation");
            assertThat(remove.isAlive()).isTrue();

            other.close();

            assertThat(remove.exit()).as("%s", remove).isZero();
        }
    }

    @ParameterizedTest
    @CsvSource({
        "size=1m, 78, cannot write to .*No space left",
        "size=24m, 0, warning: cannot create the class archive",
        "noexec, 78, one does not start, so it was not installed: .*Permission denied"
    })
    void aDiskThatWillNotDoLeavesNothingHalfDone(String disk, int exit, String reason) {
        // What is recorded fits on the disk, but not the archive that another JVM then makes of it.
        Run run = ownProcess("one")
                .under(
                        "unshare",
                        "--user",
                        "--map-root-user",
                        "--mount",
                        "sh",
                        "-c",
                        """
                        mount -t tmpfs -o %s none "$0" || exit
                        "$@"
                        code=$?
                        ls "$0"/lib/rollcall/*/*/lib >&2
                        [ $code != 0 ] || "$0/bin/one" --version
                        exit $code
                        """.formatted(disk),
                        folder.toString())
                .run();

        assertThat(run.exit()).as("%s", run).isEqualTo(exit);
        assertThat(run.err()).containsPattern(reason).doesNotContain("\narchive");
        if (exit == 0) {
            assertThat(run.out()).matches("install \\d+\\.\\d+\\.\\d+, commit .+, Java .+\n");
        } else {
            assertThat(run.err()).contains("cannot access");
        }
    }

    @Test
    void whatDoesNotStartIsNotInstalledAndTheOldCommandWorks() {
        copy();

        ToolRun run = installSmall("clustercron");

        assertThat(run.exit()).as("%s", run).isEqualTo(70);
        assertThat(run.err()).contains("clustercron does not start, so it was not installed: ");
        assertThat(versions(folder, "clustercron").toFile().list()).containsExactly("1");
        assertTellsItsVersion(version(folder, "clustercron"));
    }

    @Test
    void whatIsNotOursStays() throws IOException {
        String root = ToolRunner.root().toString();
        Path foreign =
                Files.writeString(Files.createDirectories(bin(folder)).resolve("clustercron"), "#!/usr/bin/python3\n");
        // More than can be read at once.
        ToolRunner.command("truncate", "--size=3G", foreign.toString()).run();

        ToolRun over =
                install("clustercron", "--from", root, "--to", bin(folder).toString());
        ToolRun remove = install("--remove", "clustercron", "--to", bin(folder).toString());

        assertThat(over.exit()).as("%s", over).isEqualTo(78);
        assertThat(over.err()).contains(foreign + " exists and was not installed by Rollcall");
        assertThat(remove.exit()).isEqualTo(78);
        assertThat(foreign).hasSize(3L << 30);
    }

    @Test
    void anotherFolderKeepsAProgramThatIsStillNeeded() throws IOException {
        Path foreign = Files.writeString(Files.createDirectories(bin(folder)).resolve("one"), "#!/bin/sh\n");
        Path page = Files.writeString(
                Files.createDirectories(folder.resolve("share/man/man1")).resolve("one.1"), "its page");
        assertThat(installSmall("one").err()).contains("#another-program-has-the-tools-name");

        ToolRun run = install("one", "--from", small.toString(), "--to", folder + "/other/bin");

        assertThat(run.exit()).as("%s", run).isZero();
        assertThat(foreign).hasContent("#!/bin/sh");
        assertThat(page).hasContent("its page");
    }

    @Test
    void aRefusedInstallationWritesNoUnits() throws IOException {
        String root = ToolRunner.root().toString();
        Files.writeString(Files.createDirectories(bin(folder)).resolve("lbmanager"), "#!/bin/sh\n");

        ToolRun run = install(
                "lbmanager", "--from", root, "--to", bin(folder) + "", "--systemd", "--unit-dir", units(folder) + "");

        assertThat(run.exit()).as("%s", run).isEqualTo(78);
        assertThat(run.err()).contains("#another-program-has-the-tools-name");
        assertThat(units(folder).resolve("lbmanager.service")).doesNotExist();
    }

    @Test
    void whatIsWrongIsNamed() {
        String root = ToolRunner.root().toString();
        ToolRun unknown = install("nonesuch", "--from", root, "--to", folder.toString());
        assertThat(unknown.exit()).as("%s", unknown).isEqualTo(64);
        assertThat(unknown.err()).contains("unknown tool 'nonesuch': expected one of clustercron, ");

        ToolRun path = install("../x", "--from", root, "--to", folder.toString());
        assertThat(path.exit()).isEqualTo(64);
        assertThat(path.err()).contains("'../x' is not a valid tool name");

        ToolRun readOnly = install("one", "--from", small.toString(), "--to", "/proc/none/bin");
        assertThat(readOnly.exit()).as("%s", readOnly).isEqualTo(78);
        assertThat(readOnly.err()).contains("cannot write to /proc/none/bin (run as root, or choose another folder): ");

        ToolRun nothing = install("--remove", "one", "--to", "/proc/none/bin");
        assertThat(nothing.exit()).as("%s", nothing).isZero();
        assertThat(nothing.err()).contains("one: is not installed");
    }
}
