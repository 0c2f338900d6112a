package io.github.rollcall.lbmanager.check;

import io.github.rollcall.aws.AwsClients;
import io.github.rollcall.aws.internal.AwsChecks;
import io.github.rollcall.aws.internal.MetadataChecks;
import io.github.rollcall.check.internal.Checklist;
import io.github.rollcall.check.internal.Fact;
import io.github.rollcall.check.internal.Finding;
import io.github.rollcall.ec2.IdentityOptions;
import io.github.rollcall.ec2.InstanceIdentity;
import io.github.rollcall.etcd.EtcdConnection;
import io.github.rollcall.etcd.EtcdOptions;
import io.github.rollcall.etcd.internal.EtcdChecks;
import io.github.rollcall.lbmanager.announce.AnnounceWaits;
import io.github.rollcall.lbmanager.api.LoadBalancerApi;
import io.github.rollcall.lbmanager.api.LoadBalancerApis;
import io.github.rollcall.lbmanager.api.LoadBalancerId;
import io.github.rollcall.lbmanager.status.HealthOnDemand;
import io.github.rollcall.lifecycle.HookOptions;
import io.github.rollcall.lifecycle.LeaveOptions;
import io.github.rollcall.lifecycle.internal.HookChecks;
import io.github.rollcall.lifecycle.internal.NoticeChecks;
import io.github.rollcall.loadbalancer.Member;
import io.github.rollcall.loadbalancer.internal.DrainLimits;
import io.github.rollcall.loadbalancer.internal.TargetCheck;
import io.github.rollcall.loadbalancer.internal.TargetChecks;
import io.github.rollcall.loadbalancer.internal.cordon.CordonCheck;
import io.github.rollcall.membership.BalancerKey;
import io.github.rollcall.membership.ConfigPath;
import io.github.rollcall.membership.MemberKey;
import io.github.rollcall.membership.internal.CurrentKeysCheck;
import io.github.rollcall.membership.internal.CurrentKeysCheck.Expected;
import io.github.rollcall.membership.internal.Propagation;
import io.github.rollcall.membership.internal.Route53Permissions;
import io.github.rollcall.tool.ExitCode;
import io.github.rollcall.tool.RollcallException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import org.jspecify.annotations.NullMarked;

/** Checks everything that {@code lbmanager announce} needs. An instance serves one check. */
@NullMarked
public final class AnnounceCheck {
    private final AwsClients aws;
    private final LoadBalancerApis apis;
    private final IdentityOptions identity;
    private final AnnounceWaits waits;
    private final LeaveOptions leave;
    private final HookOptions hooks;
    private final CurrentKeysCheck currentKeys;

    public AnnounceCheck(
            AwsClients aws,
            LoadBalancerApis apis,
            IdentityOptions identity,
            AnnounceWaits waits,
            LeaveOptions leave,
            HookOptions hooks,
            CurrentKeysCheck currentKeys) {
        this.aws = aws;
        this.apis = apis;
        this.identity = identity;
        this.waits = waits;
        this.leave = leave;
        this.hooks = hooks;
        this.currentKeys = currentKeys;
    }

    /**
     * The key on the command line.
     *
     * @param complete returns the whole key, and throws an {@link IllegalArgumentException} if the instance lacks an address
     * @param namesMember whether the command line names the member, which then need not be this host
     */
    public record Key(BalancerKey balancer, Supplier<String> complete, boolean namesMember) {}

    /**
     * Adds all rows.
     *
     * @param clusterRecord the etcd key that lbmanager writes when it first runs for this path
     */
    public void addTo(Checklist list, EtcdOptions options, String path, String clusterRecord, Key key) {
        Fact<Boolean> hasIdentity = Fact.of(true);
        Optional<Fact<InstanceIdentity>> instance = Optional.empty();
        if (key.namesMember() && !hooks.isEnabled()) {
            list.add("metadata service", () -> BalancerChecks.optionalMetadata(identity.metadata()));
        } else {
            instance = Optional.of(MetadataChecks.instance(list, identity));
            hasIdentity = key.namesMember() ? hasIdentity : hasIdentity.after(instance.get());
        }
        Fact<String> text =
                list.find("key", hasIdentity, known -> complete(key), whole -> Finding.ok(path + "/" + whole));
        Fact<EtcdConnection> etcd = EtcdChecks.cluster(list, options);
        list.group("etcd write", text, (group, whole) -> EtcdChecks.writeUnobserved(group, etcd, path + "/" + whole));
        list.add("lbmanager", etcd, connection -> manager(connection, path, clusterRecord));
        currentKeys.addTo(list, etcd, text.map(whole -> List.of(Expected.member(ConfigPath.of(path), whole))));

        LoadBalancerId id = LoadBalancerId.of(key.balancer());
        if (needsAws()) {
            Fact<AwsClients> account = hooks.isEnabled()
                    ? AwsChecks.accountFor(list, aws, instance.orElseThrow())
                    : AwsChecks.account(list, aws, Fact.of(id.region()));
            addBalancer(list, account, id, key, text);
            instance.ifPresent(known -> HookChecks.add(list, account, known, hooks));
        } else {
            list.group(id.toString(), group -> addBalancerIfReadable(group, id, key, text));
        }
        list.add(id + " other members", etcd.and(text, Map::entry), known -> {
            try {
                return list.attempt(() -> KeyEffectCheck.of(known.getKey(), path, known.getValue(), apis.of(id), id));
            } catch (RollcallException e) {
                return KeyEffectCheck.unknown("cannot read the members: " + e.problem());
            }
        });
        list.report(
                id + " register",
                Finding.notChecked(
                        "lbmanager registers and deregisters the member",
                        "run lbmanager --check-unit lbmanager on its hosts"));
        NoticeChecks.add(list, identity, leave, hooks);
    }

