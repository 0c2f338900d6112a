package io.github.rollcall.command.names;

import io.github.rollcall.tool.RollcallException;
import java.util.List;
import org.jspecify.annotations.NullMarked;

/** What a name on the command line stands for, if it is read as a fleet. */
@NullMarked
public sealed interface FleetMatch {
    /** A fleet such as {@code tg/web:8080}. It may not exist, unless it was given as a bare name. */
    record Fleet(String name) implements FleetMatch {}

    /** An Application, Network or Gateway Load Balancer, with the sorted names of its target groups. */
    record TargetGroups(List<String> names) implements FleetMatch {}

    /** A bare name that no load balancer or target group has. */
    record Unknown(String name) implements FleetMatch {}

    /** A text that does not have the form of a fleet. */
    record Malformed(RollcallException failure) implements FleetMatch {}
}
