package io.github.rollcall.clustercron.election;

import io.github.rollcall.loadbalancer.TargetGroupClient;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.NullMarked;

/** The nodes among which the master is elected: the members of a load balancer, a target group or an Auto Scaling group. */
@NullMarked
public record Fleet(Kind kind, String name) {
    /** The type of a fleet, as it is written on the command line. */
    public enum Kind {
        elb,
        alb,
        nlb,
        asg
    }

    /** Returns true if a word of a command line is the type of a fleet. */
    public static boolean isKind(String word) {
        return List.of("elb", "alb", "nlb", "asg").contains(word.strip().toLowerCase(Locale.ROOT));
    }

    /** Returns true for {@code asg self}, which is the group of this instance. */
    public boolean isOwnGroup() {
        return kind == Kind.asg && name.equals("self");
    }

    /** Returns the subject of log lines, such as {@code elb/web} or {@code alb/api:8080}. */
    @Override
    public String toString() {
        return kind + "/" + (kind == Kind.elb || kind == Kind.asg ? name : TargetGroupClient.Ref.parse(name));
    }
}
