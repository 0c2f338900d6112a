package io.github.rollcall.lbmanager.api;

import io.github.rollcall.aws.AwsErrors;
import io.github.rollcall.aws.internal.SingleAttempt;
import io.github.rollcall.ec2.InstanceIdentity;
import io.github.rollcall.loadbalancer.LoadBalancer;
import io.github.rollcall.loadbalancer.Member;
import io.github.rollcall.loadbalancer.MemberHealth;
import io.github.rollcall.membership.internal.AddressRecords;
import io.github.rollcall.membership.internal.Route53Reads;
import io.github.rollcall.tool.RollcallException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentMap;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.function.BiConsumer;
import java.util.function.BooleanSupplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.services.route53.Route53Client;
import software.amazon.awssdk.services.route53.model.Change;
import software.amazon.awssdk.services.route53.model.ChangeInfo;
import software.amazon.awssdk.services.route53.model.ResourceRecordSet;

/**
 * The A and AAAA records of domain names. A zone is changed by one thread at a time, which also submits the edits that wait for
 * the zone. It is thread-safe.
 */
@NullMarked
final class Route53Api implements DnsApi {
    private static final int PAGE = 300;
    /** An edit that waits for its zone. */
    private record Request(
            LoadBalancerId name, NameRecords.Edit edit, BooleanSupplier isWanted, CompletableFuture<Result> result) {}

    private final Route53Client client;
    private final Duration ttl;
    private final ConcurrentMap<String, Integer> pageCounts = new ConcurrentHashMap<>();
    private final ConcurrentMap<LoadBalancerId, Set<Duration>> ttls = new ConcurrentHashMap<>();
    /** A zone's queue is also the lock that is held while the zone is changed. */
    private final ConcurrentMap<String, BlockingQueue<Request>> zones = new ConcurrentHashMap<>();

    Route53Api(Route53Client client, Duration ttl) {
        this.client = client;
        this.ttl = ttl;
    }

    @Override
    public void members(Set<LoadBalancerId> names, BiConsumer<LoadBalancerId, MemberSnapshot> each) {
        try {
            read(names).forEach((name, records) -> {
                ttls.compute(name, (same, old) -> records.ttls().isEmpty() ? null : records.ttls());
                each.accept(name, records.snapshot());
            });
        } catch (RollcallException f) {
            // The names of a missing zone are left out, like other missing load balancers.
            if (!AwsErrors.isNotFound(f)) {
                throw f;
            }
        }
    }

    @Override
    public Set<Duration> ttls(LoadBalancerId name) {
        return ttls.getOrDefault(name, Set.of());
    }

    /** Reads the records of names that are all in one zone. */
    private Map<LoadBalancerId, NameRecords> read(Set<LoadBalancerId> names) {
        Map<LoadBalancerId, NameRecords> byName = new HashMap<>();
        Map<String, NameRecords> byDomain = new HashMap<>();
        for (LoadBalancerId name : names) {
            byName.put(name, byDomain.computeIfAbsent(name.domain(), NameRecords::new));
        }
        for (ResourceRecordSet set : list(names.iterator().next().zone(), byDomain.keySet())) {
            NameRecords records = byDomain.get(Route53Reads.plain(set.name()));
            if (records != null) {
                records.add(set);
            }
        }
        return byName;
    }

    /** Lists each name separately or lists the whole zone, whichever is known to take fewer requests. */
    private List<ResourceRecordSet> list(String zone, Set<String> domains) {
        if (domains.size() <= pageCounts.getOrDefault(zone, 1)) {
            return domains.stream()
                    .map(domain ->
                            AwsErrors.translate(() -> client.listResourceRecordSets(r -> SingleAttempt.ifRequested(r)
                                    .hostedZoneId(zone)
                                    .startRecordName(domain)
                                    .maxItems(Route53Reads.SETS_OF_ONE_NAME))))
                    .flatMap(response -> response.resourceRecordSets().stream())
                    .toList();
        }
        List<ResourceRecordSet> all = AwsErrors.translate(() -> client
                .listResourceRecordSetsPaginator(r -> r.hostedZoneId(zone).maxItems(String.valueOf(PAGE)))
                .resourceRecordSets()
                .stream()
                .toList());
        pageCounts.put(zone, (all.size() + PAGE - 1) / PAGE);
        return all;
    }

