package io.github.rollcall.lbmanager;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.github.rollcall.harness.Alerts;
import io.github.rollcall.harness.CheckReport;
import io.github.rollcall.harness.EtcdLab;
import io.github.rollcall.harness.InProcess;
import io.github.rollcall.harness.PrometheusServer;
import io.github.rollcall.harness.ToolRunner;
import io.github.rollcall.install.boot.Runbook;
import java.io.IOException;
import java.nio.file.Files;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import software.amazon.awssdk.services.elasticloadbalancing.model.Instance;

/**
 * Follows an alert's text into the manual, and runs the manual's commands. The unit is simulated: {@code StopLbManagerRunbookTest}
 * runs the same kind of commands under systemd.
 */
class LbManagerRemediesTest extends LbManagerScene {
    private static final String WITH_SETTINGS =
            "systemd-run --quiet --pipe --collect -p EnvironmentFile=-/etc/default/lbmanager lbmanager ";

    private final Alerts alerts = new Alerts();
    private final String[] members = instances(4);
    private final String[] healthy = {members[0], members[1], members[2]};
    private final String retired = members[3];

    /** This is the value of {@code ROLLCALL_OPTIONS}. */
    private final List<String> options = new ArrayList<>();

    private String path = "/lbManager";
    private InProcess.Run unit;

    @ParameterizedTest
    @ValueSource(strings = {"/lbManager", "/shop"})
    void afterAResetOfEtcd(String configPath) throws IOException {
        path = configPath;
        startWith("--config-path", path);
        etcd.kill();
        etcd.loseData();
        etcd.startAgain();
        // The backup has the key of a member that was retired later.
        writeKey(retired);

        Runbook steps = follow(alertsSection(), "`the etcd cluster was replaced or restored from a backup`");
        writeKey(healthy[0]);
        assertThat(membersWithKeys(steps.next("systemd-run"))).containsExactlyInAnyOrder(healthy[0], retired);
        assertThat(steps.next("etcdctl")).isEqualTo("etcdctl del KEY");
        delete(key(retired));
        writeKeysUntilThePreviewIsSafe(steps.next("systemd-run"));
        options.add(steps.next("--accept-reset"));
        systemctl(steps.next("systemctl"));
        awaitMembers(healthy);
        steps.says("remove the option");
        options.remove("--accept-reset");
        systemctl(steps.next("systemctl"));

        steps.assertFollowed();
        assertOnlyTheRetiredMemberLeft();
        assertThat(unit.err()).doesNotContain("removals are suspended");
    }

    @Test
    void afterTheKeysWereDeletedByMistake() throws IOException {
        startWith("--min-members", "1");
        deleteAll(PATH);

        String heading = linkAfter(alertsSection(), "the keys were deleted by mistake");
        Runbook stop = follow(heading, "\n1. ");
        systemctl(stop.next("systemctl"));
        String status = new Runbook("lbmanager-runbook.md", heading).next("systemd-run");
        assertThat(membersWithKeys(status)).isEmpty();
        // The operator overlooks two members, which the preview must reveal.
        writeKey(healthy[0]);
        assertThat(membersWithKeys(status)).containsExactly(healthy[0]);
        Runbook resume = follow(heading, "\n4. ");
        writeKeysUntilThePreviewIsSafe(resume.next("systemd-run"));
        systemctl(resume.next("systemctl"));

        stop.assertFollowed();
        resume.assertFollowed("lbmanager --check-unit");
        assertOnlyTheRetiredMemberLeft();
    }

    @Test
    void aLoadBalancerIsAddedWithoutKeepingTheRetiredMembersOfAnother() throws IOException {
        startWith();
        String added = moto.classic();
        String[] existing = instances(2);
        moto.elb.registerInstancesWithLoadBalancer(request -> request.loadBalancerName(added)
                .instances(Stream.of(existing)
                        .map(id -> Instance.builder().instanceId(id).build())
                        .toList()));
        String firstKey = elb(added, "multiple", existing[0]);
        assertThat(CheckReport.of(lbmanager("announce", firstKey, "--check", "--json")
                                .run())
                        .row("elb/us-east-1/" + added + " other members")
                        .result())
                .isEqualTo("ok");

        etcd.put(firstKey, "");
        Awaitility.await()
                .until(() ->
                        !etcd.all("/rollcall/lbmanager/lbManager/existing/").isEmpty());

        delete(key(retired));
        awaitMembers(healthy);
        assertThat(moto.members(added)).containsExactly(existing);
    }

