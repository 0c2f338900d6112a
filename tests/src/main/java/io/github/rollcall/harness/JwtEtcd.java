package io.github.rollcall.harness;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.UUID;

/** Administers an etcd whose tokens are JWTs. Such a token becomes stale at every change of users or roles. */
public final class JwtEtcd {
    /** How often the tools send a request that etcd refuses for a stale token. */
    public static final int ATTEMPTS = 9;

    public static final String ROOT_PASSWORD = "secret";

    private final EtcdServer etcd;

    /** Takes a server that was started with {@link #options}. */
    public JwtEtcd(EtcdServer etcd) {
        this.etcd = etcd;
    }

    /** Returns the options for {@link EtcdServer#start}. */
    public static String[] options() {
        try {
            Path key = Files.writeString(Files.createTempFile("jwt", ".key"), "the key that signs the tokens");
            key.toFile().deleteOnExit();
            return new String[] {"--auth-token", "jwt,sign-method=HS256,ttl=1h,priv-key=" + key};
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    public void enableAuth() {
        etcd.enableAuth(ROOT_PASSWORD);
    }

    /** Adds a role that no user has. */
    public void addRole() {
        try {
            Process etcdctl = new ProcessBuilder(
                            Servers.program("etcd-client", "etcdctl"),
                            "--endpoints=" + etcd.url(),
                            "--user=root:" + ROOT_PASSWORD,
                            "--dial-timeout=60s",
                            "--command-timeout=60s",
                            "role",
                            "add",
                            UUID.randomUUID().toString())
                    .redirectErrorStream(true)
                    .start();
            String output = new String(etcdctl.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
            if (etcdctl.onExit().join().exitValue() != 0) {
                throw new IllegalStateException(output);
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
