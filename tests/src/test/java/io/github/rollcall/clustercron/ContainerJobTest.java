package io.github.rollcall.clustercron;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.github.rollcall.harness.DockerServer;
import io.github.rollcall.harness.EtcdServer;
import io.github.rollcall.harness.InProcess;
import io.github.rollcall.harness.InProcess.Run;
import io.github.rollcall.harness.Moto;
import io.github.rollcall.harness.Programs;
import io.github.rollcall.harness.ToolRunner;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs the manual's recipe for a job in a container against a real Docker. */
class ContainerJobTest {
    @TempDir
    Path folder;

    @Test
    void theRecipeLeavesNoWorkBehindAndCountsATimeoutAsAFailure() throws IOException {
        assumeTrue(DockerServer.whyNot() == null, DockerServer::whyNot);
        DockerServer docker = DockerServer.shared();
        String app = Moto.name("app");
        docker.runContainer(app);
        Path client = folder.resolve("docker");
        Programs.write(
                client, "#!/bin/sh\nPATH='" + DockerServer.path() + "' exec docker -H " + docker.host() + " \"$@\"\n");
        String recipe = Files.readString(ToolRunner.root().resolve("docs/clustercron-reference.md"))
                .replaceFirst("(?s).*clustercron (--job work [^\n]*).*", "$1")
                .replace("docker exec app timeout", client + " exec " + app + " /bin/busybox timeout")
                .replaceFirst("work$", "/bin/busybox sleep 777");
        try (EtcdServer etcd = EtcdServer.start()) {
            InProcess tool = Workers.on(Workers.shared().master(), Moto.shared().url())
                    .env("ETCDCTL_ENDPOINTS", etcd.url().toString());

            Run run = tool.args(recipe.replace("45m", "1s").split(" ")).run();

            assertThat(run.exit()).as("%s", run).isEqualTo(143);
            assertThat(docker.docker("exec", app, "/bin/busybox", "ps"))
                    .contains("sleep 1000000")
                    .doesNotContainPattern("(?m)^(?!.*timeout).*sleep 777");
            assertThat(check(tool, recipe)).containsPattern("work elsewhere +ok");
            assertThat(check(tool, recipe.replace("45m", "55m"))).containsPattern("work elsewhere +warning");
            assertThat(check(tool, recipe.replace("timeout -k 10 45m ", "")))
                    .containsPattern("work elsewhere +warning");
        } finally {
            docker.docker("rm", "-f", app);
        }
    }

    private static String check(InProcess tool, String line) {
        return tool.args("--check").args(line.split(" ")).run().out();
    }
}
