package io.github.rollcall.containers;

import io.github.rollcall.etcd.EtcdConnection;
import io.github.rollcall.etcd.EtcdEntry;
import io.github.rollcall.etcd.EtcdOptions;
import io.github.rollcall.harness.CheckAgreement;
import io.github.rollcall.harness.EtcdServer;
import io.github.rollcall.harness.InProcess;
import io.github.rollcall.harness.MetadataServer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.TestFactory;

/** Compares {@code etcd-presence --check} with the daemon and its stop. */
class EtcdPresenceAgreementTest extends EtcdPresenceScene {
    private static final String KEY = "alb/us-east-1/api/multiple";

    @TestFactory
    Stream<DynamicTest> theCheckAgreesWithTheRun() {
        container(
                web,
                "-p",
                ownRange() + ":80",
                "--label",
                own,
                "--label",
                "rollcall.announce=" + KEY,
                "--label",
                "com.docker.compose.project=shop",
                "--label",
                "com.docker.compose.service=web");
        return new CheckAgreement<>(Host::new)
                .fault("user", "a user for another prefix", "grant-permission", host -> host.user = "other:right")
                .fault("user", "a wrong password", "ETCDCTL_PASSWORD", host -> host.user = "all:wrong")
                .harmless("user", "a user for one DNS name", host -> {
                    host.user = "web:right";
                    host.options.add("--dns=example.com");
                })
                .fault(
                        "Docker",
                        "no socket",
                        "start Docker",
                        host -> host.options.add("--docker-host=unix://" + folder.resolve("sock")))
                .harmless("announce", "announcements", host -> host.options.add("--announce"))
                .harmless("user", "a user for all DNS names", host -> host.options.add("--dns=example.com"))
                .harmless("notices", "notices", host -> host.options.add("--leave-on=spot"))
                .cases()
                .map(one -> DynamicTest.dynamicTest(one.name(), one.verify()::run));
    }

    /** The cases run concurrently and write the same keys, so each case has its own etcd. */
    private final class Host implements CheckAgreement.SetUp {
        final MetadataServer metadata = MetadataServer.of("i-1", "10.0.1.7");
        final List<String> options = new ArrayList<>();
        final EtcdServer server = EtcdServer.start();
        final EtcdConnection reader;
        String user = "all:right";

        Host() {
            server.addUser("all", "right", "/");
            server.addUser("other", "right", "/other/");
            server.addUser("web", "right", root + "/", "/lbManager/", "/rollcall/", "/skydns/com/example/web/");
            server.grant("web", "READ", "/skydns/");
            server.enableAuth("root");
            EtcdOptions login = new EtcdOptions();
            login.readEnvironment(Map.of("ETCDCTL_USER", "root:root"));
            reader = login.connect(List.of(server.url()), Duration.ofSeconds(20));
        }

        @Override
        public InProcess command(String... more) {
            return etcdPresence(
                            "--all", "--label", own, "--endpoints", server.url().toString())
                    .on(metadata)
                    .env("ETCDCTL_USER", user)
                    .args(options.toArray(String[]::new))
                    .args(more);
        }

        @Override
        public Optional<String> failureOfRun() {
            return CheckAgreement.failureOfDaemon(
                    command(), () -> !keys(root + "/").isEmpty());
        }

        @Override
        public Object state() {
            return keys("/");
        }

        private List<String> keys(String prefix) {
            return reader.all(prefix).stream().map(EtcdEntry::key).toList();
        }

        @Override
        public void close() {
            metadata.close();
            reader.close();
            server.close();
        }
    }
}
