package io.github.rollcall.clustercron;

import static org.awaitility.Awaitility.await;

import io.github.rollcall.compatibility.PreviousRelease;
import io.github.rollcall.harness.EtcdServer;
import io.github.rollcall.harness.Moto;
import io.github.rollcall.harness.ToolRun;
import io.github.rollcall.harness.ToolRunner;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.io.TempDir;

/** A group of two instances, an etcd and a bucket. The tool runs as a process in a temporary folder. */
abstract class StoreScene {
    /** This slot does not end during a test. */
    static final String ONCE = "--job report --slot 438000h";

    enum Store {
        ETCD,
        S3
    }

    final Workers group = Workers.shared();
    final EtcdServer etcd = EtcdServer.start();
    final String bucket = Moto.name("jobs");
    private final List<ToolRun> runs = new CopyOnWriteArrayList<>();

    @TempDir
    Path folder;

    StoreScene() {
        S3StoreTest.S3.createBucket(request -> request.bucket(bucket));
    }

    @AfterEach
    void stopEverything() {
        runs.forEach(ToolRun::close);
        etcd.close();
    }

    String url(Store store) {
        return store == Store.S3 ? "s3://" + bucket + "/cron" : "etcd";
    }

    ToolRunner current(Store store) {
        return with(store, ToolRunner.withoutJbang("ClusterCron"));
    }

    ToolRunner previous(Store store) {
        return with(store, PreviousRelease.tool("ClusterCron"));
    }

    private ToolRunner with(Store store, ToolRunner tool) {
        return tool.aws(Moto.shared().url())
                .env("CLUSTERCRON_STORE", url(store))
                .env("ETCDCTL_ENDPOINTS", etcd.url().toString())
                .under("/usr/bin/env", "-C", folder.toString())
                .args("--aws-timeout=60s");
    }

    /** Returns the line of a job with space-separated options. */
    ToolRunner job(ToolRunner tool, String node, String options, String... command) {
        return tool.args(("--instance-id " + node + " " + options).strip().split(" "))
                .args("asg", group.name())
                .args(command);
    }

    /** Starts a job on the master that runs until the file {@code finish} exists, and waits until its command has started. */
    ToolRunner.Run startLongJob(ToolRunner tool, String options) {
        String script = "touch started; until [ -e finish ]; do sleep 0.1; done";
        ToolRunner.Run run = started(job(tool, group.master(), options, "sh", "-c", script));
        await().atMost(JobScene.LONG).until(() -> Files.exists(folder.resolve("started")));
        return run;
    }

    ToolRunner.Run started(ToolRunner tool) {
        ToolRunner.Run run = tool.start();
        runs.add(run);
        return run;
    }

    List<String> lines(String file) throws IOException {
        return Files.exists(folder.resolve(file)) ? Files.readAllLines(folder.resolve(file)) : List.of();
    }
}
