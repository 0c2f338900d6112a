package io.github.rollcall.lifecycle;

import io.github.rollcall.loadbalancer.ScriptedHealth;
import java.time.Duration;
import java.util.Optional;
import java.util.function.Consumer;

/** Stands in for Auto Scaling without its SDK. Each field sets a response, which can be a {@link ScriptedHealth#error}. */
final class ScriptedHooks implements HookApi {
    /** The heartbeat timeout in seconds. */
    String timeout = "30";

    /** The name of the {@link HookApi.Outcome} of a heartbeat or a completion. */
    String outcome = "ACCEPTED";

    String state = "Terminating";
    String group = "web";

    private final Consumer<String> calls;

    ScriptedHooks(Consumer<String> calls) {
        this.calls = calls;
    }

    private String respond(String call, String response) {
        calls.accept(call);
        ScriptedHealth.error(response).ifPresent(error -> {
            throw error;
        });
        return response;
    }

    @Override
    public Duration check(Hook hook) {
        return Duration.ofSeconds(Long.parseLong(respond("check", timeout)));
    }

    @Override
    public Duration heartbeatTimeout(Hook hook) {
        return check(hook);
    }

    @Override
    public String lifecycleState() {
        return respond("state", state);
    }

    @Override
    public Optional<String> findLifecycleState() {
        return Optional.of(lifecycleState());
    }

    @Override
    public Optional<String> knownGroup() {
        return Optional.of(group);
    }

    @Override
    public Outcome heartbeat(Hook hook) {
        return Outcome.valueOf(respond("heartbeat", outcome));
    }

    @Override
    public Outcome complete(Hook hook) {
        return Outcome.valueOf(respond(hook.name(), outcome));
    }
}
