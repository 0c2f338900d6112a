package io.github.rollcall.command.status;

import static org.assertj.core.api.Assertions.assertThat;

import io.github.rollcall.aws.internal.Ec2Instance;
import io.github.rollcall.clustercron.coordination.JobStore;
import io.github.rollcall.clustercron.election.AutoScalingMembers;
import io.github.rollcall.command.status.RegionView.Balancer;
import io.github.rollcall.command.status.RegionView.Group;
import io.github.rollcall.command.status.RegionView.Part;
import io.github.rollcall.command.status.StatusSection.Remark;
import io.github.rollcall.etcd.EtcdMember;
import io.github.rollcall.etcdcluster.health.MemberCondition;
import io.github.rollcall.harness.Cordons;
import io.github.rollcall.loadbalancer.Member;
import io.github.rollcall.loadbalancer.MemberHealth;
import io.github.rollcall.loadbalancer.MemberHealth.State;
import io.github.rollcall.loadbalancer.internal.cordon.Cordon;
import io.github.rollcall.loadbalancer.internal.cordon.CordonTags;
import io.github.rollcall.loadbalancer.internal.cordon.Placement;
import io.github.rollcall.tool.ExitCode;
import io.github.rollcall.tool.RollcallException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import software.amazon.awssdk.services.autoscaling.model.AutoScalingGroup;

/** Tests what counts as a problem. */
class StatusRulesTest {
    private static final Instant NOW = Instant.parse("2027-01-09T08:00:00Z");
    private static final Placement IN_WEB = Placement.inGroup("web", "i-2", 80);
    private static final AbsentHosts.Keys SINGLE =
            new AbsentHosts.Keys(Set.of("tg/web"), Map.of("tg/web", Set.of(new Member("10.0.0.1", null))));

    private final List<Balancer> balancers = new ArrayList<>();
    private final List<Group> groups = new ArrayList<>();
    private final List<Ec2Instance> instances = new ArrayList<>();
    private final List<RollcallException> ec2Failures = new ArrayList<>();
    private final List<RollcallException> balancerFailures = new ArrayList<>();

    private RegionView region() {
        return new RegionView(
                new Part<>(balancers, balancerFailures),
                new Part<>(groups, List.of()),
                new Part<>(new RegionInstances(instances), ec2Failures),
                NOW);
    }

    private static MemberHealth member(String id, int port, State state) {
        return new MemberHealth(new Member(id, port), state, state.words(), "");
    }

    private static MemberHealth healthy(String id) {
        return member(id, 80, State.IN_SERVICE);
    }

    private void balancer(String name, MemberHealth... members) {
        balancers.add(new Balancer(name, Optional.of("vpc-1"), Optional.of(80), true, List.of(members)));
    }

    private Group group(String name, Set<String> attached, String... ids) {
        groups.add(new Group(
                name,
                attached,
                Stream.of(ids)
                        .map(id -> new MemberHealth(new Member(id, null), State.IN_SERVICE, "InService", "Healthy"))
                        .toList()));
        return groups.getLast();
    }

    private void instance(String id, String ip, String vpc, Cordon... cordons) {
        Map<String, String> tags = new HashMap<>();
        Stream.of(cordons).forEach(cordon -> tags.putAll(CordonTags.format(id, cordon)));
        instances.add(new Ec2Instance(
                id,
                Ec2Instance.State.RUNNING,
                Optional.of(vpc),
                Optional.of("us-east-1a"),
                List.of(new Ec2Instance.Address(ip, Optional.of(vpc))),
                List.of(),
                tags));
    }

    private void cordon(Cordon cordon) {
        instance("i-2", "10.0.0.2", "vpc-1", cordon);
    }

    private static List<String> lines(List<Remark> remarks) {
        return remarks.stream()
                .map(remark -> remark.name() + " " + remark.host().orElse("-") + " " + remark.text())
                .toList();
    }

    private StatusSection absent() {
        return AbsentHosts.of(region(), FleetSelection.ALL, AbsentHosts.Keys.NONE);
    }

    private StatusSection cordons() {
        return CordonSection.of(region(), FleetSelection.ALL);
    }

