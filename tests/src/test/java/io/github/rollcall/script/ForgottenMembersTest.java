package io.github.rollcall.script;

import static io.github.rollcall.script.SimulatedScripts.TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpServer;
import io.github.rollcall.aws.internal.InstanceAddresses;
import io.github.rollcall.harness.InProcess;
import io.github.rollcall.harness.Ports;
import io.github.rollcall.harness.aws.Balancer;
import io.github.rollcall.harness.aws.Balancer.State;
import io.github.rollcall.harness.aws.StrictAws;
import io.github.rollcall.script.SimulatedScripts.Result;
import io.github.rollcall.script.internal.Clients;
import io.github.rollcall.script.internal.ScriptOptions;
import io.github.rollcall.tool.RollcallException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests the warnings about members that earlier scripts took out. Cron mails any output, so the silent cases matter too. */
class ForgottenMembersTest {
    private static final String OMITTED = "warning: instances() omits this member";
    private static final String HELD = "warning: an earlier takeOut already holds";

    @TempDir
    private Path state;

    private SimulatedScripts world;
    private Balancer api;
    private HttpServer unavailableEc2;
    private final AtomicInteger ec2Requests = new AtomicInteger();

    @BeforeEach
    void start() throws IOException {
        unavailableEc2 = HttpServer.create(Ports.loopback(), 0);
        unavailableEc2.createContext("/", exchange -> {
            ec2Requests.incrementAndGet();
            exchange.getRequestBody().readAllBytes();
            exchange.sendResponseHeaders(503, -1);
            exchange.close();
        });
        unavailableEc2.start();
        world = new SimulatedScripts(state);
        api = world.aws.withoutLimits().targetGroup("api").with("i-1", "i-2", "i-3");
    }

    @AfterEach
    void stop() {
        world.close();
        unavailableEc2.stop(0);
    }

    private ScriptOptions options(String stateHome) {
        return ScriptOptions.parse(
                Map.of(
                        "XDG_STATE_HOME",
                        stateHome,
                        "AWS_REGION",
                        StrictAws.REGION,
                        "AWS_ACCESS_KEY_ID",
                        "AKIAROLLCALLTEST",
                        "AWS_SECRET_ACCESS_KEY",
                        "test",
                        "AWS_ENDPOINT_URL",
                        world.aws.url().toString(),
                        "AWS_ENDPOINT_URL_EC2",
                        "http://127.0.0.1:" + unavailableEc2.getAddress().getPort(),
                        "AWS_EC2_METADATA_SERVICE_ENDPOINT",
                        "http://127.0.0.1:9"),
                "--aws-timeout=60s");
    }

    /** Calls {@code instances} with the library's own state folder and lookup in EC2, and returns the log. */
    private String listWithRealClients(String stateHome, String... expected) {
        ScriptOptions options = options(stateHome);
        return InProcess.logOf(() -> {
            try (Rollcall rc = new Rollcall(options, new Clients(options))) {
                assertThat(rc.instances("tg/api")).containsExactly(expected);
            }
        });
    }

    /** Runs a script, and returns its log. */
    private String exits(int code, Consumer<Rollcall> script) {
        ScriptOptions options = options(state.toString());
        Result result = world.run(run -> script.accept(new Rollcall(options, new Clients(options, run))));
        assertThat(result.exit()).as(result.err()).isEqualTo(code);
        return result.err();
    }

    private static void brokenPatch() {
        throw new RollcallException(3, "the patch failed");
    }

    private void leaveOut(String id) {
        exits(3, rc -> rc.whileOut(id, ForgottenMembersTest::brokenPatch));
    }

    @Test
    void instancesNamesEachLeftOutMemberOnceUnderEveryNameOfItsBalancer() {
        world.aws.classic("web").with("i-1", "i-2", "i-3");
        leaveOut("i-1");
        leaveOut("i-2");

        for (String name : List.of("tg/api", "alb/api", "tg/api:8080", api.arn(), "elb/web")) {
            String log = exits(0, rc -> {
                assertThat(rc.instances(name)).containsExactly("i-3");
                assertThat(rc.instances(name)).containsExactly("i-3");
            });
            assertThat(log)
                    .as(name)
                    .contains(OMITTED, "rc.putBack(\"i-1\")", "rc.putBack(\"i-2\")")
                    .hasLineCount(2);
        }
    }

    @Test
    void instancesIsSilentWhileAnotherScriptWaitsForTheMember() {
        leaveOut("i-1");
        AtomicInteger listings = new AtomicInteger();
        world.aws.afterEachCall(call -> {
            if (call.operation().equals("RegisterTargets")) {
                world.open().warnOfOmitted("tg/api", List.of("i-2", "i-3"));
                listings.incrementAndGet();
            }
        });

        String log = exits(0, rc -> rc.putBack(rc.leftOut("tg/api"), TIMEOUT));

        assertThat(listings).hasPositiveValue();
        assertThat(log).doesNotContain(OMITTED);
    }

