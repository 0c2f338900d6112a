package io.github.rollcall.lbmanager.api;

import io.github.rollcall.aws.AwsErrors;
import io.github.rollcall.ec2.InstanceIdentity;
import io.github.rollcall.loadbalancer.ClassicLoadBalancer;
import io.github.rollcall.loadbalancer.LoadBalancer;
import io.github.rollcall.loadbalancer.Member;
import io.github.rollcall.loadbalancer.MemberHealth;
import io.github.rollcall.tool.ExitCode;
import io.github.rollcall.tool.RollcallException;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiConsumer;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.services.elasticloadbalancing.ElasticLoadBalancingClient;
import software.amazon.awssdk.services.elasticloadbalancing.model.Instance;
import software.amazon.awssdk.services.elasticloadbalancing.model.LoadBalancerDescription;

/** The classic load balancers of a region. It is thread-safe. */
@NullMarked
final class ClassicLoadBalancerApi implements LoadBalancerApi {
    private final ElasticLoadBalancingClient client;

    ClassicLoadBalancerApi(ElasticLoadBalancingClient client) {
        this.client = client;
    }

    @Override
    public void members(Set<LoadBalancerId> ids, BiConsumer<LoadBalancerId, MemberSnapshot> each) {
        new BulkDescribe<>(this::describe, LoadBalancerDescription::loadBalancerName)
                .find(ids, (id, found) -> each.accept(id, MemberSnapshot.of(members(found), null)));
    }

    private Iterable<LoadBalancerDescription> describe(@Nullable List<String> names) {
        return client.describeLoadBalancersPaginator(r -> r.loadBalancerNames(names)
                        .pageSize(names == null ? BulkDescribe.PAGE : null)
                        .overrideConfiguration(o -> o.putExecutionAttribute(InstanceListFolder.ENABLED, true)))
                .loadBalancerDescriptions();
    }

    private static Set<Member> members(LoadBalancerDescription description) {
        Set<Member> members = new HashSet<>();
        for (Instance instance : description.instances()) {
            if (instance.instanceId() == null) {
                throw AwsErrors.foreign("an instance without its ID");
            }
            InstanceListFolder.ids(instance.instanceId()).forEach(id -> members.add(new Member(id, null)));
        }
        return members;
    }

    @Override
    public LoadBalancer one(LoadBalancerId id, Set<Member> members) {
        return new QuotaAware(new ClassicLoadBalancer(client, id.name()), members.size());
    }

    /**
     * Recognizes a full load balancer, for which the API has no error code. A registration is always attempted, because the
     * account's quota may be higher than the default.
     */
    private static final class QuotaAware implements LoadBalancer {
        private final LoadBalancer balancer;
        private int size;

        QuotaAware(LoadBalancer balancer, int size) {
            this.balancer = balancer;
            this.size = size;
        }

        @Override
        public void register(List<Member> members) {
            try {
                balancer.register(members);
                size += members.size();
            } catch (RollcallException e) {
                boolean isRejected = e.exit() == ExitCode.CONFIG && !AwsErrors.isNotFound(e);
                if (isRejected && size + members.size() > Capacity.CLASSIC) {
                    throw Capacity.noRoom("the load balancer is probably full: " + e.getMessage());
                }
                throw e;
            }
        }

        @Override
        public void deregister(List<Member> members) {
            balancer.deregister(members);
            size -= members.size();
        }

        @Override
        public Member member(InstanceIdentity instance) {
            return balancer.member(instance);
        }

        @Override
        public MemberHealth health(Member member) {
            return balancer.health(member);
        }

        @Override
        public Optional<Duration> drainTime() {
            return balancer.drainTime();
        }

        @Override
        public List<MemberHealth> health() {
            return balancer.health();
        }
    }
}
