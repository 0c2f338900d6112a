package io.github.rollcall.lbmanager.api;

import io.github.rollcall.aws.AwsClients;
import io.github.rollcall.ec2.InstanceMetadataClient;
import io.github.rollcall.harness.AwsProxy;
import io.github.rollcall.harness.Moto;
import io.github.rollcall.lbmanager.api.LoadBalancerId.Kind;
import io.github.rollcall.loadbalancer.LoadBalancer;
import io.github.rollcall.loadbalancer.Member;
import io.github.rollcall.tool.RollcallException;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;

/** Load balancers as lbmanager sees them, with AWS behind a proxy that breaks nothing unless it is told to. */
abstract class LoadBalancerApiScene {
    static final int AT_ONCE = 10_000;

    final Moto moto;
    final AwsProxy aws;

    LoadBalancerApiScene() {
        this(Moto.shared());
    }

    LoadBalancerApiScene(Moto moto) {
        this.moto = moto;
        aws = AwsProxy.before(moto);
    }

    @AfterEach
    void close() {
        aws.close();
    }

    /** Those of one kind in the region of {@link Moto}, called as fast as it goes. */
    LoadBalancerApi balancers(Kind kind) {
        return all(AT_ONCE, 0).of(name(kind, "any"));
    }

    LoadBalancerApis all(double rate) {
        return all(rate, 2);
    }

    LoadBalancerApis all(double rate, int retries) {
        return all(rate, retries, () -> {});
    }

    LoadBalancerApis all(double rate, int retries, Runnable requireLeader) {
        Map<String, String> keys = Map.of("AWS_ACCESS_KEY_ID", "AKIAROLLCALLTEST", "AWS_SECRET_ACCESS_KEY", "test");
        AwsClients.Settings settings = new AwsClients.Settings(null, aws.url(), Duration.ofSeconds(30), retries);
        InstanceMetadataClient nowhere = new InstanceMetadataClient(Map.of("AWS_EC2_METADATA_DISABLED", "true"));
        return new LoadBalancerApis(new AwsClients(settings, nowhere, keys), rate, requireLeader);
    }

    static LoadBalancerId name(Kind kind, String name) {
        return new LoadBalancerId(kind, Moto.REGION, name);
    }

    /** {@code i-1}, or {@code i-1:80}. */
    static Set<Member> members(String... texts) {
        return Stream.of(texts)
                .map(text -> {
                    int colon = text.matches("[^:]+:\\d+") ? text.indexOf(':') : text.length();
                    String port = text.substring(Math.min(text.length(), colon + 1));
                    return new Member(text.substring(0, colon), port.isEmpty() ? null : Integer.valueOf(port));
                })
                .collect(Collectors.toSet());
    }

    static Set<Member> none() {
        return Set.of();
    }

    /** Registers, then deregisters. @return the members that AWS refused */
    static Map<Member, RollcallException> change(
            LoadBalancerApi balancers, LoadBalancerId name, Set<Member> register, Set<Member> deregister) {
        if (balancers.one(name, none()) == null) {
            balancers.members(Set.of(name));
        }
        LoadBalancer one = balancers.one(name, none());
        Map<Member, RollcallException> refused = new HashMap<>(BatchSplitter.send(register, one::register));
        refused.putAll(BatchSplitter.send(deregister, one::deregister));
        return refused;
    }
}
