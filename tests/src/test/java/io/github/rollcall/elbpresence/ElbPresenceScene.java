package io.github.rollcall.elbpresence;

import io.github.rollcall.harness.AwsProxy;
import io.github.rollcall.harness.InProcess;
import io.github.rollcall.harness.MetadataServer;
import io.github.rollcall.harness.Moto;
import io.github.rollcall.harness.ToolRun;
import io.github.rollcall.harness.ToolRunner;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.io.TempDir;
import software.amazon.awssdk.services.ec2.model.Instance;

/** One instance, its metadata service, and AWS behind a proxy that breaks nothing unless it is told to. */
public abstract class ElbPresenceScene {
    protected final Moto moto = Moto.shared();
    protected final AwsProxy aws;
    protected final String id;
    protected final String privateIp;
    protected final MetadataServer metadata;
    private final List<ToolRun> runs = new ArrayList<>();

    @TempDir
    protected Path folder;

    protected ElbPresenceScene() {
        aws = AwsProxy.before(moto);
        Instance instance = moto.instance();
        id = instance.instanceId();
        privateIp = instance.privateIpAddress();
        metadata = MetadataServer.of(id, privateIp);
    }

    @AfterEach
    protected void endWhatWasStarted() {
        runs.forEach(ToolRun::close);
        aws.close();
        metadata.close();
    }

    /** In this process. */
    protected InProcess elbPresence(String... args) {
        return InProcess.script("ElbPresence").aws(aws.url()).on(metadata).args(args);
    }

    /** In this process, started. */
    protected InProcess.Run started(String... args) {
        return closedAfterwards(elbPresence(args).start());
    }

    /** As a process of its own. */
    protected ToolRunner process(String... args) {
        return ToolRunner.installed("elb-presence").aws(aws.url()).on(metadata).args(args);
    }

    /** As a process of its own, started. */
    protected ToolRunner.Run startedProcess(String... args) {
        return closedAfterwards(process(args).start());
    }

    /** Returns the processes of the tool's command, without the two shells that pass SIGKILL on. */
    protected static List<ProcessHandle> commandOf(ToolRunner.Run run) {
        return run.handle()
                .descendants()
                .filter(process -> !process.info().commandLine().orElse("").matches(".* rollcall-(sentinel|guard)"))
                .toList();
    }

    protected <R extends ToolRun> R closedAfterwards(R run) {
        runs.add(run);
        return run;
    }
}
