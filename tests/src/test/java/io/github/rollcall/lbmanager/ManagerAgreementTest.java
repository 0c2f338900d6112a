package io.github.rollcall.lbmanager;

import io.github.rollcall.harness.CheckAgreement;
import io.github.rollcall.harness.EtcdServer;
import io.github.rollcall.harness.IamPolicy;
import io.github.rollcall.harness.IamProxy;
import io.github.rollcall.harness.InProcess;
import io.github.rollcall.harness.MetadataServer;
import io.github.rollcall.harness.Moto;
import io.github.rollcall.harness.aws.Balancer;
import io.github.rollcall.harness.aws.HostedZone;
import io.github.rollcall.harness.aws.StrictAws;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.TestFactory;

/** Compares the {@code --check} of lbmanager and of {@code announce} with their runs. */
class ManagerAgreementTest {
    private static final String ID = "i-0123456789abcdef0";
    private static final String ELB = "elasticloadbalancing:";
    private static final String CHANGE = "route53:ChangeResourceRecordSets";
    private static final IamPolicy POLICY = IamPolicy.of("lbmanager-alb", "lbmanager-route53");
    private static EtcdServer etcd;

    @BeforeAll
    static void startEtcd() {
        etcd = EtcdServer.start();
    }

    @AfterAll
    static void stopEtcd() {
        etcd.close();
    }

    @TestFactory
    Stream<DynamicTest> theCheckAgreesWithTheDaemon() {
        return new CheckAgreement<>(Manager::new)
                .harmless("policy", "no ec2:Describe*", m -> m.iam.enforce(POLICY.withoutService("ec2")))
                .fault(
                        "policy",
                        "no RegisterTargets",
                        "RegisterTargets",
                        m -> m.iam.enforce(POLICY.without(ELB + "RegisterTargets")))
                .fault(
                        "policy",
                        "no DeregisterTargets",
                        "DeregisterTargets",
                        m -> m.iam.enforce(POLICY.without(ELB + "DeregisterTargets")))
                .fault("policy", "CREATE and UPSERT", "DELETE", m -> {
                    m.allowOnly("Actions", "CREATE", "UPSERT");
                    m.losesLastAddress = true;
                })
                .harmless("policy", "CREATE and UPSERT for upsert-only", m -> {
                    m.allowOnly("Actions", "CREATE", "UPSERT");
                    m.policy = "upsert-only";
                })
                .fault("policy", "CREATE and DELETE", "UPSERT", m -> m.allowOnly("Actions", "CREATE", "DELETE"))
                .fault("policy", "only subdomains", CHANGE, m -> m.allowOnly("NormalizedRecordNames", "*.example.com"))
                .fault("policy", "only the name", CHANGE, m -> m.allowOnly("NormalizedRecordNames", "example.com"))
                .fault("policy", "only AAAA", CHANGE, m -> m.allowOnly("RecordTypes", "AAAA"))
                .fault("policy", "only A, with IPv6", "AAAA", m -> {
                    m.allowOnly("RecordTypes", "A");
                    m.address = "fd00::1";
                })
                .harmless("address", "IPv6", m -> m.address = "fd00::1")
                .harmless("domain", "a subdomain", m -> m.domain = "www.example.com")
                .harmless("options", "upsert-only", m -> m.policy = "upsert-only")
                .fault("names", "a mistyped name", "aip", m -> m.group = "aip")
                .fault(
                        "keys",
                        "a malformed key",
                        "malformed",
                        m -> etcd.put(m.path + "/alb/us-east-1/api/both/i-1", ""))
                .cases()
                .map(one -> DynamicTest.dynamicTest(one.name(), one.verify()::run));
    }

    @TestFactory
    Stream<DynamicTest> theCheckAgreesWithAnnounce() {
        return new CheckAgreement<>(Member::new)
                .harmless("policy", "no permissions", m -> m.iam.enforce(IamPolicy.of()))
                .harmless("policy", "no ec2:Describe*", m -> m.iam.enforce(POLICY.withoutService("ec2")))
                .harmless("options", "notices", m -> m.options.add("--leave-on=spot"))
                .fault(
                        "options",
                        "a hook without a group",
                        "Auto Scaling group",
                        m -> m.options.add("--termination-hook=drain"))
                .exception("names", "a mistyped name", "the key is written, but has no effect", m -> m.group = "aip")
                .cases()
                .map(one -> DynamicTest.dynamicTest(one.name(), one.verify()::run));
    }

    private abstract static class Account implements CheckAgreement.SetUp {
        final StrictAws aws = StrictAws.inRealTime().withoutLimits().notRunning("i-00000000000000000");
        final Balancer api = aws.targetGroup("api").with("i-1").deregistrationDelay(Duration.ZERO);
        final HostedZone zone = aws.zone("Z1");
        final MetadataServer metadata = MetadataServer.of(ID, "10.0.0.5");
        final IamProxy iam = IamProxy.before(aws.url()).enforce(POLICY);
        final String path = "/" + Moto.name("agreement");
        String group = "api";

        InProcess lbmanager() {
            return InProcess.script("LbManager")
                    .aws(iam.url())
                    .on(metadata)
                    .env("ETCDCTL_ENDPOINTS", etcd.url().toString())
                    .args("--config-path", path, "--aws-timeout=20s");
        }

        @Override
        public void close() {
            iam.close();
            aws.close();
            metadata.close();
        }
    }

    private static final class Manager extends Account {
        String domain = "example.com";
        String address = "10.0.0.1";
        String policy = "sync";
        boolean losesLastAddress;

        void allowOnly(String key, String... values) {
            iam.enforce(POLICY.onlyIf(CHANGE, CHANGE + key, values));
        }

        private String dnsKey() {
            return path + "/route53/us-east-1/Z1/" + domain + "/multiple/" + address;
        }

        @Override
        public InProcess command(String... more) {
            etcd.put(path + "/alb/us-east-1/" + group + "/multiple/i-2", "");
            etcd.put(dnsKey(), "");
            return lbmanager().args("--policy", policy, "--once").args(more);
        }

        @Override
        public Optional<String> failureOfRun() {
            InProcess once = command();
            return CheckAgreement.failureOf(once).or(() -> {
                if (!losesLastAddress) {
                    return Optional.empty();
                }
                try (var connection = etcd.connect()) {
                    connection.transaction().delete(dnsKey()).commit();
                }
                return CheckAgreement.failureOf(once);
            });
        }

        @Override
        public Object state() {
            return List.of(api.registered(), zone.listed(domain));
        }
    }

    private static final class Member extends Account {
        final List<String> options = new ArrayList<>();

        @Override
        public InProcess command(String... more) {
            return lbmanager()
                    .args("announce", "alb/us-east-1/" + group + "/multiple")
                    .args(options.toArray(String[]::new))
                    .args(more);
        }

        @Override
        public Optional<String> failureOfRun() {
            Optional<String> ofHooks = CheckAgreement.failureOf(command("--dry-run"));
            return ofHooks.or(() -> CheckAgreement.failureOfDaemon(
                    command(), () -> !etcd.all(path + "/").isEmpty()));
        }

        @Override
        public Object state() {
            return List.of(api.registered(), etcd.all(path + "/"));
        }
    }
}