    @ParameterizedTest
    @CsvSource({
        "IN_SERVICE, '', true, 0, 0",
        "INITIAL, '', true, 0, 1",
        "DRAINING, '', true, 0, 1",
        "OUT_OF_SERVICE, '', true, 1, 0",
        "UNUSED, Target.InvalidState, true, 1, 0",
        "UNUSED, Target.NotInUse, false, 0, 0",
        "UNKNOWN, Elb.InternalError, true, 1, 0",
        "UNKNOWN, Target.HealthCheckDisabled, true, 0, 0"
    })
    void aMemberIsAProblemUnlessItServesOrIsOnItsWay(
            State state, String reason, boolean isAttached, int problems, int notes) {
        MemberHealth member = new MemberHealth(new Member("i-2", 80), state, "word", reason);
        balancers.add(
                new Balancer("tg/web", Optional.empty(), Optional.of(80), isAttached, List.of(healthy("i-1"), member)));

        StatusSection section = BalancerSection.of(region(), FleetSelection.ALL);

        assertThat(section.problems).hasSize(problems);
        assertThat(section.notes).hasSize(notes);
    }

    @Test
    void onlyALoadBalancerInUseNeedsAMemberInService() {
        balancer("tg/starting", member("i-1", 80, State.INITIAL));
        balancers.add(new Balancer("tg/spare", Optional.empty(), Optional.of(80), false, List.of()));

        assertThat(lines(BalancerSection.of(region(), FleetSelection.ALL).problems))
                .containsExactly("tg/starting - no member is in service");
    }

