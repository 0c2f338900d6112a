package io.github.rollcall.script;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.github.rollcall.harness.EtcdProxy;
import io.github.rollcall.harness.EtcdServer;
import io.grpc.Status;
import java.net.URI;
import java.util.HashMap;
import java.util.Map;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;

/** A script's calls wait for an etcd that is temporarily unavailable, and never repeat a write. */
class EtcdPatienceTest {
    private static final String KEY = "elb/us-east-1/web/single/i-1";
    private static final String READ = "kv/range";
    private static final String WRITE = "kv/txn";

    private static Rollcall open(URI etcd, Map<String, String> more) {
        Map<String, String> variables = new HashMap<>(more);
        variables.put("ETCDCTL_ENDPOINTS", etcd.toString());
        variables.put("AWS_ENDPOINT_URL", "http://127.0.0.1:9");
        variables.put("AWS_EC2_METADATA_SERVICE_ENDPOINT", "http://127.0.0.1:9");
        return Rollcall.open(variables);
    }

    private static <T> T afterAnOutage(EtcdProxy proxy, String path, Supplier<T> call) {
        int before = proxy.done(path);
        proxy.refuse(path, Status.Code.UNAVAILABLE, "etcdserver: request timed out");
        T result = call.get();
        assertThat(proxy.done(path)).isGreaterThan(before);
        return result;
    }

    @Test
    void everyCallRetriesItsRead() {
        try (EtcdServer etcd = EtcdServer.start();
                EtcdProxy proxy = EtcdProxy.before(etcd);
                Rollcall rc = open(proxy.url(), Map.of())) {
            assertThat(afterAnOutage(proxy, READ, rc::differences)).isEmpty();
            assertThat(afterAnOutage(proxy, READ, rc::failedJobs)).isEmpty();
            assertThat(afterAnOutage(proxy, "cluster/memberlist", rc::etcdMembers))
                    .hasSize(1);
            assertThat(afterAnOutage(proxy, READ, () -> {
                        rc.putKey(KEY);
                        return etcd.all("/lbManager/");
                    }))
                    .containsOnlyKeys("/lbManager/" + KEY);
            assertThat(afterAnOutage(proxy, READ, rc::keys)).containsExactly(KEY);
            assertThat(afterAnOutage(proxy, READ, () -> rc.deleteKey(KEY))).isTrue();
            assertThat(etcd.all("/lbManager/")).isEmpty();
        }
    }

    @Test
    void aWriteWhoseResponseIsLostIsNotRepeated() {
        try (EtcdServer etcd = EtcdServer.start();
                EtcdProxy proxy = EtcdProxy.before(etcd);
                Rollcall rc = open(proxy.url(), Map.of())) {
            proxy.cutAnswer(WRITE).cutAnswer(WRITE);

            assertThatThrownBy(() -> rc.putKey(KEY)).hasMessageContaining("may have been written");
            assertThat(proxy.done(WRITE)).isOne();
            assertThatThrownBy(() -> rc.deleteKey(KEY)).hasMessageContaining("may have been deleted");
            assertThat(proxy.done(WRITE)).isEqualTo(2);
        }
    }

    @Test
    void aUserWhoMayOnlyWriteCanPutAKey() {
        try (EtcdServer etcd = EtcdServer.start()) {
            etcd.addUser("deploy", "secret");
            etcd.grant("deploy", "WRITE", "/lbManager/");
            etcd.enableAuth("root-secret");

            try (Rollcall deploy = open(etcd.url(), Map.of("ETCDCTL_USER", "deploy:secret"));
                    Rollcall root = open(etcd.url(), Map.of("ETCDCTL_USER", "root:root-secret"))) {
                deploy.putKey(KEY);

                assertThatThrownBy(deploy::keys).hasMessageContaining("permission denied");
                assertThat(root.keys()).containsExactly(KEY);
            }
        }
    }
}
