package io.github.rollcall.containers.deploy;

import io.github.rollcall.check.internal.Finding;
import io.github.rollcall.check.internal.Report;
import io.github.rollcall.containers.discovery.Announcement;
import io.github.rollcall.containers.replica.Replica;
import io.github.rollcall.membership.BalancerType;
import io.github.rollcall.tool.ExitCode;
import io.github.rollcall.tool.RollcallException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.NullMarked;

/** Runs {@code deploy --check}, which applies a deployment's rules to a preview of the new replicas. It only reads. */
@NullMarked
public final class DeploymentCheck {
    private static final String RELEASE = "release";
    private static final String DELAY = "deregistration delay";

    private final Service service;
    private final List<Report.Row> rows = new ArrayList<>();

    public DeploymentCheck(Service service) {
        this.service = service;
    }

    /** Returns the report of a check that could not reach Docker, Compose or the metadata service. */
    public static Report failed(RollcallException failure) {
        return new Report(List.of(
                new Report.Row("set-up", Finding.failed(failure)),
                new Report.Row(RELEASE, Finding.notChecked("the check 'set-up' failed"))));
    }

    public Report run() {
        try {
            Clearance lock = service.host().tryLock();
            if (lock.isClear()) {
                check(new Preparation(service, objection -> rows.add(objection.row())));
            } else {
                add("lock", Finding.failed(ExitCode.TEMPORARY, lock.reason(), "run the check again later"));
                add(RELEASE, Finding.notChecked("the check 'lock' failed"));
            }
        } catch (RollcallException e) {
            add(RELEASE, Finding.failed(e));
        }
        return new Report(rows);
    }

    private void check(Preparation preparation) {
        Optional<Replica> preview = service.host().preview();
        if (preview.isPresent()) {
            describe(preparation.judgePreview(preview.get()));
            return;
        }
        // A deployment could still succeed, so the result is neither a failure nor a success.
        add(
                RELEASE,
                new Finding(
                        Finding.Result.NOT_CHECKED,
                        "the image is not on this host, and --check does not pull or build it",
                        "run docker compose pull %1$s or docker compose build %1$s, and repeat the check"
                                .formatted(service.request().service()),
                        ExitCode.CONFIG));
        add(DELAY, Finding.notChecked("the release was not checked"));
    }

    private void describe(DeploymentPlan plan) {
        add(
                RELEASE,
                Finding.ok("may start, with the image that is on this host; new replicas: "
                        + plan.created().size() + "; their creation and their health are not checked"));
        for (String target : Replica.targets(plan.created())) {
            add(
                    target,
                    plan.created().get(0).members().stream()
                                    .filter(member -> member.balancerName().equals(target))
                                    .allMatch(plan.aws()::wasRead)
                            ? Finding.ok("exists, and its members can be read")
                            : Finding.notChecked("was not read in AWS"));
        }
        LingerRule linger = service.lingerFor(plan.departures());
        for (Announcement member : plan.departures()) {
            if (member.member().balancer().type() != BalancerType.ROUTE53) {
                add(DELAY, linger.openRequests(member));
            }
        }
    }

    private void add(String name, Finding finding) {
        rows.add(new Report.Row(name, finding));
    }
}
