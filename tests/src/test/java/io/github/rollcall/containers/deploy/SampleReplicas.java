package io.github.rollcall.containers.deploy;

import io.github.rollcall.containers.discovery.Announcement;
import io.github.rollcall.containers.discovery.DrainingName;
import io.github.rollcall.containers.replica.Mount;
import io.github.rollcall.containers.replica.Replica;
import io.github.rollcall.loadbalancer.Member;
import io.github.rollcall.loadbalancer.MemberHealth;
import io.github.rollcall.loadbalancer.MemberHealth.State;
import io.github.rollcall.membership.BalancerKey;
import io.github.rollcall.membership.ConfigPath;
import io.github.rollcall.membership.MemberKey;
import io.github.rollcall.membership.internal.KeyLinger;
import io.github.rollcall.membership.internal.MemberReading;
import io.github.rollcall.tool.ExitCode;
import io.github.rollcall.tool.RollcallException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Builds replicas and their readings from the cells of a table. Commas separate replicas, which are named old1, new1 and so on.
 *
 * <p>A replica is a list of words. {@code api=IN_SERVICE} is a target and its reading, and {@code api} alone is absent. The target
 * {@code elb} is a classic load balancer, and {@code single} has that class. {@code hand=STATE} is the reading of the replica's port
 * in the groups that it does not name. The other words are states, flags and file names.
 */
final class SampleReplicas {
    private final Map<Announcement, String> states = new HashMap<>();
    private final Map<Integer, String> manualStates = new HashMap<>();
    private int nextPort = 21_200;

    final List<Replica> old;
    final List<Replica> release;
    final MemberStates aws;

    SampleReplicas(String oldCell, String newCell) {
        old = parse("old", oldCell);
        release = parse("new", newCell);
        Map<Announcement, MemberReading> readings = new HashMap<>();
        HandoverRule.membersToRead(old, release).forEach(member -> {
            String state = states.getOrDefault(
                    member, manualStates.getOrDefault(member.member().member().port(), "ABSENT"));
            if (!state.equals("unverified")) {
                readings.put(member, reading(member, state));
            }
        });
        aws = new MemberStates(readings, Map.of());
    }

    private static MemberReading reading(Announcement member, String state) {
        return switch (state) {
            case "missing" -> MemberReading.missing();
            case "denied" -> new MemberReading.Unknown(new RollcallException(ExitCode.REFUSED, "denied"));
            case "down" -> new MemberReading.Unknown(new RollcallException(ExitCode.UNAVAILABLE, "down"));
            default ->
                new MemberReading.Known(new MemberHealth(member.member().member(), State.valueOf(state), state, ""));
        };
    }

    private List<Replica> parse(String prefix, String cell) {
        List<Replica> replicas = new ArrayList<>();
        for (String one : cell == null ? new String[0] : cell.split(",", -1)) {
            replicas.add(
                    replica(prefix + (replicas.size() + 1), List.of(one.strip().split(" +", -1))));
        }
        return replicas;
    }

    private Replica replica(String name, List<String> words) {
        int port = words.contains("fixed") ? 3000 : nextPort++;
        Replica.State state = Replica.State.READY;
        List<Announcement> members = new ArrayList<>();
        List<Replica.Source> files = new ArrayList<>();
        for (String word : words) {
            String[] parts = (word + "=ABSENT").split("=", -1);
            if (word.matches("[A-Z]+")) {
                state = Replica.State.valueOf(word);
            } else if (word.contains(".")) {
                Path folder = Path.of("/", name);
                files.add(new Replica.Source(
                        word.endsWith(".env") ? "--env-file" : "--file",
                        folder.resolve(word).toString(),
                        word));
            } else if (parts[0].equals("hand")) {
                manualStates.put(port, parts[1]);
            } else if (!word.matches("fixed|renamed|restarted|unchecked|invalid|own|anonymous")) {
                Announcement member = member(parts[0], "i-1", port);
                members.add(member);
                states.put(member, parts[1]);
            }
        }
        return new Replica(
                name,
                name + (words.contains("renamed") ? DrainingName.SUFFIX : ""),
                state,
                words.contains("restarted"),
                !words.contains("unchecked"),
                members,
                words.contains("invalid") ? List.of("a label is ignored") : List.of(),
                state.isUp() && !words.contains("own") ? Set.of(port) : Set.of(),
                words.contains("fixed") ? Set.of(port) : Set.of(),
                words.contains("own") ? List.of(new Member("10.0.0.9", port)) : List.of(),
                words.contains("elb") ? Set.of(target("elb")) : Set.of(),
                new Replica.Addresses(List.of(), List.of()),
                List.of(new Mount("/data", Mount.Kind.VOLUME, words.contains("anonymous") ? name : "shared", false)),
                List.of(),
                new Replica.Origin(files, "/" + name, false, name, Optional.empty(), ""));
    }

    static Announcement member(String group, String id, int port) {
        BalancerKey key = BalancerKey.parse(target(group) + (group.equals("single") ? "/single" : "/multiple"));
        return new Announcement(
                ConfigPath.of(ConfigPath.DEFAULT),
                new MemberKey(key, new Member(id, group.equals("elb") ? null : port)));
    }

    static String target(String group) {
        return (group.equals("elb") ? "elb" : "alb") + "/us-east-1/" + group;
    }

    /** Returns the default options with these words, such as {@code leave=api} or {@code adopt}. */
    static DeployRequest request(String cell) {
        List<String> words = cell == null ? List.of() : List.of(cell.split(" +", -1));
        Function<String, Stream<String>> values = name -> words.stream()
                .filter(word -> word.startsWith(name + "="))
                .map(word -> word.substring(name.length() + 1));
        return new DeployRequest(
                "api",
                values.apply("leave").map(SampleReplicas::target).collect(Collectors.toSet()),
                values.apply("unverified").map(SampleReplicas::target).collect(Collectors.toSet()),
                words.contains("no-target"),
                words.contains("adopt"),
                values.apply("replicas").map(Integer::valueOf).findFirst(),
                Set.copyOf(words),
                Duration.ofSeconds(30),
                values.apply("linger")
                        .map(seconds -> KeyLinger.fixed(Duration.ofSeconds(Long.parseLong(seconds))))
                        .findFirst()
                        .orElseGet(KeyLinger::byTarget),
                Duration.ofMinutes(
                        values.apply("minutes").map(Long::valueOf).findFirst().orElse(5L)));
    }
}
