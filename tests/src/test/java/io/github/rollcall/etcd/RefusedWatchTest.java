package io.github.rollcall.etcd;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.github.rollcall.harness.Servers;
import io.github.rollcall.harness.ToolRunner;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

class RefusedWatchTest extends PrefixWatcherScene {
    @Test
    @Tag("servers")
    void aWatchWhoseTokenIsRefusedIsRepeatedAfterOneLogin() {
        etcd.enableAuth("secret");
        EtcdConnection watching = authenticated(proxy.url().toString(), "secret");
        assertThat(watching.get(A)).isEmpty();
        // Setting a password invalidates the user's tokens. This happens between the first read and the watch.
        proxy.meanwhile(
                "kv/range",
                () -> ToolRunner.command(Servers.program("etcd-client", "etcdctl"))
                        .args(
                                "--endpoints=" + etcd.url(),
                                "--user=root:secret",
                                "--dial-timeout=30s",
                                "--command-timeout=30s")
                        .args("user", "passwd", "root", "--interactive=false")
                        .start(ToolRunner.root(), "secret\n")
                        .exit());
        run(new PrefixWatcher(watching, P, LONG, told::changed, told::reset));

        await().until(() -> proxy.done("watch") >= 2);
        put(authenticated(etcd.url().toString(), "secret"), A, "");

        await().until(() -> told.now.containsKey(A));
        assertThat(proxy.done("auth/authenticate")).isEqualTo(2);
    }
}
