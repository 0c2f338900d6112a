package io.github.rollcall.compatibility;

import static org.assertj.core.api.Assertions.assertThat;

import io.github.rollcall.harness.aws.Balancer;
import io.github.rollcall.harness.aws.StrictAws;
import io.github.rollcall.loadbalancer.Member;
import io.github.rollcall.script.Registration;
import io.github.rollcall.script.Rollcall;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Opens the files in which a script recorded the members that it took out. The sample has a member of {@code takeOut} and one of a failed block. */
class StoredScriptRecordsTest {
    private static final String RECORDS = "rollcall/out/" + StrictAws.REGION;

    /** The stand-in gives the target group the same ARN in every run, so the records apply without a change. */
    private static Balancer targetGroup(StrictAws aws) {
        return aws.ipTargetGroup("api").deregistrationDelay(Duration.ZERO).healthyAfter(Duration.ZERO);
    }

    @ParameterizedTest
    @EnumSource(from = "V5", to = "V8")
    void aScriptFindsTheMembersThatAreOutAndPutsThemBack(Format format, @TempDir Path state) throws IOException {
        Path folder = Files.createDirectories(state.resolve(RECORDS));
        for (Path file : records(format.sample().resolve("members-out"))) {
            // The record of takeOut expires after 30 days.
            String since = "since=" + Instant.now().minus(Duration.ofHours(1));
            Files.writeString(
                    folder.resolve(file.getFileName()), Files.readString(file).replaceFirst("(?m)^since=.*", since));
        }
        try (StrictAws aws = StrictAws.inRealTime().withoutLimits();
                Rollcall rc = Rollcall.open(variables(aws, state))) {
            Balancer api = targetGroup(aws).with("10.0.0.3");
            aws.instance("i-1").addresses("10.0.0.1");
            aws.instance("i-2").addresses("10.0.0.2");

            assertThat(rc.leftOut("tg/api")).extracting(Registration::id).containsExactly("10.0.0.1");
            rc.putBack("10.0.0.1");
            rc.putBack("10.0.0.2");

            assertThat(api.registered()).extracting(Member::id).containsOnly("10.0.0.1", "10.0.0.2", "10.0.0.3");
            assertThat(records(folder)).isEmpty();
        }
    }

    private static List<Path> records(Path folder) throws IOException {
        try (Stream<Path> files = Files.list(folder)) {
            return files.filter(file -> file.toString().endsWith(".properties")).toList();
        }
    }

    private static Map<String, String> variables(StrictAws aws, Path state) {
        Map<String, String> variables = new HashMap<>(System.getenv());
        variables.put("AWS_ENDPOINT_URL", aws.url().toString());
        variables.put("XDG_STATE_HOME", state.toString());
        return variables;
    }
}