    @Test
    void theKeysOfAnLbmanagerBelowThePathAreNotDeletedAsMalformed() throws IOException {
        String staging = moto.classic();
        String member = instance();
        String stagingKey = PATH + "staging/elb/us-east-1/" + staging + "/multiple/" + member;
        String typo = key(retired).replace("multiple", "multi");
        etcd.put(stagingKey, "");
        etcd.put(typo, "");
        manager("--config-path", PATH + "staging");
        awaitMembersOf(staging, member);
        startWith();
        assertThat(unit.err()).contains("malformed key", stagingKey, typo);

        String heading = linkAfter("Troubleshooting", "`malformed key`");
        Runbook steps = new Runbook("lbmanager-runbook.md", heading);
        steps.says("If a reported key belongs to another lbmanager");
        String otherPath = steps.next("--config-path").substring("--config-path ".length());
        systemctl(follow(heading, "\n1. ").next("systemctl"));
        Stream.of(stagingKey, typo).filter(key -> !key.startsWith(otherPath)).forEach(this::delete);
        InProcess.Run status = withSettings(steps.next("systemd-run"));
        assertThat(status.out()).contains(members);
        assertThat(status.exit()).isEqualTo(65);
        steps.says("exit with 65");
        Runbook resume = follow(heading, "\n4. ");
        InProcess.Run preview = withSettings(resume.next("systemd-run"));
        assertThat(preview.out()).isEmpty();
        assertThat(preview.exit()).isEqualTo(65);
        systemctl(resume.next("systemctl"));

        assertThat(unit.err()).contains(stagingKey).doesNotContain(typo);
        assertThat(moto.members(staging)).containsExactly(member);
        assertThat(moto.members(web)).containsExactly(members);
    }

    @Test
    void deletedKeysAreFoundInTheLogAndInEtcdsHistory() throws IOException {
        Stream.of(members).forEach(this::writeKey);
        unit = manager();
        awaitMembers(members);
        deleteAll(PATH);
        unit.says("deregistered=");
        end(unit);

        Runbook steps = follow("Troubleshooting", "Keys were deleted by mistake");
        assertThat(shell(steps.next("journalctl"))).hasLineCount(1).contains(members);
        long revision = Long.parseLong(shell(steps.next("etcdctl")).replaceFirst("(?s).*\"revision\":(\\d+).*", "$1"));
        String read = steps.next("etcdctl get");
        String keys = "";
        while (keys.isEmpty() && --revision > 0) {
            keys = shell(read.replace("REVISION", Long.toString(revision)));
        }
        assertThat(moto.members(web)).isEmpty();
        keys.lines().filter(key -> !key.isEmpty()).forEach(key -> etcd.put(key, ""));
        manager();

        awaitMembers(members);
        steps.assertFollowed();
    }

    /** Runs a command on a host whose journal has the log of the simulated unit. */
    private String shell(String command) {
        ToolRunner.Run run = ToolRunner.command("sh", "-c", "journalctl() { echo \"$JOURNAL\"; }; " + command)
                .env("JOURNAL", unit.err())
                .env("PATH", EtcdLab.pathWithEtcd())
                .env("ETCDCTL_ENDPOINTS", etcd.url().toString())
                .run();
        assertThat(run.exit()).as("%s", run).isZero();
        return run.out();
    }

    @Test
    void aPlanForAPathWithoutKeysSaysSo() {
        path = "/shop";
        writeKey(healthy[0]);

        InProcess.Run wrongPath = lbmanager("plan", "--accept-reset").run();
        InProcess.Run rightPath = lbmanager("plan", "--config-path", path).run();

        assertThat(wrongPath.exit()).isZero();
        assertThat(wrongPath.out()).isEmpty();
        assertThat(wrongPath.err()).contains("there are no keys below /lbManager");
        assertThat(rightPath.exit()).isEqualTo(2);
        assertThat(rightPath.err()).doesNotContain("no keys");
    }

