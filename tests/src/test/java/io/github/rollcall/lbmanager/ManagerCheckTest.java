package io.github.rollcall.lbmanager;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.github.rollcall.etcd.EtcdConnection;
import io.github.rollcall.harness.CheckProof;
import io.github.rollcall.harness.CheckReport;
import io.github.rollcall.harness.EtcdServer;
import io.github.rollcall.harness.IamPolicy;
import io.github.rollcall.harness.IamProxy;
import io.github.rollcall.harness.IamProxy.Response;
import io.github.rollcall.harness.IamRequest;
import io.github.rollcall.harness.InProcess;
import io.github.rollcall.harness.MetadataServer;
import io.github.rollcall.harness.Ports;
import io.github.rollcall.harness.aws.Balancer;
import io.github.rollcall.harness.aws.HostedZone;
import io.github.rollcall.harness.aws.ScalingInstance;
import io.github.rollcall.harness.aws.StrictAws;
import io.github.rollcall.loadbalancer.Member;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import software.amazon.awssdk.services.route53.Route53Client;
import software.amazon.awssdk.services.route53.model.ChangeAction;
import software.amazon.awssdk.services.route53.model.ResourceRecord;

/** Tests {@code --check} of the daemon and of {@code announce}, and the daemon's warning about similar paths. */
class ManagerCheckTest {
    private static final String ID = "i-0123456789abcdef0";
    private static final String NOBODY = "i-00000000000000000";
    private static final String WEB = "elb/us-east-1/web";
    private static final String API = "alb/us-east-1/api";
    private static final String WWW = "route53/us-east-1/Z1/www.example.com";
    private static final String KEEP_MEMBERS = "to keep such members, follow docs/lbmanager-runbook.md#correcting-keys";
    private static final String BALANCERS = """
            <DescribeLoadBalancersResponse><DescribeLoadBalancersResult><LoadBalancers><member><AvailabilityZones><member>
            <ZoneName>us-east-1a</ZoneName></member></AvailabilityZones></member></LoadBalancers></DescribeLoadBalancersResult>
            </DescribeLoadBalancersResponse>
            """;
    private static final String ACCEPTED_CHANGE = """
            <ChangeResourceRecordSetsResponse><ChangeInfo><Id>/change/C1</Id><Status>PENDING</Status>
            <SubmittedAt>2026-01-01T00:00:00Z</SubmittedAt></ChangeInfo></ChangeResourceRecordSetsResponse>
            """;

    private final EtcdServer etcd = EtcdServer.start();
    private final StrictAws aws = StrictAws.inRealTime().withoutLimits().notRunning(NOBODY);
    private final Balancer web = aws.classic("web").with("i-1", "i-2");
    private final Balancer api = aws.targetGroup("api").with("i-1", "i-2").deregistrationDelay(Duration.ofSeconds(30));
    private final HostedZone zone = aws.zone("Z1");
    private final MetadataServer metadata = MetadataServer.of(ID, "10.0.0.5")
            .with("/latest/meta-data/mac", "0e:00:00:00:00:01")
            .with("/latest/meta-data/network/interfaces/macs/0e:00:00:00:00:01/vpc-id", "vpc-0123456789abcdef0")
            .with("/latest/meta-data/placement/availability-zone", "us-east-1a");
    private final IamProxy iam = IamProxy.before(aws.url())
            .answer(
                    "elasticloadbalancing:DescribeLoadBalancers",
                    request -> request.body().contains("LoadBalancerArns") ? new Response(200, BALANCERS) : null)
            .answer(
                    "route53:ChangeResourceRecordSets",
                    request -> request.body().contains("example.org")
                            ? Response.error(
                                    400,
                                    "InvalidChangeBatch",
                                    "RRSet with DNS name x is not permitted in zone example.com.")
                            : null);

    @AfterEach
    void stop() {
        iam.close();
        aws.close();
        metadata.close();
        etcd.close();
    }

    private InProcess lbmanager(String... args) {
        return InProcess.script("LbManager")
                .aws(iam.url())
                .on(metadata)
                .env("ETCDCTL_ENDPOINTS", etcd.url().toString())
                .args(args)
                .args("--aws-timeout", "20s");
    }