    private boolean needsAws() {
        return hooks.isEnabled() || waits.readiness() == AnnounceWaits.ReadyWhen.IN_SERVICE;
    }

    private static String complete(Key key) {
        try {
            return key.complete().get();
        } catch (IllegalArgumentException e) {
            throw RollcallException.withRemedy(
                    ExitCode.CONFIG, String.valueOf(e.getMessage()), "name the member in KEY", e);
        }
    }

    private static Finding manager(EtcdConnection etcd, String path, String clusterRecord) {
        try {
            return etcd.get(clusterRecord).isPresent()
                    ? Finding.ok("lbmanager has run for the path " + path)
                    : Finding.warning(
                            "no lbmanager has run for the path " + path + ", so the key has no effect yet",
                            "compare --config-path with lbmanager's path; if lbmanager is new, run its --check before you start it");
        } catch (RollcallException e) {
            return Finding.notChecked("cannot read lbmanager's records: " + e.problem());
        }
    }

    /** This command line makes no request to AWS, so missing access is not a failure. */
    private void addBalancerIfReadable(Checklist list, LoadBalancerId id, Key key, Fact<String> text) {
        try {
            LoadBalancerApi api = apis.of(id);
            var _ = list.attempt(
                    () -> BalancerChecks.read(api, id).known().map(actual -> HealthOnDemand.read(api, id, actual)));
        } catch (RollcallException e) {
            // A load balancer that was read but must not be changed is reported below.
            boolean isUnusable = e.exit() == ExitCode.CONFIG && e.getCause() == null;
            if (!isUnusable) {
                list.report(
                        id.toString(),
                        Finding.notChecked(
                                e.problem() + "; this command line does not need AWS",
                                "run the check with read access to AWS"));
                return;
            }
        }
        addBalancer(list, AwsChecks.account(list, aws, Fact.of(id.region())), id, key, text);
    }

    private void addBalancer(Checklist list, Fact<AwsClients> account, LoadBalancerId id, Key key, Fact<String> text) {
        list.add(
                id + " members",
                account,
                clients -> BalancerChecks.read(apis.of(id), id)
                        .known()
                        .map(actual -> Finding.ok(
                                "can be read; registered: " + actual.members().size()))
                        .orElseGet(() -> BalancerChecks.missing(id)));
        if (needsAws()) {
            CordonCheck.ofRegion(list, account, Optional.of(key.balancer().region()));
        }
        if (id.kind() == LoadBalancerId.Kind.ROUTE53) {
            if (needsAws()) {
                list.add(
                        "route53:GetChange",
                        account,
                        clients -> Route53Permissions.probeChangeStatus(clients, id.region()));
            }
            list.report(id + " drain", dnsLinger(waits.linger().of(key.balancer())));
            return;
        }
        list.group(id + " target", text, (group, whole) -> {
            Member member = MemberKey.parse(whole).member();
            TargetCheck target = BalancerChecks.target(group, new TargetChecks(group, account), id, Set.of(member));
            if (needsAws()) {
                var _ = target.members();
            }
            boolean waitsForDrain = hooks.terminationHook().isPresent();
            target.listener()
                    .placement(isThisHost(key, member) ? Optional.of(identity.metadata()) : Optional.empty())
                    .drain(new DrainLimits(
                            waitsForDrain ? waits.drainTimeout() : Duration.ZERO,
                            waitsForDrain ? waits.linger().of(key.balancer()) : Duration.ZERO,
                            NoticeChecks.namesSpot(leave)));
        });
    }

    private boolean isThisHost(Key key, Member member) {
        try {
            return !identity.isInstanceIdGiven()
                    && (!key.namesMember()
                            || member.id().equals(identity.instance().id())
                            || member.id().equals(identity.instance().privateIp())
                            || member.id().equals(identity.instance().ipv6()));
        } catch (RollcallException e) {
            return false;
        }
    }

    private Finding dnsLinger(Duration linger) {
        boolean waitsForDrain = hooks.terminationHook().isPresent();
        if (waitsForDrain && waits.drainTimeout().compareTo(Propagation.USUAL_TIME) <= 0) {
            return Finding.failed(
                    ExitCode.CONFIG,
                    "a change can take 60s, which does not fit into --drain-timeout",
                    "increase --drain-timeout");
        }
        return linger.compareTo(Propagation.USUAL_TIME) <= 0
                ? Finding.warning(
                        "clients can use the address for longer than --linger",
                        "set --linger to 60s plus the TTL of the record")
                : Finding.ok("--linger is longer than the 60s that a change can take");
    }
}
