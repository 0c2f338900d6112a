package io.github.rollcall.harness.aws;

import org.jspecify.annotations.NullMarked;

/** The assumptions that {@code tests/run --aws-fleet} measures. */
@NullMarked
enum FleetRow {
    READ_LAG("1. Reads show a deregistration within 10 s."),
    LAST_REQUEST("2. Requests stop within 30 s of a deregistration."),
    RETURN("3. A draining instance can return before its delay ends."),
    RESTART("4. A restart of all hosts with `--take-turns` loses no request."),
    IGNORES_DRAINING("5. ELB health checks ignore `draining` and `initial`."),
    IGNORES_UNUSED("6. ELB health checks ignore `unused`."),
    HEALTH_CONTROL("7. ELB health checks mark an `unhealthy` target within 10 minutes."),
    /** AWS drains an attached target group before it starts the hook, so this does not show that elb-presence waits. */
    HOOK("8. elb-presence completes the termination hook of an instance that AWS has drained."),
    TAG_LAG("9. Reads show a new or deleted tag within 10 s.");

    final String text;

    FleetRow(String text) {
        this.text = text;
    }
}
