package io.github.rollcall.install;

import static org.assertj.core.api.Assertions.assertThat;

import io.github.rollcall.docs.GeneratedText;
import io.github.rollcall.harness.InProcess;
import io.github.rollcall.harness.ToolRunner;
import io.github.rollcall.harness.ToolRunner.Run;
import io.github.rollcall.tool.Durations;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;
import picocli.CommandLine;

/** Compares the units with their scripts. With {@code -Drollcall.docs=write}, one test rewrites the files that the others read. */
@Execution(ExecutionMode.SAME_THREAD)
class GeneratedUnitsTest {
    static List<GeneratedUnit> units() {
        return GeneratedUnit.ALL;
    }

    @ParameterizedTest
    @MethodSource("units")
    void aUnitHasTheCurrentScripts(GeneratedUnit unit) throws IOException {
        GeneratedText.hold(unit.path(), unit.generate(), GeneratedUnitsTest.class);
    }

    @Test
    void everyScriptIsInAUnit() {
        assertThat(ToolRunner.root().resolve(InlineScript.FOLDER).toFile().list())
                .hasSameElementsAs(units().stream()
                        .flatMap(unit -> unit.sources().stream())
                        .toList());
    }

    /** The generator does not parse a script. This test fails if joining the lines changes their meaning, as after a comment. */
    @ParameterizedTest
    @MethodSource("units")
    void theShellParsesACommandLikeItsSource(GeneratedUnit unit) throws IOException {
        assertThat(new UnitFile(unit.generate()).scripts("Exec\\w+"))
                .zipSatisfy(unit.scripts(), (command, source) -> assertThat(parsed(command))
                        .as(source.name())
                        .isEqualTo(parsed(String.join("\n", source.lines()))));
    }

    /** Returns a script in the layout in which bash prints a function. The function is not called. */
    private static String parsed(String script) {
        assertThat(ToolRunner.command("bash", "-n", "-c", script).run().err()).isEmpty();
        Run run = ToolRunner.command("bash", "-c", "script() {\n" + script + "\n}\ndeclare -f script")
                .run();
        assertThat(run.exit()).as("%s", run).isZero();
        return run.out();
    }

    /** With a shorter TTL in the unit, the service could stop while its old keys still exist. */
    @ParameterizedTest
    @CsvSource({"etcd-presence.service, etcd-presence,", "lbmanager-announce@.service, lbmanager, announce"})
    void aHandoverAssumesTheDefaultTtlOfItsTool(String unit, String tool, String subcommand) throws IOException {
        CommandLine top = new CommandLine(InProcess.tool(tool));
        CommandLine command = subcommand == null ? top : top.getSubcommands().get(subcommand);
        String ttl = command.getCommandSpec().findOption("--ttl").defaultValue();

        assertThat(UnitFile.shipped(unit).text())
                .contains("$(seconds_of_option --ttl " + Durations.parse(ttl).toSeconds() + ")");
    }
}
