package io.github.rollcall.clustercron;

import io.github.rollcall.harness.AwsProxy;
import io.github.rollcall.harness.InProcess;
import io.github.rollcall.harness.Moto;
import io.github.rollcall.harness.ToolRun;
import io.github.rollcall.harness.ToolRunner;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.io.TempDir;
import software.amazon.awssdk.services.ec2.model.Instance;

/** Three instances, in alphabetic order, and AWS behind a proxy that breaks nothing unless it is told to. */
abstract class ClusterCronScene {
    final Moto moto = Moto.shared();
    final AwsProxy aws = AwsProxy.before(moto);
    final String first;
    final String second;
    final String third;
    private final List<ToolRun> runs = new ArrayList<>();

    @TempDir
    Path folder;

    ClusterCronScene() {
        List<String> ids = Stream.generate(moto::instance)
                .limit(3)
                .map(Instance::instanceId)
                .sorted()
                .toList();
        first = ids.get(0);
        second = ids.get(1);
        third = ids.get(2);
    }

    @AfterEach
    void endWhatWasStarted() {
        runs.forEach(ToolRun::close);
        aws.close();
    }

    /** A classic load balancer with all three. */
    String classic() {
        String name = moto.classic();
        moto.elb.registerInstancesWithLoadBalancer(r -> r.loadBalancerName(name)
                .instances(Stream.of(first, second, third)
                        .map(id -> software.amazon.awssdk.services.elasticloadbalancing.model.Instance.builder()
                                .instanceId(id)
                                .build())
                        .toList()));
        return name;
    }

    /** The tool on an instance, in this process, with a home of its own. */
    InProcess on(String id, String... args) {
        return here().args("--instance-id", id).args(patient(args));
    }

    /** The tool in this process, on an instance that it has to ask for. The SDK reads this process's variables, not the tool's. */
    InProcess here() {
        return InProcess.script("ClusterCron")
                .env("HOME", folder.toString())
                .env("XDG_CACHE_HOME", null)
                .args("--endpoint-url", aws.url().toString());
    }

    /** The same as an installed command. */
    ToolRunner installedOn(String id, String... args) {
        return ToolRunner.installed("clustercron")
                .aws(aws.url())
                .env("HOME", folder.toString())
                .env("XDG_CACHE_HOME", null)
                .args("--instance-id", id)
                .args(patient(args));
    }

    /** With time for AWS's answers on a busy machine, where a test does not speak of it. */
    private static String[] patient(String... args) {
        return List.of(args).contains("--aws-timeout")
                ? args
                : Stream.concat(Stream.of("--aws-timeout=30s"), Stream.of(args)).toArray(String[]::new);
    }

    <R extends ToolRun> R closedAfterwards(R run) {
        runs.add(run);
        return run;
    }
}
