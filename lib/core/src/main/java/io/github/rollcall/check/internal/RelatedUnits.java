package io.github.rollcall.check.internal;

import io.github.rollcall.check.internal.Report.Row;
import io.github.rollcall.tool.ExitCode;
import io.github.rollcall.tool.Printable;
import io.github.rollcall.tool.RollcallException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;

/** Checks the timers that start a service, the services that it follows with {@code BindsTo=}, and those that it can hold back. */
@NullMarked
record RelatedUnits(Systemd systemd, LoadedUnit service) {
    /** Every job has a timer, because it is a template. The job may be paused on purpose, or another unit or cron may start it. */
    private static final String IF_TIMER_IS_WANTED = "if the job should run on this timer's schedule, run systemctl ";

    /** Returns one row for each related unit that exists or is required. */
    List<Row> rows() {
        List<Row> rows = new ArrayList<>();
        for (String name : service.strings("BindsTo")) {
            if (name.endsWith(".service")) {
                add(rows, "followed service", () -> Optional.of(followed(name)));
                add(rows, "restart policy", () -> restartPolicy(name));
            }
        }
        List<String> timers = service.strings("TriggeredBy").stream()
                .filter(name -> name.endsWith(".timer"))
                .toList();
        // systemd does not keep a disabled timer loaded, so it is found by its name.
        for (String name : timers.isEmpty() ? List.of(service.name().replaceFirst("service$", "timer")) : timers) {
            add(rows, "timer", () -> timer(name));
        }
        return rows;
    }

    /** Returns a warning if systemd passes a socket to the service, whose tool runs a server. */
    List<Row> serverSocket() {
        List<Row> rows = new ArrayList<>();
        add(
                rows,
                "server socket",
                () -> socket(service)
                        // The command does inherit the standard streams.
                        .filter(socket -> !service.text("StandardInput").matches("socket|fd"))
                        .map(socket -> Finding.warning(
                                "systemd passes " + socket + " to elb-presence, so the server does not get it",
                                StopSignalCheck.FOLLOW_THE_SERVER)));
        return rows;
    }

    /** Returns a warning for each service whose wait for a turn would keep other services down. */
    List<Row> heldServices() {
        List<Row> rows = new ArrayList<>();
        Stream.concat(service.strings("BindsTo").stream(), Stream.of(service.name()))
                .filter(name -> name.endsWith(".service"))
                .forEach(name -> add(rows, "held services", () -> heldBy(name)));
        return rows;
    }

    /** Returns a warning for each service that would stop its containers during the linger of etcd-presence. */
    List<Row> composeUnits() {
        String check = "shutdown order";
        try {
            Set<String> later = new HashSet<>();
            addWithSuccessors(service.name(), later);
            return systemd.activeServices().stream()
                    .flatMap(other -> ComposeOrderCheck.of(service.name(), later, other).stream())
                    .map(warning -> new Row(check, warning))
                    .toList();
        } catch (RollcallException e) {
            return List.of(new Row(check, Finding.notChecked(e.problem())));
        }
    }

    private void addWithSuccessors(String name, Set<String> found) {
        if (found.add(name)) {
            systemd.unit(name).strings("Before").forEach(next -> addWithSuccessors(next, found));
        }
    }

    private Optional<Finding> heldBy(String name) {
        List<String> held = systemd.unit(name).strings("Before").stream()
                .filter(unit -> unit.endsWith(".service") && !unit.equals(service.name()))
                // These units are meant to be down while the service that they follow restarts.
                .filter(unit -> !unit.matches("(elb-presence|lbmanager-announce)@.*"))
                .filter(this::isActiveDaemon)
                .sorted()
                .toList();
        return held.isEmpty()
                ? Optional.empty()
                : Optional.of(Finding.warning(
                        "these services are ordered after " + name
                                + ", so they stay down during its wait for a turn if they are restarted too: "
                                + String.join(", ", held),
                        // The units do not show whether a service can run without the waiting one.
                        "see docs/elb-presence-reference.md#other-services-on-the-host"));
    }

    private boolean isActiveDaemon(String name) {
        LoadedUnit other = systemd.unit(name);
        return "active".equals(other.text("ActiveState")) && !"oneshot".equals(other.text("Type"));
    }

    private static void add(List<Row> rows, String check, Supplier<Optional<Finding>> finding) {
        try {
            finding.get().ifPresent(found -> rows.add(new Row(check, found)));
        } catch (RollcallException e) {
            rows.add(new Row(check, Finding.notChecked(e.problem())));
        }
    }

    private Finding followed(String name) {
        LoadedUnit other = systemd.unit(name);
        String state = other.text("LoadState");
        return switch (state) {
            case "loaded" ->
                failure(name, other)
                        .or(() -> socketActivation(name, other))
                        .orElseGet(() -> Finding.ok(name + " exists"));
            case "not-found" ->
                Finding.failed(
                        ExitCode.CONFIG,
                        service.name() + " follows " + name + ", which does not exist",
                        "correct the name of the service, or install it");
            default ->
                Finding.failed(
                        ExitCode.CONFIG,
                        service.name() + " follows " + name + ", which is " + state,
                        "see systemctl status " + name);
        };
    }

