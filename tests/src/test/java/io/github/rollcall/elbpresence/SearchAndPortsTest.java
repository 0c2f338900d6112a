package io.github.rollcall.elbpresence;

import static org.assertj.core.api.Assertions.assertThat;

import io.github.rollcall.harness.InProcess;
import io.github.rollcall.harness.InProcess.Run;
import io.github.rollcall.harness.MetadataServer;
import io.github.rollcall.harness.aws.Balancer;
import io.github.rollcall.harness.aws.StrictAws;
import io.github.rollcall.loadbalancer.Member;
import java.time.Duration;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests {@code --everywhere} and registrations on other ports against the strict stand-in, whose drains take no time here. */
class SearchAndPortsTest {
    private static final String ID = "i-1";
    private static final String HEALTH = "DescribeTargetHealth";

    private final StrictAws aws = StrictAws.inRealTime().withoutLimits();
    private final MetadataServer metadata = MetadataServer.of(ID, "10.0.0.1");
    private final Balancer api = aws.targetGroup("api").deregistrationDelay(Duration.ZERO);
    private final InProcess everywhere = elbPresence("--deregister-only", "--everywhere");

    @AfterEach
    void stop() {
        aws.close();
        metadata.close();
    }

    private InProcess elbPresence(String... args) {
        return InProcess.script("ElbPresence")
                .aws(aws.url())
                .on(metadata)
                .env("AWS_METADATA_SERVICE_TIMEOUT", "60")
                .args(args);
    }

    @Test
    void leavesEveryPortOfAGroup() {
        api.with(ID, "i-2").register(new Member(ID, 9000)).register(new Member(ID, 9001));

        assertThat(everywhere.args("--drain-timeout", "1m").run().exit()).isZero();

        assertThat(api.registered()).containsExactly(new Member("i-2", 8080));
    }

    @ParameterizedTest
    @ValueSource(strings = {"--deregister-only", "--deregister-only --drain-timeout 1m", "--status"})
    void aRegistrationOnAnotherPortIsNamedInAWarning(String mode) {
        api.register(new Member(ID, 9000));

        Run run = elbPresence("--target-group", "api").args(mode.split(" ")).run();

        assertThat(run.exit()).isZero();
        assertThat(run.err())
                .contains("tg/api: warning: the instance is still registered on port 9000")
                .doesNotContain("drained");
    }

    @Test
    void theRemedyForOtherPortsLeavesAnotherServiceRegistered() {
        api.with(ID).register(new Member(ID, 9000)).register(new Member(ID, 9001));
        Balancer otherService = aws.targetGroup("shop").with(ID);

        String warning =
                elbPresence("--deregister-only", "--target-group", "api").run().err();
        assertThat(warning)
                .contains("port 9000, 9001", "docs/elb-presence-runbook.md")
                .doesNotContain("--everywhere");
        String added = "api:9000,api:9001";

        assertThat(elbPresence("--deregister-only", "--target-group", "api," + added)
                        .run()
                        .exit())
                .isZero();
        assertThat(api.registered()).isEmpty();
        assertThat(otherService.registered()).containsExactly(new Member(ID, 8080));
    }

    /** The option replaces the variable, so a remedy that names only the option would drop the variable's groups. */
    @Test
    void theRemedyForOtherPortsKeepsTheGroupsOfTheVariable() {
        api.with(ID).register(new Member(ID, 9000));
        Balancer admin = aws.targetGroup("admin").with(ID);

        String warning = elbPresence("--deregister-only")
                .env("TARGET_GROUP", "api,admin")
                .run()
                .err();
        assertThat(warning).contains("docs/elb-presence-runbook.md#troubleshooting");
        String added = warning.replaceFirst("(?s).* still registered on port (\\d+) .*", "api:$1");

        api.with(ID);
        admin.with(ID);
        Run followed = elbPresence("--deregister-only")
                .env("TARGET_GROUP", "api,admin," + added)
                .run();
        assertThat(followed.exit()).isZero();
        assertThat(api.registered()).isEmpty();
        assertThat(admin.registered()).isEmpty();
    }

