package io.github.rollcall.etcdcluster.decide;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** {@link EtcdEnvironment}: what is in the file before. */
class EtcdEnvironmentTest {
    /** A disk that is full is no reason not to start the etcd that is to be started as the last time. */
    @Test
    void aFileOfAnyBytesIsReplacedAndOneThatStaysNotWritten(@TempDir Path folder) throws Exception {
        EtcdEnvironment environment = new EtcdEnvironment(List.of("ETCD_NAME=i-1"));
        Path file = Files.write(folder.resolve("cluster"), new byte[] {'A', '=', (byte) 0xE4, '\n'});

        environment.writeTo(file);
        assertThat(file).hasContent("ETCD_NAME=i-1\n");

        Files.setLastModifiedTime(folder, FileTime.fromMillis(0));
        environment.writeTo(file);
        assertThat(Files.getLastModifiedTime(folder)).isEqualTo(FileTime.fromMillis(0));
    }
}
