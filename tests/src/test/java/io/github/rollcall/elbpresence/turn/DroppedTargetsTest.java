package io.github.rollcall.elbpresence.turn;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class DroppedTargetsTest {
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            # ELB_NAME and TARGET_GROUP before the edit, both after it, and the result
            blue | ''       | green | ''         | elb/blue
            web  | ''       | ''    | web        | elb/web
            ''   | web, api | ''    | api        | tg/web
            ''   | web:80   | ''    | web:8080   | tg/web:80
            ''   | arn:aws:elasticloadbalancing:eu-west-1:1:targetgroup/web/2 | '' | api | tg/web@eu-west-1
            a    | web      | a,b   | api , web  | ''
            ''   | ''       | ''    | web        | ''
            ''   | web      | ''    | ''         | ''
            ''   | web      | ''    | api:port   | ''
            """)
    void aTargetIsDroppedIfItsVariableNoLongerNamesIt(
            String elb, String group, String nextElb, String nextGroup, String dropped) {
        Map<String, String> variables = Map.of("ELB_NAME", elb, "TARGET_GROUP", group);

        assertThat(String.join(" ", new DroppedTargets(variables, List.of(nextElb, nextGroup)).labels()))
                .isEqualTo(dropped);
    }

    @Test
    void aUnitThatReportsNoSettingsDropsNothing() {
        assertThat(new DroppedTargets(Map.of("ELB_NAME", "web"), List.of()).labels())
                .isEmpty();
    }
}
