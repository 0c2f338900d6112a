package io.github.rollcall.install.boot;

import static org.awaitility.Awaitility.await;

import io.github.rollcall.harness.IamPolicy;
import io.github.rollcall.harness.IamProxy;
import io.github.rollcall.harness.IamProxy.Response;
import io.github.rollcall.harness.IamRequest;
import io.github.rollcall.harness.MetadataServer;
import io.github.rollcall.harness.Moto;
import io.github.rollcall.harness.TrafficBalancer;
import io.github.rollcall.harness.aws.ScalingInstance;
import io.github.rollcall.harness.aws.StrictAws;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.function.Consumer;

/**
 * What a guide expects to exist: an Auto Scaling group whose instances are guests, with a launch template, a role, and a target group
 * behind a load balancer. All have the same name.
 *
 * <p>The fleet acts on the reader's calls to {@link #administrator}. The role has only the policies that the reader has put, a new
 * instance boots with the reader's user data, and a terminated instance is shut down when its hooks are completed.
 */
final class Fleet implements AutoCloseable {
    /** Prepares a guest before its first boot, as a machine image does. */
    interface Image {
        void applyTo(Guest guest) throws IOException;
    }

    /** An instance that has been booted. */
    record Instance(String id, Guest guest, MetadataServer metadata, ScalingInstance lifecycle) {}

    /** Whether the group replaces a terminated instance, or lowers its desired capacity. */
    enum Vacancy {
        REFILLED,
        REMOVED
    }

    private static final Duration PATIENCE = Duration.ofMinutes(15);

    private final BootScene scene;
    private final Moto moto;
    private final String name;
    private final Image image;
    private final StrictAws hooks = StrictAws.inRealTime().withoutLimits().lag(Duration.ZERO);
    private final IamProxy administrator;
    private final IamProxy role;
    private final TrafficBalancer balancer;
    private final NavigableMap<String, Instance> running = new ConcurrentSkipListMap<>();
    private final Map<String, Integer> forwardedPorts = new ConcurrentHashMap<>();
    private final Map<String, String> policies = new ConcurrentHashMap<>();
    private final Map<String, String> lastJournals = new ConcurrentHashMap<>();
    private final List<AutoCloseable> resources = new CopyOnWriteArrayList<>();
    /** Launches and terminations happen one after the other. */
    private final ExecutorService autoScaling = Executors.newSingleThreadExecutor();

    private final List<Future<?>> activities = new CopyOnWriteArrayList<>();
    private volatile Optional<String> userData = Optional.empty();

    /** Creates the resources, and a group without instances. */
    Fleet(BootScene scene, String name, Image image) {
        this.scene = scene;
        this.moto = scene.moto;
        this.name = name;
        this.image = image;
        createResources();
        hooks.group(name);
        List.of(
                        "DescribeAutoScalingInstances",
                        "DescribeLifecycleHooks",
                        "RecordLifecycleActionHeartbeat",
                        "CompleteLifecycleAction")
                .forEach(operation -> scene.aws.route(operation, hooks.url()));
        balancer = new TrafficBalancer(scene.aws, 80, this::forwardedPort);
        role = IamProxy.before(scene.aws.url()).enforce(IamPolicy.of());
        for (String action : List.of("RegisterTargets", "DeregisterTargets")) {
            role.answer("elasticloadbalancing:" + action, Fleet::refuseProbe);
        }
        administrator = IamProxy.before(scene.aws.url());
        actOnTheReadersCalls();
        resources.addAll(List.of(hooks, balancer, role, administrator));
    }

