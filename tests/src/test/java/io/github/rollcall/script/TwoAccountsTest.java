package io.github.rollcall.script;

import static io.github.rollcall.script.SimulatedScripts.TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;

import io.github.rollcall.aws.internal.InstanceAddresses;
import io.github.rollcall.harness.aws.Balancer;
import io.github.rollcall.loadbalancer.Member;
import io.github.rollcall.script.SimulatedScripts.Result;
import io.github.rollcall.tool.RollcallException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import software.amazon.awssdk.services.elasticloadbalancingv2.model.DescribeTargetGroupsRequest;

/** Runs scripts for two accounts with the same names and addresses, from one state folder. */
class TwoAccountsTest {
    @TempDir
    private Path state;

    private SimulatedScripts production;
    private SimulatedScripts staging;

    @BeforeEach
    void start() {
        production = new SimulatedScripts(state);
        staging = new SimulatedScripts(state);
        production.aws.withoutLimits();
        staging.aws.withoutLimits().account("210987654321");
        production.aws.foreign("i-s1", "i-s2");
        staging.aws.foreign("i-p1", "i-p2");
        staging.aws.notRunning("i-p1").notRunning("i-p2");
        production.useKey("ASIAPRODUCTION");
        staging.useKey("ASIASTAGING");
    }

    @AfterEach
    void stop() {
        production.close();
        staging.close();
    }

    private static Balancer web(SimulatedScripts account, String... ids) {
        Stream.of(ids).forEach(id -> account.hosts.put(id, new InstanceAddresses.Listed(false, Map.of())));
        Balancer web = account.aws.classic("web").with(ids);
        // A script takes out the only member only if it is unhealthy.
        return ids.length == 1 && ids[0].equals("i-p1") ? web.failHealthChecks(ids[0]) : web;
    }

    private void failInProduction(String id) {
        Result failed = production.run(rc -> rc.whileOut(id, TIMEOUT, () -> {
            throw new RollcallException(3, "the patch failed");
        }));
        assertThat(failed.exit()).as(failed.err()).isEqualTo(3);
    }

    /** Runs the manual's loop, and returns the hosts on which the block ran. */
    private static List<String> patchAll(SimulatedScripts account, String balancer) {
        List<String> patched = new ArrayList<>();
        Result result = account.run(rc ->
                rc.members(balancer).forEach(one -> rc.whileOut(one.id(), TIMEOUT, () -> patched.add(one.id()))));
        assertThat(result.exit()).as(result.err()).isZero();
        return patched;
    }

    private Map<Path, String> records() throws IOException {
        Map<Path, String> records = new TreeMap<>();
        try (Stream<Path> files = Files.walk(state)) {
            for (Path file :
                    files.filter(one -> one.toString().endsWith(".properties")).toList()) {
                records.put(file, Files.readString(file));
            }
        }
        return records;
    }

    private void rewriteAsAnEarlierRelease() throws IOException {
        for (Map.Entry<Path, String> record : records().entrySet()) {
            Files.writeString(
                    record.getKey(), record.getValue().replaceAll("(?m)^(credentials|scope|members)=.*\n", ""));
        }
    }

    @ParameterizedTest
    @CsvSource({"true, false", "false, false", "true, true"})
    void aRecordActsOnlyInItsOwnAccountEvenWithAnotherKey(boolean mayUseEc2, boolean isEarlier) throws IOException {
        Balancer web = web(production, "i-p1", "i-p2");
        web(staging, "i-s1", "i-s2");
        failInProduction("i-p2");
        if (isEarlier) {
            rewriteAsAnEarlierRelease();
        }
        if (!mayUseEc2) {
            staging.denyEc2();
        }
        Map<Path, String> before = records();

        List<String> listed = new ArrayList<>();
        Result listing = staging.run(rc -> rc.members("elb/web").forEach(one -> listed.add(one.id())));
        assertThat(listed).containsExactly("i-s1", "i-s2");
        assertThat(listing.err().contains("probably in another account")).isEqualTo(!mayUseEc2);
        if (mayUseEc2) {
            assertThat(patchAll(staging, "elb/web")).isEqualTo(listed);
            assertThat(staging.run(rc -> rc.whileOut("i-p2", TIMEOUT, () -> {})).exit())
                    .isEqualTo(78);
        }
        assertThat(staging.run(rc -> rc.putBack("i-p2", TIMEOUT)).exit()).isNotZero();
        assertThat(staging.aws.classic("web").registered()).hasSize(2);
        assertThat(records()).isEqualTo(before);

        production.useKey("ASIAROTATED");
        assertThat(patchAll(production, "elb/web")).containsExactly("i-p2", "i-p1");
        assertThat(web.registered()).hasSize(2);
    }

