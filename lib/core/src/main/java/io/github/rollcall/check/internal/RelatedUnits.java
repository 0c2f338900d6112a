package io.github.rollcall.check.internal;

import io.github.rollcall.check.internal.Report.Row;
import io.github.rollcall.tool.ExitCode;
import io.github.rollcall.tool.Printable;
import io.github.rollcall.tool.RollcallException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;

/** Checks the timers that start a service, the services that it follows with {@code BindsTo=}, and those that it can hold back. */
@NullMarked
record RelatedUnits(Systemd systemd, UnitFile service) {
    /** Every job has a timer, because it is a template. The job may be paused on purpose, or another unit or cron may start it. */
    private static final String IF_TIMER_IS_WANTED = "if the job should run on this timer's schedule, run systemctl ";

    /** Returns one row for each related unit that exists or is required. */
    List<Row> rows() {
        List<Row> rows = new ArrayList<>();
        for (String name : service.dependencies("BindsTo")) {
            if (name.endsWith(".service")) {
                add(rows, "followed service", () -> Optional.of(followed(service.expand(name))));
                add(rows, "restart policy", () -> restartPolicy(service.expand(name)));
            }
        }
        List<String> timers = units(systemd.show(service.name(), "TriggeredBy"), "TriggeredBy")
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
        add(rows, "server socket", () -> socket(systemd.show(service.name(), "TriggeredBy"))
                // The command does inherit the standard streams.
                .filter(socket -> !service.last("StandardInput").matches("socket|fd(:.*)?"))
                .map(socket -> Finding.warning(
                        "systemd passes " + socket + " to elb-presence, so the server does not get it",
                        StopSignalCheck.FOLLOW_THE_SERVER)));
        return rows;
    }

    /** Returns a warning for each service whose wait for a turn would keep other services down. */
    List<Row> heldServices() {
        List<Row> rows = new ArrayList<>();
        Stream.concat(service.dependencies("BindsTo").stream(), Stream.of(service.name()))
                .filter(name -> name.endsWith(".service"))
                .forEach(name -> add(rows, "held services", () -> heldBy(service.expand(name))));
        return rows;
    }

    /** Returns a warning for each service that would stop its containers during the linger of etcd-presence. */
    List<Row> composeUnits() {
        String check = "shutdown order";
        try {
            Set<String> later = new HashSet<>();
            addWithSuccessors(service.name(), later);
            return systemd.showServices(ComposeOrderCheck.PROPERTIES).stream()
                    .flatMap(other -> ComposeOrderCheck.of(service.name(), later, other).stream())
                    .map(warning -> new Row(check, warning))
                    .toList();
        } catch (RollcallException e) {
            return List.of(new Row(check, Finding.notChecked(e.problem())));
        }
    }

    private void addWithSuccessors(String name, Set<String> found) {
        if (found.add(name)) {
            units(systemd.show(name, "Before"), "Before").forEach(next -> addWithSuccessors(next, found));
        }
    }

    private Optional<Finding> heldBy(String name) {
        List<String> held = units(systemd.show(name, "Before"), "Before")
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
        Map<String, String> shown = systemd.show(name, "ActiveState,Type");
        return "active".equals(shown.get("ActiveState")) && !"oneshot".equals(shown.get("Type"));
    }

    /** Returns the units that properties list. systemctl quotes a name that has a backslash. */
    private Stream<String> units(Map<String, String> shown, String... properties) {
        return Stream.of(properties)
                .flatMap(key -> service.words(shown.getOrDefault(key, "").replace("%", "%%")).stream());
    }

    private static void add(List<Row> rows, String check, Supplier<Optional<Finding>> finding) {
        try {
            finding.get().ifPresent(found -> rows.add(new Row(check, found)));
        } catch (RollcallException e) {
            rows.add(new Row(check, Finding.notChecked(e.problem())));
        }
    }

