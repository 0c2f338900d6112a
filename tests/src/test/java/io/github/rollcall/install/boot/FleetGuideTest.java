package io.github.rollcall.install.boot;

import static org.assertj.core.api.Assertions.assertThat;

import io.github.rollcall.tests.Packed;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Follows the guide from a release to a fleet, and the README's user data. moto ignores the bucket's condition on the VPC. */
class FleetGuideTest extends GuideScene {
    private final List<Fleet.Instance> seen = new ArrayList<>();

    @Test
    void instancesInstallFromTheReleaseFromAMirrorAndFromAPublication() throws Exception {
        open("fleet.md", "web", guest -> {});
        guide.with("VPC_ID", "vpc-0123456789abcdef0");
        release("elb-presence");

        guide.run(workstation, "put-role-policy");
        guide.run(workstation, "download/elb-presence.yaml");
        Guest first = launched();
        guide.run(first, "--check-unit");
        awaitTakingTurns(first);
        assertThat(status()).isEqualTo(200);

        guide.save(workstation, "aws:SourceVpc", "bucket.json");
        guide.run(workstation, "put-bucket-policy");
        guide.run(workstation, "SHA256SUMS");
        // From here on, no instance may need GitHub.
        github.close();
        guide.run(workstation, "this is not the installer");
        Guest second = launched();
        assertThat(second.cloudInitStatus()).as(second::logs).isEqualTo("error");
        guide.run(second, "grep FAILED");
        assertThat(fleet.balancer().registered()).hasSize(1);
        guide.run(workstation, "aws s3 sync mirror");
        guide.run(second, "per-boot");
        awaitTakingTurns(second);
        assertThat(fleet.balancer().registered()).hasSize(2);

        Path bundles = provideTheBundle();
        guide.run(workstation, "./jbang publish");
        assertThat(bundles).isDirectoryNotContaining("glob:**/clustercron*");
        fleet.resize(3);
        awaitTakingTurns(launched());
        assertThat(fleet.balancer().registered()).hasSize(3);
        guide.assertFollowed();
    }

    @Test
    void theUserDataOfTheReadmeRegistersTheInstance() throws Exception {
        open("fleet.md", "web", guest -> {});
        release("elb-presence");
        guide.run(workstation, "put-role-policy");
        guide("../../README.md").save(workstation, "#cloud-config", "user-data.yaml");

        launchWithOwnUserData();

        awaitTakingTurns(launched());
        assertThat(status()).isEqualTo(200);
    }

    /** Waits until the instance is in service, and expects its daemon to take turns. */
    private static void awaitTakingTurns(Guest guest) {
        guest.awaitActive(WebScene.UNIT);
        assertThat(guest.sh("ls -A /var/lib/elb-presence-nginx/; systemctl show -p Environment " + WebScene.UNIT))
                .contains("ROLLCALL_UNIT=elb-presence@")
                .doesNotContain(".takes-no-turns");
    }

    /** Waits for the next instance, and returns its guest. */
    private Guest launched() throws Exception {
        List<Fleet.Instance> instances = fleet.instances();
        instances.removeAll(seen);
        assertThat(instances).hasSize(1);
        seen.addAll(instances);
        return instances.get(0).guest();
    }

    /** Saves a minute when the reader publishes, using the bundle that all tests share. Returns the folder of the bundles. */
    private Path provideTheBundle() throws IOException {
        Path bundles = Files.createDirectories(workstation.folder().resolve("site/bundles"));
        Path real = Packed.bundle("elb-presence", ".tar.gz");
        Files.setLastModifiedTime(
                Files.copy(real, bundles.resolve(real.getFileName())),
                FileTime.from(Instant.now().plus(Duration.ofDays(1))));
        return bundles;
    }
}