    @ParameterizedTest
    @CsvSource({"i-p1 i-p2, false", "i-p1 i-p2, true", "i-p1, false"})
    void aRotatedKeyResumesWithoutEc2(String members, boolean isEarlier) throws IOException {
        Balancer web = web(production, members.split(" ", -1));
        failInProduction("i-p1");
        if (isEarlier) {
            rewriteAsAnEarlierRelease();
        }
        production.useKey("ASIAROTATED");
        production.denyEc2();

        Result result = production.run(rc -> rc.putBack(rc.leftOut("elb/web"), TIMEOUT));

        assertThat(result.err()).doesNotContain("warning");
        assertThat(web.state("i-p1").isRegistered()).isTrue();
    }

    @Test
    void aRotatedKeyResumesAfterAllOtherMembersWereReplaced() {
        Balancer web = web(production, "i-p1", "i-p2");
        failInProduction("i-p2");
        web(production, "i-p3").deregister(new Member("i-p1", null));
        production.simulation.sleep(TIMEOUT);
        production.useKey("ASIAROTATED");

        assertThat(patchAll(production, "elb/web")).containsExactly("i-p2", "i-p3");
        assertThat(web.registered()).hasSize(2);
    }

    @ParameterizedTest
    @CsvSource({"false, false", "true, false", "true, true"})
    void aRotatedKeyResumesWithoutEc2AfterAllOtherMembersWereReplaced(boolean isThrottled, boolean isEarlier)
            throws IOException {
        Balancer web = web(production, "i-p1", "i-p2");
        failInProduction("i-p2");
        if (isEarlier) {
            rewriteAsAnEarlierRelease();
        }
        web(production, "i-p3").deregister(new Member("i-p1", null));
        production.simulation.sleep(TIMEOUT);
        production.useKey("ASIAROTATED");
        if (isThrottled) {
            production.throttleEc2();
        } else {
            production.denyEc2();
        }

        Result result = production.run(rc -> rc.putBack("i-p2", TIMEOUT));

        assertThat(result.exit()).as(result.err()).isZero();
        assertThat(web.state("i-p2").isRegistered()).isTrue();
    }