    private InProcess check(String... args) {
        return lbmanager(args).args("--check", "--json");
    }

    private void put(String... keys) {
        List.of(keys).forEach(key -> etcd.put(key.contains("anager/") ? key : "/lbManager/" + key, ""));
    }

    private List<Object> state() {
        return List.of(web.registered(), api.registered(), zone.listed("www.example.com"), etcd.revision());
    }

    @ParameterizedTest
    @CsvSource({"elb, " + WEB + ", i-1", "alb, " + API + ", i-1", "route53, " + WWW + ", 10.0.0.1"})
    void everyActionOfAPolicyIsTestedAndNothingChanges(String type, String balancer, String member) {
        aws.client(Route53Client.class)
                .changeResourceRecordSets(r -> r.hostedZoneId("Z1")
                        .changeBatch(b -> b.changes(c -> c.action(ChangeAction.CREATE)
                                .resourceRecordSet(set -> set.name("www.example.com")
                                        .type("A")
                                        .ttl(60L)
                                        .resourceRecords(ResourceRecord.builder()
                                                .value("192.0.2.1")
                                                .build())))));
        put(balancer + "/single/" + member);
        IamPolicy policy = IamPolicy.of("lbmanager-" + type)
                .with("LOAD_BALANCER", "web")
                .with("TARGET_GROUP", "api")
                .with("ZONE_ID", "Z1");
        InProcess daemon = check("--ha");
        InProcess announce = check("announce", API + "/multiple", "--wait");
        // The stand-in's classic load balancer has no listener, which fails the check of announce.
        CheckProof proof =
                new CheckProof(iam, policy, this::state).except("elasticloadbalancing:DescribeLoadBalancerAttributes");

        List<IamRequest> requests = type.equals("alb") ? proof.verify(daemon, announce) : proof.verify(daemon);

        assertThat(requests)
                .filteredOn(IamRequest::isWrite)
                .isNotEmpty()
                .allMatch(request ->
                        request.body().contains(NOBODY) || request.body().contains("rollcall-check-"));
    }

    /** This server applies any UPSERT, even with a duplicate value, unless it rejects a deletion in the same batch. */
    @ParameterizedTest
    @CsvSource({
        "InvalidChangeBatch, DELETE, sync, ok",
        "InvalidChangeBatch, DELETE, upsert-only, ok",
        "InvalidChangeBatch, CREATE, sync, failed",
        "InvalidChangeBatch, CREATE, upsert-only, not checked",
        "InvalidInput, DELETE, sync, not checked",
        "accepted, DELETE, sync, not checked"
    })
    void noRecordIsWrittenIfTheServerAcceptsDuplicateValues(
            String deletion, String allowedBesidesUpsert, String policy, String result) {
        String change = "route53:ChangeResourceRecordSets";
        List<String> applied = new CopyOnWriteArrayList<>();
        iam.enforce(
                IamPolicy.of("lbmanager-route53").onlyIf(change, change + "Actions", "UPSERT", allowedBesidesUpsert));
        iam.answer(change, request -> {
            if (request.body().contains(">DELETE<") && !deletion.equals("accepted")) {
                return Response.error(400, deletion, "The record set was not found");
            }
            if (request.body().contains(">UPSERT<")) {
                applied.add(request.body());
            }
            return new Response(200, ACCEPTED_CHANGE);
        });
        put(WWW + "/multiple/10.0.0.1");

        CheckReport.Row row = CheckReport.of(check("--policy", policy).run()).row(WWW + " change");

        assertThat(applied).isEmpty();
        assertThat(row.result()).isEqualTo(result);
        assertThat(row.detail()).contains(change);
    }

    /** The message has the form in Route 53's guide, "Protecting records from changes". */
    @Test
    void aProtectedRecordSetFailsTheCheck() {
        iam.answer(
                "route53:ChangeResourceRecordSets",
                _ -> Response.error(
                        400,
                        "InvalidChangeBatch",
                        "RRSet with DNS name www.example.com., type A is protected and cannot be changed."));
        put(WWW + "/multiple/10.0.0.1");

        InProcess.Run run = check().run();

        CheckReport.Row row = CheckReport.of(run).row(WWW + " change");
        assertThat(row.result()).isEqualTo("failed");
        assertThat(row.detail()).contains("www.example.com", "protection");
        assertThat(run.exit()).isEqualTo(78);
    }

