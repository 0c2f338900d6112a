package io.github.rollcall.script.internal;

import com.google.common.collect.Sets;
import io.github.rollcall.aws.AwsClients;
import io.github.rollcall.etcd.EtcdConnection;
import io.github.rollcall.etcd.EtcdEntry;
import io.github.rollcall.etcd.PrefixWatcher;
import io.github.rollcall.lbmanager.api.LoadBalancerApis;
import io.github.rollcall.lbmanager.api.LoadBalancerId;
import io.github.rollcall.lbmanager.api.MemberSnapshot;
import io.github.rollcall.lbmanager.cordon.CordonLookup;
import io.github.rollcall.lbmanager.keys.KeyIndex;
import io.github.rollcall.lbmanager.reconcile.CordonRule;
import io.github.rollcall.lbmanager.reconcile.LoadBalancerSnapshot;
import io.github.rollcall.lbmanager.reconcile.ManagedRecord;
import io.github.rollcall.lbmanager.reconcile.Observation;
import io.github.rollcall.loadbalancer.Member;
import io.github.rollcall.membership.ConfigPath;
import io.github.rollcall.membership.MemberKey;
import io.github.rollcall.script.Difference;
import io.github.rollcall.tool.ExitCode;
import io.github.rollcall.tool.Printable;
import io.github.rollcall.tool.RollcallException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.NullMarked;

/** Reads and writes lbmanager's keys, and compares them with the load balancers. */
@NullMarked
public final class Keys {
    /** This is the default of lbmanager. */
    private static final int REQUESTS_PER_SECOND = 10;

    private final EtcdConnection etcd;
    private final ConfigPath path;

    public Keys(EtcdConnection etcd, ConfigPath path) {
        this.etcd = etcd;
        this.path = path;
    }

    /** Returns the keys without the path, including malformed keys. */
    public List<String> list() {
        return EtcdPatience.read(() -> etcd.all(path.key(""))).stream()
                .map(EtcdEntry::key)
                .map(path::relative)
                .toList();
    }

    public void put(String key) {
        try {
            MemberKey.parse(path.relative(key));
        } catch (IllegalArgumentException e) {
            throw new RollcallException(
                    ExitCode.USAGE, "the key " + Printable.quote(key) + " is malformed: " + e.getMessage());
        }
        String whole = path.key(path.relative(key));
        awaitEtcd(whole);
        EtcdPatience.writeOnce(etcd.transaction().put(whole, ""), "the key may have been written");
    }

    /** A refusal is a response too. The user may be allowed to write a key without being allowed to read it. */
    private void awaitEtcd(String key) {
        try {
            var _ = EtcdPatience.read(() -> etcd.get(key));
        } catch (RollcallException e) {
            if (e.isTransient()) {
                throw e;
            }
        }
    }

    /** Returns false if the key did not exist. A malformed key can be deleted. */
    public boolean delete(String key) {
        String whole = path.key(path.relative(key));
        boolean existed = EtcdPatience.read(() -> etcd.get(whole)).isPresent();
        EtcdPatience.writeOnce(etcd.transaction().delete(whole), "the key may have been deleted");
        return existed;
    }

    public List<Difference> differences(AwsClients aws) {
        KeyIndex desired = EtcdPatience.read(this::desiredState);
        LoadBalancerApis apis = new LoadBalancerApis(aws, REQUESTS_PER_SECOND, () -> {});
        CordonLookup cordons = CordonLookup.start(aws, desired, apis, desired.balancers());
        List<Difference> differences = new ArrayList<>();
        for (LoadBalancerId id : new TreeSet<>(desired.balancers())) {
            MemberSnapshot actual = apis.of(id).members(Set.of(id)).get(id);
            if (actual == null || actual.problem() != null) {
                String problem = actual == null
                        ? "the load balancer does not exist"
                        : String.valueOf(actual.problem().getMessage());
                differences.add(new Difference(id.toString(), List.of(), List.of(), Optional.of(problem)));
                continue;
            }
            CordonRule rule = new CordonRule(LoadBalancerSnapshot.of(
                    id,
                    new Observation.Members(actual.members(), actual.port(), Set.of()),
                    cordons.await(id),
                    ManagedRecord.EMPTY));
            Set<Member> wanted =
                    actual.complete(rule.effective(desired.members(id)).members());
            List<String> missing = without(Sets.difference(wanted, rule.covered(wanted)), actual.members());
            List<String> extra = without(actual.members(), wanted);
            if (!missing.isEmpty() || !extra.isEmpty()) {
                differences.add(new Difference(id.toString(), missing, extra, Optional.empty()));
            }
        }
        return List.copyOf(differences);
    }

    private KeyIndex desiredState() {
        KeyIndex desired = new KeyIndex(path.toString());
        new PrefixWatcher(etcd, path.key(""), Duration.ofMinutes(1), desired::apply, reset -> {}).readOnce();
        return desired;
    }

    private static List<String> without(Set<Member> members, Set<Member> others) {
        return members.stream()
                .filter(member -> !others.contains(member))
                .map(Member::toString)
                .sorted()
                .toList();
    }
}
