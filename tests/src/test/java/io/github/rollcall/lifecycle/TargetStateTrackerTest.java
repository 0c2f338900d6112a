package io.github.rollcall.lifecycle;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests which source of the target state counts. The metadata service has InService, and Auto Scaling offers Terminated. */
class TargetStateTrackerTest {
    @ParameterizedTest
    @CsvSource({
        "found offer found,          IN_SERVICE, false",
        "found offer notFound,       TERMINATED, true",
        "found offer failed,         IN_SERVICE, false",
        "offer failed,               TERMINATED, true",
        "found notFound offer failed, TERMINATED, true",
        "offer found notFound,       IN_SERVICE, true",
        "offer notFound found,       IN_SERVICE, false"
    })
    void autoScalingCountsOnlyWhileTheItemIsMissing(String events, TargetState expected, boolean isMissing) {
        TargetStateTracker tracker = new TargetStateTracker(Optional.empty(), () -> "i-1");

        for (String event : events.split(" ", -1)) {
            switch (event) {
                case "found" -> tracker.found(TargetState.IN_SERVICE);
                case "offer" -> tracker.offer(TargetState.TERMINATED);
                case "notFound" -> tracker.notFound();
                case "failed" -> tracker.failed();
                default -> throw new IllegalArgumentException(event);
            }
        }

        assertThat(tracker.state()).isEqualTo(expected);
        assertThat(tracker.isMissing()).isEqualTo(isMissing);
    }

    @Test
    void theFileIsDeletedWhenTheInstanceLeavesStandby(@TempDir Path folder) {
        TargetStateFile file = new TargetStateFile(folder.resolve("state"));
        file.save("i-1", TargetState.STANDBY);
        TargetStateTracker tracker = new TargetStateTracker(Optional.of(file), () -> "i-1");
        tracker.notFound();
        assertThat(tracker.state()).isEqualTo(TargetState.STANDBY);

        tracker.found(TargetState.IN_SERVICE);
        tracker.save();

        assertThat(file.path()).doesNotExist();
    }
}
