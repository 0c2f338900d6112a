package io.github.rollcall.lbmanager;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.sun.net.httpserver.HttpServer;
import io.github.rollcall.harness.AwsProxy;
import io.github.rollcall.harness.InProcess;
import io.github.rollcall.harness.Ports;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.Test;

/** Tests what a running daemon reports, and {@code status --from}. */
class RemoteStatusTest extends LbManagerFixture {
    /** Neither AWS nor etcd is configured. */
    private static InProcess.Run from(String... args) {
        return InProcess.script("LbManager").args("status", "--from").args(args).run();
    }

    @Test
    void aDaemonGivesTheSameOutputAsAwsAndEtcd() {
        String web = moto.classic();
        String id = moto.instance().instanceId();
        put("elb/us-east-1/" + web + "/multiple", List.of(id));
        manager("--http", http).says("registered=" + id);

        String expected = lbmanager("status").run().out();
        await().untilAsserted(() -> assertThat(from("http://" + http).out()).isEqualTo(expected));

        assertThat(expected).contains("in service");
        assertThat(from("http://" + http + "/status.json", "--json").out())
                .isEqualTo(lbmanager("status", "--json").run().out());
    }

    @Test
    void everyProblemNeedsAttention() throws Exception {
        String web = moto.classic();
        put("elb/us-east-1/no-such/multiple", List.of("i-1"));
        put("elb/us-east-1/" + web + "/multiple", List.of("i-bad", "typo-1", "typo-2"));
        aws.error("RegisterInstancesWithLoadBalancer", AwsProxy.ALWAYS, 400, "InvalidInstance", "not running");
        manager("--http", http).says("member=i-bad").says("does not exist in AWS");

        assertThat(from("http://" + http).err())
                .contains("warning: elb/us-east-1/no-such does not exist in AWS")
                .contains(web + ": cannot register i-bad: not accepted by AWS: not running")
                .contains("malformed key /lbManager/elb/us-east-1/" + web + "/multiple/typo-1 is ignored")
                .contains("multiple/typo-2 is ignored: 'typo-2' is not an instance id");
        assertThat(get("/")).contains("Load balancers", "2 desired, 0 registered", "Leader", "Last sync");
        assertThat(get("/metrics")).contains("rollcall_lb_changes_total{load_balancer=\"elb/us-east-1/no-such\"} 0.0");
    }

    @Test
    void aStandbySaysThatItKnowsOnlyTheKeys() {
        manager("--ha").says("leader: elected as the leader");
        manager("--ha", "--http", http);

        await().untilAsserted(
                        () -> assertThat(from("http://" + http).err()).contains("is on standby", "stands by for "));
    }

    @Test
    void anUnreachableDaemonExitsWith69() {
        InProcess.Run run = from("http://" + http);

        assertThat(run.exit()).isEqualTo(69);
        assertThat(run.err()).contains("/status.json cannot be reached: Connection refused");
    }

    @Test
    void aForeignResponseIsNotPrinted() throws Exception {
        record Response(int status, String body, int exit) {}
        String start = "{\"tool\": \"lbmanager\", \"role\": \"\", \"notices\": [], \"subjects\": ";
        AtomicReference<Response> next = new AtomicReference<>();
        HttpServer server = HttpServer.create(Ports.own("127.0.0.1", port), 0);
        server.createContext("/", exchange -> {
            byte[] bytes = next.get().body().getBytes(StandardCharsets.UTF_8);
            exchange.sendResponseHeaders(next.get().status(), bytes.length);
            exchange.getResponseBody().write(bytes);
            exchange.close();
        });
        server.start();
        try {
            for (Response response : List.of(
                    new Response(200, "<html>It works!</html>", 69),
                    new Response(200, "{}", 69),
                    new Response(200, "[]", 69),
                    new Response(200, start + "[null]}", 69),
                    new Response(200, start + "[{}]}", 69),
                    new Response(200, start + "[{\"members\": [{\"wanted\": null}]}]}", 69),
                    new Response(200, start + "[{\"retryAt\": " + "[".repeat(100_000), 69),
                    new Response(404, "not found", 69),
                    new Response(200, "{\"tool\": \"elb-presence\"}", 78))) {
                next.set(response);

                InProcess.Run run = from("http://" + http);

                assertThat(run.exit()).as("%s", run).isEqualTo(response.exit());
                assertThat(run.err()).hasLineCount(1);
                assertThat(run.out()).isEmpty();
            }
        } finally {
            server.stop(0);
        }
    }

    @Test
    void aMalformedUrlIsAUsageError() {
        for (String url : List.of(
                http, "ftp://" + http, "http://", "http://" + http + "/metrics", "", "http://u:secret@" + http)) {
            InProcess.Run run = from(url);

            assertThat(run.exit()).as("%s", run).isEqualTo(64);
            assertThat(run.err()).contains("--from").doesNotContain("secret");
        }
    }
}
