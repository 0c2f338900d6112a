package io.github.rollcall.clustercron.internal.run;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.charset.StandardCharsets;
import java.util.Random;
import org.junit.jupiter.api.Test;

class OutputTailTest {
    @Test
    void itKeepsTheLastBytesWhateverTheChunksAre() {
        Random random = new Random(34);
        OutputTail tail = new OutputTail();
        StringBuilder all = new StringBuilder();
        for (int i = 0; i < 200; i++) {
            String chunk = (i + ",").repeat(random.nextInt(i % 10 == 9 ? 8_000 : 300));
            all.append(chunk);
            tail.append((chunk + "unused").getBytes(StandardCharsets.UTF_8), chunk.length());

            assertThat(tail.text()).isEqualTo(all.substring(Math.max(0, all.length() - OutputTail.SIZE)));
        }
    }

    @Test
    void aCharacterThatIsCutInHalfIsDropped() {
        byte[] bytes = "€".repeat(4_000).getBytes(StandardCharsets.UTF_8);
        OutputTail tail = new OutputTail();

        tail.append(bytes, bytes.length);

        assertThat(tail.text()).isEqualTo("€".repeat(3_333));
    }
}
