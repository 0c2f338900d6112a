package io.github.rollcall.clustercron.store;

import io.github.rollcall.check.internal.Checklist;
import io.github.rollcall.check.internal.Fact;
import io.github.rollcall.check.internal.Finding;
import io.github.rollcall.clustercron.coordination.JobPlan;
import io.github.rollcall.etcd.EtcdConnection;
import io.github.rollcall.etcd.internal.EtcdChecks;
import io.github.rollcall.etcd.internal.EtcdRefusal;
import io.github.rollcall.tool.RollcallException;
import org.jspecify.annotations.NullMarked;

/** Checks the access to the keys of one job. */
@NullMarked
final class EtcdStoreChecks {
    private static final String PAUSE = "pause";

    private EtcdStoreChecks() {}

    /** Adds the rows. The probe keys have leases, and names that no slot, lock or run can have. */
    static void add(Checklist list, Fact<EtcdConnection> etcd, JobPlan plan) {
        if (plan.slot().isPresent()) {
            String slots = "/clustercron/" + plan.job() + "/";
            EtcdChecks.read(list, etcd, slots);
            EtcdChecks.write(list, etcd, slots);
        }
        list.group(PAUSE, etcd, (group, connection) -> addPauseAndHistory(group, connection, plan));
    }

    private static void addPauseAndHistory(Checklist list, EtcdConnection etcd, JobPlan plan) {
        try {
            list.report(PAUSE, PauseCheck.of(plan.job(), new EtcdJobStore(etcd).isPaused(plan.job())));
        } catch (RollcallException e) {
            if (!EtcdRefusal.PERMISSION_DENIED.caused(e)) {
                throw e;
            }
            list.report(PAUSE, Finding.failed(e.exit(), e.problem(), EtcdChecks.RIGHTS));
        }
        JobKeys keys = JobKeys.of(plan.job());
        EtcdChecks.write(list, Fact.of(etcd), keys.prefix());
        EtcdChecks.write(list, Fact.of(etcd), keys.historyPrefix());
    }
}
