package io.github.rollcall.lbmanager;

import static io.github.rollcall.harness.AwsProxy.ALWAYS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.github.rollcall.etcd.EtcdConnection;
import io.github.rollcall.harness.InProcess.Run;
import io.github.rollcall.harness.Ports;
import io.github.rollcall.process.Browser;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import software.amazon.awssdk.services.elasticloadbalancingv2.model.TargetTypeEnum;

/** What a person sees of an lbmanager at work. */
class LbManagerPageInABrowserTest extends LbManagerScene {
    private final int port = Ports.next();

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
            awaitText(browser, "elb/us-east-1/" + web, "multiple, 2 desired, 2 registered", "register ");

            aws.refuse("RegisterInstancesWithLoadBalancer", ALWAYS);
            put("multiple", ids[2]);
            awaitText(browser, "refused by AWS: ", "; next attempt at ", "3 desired, registered members unknown");
            await().until(() -> aws.calls("RegisterInstancesWithLoadBalancer") > 3);
            aws.heal();
            awaitText(browser, "3 desired, 3 registered");
            assertThat(browser.text()).as("it is over").doesNotContain("; next attempt at ");
            assertThat(browser.text()).as("and was once").containsOnlyOnce("refused by AWS: ");

            deleteAll(PATH);
            awaitText(
                    browser,
                    "Needs attention",
                    "held back: would remove 3 of 3 at once (--max-removals 1)",
                    "one new key or another limit");
            assertThat(browser.text().indexOf("one new key or another limit"))
                    .as("at the top")
                    .isLessThan(browser.text().indexOf("Desired"));
            browser.picture("lbmanager-held-back");

            end(run);
            awaitText(browser, "connection lost");
            served("--max-removals", "3");
            awaitText(browser, "live", "Nothing is managed yet", "deregister ");
        }
    }

    /** The picture lbmanager-light.png in tests/target/pictures is the source of docs/page.png. */
    @Test
    void aFleetIsReadableOnADesktopAndOnAPhone() {
        String[] ids = instances(6);
        moto.targetGroup("shop-api", TargetTypeEnum.INSTANCE);
        moto.classic("shop-batch");
        moto.classic("shop-web");
        etcd.put(PATH + "alb/us-east-1/shop-api/multiple/" + ids[0] + ":32768", "");
        etcd.put(PATH + "alb/us-east-1/shop-api/multiple/" + ids[1] + ":32771", "");
        etcd.put(elb("shop-web", "single", ids[2]), "");
        Stream.of(ids).skip(3).forEach(id -> etcd.put(elb("shop-batch", "multiple", id), ""));
        served("--max-removals", "1");
        awaitMembersOf("shop-batch", ids[3], ids[4], ids[5]);
        try (Browser browser = Browser.start(true);
                EtcdConnection connection = etcd.connect()) {
            connection
                    .transaction()
                    .delete(elb("shop-batch", "multiple", ids[4]))
                    .delete(elb("shop-batch", "multiple", ids[5]))
                    .commit();
            browser.driver().get("http://127.0.0.1:" + port + "/");
            awaitText(browser, "Needs attention", "Last sync", "Desired", "Registered", "Reason");
            await().untilAsserted(() -> assertThat(
                            (List<?>)
                                    browser.driver()
                                            .executeScript(
                                                    "return [...document.querySelectorAll('.members td:nth-child(4)')].map(cell => cell.textContent)"))
                    .hasSize(6)
                    .noneMatch(""::equals));
            for (String scheme : List.of("light", "dark")) {
                browser.prefers(scheme);
                browser.size(1160, 1080);
                assertThat(browser.barriers()).as(scheme).isEmpty();
                browser.picture("lbmanager-" + scheme);
                browser.size(390, 1300);
                assertThat((Long) browser.driver().executeScript("return document.documentElement.scrollWidth"))
                        .isLessThanOrEqualTo(390);
                browser.picture("lbmanager-phone-" + scheme);
            }
        }
    }

    private Run served(String... options) {
        return manager("--resync", "5s", "--http", "127.0.0.1:" + port, options[0], options[1]);
    }

    private static void awaitText(Browser browser, String... parts) {
        await().untilAsserted(() -> assertThat(browser.text()).contains(parts));
    }
}
