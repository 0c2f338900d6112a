package io.github.rollcall.lbmanager.announce;

import io.github.rollcall.aws.AwsClients;
import io.github.rollcall.lbmanager.api.DnsApi;
import io.github.rollcall.lbmanager.api.LoadBalancerApi;
import io.github.rollcall.lbmanager.api.LoadBalancerApis;
import io.github.rollcall.lbmanager.api.LoadBalancerId;
import io.github.rollcall.lbmanager.api.MemberSnapshot;
import io.github.rollcall.lbmanager.reconcile.Observation;
import io.github.rollcall.loadbalancer.LoadBalancer;
import io.github.rollcall.loadbalancer.Member;
import io.github.rollcall.loadbalancer.internal.cordon.Cordon;
import io.github.rollcall.membership.BalancerKey;
import io.github.rollcall.membership.MemberKey;
import io.github.rollcall.membership.internal.KeyCordons;
import io.github.rollcall.membership.internal.MemberSource;
import io.github.rollcall.tool.RollcallException;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.NullMarked;

/** Reads load balancers through lbmanager's own clients, so that {@code --aws-rate} applies. It is thread-safe. */
@NullMarked
public final class ApiMemberSource implements MemberSource {
    private final LoadBalancerApis apis;
    private final KeyCordons cordons;

    public ApiMemberSource(LoadBalancerApis apis, AwsClients aws) {
        this.apis = apis;
        this.cordons = new KeyCordons(aws, this::find);
    }

    @Override
    public Optional<LoadBalancer> find(BalancerKey key) {
        LoadBalancerId id = LoadBalancerId.of(key);
        LoadBalancerApi api = apis.of(id);
        MemberSnapshot snapshot = api.members(Set.of(id)).get(id);
        if (snapshot == null) {
            return Optional.empty();
        }
        // A target group is usable even if its health could not be read.
        LoadBalancer balancer = api.one(id, snapshot.members());
        if (balancer == null) {
            throw snapshot.problem();
        }
        return Optional.of(balancer);
    }

    @Override
    public Optional<Set<Member>> addresses(BalancerKey name) {
        LoadBalancerId id = LoadBalancerId.of(name);
        return switch (Observation.read(apis.of(id), id)) {
            case Observation.Members actual -> Optional.of(actual.members());
            case Observation.Missing _, Observation.Unread _ -> Optional.empty();
            case Observation.Failed(RollcallException cause) -> throw cause;
        };
    }

    @Override
    public boolean isInSync(BalancerKey name, String changeId) {
        return ((DnsApi) apis.of(LoadBalancerId.of(name))).isInSync(changeId);
    }

    @Override
    public Optional<Cordon> cordon(MemberKey key) {
        return cordons.covering(key);
    }
}
