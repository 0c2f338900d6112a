package io.github.rollcall.containers;

import io.github.rollcall.aws.AwsClients;
import io.github.rollcall.aws.internal.AwsChecks;
import io.github.rollcall.aws.internal.MetadataChecks;
import io.github.rollcall.check.CheckOptions;
import io.github.rollcall.check.internal.Checklist;
import io.github.rollcall.check.internal.Fact;
import io.github.rollcall.check.internal.Finding;
import io.github.rollcall.check.internal.Remedies;
import io.github.rollcall.containers.check.ContainerChecks;
import io.github.rollcall.containers.check.HostAddressCheck;
import io.github.rollcall.containers.check.ObservedBalancerChecks;
import io.github.rollcall.containers.check.PortReuseCheck;
import io.github.rollcall.containers.check.PrefixChecks;
import io.github.rollcall.containers.discovery.Discovery;
import io.github.rollcall.containers.discovery.Host;
import io.github.rollcall.containers.discovery.HostLookup;
import io.github.rollcall.containers.discovery.Publication;
import io.github.rollcall.containers.discovery.PublicationRules;
import io.github.rollcall.containers.docker.DockerContainers;
import io.github.rollcall.containers.docker.DockerNetwork;
import io.github.rollcall.containers.docker.ListedContainer;
import io.github.rollcall.containers.docker.RunningContainer;
import io.github.rollcall.containers.publish.Draining;
import io.github.rollcall.containers.watch.PresenceOptions;
import io.github.rollcall.ec2.IdentityOptions;
import io.github.rollcall.ec2.InstanceIdentity;
import io.github.rollcall.etcd.EtcdConnection;
import io.github.rollcall.etcd.EtcdOptions;
import io.github.rollcall.etcd.internal.EtcdChecks;
import io.github.rollcall.lifecycle.internal.HookChecks;
import io.github.rollcall.lifecycle.internal.NoticeChecks;
import io.github.rollcall.lifecycle.internal.TargetKind;
import io.github.rollcall.loadbalancer.internal.DrainLimits;
import io.github.rollcall.membership.internal.CurrentKeysCheck;
import io.github.rollcall.membership.internal.CurrentKeysCheck.Expected;
import io.github.rollcall.tool.RollcallException;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;

/** Runs {@code etcd-presence --check}. It changes no container, key or load balancer. */
@NullMarked
public final class EtcdPresenceCheck {
    private final Supplier<DockerContainers> connect;
    private final EtcdOptions etcdOptions;
    private final PresenceOptions options;
    private final Discovery discovery;
    private final List<String> optionWarnings;
    private final IdentityOptions identity;
    private final DrainOptions drain;
    private final Draining draining;

    /** What Docker has returned, and the client for further requests. */
    private record Listed(DockerContainers docker, List<ListedContainer> containers) {}

    /**
     * Creates the check without making a request.
     *
     * @param docker creates the client. It is called as part of the check, so that a failure becomes a row.
     * @throws RollcallException with the exit code for usage errors, if an option is invalid
     */
    public EtcdPresenceCheck(
            Supplier<DockerContainers> docker,
            EtcdOptions etcd,
            PresenceOptions options,
            DiscoveryOptions discovery,
            IdentityOptions identity,
            DrainOptions drain) {
        options.check();
        this.connect = docker;
        this.etcdOptions = etcd;
        this.options = options;
        this.discovery = discovery.discovery();
        this.optionWarnings = discovery.warnings();
        this.identity = identity;
        this.drain = drain;
        drain.useDefaultNotices(identity, this.discovery, options);
        this.draining = drain.draining(identity, options.ttl);
    }

    /** Runs all checks, prints the report, and returns the exit code. */
    public int run(CheckOptions check) {
        return Checklist.run(check, list -> {
            optionWarnings.forEach(warning -> list.report("options", Finding.warning(warning, "")));
            Optional<String> given = Optional.ofNullable(options.hostIp());
            boolean needsIdentity = HostLookup.needsIdentity(discovery, given);
            Optional<Fact<InstanceIdentity>> instance =
                    needsIdentity || draining.aws().isPresent()
                            ? Optional.of(MetadataChecks.instance(list, identity))
                            : Optional.empty();
            // The identity is cached, so the lookup makes no second request.
            Fact<?> prerequisite = needsIdentity ? instance.orElseThrow() : Fact.of(true);
            Fact<Host> host = list.find(
                    "host address",
                    prerequisite,
                    known -> Remedies.orElse(
                            "set --host-ip", () -> HostLookup.find(discovery, given, identity::instance)),
                    found -> HostAddressCheck.describe(found, discovery.isForOtherHosts()));
            Fact<List<Publication>> publications = checkDocker(list, host);
            checkEtcd(list, host, publications);
            checkNotices(list);
            if (draining.aws().isPresent()) {
                checkAws(list, draining.aws().get(), instance.orElseThrow(), publications);
            } else if (discovery.announcePath().isPresent()) {
                list.report(
                        "targets",
                        Finding.notChecked(
                                "without a lifecycle hook, etcd-presence does not call AWS",
                                "run lbmanager --check-unit lbmanager on its host once the containers are announced"));
            }
        });
    }

