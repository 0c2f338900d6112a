package io.github.rollcall.containers;

import static org.assertj.core.api.Assertions.assertThat;

import io.github.rollcall.compatibility.Release;
import io.github.rollcall.harness.Tier;
import io.github.rollcall.harness.ToolRunner;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Disturbs examples/compose/deploy.sh at each of its commands and runs it again, with a script in place of Docker. */
@Tag(Tier.LONG)
class DeployInterruptionTest {
    private static final String SCRIPT = "examples/compose/deploy.sh";

    @TempDir
    private Path folder;

    /** The fault {@code error} fails one command, and {@code crash} makes the new replicas crash in a loop. */
    @ParameterizedTest
    @ValueSource(strings = {"TERM", "KILL", "error", "crash"})
    void aSecondRunEndsWithTwoNewReplicasAndNoRunWithdrawsTheLastOne(String fault) throws IOException {
        for (int step = 1; ; step++) {
            Path world = world(step);
            ToolRunner.Run first =
                    deploy(world).env("STEP", "" + step).env("FAULT", fault).run();
            int calls =
                    Integer.parseInt(Files.readString(world.resolve("count")).strip());
            if (calls < step) {
                assertThat(first.exit()).as("%s", first).isZero();
                assertThat(step).isGreaterThan(10);
                return;
            }
            String scene = fault + " at step " + step + ": " + first;
            if (first.exit() != 0 && !fault.equals("KILL")) {
                assertThat(first.err()).as(scene).contains("deploy.sh: ");
            }
            // A crash at the very end may come after the last check of that replica.
            if (first.exit() == 0 && !fault.equals("crash")) {
                assertThat(containers(world).values()).as(scene).containsExactly("healthy", "healthy");
            }

            ToolRunner.Run second = deploy(world).run();

            assertThat(second.exit()).as("%s%n%s", scene, second).isZero();
            assertThat(containers(world)).as(scene).doesNotContainKeys("c001", "c002");
            assertThat(containers(world).values()).as(scene).containsExactly("healthy", "healthy");
            assertThat(world.resolve("volume")).as(scene).doesNotExist();
            // If the new replicas crash between their check and the marker, the old replicas must return.
            if (fault.equals("crash") && Files.exists(world.resolve("outages"))) {
                assertThat(first.exit()).as(scene).isNotZero();
                assertThat(world.resolve("outages")).as(scene).content().doesNotContain("stopped", "removed");
            } else {
                assertThat(world.resolve("outages")).as(scene).doesNotExist();
            }
        }
    }

    @Test
    void aFailedSecondRunBringsBackTheWithdrawnReplicas() throws IOException {
        Path world = world(0);
        for (var file : Map.of(
                        "c001",
                        "marked",
                        "c002",
                        "marked",
                        "c051",
                        "crashing",
                        "c052",
                        "crashing",
                        "volume",
                        "c001 c002")
                .entrySet()) {
            Files.writeString(world.resolve(file.getKey()), file.getValue() + "\n");
        }

        ToolRunner.Run run = deploy(world).env("NEW_STATE", "crashing").run();

        assertThat(run.exit()).as("%s", run).isEqualTo(1);
        assertThat(containers(world))
                .containsEntry("c001", "healthy")
                .containsEntry("c002", "healthy")
                .hasSize(4);
    }

    @Test
    void aComposeWithoutDryRunStillDeploys() throws IOException {
        Path world = world(0);

        ToolRunner.Run run = deploy(world).env("OLD_COMPOSE", "yes").run();

        assertThat(run.exit()).as("%s", run).isZero();
        assertThat(run.err()).contains("unknown flag: --dry-run");
        assertThat(containers(world)).isEqualTo(Map.of("c100", "healthy", "c101", "healthy"));
    }

    @Test
    void withoutAFolderForTheLockItDeploysAsInTheReleaseWithoutALock() throws IOException {
        Path released = folder.resolve("deploy.sh");
        Files.writeString(released, Release.V0_4_0.file(SCRIPT));
        int number = 0;
        for (Path script : List.of(released, ToolRunner.root().resolve(SCRIPT))) {
            Path world = world(number++);

            ToolRunner.Run run = deploy(world, script)
                    .env("TMPDIR", world.resolve("missing").toString())
                    .run();

            assertThat(run.exit()).as("%s", run).isZero();
            assertThat(containers(world)).isEqualTo(Map.of("c100", "healthy", "c101", "healthy"));
        }
    }

    private Path world(int step) throws IOException {
        return fill(Files.createDirectory(folder.resolve("step" + step)));
    }

    /** Puts the stand-in for Docker and two healthy replicas into a folder. */
    static Path fill(Path world) throws IOException {
        Path standIn = ToolRunner.root().resolve("tests/src/test/resources/compose/docker");
        Files.createSymbolicLink(world.resolve("docker"), standIn);
        Files.createSymbolicLink(world.resolve("sleep"), standIn);
        for (var file : Map.of("c001", "healthy", "c002", "healthy", "count", "0", "serial", "100")
                .entrySet()) {
            Files.writeString(world.resolve(file.getKey()), file.getValue() + "\n");
        }
        return world;
    }

    static ToolRunner deploy(Path world) {
        return deploy(world, ToolRunner.root().resolve(SCRIPT));
    }

    private static ToolRunner deploy(Path world, Path script) {
        return ToolRunner.command("sh", "-c", "echo $$ >\"$WORLD/script\"; exec sh \"$0\" api", script.toString())
                .env("PATH", world + ":/usr/bin:/bin")
                .env("WORLD", world.toString())
                .env("TMPDIR", world.toString());
    }

    static Map<String, String> containers(Path world) throws IOException {
        Map<String, String> states = new TreeMap<>();
        try (Stream<Path> files = Files.list(world)) {
            for (Path file : files.filter(one -> one.getFileName().toString().matches("c\\d+"))
                    .toList()) {
                states.put(file.getFileName().toString(), Files.readString(file).strip());
            }
        }
        return states;
    }
}