    private static Optional<Finding> failure(String name, LoadedUnit other) {
        return UnitActivity.of(other) == UnitActivity.FAILED
                ? Optional.of(Finding.warning(
                        name
                                + " has failed, which takes this host out of service, even if the server runs outside systemd",
                        "see systemctl status " + name))
                : Optional.empty();
    }

    /** Warns if only a request starts the followed service, because a host that is out of service gets no request. */
    private Optional<Finding> socketActivation(String name, LoadedUnit other) {
        String state = other.text("UnitFileState");
        Optional<String> socket = socket(other);
        if (socket.isEmpty() || state.equals("enabled")) {
            return Optional.empty();
        }
        // Another unit may start either service at boot. Ours then starts the followed one, through BindsTo=.
        boolean hasOtherStarter = Stream.of(other, service)
                .flatMap(unit -> Stream.concat(unit.strings("WantedBy").stream(), unit.strings("RequiredBy").stream()))
                .anyMatch(unit -> !unit.equals(name) && !unit.equals(service.name()));
        return hasOtherStarter
                ? Optional.empty()
                : Optional.of(Finding.warning(
                        "only " + socket.get() + " starts " + name + ", so after a reboot " + service.name()
                                + " waits for a request, and this host stays out of service",
                        // A service without WantedBy= cannot be enabled.
                        "run systemctl " + (state.equals("disabled") ? "enable " : "add-wants multi-user.target ")
                                + name));
    }

    /** Warns if the followed service relies on a request to start again after it has exited. */
    private Optional<Finding> restartPolicy(String name) {
        LoadedUnit other = systemd.unit(name);
        String policy = other.text("Restart");
        if (!"loaded".equals(other.text("LoadState")) || policy.equals("always")) {
            return Optional.empty();
        }
        return socket(other)
                .map(socket -> Finding.warning(
                        name + " has Restart=" + policy + ", so after it exits, this host can stay out of service,"
                                + " and " + socket + " gets no request that would start it again",
                        "set Restart=always in [Service] with systemctl edit " + name
                                + "; see docs/before-production.md#socket-activation"));
    }

    private Optional<String> socket(LoadedUnit other) {
        return other.strings("TriggeredBy").stream()
                .filter(unit -> unit.endsWith(".socket"))
                .findFirst();
    }

    private Optional<Finding> timer(String name) {
        LoadedUnit other = systemd.unit(name);
        return switch (other.text("LoadState")) {
            case "not-found" -> Optional.empty();
            case "masked" ->
                Optional.of(Finding.warning(
                        name + " is masked, so it starts nothing", IF_TIMER_IS_WANTED + "unmask " + name));
            default -> Optional.of(schedule(other));
        };
    }

    private Finding schedule(LoadedUnit timer) {
        String name = timer.name();
        IgnoredLines ignored = new IgnoredLines(timer, systemd.verify(name));
        // systemd skips an invalid value, and uses the others. The loaded timer then looks normal.
        Optional<String> invalid = ignored.calendar();
        if (invalid.isPresent()) {
            return Finding.failed(
                    ExitCode.CONFIG,
                    "systemd ignores OnCalendar=" + Printable.escape(invalid.get()) + " in " + name,
                    "use the syntax of systemd.time(7), such as '*-*-* 06:00:00 UTC', instead of cron's");
        }
        if (timer.isOn("NeedDaemonReload")) {
            return UnitCheck.outdated(name).orNotChecked();
        }
        if (!timer.text("LoadState").equals("loaded")) {
            return Finding.failed(
                    ExitCode.CONFIG,
                    name + " cannot be loaded (" + timer.text("LoadState") + ")",
                    "see systemctl status " + name);
        }
        List<String> calendars = timer.entries("TimersCalendar")
                .map(entry -> entry.get(1).getAsString())
                .toList();
        List<Finding> warnings =
                new ArrayList<>(ignored.rows().stream().map(Row::finding).toList());
        boolean isDisabled = timer.text("UnitFileState").matches("disabled|indirect|linked");
        if (isDisabled || !timer.text("ActiveState").equals("active")) {
            warnings.add(Finding.warning(
                    name + (isDisabled ? " is not enabled" : " is not started"),
                    IF_TIMER_IS_WANTED + "enable --now " + name));
        }
        return warnings.isEmpty()
                ? Finding.ok(
                        name + " is active" + (calendars.isEmpty() ? "" : " for " + String.join(" and ", calendars)))
                : Finding.warning(
                        String.join("; ", warnings.stream().map(Finding::detail).toList()),
                        String.join("; ", warnings.stream().map(Finding::remedy).toList()));
    }
}
