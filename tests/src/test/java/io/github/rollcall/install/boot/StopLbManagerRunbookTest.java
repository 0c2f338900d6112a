package io.github.rollcall.install.boot;

import static org.assertj.core.api.Assertions.assertThat;

import io.github.rollcall.harness.EtcdServer;
import io.github.rollcall.harness.Moto;
import io.github.rollcall.harness.ToolRunner.Run;
import org.junit.jupiter.api.Test;

/** Stops lbmanager, resumes it, and continues to the next restart of an announced service. */
class StopLbManagerRunbookTest extends RunbookScene {
    private static final String ANNOUNCER = "lbmanager-announce@app";

    @Test
    void nothingChangesUntilTheReviewedPlanIsApplied() throws Exception {
        EtcdServer etcd = closedAfterwards(EtcdServer.start());
        vpc.expose(etcd.url(), 2379);
        String id = moto.instance().instanceId();
        String added = moto.instance().instanceId();
        String web = moto.classic();
        String key = "elb/" + Moto.REGION + "/" + web + "/multiple";
        String endpoint = "ETCDCTL_ENDPOINTS=http://etcd.example.com:2379\n";
        Guest guest = guest(id)
                .write("/etc/default/lbmanager", endpoint + "ROLLCALL_OPTIONS=--config-path /shop\n")
                .write(
                        "/etc/default/lbmanager-announce-app",
                        endpoint + "KEY=" + key + "\nLINGER=1s\nOPTIONS=--config-path /shop\n");
        boot(guest, "lbmanager", "LbManager").sh("systemctl enable --now lbmanager " + ANNOUNCER);
        guest.eventually("the instance is registered", () -> moto.members(web).contains(id));

        Runbook stop = new Runbook("lbmanager-runbook.md", "Stopping all changes");
        guest.sh(stop.next("systemctl disable"));
        guest.powerOff().boot().awaitActive(ANNOUNCER);
        assertThat(guest.run("systemctl is-active lbmanager").out()).isEqualTo("inactive\n");
        guest.sh("systemctl stop " + ANNOUNCER);
        etcd.put("/shop/" + key + "/" + added, "");

        Runbook resume = new Runbook("lbmanager-runbook.md", "Resuming changes");
        String plan = resume.next("systemd-run");
        Run review = guest.run(plan);
        assertThat(review.exit()).as("%s", review).isZero();
        assertThat(review.out()).contains("register " + added, "deregister " + id);
        assertThat(guest.run(resume.next("lbmanager --check-unit")).out()).contains("would deregister " + id);
        // The check tests its permission by deregistering an instance that does not exist.
        int probes = aws.calls("DeregisterInstancesFromLoadBalancer");
        assertThat(aws.bodies("DeregisterInstancesFromLoadBalancer")).noneMatch(body -> body.contains(id));
        resume.says("restart its `announce`");
        guest.sh("systemctl restart " + ANNOUNCER);
        assertThat(guest.run(plan).out()).contains("register " + added).doesNotContain(id);
        assertThat(moto.members(web)).containsExactly(id);
        guest.sh(resume.next("systemctl enable"));
        guest.eventually("the plan is applied", () -> moto.members(web).contains(added));
        assertThat(aws.calls("DeregisterInstancesFromLoadBalancer")).isEqualTo(probes);

        guest.sh("systemctl stop app");
        guest.eventually(
                "the stopped service has left", () -> !moto.members(web).contains(id));
        guest.sh("systemctl start app");
        guest.eventually("the service is back", () -> moto.members(web).contains(id));
        stop.assertFollowed();
        resume.assertFollowed();
    }
}
