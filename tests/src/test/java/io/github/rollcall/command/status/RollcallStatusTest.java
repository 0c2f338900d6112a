package io.github.rollcall.command.status;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import io.github.rollcall.harness.Cordons;
import io.github.rollcall.harness.InProcess;
import io.github.rollcall.harness.InProcess.Run;
import io.github.rollcall.harness.aws.StrictAws;
import io.github.rollcall.loadbalancer.Member;
import io.github.rollcall.loadbalancer.internal.cordon.Cordon;
import io.github.rollcall.loadbalancer.internal.cordon.Placement;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Runs {@code rollcall status} against the stand-in for AWS. */
class RollcallStatusTest {
    private final StrictAws aws = StrictAws.inRealTime();

    @AfterEach
    void stop() {
        aws.close();
    }

    private Run status(String... args) {
        return InProcess.script("rollcall")
                .aws(aws.url())
                .args("status")
                .args(args)
                .run();
    }

    /** Creates the group {@code web} with the hosts {@code web-1} to {@code web-3}, which are in {@code tg/web}. */
    private void healthyFleet() {
        var balancer = aws.targetGroup("web").with("i-1", "i-2", "i-3");
        for (int i = 1; i <= 3; i++) {
            aws.group("web").attach(balancer).instance("i-" + i);
            aws.instance("i-" + i).tag(Map.of("Name", "web-" + i)).addresses("10.0.0." + i);
        }
    }

    @Test
    void aHealthyFleetHasOneLineForEachSubject() {
        healthyFleet();
        aws.classic("old").with("i-1", "i-2", "i-3");

        Run run = status();

        assertThat(run.out()).isEqualTo("""
                load balancers    ok              2 load balancers, 6 of 6 members in service, in us-east-1
                absent hosts      ok              none in 1 Auto Scaling group with a load balancer
                cordons           ok              none
                jobs              not configured  set CLUSTERCRON_STORE
                etcd              not configured  set ETCDCTL_ENDPOINTS
                lbmanager's keys  not configured  set ETCDCTL_ENDPOINTS
                backups           not configured  set ROLLCALL_BACKUP_URL
                """);
        assertThat(run.err()).isEmpty();
        assertThat(run.exit()).isZero();
        assertThat(aws.calls(StrictAws.ANY)).allMatch(call -> call.operation().startsWith("Describe"));
    }

    @Test
    void problemsComeFirstWithTheNamesOfTheirHosts() {
        healthyFleet();
        aws.targetGroup("web").failHealthChecks("i-2");
        aws.group("web").instance("i-4");
        aws.instance("i-4").tag(Map.of("Name", "web-4")).addresses("10.0.0.4");
        aws.group("web").instance("i-5");
        aws.instance("i-5").cordon(Cordons.ofInstance(Placement.inGroup("web", "i-5", 8080)));

        Run run = status("web");

        assertThat(run.out().lines().toList().subList(0, 4))
                .as("%s", run)
                .satisfiesExactly(
                        line -> assertThat(line).matches("NAME +HOST +PROBLEM"),
                        line -> assertThat(line)
                                .startsWith("tg/web:8080  web-2 (i-2, 10.0.0.2)  unhealthy: Target.FailedHealthChecks"),
                        line -> assertThat(line)
                                .isEqualTo(
                                        "tg/web       web-4 (i-4, 10.0.0.4)  not registered: it is in service in asg/web"),
                        line -> assertThat(line).isEmpty());
        assertThat(run.out()).containsPattern("instance +i-5 +cordoned by operator \\d+d ago: bad disk");
        assertThat(run.exit()).isEqualTo(2);
    }

    @Test
    void allListsEveryMemberAndIsTheDefaultCommand() {
        healthyFleet();

        Run run = InProcess.script("rollcall").aws(aws.url()).args("--all").run();

        assertThat(run.out().lines().filter(line -> line.startsWith("tg/web")))
                .containsExactly(
                        "tg/web:8080  web-1 (i-1, 10.0.0.1)  healthy",
                        "tg/web:8080  web-2 (i-2, 10.0.0.2)  healthy",
                        "tg/web:8080  web-3 (i-3, 10.0.0.3)  healthy");
        assertThat(run.exit()).isZero();
    }

    @Test
    void jsonHasTheProblemsAndAListForEachSubject() {
        healthyFleet();
        aws.ipTargetGroup("api").with("10.0.0.1", "10.0.0.2", "10.0.0.3").failHealthChecks("10.0.0.2");

        Run run = status("--json");

        JsonObject status = JsonParser.parseString(run.out()).getAsJsonObject();
        assertThat(status.keySet())
                .containsExactly(
                        "time",
                        "region",
                        "problems",
                        "notes",
                        "subjects",
                        "hosts",
                        "loadBalancers",
                        "absentHosts",
                        "cordons",
                        "jobs",
                        "etcd",
                        "keys",
                        "backups");
        assertThat(status.getAsJsonArray("problems")).singleElement().asString().startsWith("""
                        {"subject":"loadBalancers","name":"tg/api:8080","host":"i-2","hostName":"web-2",\
                        "hostAddress":"10.0.0.2","hostZone":"us-east-1a","problem":"unhealthy: \
                        """);
        assertThat(status.getAsJsonArray("loadBalancers").get(0).toString()).startsWith("""
                        {"loadBalancer":"tg/api","inUse":true,"members":[{"member":"10.0.0.1:8080","host":"i-1",\
                        "hostName":"web-1","hostAddress":"10.0.0.1","hostZone":"us-east-1a",\
                        "health":"in service","description":"healthy"},""");
        assertThat(run.exit()).isEqualTo(2);
    }

