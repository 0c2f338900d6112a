///usr/bin/env true; exec jbang "$0" "$@"
//JAVA 25+
//RUNTIME_OPTIONS --enable-native-access=ALL-UNNAMED
// In a checkout, first run ./jbang --version once to build these libraries.
//DEPS io.github.rollcall:rollcall-parent:0.22.0@pom
//DEPS io.github.rollcall:rollcall-loadbalancer:0.22.0
//DEPS io.prometheus:prometheus-metrics-core
//DEPS io.prometheus:prometheus-metrics-exposition-textformats

import io.github.rollcall.aws.AwsClients;
import io.github.rollcall.aws.AwsOptions;
import io.github.rollcall.loadbalancer.MemberHealth;
import io.github.rollcall.loadbalancer.TargetGroupClient;
import io.github.rollcall.process.Metrics;
import io.github.rollcall.process.Monitored;
import io.github.rollcall.process.Monitoring;
import io.github.rollcall.process.MonitoringOptions;
import io.github.rollcall.process.Status;
import io.github.rollcall.tool.ExitCode;
import io.github.rollcall.tool.Log;
import io.github.rollcall.tool.OutageLog;
import io.github.rollcall.tool.RollcallException;
import io.github.rollcall.tool.Shutdown;
import io.github.rollcall.tool.Tool;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** A daemon that stops on SIGTERM, survives an AWS outage, notifies systemd, and serves a status page and a metric. */
@NullMarked
@Command(name = "tg-watch", version = "tg-watch 1.0", description = "Counts the healthy targets of a target group.")
class TgWatch extends Tool implements Monitored {
    @Parameters(paramLabel = "TARGET_GROUP")
    String name = "";

    @Mixin
    AwsOptions aws;

    @Mixin
    MonitoringOptions monitoringOptions;

    private volatile long healthy;
    private volatile @Nullable String problem = "the target group has not been read yet";

    public static void main(String... args) {
        Tool.main(new TgWatch(), args);
    }

    @Override
    public Integer call() {
        Shutdown shutdown = stopOnSignals();
        TargetGroupClient.Ref ref = TargetGroupClient.Ref.parse(name);
        AwsClients clients = aws.clients();
        Log log = Log.of("tg/" + name);
        OutageLog outage = new OutageLog(log);
        try (Monitoring monitoring = monitoringOptions.monitoring()) {
            monitoring.start(this);
            monitoring.ready("watching " + name);
            do {
                try {
                    healthy = TargetGroupClient.find(clients, ref).health().stream()
                            .filter(target -> target.state() == MemberHealth.State.IN_SERVICE)
                            .count();
                    problem = healthy > 0 ? null : "no target is healthy";
                    outage.recovered();
                } catch (RollcallException failure) {
                    problem = failure.getMessage();
                    outage.failed(failure);
                }
            } while (shutdown.sleepUnlessStopped(Duration.ofSeconds(10)));
            monitoring.awaitStop(shutdown, log);
        }
        return ExitCode.OK;
    }

    @Override
    public @Nullable String notReadyBecause() {
        return problem;
    }

    @Override
    public Status status() {
        String failure = problem;
        Status.Level level = failure == null ? Status.Level.OK : Status.Level.ERROR;
        String summary = failure == null ? healthy + " healthy" : failure;
        Status.Subject subject = new Status.Subject("tg/" + name, level, summary, List.of(), "", null);
        return new Status("", List.of(), List.of(subject), List.of());
    }

    @Override
    public void addTo(Metrics metrics) {
        metrics.gauge("tg_watch_healthy_targets", "Targets that were healthy at the last response", () -> healthy);
    }
}
