package io.github.rollcall.lbmanager.check;

import com.google.common.util.concurrent.Uninterruptibles;
import io.github.rollcall.aws.AwsClients;
import io.github.rollcall.aws.internal.AwsChecks;
import io.github.rollcall.check.internal.Checklist;
import io.github.rollcall.check.internal.Fact;
import io.github.rollcall.check.internal.Finding;
import io.github.rollcall.ec2.InstanceMetadataClient;
import io.github.rollcall.etcd.EtcdConnection;
import io.github.rollcall.etcd.EtcdOptions;
import io.github.rollcall.etcd.internal.EtcdChecks;
import io.github.rollcall.etcd.internal.EtcdRefusal;
import io.github.rollcall.lbmanager.ChangeRules;
import io.github.rollcall.lbmanager.api.LoadBalancerApi;
import io.github.rollcall.lbmanager.api.LoadBalancerApis;
import io.github.rollcall.lbmanager.api.LoadBalancerId;
import io.github.rollcall.lbmanager.cordon.CordonLookup;
import io.github.rollcall.lbmanager.keys.KeyIndex;
import io.github.rollcall.lbmanager.reconcile.Observation;
import io.github.rollcall.loadbalancer.Member;
import io.github.rollcall.loadbalancer.internal.TargetCheck;
import io.github.rollcall.loadbalancer.internal.TargetChecks;
import io.github.rollcall.loadbalancer.internal.cordon.CordonCheck;
import io.github.rollcall.membership.internal.Route53Permissions;
import io.github.rollcall.tool.RollcallException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.jspecify.annotations.NullMarked;

/**
 * Checks everything that {@code lbmanager run} needs. An instance serves one check.
 *
 * <p>It tests the first 8 load balancers of a type and region at once, and the others at one per second.
 */
@NullMarked
public final class DaemonCheck {
    /** This many load balancers of one type and region are checked without a pause. Their probes fit into AWS's burst. */
    private static final int BURST = 8;

    /** This pause leaves half of the account's rate of registrations to other clients. */
    private static final Duration PAUSE = Duration.ofSeconds(1);

    private final AwsClients aws;
    private final LoadBalancerApis apis;
    private final InstanceMetadataClient metadata;
    private final ChangeRules rules;

    public DaemonCheck(AwsClients aws, LoadBalancerApis apis, InstanceMetadataClient metadata, ChangeRules rules) {
        this.aws = aws;
        this.apis = apis;
        this.metadata = metadata;
        this.rules = rules;
    }

    /**
     * Adds all rows.
     *
     * @param records the prefix of lbmanager's records in etcd
     */
    public void addTo(
            Checklist list,
            EtcdOptions options,
            String path,
            String records,
            Function<EtcdConnection, StoredState> read) {
        list.add("metadata service", () -> BalancerChecks.optionalMetadata(metadata));
        Fact<EtcdConnection> etcd = EtcdChecks.cluster(list, options);
        EtcdChecks.writeUnobserved(list, etcd, records);
        Fact<StoredState> stored = list.find(
                "keys",
                etcd,
                connection -> readable(read, connection, path, records),
                state -> KeyChecks.count(state, path));
        list.group("superseded keys", stored, (group, state) -> {
            if (deletesKeys(state)) {
                EtcdChecks.writeUnobserved(group, etcd, path + "/");
            }
        });
        list.add("malformed keys", stored, KeyChecks::malformed);
        list.add("similar paths", etcd, connection -> KeyChecks.similarPaths(connection, path));
        list.add("etcd reset", stored, state -> KeyChecks.reset(state, rules));
        list.group("AWS", stored.optional(), this::addAws);
    }

    private static StoredState readable(
            Function<EtcdConnection, StoredState> read, EtcdConnection etcd, String path, String records) {
        try {
            return read.apply(etcd);
        } catch (RollcallException e) {
            if (!EtcdRefusal.PERMISSION_DENIED.caused(e)) {
                throw e;
            }
            throw RollcallException.withRemedy(
                    e.exit(), e.problem() + "; lbmanager reads " + path + "/ and " + records, EtcdChecks.RIGHTS, e);
        }
    }

