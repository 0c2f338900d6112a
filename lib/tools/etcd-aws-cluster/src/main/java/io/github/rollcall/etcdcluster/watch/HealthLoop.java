package io.github.rollcall.etcdcluster.watch;

import io.github.rollcall.etcd.internal.Runbooks;
import io.github.rollcall.etcdcluster.watch.LocalMember.Health;
import io.github.rollcall.etcdcluster.watch.LocalMember.Serving;
import io.github.rollcall.process.Monitoring;
import io.github.rollcall.tool.Log;
import java.time.Duration;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.NullMarked;

/** Checks the local member regularly, logs changes of its state, and updates the election. Not thread-safe. */
@NullMarked
public final class HealthLoop {
    private static final Duration INTERVAL = Duration.ofSeconds(2);

    private final LocalMember local;
    private final Coordination coordination;
    private final MembershipLoop membership;
    private final Monitoring monitoring;
    private final Log log = Log.of("watch");
    private Optional<Health> previous = Optional.empty();

    public HealthLoop(LocalMember local, Coordination coordination, MembershipLoop membership, Monitoring monitoring) {
        this.local = local;
        this.coordination = coordination;
        this.membership = membership;
        this.monitoring = monitoring;
    }

    /** Checks the member once, and returns the time until the next check. */
    public Duration step() {
        Health health = local.check();
        if (previous.filter(last -> last.getClass() == health.getClass()).isEmpty()) {
            announce(health);
        }
        for (String alarm : alarms(health)) {
            if (previous.filter(last -> alarms(last).contains(alarm)).isEmpty()) {
                log.error(
                        "etcd has raised an alarm and rejects writes; follow " + Runbooks.forAlarm(alarm),
                        "alarm",
                        alarm);
            }
        }
        previous = Optional.of(health);
        coordination.update();
        return INTERVAL;
    }

    private void announce(Health health) {
        // Waiting for etcd to start is normal, and so is its exit after the member has left.
        if (previous.filter(Serving.class::isInstance).isPresent() && membership.isStaying()) {
            log.warn(health.describe());
        } else {
            log.info(health.describe());
        }
        if (health instanceof Serving) {
            monitoring.ready("watching the member at " + local.url());
        }
    }

    private static Set<String> alarms(Health health) {
        return health instanceof Serving serving ? serving.alarms() : Set.of();
    }
}
