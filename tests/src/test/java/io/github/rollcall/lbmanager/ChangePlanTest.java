package io.github.rollcall.lbmanager;

import static io.github.rollcall.lbmanager.ChangeRules.Policy.SYNC;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.github.rollcall.lbmanager.reconcile.Refusals;
import io.github.rollcall.loadbalancer.Member;
import io.github.rollcall.tool.Durations;
import io.github.rollcall.tool.ExitCode;
import io.github.rollcall.tool.RollcallException;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** Sets are written as words: "a b". */
class ChangePlanTest {
    private static ChangeRules rules(ChangeRules.Policy policy, int minMembers, String maxRemovals) {
        return new ChangeRules(policy, minMembers, maxRemovals, null, false);
    }

    @ParameterizedTest(name = "{1}: {0}")
    @CsvSource({
        "first round,                 SYNC,        a b, '',    '',  a b, ''",
        "second round: one more,      SYNC,        a b c, a b, '',  c,   ''",
        "second round: one less,      SYNC,        a,   a b,   '',  '',  b",
        "idempotent,                  SYNC,        a b, a b,   '',  '',  ''",
        "replaced,                    SYNC,        b,   a,     '',  b,   a",
        "last key gone,               SYNC,        '',  a b,   '',  '',  a b",
        "nothing,                     SYNC,        '',  '',    '',  '',  ''",
        "ours goes,                   OWNED,       a,   a b,   b,   '',  b",
        "not the owner,               OWNED,       a,   a x,   '',  '',  ''",
        "ours goes and theirs stays,  OWNED,       '',  a x,   a,   '',  a",
        "ours is put back,            OWNED,       a b, a x,   a b, b,   ''",
        "never removes,               UPSERT_ONLY, a,   b c,   b,   a,   ''",
    })
    void aPolicySaysWhoIsRemoved(
            String name,
            ChangeRules.Policy policy,
            String desired,
            String actual,
            String owned,
            String register,
            String deregister) {
        ChangeRules rules = rules(policy, 0, "100%");

        ChangePlan plan = ChangePlan.of(set(desired), set(actual), set(owned), rules, null);

        assertThat(plan).isEqualTo(new ChangePlan(set(register), set(deregister), Set.of(), null));
        Set<Member> after = new HashSet<>(set(actual));
        after.addAll(plan.register());
        after.removeAll(plan.deregister());
        assertThat(ChangePlan.of(set(desired), after, set(owned), rules, null).isEmpty())
                .as("second round")
                .isTrue();
    }

    /** They are registered first: the plan is to say what will be done. */
    @Test
    void maxRemovalsCountsTheNewOnesToo() {
        ChangePlan plan = ChangePlan.of(set("e f g h"), set("a b c d"), Set.of(), rules(SYNC, 0, "50%"), null);

        assertThat(plan.deregister()).isEqualTo(set("a b c d"));
    }

    @ParameterizedTest(name = "{0}")
    @CsvSource({
        "as many are left,            a b,   a b c, '',  c,  ''",
        "too few would be left,       a,     a b,   '',  '', b",
        "none would be left,          '',    a b,   '',  '', a b",
        "the new ones count,          c d,   a b,   c d, a b, ''",
        "too few before and after,    a b,   a,     b,   '', ''",
        "what is added is added,      c,     a b,   c,   '', a b",
    })
    void minMembersHoldsBackAChangeThatLeavesFewer(
            String name, String desired, String actual, String register, String deregister, String heldBack) {
        ChangePlan plan = ChangePlan.of(set(desired), set(actual), Set.of(), rules(SYNC, 2, "100%"), null);

        assertThat(plan.register()).isEqualTo(set(register));
        assertThat(plan.deregister()).isEqualTo(set(deregister));
        assertThat(plan.heldBack()).isEqualTo(set(heldBack));
        assertThat(plan.isEmpty()).isEqualTo(register.isEmpty() && deregister.isEmpty());
        assertThat(plan.holdReason() == null).isEqualTo(heldBack.isEmpty());
    }

    @ParameterizedTest
    @CsvSource({
        "1,1,10,false",
        "1,2,10,true",
        "0,1,10,true",
        "20%,2,10,false",
        "20%,3,10,true",
        "20%,1,4,false",
        "20%,2,4,true",
        "1%,1,2,false",
        "100%,4,4,false",
        "0%,1,9,true"
    })
    void maxRemovalsHoldsBackAChangeThatRemovesMore(String limit, int removals, int members, boolean held) {
        Set<Member> actual = numbered(members);
        Set<Member> desired = new HashSet<>(actual);
        desired.removeAll(numbered(removals));

        ChangePlan plan = ChangePlan.of(desired, actual, Set.of(), rules(SYNC, 0, limit), null);

        assertThat(plan.deregister().isEmpty()).isEqualTo(held);
        assertThat(plan.heldBack().size()).isEqualTo(held ? removals : 0);
        if (held) {
            assertThat(plan.holdReason())
                    .isEqualTo(
                            "would remove " + removals + " of " + members + " at once (--max-removals " + limit + ")");
        }
    }

    @ParameterizedTest(name = "{0}")
    @CsvSource({
        "the only new one,            1, 1, 180, true",
        "one of the new ones,         2, 1, 180, false",
        "nothing is to be there,      0, 0, 180, false",
        "one host leaves,             3, 1, 179, false",
        "half would be left,          2, 1, 179, false",
        "less than half,              3, 2, 179, true",
        "less than half and for long, 3, 2, 180, false",
    })
    void oldOnesStayWhereAwsRefusesTooManyNewOnes(String name, int wanted, int refused, int seconds, boolean stay) {
        Map<Member, RollcallException> reasons = new HashMap<>();
        numbered(refused).forEach(m -> reasons.put(m, new RollcallException(ExitCode.TEMPORARY, "not taken")));

        Refusals refusals = Refusals.NONE.after(reasons, 1, 0);

        assertThat(refusals.leaveTooFew(wanted, Duration.ofSeconds(seconds).toNanos()))
                .isEqualTo(stay);
    }

    @Test
    void aResetHoldsBackEveryRemovalAndNoAddition() {
        ChangePlan plan =
                ChangePlan.of(set("a c"), set("a b"), Set.of(), rules(SYNC, 0, "100%"), "etcd is another one");

        assertThat(plan).isEqualTo(new ChangePlan(set("c"), Set.of(), set("b"), "etcd is another one"));
    }

    @Command
    private static final class Options {
        @Mixin
        private ManagerOptions.Changes changes;
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "%", "101%", "-1", "1.5", "ten", "1%%"})
    void aLimitIsANumberOrAPercentage(String text) {
        Options options = new Options();
        new CommandLine(options)
                .registerConverter(Duration.class, Durations::parse)
                .parseArgs("--max-removals=" + text);

        assertThatThrownBy(options.changes::rules).hasMessageContaining("expected N or P%");
    }

    private static Set<Member> numbered(int n) {
        return Stream.iterate(1, i -> i + 1)
                .limit(n)
                .map(i -> new Member("i-" + i, null))
                .collect(Collectors.toSet());
    }

    private static Set<Member> set(String words) {
        return Stream.of(words.split(" "))
                .filter(word -> !word.isEmpty())
                .map(word -> new Member(word, null))
                .collect(Collectors.toSet());
    }
}
