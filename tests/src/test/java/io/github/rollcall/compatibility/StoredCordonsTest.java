package io.github.rollcall.compatibility;

import static io.github.rollcall.compatibility.OptionalFeatures.succeeded;
import static io.github.rollcall.compatibility.StoredFeatureDataTest.assertContains;
import static io.github.rollcall.compatibility.StoredFeatureDataTest.json;
import static io.github.rollcall.compatibility.StoredFeatureDataTest.parse;
import static io.github.rollcall.compatibility.StoredFeatureDataTest.strings;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonElement;
import io.github.rollcall.compatibility.CordonSample.Case;
import io.github.rollcall.harness.EtcdServer;
import io.github.rollcall.harness.InProcess;
import io.github.rollcall.harness.ToolCommand;
import io.github.rollcall.harness.ToolRun;
import io.github.rollcall.harness.aws.StandInInstance;
import io.github.rollcall.loadbalancer.internal.cordon.Cordon;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Opens the cordons of each state, and the copies that lbmanager and elb-presence keep for an outage of EC2. */
class StoredCordonsTest {
    @ParameterizedTest
    @EnumSource(from = "V9")
    void statusShowsEachCordonAsTheReleaseDid(Format format) throws IOException {
        try (CordonSample sample = CordonSample.of(format)) {
            renew(sample, Instant.now().plus(Duration.ofHours(1)));

            JsonElement cordons =
                    parse(sample.status(InProcess.script("RollcallCommand"))).get("cordons");

            assertContains(cordons, json(format, "cordon-status.json").get("cordons"));
        }
    }

    @ParameterizedTest
    @EnumSource(from = "V9")
    void theTasksAndScopesAreRead(Format format) throws IOException {
        try (CordonSample sample = CordonSample.of(format)) {
            Cordon roll = sample.aws.instance(Case.FAILED.instance()).cordons().getFirst();
            Cordon job = sample.aws.instance(Case.JOB.instance()).cordons().getFirst();

            assertThat(roll.origin().task()).isEqualTo(new Cordon.Task.Roll("tg/failed"));
            assertThat(roll.scope()).isEqualTo(new Cordon.Scope.Ports("tg/failed", Case.FAILED.instance()));
            assertThat(job.origin().task()).isEqualTo(new Cordon.Task.Job("patch"));
            assertThat(job.scope()).isEqualTo(new Cordon.Scope.Members());
        }
    }

    @ParameterizedTest
    @EnumSource(from = "V9")
    void putBackEndsEachCordon(Format format) throws IOException {
        try (CordonSample sample = CordonSample.of(format)) {
            renew(sample, Instant.now().minus(Duration.ofHours(1)));
            sample.group(Case.RETURNING).passHealthChecks(Case.RETURNING.instance());
            ToolCommand putBack =
                    InProcess.script("RollcallCommand").aws(sample.aws.url()).args("put-back");

            for (Case each : Case.values()) {
                succeeded(putBack.args(each.instance()).run());

                assertThat(sample.group(each).registered()).contains(each.member());
                assertThat(sample.aws.instance(each.instance()).tags()).isEmpty();
            }
        }
    }

    /** Sets the time at which the killed roll last renewed its cordon. */
    private static void renew(CordonSample sample, Instant time) {
        StandInInstance instance = sample.aws.instance(Case.KILLED.instance());
        List<String> keys = instance.tags().keySet().stream()
                .filter(key -> key.endsWith(":renewed"))
                .toList();
        assertThat(keys).isNotEmpty();
        keys.forEach(key -> instance.tag(Map.of(key, time.toString())));
    }

    /** EC2 cannot be read, so only the field {@code cordoned} can keep the member out. */
    @ParameterizedTest
    @EnumSource(from = "V9")
    void lbmanagerKeepsTheRecordedMemberOut(Format format) throws IOException {
        Map<String, String> keys = strings(json(format, "cordoned-keys.json"));
        // The sample is from another cluster.
        keys.remove("/rollcall/lbmanager/lbManager/cluster");
        try (CordonSample sample = CordonSample.of(format);
                EtcdServer etcd = EtcdServer.start()) {
            keys.forEach(etcd::put);
            sample.aws.instance(Case.LASTING.instance()).deleteCordons();
            sample.aws.fail("DescribeInstances", "InternalError", Duration.ofHours(1));
            ToolCommand once = sample.once(InProcess.script("LbManager"), etcd).args("--aws-retries=0");

            ToolRun run = once.run();

            assertThat(sample.aws.calls("RegisterTargets")).as("%s", run).isEmpty();
            sample.aws.heal();
            succeeded(once.run());
            assertThat(sample.group(Case.LASTING).registered()).contains(Case.LASTING.member());
        }
    }

    /** EC2 cannot be read, so only the file can keep the member out. */
    @ParameterizedTest
    @EnumSource(from = "V9")
    void elbPresenceObeysItsCopyOfTheCordon(Format format, @TempDir Path state) throws IOException {
        Files.copy(format.sample().resolve("cordon-state/.cordons"), state.resolve(".cordons"));
        try (CordonSample sample = CordonSample.of(format)) {
            sample.aws.fail("DescribeInstances", "InternalError", Duration.ofHours(1));

            try (ToolRun run = sample.presence(InProcess.script("ElbPresence"), state)
                    .args("--aws-retries=0")
                    .start()) {
                run.awaitSaid("bad disk", 1);

                assertThat(sample.aws.calls("RegisterTargets")).as("%s", run).isEmpty();
            }
        }
    }
}
