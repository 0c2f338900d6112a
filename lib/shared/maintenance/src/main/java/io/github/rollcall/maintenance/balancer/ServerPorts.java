package io.github.rollcall.maintenance.balancer;

import io.github.rollcall.aws.AwsClients;
import io.github.rollcall.aws.AwsErrors;
import io.github.rollcall.loadbalancer.internal.cordon.Placement;
import io.github.rollcall.tool.RollcallException;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import software.amazon.awssdk.services.elasticloadbalancing.ElasticLoadBalancingClient;

/** Finds the ports to which a load balancer sends a member's traffic. Registrations of one host on the same port are one server. */
@NullMarked
public record ServerPorts(AwsClients aws) {
    /** Returns the port of a target, or the instance ports of a classic load balancer's listeners. */
    public Set<Integer> of(Placement placement) {
        Integer port = placement.member().port();
        return port != null ? Set.of(port) : ofClassic(placement.balancer());
    }

    /** Returns the instance ports of the listeners of {@code elb/NAME}. */
    public Set<Integer> ofClassic(String key) {
        String name = key.substring(BalancerName.CLASSIC.length());
        try {
            return AwsErrors.translate(() -> aws.client(ElasticLoadBalancingClient.builder())
                            .describeLoadBalancers(request -> request.loadBalancerNames(name)))
                    .loadBalancerDescriptions()
                    .stream()
                    .flatMap(description -> description.listenerDescriptions().stream())
                    .flatMap(listener -> Stream.ofNullable(listener.listener().instancePort()))
                    .collect(Collectors.toSet());
        } catch (RollcallException e) {
            if (AwsErrors.isNotFound(e)) {
                return Set.of();
            }
            throw e;
        }
    }
}
