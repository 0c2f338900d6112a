package io.github.rollcall.lbmanager.reconcile;

import static org.assertj.core.api.Assertions.assertThat;

import io.github.rollcall.lbmanager.ChangeRules;
import io.github.rollcall.lbmanager.ChangeRules.Policy;
import io.github.rollcall.lbmanager.api.LoadBalancerId;
import io.github.rollcall.lbmanager.api.LoadBalancerId.Kind;
import io.github.rollcall.lbmanager.keys.DesiredMembers;
import io.github.rollcall.loadbalancer.Member;
import io.github.rollcall.membership.MemberClass;
import io.github.rollcall.tool.RollcallException;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests which members stay without a key: those from before the first key, and those that wait for a successor. */
class PlannerTest {
    private Kind kind = Kind.ELB;
    private Policy policy = Policy.KEEP_EXISTING;
    private Duration switchTimeout;
    private boolean acceptsReset;
    private String hold;
    private Health health = new Health.Unread();

    @ParameterizedTest
    @CsvSource(textBlock = """
            # policy,      after a reset, --accept-reset, existing members
            KEEP_EXISTING, false,         false,          i-2
            KEEP_EXISTING, true,          false,          ''
            KEEP_EXISTING, false,         true,           ''
            SYNC,          false,         false,          ''
            """)
    void theFirstRecordNamesTheMembersWithoutAKey(Policy chosen, boolean isReset, boolean accepts, String existing) {
        policy = chosen;
        hold = isReset ? "etcd was restored" : null;
        acceptsReset = accepts;

        assertThat(next(Optional.empty(), "i-1 i-2", keys(MemberClass.MULTIPLE, "i-1")))
                .isEqualTo(new Step.Save(record(existing, ""), new Step.Replan()));
    }

    @ParameterizedTest
    @CsvSource(textBlock = """
            # policy,      class,    deregistered
            KEEP_EXISTING, MULTIPLE, i-3
            KEEP_EXISTING, SINGLE,   i-2 i-3
            SYNC,          MULTIPLE, i-2 i-3
            """)
    void anExistingMemberStaysOnlyInClassMultiple(Policy chosen, MemberClass memberClass, String deregistered) {
        policy = chosen;

        assertThat(next(Optional.of(record("i-2", "")), "i-1 i-2 i-3", keys(memberClass, "i-1")))
                .isInstanceOfSatisfying(
                        Step.Deregister.class,
                        step -> assertThat(step.members()).isEqualTo(members(deregistered)));
    }

    @ParameterizedTest
    @CsvSource({"i-1 i-2, '', i-2, ''", "'', i-1 i-2, '', i-2"})
    void aMemberThatGetsAKeyIsNoLongerExistingOrRetiring(
            String existing, String retiring, String stillExisting, String stillRetiring) {
        assertThat(next(Optional.of(record(existing, retiring)), "i-1 i-2", keys(MemberClass.MULTIPLE, "i-1")))
                .isEqualTo(new Step.Save(record(stillExisting, stillRetiring), new Step.Replan()));
    }

    @Test
    void aSupersededKeyAlsoCountsAsAKey() {
        DesiredMembers keys = DesiredMembers.of(List.of(
                key(MemberClass.SINGLE, new Member("i-1", null), 1),
                key(MemberClass.MULTIPLE, new Member("i-2", null), 2)));

        assertThat(next(Optional.empty(), "i-1 i-2 i-3", keys))
                .isEqualTo(new Step.Save(record("i-3", ""), new Step.Replan()));
    }

    @ParameterizedTest
    @CsvSource(textBlock = """
            # type,  --switch-timeout, keys, step
            ELB,     PT10M,            i-1,  ReadHealth
            ELB,     ,                 i-1,  Deregister
            ELB,     PT10M,            '',   Deregister
            ROUTE53, PT10M,            i-1,  Deregister
            """)
    void aRemovalMayWaitOnlyForASuccessorWithHealthChecks(Kind type, Duration timeout, String keyed, String step) {
        kind = type;
        switchTimeout = timeout;

        Step next = next(Optional.of(ManagedRecord.EMPTY), "i-1 i-2", keys(MemberClass.MULTIPLE, keyed));

        assertThat(next.getClass().getSimpleName()).isEqualTo(step);
    }

    @ParameterizedTest
    @CsvSource({"77, Deregister", "69, Fail"})
    void onlyADeniedReadOfTheHealthRemovesAMemberWithoutWaiting(int exit, String step) {
        switchTimeout = Duration.ofMinutes(10);
        health = new Health.Failed(new RollcallException(exit, "cannot read the health"));

        Step next = next(Optional.of(ManagedRecord.EMPTY), "i-1 i-2", keys(MemberClass.MULTIPLE, "i-1"));

        assertThat(next.getClass().getSimpleName()).isEqualTo(step);
    }

    @ParameterizedTest
    @CsvSource({"77, ''", "69, i-1"})
    void onlyADeniedReadOfTheHealthForgetsTheNewMembers(int exit, String stillNew) {
        Health failed = new Health.Failed(new RollcallException(exit, "cannot read the health"));

        NewMembers after =
                NewMembers.NONE.with(members("i-1"), Instant.EPOCH).after(failed, members("i-1"), Instant.EPOCH);

        assertThat(after.members()).isEqualTo(members(stillNew));
    }

    private Step next(Optional<ManagedRecord> record, String registered, DesiredMembers keys) {
        LoadBalancerState state =
                new LoadBalancerState(new LoadBalancerId(kind, "us-east-1", "web"), InstantSource.system());
        state.takenOver(record);
        Observation.Members actual = new Observation.Members(members(registered), null, Set.of());
        state.readFinished(state.readStarted(), actual);
        return new Planner(new ChangeRules(policy, 0, "100%", switchTimeout, acceptsReset), Optional.empty())
                .next(new Situation(
                        state.snapshot(), keys, Set.of(), Set.of(), hold, health, Optional.empty(), 0, state.now()));
    }

    private static ManagedRecord record(String existing, String retiring) {
        return new ManagedRecord(Set.of(), members(existing), members(retiring), NewMembers.NONE, Set.of());
    }

    private static DesiredMembers keys(MemberClass memberClass, String ids) {
        return DesiredMembers.of(
                members(ids).stream().map(member -> key(memberClass, member, 1)).toList());
    }

    private static DesiredMembers.Key key(MemberClass memberClass, Member member, long revision) {
        return new DesiredMembers.Key(member.id(), memberClass, member, revision);
    }

    private static Set<Member> members(String ids) {
        return Stream.of(ids.split(" "))
                .filter(id -> !id.isEmpty())
                .map(id -> new Member(id, null))
                .collect(Collectors.toSet());
    }
}
