package io.github.rollcall.docs;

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
}
