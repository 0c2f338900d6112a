package io.github.rollcall.command.change;

import io.github.rollcall.aws.internal.Ec2Instance;
import io.github.rollcall.command.names.HostNames;
import io.github.rollcall.maintenance.roll.RollOutline;
import io.github.rollcall.maintenance.roll.RollProgress;
import io.github.rollcall.maintenance.roll.RollReport;
import io.github.rollcall.maintenance.roll.RollTerms;
import io.github.rollcall.maintenance.turn.TurnMove;
import io.github.rollcall.maintenance.turn.TurnPhase;
import io.github.rollcall.process.Status;
import io.github.rollcall.tool.Log;
import io.github.rollcall.tool.Printable;
import io.github.rollcall.tool.RollcallException;
import io.github.rollcall.tool.internal.StatusLine;
import io.github.rollcall.tool.internal.Timeline;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;

/** Shows the progress and the result of a roll. At a terminal, a few updated lines replace the log of each step. Not thread-safe. */
@NullMarked
final class RollDisplay extends WaitDisplay implements RollProgress {
    private static final Duration LONG_DRAINS = Duration.ofMinutes(10);
    private static final int MOST_LINES = 8;

    private final RollTerms terms;
    private final Log log;
    private final Timeline time;
    private final long start;
    private final Set<String> announced = new HashSet<>();
    private Optional<RollOutline> outline = Optional.empty();
    private Consumer<RollOutline> onStart = _ -> {};
    private String headline;
    private int hosts;
    private int turns;

    RollDisplay(RollTerms terms, Timeline time, Optional<StatusLine> terminal) {
        super(time, terminal);
        this.terms = terms;
        this.time = time;
        log = Log.of(terms.fleet());
        headline = terms.fleet();
        start = time.nanoTime();
    }

    /** Returns a sentence about the number of hosts and the time of their drains. */
    static String describe(RollOutline outline) {
        String text = count(outline.turns().size()) + ", "
                + (outline.parallel() == 1
                        ? "one at a time"
                        : "the first alone and then " + outline.parallel() + " at a time");
        return text
                + outline.drainTime()
                        .filter(Duration::isPositive)
                        .map(time -> "; the drains alone take " + format(time)
                                + (time.compareTo(LONG_DRAINS) > 0 ? ", which --parallel and --drain shorten" : ""))
                        .orElse("");
    }

    private static String count(int number) {
        return number + (number == 1 ? " host" : " hosts");
    }

    private static String format(Duration time) {
        return time.toMinutes() < 2
                ? time.toSeconds() + "s"
                : time.toMinutes() + "m" + (time.toSecondsPart() == 0 ? "" : time.toSecondsPart() + "s");
    }

    /** Sets what runs when the roll has decided to start. */
    void onStart(Consumer<RollOutline> action) {
        onStart = action;
    }

    /** Returns true if several commands can run at once. */
    boolean isParallel() {
        return outline.filter(known -> known.parallel() > 1).isPresent();
    }

    @Override
    public void started(RollOutline first) {
        outline = Optional.of(first);
        first.warnings().forEach(log::warn);
        onStart.accept(first);
        log.info("rolling " + describe(first));
    }

    @Override
    public void update(RollReport report) {
        hosts = report.finished().size() + report.failed().size() + report.remaining();
        headline = terms.fleet() + ": " + report.finished().size() + " of " + count(hosts) + " finished";
        report.finished().stream()
                .filter(announced::add)
                .forEach(id -> Log.of(id).info("finished"));
    }

    @Override
    public void turnBegins(String id, Ec2Instance instance) {
        turns = Math.min(turns + 1, hosts);
        if (terminal.isEmpty() || !isParallel()) {
            log.info("host " + turns + " of " + hosts + " is " + HostNames.describe(instance)
                    + (id.equals(instance.id()) ? "" : ", at " + id));
        }
    }

