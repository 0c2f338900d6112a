package io.github.rollcall.loadbalancer.internal.cordon;

import static org.assertj.core.api.Assertions.assertThat;

import io.github.rollcall.aws.AwsClients;
import io.github.rollcall.aws.Ec2Query;
import io.github.rollcall.aws.internal.Ec2Tags;
import io.github.rollcall.ec2.InstanceMetadataClient;
import io.github.rollcall.harness.Cordons;
import io.github.rollcall.harness.Simulation;
import io.github.rollcall.harness.aws.StrictAws;
import io.github.rollcall.loadbalancer.internal.cordon.Cordon.Kind;
import io.github.rollcall.loadbalancer.internal.cordon.Cordon.Removed;
import io.github.rollcall.loadbalancer.internal.cordon.Cordon.Run;
import io.github.rollcall.loadbalancer.internal.cordon.Cordon.Scope;
import io.github.rollcall.loadbalancer.internal.cordon.Cordon.State;
import io.github.rollcall.loadbalancer.internal.cordon.Cordon.Task;
import io.github.rollcall.tool.Digests;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The format of a cordon, its rules, and its reading. */
class CordonTest {
    private static final String ID = "i-0123456789abcdef0";
    private static final Instant NOW = Instant.parse("2027-01-09T08:00:00Z");
    private static final Placement WEB = Placement.inGroup("web", ID, 8080);
    private static final Placement NEW_PORT = Placement.inGroup("web", ID, 32768);
    private static final Placement CLASSIC = Placement.inClassic("old", ID);
    private static final Placement ADDRESS = Placement.inGroup("ips", "10.0.0.5", 80);

    private static Cordon cordon(Kind kind, Scope scope, Task task, Placement... members) {
        return new Cordon(
                "5f0c1a2b",
                kind,
                State.IN_FORCE,
                scope,
                new Cordon.Origin("operator", NOW, "bad disk", task),
                Optional.of(NOW),
                Stream.of(members)
                        .map(member -> new Removed(member, !member.equals(CLASSIC)))
                        .toList());
    }

    @Test
    void aMissedRollHasItsOwnTagAndCountsEvenIfItIsDamaged() {
        Cordon missed = cordon(Kind.LASTING, new Scope.Instance(), new Task.Other(), WEB)
                .withMissed(List.of(new Cordon.MissedRoll("colleague", "asg/web and api", NOW)));
        Map<String, String> tags = CordonTags.format(ID, missed);
        String key = CordonTags.missedKey("5f0c1a2b", "asg/web and api");

        assertThat(key).matches("rollcall:cordon:5f0c1a2b:missed:[0-9a-f]{8}");

        assertThat(tags).containsEntry(key, "time=2027-01-09T08:00:00Z owner=colleague roll=asg/web and api");
        assertThat(CordonTags.parse(ID, tags)).containsExactly(missed);
        tags.put(key, "garbage");
        assertThat(CordonTags.parse(ID, tags).getFirst().missed()).hasSize(1);
        assertThat(CordonTags.format(new Cordon.MissedRoll("colleague", "asg/" + "x".repeat(255), NOW)))
                .hasSize(CordonTags.LONGEST_VALUE);
    }

    @Test
    void theFormatIsAsDocumented() {
        Cordon cordon = cordon(Kind.TEMPORARY, new Scope.Instance(), new Task.Job("patch"), WEB, CLASSIC, ADDRESS);
        String members = "elb/old=unhealthy tg/ips:80@10.0.0.5=healthy tg/web:8080=healthy";
        Map<String, String> tags = Map.of(
                "rollcall:cordon:5f0c1a2b",
                "kind=temporary state=in-force scope=instance instance=" + ID
                        + " since=2027-01-09T08:00:00Z owner=operator",
                "rollcall:cordon:5f0c1a2b:reason",
                "bad disk",
                "rollcall:cordon:5f0c1a2b:task",
                "job=patch",
                "rollcall:cordon:5f0c1a2b:renewed",
                "2027-01-09T08:00:00Z",
                "rollcall:cordon:5f0c1a2b:members:" + Digests.of(members, 8),
                members);

        assertThat(CordonTags.format(ID, cordon)).isEqualTo(tags);
        assertThat(CordonTags.parse(ID, tags)).containsExactly(cordon);
    }

    @Test
    void theLongestNamesFitIntoTags() {
        String address = "fd00:1111:2222:3333:4444:5555:6666:7777";
        Cordon cordon = new Cordon(
                "5f0c1a2b",
                Kind.TEMPORARY,
                State.RETURNING,
                new Scope.Ports("tg/" + "n".repeat(32), address),
                new Cordon.Origin("o".repeat(64), NOW, "r".repeat(256), new Task.Roll("tg/web")),
                Optional.empty(),
                IntStream.range(60_000, 60_040)
                        .mapToObj(port -> new Removed(Placement.inGroup("n".repeat(32), address, port), true))
                        .toList());

        Map<String, String> tags = CordonTags.format(ID, cordon);

        assertThat(tags.values()).allMatch(value -> value.length() <= 256);
        assertThat(tags.keySet()).allMatch(key -> key.matches("[\\w+\\-=.,:@]{1,128}"));
        assertThat(CordonTags.parse(ID, tags)).containsExactly(cordon);
    }

