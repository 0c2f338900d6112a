package io.github.rollcall.docs;

import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;

/** Runs the examples in {@code docs/lbmanager.md} and compares their output with the page. */
@Order(3)
class LbManagerPageTest {
    @Test
    void lbmanagerPrintsWhatThePagesShow() throws Exception {
        try (Console console = new Console()) {
            console.loadBalancers();
            console.play(Page.named("lbmanager.md").block("$ ./jbang lbmanager &"));
        }
    }
}
