package io.github.rollcall.maintenance.turn;

import io.github.rollcall.maintenance.balancer.ScriptClock;
import io.github.rollcall.maintenance.cordon.CordonStore;
import org.jspecify.annotations.NullMarked;

/** What the turns of one call share. */
@NullMarked
public record TurnServices(CordonStore store, SnapshotReader reader, ScriptClock clock, TurnProgress progress) {}
