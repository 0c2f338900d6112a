package io.github.rollcall.lbmanager;

import static io.github.rollcall.harness.AwsProxy.ALWAYS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.github.rollcall.harness.EtcdProxy;
import io.github.rollcall.harness.EtcdServer;
import io.github.rollcall.harness.InProcess;
import io.github.rollcall.harness.InProcess.Run;
import io.github.rollcall.harness.Ports;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What lbmanager does when etcd, AWS or itself lets it down. */
@Order(2)
class LbManagerFaultsTest extends LbManagerScene {
    // --- etcd

    @Test
    void etcdMayBeAwayWhenItStarts() {
        String id = instance();
        put("multiple", id);
        etcd.kill();
        Run run = started().says("cannot be reached").says("retrying");

        etcd.startAgain();

        run.says("ready");
        awaitMembers(id);
        assertThat(run.count("cannot be reached")).isEqualTo(1);
    }

    @Test
    void etcdMayBeAwayForAWhile() {
        String[] ids = instances(2);
        put("multiple", ids[0]);
        Run run = manager();
        awaitMembers(ids[0]);

        etcd.kill();
        run.says("retrying");
        etcd.startAgain();
        put("multiple", ids[1]);

        run.says("etcd: recovered");
        awaitMembers(ids);
        assertThat(run.count("cannot be reached")).isEqualTo(1);
    }

    @Test
    void anotherEtcdMakesRemovalsWaitForAcceptReset() {
        String[] ids = instances(3);
        put("multiple", ids[0], ids[1]);
        Run run = manager();
        awaitMembers(ids[0], ids[1]);

        etcd.kill();
        etcd.loseData();
        etcd.startAgain();
        put("multiple", ids[2]);

        run.says("the etcd cluster was replaced or restored from a backup", 1);
        run.says("removals are suspended; --accept-reset deregisters members that have no key");
        awaitMembers(ids);
        run.says("held back: the etcd cluster was replaced or restored from a backup");
        assertThat(deregistrations()).isZero();

        run.signal("TERM").exit();
        Run again = manager();
        again.says("held back: the etcd cluster was replaced or restored from a backup");
        assertThat(moto.members(web)).containsExactlyInAnyOrder(ids);
        again.signal("TERM").exit();

        manager("--accept-reset");
        awaitMembers(ids[2]);
    }

    @Test
    void aLoadBalancerThatAResetLeavesWithoutKeysIsNotCalledEmpty() {
        String[] ids = instances(3);
        put("multiple", ids);
        String http = Ports.hostAndPort();
        Run run = manager("--http", http);
        awaitMembers(ids);

        etcd.kill();
        etcd.loseData();
        etcd.startAgain();

        String warning = "has no keys since etcd was replaced or restored; to write its keys again, follow";
        run.says(warning);
        await().untilAsserted(() -> {
            Run status = lbmanager("status", "--from", "http://" + http).run();
            assertThat(status.err()).contains(web + " " + warning);
            assertThat(status.out()).doesNotContain("empty", " yes ");
        });
        assertThat(moto.members(web)).containsExactlyInAnyOrder(ids);

        put("multiple", ids[0]);
        run.says("held back: the etcd cluster was replaced or restored from a backup");
        assertThat(lbmanager("status", "--from", "http://" + http).run().err()).doesNotContain(warning);
        assertThat(run.err()).containsOnlyOnce(warning);
    }

    @Test
    void knowsARestoredEtcdByTheNotedRevision(@TempDir Path folder) {
        String[] ids = instances(2);
        put("multiple", ids);
        Run run = closedAfterwards(
                lbmanager().env("STATE_DIRECTORY", folder + ":/unused").start());
        awaitMembers(ids);
        assertThat(run.signal("TERM").exit()).isZero();

        etcd.kill();
        etcd.loseData();
        etcd.startAgain();
        put("multiple", ids[0]);
        Run again = closedAfterwards(
                lbmanager().env("STATE_DIRECTORY", folder.toString()).start());

        again.says("removals are suspended; --accept-reset deregisters members that have no key");
        again.says("held back: the etcd cluster was replaced or restored from a backup", 1);
        assertThat(moto.members(web)).containsExactlyInAnyOrder(ids);
        again.signal("TERM").exit();
        closedAfterwards(lbmanager("--accept-reset")
                .env("STATE_DIRECTORY", folder.toString())
                .start());
        awaitMembers(ids[0]);
    }

    /** Or what others write while lbmanager is cut off would be taken for a restore. */
    @Test
    void theNotedRevisionIsNoYoungerThanEtcdsLastAnswer(@TempDir Path folder) throws IOException {
        Run run = closedAfterwards(lbmanager("--resync", "5s")
                .env("STATE_DIRECTORY", folder.toString())
                .start());
        Path note = folder.resolve("etcd-revision");
        await().until(() -> Files.exists(note));
        etcd.kill();
        run.says("cannot be reached");
        FileTime silent = FileTime.from(Instant.now());

        run.signal("TERM").exit();

        assertThat(Files.getLastModifiedTime(note)).isLessThan(silent);
    }

