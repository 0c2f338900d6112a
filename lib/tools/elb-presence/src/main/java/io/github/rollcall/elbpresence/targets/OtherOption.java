package io.github.rollcall.elbpresence.targets;

import io.github.rollcall.aws.AwsErrors;
import io.github.rollcall.tool.RollcallException;
import org.jspecify.annotations.NullMarked;

/** Suggests {@code --target-group} for a name that {@code --elb} does not find, and the reverse. */
@NullMarked
public final class OtherOption {
    private OtherOption() {}

    /** Adds the suggestion if AWS did not find a load balancer or target group. Other errors are returned unchanged. */
    public static RollcallException suggest(RollcallException error) {
        String advice = switch (AwsErrors.code(error)) {
            case "LoadBalancerNotFound" ->
                "for an Application or Network Load Balancer, pass its target group with --target-group";
            case "TargetGroupNotFound" ->
                "name the target group, not the load balancer, or use --elb for a Classic Load Balancer";
            default -> "";
        };
        return advice.isEmpty()
                ? error
                : RollcallException.withRemedy(
                        error.exit(), error.problem(), "check the name and the region; " + advice, error.getCause());
    }
}
