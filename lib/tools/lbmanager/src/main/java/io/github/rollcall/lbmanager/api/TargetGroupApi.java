package io.github.rollcall.lbmanager.api;

import com.google.common.collect.Sets;
import io.github.rollcall.aws.internal.RequestBudget;
import io.github.rollcall.aws.internal.SingleAttempt;
import io.github.rollcall.loadbalancer.LoadBalancer;
import io.github.rollcall.loadbalancer.Member;
import io.github.rollcall.loadbalancer.MemberHealth;
import io.github.rollcall.loadbalancer.TargetGroupClient;
import io.github.rollcall.tool.RollcallException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentMap;
import java.util.concurrent.Executor;
import java.util.concurrent.ForkJoinPool;
import java.util.function.BiConsumer;
import java.util.stream.Collectors;
import software.amazon.awssdk.services.elasticloadbalancingv2.ElasticLoadBalancingV2Client;
import software.amazon.awssdk.services.elasticloadbalancingv2.model.TargetGroup;

/**
 * The target groups of a region. What a name stands for is found at each reading, for a group may be deleted and made again, and
 * remembered for changes until the next. Thread-safe.
 */
final class TargetGroupApi implements LoadBalancerApi {
    private final ElasticLoadBalancingV2Client client;
    /** For the calls that a reading takes, one a group. */
    private final Executor threads = new ForkJoinPool(16);

    private final BulkDescribe<TargetGroup> lookup;
    private final ConcurrentMap<LoadBalancerId, TargetGroupClient> groups = new ConcurrentHashMap<>();

    /** Holds the addresses that were not registered because they are outside the VPC, by the ARN of the target group. */
    private final ConcurrentMap<String, Set<String>> unlistedOutside = new ConcurrentHashMap<>();

    TargetGroupApi(ElasticLoadBalancingV2Client client) {
        this.client = client;
        lookup = new BulkDescribe<>(
                names -> client.describeTargetGroupsPaginator(r -> SingleAttempt.ifRequested(r)
                                .names(names)
                                .pageSize(names == null ? BulkDescribe.PAGE : null))
                        .targetGroups(),
                TargetGroup::targetGroupName);
    }

    @Override
    public void members(Set<LoadBalancerId> ids, BiConsumer<LoadBalancerId, MemberSnapshot> each) {
        // One alone is not to wait until a large reading leaves it a thread.
        Executor readers =
                ids.size() == 1 ? Runnable::run : task -> threads.execute(() -> RequestBudget.inBackground(task));
        List<CompletableFuture<Void>> asked = new ArrayList<>();
        lookup.find(
                ids,
                (id, found) -> asked.add(CompletableFuture.runAsync(() -> each.accept(id, read(id, found)), readers)));
        asked.forEach(CompletableFuture::join);
    }

    private MemberSnapshot read(LoadBalancerId id, TargetGroup found) {
        try {
            TargetGroupClient group = TargetGroupClient.of(client, found, null);
            groups.put(id, group);
            Set<Member> members = group.health().stream()
                    .filter(MemberHealth::mayBeRegistered)
                    .map(MemberHealth::member)
                    .collect(Collectors.toSet());
            return MemberSnapshot.of(members, found.port());
        } catch (RollcallException f) {
            return MemberSnapshot.failed(f);
        }
    }

    @Override
    public LoadBalancer one(LoadBalancerId id, Set<Member> members) {
        return groups.get(id);
    }

    @Override
    public Optional<String> vpc(LoadBalancerId id) {
        return Optional.ofNullable(groups.get(id)).flatMap(TargetGroupClient::vpc);
    }

    @Override
    public Set<String> addressesOutsideVpc(LoadBalancerId id) {
        TargetGroupClient group = groups.get(id);
        return group == null
                ? Set.of()
                : Set.copyOf(
                        Sets.union(group.addressesOutsideVpc(), unlistedOutside.getOrDefault(group.arn(), Set.of())));
    }

    @Override
    public boolean registerUnlessOutsideVpc(LoadBalancerId id, Member member) {
        TargetGroupClient group = groups.get(id);
        boolean isRegistered = group.registerUnlessOutsideVpc(List.of(member));
        if (!isRegistered) {
            unlistedOutside
                    .computeIfAbsent(group.arn(), _ -> ConcurrentHashMap.newKeySet())
                    .add(member.id());
        }
        return isRegistered;
    }
}
