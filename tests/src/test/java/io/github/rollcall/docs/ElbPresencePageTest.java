package io.github.rollcall.docs;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.github.rollcall.harness.InProcess;
import io.github.rollcall.harness.MetadataServer;
import io.github.rollcall.harness.Moto;
import io.github.rollcall.harness.ToolRunner;
import java.io.IOException;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;

/** Runs the examples in {@code docs/elb-presence.md} and compares their output with the page. */
@Order(3)
class ElbPresencePageTest {
    @Test
    void elbPresencePrintsWhatThePagesShow() throws Exception {
        try (Console console = new Console()) {
            console.loadBalancers();
            console.play(Page.named("elb-presence.md")
                    .block("$ ./jbang elb-presence --elb web --target-group api:8081 --drain-timeout 60s"));
        }
        try (Console console = new Console()) {
            console.loadBalancers();
            console.register(console.self());
            console.play(Page.named("elb-presence.md")
                    .block("$ ./jbang elb-presence --elb web --target-group api:8081 --status"));
        }
    }

    @Test
    void theJqLineSucceedsOnlyInService() throws Exception {
        assumeTrue(ToolRunner.command("sh", "-c", "command -v jq").run().exit() == 0, "jq is not installed");
        Moto moto = Moto.shared();
        String web = moto.classic();
        try (MetadataServer metadata = MetadataServer.of(moto.instance().instanceId(), "10.0.0.1")) {
            UnaryOperator<String> output = options -> InProcess.script("ElbPresence")
                    .aws(moto.url())
                    .on(metadata)
                    .args(options.split(" ", -1))
                    .run()
                    .out();
            String status = "--status --json --elb " + web;

            assertThat(jq(output.apply(status))).as("absent").isNotZero();
            assertThat(output.apply("--register-only --elb " + web)).isEmpty();
            assertThat(jq(output.apply(status))).as("in service").isZero();
            assertThat(jq(output.apply(status + ",missing"))).as("unreadable").isNotZero();
            assertThat(jq(output.apply(status + " --typo"))).as("no output").isNotZero();
            assertThat(jq("[]")).as("no target").isNotZero();
        }
    }

    /** Returns the exit code of the reference's filter for this output of the tool. */
    private static int jq(String json) throws IOException {
        String line = Page.named("elb-presence-reference.md").blocks().stream()
                .filter(block -> block.contains("| jq"))
                .findFirst()
                .orElseThrow();
        String script = "printf %s \"$1\" " + line.substring(line.indexOf('|'));
        return ToolRunner.command("sh", "-c", script, "sh", json).run().exit();
    }
}
