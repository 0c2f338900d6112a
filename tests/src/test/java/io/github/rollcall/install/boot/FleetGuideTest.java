package io.github.rollcall.install.boot;

import static org.assertj.core.api.Assertions.assertThat;

import io.github.rollcall.tests.Packed;
import org.junit.jupiter.api.Test;

/** Follows the guide from a checkout to a fleet. The guests download from the bucket, whose condition on the VPC moto ignores. */
class FleetGuideTest extends GuideScene {
    @Test
    void instancesInstallOnlyThePublishedFilesAndTheCatalogHasAName() throws Exception {
        open("fleet.md", "web", guest -> {
            guest.program("/usr/local/bin/jbang", Packed.jbang("java", "/opt/jbang"));
            provideJdkAndJbang(guest);
        });
        guide.with("VPC_ID", "vpc-0123456789abcdef0");
        provideBundles();

        guide.run(workstation, "./jbang publish");
        guide.save(workstation, "aws:SourceVpc", "bucket.json");
        guide.run(workstation, "put-bucket-policy");
        guide.run(workstation, "put-role-policy");
        guide.run(workstation, "create-launch-template-version");
        Fleet.Instance first = fleet.instances().get(0);
        guide.run(first.guest(), "--check-unit");
        first.guest().awaitActive(WebScene.UNIT);
        assertThat(status()).isEqualTo(200);

        guide.run(workstation, "this is not the installer");
        Guest second = fleet.instances().stream()
                .filter(instance -> !instance.equals(first))
                .findFirst()
                .orElseThrow()
                .guest();
        assertThat(second.cloudInitStatus()).as(second::logs).isEqualTo("error");
        guide.run(second, "grep FAILED");
        assertThat(fleet.balancer().registered()).hasSize(1);
        guide.run(workstation, "aws s3 sync");
        guide.run(second, "per-boot");
        second.awaitActive(WebScene.UNIT);
        assertThat(fleet.balancer().registered()).hasSize(2);

        guide.run(first.guest(), "jbang catalog add");
        guide.assertFollowed();
    }
}
