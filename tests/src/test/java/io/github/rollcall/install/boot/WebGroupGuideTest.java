package io.github.rollcall.install.boot;

import static org.assertj.core.api.Assertions.assertThat;

import io.github.rollcall.install.boot.Fleet.Instance;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Follows the guide for a web group, behind a load balancer that forwards real requests. */
class WebGroupGuideTest extends GuideScene {
    @Test
    void aScaleInAndASpotInterruptionLoseNoRequest() throws Exception {
        open("web-group.md", "web", guest -> {});
        release("elb-presence");
        List<Instance> instances = fleet.resize(2).instances();
        Instance scaledIn = instances.get(0);
        Instance interrupted = instances.get(1);
        guide.with("LOAD_BALANCER_URL", fleet.balancer().url().toString()).with("INSTANCE_ID", scaledIn.id());

        grantThePolicy();
        guide.save(workstation, "#!/bin/sh", "setup.sh");
        guide.run(workstation, "create-launch-template-version");
        guide.run(workstation, "put-lifecycle-hook");
        guide.run(workstation, "modify-target-group-attributes");
        for (Instance instance : instances) {
            guide.save(instance.guest(), "#!/bin/sh", "setup.sh");
            guide.run(instance.guest(), "$ sh setup.sh");
        }
        guide.run(scaledIn.guest(), "--check-unit");
        for (Instance instance : instances) {
            instance.guest().awaitActive(WebScene.UNIT);
            guide.run(instance.guest(), "--status");
        }

        List<Integer> statuses = sendRequests();
        guide.run(workstation, "terminate-instance-in-auto-scaling-group");
        assertThat(fleet.inService())
                .filteredOn(instance -> !instances.contains(instance))
                .singleElement()
                .satisfies(replacement ->
                        assertThat(replacement.lifecycle().completions()).containsExactly("ready CONTINUE"));
        assertThat(scaledIn.lifecycle().completions()).containsExactly("drain CONTINUE");
        guide.expect(guide.block("tg/web: drained"), fleet.lastJournal(scaledIn));

        Instant interruption = Instant.now().plusSeconds(120);
        interrupted.metadata().spotNotice("terminate", interruption);
        interrupted.guest().eventually("the instance is drained", () -> interrupted
                .guest()
                .sh("journalctl -o cat -u " + WebScene.UNIT)
                .contains("tg/web: drained"));
        interrupted.guest().sh("systemctl kill --signal KILL nginx");
        int before = statuses.size();
        interrupted.guest().eventually("more requests were sent", () -> statuses.size() > before + 10);
        assertThat(statuses).containsOnly(200);
        guide.assertFollowed();
    }
}
