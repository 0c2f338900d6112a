package io.github.rollcall.install.boot;

import static com.github.tomakehurst.wiremock.client.WireMock.anyUrl;
import static com.github.tomakehurst.wiremock.client.WireMock.containing;
import static com.github.tomakehurst.wiremock.client.WireMock.ok;
import static com.github.tomakehurst.wiremock.client.WireMock.post;
import static com.github.tomakehurst.wiremock.client.WireMock.postRequestedFor;
import static com.github.tomakehurst.wiremock.client.WireMock.urlPathEqualTo;
import static com.github.tomakehurst.wiremock.core.WireMockConfiguration.options;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.github.tomakehurst.wiremock.WireMockServer;
import io.github.rollcall.harness.Ports;
import io.github.rollcall.install.Maintainer;
import java.io.IOException;
import java.net.URI;
import java.util.Base64;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Follows the guide for a nightly job from a release. The second instance boots after the default branch has moved on. */
class NightlyJobGuideTest extends GuideScene {
    @Test
    void aFailureIsReportedWithItsTextAndTheJobRunsOnce() throws Exception {
        WireMockServer alerts =
                new WireMockServer(options().bindAddress("127.0.0.1").port(Ports.next()));
        alerts.start();
        closedAfterwards(alerts::stop);
        alerts.stubFor(post(anyUrl()).willReturn(ok()));
        open("nightly-job.md", "web", guest -> {});
        guide.with("CHECK_URL", vpc.expose(URI.create(alerts.baseUrl())) + "/report");
        Maintainer maintainer = release("clustercron");
        Guest existing = fleet.resize(1).instances().get(0).guest();

        grantThePolicy();
        guide.save(existing, "#!/bin/sh", "setup.sh");
        guide.run(existing, "$ sh setup.sh");
        guide.save(workstation, "#!/bin/sh", "setup.sh");
        guide.run(workstation, "create-launch-template-version");
        mergeWithExistingUserData();
        maintainer.startTheNextVersion();
        List<Guest> guests =
                fleet.resize(2).instances().stream().map(Fleet.Instance::guest).toList();
        Guest launched = guests.get(guests.get(0).equals(existing) ? 1 : 0);
        assertThat(launched.cloudInitStatus()).as(launched::logs).isEqualTo("done");
        assertThat(launched.sh("cat /run/before-rollcall")).isEqualTo("caf\u00e9\n");
        for (Guest guest : guests) {
            guest.awaitActive("clustercron@report.timer");
            assertThat(guest.sh("systemctl show --value -p TimersCalendar clustercron@report.timer")
                            .strip())
                    .hasLineCount(1)
                    .contains("OnCalendar=*-*-* 02..08:30:00 UTC");
        }
        Guest master = guests.get(0);
        Guest other = guests.get(1);
        guide.run(other, "--check-unit");

        // The master has no such job, so the other instance takes it after the grace time.
        guide.run(other, "systemctl start clustercron@drill", 1);
        alerts.verify(postRequestedFor(urlPathEqualTo("/report/2")).withRequestBody(containing("/no/such/file")));
        assertThat(other.sh("stat -c %a /etc/default/clustercron-*")).isEqualTo("600\n600\n");
        guide.run(master, "/cron drill");
        guide.run(other, "clustercron forget");

        guide.run(master, "systemctl start clustercron@report");
        assertThat(guide.run(other, "systemctl start clustercron@report")).containsOnlyOnce(" ok");
        alerts.verify(postRequestedFor(urlPathEqualTo("/report/0")).withRequestBody(containing("report sent")));
        guide.assertFollowed();

        // systemctl edit writes this file.
        master.sh("mkdir /etc/systemd/system/clustercron@report.service.d;"
                + " printf '[Service]\\nUser=nobody\\n' > /etc/systemd/system/clustercron@report.service.d/override.conf;"
                + " systemctl daemon-reload");
        assertThat(master.sh("systemctl show --value -p User clustercron@report"))
                .isEqualTo("nobody\n");
    }

    /** Gives the launch template other user data, and then follows the example that the guide links to. */
    private void mergeWithExistingUserData() throws IOException {
        String existing = """
                #cloud-config
                runcmd:
                  - test -e /usr/local/bin/report || echo caf\u00e9 > /run/before-rollcall
                """;
        moto.ec2.createLaunchTemplateVersion(r -> r.launchTemplateName("web")
                .launchTemplateData(
                        data -> data.userData(Base64.getEncoder().encodeToString(existing.getBytes(UTF_8)))));
        guide("../install-reference.md").run(workstation, "multipart/mixed");
    }
}
