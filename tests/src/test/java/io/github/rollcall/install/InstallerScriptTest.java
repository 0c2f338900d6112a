package io.github.rollcall.install;

import static org.assertj.core.api.Assertions.assertThat;

import io.github.rollcall.harness.InProcess;
import io.github.rollcall.harness.Programs;
import io.github.rollcall.harness.ToolRunner;
import io.github.rollcall.harness.ToolRunner.Run;
import io.github.rollcall.tool.Digests;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Tests what the guests cannot show. Amazon Linux is not available to the tests, so its commands are replaced by scripts that
 * record their arguments. The PATH has no other command that changes a system.
 */
class InstallerScriptTest {
    @TempDir
    private Path folder;

    private Path bin;

    @BeforeEach
    void publishTheScript() throws IOException {
        publish();
        bin = Files.createDirectory(folder.resolve("bin"));
        for (String harmless : List.of("sed", "grep", "uname", "date", "cat", "cp", "mktemp", "rm", "timeout")) {
            Path program = Path.of("/usr/bin", harmless);
            Files.createSymbolicLink(
                    bin.resolve(harmless), Files.exists(program) ? program : Path.of("/bin", harmless));
        }
        Programs.write(bin.resolve("id"), "#!/bin/sh\necho 0\n");
        Programs.write(bin.resolve("rpm"), "#!/bin/sh\nexit 1\n");
        Programs.write(folder.resolve("etcd"), "#!/bin/sh\necho 'etcd Version: 3.5.13'\n");
        Programs.write(folder.resolve("javac"), "#!/bin/sh\necho 'javac 25.0.1'\n");
        record("systemctl", "");
        record("sleep", "");
        record("dnf", "case $3 in etcd) cp etcd bin ;; java-*) cp javac bin ;; esac");
    }

    private String publish() throws IOException {
        return InstallerScript.publish(folder, new PublicationUrl("http://127.0.0.1:1"), "1.0")
                .digest();
    }

    private void record(String command, String then) throws IOException {
        Programs.write(bin.resolve(command), "#!/bin/sh\necho \"" + command + " $*\" >>log\n" + then + "\n");
    }

    private ToolRunner installer(String arguments) {
        return ToolRunner.command("/bin/sh", "install.sh")
                .args(arguments.split(" ", -1))
                .env("PATH", bin.toString());
    }

    private Run run(ToolRunner installer, int exit) {
        Run run = installer.start(folder, "");
        assertThat(run.exit()).as("%s", run).isEqualTo(exit);
        return run;
    }

    @Test
    void amazonLinuxGetsItsOwnPackageNames() throws IOException {
        run(installer("--package nginx --package cron --package docker --package jdk --package etcd"), 0);

        assertThat(Files.readAllLines(folder.resolve("log")))
                .contains("systemctl enable --now --no-block crond")
                .filteredOn(line -> line.startsWith("dnf "))
                .map(line -> line.replace("dnf -y install ", ""))
                .containsExactly("nginx", "cronie", "docker", "java-25-amazon-corretto-devel", "spal-release", "etcd");
    }

    @Test
    void theBundleOfRollcallDoesNotReplaceUnpackedSources() throws IOException {
        Files.writeString(folder.resolve("bundles").resolve(Bundle.fileName("rollcall", "1.0")), "a bundle");
        publish();
        Path script = folder.resolve("install.sh");
        Files.writeString(script, Files.readString(script).replaceAll("/(opt|usr/local|run)/", folder + "/"));
        record("flock", "");
        Path catalog = Files.createDirectory(folder.resolve("rollcall-1.0")).resolve("jbang-catalog.json");
        Files.writeString(catalog, "{}");

        assertThat(run(installer("rollcall"), 78).err()).contains("has Rollcall's sources");
        assertThat(catalog).exists();
    }

    /** After a failed update, apt's lists do not show which packages exist. */
    @ParameterizedTest
    @CsvSource({"0, 78, use a bundle", "100, 69, cannot install openjdk-25-jdk-headless"})
    void aSystemWithoutAPackageOfTheJdkIsRefusedAtOnce(int update, int exit, String message) throws IOException {
        record("apt-get", "case $* in *update*) exit " + update + " ;; esac; exit 100");
        record("apt-cache", "exit 100");

        Run run = run(installer("--package jdk").env("ROLLCALL_RETRY_SECONDS", "0"), exit);

        assertThat(run.err()).contains(message);
    }

