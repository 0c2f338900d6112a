package io.github.rollcall.install;

import static org.assertj.core.api.Assertions.assertThat;

import io.github.rollcall.harness.ToolRunner;
import io.github.rollcall.install.internal.MavenArtifact;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class LegalFilesTest {
    /** A bundle's own LICENSE file has the text of the Apache licence, and MIT-0 requires no notice. */
    private static boolean needsNoText(MavenArtifact.Licence licence) {
        return licence.name().contains("Apache") || licence.name().equals("MIT-0");
    }

    @Test
    void everyLicenceThatRequiresItsTextHasIt(@TempDir Path bundle) throws IOException {
        List<Path> jars = Stream.of(
                        "ClusterCron", "ElbPresence", "EtcdAwsCluster", "EtcdPresence", "LbManager", "RollcallCommand")
                .flatMap(script -> ToolRunner.classPath(script).stream())
                .distinct()
                .toList();
        Path copies = Files.createDirectories(bundle.resolve("lib/jars"));
        for (Path jar : jars) {
            Files.copy(jar, copies.resolve(jar.getFileName()));
        }

        LegalFiles.write(bundle, "all", jars);

        String notices = Files.readString(bundle.resolve("share/doc/all/THIRD-PARTY-NOTICES"));
        for (Path jar : jars) {
            MavenArtifact.of(jar)
                    .filter(library -> library.licences().stream().noneMatch(LegalFilesTest::needsNoText))
                    .ifPresent(library -> assertThat(notices).contains(" in " + library.coordinates() + "\n"));
        }
        assertThat(notices)
                .contains("Copyright 2008 Google Inc.", "Redistributions in binary form must reproduce")
                .doesNotContain("syntax = \"proto3\"");
    }
}