    private void createResources() {
        String network = moto.ec2.createVpc(r -> r.cidrBlock(Vpc.SUBNET)).vpc().vpcId();
        // The lower half of the network has the address of the exposed servers.
        List<String> subnets = List.of(subnet(network, "192.0.2.128/26", "a"), subnet(network, "192.0.2.192/26", "b"));
        moto.ec2.createLaunchTemplate(
                r -> r.launchTemplateName(name).launchTemplateData(d -> d.imageId("ami-12c6146b")));
        // moto does not inherit settings from a template's source version, so its group uses a launch configuration.
        moto.scaling.createLaunchConfiguration(
                r -> r.launchConfigurationName(name).imageId("ami-12c6146b").instanceType("t3.micro"));
        moto.scaling.createAutoScalingGroup(r -> r.autoScalingGroupName(name)
                .launchConfigurationName(name)
                .minSize(0)
                .maxSize(5)
                .vpcZoneIdentifier(subnets.get(0)));
        String targetGroup = moto.elbv2
                .createTargetGroup(r -> r.name(name).protocol("HTTP").port(80).vpcId(network))
                .targetGroups()
                .get(0)
                .targetGroupArn();
        String front = moto.elbv2
                .createLoadBalancer(r -> r.name(name).subnets(subnets))
                .loadBalancers()
                .get(0)
                .loadBalancerArn();
        moto.elbv2.createListener(r -> r.loadBalancerArn(front)
                .protocol("HTTP")
                .port(80)
                .defaultActions(action -> action.type("forward").targetGroupArn(targetGroup)));
    }

    private String subnet(String network, String range, String zone) {
        return moto.ec2
                .createSubnet(r -> r.vpcId(network).cidrBlock(range).availabilityZone(Moto.REGION + zone))
                .subnet()
                .subnetId();
    }

    /** As AWS does, this refuses the target that {@code --check} names. */
    private static Response refuseProbe(IamRequest request) {
        return request.body().contains("i-00000000000000000")
                ? Response.error(400, "InvalidTarget", "The following targets are not valid instances")
                : null;
    }

    private void actOnTheReadersCalls() {
        replace("iam:PutRolePolicy", call -> {
            if (call.get("RoleName").equals(name)) {
                policies.put(call.get("PolicyName"), call.get("PolicyDocument"));
                role.enforce(IamPolicy.parse(policies.values().toArray(String[]::new)));
            }
        });
        observe("ec2:CreateLaunchTemplateVersion", call -> {
            byte[] text = Base64.getDecoder().decode(call.get("LaunchTemplateData.UserData"));
            userData = Optional.of(new String(text, StandardCharsets.UTF_8));
        });
        observe("elasticloadbalancing:ModifyTargetGroupAttributes", call -> {
            if (call.get("Attributes.member.1.Key").equals("deregistration_delay.timeout_seconds")) {
                balancer.deregistrationDelay(seconds(call.get("Attributes.member.1.Value")));
            }
        });
        observe("autoscaling:PutLifecycleHook", call -> {
            Duration timeout = seconds(call.get("HeartbeatTimeout"));
            if (call.get("LifecycleTransition").endsWith("_LAUNCHING")) {
                hooks.group(name).launchHook(call.get("LifecycleHookName"), timeout);
            } else {
                hooks.group(name).terminationHook(call.get("LifecycleHookName"), timeout);
            }
        });
        replace("autoscaling:SetDesiredCapacity", call -> resize(Integer.parseInt(call.get("DesiredCapacity"))));
        replace(
                "autoscaling:TerminateInstanceInAutoScalingGroup",
                call -> scaleIn(running.get(call.get("InstanceId")), Vacancy.REFILLED));
        replace(
                "ec2:TerminateInstances",
                call -> terminate(call.entrySet().stream()
                        .filter(parameter -> parameter.getKey().startsWith("InstanceId."))
                        .map(Map.Entry::getValue)
                        .toList()));
    }

    private static Duration seconds(String number) {
        return Duration.ofSeconds(Long.parseLong(number));
    }

    /** Acts on a call, and passes it on to moto. */
    private void observe(String action, Consumer<Map<String, String>> effect) {
        administrator.answer(action, request -> {
            effect.accept(request.parameters());
            return null;
        });
    }

    /** Acts on a call in place of moto. */
    private void replace(String action, Consumer<Map<String, String>> effect) {
        administrator.answer(action, request -> {
            effect.accept(request.parameters());
            String operation = action.substring(action.indexOf(':') + 1);
            return new Response(200, "<%1$sResponse><%1$sResult/></%1$sResponse>".formatted(operation));
        });
    }

