package io.github.rollcall.compatibility;

import static org.assertj.core.api.Assertions.assertThat;

import io.github.rollcall.etcd.EtcdConnection;
import io.github.rollcall.harness.EtcdServer;
import io.github.rollcall.harness.Moto;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import software.amazon.awssdk.services.elasticloadbalancingv2.model.TargetTypeEnum;

/** An empty etcd, and a moto with the load balancers that the releases' samples name. */
final class FleetServers implements AutoCloseable {
    final Moto moto = Moto.start();
    final EtcdServer etcd = EtcdServer.start();
    final String instance = moto.instance().instanceId();

    FleetServers() {
        createLoadBalancers();
    }

    private void createLoadBalancers() {
        moto.classic("web");
        moto.elb.registerInstancesWithLoadBalancer(
                r -> r.loadBalancerName("web").instances(i -> i.instanceId(instance)));
        moto.classic("shop");
        moto.targetGroup("api", TargetTypeEnum.IP);
    }

    private void reset() {
        try (EtcdConnection connection = etcd.connect()) {
            etcd.all("/")
                    .keySet()
                    .forEach(key -> connection.transaction().delete(key).commit());
        }
        moto.elb.deleteLoadBalancer(r -> r.loadBalancerName("web"));
        moto.elb.deleteLoadBalancer(r -> r.loadBalancerName("shop"));
        moto.elbv2.deleteTargetGroup(r -> r.targetGroupArn(moto.arn("api")));
        createLoadBalancers();
        assertThat(etcd.all("/")).as("keys that were written after the test").isEmpty();
    }

    @Override
    public void close() {
        etcd.close();
        moto.close();
    }

    /** Lends servers to one test at a time, because all samples use the same keys and names. Thread-safe. */
    static final class Pool implements AutoCloseable {
        private final Queue<FleetServers> all = new ConcurrentLinkedQueue<>();
        private final Queue<FleetServers> idle = new ConcurrentLinkedQueue<>();

        FleetServers take() {
            FleetServers servers = idle.poll();
            if (servers == null) {
                servers = new FleetServers();
                all.add(servers);
            }
            return servers;
        }

        void giveBack(FleetServers servers) {
            servers.reset();
            idle.add(servers);
        }

        @Override
        public void close() {
            all.forEach(FleetServers::close);
        }
    }
}
