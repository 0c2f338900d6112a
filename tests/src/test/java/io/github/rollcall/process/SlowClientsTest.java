package io.github.rollcall.process;

import static org.assertj.core.api.Assertions.assertThat;

import io.github.rollcall.harness.InProcess;
import java.io.IOException;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicInteger;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Test;

class SlowClientsTest {
    private static Socket send(StatusServer server, String text) throws IOException {
        Socket socket =
                new Socket(server.address().getAddress(), server.address().getPort());
        socket.setSoTimeout(60_000);
        socket.getOutputStream().write(text.getBytes(StandardCharsets.US_ASCII));
        return socket;
    }

    @Test
    void halfSentRequestsDoNotBlockTheHealthCheck() throws IOException {
        List<Socket> slow = new ArrayList<>();
        try (StatusServer server = Shown.serve(0, () -> null)) {
            for (int i = 0; i < 200; i++) {
                slow.add(send(server, "GET /healthz HTTP/1.1\r\nHost: a"));
            }

            // While requests are waiting, the server also drops a check whose thread is stalled by a busy machine.
            Awaitility.await().ignoreExceptions().untilAsserted(() -> {
                try (Socket check = send(server, "GET /healthz HTTP/1.0\r\n\r\n")) {
                    assertThat(new String(check.getInputStream().readAllBytes(), StandardCharsets.US_ASCII))
                            .startsWith("HTTP/1.1 200")
                            .endsWith("ok\n");
                }
            });
            assertThat(slow)
                    .as("the check did not have to wait until all slow clients had timed out")
                    .anyMatch(SlowClientsTest::isOpen);
        } finally {
            for (Socket socket : slow) {
                socket.close();
            }
        }
    }

    @Test
    void threadsAreBoundedAndTheDaemonIsNotInterrupted() throws InterruptedException {
        Set<Thread> used = ConcurrentHashMap.newKeySet();
        CountDownLatch release = new CountDownLatch(1);
        CountDownLatch inDaemon = new CountDownLatch(1);
        CountDownLatch disconnected = new CountDownLatch(RequestThreads.MOST_THREADS + 1);
        AtomicInteger interruptions = new AtomicInteger();
        try (InProcess.Recording log = new InProcess.Recording();
                RequestThreads threads = new RequestThreads()) {
            threads.execute(() -> {
                try {
                    threads.withoutClient(() -> {
                        inDaemon.countDown();
                        return waitFor(release, interruptions::incrementAndGet);
                    });
                } catch (IOException e) {
                    interruptions.incrementAndGet();
                }
            });
            inDaemon.await();
            for (int i = 0; i < 500; i++) {
                threads.execute(() -> {
                    used.add(Thread.currentThread());
                    waitFor(release, disconnected::countDown);
                });
            }

            disconnected.await();

            assertThat(used).hasSizeLessThan(RequestThreads.MOST_THREADS);
            assertThat(interruptions).hasValue(0);
            assertThat(log.err()).containsOnlyOnce("--http serves at most 32 requests at a time");
            release.countDown();
        }
    }

    private static boolean isOpen(Socket socket) {
        try {
            socket.setSoTimeout(1);
            return socket.getInputStream().read() >= 0;
        } catch (IOException e) {
            return e instanceof SocketTimeoutException;
        }
    }

    private static boolean waitFor(CountDownLatch latch, Runnable ifInterrupted) {
        try {
            latch.await();
            return true;
        } catch (InterruptedException e) {
            ifInterrupted.run();
            return false;
        }
    }
}