    @Test
    void aHostIsExpectedWhereItsGroupIsAttachedOrHasOtherInstances() {
        balancer("tg/attached");
        balancer("tg/shared", healthy("i-1"), member("i-2", 80, State.DRAINING));
        balancer("tg/left", member("i-1", 80, State.DRAINING));
        balancer("tg/other", healthy("i-9"));
        group("asg/web", Set.of("tg/attached", "tg/deleted"), "i-1", "i-2");

        assertThat(absent().problems)
                .map(problem -> problem.name() + " " + problem.host().orElseThrow())
                .containsExactly("tg/attached i-1", "tg/attached i-2", "tg/shared i-2");
        assertThat(absent().summary()).isEqualTo("2 hosts in 1 Auto Scaling group with a load balancer");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            # in use | attached | keys  | the other host | port | problem
            true     | true     | true  | 10.0.0.1       | 81   | true
            false    | true     | false | i-1            | 80   | false
            true     | false    | false | i-1            | 80   | true
            false    | false    | false | i-1            | 80   | false
            true     | false    | true  | i-1            | 80   | false
            true     | false    | false | i-1            | 81   | false
            true     | false    | false | 10.0.0.1       | 80   | false
            """)
    void anAbsentHostIsAProblemOnlyIfTheLoadBalancerNeedsEveryHost(
            boolean isInUse, boolean isAttached, boolean hasKeys, String other, int port, boolean isProblem) {
        balancers.add(new Balancer(
                "tg/web",
                Optional.of("vpc-1"),
                Optional.of(80),
                isInUse,
                List.of(member(other, port, State.IN_SERVICE))));
        instance("i-1", "10.0.0.1", "vpc-1");
        group("asg/web", isAttached ? Set.of("tg/web") : Set.of(), "i-1", "i-2", "i-3");

        StatusSection section = AbsentHosts.of(
                region(), FleetSelection.ALL, new AbsentHosts.Keys(hasKeys ? Set.of("tg/web") : Set.of(), Map.of()));

        assertThat(section.problems).hasSize(isProblem ? 2 : 0);
        assertThat(lines(section.notes))
                .isEqualTo(isProblem ? List.of() : List.of("tg/web - has 1 of the 3 hosts of asg/web"));
        assertThat(section.rows)
                .hasSize(2)
                .allMatch(row -> row.getAsJsonObject().get("expected").getAsBoolean() == isProblem);
    }

    @ParameterizedTest
    @CsvSource({"10.0.1.16, i-1", "10.0.1.31, i-1", "10.0.1.32, 10.0.1.32", "2001:db8:0:1:2::9, i-1"})
    void anAddressOfADelegatedPrefixStandsForItsInstance(String address, String host) {
        Optional<String> vpc = Optional.of("vpc-1");
        List<Ec2Instance.Address> prefixes = List.of(
                new Ec2Instance.Address("10.0.1.16/28", vpc), new Ec2Instance.Address("2001:db8:0:1:2::/80", vpc));
        instances.add(new Ec2Instance(
                "i-1", Ec2Instance.State.RUNNING, vpc, Optional.empty(), List.of(), prefixes, Map.of()));
        balancer("tg/pods", healthy(address));

        assertThat(region().rowsIn("tg/pods")).map(RegionView.Row::host).containsExactly(host);
    }

    @ParameterizedTest
    @CsvSource({"LASTING, 5, 0", "TEMPORARY, 5, 0", "LASTING, , 2", "TEMPORARY, 100, 3"})
    void aCordonedMemberMayBeRegisteredOrUnhealthyOnlyWhileItsRunIsAlive(
            Cordon.Kind kind, Integer secondsSinceRenewal, int problems) {
        balancer("tg/web", healthy("i-1"), member("i-2", 80, State.OUT_OF_SERVICE));
        Cordon lasting = Cordons.ofMembers(IN_WEB);
        Optional<Instant> renewed = Optional.ofNullable(secondsSinceRenewal).map(NOW::minusSeconds);
        cordon(new Cordon("a", kind, lasting.state(), lasting.scope(), lasting.origin(), renewed, lasting.members()));

        assertThat(cordons().problems.size()
                        + BalancerSection.of(region(), FleetSelection.ALL)
                                .problems
                                .size())
                .isEqualTo(problems);
    }

    @Test
    void anAddressStandsForAnInstanceOnlyInItsVpc() {
        balancer("tg/web", healthy("10.0.0.1"), healthy("10.0.0.2"));
        instance("i-1", "10.0.0.1", "vpc-1");
        instance("i-2", "10.0.0.2", "vpc-2");
        group("asg/web", Set.of("tg/web"), "i-1", "i-2");

        assertThat(lines(absent().problems)).containsExactly("tg/web i-2 not registered: it is in service in asg/web");
    }

    @ParameterizedTest
    @CsvSource({"Pending:Wait, Healthy, Pending:Wait", "Standby, Healthy, Standby", "InService, Unhealthy, Unhealthy"})
    void aStartingLeavingOrStandbyInstanceIsOnlyListed(String lifecycle, String health, String shown) {
        balancer("tg/web", healthy("i-1"));
        AutoScalingGroup group = AutoScalingGroup.builder()
                .instances(
                        one -> one.instanceId("i-2").lifecycleState(lifecycle).healthStatus(health))
                .build();
        groups.add(new Group("asg/web", Set.of("tg/web"), AutoScalingMembers.of(group)));

        assertThat(absent().problems).isEmpty();
        assertThat(lines(absent().notes)).containsExactly("tg/web i-2 not registered: it is " + shown + " in asg/web");
    }

    @Test
    void classSingleExcusesAllButItsOwnMember() {
        balancer("tg/web");
        instance("i-1", "10.0.0.1", "vpc-1");
        group("asg/web", Set.of("tg/web"), "i-1", "i-2");

        StatusSection section = AbsentHosts.of(region(), FleetSelection.ALL, SINGLE);

        assertThat(section.problems).map(Remark::host).containsExactly(Optional.of("i-1"));
        assertThat(section.notes).map(Remark::host).containsExactly(Optional.of("i-2"));
    }

    @Test
    void aCordonExcusesAHostOnlyWhereItApplies() {
        balancer("tg/web");
        balancer("tg/api");
        group("asg/web", Set.of("tg/web", "tg/api"), "i-2", "i-3");
        cordon(Cordons.ofMembers(IN_WEB));
        instance("i-3", "10.0.0.3", "vpc-1", Cordons.ofInstance());

        assertThat(lines(absent().problems)).singleElement().asString().startsWith("tg/api i-2 ");
    }

    @Test
    void withoutEc2NoHostIsCalledAbsent() {
        balancer("tg/web");
        group("asg/web", Set.of("tg/web"), "i-2");
        ec2Failures.add(new RollcallException(ExitCode.UNAVAILABLE, "no EC2"));

        assertThat(absent().state()).isEqualTo(StatusSection.State.NOT_READ);
        assertThat(cordons().state()).isEqualTo(StatusSection.State.NOT_READ);
        assertThat(StatusSection.exitCode(List.of(absent()))).isEqualTo(69);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            IN_FORCE  |     | ABSENT         | false | cordoned by operator
            IN_FORCE  | 15  | ABSENT         | false | its script is running; cordoned
            IN_FORCE  | 15  | DRAINING       | false | its script is running; cordoned
            IN_FORCE  | 100 | ABSENT         | true  | its script or roll has died; cordoned
            FAILED    |     | ABSENT         | true  | its script or roll has failed; cordoned
            RETURNING | 15  | INITIAL        | false | returning; cordoned
            RETURNING | 100 | OUT_OF_SERVICE | true  | it has not returned to service; cordoned
            RETURNING | 100 | ABSENT         | true  | it has not returned to service; cordoned
            RETURNING | 100 | IN_SERVICE     | false | back in service; cordoned
            """)
    void anAbandonedCordonIsAProblemUnlessItsMembersHaveReturned(
            Cordon.State state, Integer secondsSinceRenewal, State health, boolean isProblem, String text) {
        // The member has returned on another port.
        balancer("tg/web", member("i-2", 32768, health));
        cordon(Cordons.ofMembers(IN_WEB)
                .with(state, Optional.ofNullable(secondsSinceRenewal).map(NOW::minusSeconds)));

        StatusSection section = cordons();

        assertThat(lines(isProblem ? section.problems : section.notes))
                .singleElement()
                .asString()
                .startsWith("tg/web i-2 " + text);
        assertThat(isProblem ? section.notes : section.problems).isEmpty();
    }