    @Override
    public Result replace(LoadBalancerId name, Set<Member> add, Set<Member> remove, BooleanSupplier isWanted) {
        return submit(name, new NameRecords.Edit.Addresses(add, remove), isWanted);
    }

    @Override
    public void updateTtl(LoadBalancerId name) {
        submit(name, new NameRecords.Edit.Ttl(), () -> true);
    }

    @Override
    public boolean isInSync(String changeId) {
        return Route53Reads.isInSync(client, changeId);
    }

    private Result submit(LoadBalancerId name, NameRecords.Edit edit, BooleanSupplier isWanted) {
        Request request = new Request(name, edit, isWanted, new CompletableFuture<>());
        BlockingQueue<Request> queue = zones.computeIfAbsent(name.zone(), zone -> new LinkedBlockingQueue<>());
        queue.add(request);
        synchronized (queue) {
            List<Request> all = new ArrayList<>();
            // The queue is empty if the previous thread has submitted this edit together with its own.
            if (queue.drainTo(all) > 0) {
                submitAll(name.zone(), all);
            }
        }
        try {
            return request.result().join();
        } catch (CompletionException e) {
            throw e.getCause() instanceof RollcallException failure ? failure : e;
        }
    }

    /** Reads the record sets immediately before the change, because a change replaces a whole set. */
    private void submitAll(String zone, List<Request> all) {
        try {
            Map<LoadBalancerId, NameRecords> current =
                    read(all.stream().map(Request::name).collect(Collectors.toSet()));
            List<Request> wanted =
                    all.stream().filter(one -> one.isWanted().getAsBoolean()).toList();
            List<Change> changes = wanted.stream()
                    .flatMap(one -> Objects.requireNonNull(current.get(one.name())).changes(one.edit(), ttl).stream())
                    .toList();
            Optional<String> lastId = Optional.empty();
            for (List<Change> batch : ChangeBatches.of(changes)) {
                lastId = idOf(AwsErrors.translate(() -> client.changeResourceRecordSets(
                                r -> r.hostedZoneId(zone).changeBatch(b -> b.changes(batch))))
                        .changeInfo());
            }
            for (Request one : all) {
                one.result().complete(wanted.contains(one) ? new Result.Applied(lastId) : new Result.Outdated());
            }
        } catch (RollcallException e) {
            if (all.size() > 1 && !e.isTransient()) {
                // One rejected name must not block the others.
                submitAll(zone, all.subList(0, all.size() / 2));
                submitAll(zone, all.subList(all.size() / 2, all.size()));
            } else {
                all.forEach(one -> one.result().completeExceptionally(e));
            }
        }
    }

    private static Optional<String> idOf(@Nullable ChangeInfo change) {
        return Optional.ofNullable(change).map(ChangeInfo::id).map(id -> id.substring(id.lastIndexOf('/') + 1));
    }

    @Override
    public LoadBalancer one(LoadBalancerId id, Set<Member> members) {
        return new Name(id, members);
    }

    /** Presents a domain name as a load balancer. A listed address is in service, because simple records have no health checks. */
    private final class Name implements LoadBalancer {
        private final LoadBalancerId id;
        private final Set<Member> members;

        Name(LoadBalancerId id, Set<Member> members) {
            this.id = id;
            this.members = members;
        }

        @Override
        public Member member(InstanceIdentity instance) {
            return new Member(AddressRecords.addressOf(instance).orElse(null), null);
        }

        @Override
        public MemberHealth health(Member member) {
            return members.contains(member)
                    ? new MemberHealth(member, MemberHealth.State.IN_SERVICE, "listed", "")
                    : new MemberHealth(member, MemberHealth.State.ABSENT, "", "");
        }

        @Override
        public List<MemberHealth> health() {
            return members.stream().map(this::health).toList();
        }

        @Override
        public void register(List<Member> more) {
            replace(id, Set.copyOf(more), Set.of(), () -> true);
        }

        @Override
        public void deregister(List<Member> some) {
            replace(id, Set.of(), Set.copyOf(some), () -> true);
        }
    }
}