    @Test
    void instancesNamesAMemberThatDidNotBecomeHealthyAgain() {
        exits(75, rc -> rc.whileOut("i-1", () -> api.failHealthChecks("i-1")));
        world.denyEc2();

        assertThat(exits(0, rc -> rc.instances("tg/api"))).contains(OMITTED, "i-1");
    }

    @Test
    void instancesNamesTheMemberOfAnInterruptedTakeOutOfAList() {
        exits(3, rc -> {
            rc.takeOut(rc.registrations("i-1"), TIMEOUT);
            brokenPatch();
        });

        assertThat(exits(0, rc -> rc.instances("tg/api"))).contains(OMITTED, "i-1");
    }

    @Test
    void aRepeatedLoopOfTakeOutNamesTheHeldMemberThatItSkips() {
        exits(3, rc -> {
            rc.takeOut("i-1");
            brokenPatch();
        });

        String log = exits(
                0,
                rc -> rc.instances("tg/api").forEach(id -> {
                    rc.takeOut(id);
                    rc.putBack(id);
                }));

        assertThat(log).containsOnlyOnce(OMITTED).contains("rc.putBack(\"i-1\")");
    }

    @Test
    void deliberateRemovalsCauseNoOutputAndNoFurtherRequest() {
        exits(0, rc -> rc.takeOut("i-1"));
        exits(0, rc -> rc.takeOut(rc.registrations("i-2"), TIMEOUT));
        int before = world.aws.calls(StrictAws.ANY).size();

        assertThat(exits(0, rc -> rc.instances(api.arn()))).isEmpty();
        assertThat(world.aws.calls(StrictAws.ANY)).hasSize(before + 1);
    }

    /** A record that another user wrote is unreadable too, and it may concern any load balancer. */
    @Test
    void instancesDoesNotReportAnUnreadableRecord() throws IOException {
        leaveOut("i-1");
        Files.writeString(state.resolve(StrictAws.REGION).resolve("damaged.properties"), "port=");

        assertThat(exits(0, rc -> rc.instances("tg/api"))).contains(OMITTED).hasLineCount(1);
    }

    /** Java rejects this name in every locale, as it rejects a name outside ASCII in cron's locale. */
    @Test
    void instancesNeedsNoStateFolder() {
        assertThat(listWithRealClients("/home/\0", "i-1", "i-2", "i-3")).isEmpty();
    }

    @Test
    void theWarningDoesNotRepeatAFailedRequest() throws IOException {
        leaveOut("i-1");
        Files.createSymbolicLink(
                Files.createDirectory(state.resolve("rollcall")).resolve("out"), state);

        assertThat(listWithRealClients(state.toString(), "i-2", "i-3")).contains(OMITTED);
        assertThat(ec2Requests).hasValue(1);
    }

    @Test
    void aRunningBlockAndOtherFleetsCauseNoWarning() {
        world.aws.targetGroup("ap").with("i-4");
        world.aws.classic("api").with("i-4");
        world.aws.group("api").instance("i-4").launch();
        assertThat(exits(0, rc -> rc.whileOut("i-1", () -> rc.instances("tg/api"))))
                .doesNotContain("warning");
        leaveOut("i-1");

        assertThat(exits(
                        0,
                        rc -> List.of("tg/ap", "tg/api:9090", "elb/api", "asg/api")
                                .forEach(rc::instances)))
                .isEmpty();
    }

    @Test
    void theWarningEndsWhenTheInstanceIsBackOrTerminated() {
        leaveOut("i-1");
        leaveOut("i-2");
        api.with("i-1");
        world.hosts.put("i-2", new InstanceAddresses.Listed(true, Map.of()));

        assertThat(exits(0, rc -> rc.instances("tg/api"))).doesNotContain("warning");
        assertThat(exits(0, rc -> rc.instances("tg/api"))).isEmpty();
    }

    @Test
    void aLoopWarnsBeforeItEndsAHold() {
        exits(0, rc -> rc.takeOut("i-2"));

        String log = exits(
                0,
                rc -> rc.members("tg/api").forEach(member -> {
                    rc.takeOut(member.id());
                    rc.putBack(member.id());
                }));

        assertThat(log).containsOnlyOnce("warning").containsPattern(HELD + ".*putBack.*member=i-2");
        assertThat(api.state("i-2")).isEqualTo(State.HEALTHY);
    }

    @Test
    void theTakeOutOfAListAlsoWarnsOfAHold() {
        exits(0, rc -> rc.takeOut("i-2"));

        String log = exits(0, rc -> {
            List<Registration> registrations = rc.registrations("i-2");
            rc.takeOut(registrations, TIMEOUT);
            rc.putBack(registrations, TIMEOUT);
        });

        assertThat(api.state("i-2")).isEqualTo(State.HEALTHY);
        assertThat(log).containsOnlyOnce(HELD);
    }

    @Test
    void aFailedBlockIsNoHold() {
        leaveOut("i-1");

        assertThat(exits(0, rc -> rc.takeOut("i-1"))).doesNotContain("warning");
    }
}