    @Test
    void theScopeDecidesWhatIsCovered() {
        List<Placement> all = List.of(WEB, NEW_PORT, CLASSIC, ADDRESS);
        Function<Scope, Cordon> of = scope -> cordon(Kind.LASTING, scope, new Task.Other(), WEB);

        assertThat(all).allMatch(of.apply(new Scope.Instance())::covers);
        assertThat(all).filteredOn(of.apply(new Scope.Members())::covers).containsExactly(WEB);
        assertThat(all)
                .filteredOn(of.apply(new Scope.Ports("tg/web", ID))::covers)
                .containsExactly(WEB, NEW_PORT);
        assertThat(of.apply(new Scope.Members()).coversInstance()).isFalse();
    }

    @Test
    void onlyAReturningCordonCoversNothing() {
        Cordon failed = Cordons.ofInstance(WEB).with(State.FAILED, Optional.empty());
        Cordon returning = failed.with(State.RETURNING, Optional.empty());

        assertThat(failed).matches(cordon -> cordon.covers(WEB) && cordon.coversInstance());
        assertThat(returning)
                .matches(cordon -> !cordon.covers(WEB) && !cordon.coversInstance() && cordon.concerns(WEB));
    }

    @ParameterizedTest
    @CsvSource({
        "TEMPORARY, IN_FORCE, 89, RUNNING",
        "TEMPORARY, IN_FORCE, 90, ABANDONED",
        "TEMPORARY, IN_FORCE, , ABANDONED",
        "TEMPORARY, FAILED, 0, ABANDONED",
        "LASTING, IN_FORCE, , FINISHED",
        "LASTING, IN_FORCE, 90, ABANDONED",
        "LASTING, RETURNING, 1, RUNNING",
        "LASTING, RETURNING, , ABANDONED"
    })
    void aRunIsJudgedByItsRenewal(Kind kind, State state, Integer age, Run expected) {
        Cordon cordon = cordon(kind, new Scope.Instance(), new Task.Other())
                .with(state, Optional.ofNullable(age).map(NOW::minusSeconds));

        assertThat(cordon.run(NOW)).isEqualTo(expected);
    }

    @Test
    void anUnreadableCordonKeepsTheWholeInstanceOut() {
        List<Cordon> cordons = CordonTags.parse(
                ID, Map.of("rollcall:cordon:x", "kind=later since=soon ==", "rollcall:cordon:x:reason", "a\u001b[2Jb"));

        assertThat(cordons)
                .singleElement()
                .matches(Cordon::coversInstance)
                .matches(one -> one.run(NOW) == Run.FINISHED);
        assertThat(cordons.getFirst().describe()).endsWith("a\\x1b[2Jb");
    }

    @Test
    void copiedTagsAndLateRenewalsAreNoCordon() {
        assertThat(CordonTags.parse("i-copy", CordonTags.format(ID, Cordons.ofInstance(WEB))))
                .isEmpty();
        assertThat(CordonTags.parse(ID, CordonTags.renewal("gone", NOW))).isEmpty();
    }

    @Test
    void membersWithoutTheirCordonStillHaveToReturn() {
        assertThat(CordonTags.parse(ID, CordonTags.members(ID, "gone", List.of(new Removed(WEB, true)))))
                .singleElement()
                .matches(one -> one.run(NOW) == Run.ABANDONED && !one.covers(WEB) && one.concerns(WEB));
    }

    @Test
    void aRegionMatchesAddressesWithinTheirVpcAndOmitsTerminatedInstances() {
        try (Simulation simulation = new Simulation()) {
            StrictAws aws = new StrictAws(simulation);
            aws.instance(ID).addresses("10.0.0.5").inVpc("vpc-a").cordon(Cordons.ofInstance());
            aws.instance("i-gone").state("terminated").cordon(Cordons.ofInstance());
            aws.instance("i-serving").tag(Map.of("Name", "web-2"));

            RegionCordons region = new CordonReader(aws.clients("test", 0), StrictAws.REGION).ofRegion();

            assertThat(region.instances()).extracting(InstanceCordons::id).containsExactly(ID);
            assertThat(region.covering(ADDRESS, Optional.of("vpc-a"))).contains(Cordons.ofInstance());
            assertThat(region.covering(ADDRESS, Optional.of("vpc-b"))).isEmpty();
        }
    }