    private void startWith(String... settings) {
        assumeTrue(PrometheusServer.whyNot() == null, PrometheusServer.whyNot());
        options.addAll(List.of(settings));
        Stream.of(members).forEach(this::writeKey);
        startUnit();
        awaitMembers(members);
    }

    private void startUnit() {
        unit = closedAfterwards(lbmanager("--ha", "--resync=1s", "--http", alerts.listen("replica"))
                        .args(options.toArray(String[]::new))
                        .start())
                .says("lbmanager: ready");
    }

    private void systemctl(String command) {
        switch (command) {
            case "systemctl disable --now lbmanager" -> end(unit);
            case "systemctl enable --now lbmanager" -> startUnit();
            case "systemctl restart lbmanager" -> {
                end(unit);
                startUnit();
            }
            default -> throw new AssertionError("not simulated: " + command);
        }
    }

    /** Writes one key at a time, and only for a healthy member that the preview names. */
    private void writeKeysUntilThePreviewIsSafe(String command) {
        for (int round = 0; round < healthy.length; round++) {
            InProcess.Run preview = withSettings(command);
            assertThat(preview.out()).as("%s", preview).contains("deregister ", retired);
            Stream.of(healthy).filter(preview.out()::contains).findFirst().ifPresent(this::writeKey);
        }
    }

    private List<String> membersWithKeys(String command) {
        InProcess.Run status = withSettings(command);
        assertThat(status.exit()).as("%s", status).isZero();
        return Stream.of(members)
                .filter(member -> status.out().matches("(?s).*" + member + " +yes .*"))
                .toList();
    }

    private InProcess.Run withSettings(String command) {
        assertThat(command).startsWith(WITH_SETTINGS);
        return lbmanager(command.substring(WITH_SETTINGS.length())
                        .replace("'$ROLLCALL_OPTIONS'", String.join(" ", options))
                        .split(" "))
                .run();
    }

    private void assertOnlyTheRetiredMemberLeft() {
        awaitMembers(healthy);
        alerts.awaitExactly();
        assertThat(String.join(" ", aws.bodies("DeregisterInstancesFromLoadBalancer")))
                .contains(retired)
                .doesNotContain(healthy);
    }

    private void writeKey(String member) {
        etcd.put(key(member), "");
    }

    private String key(String member) {
        return path + "/elb/us-east-1/" + web + "/multiple/" + member;
    }

    /** Waits for the alert, and returns the heading of the section that it names. */
    private String alertsSection() throws IOException {
        return heading(alerts.awaitRunbook("RollcallRemovalsHeldBack"), "docs/lbmanager-runbook\\.md#([\\w-]+)");
    }

    private static Runbook follow(String heading, String text) throws IOException {
        return new Runbook("lbmanager-runbook.md", linkAfter(heading, text));
    }

    /** Returns the heading to which a section's first link after this text leads. */
    private static String linkAfter(String heading, String text) throws IOException {
        String section =
                page().split("# " + Pattern.quote(heading) + "\n", 2)[1].split("\n#", 2)[0];
        assertThat(section).contains(text);
        return heading(section.substring(section.indexOf(text)), "\\(#([\\w-]+)\\)");
    }

    private static String heading(String text, String link) throws IOException {
        Matcher anchor = Pattern.compile(link).matcher(text);
        assertThat(anchor.find()).as("a link in: %s", text).isTrue();
        return page().lines()
                .filter(line -> line.startsWith("#"))
                .map(line -> line.replaceFirst("#+ ", ""))
                .filter(title ->
                        title.toLowerCase(Locale.ROOT).replace(' ', '-').equals(anchor.group(1)))
                .findFirst()
                .orElseThrow();
    }

    private static String page() throws IOException {
        return Files.readString(ToolRunner.root().resolve("docs/lbmanager-runbook.md"));
    }
}
