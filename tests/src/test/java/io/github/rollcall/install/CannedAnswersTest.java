package io.github.rollcall.install;

import static org.assertj.core.api.Assertions.assertThat;

import io.github.rollcall.harness.ToolRun;
import io.github.rollcall.tool.internal.HttpCall;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.net.URI;
import org.junit.jupiter.api.Test;

class CannedAnswersTest {
    @Test
    void anAbandonedConnectionDoesNotBlockLaterRequests() throws IOException {
        try (CannedAnswers answers = new CannedAnswers();
                Socket abandoned = new Socket(InetAddress.getLoopbackAddress(), answers.port())) {
            abandoned.getOutputStream().write('G');

            // The server can handle the first request before it reads from the abandoned connection.
            for (int request = 0; request < 2; request++) {
                HttpCall call = HttpCall.get(URI.create(answers.url() + "/version"), ToolRun.PATIENCE);
                assertThat(call.send().status()).isEqualTo(200);
            }
        }
    }
}
