package io.github.rollcall.tool;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import picocli.CommandLine;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;

/** A command that may have changed something keeps its exit code if its output is lost. */
class ResultOutputTest {
    @ParameterizedTest
    @CsvSource({
        "elb-presence, --dry-run, true",
        "elb-presence, --dry-run=false, false",
        "clustercron, --explain, true",
        "own-script, --explain, false",
        "own-script, --dry-run, false"
    })
    void onlyAPreviewOfOurToolsIsAResult(String tool, String argument, boolean isResult) {
        CommandSpec command = CommandSpec.create()
                .name(tool)
                .addOption(OptionSpec.builder("--dry-run").type(boolean.class).build())
                .addOption(OptionSpec.builder("--explain").type(boolean.class).build());

        assertThat(ResultOutput.isResult(new CommandLine(command).parseArgs(argument)))
                .isEqualTo(isResult);
    }
}