    @ParameterizedTest
    @ValueSource(strings = {"--all", "--json"})
    void controlCharactersOfOtherPeopleAreEscaped(String format) {
        healthyFleet();
        aws.instance("i-1").tag(Map.of("Name", "a\u009b2J\u202e\nb"));

        Run run = status(format);

        assertThat(run.out()).contains("a\\u009b2J\\u202e\\nb").doesNotContain("\u009b", "\u202e", "\033");
    }

    @Test
    void anEmptyRegionNamesTheAccountAndTheRegion() {
        aws.account("210987654321");

        Run run = status();

        assertThat(run.out()).contains("account 210987654321 in us-east-1 has no load balancer");
        assertThat(run.exit()).isZero();
    }

    @Test
    void aSubjectThatCannotBeReadSetsTheExitCodeUnlessThereIsAProblem() {
        healthyFleet();
        aws.deny("DescribeInstances");

        Run denied = status();
        aws.targetGroup("web").failHealthChecks("i-2");
        Run unhealthy = status();

        assertThat(denied.out())
                .containsPattern("load balancers +ok ")
                .containsPattern("absent hosts +not read .*DescribeInstances")
                .containsPattern("cordons +not read +the same error as for absent hosts");
        assertThat(denied.exit()).isEqualTo(77);
        assertThat(unhealthy.out()).containsPattern("tg/web:8080 +i-2 +unhealthy");
        assertThat(unhealthy.exit()).isEqualTo(2);
    }

    @Test
    void aMalformedVariableStopsOnlyItsSubject() {
        healthyFleet();

        Run run = InProcess.script("rollcall")
                .aws(aws.url())
                .env("CLUSTERCRON_STORE", "bucket")
                .run();

        assertThat(run.out())
                .containsPattern("load balancers +ok ")
                .containsPattern("jobs +not read +CLUSTERCRON_STORE");
        assertThat(run.exit()).isEqualTo(64);
    }

    @Test
    void anOutageEndsTheReadingOfMembersEarly() {
        IntStream.range(0, 35).forEach(i -> aws.targetGroup("group-" + i).with("i-1"));
        aws.fail("DescribeTargetHealth", "ServiceUnavailable", Duration.ofHours(1));

        Run run = status("--aws-retries=0");

        assertThat(run.out()).containsPattern("load balancers +not read ");
        assertThat(run.exit()).isEqualTo(69);
        assertThat(aws.calls("DescribeTargetHealth")).hasSizeLessThan(12);
    }