    @Test
    void oneMemberInServiceDoesNotStandForTwo() {
        balancer("tg/web", healthy("i-2"));
        cordon(Cordons.ofMembers(IN_WEB, Placement.inGroup("web", "i-2", 81))
                .with(Cordon.State.RETURNING, Optional.empty()));

        assertThat(cordons().problems).hasSize(1);
    }

    @Test
    void aCordonedMemberThatIsRegisteredIsOneProblem() {
        balancer("tg/web", healthy("i-2"));
        balancer("tg/api", healthy("10.0.0.2"));
        balancer("tg/old", member("i-2", 80, State.DRAINING));
        instance("i-2", "10.0.0.2", "vpc-1", Cordons.ofInstance(), Cordons.ofMembers(IN_WEB));

        assertThat(cordons().problems).map(Remark::name).containsExactlyInAnyOrder("tg/web:80", "tg/api:80");
    }

    @Test
    void aCordonIsNotCalledFineIfALoadBalancerWasNotRead() {
        cordon(Cordons.ofInstance());
        balancerFailures.add(new RollcallException(ExitCode.TEMPORARY, "throttled"));

        assertThat(cordons().state()).isEqualTo(StatusSection.State.NOT_READ);
    }

    @Test
    void aNamedFleetHidesTheProblemsOfOtherFleets() {
        balancer("tg/shared", healthy("i-1"), member("i-8", 80, State.OUT_OF_SERVICE));
        balancer("tg/other");
        Group web = group("asg/web", Set.of(), "i-1", "i-3");
        group("asg/other", Set.of("tg/other"), "i-2", "i-8");
        cordon(Cordons.ofInstance());
        FleetSelection ofGroup = new FleetSelection(Set.of(), List.of(web), List.of());
        FleetSelection ofBalancer = new FleetSelection(Set.of("tg/other"), List.of(), List.of());

        assertThat(BalancerSection.of(region(), ofGroup).problems).isEmpty();
        assertThat(AbsentHosts.of(region(), ofGroup, AbsentHosts.Keys.NONE).problems)
                .map(Remark::host)
                .containsExactly(Optional.of("i-3"));
        assertThat(CordonSection.of(region(), ofGroup).notes).isEmpty();
        assertThat(BalancerSection.of(region(), ofBalancer).problems)
                .map(Remark::name)
                .containsExactly("tg/other");
        assertThat(AbsentHosts.of(region(), ofBalancer, AbsentHosts.Keys.NONE).problems)
                .map(Remark::host)
                .containsExactly(Optional.of("i-8"));
        assertThat(CordonSection.of(region(), ofBalancer).notes).hasSize(1);
    }

    @ParameterizedTest
    @CsvSource({
        "LEADER FOLLOWER LEARNER, ok, 0, false",
        "LEADER FOLLOWER NOT_STARTED, problem, 1, false",
        "LEADER UNREACHABLE UNREACHABLE, problem, 2, false",
        "NO_QUORUM UNREACHABLE UNREACHABLE, problem, 4, true",
        "LEADER FOLLOWER UNKNOWN, not read, 0, false"
    })
    void etcdHasAQuorumIfAnyMemberConfirmsARead(String states, String expected, int problems, boolean lacksQuorum) {
        List<MemberCondition> members = Stream.of(states.split(" "))
                .map(state -> new MemberCondition(
                        new EtcdMember(1, "a", List.of(), List.of(), state.equals("LEARNER")),
                        MemberCondition.State.valueOf(state),
                        ""))
                .toList();

        StatusSection section = EtcdSection.of(members, Set.of());

        assertThat(section.state().label).isEqualTo(expected);
        assertThat(section.problems).hasSize(problems);
        assertThat(lines(section.problems).toString().contains("the cluster has no quorum"))
                .isEqualTo(lacksQuorum);
    }

