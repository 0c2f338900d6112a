package io.github.rollcall.etcdcluster.snapshot;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.EOFException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Compares buffered reads with the content of the file. */
class PageReaderTest {
    @Test
    void ascendingAndScatteredReadsReturnTheBytesOfTheFile(@TempDir Path folder) throws IOException {
        Random random = new Random(1);
        byte[] content = new byte[1_000_003];
        random.nextBytes(content);
        try (FileChannel file = FileChannel.open(Files.write(folder.resolve("db"), content))) {
            PageReader reader = new PageReader(file);
            int ascending = 0;
            for (int i = 0; i < 5_000; i++) {
                ascending = (ascending + random.nextInt(9_000)) % content.length;
                int position = random.nextInt(4) == 0 ? random.nextInt(content.length) : ascending;
                int count = Math.min(random.nextInt(i % 50 == 0 ? 200_000 : 5_000), content.length - position);

                assertThat(reader.structure(position, count)).isEqualTo(ByteBuffer.wrap(content, position, count));
                assertThat(reader.unsignedByte(position)).isEqualTo(Byte.toUnsignedInt(content[position]));
            }
            assertThatThrownBy(() -> reader.bytes(content.length - 1L, 2)).isInstanceOf(EOFException.class);
        }
    }
}
