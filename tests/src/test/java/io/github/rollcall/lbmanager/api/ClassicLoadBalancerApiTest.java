package io.github.rollcall.lbmanager.api;

import static io.github.rollcall.harness.AwsProxy.ALWAYS;
import static io.github.rollcall.harness.AwsProxy.ANY;
import static io.github.rollcall.lbmanager.api.LoadBalancerId.Kind.ALB;
import static io.github.rollcall.lbmanager.api.LoadBalancerId.Kind.ELB;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.github.rollcall.harness.Moto;
import io.github.rollcall.loadbalancer.Member;
import io.github.rollcall.tool.ExitCode;
import io.github.rollcall.tool.RollcallException;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Classic load balancers, many at a time, and the pace at which a region is called. */
class ClassicLoadBalancerApiTest extends LoadBalancerApiScene {
    private static final String DESCRIBE = "DescribeLoadBalancers";
    private static final String REGISTER = "RegisterInstancesWithLoadBalancer";
    private static final String DEREGISTER = "DeregisterInstancesFromLoadBalancer";

    /** The load balancers of other tests would fill further pages of the shared server. */
    private static Moto own;

    private final LoadBalancerId web = name(ELB, moto.classic());
    private final LoadBalancerApi elb = balancers(ELB);

    ClassicLoadBalancerApiTest() {
        super(own);
    }

    @BeforeAll
    static void start() {
        own = Moto.start();
    }

    @AfterAll
    static void stop() {
        own.close();
    }

    // --- reading

    @ParameterizedTest
    @ValueSource(ints = {20, 45})
    void twentyAreReadByNameInOneCallAndMoreByPages(int count) {
        Set<LoadBalancerId> names =
                Stream.generate(() -> name(ELB, moto.classic())).limit(count).collect(Collectors.toSet());
        LoadBalancerId one = names.iterator().next();
        change(elb, one, members("i-1", "i-2"), none());

        Map<LoadBalancerId, MemberSnapshot> read = elb.members(names);

        assertThat(read).containsOnlyKeys(names);
        assertThat(read.get(one)).isEqualTo(MemberSnapshot.of(members("i-1", "i-2"), null));
        assertThat(aws.calls(DESCRIBE)).isEqualTo(1);
    }

    @Test
    void oneThatIsMissingIsLeftOutAndTheOthersAreRead() {
        LoadBalancerId missing = name(ELB, "not-there");

        assertThat(elb.members(Set.of(web, missing))).containsOnlyKeys(web);
        assertThat(elb.members(Set.of(missing))).isEmpty();
    }

    // --- changing

    @Test
    void whereANewMemberIsRefusedTheOthersAreRegistered() {
        change(elb, web, members("i-old"), none());
        aws.error(REGISTER + " with i-bad", ALWAYS, 400, "InvalidInstance", "Could not find EC2 instance i-bad.");

        Map<Member, RollcallException> refused = change(elb, web, members("i-bad", "i-new"), none());

        assertThat(refused).containsOnlyKeys(members("i-bad"));
        assertThat(refused.get(new Member("i-bad", null)))
                .hasMessage("not accepted by AWS: Could not find EC2 instance i-bad (InvalidInstance)");
        assertThat(moto.registered(web.name())).containsExactlyInAnyOrder("i-new", "i-old");
    }

    @Test
    void anInstanceThatIsGoneIsDeregistered() {
        change(elb, web, members("i-1", "i-gone"), none());
        aws.error(DEREGISTER, 2, 400, "InvalidInstance", "Could not find EC2 instance i-gone.");

        assertThat(change(elb, web, none(), members("i-1", "i-gone"))).isEmpty();
    }

    @Test
    void whoDoesNotLeadAnyMoreRepeatsNoCallThatChangesSomething() {
        aws.unavailable(REGISTER, ALWAYS);
        AtomicInteger asked = new AtomicInteger();
        LoadBalancerApi former = all(AT_ONCE, 2, () -> {
                    if (asked.incrementAndGet() > 1) {
                        throw new RollcallException(ExitCode.TEMPORARY, "lost leadership");
                    }
                })
                .of(web);

        assertThatThrownBy(() -> change(former, web, members("i-1"), none())).hasMessage("lost leadership");

        assertThat(aws.calls(REGISTER)).isOne();
        assertThat(former.members(Set.of(web))).as("reading goes on").containsOnlyKeys(web);
    }

    // --- the pace

    @Test
    void callsOfARegionWaitForTheirTurnWhateverTheKind() {
        LoadBalancerApis all = all(2);
        LoadBalancerId group = name(ALB, "not-there");
        long start = System.nanoTime();

        CompletableFuture<?>[] calls = IntStream.range(0, 12)
                .mapToObj(i -> CompletableFuture.runAsync(() -> {
                    LoadBalancerId name = i % 2 == 0 ? web : group;
                    all.of(name).members(Set.of(name));
                }))
                .toArray(CompletableFuture[]::new);
        CompletableFuture.allOf(calls).join();

        // A burst of eight, then two a second.
        assertThat((System.nanoTime() - start) / 1e9).isGreaterThan(1.9);
        assertThat(aws.calls(ANY)).isEqualTo(12);
    }
}
