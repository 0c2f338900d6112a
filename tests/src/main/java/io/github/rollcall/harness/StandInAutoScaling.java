package io.github.rollcall.harness;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.NullMarked;

/**
 * An Auto Scaling group with one instance and its lifecycle hooks, which moto lacks. It follows AWS's API model: the
 * instance waits until every hook of the transition is completed, and a call for a hook that is not waiting fails with
 * {@code ValidationError}. {@link AwsProxy#with} puts it behind the proxy. Thread-safe.
 */
@NullMarked
public final class StandInAutoScaling implements AutoCloseable {
    /** The name of the group. */
    public static final String GROUP = "web";

    static final List<String> OPERATIONS = List.of(
            "DescribeAutoScalingInstances",
            "DescribeLifecycleHooks",
            "RecordLifecycleActionHeartbeat",
            "CompleteLifecycleAction");

    private static final String LAUNCHING = "autoscaling:EC2_INSTANCE_LAUNCHING";
    private static final String TERMINATING = "autoscaling:EC2_INSTANCE_TERMINATING";

    private record Response(int status, String xml) {}

    private final HttpServer server;
    private final String instanceId;
    private final MetadataServer metadata;
    private final Map<String, String> transitions = new LinkedHashMap<>();
    private final Set<String> waitingFor = new HashSet<>();
    private final List<String> heartbeats = new ArrayList<>();
    private final List<String> completions = new ArrayList<>();
    private String state = "InService";
    private String stateAfterHooks = "InService";

