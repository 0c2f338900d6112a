package io.github.rollcall.containers;

import io.github.rollcall.aws.AwsOptions;
import io.github.rollcall.containers.compose.ComposeCommand;
import io.github.rollcall.containers.compose.ComposeHost;
import io.github.rollcall.containers.compose.DeploymentLock;
import io.github.rollcall.containers.deploy.DeployRequest;
import io.github.rollcall.containers.deploy.Deployment;
import io.github.rollcall.containers.deploy.DeploymentCheck;
import io.github.rollcall.containers.deploy.Service;
import io.github.rollcall.containers.deploy.ServiceHost;
import io.github.rollcall.containers.deploy.StepWait;
import io.github.rollcall.containers.discovery.AnnounceLabels;
import io.github.rollcall.containers.discovery.Discovery;
import io.github.rollcall.containers.discovery.Host;
import io.github.rollcall.containers.discovery.HostLookup;
import io.github.rollcall.containers.discovery.Publication;
import io.github.rollcall.containers.discovery.PublicationRules;
import io.github.rollcall.containers.docker.DockerContainers;
import io.github.rollcall.containers.docker.DockerNetwork;
import io.github.rollcall.containers.docker.PublishedPorts;
import io.github.rollcall.containers.docker.RunningContainer;
import io.github.rollcall.containers.replica.ReplicaReader;
import io.github.rollcall.ec2.IdentityOptions;
import io.github.rollcall.membership.internal.AwsMemberSource;
import io.github.rollcall.membership.internal.MemberSource;
import io.github.rollcall.tool.ExitCode;
import io.github.rollcall.tool.Log;
import io.github.rollcall.tool.RollcallException;
import io.github.rollcall.tool.Shutdown;
import io.github.rollcall.tool.internal.Timeline;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.NullMarked;

/** Runs {@code etcd-presence deploy}. It changes Docker's containers, reads AWS, and does not use etcd. */
@NullMarked
public final class EtcdPresenceDeploy {
    private EtcdPresenceDeploy() {}

    /**
     * Replaces the replicas of a Compose service.
     *
     * @throws RollcallException unless the new replicas have replaced the old replicas
     */
    public static void run(DeployOptions options, IdentityOptions identity, AwsOptions aws, Shutdown shutdown) {
        withService(options, identity, aws, shutdown, service -> {
            new Deployment(service).run();
            return ExitCode.OK;
        });
    }

    /** Prints the verdict and the warnings that {@link #run} would give, and returns the exit code. It changes nothing in Docker. */
    public static int check(
            DeployOptions options, IdentityOptions identity, AwsOptions aws, Shutdown shutdown, boolean isJson) {
        try {
            return withService(options, identity, aws, shutdown, service -> new DeploymentCheck(service).run())
                    .print(isJson);
        } catch (RollcallException e) {
            if (e.exit() == ExitCode.USAGE) {
                throw e;
            }
            return DeploymentCheck.failed(e).print(isJson);
        }
    }

    private static <T> T withService(
            DeployOptions options,
            IdentityOptions identity,
            AwsOptions aws,
            Shutdown shutdown,
            Function<Service, T> command) {
        DeployRequest request = options.request();
        Discovery discovery = options.discovery();
        Map<String, String> environment = options.variables();
        Path temporary = Path.of(Optional.ofNullable(environment.get("TMPDIR"))
                .filter(path -> !path.isEmpty())
                .orElse("/tmp"));
        StepWait wait = new StepWait(request.timeout(), shutdown, Timeline.system()::random, Log.of(request.service()));
        DockerContainers docker = new DockerContainers(null, environment, ComposeHost.REQUEST_TIMEOUT);
        MemberSource members = new AwsMemberSource(aws.clients(identity.metadata()));
        ComposeCommand compose = new ComposeCommand(request.service(), options.composeOptions(), environment, wait);
        String project = compose.definition(wait.log()::debug).project();

        Supplier<Host> instance = () -> HostLookup.find(discovery, options.hostIp(), identity::instance);
        // A service without a target can be deployed without the metadata service.
        Optional<Host> known = request.noTarget() ? Optional.empty() : Optional.of(instance.get());
        List<DockerNetwork> networks = docker.networksIfAllowed();
        Function<RunningContainer, Publication> rules = container -> {
            Host host = AnnounceLabels.asksForTarget(container.listed())
                    ? known.orElseGet(instance)
                    : new Host(Optional.empty(), Optional.empty(), Set.of());
            return new PublicationRules(discovery, host, false, options.selectors()).of(container, networks);
        };
        ReplicaReader reader = new ReplicaReader(rules, PublishedPorts::of);
        try (DeploymentLock lock = new DeploymentLock(temporary, project, request.service())) {
            ServiceHost host = new ComposeHost(docker, compose, project, lock, reader, temporary);
            return command.apply(new Service(host, members, request, wait));
        }
    }
}