    @Test
    void anAlarmAndAnEmptyStoreAreProblems() {
        assertThat(lines(EtcdSection.of(List.of(), Set.of("NOSPACE")).problems))
                .containsExactly("etcd - the alarm NOSPACE is active");
        assertThat(new JobSection("etcd", new JobStore.Listing<>(List.of(), List.of()), NOW)
                        .section(FleetSelection.ALL)
                        .state())
                .isEqualTo(StatusSection.State.PROBLEM);
    }

    @Test
    void manyNotesAreShortenedAndColorIsOptional() {
        balancer(
                "tg/web",
                IntStream.range(0, 20)
                        .mapToObj(i -> member("i-" + i, 80, State.INITIAL))
                        .toArray(MemberHealth[]::new));
        StatusOutput output = new StatusOutput(
                Optional.empty(),
                NOW,
                new HostSection(List.of()),
                List.of(BalancerSection.of(region(), FleetSelection.ALL)),
                new RegionInstances(List.of()));

        assertThat(output.text(FleetStatus.Format.SUMMARY, false))
                .hasLineCount(10)
                .contains("17 more, which --all lists")
                .doesNotContain("\033");
        assertThat(output.text(FleetStatus.Format.SUMMARY, true)).contains("\033[31mproblem\033[0m");
    }

    @Test
    void theJsonRowsHaveTheDocumentedFields() {
        balancer("tg/web", healthy("i-1"));
        group("asg/web", Set.of("tg/web"), "i-1", "i-2", "i-3");
        cordon(Cordons.ofMembers(IN_WEB));

        assertThat(absent().rows.toString()).isEqualTo("""
                [{"loadBalancer":"tg/web","group":"asg/web","host":"i-3","hostName":null,"hostAddress":null,"hostZone":null,\
                "lifecycleState":"InService","expected":true}]""");
        assertThat(cordons().rows.toString()).isEqualTo("""
                [{"host":"i-2","hostName":null,"hostAddress":"10.0.0.2","hostZone":"us-east-1a",\
                "owner":"operator","since":"2026-01-01T00:00:00Z","reason":"bad disk",\
                "wholeInstance":false,"kind":"lasting","state":"in force","run":"finished",\
                "members":[{"loadBalancer":"tg/web","member":"i-2:80"}],"missedRolls":[]}]""");
    }

    @Test
    void aFailedReadOfLoadBalancersIsNotSummarizedAsNone() {
        group("asg/web", Set.of("tg/web"), "i-1");
        balancerFailures.add(new RollcallException(ExitCode.TEMPORARY, "throttled"));
        balancerFailures.add(new RollcallException(ExitCode.REFUSED, "denied"));

        for (StatusSection section : List.of(absent(), BalancerSection.of(region(), FleetSelection.ALL))) {
            assertThat(section.state()).isEqualTo(StatusSection.State.NOT_READ);
            assertThat(section.summary()).isEmpty();
            assertThat(section.error()).contains("throttled (and 1 other error)");
        }
    }

    @Test
    void withoutTheGroupsTheAbsentHostsAreNotRead() {
        RegionView region = new RegionView(
                new Part<>(balancers, List.of()),
                new Part<>(groups, List.of(new RollcallException(ExitCode.REFUSED, "denied"))),
                new Part<>(new RegionInstances(instances), List.of()),
                NOW);

        StatusSection section = AbsentHosts.of(region, FleetSelection.ALL, AbsentHosts.Keys.NONE);

        assertThat(section.state()).isEqualTo(StatusSection.State.NOT_READ);
        assertThat(section.error()).contains("denied");
    }

    @Test
    void theOwnGroupIsTheOneThatHasThisInstance() {
        Group other = group("asg/other", Set.of(), "i-1");
        Group own = group("asg/web", Set.of(), "i-2");

        FleetSelection selection = new SelectionLookup(
                        "us-east-1", List.of(), () -> groups, () -> null, () -> null, () -> "i-2")
                .select(List.of("asg/self"));

        assertThat(selection.includes(own)).isTrue();
        assertThat(selection.includes(other)).isFalse();
    }

    @Test
    void theAddressOfAKeyOfClassSingleCountsOnlyInTheGroupsVpc() {
        balancer("tg/web");
        instance("i-1", "10.0.0.1", "vpc-2");
        instance("i-2", "10.0.0.1", "vpc-1");
        group("asg/web", Set.of("tg/web"), "i-1", "i-2");

        StatusSection section = AbsentHosts.of(region(), FleetSelection.ALL, SINGLE);

        assertThat(section.problems).map(Remark::host).containsExactly(Optional.of("i-2"));
        assertThat(lines(section.notes))
                .containsExactly("tg/web i-1 not registered: a key of class single selects another member");
    }
}
