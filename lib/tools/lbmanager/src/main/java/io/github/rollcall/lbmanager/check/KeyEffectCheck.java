package io.github.rollcall.lbmanager.check;

import com.google.common.collect.Sets;
import io.github.rollcall.check.internal.Finding;
import io.github.rollcall.etcd.EtcdConnection;
import io.github.rollcall.lbmanager.ChangePlan;
import io.github.rollcall.lbmanager.ChangeRules;
import io.github.rollcall.lbmanager.api.LoadBalancerApi;
import io.github.rollcall.lbmanager.api.LoadBalancerId;
import io.github.rollcall.lbmanager.keys.DesiredMembers;
import io.github.rollcall.lbmanager.keys.KeyIndex;
import io.github.rollcall.lbmanager.keys.ManagerRemedies;
import io.github.rollcall.lbmanager.reconcile.MemberNames;
import io.github.rollcall.lbmanager.reconcile.Observation;
import io.github.rollcall.loadbalancer.Member;
import io.github.rollcall.tool.RollcallException;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.NullMarked;

/** Reports which members lbmanager will deregister because of a new key. It compares lbmanager's plans with and without the key. */
@NullMarked
final class KeyEffectCheck {
    /** The options of lbmanager are unknown on this host, so the plan has no guards. */
    private static final ChangeRules DEFAULTS = new ChangeRules(ChangeRules.Policy.SYNC, 0, "100%", null, false);

    private KeyEffectCheck() {}

    /**
     * Reads the keys and the members of the load balancer.
     *
     * @param key the whole key, without the path
     */
    static Finding of(EtcdConnection etcd, String path, String key, LoadBalancerApi api, LoadBalancerId id) {
        Map<String, Long> revisions = new HashMap<>();
        try {
            // Keys can spell the region, the zone and the domain name in several ways.
            String prefix = id.kind() == LoadBalancerId.Kind.ROUTE53 ? "route53" : id.toString();
            etcd.all(path + "/" + prefix + "/").forEach(entry -> revisions.put(entry.key(), entry.modRevision()));
        } catch (RollcallException e) {
            return unknown("cannot read the other keys: " + e.problem());
        }
        Observation.Members actual = BalancerChecks.read(api, id).known().orElse(null);
        if (actual == null) {
            return Finding.notChecked(id + " does not exist in AWS");
        }
        KeyIndex keys = new KeyIndex(path);
        keys.apply(revisions);
        DesiredMembers before = keys.members(id);
        Set<Member> anyway = keys.hasKeys(id) ? removed(before, actual) : Set.of();
        keys.apply(Map.of(path + "/" + key, Long.MAX_VALUE));
        DesiredMembers after = keys.members(id);
        // A key of class multiple does not affect the members without a key.
        Set<Member> caused = after.isExclusive()
                ? Sets.difference(removed(after, actual), before.isExclusive() ? anyway : Set.of())
                : Sets.intersection(removed(after, actual), actual.complete(before.members()));

        if (caused.isEmpty()) {
            return Finding.ok("this key causes no deregistration"
                    + (anyway.isEmpty() ? "" : "; members without a key: " + MemberNames.of(anyway)));
        }
        String detail = "lbmanager will deregister " + FirstRunCheck.withHealth(caused, api, id, actual);
        if (before.members().isEmpty()) {
            return Finding.warning(
                    detail + ", because a key of class single replaces all members",
                    "if they must stay, use the class multiple");
        }
        String reason = before.memberClass() == after.memberClass()
                ? "the class single keeps only the newest member"
                : "their keys have the class " + before.memberClass().word();
        // Beside a key of the class single, a new key of either class replaces that member.
        return Finding.warning(
                detail + ", because " + reason,
                before.isExclusive() ? ManagerRemedies.KEEP_MEMBERS : "if they must stay, use the class multiple");
    }

    /** Reports that the effect of the key could not be determined. */
    static Finding unknown(String reason) {
        return Finding.notChecked(
                reason + "; a key of class single replaces all other members", ManagerRemedies.KEEP_MEMBERS);
    }

    private static Set<Member> removed(DesiredMembers desired, Observation.Members actual) {
        return ChangePlan.of(actual.complete(desired.members()), actual.members(), Set.of(), DEFAULTS, null)
                .deregister();
    }
}
