package io.github.rollcall.clustercron;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.github.rollcall.ec2.InstanceIdentity;
import io.github.rollcall.loadbalancer.Member;
import io.github.rollcall.loadbalancer.MemberHealth;
import io.github.rollcall.loadbalancer.MemberHealth.State;
import io.github.rollcall.tool.ExitCode;
import io.github.rollcall.tool.RollcallException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

class MasterElectionTest {
    private static MemberHealth member(String id, State state) {
        return member(id, null, state);
    }

    private static MemberHealth member(String id, Integer port, State state) {
        return new MemberHealth(new Member(id, port), state, state.words(), "");
    }

    private static InstanceIdentity instance(String id) {
        return new InstanceIdentity(id, "10.0.0.1", "us-east-1", null);
    }

    private static MasterElection choose(String self, MemberHealth... members) {
        return MasterElection.of(List.of(members), instance(self), null).certain();
    }

    @Test
    void theFirstInAlphabeticOrderIsMasterWhateverOrderTheyComeIn() {
        MemberHealth[] members = {
            member("i-0c", State.IN_SERVICE), member("i-0a", State.IN_SERVICE), member("i-0b", State.IN_SERVICE)
        };

        assertThat(choose("i-0a", members).isMaster()).isTrue();
        MasterElection another = choose("i-0b", members);
        assertThat(another.master()).isEqualTo("i-0a");
        assertThat(another.isMaster()).isFalse();
        assertThat(another.isEligible()).isTrue();
        assertThat(choose("i-0z", members).isEligible()).as("no member").isFalse();
    }

    @ParameterizedTest
    @EnumSource(value = State.class, mode = EnumSource.Mode.EXCLUDE, names = "IN_SERVICE")
    void onlyThoseInServiceCount(State state) {
        MasterElection choice = choose("i-0a", member("i-0a", state), member("i-0b", State.IN_SERVICE));

        assertThat(choice.master()).isEqualTo("i-0b");
        assertThat(choice.isMaster()).isFalse();
        assertThat(choice.isEligible()).isFalse();
    }

    @Test
    void aTransientErrorIsADoubtOnlyWhereItsMemberMayBeMaster() {
        MemberHealth healthy = member("i-0b", State.IN_SERVICE);

        assertThatThrownBy(() -> choose("i-0b", inDoubt("i-0a"), healthy))
                .isInstanceOfSatisfying(
                        RollcallException.class, f -> assertThat(f.exit()).isEqualTo(ExitCode.TEMPORARY))
                .hasMessageContaining("i-0a may be master");

        List<MemberHealth> both = List.of(inDoubt("i-0a"), healthy);
        assertThat(MasterElection.of(both, instance("i-0a"), null).isMaster()).isFalse();
        assertThat(MasterElection.of(both, instance("i-0b"), null).isEligible()).isTrue();
        assertThat(choose("i-0c", inDoubt("i-0c"), healthy).master()).isEqualTo("i-0b");
        assertThat(choose("i-0b", member("i-0a", State.UNKNOWN), healthy).master())
                .as("a state that this version does not know")
                .isEqualTo("i-0b");
    }

    @Test
    void anUnavailableTargetIsADoubtUnlessItHasNoHealthChecks() {
        MemberHealth healthy = member("i-0b", State.IN_SERVICE);
        for (String self : List.of("i-0a", "i-0b")) {
            assertThatThrownBy(() -> choose(self, unavailable("Elb.InternalError"), healthy))
                    .as("%s neither runs nor skips", self)
                    .hasMessageContaining("i-0a may be master");
        }

        assertThat(choose("i-0b", unavailable("Target.HealthCheckDisabled"), healthy)
                        .isMaster())
                .isTrue();
    }

    private static MemberHealth unavailable(String reason) {
        return new MemberHealth(new Member("i-0a", 80), State.UNKNOWN, "unavailable", reason);
    }

    private static MemberHealth inDoubt(String id) {
        return new MemberHealth(new Member(id, null), State.UNKNOWN, "Unknown", "A transient error occurred.");
    }

