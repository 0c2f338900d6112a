package io.github.rollcall.maintenance.balancer;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

/** Tests how the optional region is separated from the name of a load balancer. */
class BalancerNameTest {
    @Test
    void aRegionWithSeveralWordsIsRemoved() {
        assertThat(BalancerName.normalize("alb/us-gov-west-1/my-api-2", () -> "us-gov-west-1"))
                .isEqualTo("tg/my-api-2");
    }

    @Test
    void aLongNameThatStartsLikeARegionIsKept() {
        String name = "tg/us" + "-a".repeat(20_000);

        assertThat(BalancerName.normalize(name, () -> "us-east-1")).isEqualTo(name);
    }
}
