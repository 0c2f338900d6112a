package io.github.rollcall.install.boot;

import io.github.rollcall.install.boot.Fleet.Instance;
import java.time.Duration;
import java.util.List;

/** A reader of the guide for a web group, who has two instances that already serve real requests. */
abstract class WebGroupScene extends GuideScene {
    private static final String INSTALL_NGINX = "/var/lib/cloud/scripts/per-boot/nginx";

    /** Creates a group without Rollcall, whose instances are registered with AWS's default deregistration delay. Opens the page. */
    List<Instance> startServing(String page) throws Exception {
        open(
                page,
                "web",
                guest -> guest.program(
                        INSTALL_NGINX,
                        "#!/bin/sh -e\napt-get update\napt-get install -y nginx\nsystemctl start nginx\n"));
        release("elb-presence");
        List<Instance> instances = fleet.resize(2).instances();
        for (Instance instance : instances) {
            instance.guest().sh(INSTALL_NGINX);
            onWorkstation("aws elbv2 register-targets --target-group-arn " + targetGroup() + " --targets Id="
                    + instance.id());
        }
        fleet.balancer().deregistrationDelay(Duration.ofSeconds(300)).propagation(Duration.ofSeconds(3));
        guide.with("LOAD_BALANCER_URL", fleet.balancer().url().toString());
        return instances;
    }

    private String targetGroup() {
        return moto.elbv2
                .describeTargetGroups(r -> r.names("web"))
                .targetGroups()
                .get(0)
                .targetGroupArn();
    }

    void attachTheTargetGroup() {
        onWorkstation(
                "aws autoscaling attach-load-balancer-target-groups --auto-scaling-group-name web --target-group-arns "
                        + targetGroup());
    }

    /** Returns the report of the check on the first instance. */
    String installAndCheck(List<Instance> instances) {
        for (Instance instance : instances) {
            guide.save(instance.guest(), "#!/bin/sh", "setup.sh");
            guide.run(instance.guest(), "$ sh setup.sh");
        }
        String report = guide.run(instances.get(0).guest(), "--check-unit");
        for (Instance instance : instances) {
            guide.run(instance.guest(), "--status");
            instance.guest().awaitActive(WebScene.UNIT);
        }
        return report;
    }
}
