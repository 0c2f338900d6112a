package io.github.rollcall.maintenance.roll;

import io.github.rollcall.maintenance.turn.TurnPhase;
import io.github.rollcall.tool.RollcallException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.NullMarked;

/**
 * Where the selected hosts of a roll stand.
 *
 * @param finished the hosts that have had the command and have returned
 * @param unhealthy why some of the finished hosts are not in service now
 * @param failed the turns that have failed
 * @param skipped why a host gets no turn
 * @param remaining the number of other hosts that need a turn
 * @param failure why the roll has stopped
 */
@NullMarked
public record RollReport(
        List<String> finished,
        Map<String, String> unhealthy,
        Map<String, TurnPhase.Failed> failed,
        Map<String, String> skipped,
        int remaining,
        Optional<RollcallException> failure) {}