    @Test
    void aPortThatAnotherTargetCoversCausesNoWarning() {
        api.register(new Member(ID, 9000));

        assertThat(elbPresence("--status", "--target-group", "api,api:9000")
                        .run()
                        .err())
                .isEmpty();
    }

    @Test
    void aFailingGroupDelaysNoOtherAndIsSearchedAgain() {
        aws.classic("web").with(ID);
        api.with(ID);
        aws.throttle(HEALTH, Duration.ofHours(1));

        try (Run run = everywhere.args("--aws-retries", "0").start()) {
            run.says("elb/web: deregistered").says("retrying");
            aws.heal();

            assertThat(run.exit()).as("%s", run).isZero();
        }
        assertThat(api.registered()).isEmpty();
    }

    @Test
    void aFailingMetadataServiceDelaysOnlyTheOtherAddresses() {
        String macs = "/latest/meta-data/network/interfaces/macs/";
        metadata.with(macs, "02:00:00:00:00:02/")
                .with(macs + "02:00:00:00:00:02/local-ipv4s", "10.0.0.3")
                .failing(macs, Integer.MAX_VALUE);
        Balancer addresses = aws.ipTargetGroup("byip").with("10.0.0.3");
        api.with(ID);

        try (Run run = everywhere.start()) {
            run.says("tg/api:8080: deregistered").says("retrying");
            metadata.failing(macs, 0);

            assertThat(run.exit()).as("%s", run).isZero();
        }
        assertThat(addresses.registered()).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void leavesWithTheAddressesOfADelegatedPrefixAndOfAPeeredVpc(boolean isRemote) {
        String macs = "/latest/meta-data/network/interfaces/macs/";
        metadata.with(macs, "02:00:00:00:00:02/")
                .with(macs + "02:00:00:00:00:02/vpc-id", "vpc-peered")
                .with(macs + "02:00:00:00:00:02/local-ipv4s", "10.0.0.1")
                .with(macs + "02:00:00:00:00:02/ipv4-prefix", "10.0.1.16/28");
        aws.instance(ID).inVpc("vpc-peered").addresses("10.0.0.1").prefixes("10.0.1.16/28");
        Balancer peered = aws.ipTargetGroup("peered")
                .outsideVpc("10.0.0.1", "10.0.1.17", "10.0.1.32")
                .with("10.0.0.1", "10.0.1.17", "10.0.1.32");
        Balancer strangers = aws.ipTargetGroup("strangers").with("10.0.0.1", "10.0.1.17");

        Run run = (isRemote ? everywhere.args("--instance-id", ID) : everywhere).run();

        assertThat(run.exit()).as("%s", run).isZero();
        assertThat(peered.registered()).containsExactly(new Member("10.0.1.32", 8080));
        assertThat(strangers.registered()).hasSize(2);
    }

    @Test
    void aRefusedSearchIsNoSuccess() {
        api.with(ID);
        aws.deny("DescribeLoadBalancers");

        Run run = everywhere.run();

        assertThat(run.exit()).isEqualTo(77);
        assertThat(run.err()).contains("the search is incomplete");
        assertThat(api.registered()).isEmpty();
    }

    @Test
    void aGroupDeletedDuringTheSearchIsSkipped() {
        aws.ipTargetGroup("byip");
        aws.fail(HEALTH, "TargetGroupNotFound", Duration.ofHours(1));

        Run run = everywhere.args("--instance-id", ID).run();

        assertThat(run.exit()).as("%s", run).isZero();
    }

    /** The stand-in has no EC2, so every lookup of the addresses fails. */
    @ParameterizedTest
    @CsvSource({"--deregister-only,78", "--deregister-only --dry-run,78", "--deregister-only --check,78", "--status,78"
    })
    void anAddressIsNeededOnlyIfAGroupOfAddressesHasAMember(String mode, int exit) {
        Balancer addresses = aws.ipTargetGroup("byip");
        InProcess remote = elbPresence("--everywhere", "--instance-id", ID).args(mode.split(" "));
        assertThat(remote.run().exit()).isZero();

        addresses.with("10.0.0.1");
        Run run = remote.run();

        assertThat(run.exit()).as("%s", run).isEqualTo(exit);
        assertThat(run.out() + run.err()).contains("--private-ip");
    }
}
