package io.github.rollcall.lbmanager.status;

import static org.assertj.core.api.Assertions.assertThat;

import io.github.rollcall.lbmanager.api.LoadBalancerId;
import io.github.rollcall.lbmanager.keys.KeyIndex;
import io.github.rollcall.lbmanager.reconcile.LoadBalancerSnapshot;
import io.github.rollcall.lbmanager.reconcile.Observation;
import io.github.rollcall.membership.BalancerKey;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** Tests the row of a load balancer without keys. */
class StatusTableTest {
    private static final LoadBalancerId WEB = LoadBalancerId.of(BalancerKey.parse("elb/us-east-1/web/multiple"));

    @Test
    void aLoadBalancerThatWasNotReadIsNotCalledEmpty() {
        StatusTable table = table(new Observation.Unread());

        String note = "no keys; its members are not managed";
        assertThat(table.text()).contains(note).doesNotContain("empty");
        assertThat(table.json()).contains("\"problem\": \"" + note + "\"");
    }

    @Test
    void aLoadBalancerWithoutMembersIsEmpty() {
        StatusTable table = table(new Observation.Members(Set.of(), null, Set.of()));

        assertThat(table.text()).contains("empty");
        assertThat(table.json()).doesNotContain("problem");
    }

    private static StatusTable table(Observation observation) {
        return new StatusTable(List.of(LoadBalancerView.of(
                LoadBalancerSnapshot.of(WEB, observation), new KeyIndex("/lbManager").members(WEB), Map.of())));
    }
}
