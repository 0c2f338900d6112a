package io.github.rollcall.tests;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.github.rollcall.harness.Programs;
import io.github.rollcall.harness.Tier;
import io.github.rollcall.harness.ToolRunner;
import io.github.rollcall.harness.ToolRunner.Run;
import io.github.rollcall.harness.aws.Balancer;
import io.github.rollcall.harness.aws.StrictAws;
import io.github.rollcall.loadbalancer.Member;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Kills the process of a roll. The test is long because the cordons of a killed roll count as running for 90 seconds. */
@Tag(Tier.LONG)
@Tag("command")
class KilledRollTest {
    private static final List<String> HOSTS =
            IntStream.rangeClosed(1, 6).mapToObj("i-%017d"::formatted).toList();

    /** Records its host. Every command of the first roll except its first runs until the file {@code hold} is deleted. */
    private static final String DEPLOY = """
            #!/bin/sh
            cd "${0%/*}"
            echo "$2" >>"$1.log"
            while [ "$(wc -l <"$1.log")" -gt 1 ] && [ -e hold ]; do sleep 0.2; done
            """;

    @AutoClose
    private final StrictAws aws = StrictAws.inRealTime().withoutLimits();

    @TempDir
    private Path folder;

    @Test
    void aColleagueFinishesARollThatWasKilledDuringThreeTurns() throws IOException {
        Balancer web = aws.targetGroup("web").deregistrationDelay(Duration.ZERO).healthyAfter(Duration.ZERO);
        for (String id : HOSTS) {
            aws.instance(id).addresses("10.0.0." + (HOSTS.indexOf(id) + 1));
            web.with(id);
        }
        AtomicInteger fewest = new AtomicInteger(HOSTS.size());
        aws.afterEachCall(_ -> fewest.accumulateAndGet(web.registered().size(), Math::min));
        Programs.write(folder.resolve("deploy"), DEPLOY);
        Path hold = Files.createFile(folder.resolve("hold"));

        try (Run killed = rollAs("alice")) {
            await().atMost(ToolRunner.LONG_PATIENCE)
                    .failFast(
                            () -> assertThat(killed.isAlive()).as("%s", killed).isTrue())
                    .until(() -> deployedBy("alice").size() == 4);
            killed.signal("KILL");
            Files.delete(hold);
            killed.exit();
        }
        List<String> leftOut = deployedBy("alice").subList(1, 4);
        assertThat(web.registered()).map(Member::id).hasSize(3).doesNotContainAnyElementsOf(leftOut);

        try (Run second = rollAs("bob")) {
            assertThat(second.exit(ToolRunner.LONG_PATIENCE)).as("%s", second).isZero();
        }

        assertThat(deployedBy("bob")).containsExactlyInAnyOrderElementsOf(HOSTS);
        assertThat(deployedBy("bob").subList(0, 3)).containsExactlyInAnyOrderElementsOf(leftOut);
        assertThat(web.registered()).hasSameSizeAs(HOSTS);
        assertThat(HOSTS).allSatisfy(id -> assertThat(aws.instance(id).tags()).isEmpty());
        assertThat(fewest).as("the fewest registered hosts").hasValue(3);
    }

    private Run rollAs(String user) throws IOException {
        Path home = Files.createDirectory(folder.resolve(user));
        Files.createFile(folder.resolve(user + ".log"));
        return ToolRunner.withoutJbang("RollcallCommand")
                .aws(aws.url())
                .env("AWS_ACCESS_KEY_ID", user)
                .env("HOME", home.toString())
                .env("XDG_STATE_HOME", home.resolve("state").toString())
                .args("roll", "tg/web", "--parallel", "3", "--", folder + "/deploy", user, "{}")
                .start();
    }

    private List<String> deployedBy(String user) throws IOException {
        return Files.readAllLines(folder.resolve(user + ".log"));
    }
}
