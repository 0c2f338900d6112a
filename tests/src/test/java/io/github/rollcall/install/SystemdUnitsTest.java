package io.github.rollcall.install;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.github.rollcall.harness.Programs;
import io.github.rollcall.harness.ToolRunner;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What is in units, also after an upgrade. */
class SystemdUnitsTest {
    @TempDir
    private Path folder;

    private void install(String bin) throws IOException {
        install("elb-presence", bin);
    }

    private void install(String tool, String bin) throws IOException {
        SystemdUnits.write(tool, folder, Path.of(bin), UnitScripts.LOCAL);
    }

    @Test
    void upgradeReplacesUnits() throws IOException {
        install("/usr/local/bin");
        Path unit = folder.resolve("elb-presence@.service");
        // As with a umask of 0.
        Files.setPosixFilePermissions(unit, PosixFilePermissions.fromString("rw-rw-rw-"));

        install("/opt/newer/bin");

        assertThat(Files.getPosixFilePermissions(unit)).isEqualTo(PosixFilePermissions.fromString("rw-r--r--"));
        assertThat(unit).content().contains("systemctl edit", "ExecStart=/opt/newer/bin/elb-presence ");
    }

    @Test
    void everyUnitAmongTheExamplesIsInstalledWithATool() throws IOException {
        Path units = folder.resolve("units");
        for (String tool : List.of("elb-presence", "etcd-presence", "lbmanager", "etcd-aws-cluster", "clustercron")) {
            SystemdUnits.write(tool, units, SystemdUnits.BIN, UnitScripts.LOCAL);
        }

        assertThat(units.toFile().list())
                .containsExactlyInAnyOrder(
                        ToolRunner.root().resolve("examples/systemd").toFile().list());
    }

    @Test
    void aPathWithSpecialCharactersIsQuoted() throws IOException {
        Path bin = folder.resolve("my tools 100% $HOME `x`");
        Programs.write(bin.resolve("etcd-aws-cluster"), "#!/bin/sh\necho started\n");

        install("etcd-aws-cluster", bin.toString());

        // The command is a word in a shell script. The test undoes systemd's escapes and runs that word.
        String word = Files.readString(folder.resolve("etcd-in-group.service"))
                .replaceFirst("(?s).*?\nExecStart=/bin/sh .*?(\"/[^\"]*/etcd-aws-cluster\").*", "$1");
        assertThat(word).endsWith("/my tools 100%% \\\\$$HOME \\\\`x\\\\`/etcd-aws-cluster\"");
        String forShell = word.replace("%%", "%").replace("$$", "$").replace("\\\\", "\\");
        assertThat(ToolRunner.command("sh", "-c", forShell).run().out()).isEqualTo("started\n");

        assumeTrue(Files.isExecutable(Path.of("/usr/bin/systemd-analyze")), "there is no systemd");
        ToolRunner verify = ToolRunner.command("systemd-analyze", "verify", "--man=no", folder + "/etcd-leave.service");
        ToolRunner.Run found = verify.run();
        assertThat(found.exit()).as("%s", found).isZero();
        Files.delete(bin.resolve("etcd-aws-cluster"));
        assertThat(verify.run().err()).contains(bin + "/etcd-aws-cluster is not executable");
    }

    @Test
    void aPathThatSystemdRejectsIsRefusedBeforeInstalling() {
        Installer installer = new Installer(folder.resolve("a\\b/bin"), folder.resolve("lib"), folder);

        assertThatThrownBy(() -> installer.install(
                        List.of("lbmanager"), ToolRunner.root().toString()))
                .hasMessageContaining("systemd cannot start a command whose path has");
        assertThat(folder).isEmptyDirectory();
    }

    @ParameterizedTest
    @ValueSource(strings = {"elb-presence", "etcd-presence", "lbmanager"})
    void onlyMisspeltOptionsKeepADaemonFromBeingStartedAgain(String tool) throws IOException {
        install(tool, "/usr/local/bin");

        for (File unit : folder.toFile().listFiles()) {
            assertThat(Files.readAllLines(unit.toPath()))
                    .filteredOn(line -> line.startsWith("RestartPreventExitStatus"))
                    .containsExactly("RestartPreventExitStatus=64");
        }
    }

    @Test
    void theUnitOfAServerDeclaresItsStopTimeout() throws IOException {
        UnitFile unit = UnitFile.shipped("server-with-presence.service");

        assertThat(unit.words("TimeoutStopSec"))
                .containsExactly(unit.environment(Map.of()).get("ROLLCALL_UNIT_STOP_TIMEOUT"));
    }

    /** The server's own user can often change its variables, and a program that runs as root would obey LD_PRELOAD. */
    @Test
    void theUnitOfAServerRunsNoCommandAsRoot() throws IOException {
        assertThat(UnitFile.shipped("server-with-presence.service").text())
                .doesNotContainPattern("(?m)^Exec\\w+=[-@:]*[+!]");
    }

    @Test
    void etcdStartsOnGravitonAndAfterACertificateThatCameLate() throws IOException {
        install("etcd-aws-cluster", "/usr/local/bin");

        assertThat(Files.readAllLines(folder.resolve("etcd-in-group.service")))
                .contains("Environment=ETCD_UNSUPPORTED_ARCH=arm64", "RestartPreventExitStatus=64 65");
    }

    @Test
    void serverOfTheExampleServesOneFolderOnly() throws IOException {
        install("/usr/local/bin");

        // A unit's working directory is the root of the file system.
        assertThat(Files.readAllLines(folder.resolve("server-with-presence.service")))
                .filteredOn(line -> line.contains("http.server"))
                .isNotEmpty()
                .allMatch(line -> line.contains(" --directory /srv/"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"elb-presence@", "lbmanager-announce@", "etcd-presence", "lbmanager", "etcd-watch"})
    void aDaemonBesideAServiceHasNoStartLimit(String unit) throws IOException {
        assertThat(UnitFile.shipped(unit + ".service").text())
                .containsSubsequence("\n[Unit]\n", "\nStartLimitIntervalSec=0\n", "\n[Service]\n");
    }
}
