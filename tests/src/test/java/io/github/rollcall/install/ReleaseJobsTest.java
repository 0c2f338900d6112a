package io.github.rollcall.install;

import static org.assertj.core.api.Assertions.assertThat;

import io.github.rollcall.harness.Bundles;
import io.github.rollcall.harness.Servers;
import io.github.rollcall.harness.Tier;
import io.github.rollcall.harness.ToolRunner;
import io.github.rollcall.harness.ToolRunner.Run;
import io.github.rollcall.tests.Packed;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs the release workflow's step {@code jobs} on real bundles. */
@Order(1) // It builds the bundles for later tests, while the first tests mostly wait.
@Tag(Tier.SLOW)
class ReleaseJobsTest {
    @TempDir
    private Path dist;

    @Test
    void everyBundleUsesItsArchivesAndDoesItsJob() throws IOException {
        for (String tool :
                List.of("elb-presence", "clustercron", "etcd-aws-cluster", "etcd-presence", "lbmanager", "rollcall")) {
            Path bundle = Packed.bundle(tool, ".tar.gz");
            Files.createSymbolicLink(dist.resolve(bundle.getFileName()), bundle);
        }

        Run run = runTheStep();

        assertThat(run.exit()).as("%s", run).isZero();
        assertThat(run.out().lines())
                .filteredOn(line -> line.matches("ok: \\S+ uses its class archives"))
                .hasSize(6);
        assertThat(run.out().lines())
                .filteredOn(line -> line.matches("ok: \\S+ does its job"))
                .hasSize(5);
    }

    @Test
    void aMissingModuleAndAMissingBundleAreFailures(@TempDir Path folder) {
        Path root = Bundles.unpack("elb-presence", Packed.bundles("elb-presence"), folder);
        Servers.delete(root.resolve("lib/runtime"));
        succeeds(ToolRunner.command(ToolRunner.NEWEST_JDK + "/bin/jlink", "-J-XX:TieredStopAtLevel=1")
                .args("--add-modules", Bundle.MODULES.replace("jdk.httpserver,", ""))
                .args("--output", root + "/lib/runtime"));
        // The version alone does not show the fault.
        succeeds(Bundles.command("elb-presence", root).args("--version"));
        succeeds(ToolRunner.command("tar", "--use-compress-program=gzip -1", "-C", folder.toString(), "-cf")
                .args(dist + "/" + Bundles.fileName("elb-presence", ".tar.gz"), "."));

        Run run = runTheStep();

        assertThat(run.exit()).as("%s", run).isEqualTo(1);
        assertThat(run.out())
                .contains("FAILED: elb-presence uses its class archives", "FAILED: lbmanager is unpacked")
                .containsPattern("(?s)FAILED: elb-presence does its job.*com.sun.net.httpserver");
    }

    private Run runTheStep() {
        Run run = Maintainer.step(ToolRunner.root(), "jobs", System.getenv("PATH"))
                .args(dist.toString())
                .start(ToolRunner.root(), "");
        run.exit(ToolRunner.LONG_PATIENCE);
        return run;
    }

    private static void succeeds(ToolRunner command) {
        Run run = command.start();
        assertThat(run.exit(ToolRunner.LONG_PATIENCE)).as("%s", run).isZero();
    }
}
