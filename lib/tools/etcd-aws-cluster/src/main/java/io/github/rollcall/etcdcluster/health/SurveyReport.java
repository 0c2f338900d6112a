package io.github.rollcall.etcdcluster.health;

import io.github.rollcall.etcdcluster.health.QuorumOutlook.Spread;
import io.github.rollcall.process.Metrics;
import io.github.rollcall.process.Status;
import java.util.List;
import org.jspecify.annotations.NullMarked;

/** Presents a survey as parts of the status page and as metrics. It makes no requests. Thread-safe. */
@NullMarked
public record SurveyReport(ClusterSurvey survey) {
    /** Returns a row for each member. */
    public List<Status.Member> members() {
        return survey.outlook().members().stream()
                .map(health -> new Status.Member(
                        health.member().label(),
                        true,
                        true,
                        health.state().level(),
                        health.state().toString(),
                        health.reason()))
                .toList();
    }

    /** Returns a notice for each risk. */
    public List<Status.Notice> notices() {
        return survey.risks().stream()
                .map(risk -> new Status.Notice(risk.level(), sentence(risk.problem()), sentence(risk.remedy())))
                .toList();
    }

    /** Adds the metrics of the members and certificates. */
    public void addTo(Metrics metrics) {
        metrics.gauge(
                "rollcall_etcd_members_serving",
                "The number of voting members that confirmed a read for this node; NaN if unknown",
                this::serving);
        metrics.gauge(
                "rollcall_etcd_failures_tolerated",
                "How many more members can fail before the quorum is lost; negative without a quorum, NaN if unknown",
                () -> survey.outlook().failuresTolerated().stream()
                        .asDoubleStream()
                        .findFirst()
                        .orElse(Double.NaN));
        metrics.gauge(
                "rollcall_etcd_zone_holds_quorum",
                "1 if an outage of one Availability Zone would lose the quorum; NaN if the zones are unknown",
                this::zoneHoldsQuorum);
        metrics.gauge(
                "rollcall_etcd_certificate_expiry_timestamp_seconds",
                "When the certificate expires; NaN if it cannot be read",
                new Metrics.Each<>("certificate", survey::expiries, CertificateExpiry::name),
                expiry -> expiry instanceof CertificateExpiry.Known known
                        ? (double) known.end().getEpochSecond()
                        : Double.NaN);
    }

    private double serving() {
        QuorumOutlook outlook = survey.outlook();
        return outlook.failuresTolerated().isEmpty() ? Double.NaN : (double) outlook.serving();
    }

    private double zoneHoldsQuorum() {
        return switch (survey.outlook().spread()) {
            case Spread.Safe _ -> 0;
            case Spread.Concentrated _ -> 1;
            case Spread.Unknown _ -> Double.NaN;
        };
    }

    private static String sentence(String text) {
        return Character.toUpperCase(text.charAt(0)) + text.substring(1) + ".";
    }
}
