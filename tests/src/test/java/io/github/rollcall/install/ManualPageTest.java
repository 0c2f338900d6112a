package io.github.rollcall.install;

import static org.assertj.core.api.Assertions.assertThat;

import io.github.rollcall.harness.InProcess;
import io.github.rollcall.harness.Tier;
import io.github.rollcall.harness.ToolRunner;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests that the manual page and the completion cover a tool's subcommands. */
@Tag(Tier.SLOW)
class ManualPageTest {
    @TempDir
    private Path folder;

    private String describe(String tool, String main) throws Exception {
        InProcess.compile(List.of(ToolRunner.root().resolve("scripts/" + main + ".java")), folder);
        List<Path> jars = Stream.of((folder + ":" + System.getProperty("java.class.path")).split(":"))
                .map(Path::of)
                .toList();
        JavaCommand command = new JavaCommand(JavaCommand.OWN_HOME, List.of("-XX:TieredStopAtLevel=1"), jars, main);
        return ManualPage.describe(command, tool, folder + "/completion");
    }

    private List<String> complete(String line) throws Exception {
        String script = """
                . "$0"
                COMP_LINE=$1 COMP_WORDS=($1)
                COMP_CWORD=$((${#COMP_WORDS[@]} - 1))
                "_complete_${COMP_WORDS[0]}" 2>/dev/null
                printf '%s\\n' "${COMPREPLY[@]}"
                """;
        return Program.run(List.of("bash", "-c", script, folder + "/completion", line))
                .lines()
                .toList();
    }

    @Test
    void bashCompletesBothFormsOfClustercron() throws Exception {
        assertThat(describe("clustercron", "ClusterCron")).contains(".SH CLUSTERCRON JOBS", "\\-\\-prometheus");

        assertThat(complete("clustercron hi")).containsExactly("history");
        assertThat(complete("clustercron jobs --prom")).containsExactly("--prometheus");
        assertThat(complete("clustercron --expl")).containsExactly("--explain");
        assertThat(complete("clustercron as")).containsExactly("asg");
        assertThat(folder.resolve("completion")).content().doesNotContain("+o default");
    }

    @Test
    void statusHasASectionAndCompletion() throws Exception {
        assertThat(describe("rollcall", "RollcallCommand").replace("\\-", "-"))
                .containsSubsequence(".SH ROLLCALL STATUS", "--backup-url", "--profile");

        assertThat(complete("rollcall sta")).containsExactly("status");
        assertThat(complete("rollcall status --js")).containsExactly("--json");
    }

    @Test
    void deployHasASectionAndCompletion() throws Exception {
        assertThat(describe("etcd-presence", "EtcdPresence").replace("\\-", "-"))
                .containsSubsequence(".SH ETCD-PRESENCE DEPLOY", "--leave");

        assertThat(complete("etcd-presence dep")).containsExactly("deploy");
        assertThat(complete("etcd-presence deploy api --unv")).containsExactly("--unverified");
        assertThat(complete("etcd-presence --ann")).containsExactly("--announce");
    }

    @Test
    void theManualPageHasTheOptionsOfEachSubcommand() throws Exception {
        assertThat(describe("lbmanager", "LbManager").replace("\\-", "-"))
                .containsSubsequence(".SH LBMANAGER RUN", "--accept-reset", ".SH LBMANAGER ANNOUNCE", "--ttl");
    }
}
