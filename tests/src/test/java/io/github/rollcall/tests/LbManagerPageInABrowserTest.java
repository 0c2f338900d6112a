package io.github.rollcall.tests;

import static io.github.rollcall.harness.AwsProxy.ALWAYS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.github.rollcall.harness.InProcess.Run;
import io.github.rollcall.harness.Servers;
import io.github.rollcall.process.Browser;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

/** What a person sees of an lbmanager at work. */
class LbManagerPageInABrowserTest extends LbManagerScene {
    private final int port = Servers.freePort();

    @BeforeAll
    static void browserMustBeThere() {
        Browser.mustBeThere();
    }

    @Test
    void putsFailuresHeldBackRemovalsAndARestartAreSeen() {
        String[] ids = instances(3);
        Run run = served("--max-removals", "1");
        try (Browser browser = Browser.start(true)) {
            browser.driver().get("http://127.0.0.1:" + port + "/");
            put("multiple", ids[0], ids[1]);
            awaitText(browser, "elb/us-east-1/" + web, "multiple, 2 wanted, 2 registered", "register ");

            aws.refuse("RegisterInstancesWithLoadBalancer", ALWAYS);
            put("multiple", ids[2]);
            awaitText(browser, "refused by AWS: ", "; next attempt at ", "3 wanted, those registered are not known");
            await().until(() -> aws.calls("RegisterInstancesWithLoadBalancer") > 3);
            aws.heal();
            awaitText(browser, "3 wanted, 3 registered");
            assertThat(browser.text()).as("it is over").doesNotContain("; next attempt at ");
            assertThat(browser.text()).as("and was once").containsOnlyOnce("refused by AWS: ");

            deleteAll(PATH);
            awaitText(
                    browser,
                    "Needs attention",
                    "held back: would remove 3 of 3 at once (--max-removals 1)",
                    "put the keys back");
            assertThat(browser.text().indexOf("put the keys back"))
                    .as("at the top")
                    .isLessThan(browser.text().indexOf("Desired"));
            browser.picture("lbmanager-held-back");

            end(run);
            awaitText(browser, "connection lost");
            served("--max-removals", "3");
            awaitText(browser, "live", "Nothing is managed yet", "deregister ");
        }
    }

    private Run served(String... options) {
        return manager("--resync", "5s", "--http", "127.0.0.1:" + port, options[0], options[1]);
    }

    private static void awaitText(Browser browser, String... parts) {
        await().untilAsserted(() -> assertThat(browser.text()).contains(parts));
    }
}
