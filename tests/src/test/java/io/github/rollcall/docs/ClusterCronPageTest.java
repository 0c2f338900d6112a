package io.github.rollcall.docs;

import static org.assertj.core.api.Assertions.assertThat;

import io.github.rollcall.clustercron.history.JobMetrics;
import io.github.rollcall.harness.MetadataServer;
import io.github.rollcall.harness.ToolRunner;
import io.github.rollcall.harness.aws.ScalingGroup;
import io.github.rollcall.harness.aws.StrictAws;
import java.io.IOException;
import java.time.Instant;
import java.util.List;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;

/** Runs the examples in the pages of clustercron and compares their output with the pages. */
@Order(3)
class ClusterCronPageTest {
    @Test
    void theReferenceListsEveryMetric() throws IOException {
        String table = JobMetrics.of(List.of(), Instant.EPOCH)
                .lines()
                .filter(line -> line.startsWith("# HELP "))
                .map(line -> line.replaceFirst("# HELP (\\S+) (.*)", "| `$1` | $2 |\n"))
                .collect(Collectors.joining("", "| metric | meaning |\n| --- | --- |\n", ""));

        GeneratedText.hold(ToolRunner.root().resolve("docs/clustercron-reference.md"), "metrics", table, getClass());
        assertThat(Page.named("clustercron-reference.md").text()).contains(table);
    }

    @Test
    void theCommandOfTheReadmePrintsItsOutputOnOneInstance() throws IOException {
        String[] block = Page.named("README.md")
                .block("$ clustercron asg self echo report sent")
                .split("\n", 2);
        try (StrictAws aws = StrictAws.inRealTime().withoutLimits()) {
            ScalingGroup group = aws.group("web");
            List<String> ids = List.of("i-0aaaaaaa", "i-0bbbbbbb");
            ids.forEach(id -> group.instance(id).launch());

            assertThat(ids).map(id -> outputOn(id, aws, block[0])).containsExactly(block[1], "");
        }
    }

    private static String outputOn(String id, StrictAws aws, String line) {
        try (MetadataServer metadata = MetadataServer.of(id, "10.0.0.1")) {
            ToolRunner.Run run = ToolRunner.withoutJbang("ClusterCron")
                    .aws(aws.url())
                    .on(metadata)
                    .args(line.replace("$ clustercron", "--aws-timeout=60s").split(" "))
                    .run();
            return run.out() + run.err();
        }
    }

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
            console.run("clustercron --job report --slot 1h elb web true");
            console.play(Page.named("clustercron.md").block("$ ./jbang clustercron jobs"));
        }
    }
}