    @Override
    public void note(TurnMove.Note note) {
        if (terminal.isEmpty() || note.isWarning() || note.member().isEmpty()) {
            note.log();
        }
    }

    @Override
    public void began(Status status) {
        if (!status.subject().equals(COMMAND)) {
            super.began(status);
        } else if (terminal.isEmpty()) {
            Log.of(status.name()).info("running the command");
        }
    }

    @Override
    public void show(List<Status> waits) {
        // A command that runs alone has the terminal to itself.
        if (waits.isEmpty()
                || (!isParallel()
                        && waits.stream().anyMatch(status -> status.subject().equals(COMMAND)))) {
            terminal.ifPresent(StatusLine::erase);
            return;
        }
        terminal.ifPresent(line -> {
            List<String> lines = new ArrayList<>(List.of(headline + ", " + format(time.since(start))));
            waits.stream().limit(MOST_LINES).forEach(status -> lines.add(row(status)));
            if (waits.size() > MOST_LINES) {
                lines.add("  and " + (waits.size() - MOST_LINES) + " more");
            }
            line.show(lines);
        });
    }

    /** The row is short, so that AWS's reason fits into 80 columns. */
    private String row(Status status) {
        return "  %s: %s %ds  %s"
                .formatted(
                        status.name(),
                        status.subject().replaceFirst("^the ", ""),
                        time.since(status.since()).toSeconds(),
                        Printable.escape(status.detail()))
                .stripTrailing();
    }

    @Override
    public void ended(RollReport report, Set<String> commands, boolean wasInterrupted) {
        if (outline.isEmpty()) {
            return;
        }
        Map<String, String> skipped = new LinkedHashMap<>(report.skipped());
        skipped.keySet().removeAll(commands);
        skipped.forEach((id, reason) -> log.warn("skipped, because " + reason, "member", id));
        report.failure()
                .ifPresentOrElse(
                        failure -> explainStop(report, failure, commands, wasInterrupted),
                        () -> warnOfUnhealthy(report));
        log.info(count(commands.size()) + " had the command, " + skipped.size() + " skipped"
                + (report.failure().isPresent()
                        ? ", " + (report.remaining() + report.failed().size()) + " unfinished"
                        : "")
                + ", in " + format(time.since(start)));
    }

    /** Returns true if {@link #ended} has logged the failure. */
    boolean hasStarted() {
        return outline.isPresent();
    }

    private static void warnOfUnhealthy(RollReport report) {
        report.unhealthy()
                .forEach(
                        (id, detail) -> Log.of(id).warn("has had the command, but is not in service (" + detail + ")"));
    }

    private void explainStop(
            RollReport report, RollcallException failure, Set<String> commands, boolean wasInterrupted) {
        log.error("the roll has stopped: " + failure.getMessage());
        report.failed().forEach((id, failed) -> {
            String where = switch (failed.whereabouts()) {
                case AS_BEFORE -> "";
                case OUT -> "is out of service";
                case UNCONFIRMED -> "is not confirmed to be in service";
                case UNKNOWN -> "is no longer under this roll's cordon";
            };
            if (!where.isEmpty()) {
                Log.of(id)
                        .warn(where + ": " + failed.error().problem()
                                + (wasInterrupted
                                                && commands.contains(id)
                                                && failed.whereabouts() == TurnPhase.Whereabouts.OUT
                                        ? "; the command may still be running on the host"
                                        : ""));
            }
        });
        warnOfUnhealthy(report);
        if (!report.finished().isEmpty()) {
            log.info("finished: " + String.join(", ", report.finished()));
        }
        Set<String> done = new LinkedHashSet<>(report.finished());
        done.removeAll(report.unhealthy().keySet());
        String except = String.join(
                ",",
                Stream.concat(terms.except().stream(), done.stream()).distinct().toList());
        log.warn("correct the cause, and run the roll again"
                + (done.isEmpty()
                        ? ""
                        : "; if its command is still right for the finished hosts, skip them with --except " + except));
    }
}
