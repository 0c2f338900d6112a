package io.github.rollcall.clustercron.command;

import static io.github.rollcall.clustercron.command.OutputTail.CUT;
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
            tail.appendOutput((chunk + "unused").getBytes(StandardCharsets.UTF_8), chunk.length());

            assertThat(tail.text())
                    .isEqualTo(
                            all.length() <= OutputTail.SIZE
                                    ? all.toString()
                                    : CUT + all.substring(all.length() - OutputTail.SIZE + CUT.length()));
        }
    }

    @Test
    void aCharacterThatIsCutInHalfIsDropped() {
        byte[] bytes = ("€".repeat(4_000) + "a").getBytes(StandardCharsets.UTF_8);
        OutputTail tail = new OutputTail();

        tail.appendOutput(bytes, bytes.length);

        assertThat(tail.text()).isEqualTo(CUT + "€".repeat(3_324) + "a");
    }

    @Test
    void theEndOfStderrIsKeptExactlyOnceWhereverItIs() {
        for (int after = OutputTail.SIZE - 50; after < OutputTail.SIZE + 20; after++) {
            OutputTail tail = new OutputTail();
            tail.appendOutput(new byte[OutputTail.SIZE], OutputTail.SIZE);
            tail.appendError("ERROR".getBytes(StandardCharsets.UTF_8), 5);
            tail.appendOutput("o".repeat(after).getBytes(StandardCharsets.UTF_8), after);

            assertThat(tail.text()).hasSize(OutputTail.SIZE).startsWith(CUT).matches(".*\n\0*ERROR\n?o+");
        }
    }

    @Test
    void muchStderrLeavesRoomForTheEndOfStdout() {
        OutputTail tail = new OutputTail();
        byte[] error = ("€".repeat(9_000) + "\n").getBytes(StandardCharsets.UTF_8);
        tail.appendError(error, error.length);
        assertThat(tail.text()).isEqualTo(CUT + "€".repeat(3_324) + "\n");

        tail.appendOutput("o".repeat(20_000).getBytes(StandardCharsets.UTF_8), 20_000);
        assertThat(tail.text()).isEqualTo(CUT + "€".repeat(666) + "\n" + "o".repeat(7_974));
    }
}
