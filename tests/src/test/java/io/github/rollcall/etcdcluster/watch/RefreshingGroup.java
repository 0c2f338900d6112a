package io.github.rollcall.etcdcluster.watch;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.github.rollcall.harness.EtcdLab;
import io.github.rollcall.harness.EtcdLab.Node;
import io.github.rollcall.harness.IamProxy;
import io.github.rollcall.harness.IamProxy.Response;
import io.github.rollcall.harness.IamRequest;
import io.github.rollcall.harness.Moto;
import java.net.URI;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;

/**
 * The Auto Scaling group of the etcd guide, with the real members of a lab. It has a maximum size of 3, and uses {@code $Latest}.
 * It records an operator's requests to {@link #url}, and acts on them in {@link #refresh} and {@link #resize}.
 */
public final class RefreshingGroup implements AutoCloseable {
    /** On this image, {@code etcd-watch} runs but etcd never starts. */
    static final String BROKEN_IMAGE = "ami-broken";

    private static final Duration PATIENCE = Duration.ofMinutes(2);

    private final EtcdLab lab;
    private final IamProxy api = IamProxy.before(Moto.shared().url());
    private final Map<Node, Watcher> watchers = new HashMap<>();
    private final List<Map<String, String>> hooks = new ArrayList<>();
    /** The image of each version of the launch template. */
    private final List<String> images = new ArrayList<>(List.of("ami-first", "ami-old"));

    private String version = "$Latest";
    private int maxSize = 3;
    private int desired;
    private String watchOptions = "";
    private Map<String, String> refresh = Map.of();
    private String status = "";

    RefreshingGroup(EtcdLab lab) {
        this.lab = lab;
        desired = lab.nodes().size();
        on(
                "autoscaling:DescribeAutoScalingGroups",
                call -> "<AutoScalingGroups><member><LaunchTemplate><Version>" + version
                        + "</Version></LaunchTemplate></member></AutoScalingGroups>");
        on(
                "autoscaling:DescribeInstanceRefreshes",
                call -> "<InstanceRefreshes><member><Status>" + status + "</Status></member></InstanceRefreshes>");
        on(
                "ec2:DescribeLaunchTemplateVersions",
                call -> "<launchTemplateVersionSet><item><versionNumber>" + number(call.get("LaunchTemplateVersion.1"))
                        + "</versionNumber></item></launchTemplateVersionSet>");
        on("ec2:CreateLaunchTemplateVersion", this::createVersion);
        on("autoscaling:UpdateAutoScalingGroup", this::update);
        on("autoscaling:StartInstanceRefresh", this::startRefresh);
        on("autoscaling:PutLifecycleHook", call -> {
            hooks.add(call);
            watchers.values().forEach(watcher -> addHook(watcher, call));
            return "";
        });
    }

    /** Returns a successful response of Auto Scaling or EC2. */
    public static Response response(IamRequest request, String content) {
        String operation = request.parameters().get("Action");
        String result = request.action().startsWith("ec2:")
                ? content
                : "<%1$sResult>%2$s</%1$sResult>".formatted(operation, content);
        return new Response(200, "<%1$sResponse>%2$s</%1$sResponse>".formatted(operation, result));
    }

    private void on(String action, Function<Map<String, String>, String> operation) {
        api.answer(action, request -> {
            synchronized (this) {
                try {
                    request.parameters()
                            .forEach((name, value) -> require(
                                    !name.matches(".*(AutoScalingGroupName|LaunchTemplateName).*")
                                            || value.equals("etcd"),
                                    value + " does not exist"));
                    return response(request, operation.apply(request.parameters()));
                } catch (IllegalArgumentException e) {
                    return Response.error(400, "ValidationError", e.getMessage());
                }
            }
        });
    }

    private static void require(boolean isValid, String problem) {
        if (!isValid) {
            throw new IllegalArgumentException(problem);
        }
    }

    private int number(String name) {
        return name.equals("$Latest") ? images.size() : Integer.parseInt(name);
    }

    private String createVersion(Map<String, String> call) {
        require(
                number(call.getOrDefault("SourceVersion", "0")) == number(version),
                "the new version would lack the settings of the group's version");
        images.add(call.get("LaunchTemplateData.ImageId"));
        return "<launchTemplateVersion><versionNumber>" + images.size() + "</versionNumber></launchTemplateVersion>";
    }

    private String update(Map<String, String> call) {
        int newMax = Integer.parseInt(call.getOrDefault("MaxSize", "" + maxSize));
        int newDesired = Integer.parseInt(call.getOrDefault("DesiredCapacity", "" + desired));
        require(newDesired <= newMax, "the desired capacity is above the maximum size");
        maxSize = newMax;
        desired = newDesired;
        version = call.getOrDefault("LaunchTemplate.Version", version);
        return "";
    }