    @Test
    void announceNamesTheActionForTheClassicDrainTime() {
        String action = "elasticloadbalancing:DescribeLoadBalancerAttributes";
        iam.enforce(IamPolicy.of("lbmanager-elb").without(action));

        CheckReport.Row row = CheckReport.of(
                        check("announce", WEB + "/multiple", "--wait").run())
                .row(WEB + " drain");

        assertThat(row.result()).isEqualTo("not checked");
        assertThat(row.detail()).contains(action);
    }

    @Test
    void everyMistakeIsReportedInOneRun() {
        api.with("i-3").failHealthChecks("i-3");
        put(API + "/multiple/i-1", API + "/multiple/10.0.0.9", "elb/us-east-1/wbe/multiple/i-1", WEB + "/both/i-1");
        put("route53/us-east-1/Z1/www.example.org/multiple/10.0.0.1", "/lbmanager/" + WEB + "/multiple/i-2");

        CheckReport report = CheckReport.of(check("--policy", "sync").run());

        assertThat(report.exit()).isEqualTo(78);
        assertThat(report.with("failed"))
                .extracting(CheckReport.Row::check)
                .containsExactlyInAnyOrder(
                        "malformed keys",
                        API + " target type",
                        "elb/us-east-1/wbe members",
                        "route53/us-east-1/Z1/www.example.org change");
        assertThat(report.row(API + " members").detail())
                .isEqualTo("lbmanager would deregister i-2:8080 (in service), i-3:8080 (out of service)");
        assertThat(report.row("similar paths").detail()).contains("below /lbmanager are ignored");
        assertThat(CheckReport.of(check().run()).row(API + " members").result()).isEqualTo("ok");
    }

    @Test
    void manyLoadBalancersAreAllProbed() {
        for (int i = 0; i < 10; i++) {
            aws.targetGroup("api" + i);
            put(API + i + "/multiple/i-1");
        }

        CheckReport report = CheckReport.of(check().run());

        assertThat(report.with("ok"))
                .filteredOn(row -> row.check().endsWith(" deregister"))
                .hasSize(10);
    }

    @Test
    void withoutEtcdAwsIsStillChecked() {
        CheckReport report = CheckReport.of(check().env("ETCDCTL_ENDPOINTS", "http://127.0.0.1:" + Ports.next())
                .run());

        assertThat(report.exit()).isEqualTo(69);
        assertThat(report.row("AWS identity").result()).isEqualTo("ok");
        assertThat(report.row("load balancers").result()).isEqualTo("not checked");
    }

    @Test
    void announceChecksItsTargetAndItsHooks() {
        ScalingInstance instance = aws.group("fleet")
                .terminationHook("drain", Duration.ofHours(1))
                .instance(ID)
                .on(metadata);
        instance.launch();
        List<Object> before = state();

        CheckReport report = CheckReport.of(
                check("announce", API + "/multiple", "--termination-hook", "drain", "--drain-timeout", "20s")
                        .run());

        assertThat(report.with("failed")).extracting(CheckReport.Row::check).containsExactly(API + " drain");
        assertThat(report.with("warning")).extracting(CheckReport.Row::check).containsExactly("lbmanager");
        assertThat(report.with("not checked"))
                .extracting(CheckReport.Row::check)
                .containsExactly(API + " register");
        assertThat(report.row("hook/drain complete").result()).isEqualTo("ok");
        assertThat(state()).isEqualTo(before);
    }

