package io.github.rollcall.harness.aws;

import io.github.rollcall.loadbalancer.internal.cordon.Cordon;
import io.github.rollcall.loadbalancer.internal.cordon.CordonTags;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;

/** An instance in EC2. It runs until a test changes its state. Thread-safe. */
public final class StandInInstance {
    final String id;
    final History<Map<String, String>> tags = new History<>();
    String state = "running";
    String vpc = StrictAws.VPC;
    List<String> addresses = List.of();
    List<String> prefixes = List.of();
    private final StrictAws aws;

    StandInInstance(StrictAws aws, String id) {
        this.aws = aws;
        this.id = id;
        tags.set(History.ALWAYS, Map.of());
    }

    /** Sets the private addresses. The first is the primary address. */
    public StandInInstance addresses(String... ips) {
        return change(() -> addresses = List.of(ips));
    }

    /** Sets the delegated prefixes, such as {@code 10.0.1.16/28}. */
    public StandInInstance prefixes(String... cidrs) {
        return change(() -> prefixes = List.of(cidrs));
    }

    /** Moves the instance to another VPC than that of the target groups. */
    public StandInInstance inVpc(String other) {
        return change(() -> vpc = other);
    }

    /** Sets EC2's name of the state, such as {@code terminated}. */
    public StandInInstance state(String name) {
        return change(() -> state = name);
    }

    /** Creates or overwrites tags now. A read that lags does not show them yet. */
    public StandInInstance tag(Map<String, String> added) {
        return edit(current -> current.putAll(added));
    }

    /** Writes a cordon in place of the one with its ID. */
    public StandInInstance cordon(Cordon cordon) {
        return edit(current -> {
            current.keySet().removeIf(key -> CordonTags.isOf(cordon.id(), key));
            current.putAll(CordonTags.format(id, cordon));
        });
    }

    /** Deletes all cordons, without registering their members. */
    public StandInInstance deleteCordons() {
        return edit(current -> current.keySet().removeIf(key -> key.startsWith(CordonTags.PREFIX)));
    }

    /** Returns the true tags. */
    public Map<String, String> tags() {
        return aws.locked(() -> tags.at(aws.now()));
    }

    /** Returns the true cordons. */
    public List<Cordon> cordons() {
        return CordonTags.parse(id, tags());
    }

    StandInInstance edit(Consumer<Map<String, String>> edit) {
        return change(() -> {
            Map<String, String> edited = new TreeMap<>(tags());
            edit.accept(edited);
            tags.set(aws.now(), Collections.unmodifiableMap(edited));
        });
    }

    private StandInInstance change(Runnable change) {
        return aws.locked(() -> {
            change.run();
            return this;
        });
    }
}