    @Test
    void aLoginThatARestartedEtcdDoesNotKnowIsMadeAnew() {
        String[] ids = instances(2);
        put("multiple", ids[0]);
        etcd.enableAuth("secret");
        Run run = closedAfterwards(
                        lbmanager().env("ETCDCTL_USER", "root:secret").start())
                .says("ready");
        awaitMembers(ids[0]);

        etcd.kill();
        etcd.startAgain();
        run.says("etcd: recovered");
        closedAfterwards(lbmanager("announce", "elb/us-east-1/" + web + "/multiple/" + ids[1])
                .env("ETCDCTL_USER", "root:secret")
                .start());

        awaitMembers(ids);
        assertThat(run.err()).doesNotContain("secret");
    }

    @Test
    void aLoginThatHasExpiredIsMadeAnew() throws Exception {
        String[] ids = instances(3);
        String other = moto.classic();
        try (EtcdServer guarded = EtcdServer.start("--auth-token-ttl", "1");
                EtcdProxy proxy = EtcdProxy.before(guarded)) {
            guarded.put(elb(web, "multiple", ids[0]), "");
            guarded.enableAuth("secret");
            Run run = closedAfterwards(loggedIn(proxy.url()).start()).says("ready");
            awaitMembers(ids[0]);

            // Longer than a token lives that nobody uses.
            await().during(Duration.ofSeconds(3)).until(run::isAlive);
            int logins = proxy.done("auth/authenticate");
            // That it is managed from now on has to be written first.
            announce(guarded, other, ids[1]);
            awaitMembersOf(other, ids[1]);
            assertThat(proxy.done("auth/authenticate")).isGreaterThan(logins);
            assertThat(run.err()).doesNotContain("warning", "error");

            await().during(Duration.ofSeconds(3)).until(run::isAlive);
            int again = proxy.done("auth/authenticate");
            proxy.endWatches();
            announce(guarded, web, ids[2]);
            awaitMembers(ids[0], ids[2]);
            assertThat(proxy.done("auth/authenticate")).isGreaterThan(again);
            assertThat(run.err()).doesNotContain("error", "secret");
        }
    }

    private InProcess loggedIn(URI etcd, String... args) {
        return lbmanager(args).env("ETCDCTL_ENDPOINTS", etcd.toString()).env("ETCDCTL_USER", "root:secret");
    }

    private void announce(EtcdServer guarded, String name, String id) {
        closedAfterwards(loggedIn(guarded.url(), "announce", "elb/us-east-1/" + name + "/multiple/" + id)
                .start());
    }

    @Test
    void aWrongPasswordIs77() {
        etcd.enableAuth("secret");

        Run run = lbmanager("plan").env("ETCDCTL_USER", "root:wrong").run();

        assertThat(run.exit()).as("%s", run).isEqualTo(77);
        assertThat(run.err()).hasLineCount(1).doesNotContain("wrong");
    }

    @Test
    void etcdOutOfReachIs69ForWhatEnds() {
        etcd.kill();

        for (List<String> what : List.of(List.of("plan"), List.of("status"), List.of("purge"), List.of("--once"))) {
            Run run = lbmanager(what.toArray(String[]::new)).run();
            assertThat(run.exit()).as("%s", run).isEqualTo(69);
            assertThat(run.err()).hasLineCount(1);
        }
    }

    // --- AWS

    @ParameterizedTest
    @ValueSource(strings = {"DescribeLoadBalancers", "RegisterInstancesWithLoadBalancer"})
    void whatAwsThrottlesOrCutsIsTriedUntilItWorks(String operation) {
        String id = instance();
        put("multiple", id);
        aws.throttle(operation, 1).unavailable(operation, 1).cut(operation, 1).garble(operation, 1);
        Run run = manager("--aws-retries", "0");

        awaitMembers(id);

        run.says("recovered");
        assertThat(run.err().lines().filter(line -> line.matches(".*warning: .*AWS.*")))
                .hasSize(1);
    }

    @Test
    void aRefusalByIamIsSaidOnceAndMendedWithoutAnEvent() {
        String id = instance();
        put("multiple", id);
        aws.refuse("RegisterInstancesWithLoadBalancer", ALWAYS);
        Run run = manager().says("error: refused by AWS");

        aws.heal();

        awaitMembers(id);
        assertThat(run.count("error: refused by AWS")).isEqualTo(1);
    }

    @Test
    void nothingIsPlannedFromAFailedRead() {
        String[] ids = instances(2);
        put("multiple", ids[0]);
        Run run = manager("--resync", "1s", "--aws-retries", "0");
        awaitMembers(ids[0]);
        aws.garble("DescribeLoadBalancers", 1).unavailable("DescribeLoadBalancers", 1);

        run.says("warning");
        run.says("recovered");

        awaitCalls(1, this::registrations);
        assertThat(deregistrations()).isZero();
    }

    @Test
    void aDeletedLoadBalancerWithoutKeysIsForgotten() {
        String id = instance();
        put("multiple", id);
        Run run = manager();
        awaitMembers(id);

        moto.elb.deleteLoadBalancer(r -> r.loadBalancerName(web));
        delete(elb(web, "multiple", id));

        run.says("no longer managed: it no longer exists");
        await().until(() -> etcd.all(MANAGED).isEmpty());
    }

    // --- itself

    @Test
    void twoCopiesWithoutHaDoNoHarm() {
        String[] ids = instances(3);
        put("multiple", ids[0]);
        // What one of them does on an old reading is mended at the next.
        manager("--resync", "5s");
        manager("--resync", "5s");
        awaitMembers(ids[0]);

        put("multiple", ids[1], ids[2]);
        awaitMembers(ids);
        put("single", ids[1]);
        awaitMembers(ids[1]);
    }
}
