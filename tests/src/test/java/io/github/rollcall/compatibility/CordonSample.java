package io.github.rollcall.compatibility;

import static io.github.rollcall.compatibility.OptionalFeatures.succeeded;
import static io.github.rollcall.compatibility.StoredFeatureDataTest.json;
import static io.github.rollcall.compatibility.StoredFeatureDataTest.strings;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.github.rollcall.harness.EtcdServer;
import io.github.rollcall.harness.ToolCommand;
import io.github.rollcall.harness.ToolRunner;
import io.github.rollcall.harness.ToolRunner.Run;
import io.github.rollcall.harness.aws.Balancer;
import io.github.rollcall.harness.aws.StrictAws;
import io.github.rollcall.loadbalancer.Member;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.EnumMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;

/** A region with one cordoned instance for each {@link Case}. Each case has its own target group, in which a second instance serves. */
final class CordonSample implements AutoCloseable {
    /** The event that left a cordon behind. */
    enum Case {
        /** {@code take-out} has succeeded. */
        LASTING(0),
        /** A roll was killed during its command. */
        KILLED(1),
        /** The command of a roll has failed. */
        FAILED(2),
        /** A block of {@code onMaster} has failed while a list of members was out. */
        JOB(3),
        /** {@code put-back} has registered the member, and has timed out in the wait for its health. */
        RETURNING(4);

        /** This is the last digit of the IDs and addresses. The recorded samples contain it, so it must not change. */
        private final int digit;

        Case(int digit) {
            this.digit = digit;
        }

        String group() {
            return name().toLowerCase(Locale.ROOT);
        }

        String instance() {
            return "i-0000000000000001" + digit;
        }

        String peer() {
            return "i-0000000000000002" + digit;
        }

        Member member() {
            return new Member(instance(), 8080);
        }
    }

    final StrictAws aws = StrictAws.inRealTime().withoutLimits();
    private final Map<Case, Balancer> groups = new EnumMap<>(Case.class);

    /** Creates the region without cordons. */
    CordonSample() {
        for (Case each : Case.values()) {
            aws.instance(each.instance()).addresses("10.0.1.1" + each.digit);
            aws.instance(each.peer()).addresses("10.0.1.2" + each.digit);
            groups.put(
                    each,
                    aws.targetGroup(each.group())
                            .deregistrationDelay(Duration.ZERO)
                            .healthyAfter(Duration.ZERO)
                            .with(each.instance(), each.peer()));
        }
    }

    /** Returns the region as the release of a format left it. */
    static CordonSample of(Format format) throws IOException {
        CordonSample sample = new CordonSample();
        json(format, "cordon-tags.json")
                .asMap()
                .forEach((id, tags) -> sample.aws.instance(id).tag(strings(tags)));
        for (Case each : Case.values()) {
            if (each == Case.RETURNING) {
                sample.group(each).failHealthChecks(each.instance());
            } else {
                sample.group(each).deregister(each.member());
            }
        }
        return sample;
    }

    Balancer group(Case of) {
        return groups.get(of);
    }

    /** Lets a release cause each case, and returns the tags of each instance. */
    Map<String, Map<String, String>> record(ToolRunner rollcall, ToolRunner shell, Path folder) throws IOException {
        ToolRunner command = rollcall.aws(aws.url());
        for (Case each : List.of(Case.LASTING, Case.RETURNING)) {
            succeeded(command.args("take-out", each.instance(), "--reason", "bad disk")
                    .run());
        }
        group(Case.RETURNING).failHealthChecks(Case.RETURNING.instance());
        assertFails(command.args("put-back", Case.RETURNING.instance(), "--timeout=2s"));
        assertFails(command.args("roll", "tg/" + Case.FAILED.group(), "--", "false"));
        try (EtcdServer etcd = EtcdServer.start()) {
            aws.targetGroup("masters").with(Case.JOB.peer());
            Path script = Files.writeString(
                    folder.resolve("job.jsh"), """
                    var timeout = Duration.ofMinutes(2);
                    var master = Rollcall.open("--instance-id=%s", "--endpoints=%s");
                    master.onMaster("tg/masters", "patch", timeout,
                            () -> master.whileOut(master.registrations("%s"), timeout, () -> master.run("false")));
                    """.formatted(Case.JOB.peer(), etcd.url(), Case.JOB.instance()));
            assertFails(shell.aws(aws.url()).args(script.toString()));
        }
        try (Run roll = command.args(
                        "roll", "tg/" + Case.KILLED.group(), "--", "sh", "-c", "echo started; exec sleep 30")
                .start()) {
            await().until(() -> roll.out().contains("started"));
            roll.signal("KILL").exit();
        }
        Map<String, Map<String, String>> tags = new TreeMap<>();
        for (Case each : Case.values()) {
            assertThat(aws.instance(each.instance()).cordons()).as("%s", each).isNotEmpty();
            tags.put(each.instance(), aws.instance(each.instance()).tags());
        }
        return tags;
    }

    private static void assertFails(ToolRunner command) {
        Run run = command.start();
        assertThat(run.exit(ToolRunner.LONG_PATIENCE)).as("%s", run).isNotZero();
    }

    /** Returns the report of {@code rollcall status} as JSON. */
    String status(ToolCommand rollcall) {
        return rollcall.aws(aws.url()).args("status", "--json").run().out();
    }

    /** Returns one round of lbmanager. */
    ToolCommand once(ToolCommand lbmanager, EtcdServer etcd) {
        return lbmanager.aws(aws.url()).args("--once", "--endpoints=" + etcd.url());
    }

    /** Returns elb-presence on the instance that {@code take-out} has cordoned. */
    ToolCommand presence(ToolCommand elbPresence, Path state) {
        return elbPresence
                .aws(aws.url())
                .env("STATE_DIRECTORY", state.toString())
                .args("--target-group=" + Case.LASTING.group(), "--instance-id=" + Case.LASTING.instance());
    }

    @Override
    public void close() {
        aws.close();
    }
}