    @Test
    void instancesAreReadInPages() {
        healthyFleet();
        IntStream.range(0, 600).forEach(i -> aws.instance("i-0" + i));

        assertThat(status("--all").out()).contains("web-3 (i-3, 10.0.0.3)");
        assertThat(aws.calls("DescribeInstances")).hasSize(2);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            web               | 0  | 1 load balancer, 3 of 3 members
            alb/web           | 0  | 1 load balancer, 3 of 3 members
            nlb/us-east-1/web | 0  | 1 load balancer, 3 of 3 members
            web:8080          | 0  | 1 load balancer, 3 of 3 members
            tg/web:9090       | 78 | no member of tg/web has the port 9090; its members have the port 8080
            asg/web           | 0  | 1 load balancer, 3 of 3 members
            arn:aws:elasticloadbalancing:us-east-1:123456789012:targetgroup/web/0123456789abcdef | 0 | 3 of 3 members
            arn:aws:elasticloadbalancing:us-east-1:999999999999:targetgroup/web/0123456789abcdef | 78 | there is no load balancer
            elb/both          | 2  | no member is in service
            both:8080         | 2  | no member is in service
            both              | 78 | is ambiguous: write elb/both or tg/both
            wep               | 78 | no load balancer, target group or host 'wep' in us-east-1; the region has web-1, web-2, web-3, tg/web, tg/both
            elb/web           | 78 | there is no load balancer or target group 'elb/web'
            asg/wep           | 78 | no Auto Scaling group 'asg/wep' in us-east-1; the region has asg/web
            lb/web            | 64 | is not a fleet
            """)
    void aFleetIsNamedAsInTheLibraryOrByItsBareName(String fleet, int exit, String text) {
        healthyFleet();
        aws.classic("both");
        aws.targetGroup("both");

        Run run = status(fleet);

        assertThat(run.out() + run.err()).contains(text);
        assertThat(run.exit()).as("%s", run).isEqualTo(exit);
    }

    @Test
    void theListenersPortDoesNotHideAnUnhealthyMember() {
        healthyFleet();
        aws.targetGroup("web").failHealthChecks("i-2").register(new Member("i-1", 9090));

        Run run = status("tg/web:8443");

        assertThat(run.err()).contains("no member of tg/web has the port 8443; its members have the ports 8080, 9090");
        assertThat(run.out()).isEmpty();
        assertThat(run.exit()).isEqualTo(78);
    }

    @Test
    void aPortWhoseMembersAreAllCordonedIsKnown() {
        healthyFleet();
        aws.instance("i-1").cordon(Cordons.ofMembers(Placement.inGroup("web", "i-1", 9090)));

        Run run = status("tg/web:9090");

        assertThat(run.out()).contains("cordoned by operator");
        assertThat(run.exit()).as("%s", run).isZero();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "shop",
                "alb/shop",
                "arn:aws:elasticloadbalancing:us-east-1:123456789012:loadbalancer/app/shop/0123456789abcdef"
            })
    void anApplicationLoadBalancerStandsForItsTargetGroups(String name) {
        healthyFleet();
        aws.targetGroup("cart").behind("app/shop").with("i-1", "i-2", "i-3").failHealthChecks("i-2");
        aws.targetGroup("search").behind("app/shop").with("i-1", "i-2", "i-3");

        Run run = status(name, "--all");

        assertThat(run.out()).contains("tg/cart:8080", "tg/search:8080").doesNotContain("tg/web");
        assertThat(run.exit()).as("%s", run).isEqualTo(2);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "web-2",
                "i-2",
                "10.0.0.2",
                "ip-10-0-0-2.ec2.internal",
                "arn:aws:ec2:us-east-1:123456789012:instance/i-2"
            })
    void aHostIsShownWithoutTheProblemsOfOtherHosts(String name) {
        healthyFleet();
        aws.targetGroup("web").failHealthChecks("i-1");
        aws.ipTargetGroup("api").with("10.0.0.2");
        aws.targetGroup("empty");
        aws.group("web").instance("i-4");
        aws.instance("i-3").cordon(Cordons.ofInstance());

        Run run = status(name);

        assertThat(run.out()).as("%s", run).isEqualTo("""
                HOST  NAME   ADDRESS   ZONE        STATE    GROUP
                i-2   web-2  10.0.0.2  us-east-1a  running  asg/web (InService)

                load balancers    ok              2 load balancers, 2 of 2 members in service, in us-east-1
                absent hosts      ok              none in 1 Auto Scaling group with a load balancer
                cordons           ok              none
                jobs              not configured  set CLUSTERCRON_STORE
                lbmanager's keys  not configured  set ETCDCTL_ENDPOINTS

                NAME         HOST                   STATE
                tg/api:8080  web-2 (i-2, 10.0.0.2)  healthy
                tg/web:8080  web-2 (i-2, 10.0.0.2)  healthy
                """);
        assertThat(run.exit()).isZero();
    }

    @Test
    void aHostHasItsOwnProblemsAndCordons() {
        healthyFleet();
        aws.group("web").instance("i-4");
        aws.instance("i-4")
                .tag(Map.of("Name", "blue/web 4"))
                .cordon(Cordons.ofMembers(Placement.inGroup("api", "i-4", 80)));

        Run run = status("blue/web 4", "--json");

        JsonObject status = JsonParser.parseString(run.out()).getAsJsonObject();
        assertThat(status.get("hosts").toString()).isEqualTo("""
                [{"host":"i-4","hostName":"blue/web 4","hostAddress":null,"hostZone":"us-east-1a","state":"running",\
                "group":"asg/web","lifecycleState":"InService"}]""");
        assertThat(status.getAsJsonArray("problems")).singleElement().asString().contains("not registered");
        assertThat(status.getAsJsonArray("cordons")).hasSize(1);
        assertThat(status.getAsJsonArray("backups")).isEmpty();
        assertThat(run.exit()).isEqualTo(2);
    }

    @Test
    void aMissedRollIsANote() {
        aws.instance("i-1")
                .cordon(Cordons.ofInstance()
                        .withMissed(List.of(
                                new Cordon.MissedRoll("bob", "tg/web", Instant.parse("2027-01-09T08:00:00Z")))));

        for (Run run : List.of(status(), status("i-1"))) {
            assertThat(run.out())
                    .containsPattern("instance +i-1 +missed the roll of tg/web by bob at 2027-01-09T08:00:00Z");
            assertThat(run.exit()).isZero();
        }
        assertThat(JsonParser.parseString(status("--json").out()).toString()).contains("""
                "missedRolls":[{"owner":"bob","fleet":"tg/web","time":"2027-01-09T08:00:00Z"}]""");
    }

    @Test
    void aNameThatIsBothMeansTheFleet() {
        healthyFleet();
        aws.instance("i-1").tag(Map.of("Name", "web"));

        assertThat(status("web").out()).contains("3 of 3 members").doesNotContain("ZONE");
    }

    @Test
    void anUnknownAddressIsNotCalledALoadBalancer() {
        healthyFleet();

        Run run = status("10.0.0.9");

        assertThat(run.err()).contains("there is no host '10.0.0.9' in us-east-1", "private DNS name");
        assertThat(run.exit()).isEqualTo(78);
    }
}