    private Finding followed(String name) {
        Map<String, String> shown = systemd.show(
                name, "LoadState,UnitFileState,TriggeredBy,WantedBy,RequiredBy," + UnitActivity.PROPERTIES);
        String state = shown.getOrDefault("LoadState", "unknown");
        return switch (state) {
            case "loaded" ->
                failure(name, shown)
                        .or(() -> socketActivation(name, shown))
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

    private static Optional<Finding> failure(String name, Map<String, String> shown) {
        return UnitActivity.of(shown) == UnitActivity.FAILED
                ? Optional.of(Finding.warning(
                        name
                                + " has failed, which takes this host out of service, even if the server runs outside systemd",
                        "see systemctl status " + name))
                : Optional.empty();
    }

    /** Warns if only a request starts the followed service, because a host that is out of service gets no request. */
    private Optional<Finding> socketActivation(String name, Map<String, String> shown) {
        String state = shown.getOrDefault("UnitFileState", "");
        Optional<String> socket = socket(shown);
        if (socket.isEmpty() || state.equals("enabled")) {
            return Optional.empty();
        }
        // Another unit may start either service at boot. Ours then starts the followed one, through BindsTo=.
        boolean hasOtherStarter = Stream.of(shown, systemd.show(service.name(), "WantedBy,RequiredBy"))
                .flatMap(properties -> units(properties, "WantedBy", "RequiredBy"))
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
        Map<String, String> shown = systemd.show(name, "LoadState,TriggeredBy,Restart");
        String policy = shown.getOrDefault("Restart", "no");
        if (!"loaded".equals(shown.get("LoadState")) || policy.equals("always")) {
            return Optional.empty();
        }
        return socket(shown)
                .map(socket -> Finding.warning(
                        name + " has Restart=" + policy + ", so after it exits, this host can stay out of service,"
                                + " and " + socket + " gets no request that would start it again",
                        "set Restart=always in [Service] with systemctl edit " + name
                                + "; see docs/before-production.md#socket-activation"));
    }

    private Optional<String> socket(Map<String, String> shown) {
        return units(shown, "TriggeredBy")
                .filter(unit -> unit.endsWith(".socket"))
                .findFirst();
    }

    private Optional<Finding> timer(String name) {
        Map<String, String> shown = systemd.show(name, "LoadState,UnitFileState,ActiveState,NeedDaemonReload");
        return switch (shown.getOrDefault("LoadState", "not-found")) {
            case "not-found" -> Optional.empty();
            case "masked" ->
                Optional.of(Finding.warning(
                        name + " is masked, so it starts nothing", IF_TIMER_IS_WANTED + "unmask " + name));
            default -> Optional.of(schedule(systemd.read(name), shown));
        };
    }

    private Finding schedule(UnitFile timer, Map<String, String> shown) {
        String name = timer.name();
        List<String> calendars =
                timer.values("OnCalendar").stream().map(timer::expand).toList();
        // systemd skips an invalid value, and uses the others. The timer then looks normal in systemctl show.
        for (String calendar : calendars) {
            if (!systemd.isCalendar(calendar)) {
                return Finding.failed(
                        ExitCode.CONFIG,
                        "systemd ignores OnCalendar=" + Printable.escape(calendar) + " in " + name,
                        "use the syntax of systemd.time(7), such as '*-*-* 06:00:00 UTC', instead of cron's");
            }
        }
        boolean isOutdated = "yes".equals(shown.get("NeedDaemonReload"));
        if (!isOutdated && !"loaded".equals(shown.get("LoadState"))) {
            return Finding.failed(
                    ExitCode.CONFIG,
                    name + " cannot be loaded (" + shown.get("LoadState") + ")",
                    "see systemctl status " + name);
        }
        List<Finding> warnings = new ArrayList<>();
        timer.ignoredSettings().ifPresent(warnings::add);
        if (isOutdated) {
            warnings.add(UnitCheck.outdated(name));
        }
        boolean isDisabled =
                Stream.of("disabled", "indirect", "linked").anyMatch(state -> state.equals(shown.get("UnitFileState")));
        if (isDisabled || !"active".equals(shown.get("ActiveState"))) {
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
