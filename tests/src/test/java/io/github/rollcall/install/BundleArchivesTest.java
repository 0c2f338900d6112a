package io.github.rollcall.install;

import static org.assertj.core.api.Assertions.assertThat;

import io.github.rollcall.harness.Bundles;
import io.github.rollcall.harness.EtcdServer;
import io.github.rollcall.harness.Moto;
import io.github.rollcall.harness.ToolRunner;
import io.github.rollcall.harness.ToolRunner.Run;
import io.github.rollcall.tests.Packed;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import software.amazon.awssdk.services.s3.S3Client;

/** Runs clustercron's bundle, which has two class archives, in another folder than the one in which it was built. */
@Order(3)
class BundleArchivesTest {
    @TempDir
    private Path folder;

    private Path root;
    private ToolRunner listJobsInS3;

    @BeforeEach
    void unpack() {
        root = Bundles.unpack("clustercron", Packed.bundles("clustercron"), folder.resolve("some where"));
        Moto moto = Moto.shared();
        String bucket = Moto.name("archives");
        moto.client(S3Client.builder().forcePathStyle(true)).createBucket(request -> request.bucket(bucket));
        listJobsInS3 = Bundles.command("clustercron", root).aws(moto.url()).args("--store", "s3://" + bucket, "jobs");
    }

    @Test
    void theClassesOfS3ComeFromTheFirstArchiveAndThoseOfEtcdFromTheLayer() throws IOException {
        assertThat(sourceOf("DefaultS3Client", listJobsInS3)).isEqualTo("shared objects file");
        try (EtcdServer etcd = EtcdServer.start()) {
            ToolRunner listJobsInEtcd = Bundles.command("clustercron", root).args("--endpoints=" + etcd.url(), "jobs");

            assertThat(sourceOf("KVImpl", listJobsInEtcd)).isEqualTo("shared objects file (top)");
        }
    }

    private String sourceOf(String className, ToolRunner command) throws IOException {
        Path loaded = folder.resolve(className);
        Run run = command.env("ROLLCALL_JAVA_OPTIONS", "-Xlog:class+load:file=" + loaded)
                .run();
        assertThat(run.exit()).as("%s", run).isZero();
        return Files.readAllLines(loaded).stream()
                .filter(line -> line.contains("." + className + " source: "))
                .map(line -> line.replaceFirst(".* source: ", ""))
                .findFirst()
                .orElseThrow();
    }

    @ParameterizedTest
    @ValueSource(strings = {"lib/archive", "lib/layer"})
    void aTruncatedOrMissingArchiveChangesNoResult(String name) throws IOException {
        Path archive = root.resolve(name);
        String expected = listJobsInS3.run().out();
        long size = Files.size(archive);

        for (long length : List.of(size * 9 / 10, 100L)) {
            try (RandomAccessFile file = new RandomAccessFile(archive.toFile(), "rw")) {
                file.setLength(length);
            }
            assertPrints(expected);
        }
        Files.delete(archive);
        assertPrints(expected);
    }

    private void assertPrints(String expected) {
        Run run = listJobsInS3.run();
        assertThat(run.exit()).as("%s", run).isZero();
        assertThat(run.out()).isEqualTo(expected);
    }
}