    private Fact<List<Publication>> checkDocker(Checklist list, Fact<Host> host) {
        Fact<Listed> listed = list.find(
                "Docker",
                () -> Remedies.orElse("start Docker, or correct --docker-host or DOCKER_HOST", this::list),
                found -> Finding.ok(found.docker().uri() + " responds; selected containers: "
                        + found.containers().size()));
        list.add("Docker events", listed, found -> {
            Remedies.orElse(
                            "allow /events in the proxy in front of Docker, if there is one",
                            () -> found.docker().events(options.interval))
                    .close();
            return Finding.ok("the stream of events can be opened");
        });
        Fact<String> wildcard = options.hostIp() != null
                ? Fact.of(options.hostIp())
                : list.find(
                        "Docker bridge",
                        listed,
                        found -> found.docker().bridgeAddress(),
                        address -> Finding.ok("has the address " + address));
        record Located(Listed listed, String wildcard) {}
        Fact<List<RunningContainer>> running = list.find(
                "Docker details",
                listed.and(wildcard, Located::new),
                found -> inspect(found.listed(), found.wildcard()),
                ContainerChecks::inspections);
        Fact<List<DockerNetwork>> networks = networks(list, listed);
        ContainerChecks.networks(list, discovery.networks(), networks, running);
        record Inputs(List<RunningContainer> containers, List<DockerNetwork> networks) {}
        Fact<List<Publication>> publications = running.and(networks, Inputs::new)
                .and(host, (inputs, known) -> {
                    PublicationRules rules =
                            new PublicationRules(discovery, known, options.ignoreHealth, options.labels);
                    return rules.ofAll(inputs.containers(), inputs.networks());
                });
        ContainerChecks.add(list, publications, options.names);
        if (discovery.announcePath().isPresent()) {
            record Announced(Listed listed, List<Publication> publications) {}
            list.add(
                    "host ports",
                    listed.and(publications, Announced::new),
                    found -> portReuse(found.listed().docker(), found.publications()));
        }
        return publications;
    }

    /** The daemon does not need these requests, so their failure does not fail the check. */
    private static Finding portReuse(DockerContainers docker, List<Publication> publications) {
        try {
            return PortReuseCheck.of(
                    publications,
                    docker.containers(List.of(), List.of()),
                    id -> docker.inspect(
                            id, details -> details.path("HostConfig").path("PortBindings")));
        } catch (RollcallException e) {
            return Finding.notChecked("cannot compare the containers' ports: " + e.getMessage());
        }
    }

    private Listed list() {
        DockerContainers docker = connect.get();
        return new Listed(
                docker,
                docker.containers(options.labels, options.names).stream()
                        .filter(container -> options.includes(container.published()))
                        .toList());
    }

    private List<RunningContainer> inspect(Listed listed, String wildcard) {
        return listed.containers().stream()
                .map(container -> new RunningContainer(
                        container,
                        wildcard,
                        discovery.needsDetails(container)
                                ? listed.docker().inspect(container.published().id())
                                : Optional.empty()))
                .toList();
    }

    /** The daemon works without the list of networks, so a failure is a warning and leaves the list empty. */
    private Fact<List<DockerNetwork>> networks(Checklist list, Fact<Listed> listed) {
        if (!discovery.isForOtherHosts() && discovery.networks().isEmpty()) {
            return Fact.of(List.of());
        }
        record Response(List<DockerNetwork> networks, Finding finding) {}
        Fact<Response> response = list.find(
                "Docker networks",
                listed,
                found -> {
                    try {
                        List<DockerNetwork> networks = found.docker().networks();
                        return new Response(networks, Finding.ok("networks found: " + networks.size()));
                    } catch (RollcallException e) {
                        return new Response(
                                List.of(),
                                Finding.failed(e).orWarning("network names and bridge addresses are not checked"));
                    }
                },
                Response::finding);
        return response.and(listed, (known, _) -> known.networks());
    }

    private void checkEtcd(Checklist list, Fact<Host> host, Fact<List<Publication>> publications) {
        Fact<EtcdConnection> etcd = EtcdChecks.cluster(list, etcdOptions);
        PrefixChecks.access(list, etcd, options.root() + "/");
        discovery.dns().ifPresent(dns -> {
            PrefixChecks.dns(list, etcd, dns, publications);
            ContainerChecks.dnsNames(list, dns, etcd, publications);
        });
        if (discovery.announcePath().isPresent()) {
            PrefixChecks.journal(list, etcd, host);
            PrefixChecks.announcements(list, etcd, publications);
        }
        new CurrentKeysCheck(options.variables())
                .addTo(
                        list,
                        etcd,
                        publications.map(all -> all.stream()
                                .filter(Publication::isActive)
                                .flatMap(this::keysOf)
                                .toList()));
    }

    private Stream<Expected> keysOf(Publication publication) {
        return Stream.concat(
                publication.announcements().stream()
                        .map(one -> Expected.member(one.path(), one.member().toString())),
                Stream.of(publication.dns().keys(), publication.portKeys(options.root()))
                        .flatMap(keys -> keys.keySet().stream())
                        .map(Expected::plain));
    }

    private void checkNotices(Checklist list) {
        NoticeChecks.add(list, identity, drain.leave(), drain.hooks());
    }

    private void checkAws(
            Checklist list, AwsClients clients, Fact<InstanceIdentity> instance, Fact<List<Publication>> publications) {
        Fact<AwsClients> account = AwsChecks.accountFor(list, clients, instance);
        HookChecks.add(list, account, instance, drain.hooks());
        if (discovery.announcePath().isPresent()) {
            ObservedBalancerChecks.add(
                    list,
                    account,
                    publications,
                    identity.isInstanceIdGiven() ? Optional.empty() : Optional.of(identity.metadata()),
                    drain.hooks()
                            .terminationHook()
                            .map(hook -> new DrainLimits(
                                    draining.timeout(),
                                    draining.linger().of(Stream.of(TargetKind.ORDINARY)),
                                    NoticeChecks.namesSpot(drain.leave()))));
        }
    }
}
