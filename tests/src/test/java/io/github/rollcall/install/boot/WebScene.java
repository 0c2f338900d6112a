package io.github.rollcall.install.boot;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import org.junit.jupiter.api.BeforeEach;

/** One instance that is meant to be in a classic load balancer while nginx runs. */
abstract class WebScene extends BootScene {
    static final String UNIT = "elb-presence@nginx";
    static final String EXCLUSION = "/etc/needrestart/conf.d/rollcall-elb-presence-local.conf";

    String id;
    String balancer;
    Guest guest;

    @BeforeEach
    void createTheInstance() throws IOException {
        id = moto.instance().instanceId();
        balancer = moto.classic();
        guest = guest(id);
    }

    @Override
    String userData(String name) throws IOException {
        return super.userData(name).replace("TARGET_GROUP=web", "ELB_NAME=" + balancer);
    }

    void awaitInService() {
        guest.awaitActive(UNIT);
        assertThat(moto.members(balancer)).as(guest::logs).containsExactly(id);
    }

    int deregistrations() {
        return aws.calls("DeregisterInstancesFromLoadBalancer");
    }

    String mainPid(String unit) {
        return guest.sh("systemctl show --value -p MainPID " + unit).strip();
    }

    void assertStoppingNginxDeregisters() {
        awaitInService();
        guest.sh("systemctl stop nginx");
        assertThat(moto.members(balancer)).as(guest::logs).isEmpty();
        assertThat(guest.run("systemctl is-failed " + UNIT).out())
                .as(guest::logs)
                .isEqualTo("inactive\n");
    }
}