    /** Starts a group whose instance is in service. Transitions set the target state in the metadata service. */
    public StandInAutoScaling(String instanceId, MetadataServer metadata) {
        this.instanceId = instanceId;
        this.metadata = metadata;
        metadata.targetState("InService");
        try {
            server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        server.createContext("/", this::handle);
        server.start();
    }

    /** Adds a launch hook. */
    public synchronized StandInAutoScaling launchHook(String name) {
        transitions.put(name, LAUNCHING);
        return this;
    }

    /** Adds a termination hook. */
    public synchronized StandInAutoScaling terminationHook(String name) {
        transitions.put(name, TERMINATING);
        return this;
    }

    /** Moves the instance towards service, as after a launch, standby or a warm pool. It waits for the launch hooks. */
    public synchronized StandInAutoScaling launch() {
        return transition(LAUNCHING, "Pending:Wait", "InService", "InService");
    }

    /** Moves a new instance into a warm pool. It waits for the launch hooks. */
    public synchronized StandInAutoScaling launchIntoWarmPool() {
        return transition(LAUNCHING, "Warmed:Pending:Wait", "Warmed:Running", "Warmed:Running");
    }

    /** Returns the instance from service to a warm pool. It waits for the termination hooks. */
    public synchronized StandInAutoScaling returnToWarmPool() {
        return transition(TERMINATING, "Warmed:Pending:Wait", "Warmed:Running", "Warmed:Running");
    }

    /** Sets the target state to {@code Terminated} before the instance waits. {@link #terminate} then starts the wait. */
    public synchronized StandInAutoScaling announceTermination() {
        state = "Terminating";
        metadata.targetState("Terminated");
        return this;
    }

    /** Scales the instance in. It waits for the termination hooks. */
    public synchronized StandInAutoScaling terminate() {
        return transition(TERMINATING, "Terminating:Wait", "Terminating:Proceed", "Terminated");
    }

    /** Puts the instance on standby, which involves no hook. */
    public synchronized StandInAutoScaling standby() {
        state = "Standby";
        metadata.targetState("Standby");
        return this;
    }

    private StandInAutoScaling transition(String transition, String waiting, String afterHooks, String target) {
        waitingFor.clear();
        transitions.forEach((name, kind) -> {
            if (kind.equals(transition)) {
                waitingFor.add(name);
            }
        });
        stateAfterHooks = afterHooks;
        state = waitingFor.isEmpty() ? afterHooks : waiting;
        metadata.targetState(target);
        return this;
    }

    /** Returns the instance's lifecycle state, such as {@code Terminating:Wait}. */
    public synchronized String state() {
        return state;
    }

    /** Returns the hook of each accepted heartbeat. */
    public synchronized List<String> heartbeats() {
        return List.copyOf(heartbeats);
    }

    /** Returns the accepted completions as {@code HOOK RESULT}, such as {@code drain CONTINUE}. */
    public synchronized List<String> completions() {
        return List.copyOf(completions);
    }

    /** Returns the URL on which it listens. */
    public URI url() {
        return URI.create("http://127.0.0.1:" + server.getAddress().getPort());
    }

    @Override
    public void close() {
        server.stop(0);
    }

    private void handle(HttpExchange exchange) throws IOException {
        try (exchange) {
            Map<String, String> form = new HashMap<>();
            for (String pair :
                    new String(exchange.getRequestBody().readAllBytes(), StandardCharsets.UTF_8).split("&", -1)) {
                String[] parts = pair.split("=", 2);
                form.put(parts[0], parts.length == 2 ? URLDecoder.decode(parts[1], StandardCharsets.UTF_8) : "");
            }
            Response response = respond(form);
            byte[] body = response.xml().getBytes(StandardCharsets.UTF_8);
            exchange.getResponseHeaders().set("Content-Type", "text/xml");
            exchange.sendResponseHeaders(response.status(), body.length);
            exchange.getResponseBody().write(body);
        }
    }

    private synchronized Response respond(Map<String, String> form) {
        String action = form.getOrDefault("Action", "");
        if (action.equals("DescribeAutoScalingInstances")) {
            String member = "<member><InstanceId>%s</InstanceId><AutoScalingGroupName>%s</AutoScalingGroupName>"
                            .formatted(instanceId, GROUP)
                    + "<LifecycleState>" + state + "</LifecycleState></member>";
            return result(
                    action,
                    "<AutoScalingInstances>" + (form.containsValue(instanceId) ? member : "")
                            + "</AutoScalingInstances>");
        }
        if (!GROUP.equals(form.get("AutoScalingGroupName"))) {
            return invalid("Group " + form.get("AutoScalingGroupName") + " not found");
        }
        if (action.equals("DescribeLifecycleHooks")) {
            return result(action, "<LifecycleHooks>" + describeHooks() + "</LifecycleHooks>");
        }
        String hook = form.getOrDefault("LifecycleHookName", "");
        if (form.containsKey("LifecycleActionToken")) {
            return invalid("No active Lifecycle Action found with token " + form.get("LifecycleActionToken"));
        }
        if (!instanceId.equals(form.get("InstanceId")) || !waitingFor.contains(hook)) {
            return invalid("No active Lifecycle Action found with instance ID " + form.get("InstanceId"));
        }
        if (action.equals("RecordLifecycleActionHeartbeat")) {
            heartbeats.add(hook);
        } else {
            complete(hook, form.getOrDefault("LifecycleActionResult", ""));
        }
        return result(action, "");
    }

    private void complete(String hook, String result) {
        completions.add(hook + " " + result);
        waitingFor.remove(hook);
        if (result.equals("ABANDON")) {
            waitingFor.clear();
            state = "Terminating:Proceed";
        } else if (waitingFor.isEmpty()) {
            state = stateAfterHooks;
        }
    }

    private String describeHooks() {
        return transitions.entrySet().stream()
                .map(hook -> "<member><LifecycleHookName>" + hook.getKey() + "</LifecycleHookName><LifecycleTransition>"
                        + hook.getValue() + "</LifecycleTransition><HeartbeatTimeout>30</HeartbeatTimeout></member>")
                .collect(Collectors.joining());
    }

    private static Response result(String action, String content) {
        return new Response(
                200,
                "<" + action + "Response xmlns=\"http://autoscaling.amazonaws.com/doc/2011-01-01/\"><" + action
                        + "Result>" + content + "</" + action + "Result></" + action + "Response>");
    }

    private static Response invalid(String message) {
        return new Response(
                400,
                "<ErrorResponse><Error><Type>Sender</Type><Code>ValidationError</Code><Message>" + message
                        + "</Message></Error><RequestId>0</RequestId></ErrorResponse>");
    }
}
