package io.github.rollcall.harness.aws;

import java.time.Duration;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import software.amazon.awssdk.services.route53.model.Change;
import software.amazon.awssdk.services.route53.model.ChangeAction;
import software.amazon.awssdk.services.route53.model.ResourceRecord;
import software.amazon.awssdk.services.route53.model.ResourceRecordSet;

/** A zone of Route 53. A change is listed immediately, and reaches the name servers later. Thread-safe. */
public final class HostedZone {
    private final StrictAws aws;
    private final History<NavigableMap<String, ResourceRecordSet>> versions = new History<>();
    private volatile Duration pendingFor = Duration.ofMinutes(1);

    HostedZone(StrictAws aws) {
        this.aws = aws;
        versions.set(History.ALWAYS, new TreeMap<>());
    }

    /** Sets how long a change is {@code PENDING}. The default is 60 seconds. */
    public HostedZone pendingFor(Duration time) {
        pendingFor = time;
        return this;
    }

    /** Returns the addresses of a name that the API lists. */
    public Set<String> listed(String name) {
        return aws.locked(() -> addresses(name, aws.now()));
    }

    /** Returns the addresses of a name that the name servers return. */
    public Set<String> served(String name) {
        return aws.locked(() -> addresses(name, aws.now() - pendingFor.toNanos()));
    }

    private Set<String> addresses(String name, long time) {
        return List.of("A", "AAAA").stream()
                .map(type -> versions.at(time).get(key(name, type, null)))
                .filter(Objects::nonNull)
                .flatMap(set -> values(set).stream())
                .collect(Collectors.toSet());
    }

    NavigableMap<String, ResourceRecordSet> records() {
        return versions.at(aws.now());
    }

    /** Applies all changes or none, and returns when they are in sync. */
    long apply(List<Change> changes) {
        NavigableMap<String, ResourceRecordSet> next = new TreeMap<>(records());
        int size = 0;
        for (Change change : changes) {
            ResourceRecordSet set = change.resourceRecordSet().toBuilder()
                    .name(canonical(change.resourceRecordSet().name()))
                    .build();
            size += set.resourceRecords().size() * (change.action() == ChangeAction.UPSERT ? 2 : 1);
            apply(change.action(), set, next);
        }
        require(size <= 1_000, "Number of records limit of 1000 exceeded.");
        versions.set(aws.now(), next);
        return aws.now() + pendingFor.toNanos();
    }

    private static void apply(
            ChangeAction action, ResourceRecordSet set, NavigableMap<String, ResourceRecordSet> sets) {
        String key = key(set.name(), set.typeAsString(), set.setIdentifier());
        String subject = "resource record set [name='" + set.name() + "', type='" + set.typeAsString() + "']";
        ResourceRecordSet old = sets.get(key);
        if (action == ChangeAction.DELETE) {
            require(old != null, "Tried to delete " + subject + " but it was not found");
            require(
                    values(old).equals(values(set)) && Objects.equals(old.ttl(), set.ttl()),
                    "Tried to delete " + subject + " but the values provided do not match the current values");
            sets.remove(key);
            return;
        }
        int count = set.resourceRecords().size();
        require(action == ChangeAction.UPSERT || old == null, "Tried to create " + subject + " but it already exists");
        require(count > 0 || set.aliasTarget() != null, "The " + subject + " has no values");
        require(count <= 400, "The " + subject + " has more than 400 values");
        require(count == values(set).size(), "Duplicate Resource Record in " + subject);
        sets.put(key, set);
    }

    private static void require(boolean condition, String message) {
        if (!condition) {
            throw Api.error("InvalidChangeBatch", "[" + message + "]");
        }
    }

    private static Set<String> values(ResourceRecordSet set) {
        return set.resourceRecords().stream().map(ResourceRecord::value).collect(Collectors.toSet());
    }

    private static String canonical(String name) {
        return (name.endsWith(".") ? name : name + ".").toLowerCase(Locale.ROOT).replace("*", "\\052");
    }

    /** Route 53 sorts record sets by their labels in reverse order, and then by type. */
    static String key(String name, String type, String identifier) {
        List<String> labels = Arrays.asList(canonical(name).split("\\.", 0));
        Collections.reverse(labels);
        return String.join(".", labels) + ". " + Objects.toString(type, "") + " " + Objects.toString(identifier, "");
    }
}