    @Test
    void aDenialEndsTheLastKnownCordonsAndAnOutageKeepsThem() {
        try (Simulation simulation = new Simulation()) {
            StrictAws aws = new StrictAws(simulation);
            aws.instance(ID).cordon(Cordons.ofInstance());
            CordonReader reader = new CordonReader(aws.clients("test", 0), StrictAws.REGION);
            CordonRead<RegionCordons> first =
                    CordonRead.of(reader::ofRegion, RegionCordons.NONE, () -> RegionCordons.NONE);
            aws.fail("DescribeInstances", "ServiceUnavailable", 1);
            CordonRead<RegionCordons> outage = CordonRead.of(reader::ofRegion, RegionCordons.NONE, first::cordons);
            aws.deny("DescribeInstances");
            CordonRead<RegionCordons> denial = CordonRead.of(reader::ofRegion, RegionCordons.NONE, first::cordons);

            assertThat(List.of(first, outage, denial))
                    .map(read -> read.getClass().getSimpleName() + " "
                            + read.cordons().instances().size() + " "
                            + read.problem().isPresent())
                    .containsExactly("Read 1 false", "Failed 1 true", "Denied 0 true");
        }
    }

    @Test
    void aCordonIsWrittenReadAndDeletedOverHttp() {
        try (StrictAws aws = StrictAws.inRealTime()) {
            Map<String, String> variables =
                    Map.of("AWS_ACCESS_KEY_ID", "AKIAROLLCALLTEST", "AWS_SECRET_ACCESS_KEY", "test");
            AwsClients clients = new AwsClients(
                    new AwsClients.Settings(StrictAws.REGION, aws.url(), Duration.ofMinutes(1), 0),
                    new InstanceMetadataClient(Map.of("AWS_EC2_METADATA_DISABLED", "true")),
                    variables);
            aws.instance(ID).tag(Map.of("Name", "web-1"));
            CordonReader reader = new CordonReader(clients, StrictAws.REGION);

            Cordons.write(clients, ID, Cordons.ofInstance(WEB));
            assertThat(reader.ofInstance(ID).orElseThrow().cordons()).containsExactly(Cordons.ofInstance(WEB));
            Cordons.delete(clients, ID, Cordons.ofInstance(WEB));
            new Ec2Tags(Ec2Query.of(clients, StrictAws.REGION)).delete(ID, List.of());

            assertThat(aws.instance(ID).tags()).containsOnlyKeys("Name");
        }
    }

    @Test
    void twoCordonsKeepTheirOwnTagsAndAMemberKeepsItsBestRecord() {
        Map<String, String> tags = new HashMap<>(CordonTags.format(ID, Cordons.ofMembers(CLASSIC)));
        tags.putAll(CordonTags.format(ID, Cordons.ofInstance(WEB)));
        tags.putAll(CordonTags.members(ID, "whole", List.of(new Removed(WEB, false), new Removed(ADDRESS, false))));

        List<Cordon> cordons = CordonTags.parse(ID, tags);

        assertThat(cordons.getFirst()).isEqualTo(Cordons.ofMembers(CLASSIC));
        assertThat(cordons.getLast().members()).map(Removed::wasHealthy).containsExactly(false, true);
        assertThat(List.of("rollcall:cordon:a", "rollcall:cordon:a:reason", "rollcall:cordon:ab"))
                .map(key -> CordonTags.isOf("a", key))
                .containsExactly(true, true, false);
    }

    @Test
    void anInstanceAnswersOnlyForItsOwnAddressesAndCoveredMembers() {
        try (Simulation simulation = new Simulation()) {
            StrictAws aws = new StrictAws(simulation);
            aws.instance(ID).addresses("10.0.0.5").cordon(Cordons.ofMembers(WEB));
            CordonReader reader = new CordonReader(aws.clients("test", 0), StrictAws.REGION);

            InstanceCordons host = reader.ofInstance(ID).orElseThrow();

            assertThat(host.owns("10.0.0.6", Optional.empty())).isFalse();
            assertThat(host.covering(NEW_PORT)).isEmpty();
            assertThat(host.coveringInstance()).isEmpty();
            aws.instance(ID).cordon(Cordons.ofInstance());
            assertThat(reader.ofInstance(ID).orElseThrow().coveringInstance()).contains(Cordons.ofInstance());
        }
    }

    @Test
    void aRepeatedFieldAndAnAbsurdTimeCauseNoFailure() {
        Map<String, String> tags = Map.of(
                "rollcall:cordon:x",
                "owner=first owner=second word",
                "rollcall:cordon:x:renewed",
                Instant.MAX.toString());

        Cordon cordon = CordonTags.parse(ID, tags).getFirst();

        assertThat(cordon.origin().owner()).isEqualTo("first");
        assertThat(cordon.run(NOW)).isEqualTo(Run.FINISHED);
    }

    @Test
    void noListOfMembersExceedsTheLengthOfATag() {
        // The first name moves the end of each later entry across the limit, one character at a time.
        for (int length = 1; length <= 32; length++) {
            List<Removed> members = Stream.concat(
                            Stream.of(Placement.inGroup("n".repeat(length), ID, 80)),
                            IntStream.range(8000, 8020).mapToObj(port -> Placement.inGroup("web", ID, port)))
                    .map(member -> new Removed(member, true))
                    .toList();

            assertThat(CordonTags.members(ID, "5f0c1a2b", members).values()).allMatch(value -> value.length() <= 256);
        }
    }
}
