package io.github.rollcall.script.internal;

import io.github.rollcall.aws.AwsClients;
import io.github.rollcall.aws.internal.SeparateClients;
import io.github.rollcall.etcd.EtcdConnection;
import io.github.rollcall.maintenance.balancer.ScriptClock;
import io.github.rollcall.script.internal.members.ScriptRegistrations;
import java.time.Duration;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** Creates the clients of a script at their first use. All their threads are daemon threads. Thread-safe. */
@NullMarked
public final class Clients implements AutoCloseable {
    private static final Duration ETCD_TIMEOUT = Duration.ofSeconds(5);

    private final ScriptOptions options;
    private final SeparateClients separate = new SeparateClients();
    private @Nullable AwsClients aws;
    private @Nullable EtcdConnection etcd;
    private @Nullable ScriptRegistrations registrations;

    public Clients(ScriptOptions options) {
        this.options = options;
    }

    /** Uses the given clients and registrations, which can run on another clock. */
    public Clients(ScriptOptions options, AwsClients aws, ScriptRegistrations registrations) {
        this.aws = aws;
        this.options = options;
        this.registrations = registrations;
    }

    public synchronized AwsClients aws() {
        if (aws == null) {
            aws = options.aws().clients();
        }
        return aws;
    }

    public SeparateClients separate() {
        return separate;
    }

    public synchronized ScriptRegistrations registrations() {
        if (registrations == null) {
            registrations = new ScriptRegistrations(aws(), ScriptClock.system(), options::stateFolder);
        }
        return registrations;
    }

    public synchronized EtcdConnection etcd() {
        if (etcd == null) {
            etcd = options.etcd().connect(ETCD_TIMEOUT);
        }
        return etcd;
    }

    @Override
    public synchronized void close() {
        separate.close();
        if (etcd != null) {
            etcd.close();
            etcd = null;
        }
    }
}