    @Test
    void nobodyIsMasterWhereNobodyIsInService() {
        assertThat(choose("i-0a").master()).isNull();
        MasterElection choice =
                choose("i-0a", member("i-0a", 8080, State.OUT_OF_SERVICE), member("i-0a", 8081, State.OUT_OF_SERVICE));
        assertThat(choice.master()).isNull();
        assertThat(choice.summary()).isEqualTo("no master: 0 members in service");
        assertThat(choice.isMaster()).isFalse();
    }

    @Test
    void anInstanceWithSeveralPortsIsOneCandidate() {
        MasterElection choice = choose(
                "i-0a",
                member("i-0a", 8080, State.DRAINING),
                member("i-0b", 8080, State.IN_SERVICE),
                member("i-0a", 8081, State.IN_SERVICE));

        assertThat(choice.members())
                .extracting(health -> health.member().toString())
                .containsExactly("i-0a:8080", "i-0a:8081", "i-0b:8080");
        assertThat(choice.summary()).isEqualTo("i-0a is master: the first in alphabetic order");
        assertThat(choice.isMaster()).isTrue();
    }

    @ParameterizedTest
    @ValueSource(strings = {"10.0.0.1", "FD00:0:0:0:0:0:0:5"})
    void targetsOfTypeIpAreComparedWithTheInstancesAddresses(String id) {
        List<MemberHealth> members = List.of(member(id, 80, State.IN_SERVICE));
        InstanceIdentity here = new InstanceIdentity("i-0a", "10.0.0.1", "us-east-1", "fd00::5");

        assertThat(MasterElection.of(members, here, null).isMaster()).isTrue();
    }

    @ParameterizedTest
    @CsvSource({"10.0.0.1,", "fd00::5, 10.0.0.1", "arn:aws:lambda:f, 10.0.0.1"})
    void anInstanceThatCannotBeComparedIsNotNotMaster(String id, String privateIp) {
        List<MemberHealth> members = List.of(member(id, State.IN_SERVICE));

        assertThatThrownBy(() -> MasterElection.of(members, new InstanceIdentity("i-0a", privateIp, null, null), null))
                .isInstanceOfSatisfying(
                        RollcallException.class, f -> assertThat(f.exit()).isEqualTo(ExitCode.CONFIG))
                .hasMessageContaining("--private-ip");
    }

    // --- spreading

    private static final List<MemberHealth> TEN = IntStream.range(0, 10)
            .mapToObj(i -> member("i-0" + i, State.IN_SERVICE))
            .toList();

    private static String master(List<MemberHealth> members, String job) {
        return MasterElection.of(members, instance("i-00"), job).master();
    }

    @Test
    void theHashIsTheSameInEveryVersionAndWhateverTheOrder() {
        List<MemberHealth> shuffled = new ArrayList<>(TEN);
        Collections.shuffle(shuffled, new Random(1));

        assertThat(List.of(master(shuffled, "backup"), master(shuffled, "report"), master(shuffled, "Prüfung")))
                .containsExactly("i-08", "i-06", "i-00");
    }

    @Test
    void jobsSpreadAndANodeThatGoesTakesNoOthersAlong() {
        List<MemberHealth> nine = new ArrayList<>(TEN);
        nine.set(3, member("i-03", State.DRAINING));
        Map<String, Integer> jobs = new HashMap<>();
        Set<String> heirs = new HashSet<>();

        for (int job = 0; job < 1_000; job++) {
            String before = master(TEN, "job" + job);
            String after = master(nine, "job" + job);
            jobs.merge(before, 1, Integer::sum);
            if (before.equals("i-03")) {
                heirs.add(after);
            } else {
                assertThat(after).isEqualTo(before);
            }
        }

        assertThat(jobs).hasSize(10).allSatisfy((id, n) -> assertThat(n).isBetween(50, 150));
        assertThat(heirs).hasSize(9).doesNotContain("i-03");
    }
}