    @ParameterizedTest
    @CsvSource({
        "'', multiple, ok, no deregistration",
        "'', single, warning, 'i-1:8080 i-2:8080 (in service)'",
        "multiple/i-1 multiple/i-2, multiple, ok, no deregistration",
        "multiple/i-1 multiple/i-2, single, warning, class multiple",
        "single/i-1, single, warning, 'deregister i-1:8080 (in service),'",
        "multiple/i-1, multiple, ok, 'without a key: i-2:8080'"
    })
    void announceNamesTheMembersThatItsKeyRemoves(String keys, String memberClass, String result, String detail) {
        Stream.of(keys.split(" ")).filter(key -> !key.isEmpty()).forEach(key -> put(API + "/" + key));

        CheckReport.Row row =
                CheckReport.of(check("announce", API + "/" + memberClass).run()).row(API + " other members");

        assertThat(row.result()).isEqualTo(result);
        assertThat(row.detail()).contains(detail);
    }

    @ParameterizedTest
    @ValueSource(strings = {"single", "multiple"})
    void aSecondHostJoinsAMemberOfTheClassSingleWithoutReplacingIt(String memberClass) {
        api.deregister(new Member("i-2", 8080));
        put(API + "/single/i-1");

        String remedy = CheckReport.of(
                        check("announce", API + "/" + memberClass).run())
                .row(API + " other members")
                .remedy();

        assertThat(remedy).isEqualTo(KEEP_MEMBERS);
        correctKeys(API + "/single/i-1", "i-1", ID);
    }

    @Test
    void aSupersededMemberStaysIfAllKeysHaveTheClassMultiple() {
        aws.delete(api);
        Balancer empty = aws.targetGroup("api");
        put(API + "/single/i-1");
        assertThat(lbmanager("--once", "--policy", "owned").run().exit()).isZero();
        put(API + "/single/i-2");

        assertThat(CheckReport.of(check().run()).with("warning"))
                .filteredOn(row -> row.detail().contains("would deregister i-1"))
                .singleElement()
                .satisfies(row -> assertThat(row.remedy()).isEqualTo(KEEP_MEMBERS));

        put(API + "/multiple/i-1", API + "/multiple/i-2");
        assertThat(lbmanager("--once").run().exit()).isZero();
        assertThat(empty.registered()).extracting(Member::id).containsExactlyInAnyOrder("i-1", "i-2");
    }

    @Test
    void membersWithoutKeysStayBesideAFirstKeyOfTheClassMultiple() {
        String remedy = CheckReport.of(check("announce", API + "/single").run())
                .row(API + " other members")
                .remedy();

        assertThat(remedy).contains("use the class multiple");
        put(API + "/multiple/" + ID);
        assertThat(lbmanager("--once").run().exit()).isZero();
        assertThat(api.registered()).extracting(Member::id).containsExactlyInAnyOrder("i-1", "i-2", ID);
    }

    /** Follows the runbook while lbmanager is stopped, and asserts that its next run deregisters no member. */
    private void correctKeys(String wrongKey, String... members) {
        Stream.of(members).forEach(member -> put(API + "/multiple/" + member));
        try (EtcdConnection connection = etcd.connect()) {
            connection.transaction().delete("/lbManager/" + wrongKey).commit();
        }

        assertThat(lbmanager("--once").run().exit()).isZero();
        assertThat(api.registered()).extracting(Member::id).containsExactlyInAnyOrder(members);
    }

    @ParameterizedTest
    @CsvSource({"true, 10.0.0.5", "false, 2001:db8::5"})
    void announceUsesTheIpv6AddressOnlyWithoutAnIpv4Address(boolean hasIpv4, String address) {
        metadata.with("/latest/meta-data/ipv6", "2001:db8:0:0:0:0:0:5");
        if (!hasIpv4) {
            metadata.without("/latest/meta-data/local-ipv4");
        }

        try (InProcess.Run announce = lbmanager("announce", WWW + "/multiple").start()) {
            await().until(() -> !announce.isAlive() || !etcd.all("/lbManager/").isEmpty());

            assertThat(etcd.all("/lbManager/"))
                    .as("%s", announce)
                    .containsOnlyKeys("/lbManager/" + WWW + "/multiple/" + address);
            assertThat(lbmanager("--once").run().exit()).isZero();
            assertThat(zone.listed("www.example.com")).containsExactly(address);
            assertThat(announce.signal("TERM").exit()).isZero();
        }
    }

