package io.github.rollcall.install;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests where the exclusion is written. {@code WebFaultsTest} runs needrestart itself. */
class NeedrestartExclusionTest {
    @TempDir
    private Path root;

    @ParameterizedTest
    @ValueSource(strings = {"usr/local/lib", "usr/lib", "lib", "etc"})
    void itGoesIntoTheSystemOfTheUnitsAndIsRemovedWithThem(String prefix) throws IOException {
        Path units = root.resolve(prefix + "/systemd/system");
        Path file = root.resolve("etc/needrestart/conf.d/rollcall-lbmanager-local.conf");

        assertThat(NeedrestartExclusion.write("lbmanager", units)).isTrue();
        assertThat(file).content().contains("override_rc");

        new Installer(root.resolve("bin"), null, units).remove(List.of("lbmanager"));
        assertThat(file).doesNotExist();
    }

    @Test
    void anotherFolderOfUnitsChangesNoSystem() throws IOException {
        assertThat(NeedrestartExclusion.write("lbmanager", root.resolve("units")))
                .isFalse();
        assertThat(root).isEmptyDirectory();
    }

    @Test
    void aToolWithoutUnitsGetsNoFile() throws IOException {
        NeedrestartExclusion.write("rollcall", root.resolve("lib/systemd/system"));

        assertThat(root).isEmptyDirectory();
    }
}
