package io.github.rollcall.containers.replica;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class MountTableTest {
    private static final MountTable HOST = MountTable.parse("""
            30 32 8:2 /@srv /srv rw - btrfs /dev/sda2 rw
            32 1 8:1 / / rw shared:1 - ext4 /dev/sda1 rw
            33 32 8:3 / /mnt/my\\040disk rw - ext4 /dev/sda3 rw
            34 33 8:4 / /mnt/my\\040disk rw - ext4 /dev/sda4 rw
            """);
    private static final MountTable CONTAINER = MountTable.parse("""
            90 80 0:50 / / rw - overlay overlay rw
            91 90 8:1 /opt/r1/data /data rw - ext4 /dev/sda1 rw
            92 90 8:2 /@srv/shared /shared rw - btrfs /dev/sda2 rw
            93 90 8:4 /my\\040photos /photos rw - ext4 /dev/sda4 rw
            94 90 8:1 /opt/r0/cache//deleted /cache rw - ext4 /dev/sda1 rw
            """);

    @ParameterizedTest
    @CsvSource({
        "/opt/r1/data, true",
        "/opt/r2/data, false",
        "/opt/r1/data/sub, false",
        "/srv/shared, true",
        "/shared, false",
        "/opt/r0/cache, true",
        "/srvshared, false",
        "/mnt/my disk/my photos, true",
        "/mnt/my disk/opt/r1/data, false"
    })
    void aFolderIsIdentifiedByItsFileSystem(String folder, boolean isMounted) {
        assertThat(CONTAINER.hasMounted(HOST.locate(folder).orElseThrow())).isEqualTo(isMounted);
    }

    @ParameterizedTest
    @CsvSource({"/data, true", "/cache, false"})
    void aLinkToAnotherFolderMattersUnlessTheOldFolderWasDeleted(String path, boolean isReported, @TempDir Path top)
            throws IOException {
        Path link = Files.createSymbolicLink(top.resolve("current"), top);

        assertThat(RelinkedMount.find(new Mount(path, Mount.Kind.BIND, link.toString(), true), () -> CONTAINER)
                        .isPresent())
                .isEqualTo(isReported);
    }

    @Test
    void aLinkToAMountedFolderHasNotMovedIt(@TempDir Path top) throws IOException {
        Path link = Files.createSymbolicLink(top.resolve("shared"), Path.of("/proc"));

        assertThat(RelinkedMount.find(
                        new Mount("/data", Mount.Kind.BIND, link.toString(), true), MountTable::ofThisProcess))
                .isEmpty();
    }
}
