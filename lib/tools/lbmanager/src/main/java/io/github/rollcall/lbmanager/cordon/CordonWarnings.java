package io.github.rollcall.lbmanager.cordon;

import io.github.rollcall.loadbalancer.internal.cordon.CordonRead;
import io.github.rollcall.tool.ExitCode;
import io.github.rollcall.tool.Log;
import io.github.rollcall.tool.OutageLog;
import io.github.rollcall.tool.RollcallException;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.NullMarked;

/** Logs that cordons cannot be read. A failure is a warning whatever its cause, because the work continues. Thread-safe. */
@NullMarked
final class CordonWarnings {
    private final Map<String, OutageLog> outages = new HashMap<>();
    private boolean hasLoggedDenial;

    /** Returns the result of a read that is still waiting for EC2. */
    static <T> CordonRead<T> noResponse(T lastKnown) {
        return new CordonRead.Failed<>(lastKnown, new RollcallException(ExitCode.UNAVAILABLE, "EC2 has not responded"));
    }

    synchronized void report(String region, CordonRead<?> read) {
        switch (read) {
            case CordonRead.Read<?> _ -> outage(region).recovered();
            case CordonRead.Denied<?> _ -> {
                if (!hasLoggedDenial) {
                    Log.of("cordons")
                            .warn("cordons are ignored, because AWS denies ec2:DescribeInstances", "region", region);
                }
                hasLoggedDenial = true;
            }
            case CordonRead.Failed<?> failed ->
                outage(region)
                        .failed(
                                new RollcallException(
                                        ExitCode.UNAVAILABLE,
                                        "cannot read the cordons: "
                                                + failed.cause().problem(),
                                        failed.cause()),
                                "using the cordons that were last known");
        }
    }

    /** Reports that a step continues without a response, unless a failure has been reported already. */
    synchronized void reportNoResponse(String region) {
        if (outage(region).current() == null) {
            report(region, noResponse(CordonSightings.NONE));
        }
    }

    synchronized void forget(String region) {
        outages.remove(region);
    }

    private OutageLog outage(String region) {
        return outages.computeIfAbsent(region, _ -> new OutageLog(Log.of("cordons/" + region)));
    }
}