    /** Raises the desired capacity. The instances are booted in the background. */
    Fleet resize(int capacity) {
        moto.scaling.setDesiredCapacity(r -> r.autoScalingGroupName(name).desiredCapacity(capacity));
        inBackground(this::bootNewInstances);
        return this;
    }

    /** Terminates an instance after its hooks are completed. */
    void scaleIn(Instance instance, Vacancy vacancy) {
        instance.lifecycle().terminate();
        inBackground(() -> {
            await().atMost(PATIENCE).until(instance.lifecycle()::isTerminated);
            lastJournals.put(
                    instance.id(), instance.guest().run("journalctl -o cat").out());
            instance.guest().powerOff();
            return replaceInstances(List.of(instance.id()), vacancy);
        });
    }

    /** Terminates instances at once, without their hooks and without a shutdown. The group replaces them. */
    void terminate(List<String> ids) {
        inBackground(() -> replaceInstances(ids, Vacancy.REFILLED));
    }

    private Void replaceInstances(List<String> ids, Vacancy vacancy) throws IOException {
        for (String id : ids) {
            Instance instance = running.remove(id);
            instance.lifecycle().forceTerminate();
            resources.remove(instance.guest());
            instance.guest().close();
        }
        ids.forEach(id -> moto.scaling.terminateInstanceInAutoScalingGroup(
                r -> r.instanceId(id).shouldDecrementDesiredCapacity(vacancy == Vacancy.REMOVED)));
        return bootNewInstances();
    }

    private Void bootNewInstances() throws IOException {
        for (String id : moto.group(name)) {
            if (!running.containsKey(id)) {
                running.put(id, boot(id));
            }
        }
        return null;
    }

    private Instance boot(String id) throws IOException {
        String address = moto.privateIp(id);
        MetadataServer metadata = MetadataServer.of(id, address).withRole("ASIAROLLCALLTEST", "test", "token");
        resources.add(metadata);
        ScalingInstance lifecycle = hooks.group(name).instance(id).on(metadata).launch();
        Vpc vpc = scene.vpc;
        Guest guest = new Guest(
                vpc, address, vpc.expose(scene.mirror.url()), vpc.expose(role.url()), vpc.expose(metadata.url()));
        resources.add(guest);
        // Several guests share the machine, so a response can take longer than on EC2.
        image.applyTo(guest.env("AWS_METADATA_SERVICE_TIMEOUT", "20"));
        if (userData.isPresent()) {
            guest.userData(userData.get());
        }
        return new Instance(id, guest.boot(), metadata, lifecycle);
    }

    private void inBackground(Callable<Void> activity) {
        activities.add(autoScaling.submit(activity));
    }

    /** Returns the port on the loopback address that leads to a port of an instance. */
    int forwardedPort(String id, int port) {
        return forwardedPorts.computeIfAbsent(id + ":" + port, member -> {
            try {
                return scene.vpc.forward(running.get(id).guest(), port);
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        });
    }

    /** Waits until every launch and termination so far is over, and returns the instances in the order of their IDs. */
    List<Instance> instances() throws Exception {
        for (Future<?> activity : activities) {
            activity.get();
        }
        return new ArrayList<>(running.values());
    }

    /** Like {@link #instances}, but also waits until the launch hooks are completed. */
    List<Instance> inService() throws Exception {
        List<Instance> instances = instances();
        for (Instance instance : instances) {
            instance.guest()
                    .eventually(
                            "the launch hook is completed",
                            () -> instance.lifecycle().state().equals("InService"));
        }
        return instances;
    }

    /** Returns the journal that an instance had when its termination hooks were completed. */
    String lastJournal(Instance instance) {
        return lastJournals.get(instance.id());
    }

    /** Returns the endpoint of AWS for the reader's workstation. */
    URI administrator() {
        return administrator.url();
    }

    TrafficBalancer balancer() {
        return balancer;
    }

    @Override
    public void close() throws Exception {
        autoScaling.shutdownNow();
        await().atMost(PATIENCE).until(autoScaling::isTerminated);
        for (AutoCloseable resource : resources) {
            resource.close();
        }
    }
}
