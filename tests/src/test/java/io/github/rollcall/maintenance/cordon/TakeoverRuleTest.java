package io.github.rollcall.maintenance.cordon;

import static org.assertj.core.api.Assertions.assertThat;

import io.github.rollcall.loadbalancer.internal.cordon.Cordon;
import io.github.rollcall.loadbalancer.internal.cordon.Cordon.Kind;
import io.github.rollcall.loadbalancer.internal.cordon.Cordon.Run;
import io.github.rollcall.loadbalancer.internal.cordon.Cordon.Scope;
import io.github.rollcall.loadbalancer.internal.cordon.Cordon.State;
import io.github.rollcall.loadbalancer.internal.cordon.Placement;
import java.time.Instant;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class TakeoverRuleTest {
    /** The description has the kind, the state, the owner, and then the word instance or the ports of the members. */
    private static Cordon cordon(String id, long since, String description) {
        String[] words = description.split(" ", -1);
        return new Cordon(
                id,
                Kind.valueOf(words[0]),
                State.valueOf(words[1]),
                description.endsWith("instance") ? new Scope.Instance() : new Scope.Members(),
                new Cordon.Origin(words[2], Instant.ofEpochSecond(since), "", new Cordon.Task.Other()),
                Optional.empty(),
                Stream.of(words)
                        .filter(word -> word.matches("\\d+"))
                        .map(port -> new Cordon.Removed(Placement.inGroup("web", "i-1", Integer.parseInt(port)), true))
                        .toList());
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            TEMPORARY IN_FORCE a 80       | TEMPORARY FAILED b 80         | ABANDONED | false | true
            TEMPORARY IN_FORCE a 80       | TEMPORARY FAILED b 81         | ABANDONED | false | false
            TEMPORARY IN_FORCE a 80       | TEMPORARY IN_FORCE b 80       | RUNNING   | true  | false
            TEMPORARY IN_FORCE a 80       | TEMPORARY IN_FORCE b 81       | RUNNING   | false | false
            TEMPORARY IN_FORCE a 80       | TEMPORARY IN_FORCE b instance | RUNNING   | true  | false
            TEMPORARY IN_FORCE a instance | TEMPORARY IN_FORCE b          | RUNNING   | true  | false
            TEMPORARY IN_FORCE a 80       | TEMPORARY FAILED b instance   | ABANDONED | false | false
            TEMPORARY IN_FORCE a instance | LASTING FAILED a instance     | ABANDONED | false | false
            TEMPORARY IN_FORCE a 80       | LASTING RETURNING b 80        | ABANDONED | false | true
            TEMPORARY IN_FORCE a 80       | LASTING RETURNING b 81        | ABANDONED | false | false
            TEMPORARY IN_FORCE a 80       | TEMPORARY RETURNING b         | ABANDONED | false | true
            LASTING IN_FORCE a instance   | TEMPORARY IN_FORCE a instance | RUNNING   | false | false
            LASTING IN_FORCE a instance   | TEMPORARY RETURNING b 80      | RUNNING   | true  | false
            LASTING IN_FORCE a instance   | LASTING IN_FORCE a instance   | RUNNING   | true  | false
            LASTING IN_FORCE a instance   | LASTING IN_FORCE b instance   | RUNNING   | false | false
            LASTING IN_FORCE a instance   | LASTING IN_FORCE a instance   | FINISHED  | false | true
            LASTING IN_FORCE a instance   | LASTING IN_FORCE b instance   | FINISHED  | false | false
            LASTING IN_FORCE a instance   | LASTING IN_FORCE a 80         | FINISHED  | false | false
            LASTING IN_FORCE a 80         | LASTING IN_FORCE b 80 81      | FINISHED  | false | true
            """)
    void aCordonWaitsForOrReplacesAnother(String own, String other, Run run, boolean waits, boolean replaces) {
        assertThat(TakeoverRule.isRival(cordon("own", 0, own), cordon("other", 0, other), run))
                .isEqualTo(waits);
        assertThat(TakeoverRule.takesOver(cordon("own", 0, own), cordon("other", 0, other), run))
                .isEqualTo(replaces);
    }

    @Test
    void theTimeAndThenTheIdDecideWhichRivalIsOlder() {
        String block = "TEMPORARY IN_FORCE a instance";

        assertThat(TakeoverRule.isOlder(cordon("b", 1, block), cordon("a", 2, block)))
                .isTrue();
        assertThat(TakeoverRule.isOlder(cordon("a", 1, block), cordon("b", 1, block)))
                .isTrue();
        assertThat(TakeoverRule.isOlder(cordon("a", 1, block), cordon("a", 1, block)))
                .isFalse();
    }
}
