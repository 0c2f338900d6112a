package io.github.rollcall.install;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.github.rollcall.harness.ToolRunner;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Of the tools that no other test installs; without the archive that is made of their training, which takes much longer. */
public class TrainingProcessTest {
    /** For a JVM that is to have no more than that of a bundle. */
    public static final String MODULES = "--limit-modules=" + Bundle.MODULES;

    @ParameterizedTest
    @ValueSource(strings = {"etcd-aws-cluster", "etcd-presence", "lbmanager"})
    void aToolDoesWhatItIsTrainedForWithTheModulesOfABundle(String tool, @TempDir Path folder) throws Exception {
        JavaCommand command = ToolSource.of(ToolRunner.built().toString()).build(tool);
        ClassArchive archive = new ClassArchive(tool, folder);
        Path loaded = folder.resolve("loaded");

        archive.practise(command.with(MODULES, "-Xlog:class+load:file=" + loaded), archive.usualRuns());

        assertThat(Files.readString(loaded).contains("io.grpc.netty.NettyClientHandler "))
                .as("whether the archive would have what a connection to etcd takes")
                .isTrue();
    }

    @Test
    @Tag("each-jdk")
    void anArchiveStaysWhereTheLayerAboveItFails(@TempDir Path folder) throws Exception {
        assumeTrue(ClassArchive.AHEAD_OF_TIME, "before JDK 25 there is no layer");
        Path java = Files.createDirectories(folder.resolve("bin")).resolve("java");
        Folders.write(java, "#!/bin/sh\ncase $* in *AtExit=*) exit 1 ;; esac\ntouch %s/archive\n".formatted(folder));

        JavaCommand trained = new ClassArchive("clustercron", folder)
                .train(new JavaCommand(folder, List.of(), List.of(), "ClusterCron"));

        assertThat(trained.options()).contains("-XX:SharedArchiveFile=" + folder + "/archive");
        assertThat(folder.resolve("archive")).exists();
    }
}