    /** lbmanager deletes keys only after a switch-over or a change of class. */
    private static boolean deletesKeys(StoredState state) {
        return state.keys().balancers().stream()
                .map(state.keys()::members)
                .anyMatch(keys ->
                        !keys.stale().isEmpty() || keys.memberClass().word().equals("single"));
    }

    private void addAws(Checklist list, Optional<StoredState> stored) {
        List<LoadBalancerId> ids = stored.map(StoredState::balancers).orElse(List.of());
        if (ids.isEmpty()) {
            try {
                var _ = AwsChecks.account(list, aws, Fact.of(aws.region()));
            } catch (RollcallException e) {
                list.report("AWS credentials", Finding.notChecked("no key names a region, and " + e.problem()));
            }
            list.report(
                    "load balancers",
                    Finding.notChecked(stored.isPresent() ? "no key names one" : "the keys could not be read"));
            return;
        }
        Fact<AwsClients> account =
                AwsChecks.account(list, aws, Fact.of(ids.get(0).region()));
        KeyIndex index = stored.orElseThrow().keys();
        CordonLookup cordons = CordonLookup.forCheck(aws, index, apis);
        ids.stream()
                .flatMap(id -> index.regionsOf(id).stream())
                .distinct()
                .forEach(region -> CordonCheck.ofRegion(list, account, Optional.of(region)));
        TargetChecks targets = new TargetChecks(list, account);
        Map<String, List<LoadBalancerId>> byRequestLimit = ids.stream()
                .collect(Collectors.groupingBy(id -> id.kind() + id.region(), TreeMap::new, Collectors.toList()));
        for (List<LoadBalancerId> some : byRequestLimit.values()) {
            Fact<?> previous = account;
            for (int i = 0; i < some.size(); i++) {
                LoadBalancerId id = some.get(i);
                Duration pause = i < BURST ? Duration.ZERO : PAUSE;
                Function<AwsClients, Finding> check = clients -> {
                    Uninterruptibles.sleepUninterruptibly(pause);
                    return members(
                            id,
                            cordons,
                            stored.orElseThrow(),
                            actual -> addProbes(list, targets, id, stored.orElseThrow(), actual));
                };
                previous = list.find(id + " members", account.after(previous), check, finding -> finding)
                        .optional();
            }
        }
        ids.stream()
                .filter(id -> id.kind() == LoadBalancerId.Kind.ROUTE53)
                .findFirst()
                .ifPresent(name -> list.add("route53:GetChange", account, clients -> changeStatus(name)));
    }

    private Finding members(
            LoadBalancerId id, CordonLookup cordons, StoredState state, Consumer<Set<Member>> addProbes) {
        LoadBalancerApi api = apis.of(id);
        Observation observation;
        try {
            observation = BalancerChecks.read(api, id);
        } catch (RollcallException e) {
            addProbes.accept(Set.of());
            throw e;
        }
        if (observation instanceof Observation.Members actual) {
            addProbes.accept(actual.members());
            return FirstRunCheck.of(api, id, actual, cordons.await(id), state, rules);
        }
        return state.keys().hasKeys(id)
                ? BalancerChecks.missing(id)
                : Finding.ok("it was deleted together with its keys, so lbmanager would release it");
    }

    private void addProbes(
            Checklist list, TargetChecks targets, LoadBalancerId id, StoredState state, Set<Member> actual) {
        if (id.kind() == LoadBalancerId.Kind.ROUTE53) {
            list.add(
                    id + " change",
                    () -> Route53Checks.change(aws, id, state.keys().members(id).members(), actual, rules.policy()));
            return;
        }
        TargetCheck target = BalancerChecks.target(
                        list, targets, id, state.keys().members(id).members())
                .description();
        var _ = target.members();
        if (rules.policy() == ChangeRules.Policy.UPSERT_ONLY) {
            target.registration();
        } else {
            target.writes();
        }
    }

    private Finding changeStatus(LoadBalancerId name) {
        return Route53Permissions.probeChangeStatus(aws, name.region())
                .orWarning("without it, a switch-over always waits for 60 seconds");
    }
}