    private String startRefresh(Map<String, String> call) {
        require(
                "100".equals(call.get("Preferences.MinHealthyPercentage"))
                        && "100".equals(call.get("Preferences.MaxHealthyPercentage"))
                        && "true".equals(call.get("Preferences.AutoRollback")),
                "this stand-in only launches one instance before each termination, and rolls a failure back");
        require(!version.startsWith("$"), "a rollback needs a numbered version");
        require(call.containsKey("DesiredConfiguration.LaunchTemplate.Version"), "a rollback needs a configuration");
        refresh = call;
        status = "InProgress";
        return "<InstanceRefreshId>1</InstanceRefreshId>";
    }

    /** Returns the endpoint for the AWS CLI. */
    URI url() {
        return api.url();
    }

    /** Returns the image that the next replacement would get, and the version that the group names. */
    synchronized String template() {
        return images.get(number(version) - 1) + " " + version;
    }

    /** Starts {@code --watch} with these options on the running nodes, and later on each new node. */
    synchronized List<Watcher> watchWith(String options) {
        watchOptions = options;
        return lab.nodes().stream().map(node -> prepareWatcher(node).start()).toList();
    }

    /** Carries out the instance refresh that was started. */
    synchronized void refresh() {
        assertThat(status).isEqualTo("InProgress");
        String target = refresh.get("DesiredConfiguration.LaunchTemplate.Version");
        for (Node old : lab.nodes()) {
            List<Node> added = launch(desired + 1);
            if (images.get(number(target) - 1).equals(BROKEN_IMAGE)) {
                abandon(added.get(0));
                status = "RollbackSuccessful";
                return;
            }
            bringIntoService(added);
            terminate(List.of(old));
        }
        version = target;
        status = "Successful";
    }

    /** Launches or terminates instances, all at once, until the group has its desired capacity. */
    synchronized void resize() {
        List<Node> nodes = lab.nodes();
        if (desired > nodes.size()) {
            bringIntoService(launch(desired));
        } else {
            terminate(nodes.subList(desired, nodes.size()));
        }
    }

    private List<Node> launch(int capacity) {
        assertThat(capacity).isLessThanOrEqualTo(maxSize);
        List<Node> added = lab.scale(capacity);
        for (Node node : added) {
            Watcher watcher = prepareWatcher(node);
            watcher.hooks.launch();
            watcher.start();
        }
        return added;
    }

    private void bringIntoService(List<Node> nodes) {
        lab.startAll(nodes, "--wait", "80s");
        awaitCompletion(nodes, "join CONTINUE");
    }

    /** Lets the launch hook time out. */
    private void abandon(Node node) {
        Watcher watcher = watchers.get(node);
        watcher.run.says("the local member is unavailable").says("lifecycle hook found", 2);
        assertThat(watcher.hooks.completions()).isEmpty();
        assertThat(hooks)
                .filteredOn(RefreshingGroup::isLaunchHook)
                .extracting(hook -> hook.get("DefaultResult"))
                .containsExactly("ABANDON");
        remove(node);
    }

    private void terminate(List<Node> nodes) {
        nodes.forEach(node -> watchers.get(node).hooks.terminate());
        awaitCompletion(nodes, "leave CONTINUE");
        assertThat(lab.members()).noneMatch(member -> nodes.stream().anyMatch(node -> node.id.equals(member.name())));
        nodes.forEach(this::remove);
    }

    private void awaitCompletion(List<Node> nodes, String completion) {
        for (Watcher watcher : nodes.stream().map(watchers::get).toList()) {
            await().atMost(PATIENCE)
                    .untilAsserted(() -> assertThat(watcher.hooks.completions())
                            .as("%s", watcher)
                            .contains(completion));
        }
    }

    private void remove(Node node) {
        watchers.remove(node).close();
        lab.retire(node);
    }

    private Watcher prepareWatcher(Node node) {
        List<String> options = new ArrayList<>(lab.options(node.dataDir));
        options.addAll(List.of("--asg", lab.group));
        Watcher watcher = new Watcher(node.id, node.address, options, watchOptions);
        hooks.forEach(hook -> addHook(watcher, hook));
        watchers.put(node, watcher);
        return watcher;
    }

    private static void addHook(Watcher watcher, Map<String, String> hook) {
        if (isLaunchHook(hook)) {
            watcher.hooks.launchHook(hook.get("LifecycleHookName"));
        } else {
            watcher.hooks.terminationHook(hook.get("LifecycleHookName"));
        }
    }

    private static boolean isLaunchHook(Map<String, String> hook) {
        return hook.get("LifecycleTransition").equals("autoscaling:EC2_INSTANCE_LAUNCHING");
    }

    @Override
    public synchronized void close() {
        watchers.values().forEach(Watcher::close);
        api.close();
    }
}