    @Test
    void announceChecksTheZoneOfItsOwnIpv6Address() {
        metadata.with("/latest/meta-data/ipv6", "2001:db8::5").without("/latest/meta-data/local-ipv4");
        aws.ipTargetGroup("six");

        assertThat(CheckReport.of(check("announce", "alb/us-east-1/six/multiple/2001:db8::5")
                                .run())
                        .row("alb/us-east-1/six zone")
                        .detail())
                .isEqualTo("us-east-1a is enabled");
    }

    @Test
    void announceCountsTheKeysOfADomainNameInEveryRegion() {
        String name = "route53/eu-west-1/Z1/www.example.com/multiple/";
        put(name + "10.0.0.1");
        assertThat(lbmanager("--once").run().exit()).isZero();

        CheckReport.Row row =
                CheckReport.of(check("announce", name + "10.0.0.2").run()).row(WWW + " other members");

        assertThat(row.result()).as("%s", row).isEqualTo("ok");
        assertThat(row.detail()).isEqualTo("this key causes no deregistration");
    }

    @Test
    void announceFindsAMistypedNameOnlyWithAccessToAws() {
        InProcess mistyped = check("announce", "alb/us-east-1/aip/multiple");
        assertThat(mistyped.run().exit()).isEqualTo(78);
        assertThat(check("announce", "alb/us-east-1/api/both").run().exit()).isEqualTo(64);

        iam.enforce(IamPolicy.of());
        CheckReport report = CheckReport.of(mistyped.run());

        assertThat(report.exit()).isZero();
        assertThat(report.row("alb/us-east-1/aip").result()).isEqualTo("not checked");
        assertThat(report.row("alb/us-east-1/aip other members").result()).isEqualTo("not checked");
        assertThat(mistyped.args("--wait").run().exit()).isEqualTo(77);
    }

    @Test
    void aDryRunSaysThatItTestsNoPermissions() {
        assertThat(lbmanager("--dry-run").run().err()).contains("does not test permissions");
        assertThat(lbmanager("announce", API + "/multiple", "--dry-run").run().err())
                .contains("does not test permissions");
    }

    @Test
    void theDaemonWarnsOnceAboutEachSimilarPath() {
        String key = "/" + WEB + "/multiple/i-1";
        List<String> similar = List.of("/lbmanager", "lbManager", "//lbManager", "/lb-manager", "/lbManagr");
        Stream.concat(similar.stream(), Stream.of("/lbManager2", "/other", "/gr\u00f6\u00dfe"))
                .forEach(path -> etcd.put(path + key, ""));
        List.of("/rollcall/lbmanager/lbManager2/cluster", "/lbManagers/notes", "/lbmanager", "/a\tb")
                .forEach(other -> etcd.put(other, ""));

        try (InProcess.Run daemon = lbmanager("--resync", "200ms").start()) {
            daemon.says("are ignored", similar.size());
            etcd.put("/LBManager" + key, "");
            daemon.says("below /LBManager are ignored");

            assertThat(daemon.count("are ignored")).isEqualTo(similar.size() + 1);
            similar.forEach(path -> assertThat(daemon.err()).contains("below " + path + " are ignored"));
        }
    }

    @ParameterizedTest
    @CsvSource({
        "multiple/i-1, elb/us-east-1/web/multiple/i-1, ok",
        "multiple/i-1, elb/us-east-1/web/multiple/i-2, warning",
        "multiple/i-1, elb/us-east-1/web/single/i-2, ok",
        "single/i-1, elb/us-east-1/web/single/i-2, ok",
        "single/i-1, elb/us-east-1/web/multiple/i-2, ok",
        "single/i-1, elb/us-east-1/web2/single/i-1, warning"
    })
    void theKeyOfARunningUnitMustExistUnlessItIsSuperseded(String own, String existing, String result) {
        put(existing);

        CheckReport report = CheckReport.of(check("announce", WEB + "/" + own)
                .env("ROLLCALL_CHECKED_UNIT", "SERVING")
                .run());

        assertThat(report.row("current keys").result()).as("%s", report).isEqualTo(result);
    }
}
