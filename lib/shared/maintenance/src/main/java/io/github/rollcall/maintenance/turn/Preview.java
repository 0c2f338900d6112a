package io.github.rollcall.maintenance.turn;

import io.github.rollcall.loadbalancer.internal.cordon.Placement;
import io.github.rollcall.tool.RollcallException;
import java.util.List;
import org.jspecify.annotations.NullMarked;

/** The members that a change would touch now, and the reasons for which it would be refused. */
@NullMarked
public record Preview(List<Placement> members, List<RollcallException> refusals) {}
