package io.github.rollcall.lbmanager.api;

import static io.github.rollcall.harness.AwsProxy.ALWAYS;
import static io.github.rollcall.harness.AwsProxy.targetHealth;
import static io.github.rollcall.lbmanager.api.LoadBalancerId.Kind.ALB;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.github.rollcall.harness.Moto;
import io.github.rollcall.loadbalancer.Member;
import io.github.rollcall.loadbalancer.MemberHealth;
import io.github.rollcall.tool.ExitCode;
import io.github.rollcall.tool.RollcallException;
import java.util.Map;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import software.amazon.awssdk.services.elasticloadbalancingv2.model.TargetTypeEnum;

/** Target groups, many at a time. moto keeps one port a target; that several are told apart is AWS's to do. */
class TargetGroupApiTest extends LoadBalancerApiScene {
    private static final String FIND = "DescribeTargetGroups";
    private static final String HEALTH = "DescribeTargetHealth";
    private static final String REGISTER = "RegisterTargets";
    private static final String DEREGISTER = "DeregisterTargets";

    /** moto compares each new target with all instances, so the shared server can time out on 200 targets. */
    @AutoClose
    private static Moto own;

    private final LoadBalancerId api = name(ALB, moto.targetGroup(TargetTypeEnum.IP));
    private final LoadBalancerApi alb = balancers(ALB);

    private final String caller = Thread.currentThread().getName();

    TargetGroupApiTest() {
        super(own);
    }

    @BeforeAll
    static void start() {
        own = Moto.start();
    }

    private static Set<Member> many(int count) {
        return members(IntStream.range(0, count)
                .mapToObj(i -> "10.0." + i / 250 + "." + (1 + i % 250) + ":8080")
                .toArray(String[]::new));
    }

    private MemberSnapshot read() {
        return alb.members(Set.of(api)).get(api);
    }

    // --- reading

    @Test
    void membersHaveTheirPortsAndTheGroupsOwnIsSaid() {
        change(alb, api, members("10.0.0.1", "10.0.0.2:9090"), none());

        assertThat(read()).isEqualTo(MemberSnapshot.of(members("10.0.0.1:8080", "10.0.0.2:9090"), 8080));
    }

    @Test
    void aGroupIsFoundAtEachReadingAndRememberedForChanges() {
        read();
        read();
        change(alb, api, members("10.0.0.1"), none());

        assertThat(aws.calls(FIND)).isEqualTo(2);
        assertThat(aws.calls(HEALTH)).isEqualTo(2);
        assertThat(aws.calls(REGISTER)).isEqualTo(1);
    }

    @Test
    void aSingleGroupDoesNotWaitForTheThreadsOfALargeReading() {
        alb.members(
                Set.of(api),
                (id, read) -> assertThat(Thread.currentThread().getName()).isEqualTo(caller));
    }

    @Test
    void oneThatIsMissingIsLeftOutAndTheOthersAreRead() {
        LoadBalancerId missing = name(ALB, "not-there");

        assertThat(alb.members(Set.of(api, missing))).containsOnlyKeys(api);
    }

    @Test
    void oneThatCannotBeReadFailsAloneAndIsNoEmptyOne() {
        LoadBalancerId other = name(ALB, moto.targetGroup(TargetTypeEnum.IP));
        aws.refuse(HEALTH + " with " + other.name() + "%2F", ALWAYS);

        Map<LoadBalancerId, MemberSnapshot> read = alb.members(Set.of(api, other));

        assertThat(read.get(api).problem()).isNull();
        assertThat(read.get(other).problem().exit()).isEqualTo(ExitCode.REFUSED);
    }

    @Test
    void oneOfFunctionsIsNotManaged() {
        String functions = moto.targetGroup(TargetTypeEnum.LAMBDA);

        assertThat(alb.members(Set.of(name(ALB, functions)))
                        .get(name(ALB, functions))
                        .problem())
                .hasMessageContaining("lambda");
    }

    @Test
    void aTargetThatIsBeingDrainedIsNoMember() {
        aws.answer(HEALTH, 1, targetHealth("10.0.0.1", 8080, "draining", "Target.DeregistrationInProgress", "later"));

        assertThat(read().members()).isEmpty();
    }

    @Test
    void aGroupThatWasMadeAgainMeanwhileIsChangedOnceItIsRead() {
        change(alb, api, members("10.0.0.1"), none());
        String old = moto.arn(api.name());
        moto.elbv2.deleteTargetGroup(r -> r.targetGroupArn(old));
        moto.targetGroup(api.name(), TargetTypeEnum.IP);

        assertThatThrownBy(() -> change(alb, api, members("10.0.0.2"), none()))
                .isInstanceOfSatisfying(
                        RollcallException.class, f -> assertThat(f.exit()).isEqualTo(ExitCode.CONFIG));
        read();
        assertThat(change(alb, api, members("10.0.0.2"), none())).isEmpty();

        assertThat(moto.targets(api.name())).containsExactly("10.0.0.2:8080");
    }

    @Test
    void anAddressIsOneMemberHoweverItIsWritten() {
        aws.answer(HEALTH, 2, targetHealth("FD00:0:0:0:0:0:0:5", 8080, "healthy", "", ""));

        assertThat(read().members()).containsExactly(new Member("fd00::5", 8080));
        assertThat(alb.one(api, none()).health())
                .extracting(MemberHealth::member)
                .containsExactly(new Member("fd00::5", 8080));
    }

    // --- changing

    @Test
    void twoHundredTargetsAreOneCall() {
        read();

        assertThat(change(alb, api, many(450), none())).isEmpty();
        assertThat(change(alb, api, none(), many(450))).isEmpty();

        assertThat(aws.calls(REGISTER)).isEqualTo(3);
        assertThat(aws.calls(DEREGISTER)).isEqualTo(3);
        assertThat(moto.targets(api.name())).isEmpty();
    }

    @Test
    void addressesOutsideTheVpcAreGivenTheZoneThatAwsWants() {
        String said = "The Availability Zone is required for IP address '192.168.7.1' because it is not in the VPC";
        aws.error(REGISTER + " with ^(?!.*AvailabilityZone=all).*192\\.168", ALWAYS, 400, "ValidationError", said);
        String inside = "The IP address '10.0.0.1' is within the VPC, and cannot have its Availability Zone overridden";
        aws.error(
                REGISTER + " with ^(?=.*Id=10\\.0\\.0\\.1).*member\\.2\\.AvailabilityZone=all",
                ALWAYS,
                400,
                "ValidationError",
                inside);

        assertThat(change(alb, api, members("192.168.7.1:80", "192.168.7.2:80"), none()))
                .isEmpty();
        assertThat(change(alb, api, members("192.168.7.1:80", "10.0.0.1:80"), none()))
                .isEmpty();

        assertThat(moto.targets(api.name())).containsExactly("10.0.0.1:80", "192.168.7.1:80", "192.168.7.2:80");
    }
}
