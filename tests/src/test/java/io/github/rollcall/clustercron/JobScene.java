package io.github.rollcall.clustercron;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.gson.JsonArray;
import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import io.github.rollcall.harness.EtcdServer;
import io.github.rollcall.harness.InProcess;
import io.github.rollcall.harness.InProcess.Run;
import io.github.rollcall.harness.Moto;
import io.github.rollcall.harness.ToolRun;
import io.github.rollcall.harness.ToolRunner;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.io.TempDir;

/** A load balancer with two instances, and an etcd. The first instance is the master. */
abstract class JobScene {
    static final Duration LONG = Duration.ofSeconds(90);

    final Moto moto = Moto.shared();
    final EtcdServer etcd;
    final String web = moto.classic();
    final List<String> nodes = Stream.generate(() -> moto.instance().instanceId())
            .limit(2)
            .sorted()
            .toList();
    final String master = nodes.get(0);
    final String other = nodes.get(1);
    private final List<ToolRun> runs = new CopyOnWriteArrayList<>();

    @TempDir
    Path folder;

    JobScene(String... etcdOptions) {
        etcd = EtcdServer.start(etcdOptions);
        nodes.forEach(id -> moto.elb.registerInstancesWithLoadBalancer(
                r -> r.loadBalancerName(web).instances(i -> i.instanceId(id))));
    }

    @AfterEach
    void stopEverything() {
        runs.forEach(ToolRun::close);
        etcd.close();
    }

    /** Returns the arguments that run a shell script in the temporary folder, with space-separated options. */
    String[] line(String node, String options, String script) {
        List<String> line = new ArrayList<>(List.of("--instance-id", node, "--aws-timeout=30s"));
        line.addAll(List.of("--endpoint-url", moto.url().toString()));
        Stream.of(options.split(" ", -1)).filter(word -> !word.isEmpty()).forEach(line::add);
        line.addAll(List.of("elb", web, "sh", "-c", "cd " + folder + "; " + script));
        return line.toArray(String[]::new);
    }

    InProcess job(String options, String script) {
        return tool().args(line(master, options, script));
    }

    ToolRunner process(String options, String script) {
        return ToolRunner.withoutJbang("ClusterCron")
                .env("ETCDCTL_ENDPOINTS", etcd.url().toString())
                .args(line(master, options, script));
    }

    /** Returns the tool with etcd, but with no AWS to call. */
    InProcess tool() {
        return InProcess.script("ClusterCron")
                .env("ETCDCTL_ENDPOINTS", etcd.url().toString());
    }

    Run control(String... args) {
        return tool().args(args).run();
    }

    /** Starts a job that runs until {@link #finish} is called, and waits until its command has started. */
    Run startLongJob(String options) {
        Run run = closedAfterwards(job(options, "touch started; until [ -e finish ]; do sleep 0.1; done")
                .start());
        await().atMost(LONG).until(() -> Files.exists(folder.resolve("started")));
        return run;
    }

    void finish(Run longJob) throws IOException {
        Files.createFile(folder.resolve("finish"));
        assertThat(longJob.exit()).as("%s", longJob).isZero();
    }

    List<String> lines(String file) throws IOException {
        return Files.exists(folder.resolve(file)) ? Files.readAllLines(folder.resolve(file)) : List.of();
    }

    /** Returns the only job that {@code jobs --json} prints. */
    JsonObject onlyJob() {
        JsonArray jobs = JsonParser.parseString(control("jobs", "--json").out())
                .getAsJsonObject()
                .getAsJsonArray("jobs");
        assertThat(jobs).hasSize(1);
        return jobs.get(0).getAsJsonObject();
    }

    String state() {
        return onlyJob().get("state").getAsString();
    }

    List<JsonObject> history(String job) {
        return JsonParser.parseString(control("history", job, "--json").out())
                .getAsJsonObject()
                .getAsJsonArray("runs")
                .asList()
                .stream()
                .map(JsonElement::getAsJsonObject)
                .toList();
    }

    <R extends ToolRun> R closedAfterwards(R run) {
        runs.add(run);
        return run;
    }
}