    @Test
    void aFailedInstallationIsRetriedAndThenReported() throws IOException {
        record("dnf", "[ -e failed ] || { : >failed; exit 1; }");
        assertThat(run(installer("--package nginx"), 0).err()).contains("cannot install nginx; retrying");

        record("dnf", "exit 1");
        Run run = run(installer("--package nginx --start nginx").env("ROLLCALL_RETRY_SECONDS", "0"), 69);

        assertThat(run.err()).contains("error: cannot install nginx");
        assertThat(folder.resolve("log")).content().doesNotContain("systemctl");
    }

    @ParameterizedTest
    @CsvSource({"3.3.25, 78", "3.4.23, 0", "3.10.0, 0"})
    void anEtcdThatIsTooOldIsRefused(String version, int exit) throws IOException {
        Programs.write(bin.resolve("etcd"), "#!/bin/sh\necho 'etcd Version: " + version + "'\n");

        Run run = run(installer("--package etcd"), exit);

        assertThat(run.err().contains("needs etcd 3.4 or later")).isEqualTo(exit != 0);
        assertThat(run.err().contains("#etcd-is-too-old")).isEqualTo(exit != 0);
    }

    @ParameterizedTest
    @CsvSource({
        "--package nginx --pakage x, 64, unknown option '--pakage'",
        "--package, 64, is not a valid name for --package",
        "--package nginx-, 64, is not a valid name for --package",
        "--start --package, 64, is not a valid name for --start",
        "--url example.com, 64, --url needs an http or https URL",
        "../x, 64, is not a valid name for a tool",
        "--package nginx lbmanager, 78, has no bundle of 'lbmanager' 1.0 for"
    })
    void badInputIsRefusedBeforeAnyChange(String arguments, int exit, String message) {
        assertThat(run(installer(arguments), exit).err()).contains(message);
        assertThat(folder.resolve("log")).doesNotExist();
    }

    @Test
    void anIncompleteScriptFailsBeforeAnyChange() throws IOException {
        Path script = folder.resolve("install.sh");
        List<String> lines = Files.readAllLines(script);
        for (int kept : List.of(2, 10, lines.size() - 3, lines.size() - 1)) {
            Files.write(script, lines.subList(0, kept));

            Run run = installer("--package nginx --start nginx").start(folder, "");

            assertThat(run.exit()).as("the first %d lines", kept).isNotZero();
            assertThat(folder.resolve("log")).doesNotExist();
        }
    }

    @Test
    void aUnitIsStartedOnlyIfItsRequiredSettingsExist() throws IOException {
        record("systemctl", "[ $1 != show ] || echo '/etc/default/rollcall-missing (ignore_errors=no)'");
        assertThat(run(installer("--start web"), 78).err()).contains("/etc/default/rollcall-missing does not exist");
        assertThat(folder.resolve("log")).content().doesNotContain("enable", "start");

        record("systemctl", "[ $1 != show ] || echo '/etc/default/rollcall-missing (ignore_errors=yes)'");
        run(installer("--start web"), 0);
        assertThat(folder.resolve("log")).content().contains("systemctl start --no-block web");
    }

    @ParameterizedTest
    @ValueSource(strings = {"enable", "restart", "start"})
    void aUnitThatSystemdRefusesIsReported(String verb) throws IOException {
        record("systemctl", "case $1 in is-active) echo active ;; " + verb + ") exit 5 ;; esac");

        assertThat(run(installer("--start web"), 78).err()).contains("error: cannot " + verb + " web");
    }

    @Test
    void aNewBundleOfTheSameVersionLeavesTheFilesOfExistingUserData() throws IOException {
        Path bundle = Files.writeString(folder.resolve("bundles/tool-1.0-linux-arm64.tar.gz"), "first");
        Files.writeString(folder.resolve("bundles/tool-0.9-linux-arm64.tar.gz"), "another version");
        String first = publish();
        Files.writeString(bundle, "second");

        String second = publish();

        String firstBundle = Digests.hex("SHA-256", "first".getBytes(StandardCharsets.UTF_8));
        assertThat(folder.resolve("sha256/" + first))
                .content()
                .contains(firstBundle + "  " + bundle.getFileName())
                .doesNotContain("tool-0.9");
        assertThat(folder.resolve("sha256/" + firstBundle)).hasContent("first");
        assertThat(folder.resolve("sha256/" + second)).content().doesNotContain(firstBundle);
    }

