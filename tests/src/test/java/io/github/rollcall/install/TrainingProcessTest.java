package io.github.rollcall.install;

import static org.assertj.core.api.Assertions.assertThat;

import io.github.rollcall.harness.InProcess;
import io.github.rollcall.harness.Programs;
import io.github.rollcall.harness.ToolRunner;
import io.github.rollcall.install.internal.TrainingPlan;
import io.github.rollcall.tool.Log;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.logging.Level;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Runs the training of each tool, without writing the archive, which takes much longer. */
public class TrainingProcessTest {
    /** For a JVM that is to have no more than that of a bundle. */
    public static final String MODULES = "--limit-modules=" + Bundle.MODULES;

    /** Each listed class is loaded only after a successful response, or after a decision that needs one. */
    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "etcd-aws-cluster | jetcd.cluster.MemberAddResponse;httpserver.ServerImpl;s3.model.ListObjectsV2Response;s3.model.PutObjectResponse;CompleteMultipartUploadResponse | CLUSTER_STATE=new;stored key=",
                "etcd-presence    | jetcd.kv.TxnResponse            | : ready",
                "lbmanager        | ReportedKeys;elasticloadbalancing.model.ListenerDescription;RegisterInstancesWithLoadBalancerResponse;RegisterTargetsResponse | : ready",
                "rollcall         | DescribeTargetHealthResponse;AutoScalingGroup;PlanReport;EtcdMaintenance;BackupAge;FleetRoll | 2 of 2 members in service;1 of 1 member serving;drain elb/web;has no cordon;run /bin/true",
                "elb-presence     | DeregisterTargetsResponse       | ''",
                "clustercron      | jetcd.kv.TxnResponse;JobReport;Sweep;AwsBasicCredentials | claimed the slot;exit 0",
            })
    void aToolDoesWhatItIsTrainedForWithTheModulesOfABundle(
            String tool, String classes, String output, @TempDir Path folder) throws Exception {
        JavaCommand command =
                ToolSource.of(ToolRunner.built().toString()).build(tool).with(MODULES);
        TrainingPlan plan = TrainingPlan.of(tool);
        List<String> runs =
                Stream.concat(plan.seldom().stream(), plan.usual().stream()).toList();
        Path loaded = folder.resolve("loaded");

        String log;
        try (InProcess.Recording recording = new InProcess.Recording()) {
            Log.configure(Log.Format.text, Level.FINE);
            new TrainingProcess(command, folder).run(command.with("-Xlog:class+load:file=" + loaded), runs);
            log = recording.err();
        }

        assertThat(log).contains(output.split(";")).doesNotContain("did not report readiness", "certificate");
        String all = Files.readString(loaded);
        assertThat(all).contains(".TLSHandshakeEvent ");
        assertThat(all.contains(".SslHandshakeCompletionEvent ")).isEqualTo(!tool.equals("elb-presence"));
        assertThat(classes.split(";")).as(log).allMatch(name -> all.contains("." + name + " "));
    }

    @Test
    void withoutACertificateTheTrainingUsesPlainHttp(@TempDir Path folder) throws Exception {
        JavaCommand command = ToolSource.of(ToolRunner.built().toString()).build("clustercron");
        // A folder in place of the key store makes the creation of the certificate fail.
        Files.createDirectories(folder.resolve("keys.jks/obstacle"));

        try (InProcess.Recording recording = new InProcess.Recording()) {
            Log.configure(Log.Format.text, Level.FINE);
            new TrainingProcess(command, folder)
                    .run(command, TrainingPlan.of("clustercron").seldom());

            assertThat(recording.err()).contains("cannot create a certificate", "claimed the slot", "LAST RUN");
        }
    }

    @Test
    @Tag("each-jdk")
    void anArchiveStaysWhereTheLayerAboveItFails(@TempDir Path folder) throws Exception {
        Path java = Files.createDirectories(folder.resolve("bin")).resolve("java");
        Programs.write(
                java, "#!/bin/sh\ncase $* in *AtExit=*) exit 1 ;; esac\n/bin/touch %s/archive\n".formatted(folder));

        JavaCommand trained = new ClassArchive("clustercron", folder, Launcher.Location.FIXED)
                .train(new JavaCommand(folder, List.of(), List.of(), "ClusterCron"));

        assertThat(trained.options()).contains("-XX:SharedArchiveFile=" + folder + "/archive");
        assertThat(folder.resolve("archive")).exists();
    }
}
