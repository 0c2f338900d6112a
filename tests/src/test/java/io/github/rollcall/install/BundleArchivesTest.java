package io.github.rollcall.install;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.github.rollcall.harness.Bundles;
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
        assumeTrue(Packed.ARCHIVED, "only a bundle of JDK 25 or later has class archives");
        root = Bundles.unpack("clustercron", Packed.bundles("clustercron"), folder.resolve("some where"));
        Moto moto = Moto.shared();
        String bucket = Moto.name("archives");
        moto.client(S3Client.builder().forcePathStyle(true)).createBucket(request -> request.bucket(bucket));
        listJobsInS3 = Bundles.command("clustercron", root).aws(moto.url()).args("--store", "s3://" + bucket, "jobs");
    }

    @Test
    void theClassesOfS3ComeFromTheLayer() throws IOException {
        Path loaded = folder.resolve("loaded");

        Run run = listJobsInS3
                .env("ROLLCALL_JAVA_OPTIONS", "-Xlog:class+load:file=" + loaded)
                .run();

        assertThat(run.exit()).as("%s", run).isZero();
        assertThat(Files.readAllLines(loaded))
                .filteredOn(line -> line.contains(".DefaultS3Client source: "))
                .singleElement()
                .asString()
                .endsWith("shared objects file (top)");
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
