package io.github.rollcall.install;

import static org.assertj.core.api.Assertions.assertThat;

import io.github.rollcall.harness.InProcess;
import io.github.rollcall.harness.ToolRunner;
import io.github.rollcall.harness.ToolRunner.Run;
import io.github.rollcall.tool.Durations;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import picocli.CommandLine;

/** Checks that the units and their scripts fit together. {@code UnitSettingsBootTest} starts the units without their scripts. */
class UnitScriptsTest {
    @TempDir
    private Path folder;

    @ParameterizedTest
    @CsvSource({
        "elb-presence, elb-presence@.service",
        "lbmanager, lbmanager-announce@.service",
        "etcd-presence, etcd-presence.service"
    })
    void aUnitRequiresEveryScriptOfItsTool(String tool, String name) throws IOException {
        UnitFile unit = UnitFile.shipped(name);
        List<String> scripts = UnitScripts.of(tool);

        assertThat(unit.words("ExecStartPre"))
                .startsWith("+" + UnitScripts.LOCAL.resolve(tool).resolve(scripts.get(0)))
                .containsSequence(scripts.subList(1, scripts.size()));
        assertThat(Pattern.compile("/usr/local/libexec/\\S+")
                        .matcher(unit.text())
                        .results())
                .map(MatchResult::group)
                .map(Path::of)
                .isSubsetOf(UnitFile.scriptsOf(tool).keySet());
    }

    @Test
    void everyUnitIsShortAndHasNoLongShellProgram() throws IOException {
        for (Path unit : Folders.list(ToolRunner.root().resolve("examples/systemd"))) {
            assertThat(Files.readAllLines(unit)).as("%s", unit).hasSizeLessThanOrEqualTo(90);
            assertThat(unit).content().doesNotContainPattern("(.*\\\\\n){3}");
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"rm", "chmod -x", "truncate -s 0"})
    void aDamagedScriptIsNamed(String damage) throws IOException {
        UnitScripts.write("etcd-presence", folder);
        ToolRunner require =
                ToolRunner.command("/bin/sh", folder + "/require-scripts.sh", "hand-over.sh", "wait-for-old-keys.sh");
        assertThat(require.run().exit()).isZero();

        GitScene.sh(folder, damage + " wait-for-old-keys.sh");

        Run run = require.run();
        assertThat(run.exit()).isEqualTo(78);
        assertThat(run.err()).startsWith(folder + "/wait-for-old-keys.sh is missing");
    }

    @Test
    void anUpgradeLeavesTheTextOfARunningScript() throws IOException {
        Path script = Files.writeString(folder.resolve("hand-over.sh"), "old");
        Files.setPosixFilePermissions(script, PosixFilePermissions.fromString("rwxrwxrwx"));

        try (InputStream running = Files.newInputStream(script)) {
            UnitScripts.write("lbmanager", folder);

            assertThat(new String(running.readAllBytes(), StandardCharsets.UTF_8))
                    .isEqualTo("old");
        }
        assertThat(script).content().startsWith("#!/bin/sh");
        assertThat(Files.getPosixFilePermissions(script)).isEqualTo(PosixFilePermissions.fromString("rwxr-xr-x"));
    }

    @ParameterizedTest
    @CsvSource({
        "/etc/systemd/system, /usr/local/libexec/rollcall/lbmanager",
        "/usr/local/lib/systemd/system, /usr/local/libexec/rollcall/lbmanager",
        "/image/etc/systemd/system, /image/usr/local/libexec/rollcall/lbmanager",
        "/home/user/units, /home/user/units/rollcall/lbmanager"
    })
    void theScriptsBelongToTheSystemOfTheUnits(Path units, Path scripts) {
        assertThat(UnitScripts.folderFor("lbmanager", units)).isEqualTo(scripts);
    }

    /** With a shorter TTL in the unit, the service could stop while its old keys still exist. */
    @ParameterizedTest
    @CsvSource({"etcd-presence.service, etcd-presence,", "lbmanager-announce@.service, lbmanager, announce"})
    void aHandoverAssumesTheDefaultTtlOfItsTool(String unit, String tool, String subcommand) throws IOException {
        CommandLine top = new CommandLine(InProcess.tool(tool));
        CommandLine command = subcommand == null ? top : top.getSubcommands().get(subcommand);
        String ttl = command.getCommandSpec().findOption("--ttl").defaultValue();

        assertThat(UnitFile.shipped(unit).lastScript("ExecStop").get(3))
                .isEqualTo(String.valueOf(Durations.parse(ttl).toSeconds()));
    }
}
