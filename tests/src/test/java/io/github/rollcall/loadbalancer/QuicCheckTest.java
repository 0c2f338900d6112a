package io.github.rollcall.loadbalancer;

import static org.assertj.core.api.Assertions.assertThat;

import io.github.rollcall.harness.CheckReport;
import io.github.rollcall.harness.EtcdServer;
import io.github.rollcall.harness.InProcess;
import io.github.rollcall.harness.MetadataServer;
import io.github.rollcall.harness.aws.StrictAws;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Runs {@code --check} against target groups whose targets need a QUIC server ID. */
class QuicCheckTest {
    private static StrictAws aws;
    private static EtcdServer etcd;
    private static MetadataServer metadata;

    @BeforeAll
    static void start() {
        aws = StrictAws.inRealTime().withoutLimits();
        aws.targetGroup("h3").protocol("TCP_QUIC").with("i-1");
        aws.targetGroup("udp").protocol("QUIC").with("i-1");
        aws.targetGroup("dns").protocol("TCP_UDP").with("i-1");
        metadata = MetadataServer.of("i-1", "10.0.1.7");
        etcd = EtcdServer.start();
        etcd.put("/lbManager/alb/us-east-1/h3/multiple/i-1", "");
    }

    @AfterAll
    static void stop() {
        etcd.close();
        metadata.close();
        aws.close();
    }

    private static CheckReport check(String tool, String line) {
        return CheckReport.of(InProcess.script(tool)
                .aws(aws.url())
                .on(metadata)
                .env("ETCDCTL_ENDPOINTS", etcd.url().toString())
                .args(line.replace("CHECK", "--aws-timeout=20s --check --json").split(" "))
                .run());
    }

    @ParameterizedTest
    @CsvSource({
        "ElbPresence, CHECK --target-group h3, tg/h3, TCP_QUIC",
        "ElbPresence, CHECK --target-group udp --register-only, tg/udp, QUIC",
        "LbManager, run CHECK, alb/us-east-1/h3, TCP_QUIC",
        "LbManager, announce CHECK alb/us-east-1/h3/multiple, alb/us-east-1/h3, TCP_QUIC"
    })
    void aCommandThatRegistersFails(String tool, String line, String label, String protocol) {
        CheckReport report = check(tool, line);

        assertThat(report.exit()).as("%s", report).isEqualTo(78);
        assertThat(report.with("failed")).extracting(CheckReport.Row::check).contains(label + " protocol");
        assertThat(report.row(label + " protocol").detail()).contains("protocol " + protocol);
    }

    @ParameterizedTest
    @CsvSource({
        "ElbPresence, CHECK --target-group h3 --deregister-only",
        "ElbPresence, CHECK --target-group dns --register-only",
        "ClusterCron, CHECK nlb h3"
    })
    void otherCommandsAndProtocolsPass(String tool, String line) {
        CheckReport report = check(tool, line);

        assertThat(report.exit()).as("%s", report).isZero();
    }
}