    @ParameterizedTest
    @CsvSource(textBlock = """
            # unit,                 state,      tool,             its check,            exit code
            etcd-presence,          active,     etcd-presence,    echo report; exit 64, 64
            elb-presence@app,       activating, elb-presence,     echo report; exit 64, 64
            server-with-presence,   active,     elb-presence,     echo report; exit 64, 64
            lbmanager,              active,     lbmanager,        echo report; exit 64, 64
            lbmanager-announce@app, active,     lbmanager,        echo report; exit 64, 64
            etcd-watch,             active,     etcd-aws-cluster, echo report; exit 64, 64
            etcd-in-group,          active,     etcd-aws-cluster, echo report; exit 64, 64
            etcd-in-group,          activating, etcd-aws-cluster, echo report; exit 64, 0
            lbmanager,              inactive,   lbmanager,        echo report; exit 64, 0
            lbmanager,              failed,     lbmanager,        echo report; exit 64, 0
            lbmanager-import,       active,     lbmanager,        echo report; exit 64, 0
            lbmanager,              active,     etcd-presence,    echo report; exit 64, 0
            lbmanager,              active,     lbmanager,        exit 64,              0
            lbmanager,              active,     lbmanager,        echo report,          0
            lbmanager,              active,     lbmanager,        echo report; exit 69, 0
            lbmanager,              active,     lbmanager,        echo report; exit 77, 77
            lbmanager,              active,     lbmanager,        echo report; exit 78, 78
            lbmanager.service,      active,     lbmanager,        echo report; exit 78, 78
            lbmanager,              active,     lbmanager,        exit 78,              0
            lbmanager,              active,     lbmanager,        exit 69,              0
            lbmanager,              activating, lbmanager,        echo report; exit 77, 0
            lbmanager,              activating, lbmanager,        echo report; exit 78, 0
            lbmanager,              active,     lbmanager,        exit 124,             0
            """)
    void onlyALastingMistakeOfARunningDaemonPreventsAllRestarts(
            String unit, String state, String tool, String check, int exit) throws IOException {
        provideTool(tool, state, "echo 'the mistake' >&2; " + check);

        Run run = run(installer("--start app --start " + unit), exit);

        assertThat(run.err().contains("the mistake")).isEqualTo(exit != 0);
        assertThat(Files.readString(folder.resolve("log")).contains("start --no-block"))
                .isEqualTo(exit == 0);
    }

    @Test
    void aServiceIsNotRestartedIfTheUnitThatFollowsItWouldStayOut() throws IOException {
        provideTool("elb-presence", "active", "echo report; exit 78");
        Files.writeString(folder.resolve("app.followers"), "elb-presence@app.service");

        assertThat(run(installer("--start app"), 78).err()).contains("the check of elb-presence@app has failed");
        assertThat(folder.resolve("log")).content().doesNotContain("restart");
    }

    @ParameterizedTest
    @CsvSource({
        "--url=https://user:hunter2/x@example.com, 64",
        "--ulr=user:hunter2@example.com, 64",
        "--password=hunter2, 64",
        "-phunter2, 64",
        "https://user:a/hunter2@example.com, 64",
        "user:hunter2@example.com, 64",
        "--package https://user:a/hunter2@example.com, 64",
        "--url https://user:a/hunter2@example.com --help, 0"
    })
    void noMessageRepeatsAPassword(String arguments, int exit) {
        Run run = run(installer(arguments), exit);

        assertThat(run.out() + run.err()).isNotEmpty().doesNotContain("hunter2");
    }

    /** The installer depends on the wording of this message. */
    @Test
    void anUnknownOptionPreventsTheRestartOfEtcd() throws IOException {
        Files.writeString(
                folder.resolve("message"),
                InProcess.script("EtcdAwsCluster")
                        .args("--restor", "latest")
                        .run()
                        .err());
        provideTool("etcd-aws-cluster", "activating", "cat message >&2; echo report; exit 64");

        assertThat(run(installer("--start etcd-in-group"), 64).err()).contains("--restor");
    }

    private void provideTool(String tool, String stateOfUnits, String check) throws IOException {
        Path script = folder.resolve("install.sh");
        Files.writeString(script, Files.readString(script).replace("/usr/local/bin/", "bin/"));
        record(tool, "# Rollcall command\n" + check);
        record(
                "systemctl",
                "case $1/$4 in is-active/) echo " + stateOfUnits
                        + " ;; show/Id) echo ${5%.service}.service ;; show/BoundBy) cat $5.followers 2>/dev/null ;; esac");
    }
}
