package io.github.rollcall.docs;

import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;

/** Runs the examples in the pages of clustercron and compares their output with the pages. */
@Order(3)
class ClusterCronPageTest {
    @Test
    void clustercronPrintsWhatThePagesShow() throws Exception {
        try (Console console = new Console()) {
            console.loadBalancers();
            console.register(console.self(), console.instance(1));
            console.play(Page.named("clustercron-reference.md")
                    .block("$ ./jbang clustercron -v elb web /usr/local/bin/backup")
                    .replace("/usr/local/bin/backup", "true"));
        }
        try (Console console = new Console()) {
            console.loadBalancers();
            console.is(2);
            console.register(console.instance(0), console.instance(1), console.instance(2));
            console.stop(console.instance(0));
            console.play(Page.named("clustercron-reference.md").block("$ ./jbang clustercron --explain elb web"));
        }
        try (Console console = new Console()) {
            console.loadBalancers();
            console.register(console.self());
            console.run("clustercron --slot 1h --job report elb web true");
            console.play(Page.named("stored-formats.md").block("$ etcdctl get --prefix /clustercron/report/"));
        }
        try (Console console = new Console()) {
            console.loadBalancers();
            console.register(console.self());
            console.run("clustercron --job report elb web true");
            console.play(Page.named("clustercron.md").block("$ ./jbang clustercron jobs"));
        }
    }
}
