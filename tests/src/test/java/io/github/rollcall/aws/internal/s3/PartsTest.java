package io.github.rollcall.aws.internal.s3;

import static org.assertj.core.api.Assertions.assertThat;

import io.github.rollcall.tool.internal.HeapLimit;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests how many parts run at a time, and how long one attempt to transfer a part may take. */
class PartsTest {
    @ParameterizedTest
    @CsvSource({"1, 64", "32, 188", "128, 188"})
    void aStalledTransferOfFewPartsIsRetriedSoon(long mebibytes, long seconds) throws IOException {
        assertThat(timeoutOfFirstPart(mebibytes)).hasSeconds(seconds);
    }

    /** Each rate is the lowest at which four parts at a time finish within their timeout. */
    @ParameterizedTest
    @CsvSource({"160, 698", "224, 698", "256, 698", "1024, 917", "8192, 1010"})
    void aLinkThatSufficesForFourPartsSufficesForAll(long mebibytes, long kibibytesPerSecond) throws IOException {
        Duration needed = Duration.ofSeconds(mebibytes * 1024 / kibibytesPerSecond);

        assertThat(timeoutOfFirstPart(mebibytes)).isGreaterThan(needed);
    }

    @ParameterizedTest
    @CsvSource({"12, 4", "64, 8"})
    void aSmallHeapUsesFewerConnections(long mebibytes, int connections) {
        assertThat(Parts.connections(new HeapLimit(mebibytes << 20))).isEqualTo(connections);
    }

    private static Duration timeoutOfFirstPart(long mebibytes) throws IOException {
        try (FileChannel file = FileChannel.open(Path.of("/dev/zero"))) {
            List<FileRange> parts = Parts.of(new FileRange(file, 0, mebibytes << 20));
            return Parts.timeout(parts.get(0), parts.size())
                    .apiCallAttemptTimeout()
                    .orElseThrow();
        }
    }
}