    @Test
    void anEarlierRecordResumesWithoutEc2AndWithoutAnotherRequest() throws IOException {
        web(production, "i-p1", "i-p2");
        failInProduction("i-p2");
        rewriteAsAnEarlierRelease();
        production.denyEc2();
        int before = production.aws.calls("DescribeInstanceHealth").size();
        List<String> listed = new ArrayList<>();

        production.run(rc -> rc.members("elb/web").forEach(one -> listed.add(one.id())));

        assertThat(listed).containsExactly("i-p2", "i-p1");
        assertThat(production.aws.calls("DescribeInstanceHealth")).hasSize(before + 1);
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void theSameProfileResumesWithoutEc2AfterAllOtherMembersWereReplaced(boolean isThrottled, @TempDir Path aws)
            throws IOException {
        production.useProfile(aws, "ASIAFIRST");
        Balancer web = web(production, "i-p1", "i-p2");
        failInProduction("i-p2");
        web(production, "i-p3").deregister(new Member("i-p1", null));
        production.simulation.sleep(TIMEOUT);
        production.useProfile(aws, "ASIAROTATED");
        if (isThrottled) {
            production.throttleEc2();
        } else {
            production.denyEc2();
        }

        int before = production.aws.calls("DescribeInstanceHealth").size();

        Result result = production.run(rc -> {
            List<Registration> leftOut = rc.leftOut("elb/web");
            assertThat(production.aws.calls("DescribeInstanceHealth"))
                    .as("the profile decides, so the load balancer is only listed")
                    .hasSize(before + 1);
            rc.putBack(leftOut, TIMEOUT);
        });

        assertThat(result.exit()).as(result.err()).isZero();
        assertThat(web.state("i-p2").isRegistered()).isTrue();
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aThrottledEc2DoesNotMakeARecordOurs(boolean isEarlier) throws IOException {
        web(production, "i-p1");
        web(staging);
        failInProduction("i-p1");
        if (isEarlier) {
            rewriteAsAnEarlierRelease();
        }
        staging.throttleEc2();
        Map<Path, String> before = records();
        List<String> listed = new ArrayList<>();

        Result result = staging.run(rc -> rc.members("elb/web").forEach(one -> listed.add(one.id())));

        assertThat(listed).isEmpty();
        assertThat(result.exit()).as(result.err()).isEqualTo(75);
        assertThat(records()).isEqualTo(before);
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void theSameAddressInAnotherAccountNeitherUsesNorDeletesARecord(boolean isTemporary) throws IOException {
        Balancer api = production.aws.ipTargetGroup("api").with("10.0.0.1", "10.0.0.2");
        staging.aws.ipTargetGroup("test").with("10.0.0.1", "10.0.0.2");
        if (isTemporary) {
            failInProduction("10.0.0.2");
        } else {
            assertThat(production
                            .run(rc -> rc.takeOut(rc.registrations("10.0.0.2", ""), TIMEOUT))
                            .exit())
                    .isZero();
        }
        Map<Path, String> before = records();

        assertThat(patchAll(staging, "tg/test")).containsExactly("10.0.0.1", "10.0.0.2");
        Result result = staging.run(rc -> rc.takeOut(rc.registrations("10.0.0.2", ""), TIMEOUT));
        assertThat(result.err()).doesNotContain("tg/api");
        assertThat(records()).containsAllEntriesOf(before);

        production.useKey("ASIAROTATED");
        assertThat(production.run(rc -> rc.putBack("10.0.0.2", TIMEOUT)).exit()).isZero();
        assertThat(api.registered()).hasSize(2);
    }

    @Test
    void aScriptThatFinishesInAnotherAccountDoesNotEndAnInterruptedLoop() throws IOException {
        web(production, "i-p1", "i-p2");
        web(staging, "i-s1", "i-s2");
        production.run(rc -> {
            List<Registration> first = rc.registrations("i-p1", "");
            rc.takeOut(first, TIMEOUT);
            rc.putBack(first, TIMEOUT);
            rc.takeOut(rc.registrations("i-p2", ""), TIMEOUT);
            throw new SimulatedScripts.Kill();
        });
        Map<Path, String> before = records();
        assertThat(before.values()).singleElement().asString().contains("roll=");

        patchAll(staging, "elb/web");

        assertThat(records()).isEqualTo(before);
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "Throttling", "ServiceUnavailable", "AccessDenied"})
    void aTakeOutKeepsTheRecordOfAnotherAccountsGroupOfTheSameName(String error) throws IOException {
        Balancer api = production.aws.ipTargetGroup("api").with("10.0.0.1", "10.0.0.2");
        staging.aws.ipTargetGroup("api");
        Balancer test = staging.aws.ipTargetGroup("test").with("10.0.0.1", "10.0.0.2");
        production.run(rc -> rc.takeOut(rc.registrations("10.0.0.2", ""), TIMEOUT));
        Map<Path, String> before = records();
        if (!error.isEmpty()) {
            staging.aws.fail(
                    request -> request instanceof DescribeTargetGroupsRequest lookup
                            && lookup.names().contains("api"),
                    error);
        }

        Result result = staging.run(rc -> rc.takeOut(rc.registrations("10.0.0.2", ""), TIMEOUT));

        assertThat(result.exit()).as(result.err()).isZero();
        assertThat(test.registered()).hasSize(1);
        assertThat(records()).containsAllEntriesOf(before);
        assertThat(production.run(rc -> rc.putBack("10.0.0.2", TIMEOUT)).exit()).isZero();
        assertThat(api.registered()).hasSize(2);
    }

    @Test
    void anEmptyLoadBalancerDoesNotMakeARecordOurs() throws IOException {
        web(production, "i-p1");
        web(staging);
        failInProduction("i-p1");
        staging.denyEc2();
        Map<Path, String> before = records();
        List<String> patched = new ArrayList<>();

        Result result = staging.run(rc ->
                rc.members("elb/web").forEach(one -> rc.whileOut(List.of(one), TIMEOUT, () -> patched.add(one.id()))));

        assertThat(patched).isEmpty();
        assertThat(result.exit()).as(result.err()).isZero();
        assertThat(result.err()).containsOnlyOnce("probably in another account");
        assertThat(records()).isEqualTo(before);
    }

    @ParameterizedTest
    @ValueSource(strings = {"Throttling", "ServiceUnavailable"})
    void aFailedListingDelaysAPutBackAndDoesNotMakeARecordOurs(String error) throws IOException {
        Balancer web = web(production, "i-p1", "i-p2");
        web(staging, "i-s1");
        failInProduction("i-p2");
        Map<Path, String> before = records();
        production.useKey("ASIAROTATED");
        for (SimulatedScripts account : List.of(staging, production)) {
            account.denyEc2();
            account.aws.fail("DescribeInstanceHealth", error, 2);
        }

        assertThat(staging.run(rc -> rc.putBack("i-p2", TIMEOUT)).exit()).isNotZero();
        assertThat(records()).isEqualTo(before);

        assertThat(production.run(rc -> rc.putBack("i-p2", TIMEOUT)).exit()).isZero();
        assertThat(web.registered()).hasSize(2);
    }

    @Test
    void aRotatedKeyPutsAnInstanceBackWhileEveryReadFails() {
        Balancer web = web(production, "i-p1", "i-p2");
        failInProduction("i-p2");
        production.useKey("ASIAROTATED");
        production.denyEc2();
        production.aws.throttle("DescribeInstanceHealth", TIMEOUT.multipliedBy(9));

        assertThat(production.run(rc -> rc.putBack("i-p2", TIMEOUT)).exit()).isEqualTo(75);
        assertThat(web.registered()).hasSize(2);
    }

    @Test
    void aRotatedKeyResumesAfterAThrottledLookupOfItsGroup() {
        Balancer api = production.aws.ipTargetGroup("api").with("10.0.0.1", "10.0.0.2");
        failInProduction("10.0.0.2");
        production.useKey("ASIAROTATED");
        production.aws.fail("DescribeTargetGroups", "Throttling", 3);

        assertThat(production.run(rc -> rc.putBack("10.0.0.2", TIMEOUT)).exit()).isZero();
        assertThat(api.registered()).hasSize(2);
    }

    @Test
    void aThrottledScriptInAnotherAccountDoesNotEndAnInterruptedLoop() throws IOException {
        production.aws.ipTargetGroup("api").with("10.0.0.1", "10.0.0.2");
        web(staging, "i-s1");
        production.run(rc -> {
            List<Registration> first = rc.registrations("10.0.0.1", "");
            rc.takeOut(first, TIMEOUT);
            rc.putBack(first, TIMEOUT);
            rc.takeOut(rc.registrations("10.0.0.2", ""), TIMEOUT);
            throw new SimulatedScripts.Kill();
        });
        Map<Path, String> before = records();
        staging.aws.throttle("DescribeTargetGroups", TIMEOUT);

        assertThat(staging.run(rc -> rc.members("elb/web")).exit()).isZero();

        assertThat(records()).isEqualTo(before);
    }

    @Test
    void aPutBackByNameInTheWrongAccountDoesNotTakeOverTheRecord() throws IOException {
        web(production, "i-p1", "i-p2");
        web(staging, "i-s1");
        failInProduction("i-p2");
        Map<Path, String> before = records();
        List<Registration> named = List.of(Registration.of("elb/web", "i-p2"));

        assertThat(staging.run(rc -> rc.putBack(named, TIMEOUT)).exit()).isNotZero();
        assertThat(records()).isEqualTo(before);

        production.useKey("ASIAROTATED");
        assertThat(production.run(rc -> rc.putBack(named, TIMEOUT)).exit()).isZero();
        assertThat(records()).isEmpty();
    }
}
