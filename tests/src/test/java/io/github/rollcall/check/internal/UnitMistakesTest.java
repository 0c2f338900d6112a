package io.github.rollcall.check.internal;

import static org.assertj.core.api.Assertions.assertThat;

import io.github.rollcall.harness.InProcess;
import io.github.rollcall.harness.Library;
import io.github.rollcall.harness.ToolRunner;
import io.github.rollcall.tool.internal.ToolDefaults;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeSet;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import picocli.CommandLine;

/** Mistakes in the example units that systemd accepts silently. {@code CheckUnitBootTest} makes them under systemd. */
class UnitMistakesTest implements Systemd {
    private static final String SERVICE = "clustercron@report.service";
    private static final String TIMER = "clustercron@report.timer";

    private final Map<String, Map<String, String>> shown = new HashMap<>();
    private String installedDropIn = "";

    private String verified = "";

    private static LoadedUnit example(String name, String dropIn) {
        return ExampleUnits.shipped(name, dropIn.replaceAll("(?<![| ])\\|(?!\\|)", "\n"));
    }

    /** Returns a shipped unit with {@link #installedDropIn}, or another unit. Either has its properties from {@link #shown}. */
    @Override
    public LoadedUnit unit(String name) {
        boolean isShipped = name.matches("(elb-|lbmanager|etcd-|server-|clustercron).*service");
        Map<String, Object> properties = new HashMap<>();
        properties.put("TimersCalendar", List.of(List.of("OnCalendar", "*-*-* 06:00:00", 0)));
        shown.getOrDefault(name, isShipped ? Map.of() : Map.of("LoadState", "not-found"))
                .forEach((key, value) -> {
                    List<String> words = value.isEmpty() ? List.of() : List.of(value.split(" ", -1));
                    if (key.startsWith("Exec")) {
                        properties.put(key + "Ex", words.isEmpty() ? words : List.of(ExampleUnits.command(words)));
                    } else {
                        properties.put(key, key.matches("Before|After|Wants|\\w+edBy") ? words : value);
                    }
                });
        return ExampleUnits.with(isShipped ? example(name, installedDropIn) : ExampleUnits.of(name, ""), properties);
    }

    @Override
    public List<LoadedUnit> activeServices() {
        return shown.keySet().stream()
                .map(this::unit)
                .filter(unit -> unit.text("ActiveState").equals("active"))
                .toList();
    }

    @Override
    public String verify(String name) {
        return verified;
    }

    @Override
    public boolean hasWatchdog(String name) {
        return !unit(name).text("WatchdogSec").matches("0?");
    }

    @ParameterizedTest
    @CsvSource({
        "elb-presence@nginx.service, '', ok, only a restart",
        "server-with-presence.service, '', warning, cannot tell a restart from a stop",
        "server-with-presence.service, TURNS|ExecStop=/bin/true, ok, only a restart",
        "server-with-presence.service, TURNS|Type=simple, ok, only a restart",
        "elb-presence@nginx.service, [Service]|ExecStop=|ExecStop=/bin/true, warning, cannot tell a restart from a stop",
        "server-with-presence.service, TURNS|Type=simple|NotifyAccess=none, warning, ignores notifications"
    })
    void aUnitThatCannotTakeTurnsIsAWarning(String unit, String dropIn, String result, String detail)
            throws IOException {
        String turns = Files.readString(ToolRunner.root().resolve("examples/drop-ins/server-take-turns.conf"));

        Finding finding = TurnUnitCheck.of(example(unit, dropIn.replace("TURNS", turns)));

        assertThat(finding.result()).hasToString(result);
        assertThat(finding.detail()).contains(detail);
    }

    @ParameterizedTest
    @CsvSource({
        "elb-presence@nginx.service, nginx.service",
        "server-with-presence.service, server-with-presence.service"
    })
    void onlyActiveDaemonsAfterAWaitingServiceAreAWarning(String unit, String waiting) {
        String harmless =
                "multi-user.target elb-presence@nginx.service lbmanager-announce@nginx.service once.service off.service";
        for (String name : (harmless + " app.service a\\x2db.service").split(" ", -1)) {
            shown.put(name, Map.of("ActiveState", "active", "Type", "simple"));
        }
        shown.put("once.service", Map.of("ActiveState", "active", "Type", "oneshot"));
        shown.put("off.service", Map.of("ActiveState", "inactive", "Type", "simple"));
        RelatedUnits related = new RelatedUnits(this, example(unit, ""));

        shown.put(waiting, Map.of("Before", harmless));
        assertThat(related.heldServices()).isEmpty();

        shown.put(waiting, Map.of("Before", harmless + " app.service a\\x2db.service"));
        assertThat(related.heldServices()).singleElement().satisfies(row -> {
            assertThat(row.finding().result()).hasToString("warning");
            assertThat(row.finding().detail()).contains("stay down").endsWith(": a\\x2db.service, app.service");
            assertThat(row.finding().remedy())
                    .isEqualTo("see docs/elb-presence-reference.md#other-services-on-the-host");
        });
    }

    @ParameterizedTest
    @CsvSource({
        "--take-turns, 'unit, followed service, restart policy, region, taking turns, held services'",
        "--linger 1m, 'unit, followed service, restart policy, region, taking turns, held services'",
        "--no-take-turns --linger 1m, 'unit, followed service, restart policy, region'",
        "--no-soft-drain --linger 1m, 'unit, followed service, restart policy, region, stop timeout'"
    })
    void theReportHasTheRowsThatApplyToTheOptions(String options, String checks) {
        String unit = "elb-presence@nginx.service";
        installedDropIn = "[Service]|EnvironmentFile=";
        shown.put(unit, Map.of("LoadState", "loaded"));
        shown.put(
                "nginx.service", Map.of("LoadState", "loaded", "Before", "app.service", "TriggeredBy", "nginx.socket"));
        shown.put("app.service", Map.of("ActiveState", "active", "Type", "simple"));
        ToolDefaults tool = new ToolDefaults(new CommandLine(InProcess.tool("elb-presence")).getCommandSpec());

        Report report =
                UnitCheck.of(unit, tool, this, (command, errors) -> new Runner.Output(0, output(command, options)));

        assertThat(report.rows()).extracting(Report.Row::check).containsExactly(checks.split(", ", -1));
        assertThat(report.exit()).isZero();
    }

    @ParameterizedTest
    @CsvSource({
        "-- nginx, KillMode=, set KillMode=mixed with",
        "-- nginx, KillMode=none, set KillMode=process with",
        "-- nginx, KillSignal=3, set KillSignal=SIGTERM with",
        "-- nginx, RestartKillSignal=1, set RestartKillSignal=SIGTERM with",
        "-- nginx, KillMode=control-group|KillSignal=3, set KillMode=mixed and KillSignal=SIGTERM with",
        "-- nginx, KillMode=process|KillSignal=2, ''",
        "-- nginx, KillSignal=15, ''",
        "--soft-drain, KillMode=, ''"
    })
    void aStopThatDefeatsTheDrainOfACommandIsAWarning(String options, String settings, String remedy) {
        String unit = "server-with-presence.service";
        installedDropIn = "[Service]|EnvironmentFile=|" + settings;
        shown.put(unit, Map.of("LoadState", "loaded"));
        ToolDefaults tool = new ToolDefaults(new CommandLine(InProcess.tool("elb-presence")).getCommandSpec());

        Report report =
                UnitCheck.of(unit, tool, this, (command, errors) -> new Runner.Output(0, output(command, options)));

        assertThat(report.rows())
                .filteredOn(row -> row.check().equals("stop signal"))
                .hasSize(remedy.isEmpty() ? 0 : 1)
                .allSatisfy(row -> assertThat(row.finding().remedy()).startsWith(remedy));
        assertThat(report.exit()).isZero();
    }

    @ParameterizedTest
    @CsvSource({
        "-- puma, ExecStop=pumactl stop, '', stop command",
        "-- puma, TURNS|ExecStop=pumactl stop, '', stop command",
        "-- puma, '', puma.socket, server socket",
        "-- puma, StandardInput=socket, puma.socket, ''",
        "-- puma, ExecStop=/bin/kill $MAINPID|ExecStop=/bin/kill ${MAINPID}, '', ''",
        "-- puma, ExecStop=pumactl stop|ExecStop=, puma.path, ''",
        "-- puma, TURNS, '', ''",
        "-- puma, WatchdogSec=30s, '', watchdog",
        "-- puma, WatchdogSec=30s|WatchdogSec=0, '', ''",
        "--soft-drain, WatchdogSec=30s, '', ''",
        "--soft-drain, ExecStop=pumactl stop, puma.socket, ''"
    })
    void aServerThatNeedsItsOwnUnitIsAWarning(String options, String settings, String trigger, String check)
            throws IOException {
        String unit = "server-with-presence.service";
        String turns = Files.readString(ToolRunner.root().resolve("examples/drop-ins/server-take-turns.conf"));
        installedDropIn = "[Service]|EnvironmentFile=|" + settings.replace("TURNS", turns);
        shown.put(unit, Map.of("LoadState", "loaded", "TriggeredBy", trigger));
        ToolDefaults tool = new ToolDefaults(new CommandLine(InProcess.tool("elb-presence")).getCommandSpec());

        Report report =
                UnitCheck.of(unit, tool, this, (command, errors) -> new Runner.Output(0, output(command, options)));

        assertThat(report.rows())
                .filteredOn(row -> row.finding().remedy().contains("elb-presence@"))
                .extracting(Report.Row::check)
                .isEqualTo(check.isEmpty() ? List.of() : List.of(check));
        assertThat(report.exit()).isZero();
    }

    @ParameterizedTest
    @CsvSource(textBlock = """
            # linger, state, main PID, ExecStart=,                 ExecStop=,                     order,  remedy
            30s, active,   0, /usr/bin/docker compose up -d,       /usr/bin/docker compose down,  Wants,  'containers, add Before=etcd-presence.service'
            30s, active,   0, /bin/true,                           docker-compose -f a.yml stop,  Wants,  'containers, add Before='
            30s, active,   7, sh -c cd /srv && docker compose up,  '',                            Wants,  'containers, add Before='
            30s, active,   7, docker compose up,                   '',                            After,  remove its order after
            30s, active,   7, docker compose up,                   docker compose down,           Before, ''
            30s, active,   0, docker compose up -d,                '',                            Wants,  ''
            30s, active,   7, docker compose logs -f,              docker logs stopped,           Wants,  ''
            30s, active,   0, docker start api,                    docker stop api,               Wants,  'containers, add Before='
            30s, active,   0, /bin/true,                           podman rm -v -f api,           Wants,  'containers, add Before='
            30s, active,   7, docker run --rm api,                 '',                            Wants,  'containers, add Before='
            30s, active,   0, docker run -d api,                   docker network rm shop,        Wants,  ''
            30s, active,   7, agent /run/docker.sock run,          sh -c docker ps && kill 7,     Wants,  ''
            30s, inactive, 0, docker compose up -d,                docker compose down,           Wants,  ''
            0s,  active,   0, docker compose up -d,                docker compose down,           Wants,  ''
            """)
    void aUnitThatStopsComposeDuringTheLingerIsAWarning(
            String linger, String state, String pid, String start, String stop, String order, String remedy) {
        String unit = "etcd-presence.service";
        installedDropIn = "[Service]|EnvironmentFile=";
        shown.put(unit, Map.of("LoadState", "loaded"));
        shown.put(
                "shop.service",
                Map.of(
                        "ActiveState",
                        state,
                        "MainPID",
                        pid,
                        "ExecStart",
                        start,
                        "ExecStop",
                        stop,
                        order,
                        "a.target " + unit));
        ToolDefaults tool = new ToolDefaults(new CommandLine(InProcess.tool("etcd-presence")).getCommandSpec());

        Report report = UnitCheck.of(
                unit, tool, this, (command, errors) -> new Runner.Output(0, output(command, "--linger " + linger)));

        assertThat(report.rows())
                .filteredOn(row -> row.check().equals("shutdown order"))
                .hasSize(remedy.isEmpty() ? 0 : 1)
                .allSatisfy(row -> assertThat(row.finding().remedy()).contains(remedy));
        assertThat(report.exit()).isZero();
    }

    /** With the order that the remedy adds, systemd would not start one of the units at boot. */
    @Test
    void theRemedyForComposeNamesAnOrderThatWouldCloseACycle() {
        String unit = "etcd-presence.service";
        installedDropIn = "[Service]|EnvironmentFile=";
        shown.put(unit, Map.of("LoadState", "loaded", "Before", "shutdown.target edge.target"));
        shown.put("edge.target", Map.of("Before", "proxy.service"));
        shown.put("proxy.service", Map.of("Before", "shop.service edge.target"));
        shown.put(
                "shop.service",
                Map.of(
                        "ActiveState",
                        "active",
                        "ExecStop",
                        "docker compose down",
                        "After",
                        "docker.service proxy.service"));
        ToolDefaults tool = new ToolDefaults(new CommandLine(InProcess.tool("etcd-presence")).getCommandSpec());

        Report report = UnitCheck.of(
                unit, tool, this, (command, errors) -> new Runner.Output(0, output(command, "--linger 30s")));

        assertThat(report.rows())
                .filteredOn(row -> row.check().equals("shutdown order"))
                .singleElement()
                .satisfies(row -> assertThat(row.finding().remedy())
                        .containsSubsequence("can start before proxy.service,", "remove", "add Before=" + unit));
    }

    /** Returns what a command prints for {@code elb-presence@} with these options. */
    private static String output(List<String> command, String options) {
        return String.join(" ", command).contains("--check")
                ? new Report(List.of(new Report.Row("region", Finding.ok("us-east-1")))).json()
                : "elb-presence --drain-timeout 60s " + options + "\n";
    }

    private List<String> related(String service) {
        return new RelatedUnits(this, unit(service))
                .rows().stream()
                        .map(row -> row.check() + " " + row.finding().result() + ": "
                                + row.finding().detail())
                        .toList();
    }

    private static List<String> problems(String unit, String text) {
        return SettingsFile.problems(example(unit, ""), text.replace('|', '\n'));
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '>',
            quoteCharacter = '`',
            value = {
                SERVICE + " > CLUSTERCRON_OPTION=secret > line 1 sets CLUSTERCRON_OPTION > mean CLUSTERCRON_OPTIONS?",
                SERVICE + " > A=b||CLUSTERCRON_TIMEOUT=secret > line 3 sets CLUSTERCRON_TIMEOUT > neither",
                SERVICE + " > A=\"secret|B=c > line 1 > not closed",
                "elb-presence@app.service > # a|export TARGET_GROUP=secret > line 2 > 'export'",
                "elb-presence@app.service > TARGET_GROUPS=secret > line 1 > mean TARGET_GROUP?",
                "elb-presence@app.service > leave_on=secret > line 1 > mean LEAVE_ON?",
                "elb-presence@app.service > OPTIONS=--a|  --secret=b > line 2 > not NAME=VALUE",
                "elb-presence@app.service > ROLLCALL_HTTP=secret > line 1 > neither",
                "elb-presence@app.service > ROLLCALL_DRAIN_TIMOUT=secret > line 1 > mean ROLLCALL_DRAIN_TIMEOUT?",
                "etcd-watch.service > ROLLCALL_OPTIONS=secret > line 1 > neither",
                "lbmanager.service > secret > line 1 > not NAME=VALUE",
                "lbmanager.service > =secret > line 1 > not NAME=VALUE"
            })
    void aLineWithoutEffectIsNamed(String unit, String text, String line, String reason) {
        assertThat(problems(unit, text))
                .singleElement()
                .asString()
                .contains(line, reason)
                .doesNotContain("secret");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "",
                "PGHOST=db|PGPORT=5432|PATH=/bin|OPTIONS=-v|ETCDCTL_API=3|AWS_REGION=eu-west-1|http_proxy=|",
                "  # export A=b|; c||CLUSTERCRON_FLEET = asg self\r|\r|",
                "CLUSTERCRON_COMMAND=job \\|  --all|KEY='a|export B=c'|TEXT=\"a \\\"|b\"|NAME=it's",
                "CLUSTERCRON_DAY=1|CLUSTERCRON_COMMAND=cd /; job ${CLUSTERCRON_DAY} $DIR1|DIR2=b"
            })
    void theVariablesOfAJobCauseNoWarning(String text) {
        assertThat(problems(SERVICE, text)).isEmpty();
    }

    @ParameterizedTest
    @CsvSource({
        "elb-presence@app.service, ROLLCALL_DRAIN_TIMEOUT",
        "server-with-presence.service, ROLLCALL_OPTIONS",
        "lbmanager.service, ROLLCALL_HTTP",
        "etcd-watch.service, ROLLCALL_HTTP"
    })
    void aVariableHasNoEffectOnAReplacedCommand(String unit, String variable) {
        LoadedUnit replaced = example(unit, "[Service]|ExecStart=|ExecStart=/bin/tool");

        assertThat(problems(unit, variable + "=1")).isEmpty();
        assertThat(SettingsFile.problems(replaced, variable + "=1"))
                .singleElement()
                .asString()
                .contains(variable, "was replaced");
    }

    @ParameterizedTest
    @ValueSource(strings = {"etcd-in-group.service", "etcd-leave.service"})
    void theOtherUnitsOfEtcdAcceptTheVariablesOfTheWatch(String unit) {
        assertThat(problems(unit, "ROLLCALL_HTTP=:9104|ROLLCALL_WATCH_OPTIONS=-v"))
                .isEmpty();
    }

    @ParameterizedTest
    @CsvSource({
        "elb-presence, --drain-timeout 60s, 160,",
        "elb-presence, --drain-timeout 70s, 160, 170s",
        "elb-presence, --drain-timeout=3m --linger 150 --stop-timeout 10s, 160, 350s",
        "elb-presence, --drain-timeout 3m, 0,",
        "elb-presence, --drain-timeout  --linger 20s, 160, 180s",
        "elb-presence, --drain-timeout soon --linger, 160,",
        "elb-presence, --drain-timeout 60s -- server --linger 1h, 180,",
        "elb-presence, --register-only, 90,",
        "etcd-presence, --linger 150s --drain-timeout 10m, 200,",
        "etcd-presence, --linger 3m, 200, 220s",
        "lbmanager, announce KEY --linger 3m, 180, 200s",
        "lbmanager, --ha, 5,"
    })
    void aShortStopTimeoutIsAWarning(String tool, String arguments, int seconds, String suggested) {
        StopTimeCheck check = new StopTimeCheck(
                new ToolDefaults(new CommandLine(InProcess.tool(tool)).getCommandSpec()),
                ExampleUnits.of("own.service", ""),
                arguments);

        assertThat(check.against(Duration.ofSeconds(seconds)).stream())
                .hasSize(suggested == null ? 0 : 1)
                .allSatisfy(finding -> {
                    assertThat(finding.result()).hasToString("warning");
                    assertThat(finding.remedy()).contains("TimeoutStopSec=" + suggested);
                });
    }

    @ParameterizedTest
    @CsvSource({
        "etcd-presence, --announce, published: a; ttl=60s linger=120s, 160s",
        "etcd-presence, --announce --linger 5s, published: a; ttl=60s linger=120s,",
        "etcd-presence, --announce, '',",
        "lbmanager, announce KEY --linger  --leave-on spot, announced KEY; ttl=15s linger=150s, 170s",
        "lbmanager, announce KEY --linger  --leave-on spot --linger 2m, announced KEY; ttl=15s linger=30s, 140s"
    })
    void theStopTimeoutMustCoverTheLingerThatTheDaemonHasChosen(
            String tool, String arguments, String status, String suggested) {
        shown.put("own.service", Map.of("StatusText", status));
        StopTimeCheck check = new StopTimeCheck(
                new ToolDefaults(new CommandLine(InProcess.tool(tool)).getCommandSpec()),
                unit("own.service"),
                arguments);

        assertThat(check.against(Duration.ofSeconds(90)).stream())
                .hasSize(suggested == null ? 0 : 1)
                .allSatisfy(finding -> assertThat(finding.remedy()).contains("TimeoutStopSec=" + suggested));
    }

    @ParameterizedTest
    @CsvSource({
        "etcd-presence.service, --all --announce, true",
        "etcd-presence.service, --all --dns a.test, true",
        "etcd-presence.service, --all --announce --linger 0, false",
        "etcd-presence.service, --all, false",
        "own.service, --all --announce, false"
    })
    void theShippedUnitLingersForTargetsWithoutAnOption(String unit, String arguments, boolean lingers) {
        ToolDefaults tool = new ToolDefaults(new CommandLine(InProcess.tool("etcd-presence")).getCommandSpec());

        assertThat(new StopTimeCheck(tool, unit(unit), arguments).lingersForContainers())
                .isEqualTo(lingers);
    }

    @Test
    void everyVariableThatTheToolsReadIsKnown() throws IOException {
        TreeSet<String> names = new TreeSet<>();
        Pattern variable = Pattern.compile("(?<=\")(CLUSTERCRON|ROLLCALL|ETCDCTL)_[A-Z_]*[A-Z](?=\")");
        for (Path file : Library.sources()) {
            variable.matcher(Files.readString(file))
                    .results()
                    .map(MatchResult::group)
                    .forEach(names::add);
        }
        // The launcher sets this variable.
        names.remove("ROLLCALL_LC_ALL");
        // --check-unit sets this variable.
        names.remove("ROLLCALL_CHECKED_UNIT");
        // The unit etcd-in-group sets this variable.
        names.remove("ROLLCALL_UNIT_RUNS_ETCD");
        // Only the build of a bundle reads this variable.
        names.remove("ROLLCALL_BUNDLE_PARENT");
        // Only the units of elb-presence read this variable.
        names.remove("ROLLCALL_DRAIN_TIMEOUT");

        assertThat(names).contains("CLUSTERCRON_STORE");
        assertThat(problems("lbmanager.service", String.join("=|", names) + "="))
                .isEmpty();
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '>',
            value = {
                "loaded enabled active false > '' > ok > active for *-*-* 06:00:00",
                "loaded disabled inactive false > '' > warning > not enabled",
                "loaded enabled inactive false > '' > warning > not started",
                "masked masked inactive false > '' > warning > masked",
                "loaded enabled active false > Failed to parse calendar specification, ignoring: 0 6 * * * > failed > OnCalendar=0 6 * * *",
                "bad-setting disabled inactive false > Failed to parse calendar specification, ignoring: 0 6 > failed > OnCalendar=0 6",
                "bad-setting enabled inactive false > '' > failed > bad-setting",
                "bad-setting enabled inactive true > '' > not checked > has not loaded the changes",
                "loaded enabled active false > Assignment outside of section. Ignoring. > warning > ignores line 1 of"
            })
    void theTimerIsChecked(String states, String message, String result, String detail) {
        String[] state = states.split(" ", -1);
        shown.put(
                TIMER,
                Map.of(
                        "LoadState",
                        state[0],
                        "UnitFileState",
                        state[1],
                        "ActiveState",
                        state[2],
                        "NeedDaemonReload",
                        state[3]));
        verified = "/" + TIMER + ":1: " + message;

        assertThat(related(SERVICE))
                .singleElement()
                .asString()
                .startsWith("timer " + result)
                .contains(detail);
    }

    @Test
    void aUnitWithUnloadedChangesIsNotChecked() {
        shown.put("lbmanager.service", Map.of("NeedDaemonReload", "true"));

        Report report = UnitCheck.of("lbmanager.service", lbmanager(), this, (command, errors) -> {
            throw new AssertionError(command);
        });

        assertThat(report.exit()).isEqualTo(69);
        assertThat(report.table()).contains("was not checked", "systemctl daemon-reload");
    }

    /** The exit code 78 would make the installer refuse a restart. */
    @ParameterizedTest
    @CsvSource({"1, 69", "0, 78"})
    void aCopyThatSystemdRefusesIsNoMistakeInTheUnit(int exitOfTrue, int exit) {
        Report report = UnitCheck.of(
                "lbmanager.service",
                lbmanager(),
                this,
                (command, errors) -> new Runner.Output(command.contains("/bin/true") ? exitOfTrue : 1, ""));

        assertThat(report.exit()).isEqualTo(exit);
    }

    private static ToolDefaults lbmanager() {
        return new ToolDefaults(new CommandLine(InProcess.tool("lbmanager")).getCommandSpec());
    }

    @Test
    void theFollowedServiceMustExist() {
        shown.put("nginx.service", Map.of("LoadState", "loaded"));

        assertThat(related("elb-presence@nginx.service")).containsExactly("followed service ok: nginx.service exists");
        assertThat(related("lbmanager-announce@ngnix.service"))
                .singleElement()
                .asString()
                .contains("failed", "ngnix.service, which does not exist");
        assertThat(related("lbmanager.service")).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(strings = {"elb-presence@app.service", "lbmanager-announce@app.service"})
    void aServiceThatOnlyItsSocketStartsIsAWarning(String unit) {
        shown.put(unit, Map.of("WantedBy", "app.service"));
        shown.put(
                "app.service",
                Map.of(
                        "LoadState",
                        "loaded",
                        "TriggeredBy",
                        "app.socket",
                        "UnitFileState",
                        "disabled",
                        "Restart",
                        "always",
                        "RequiredBy",
                        unit));
        assertThat(related(unit)).singleElement().asString().contains("followed service warning", "only app.socket");
        assertThat(remedy(unit)).isEqualTo("run systemctl enable app.service");

        shown.put("app.service", Map.of("LoadState", "loaded", "TriggeredBy", "app.socket", "UnitFileState", "static"));
        assertThat(remedy(unit)).isEqualTo("run systemctl add-wants multi-user.target app.service");
    }

    private String remedy(String unit) {
        return new RelatedUnits(this, unit(unit)).rows().get(0).finding().remedy();
    }

    @ParameterizedTest
    @CsvSource(textBlock = """
            # socket,   state,    wants the service, wants our unit
            app.socket, enabled,  '',                app.service
            app.socket, static,   multi-user.target, app.service
            app.socket, disabled, '',                app.service multi-user.target
            '',         disabled, '',                app.service
            """)
    void aServiceThatDoesNotDependOnItsSocketIsNoWarning(String socket, String state, String ofService, String ofUnit) {
        shown.put("elb-presence@app.service", Map.of("WantedBy", ofUnit));
        shown.put(
                "app.service",
                Map.of(
                        "LoadState",
                        "loaded",
                        "TriggeredBy",
                        socket,
                        "UnitFileState",
                        state,
                        "WantedBy",
                        ofService,
                        "Restart",
                        "always"));

        assertThat(related("elb-presence@app.service")).containsExactly("followed service ok: app.service exists");
    }

    @ParameterizedTest
    @CsvSource(textBlock = """
            # unit,             state,  trigger,    Restart=,   warnings
            elb-presence,       loaded, app.socket, no,         1
            elb-presence,       loaded, app.socket, on-failure, 1
            lbmanager-announce, loaded, app.socket, no,         1
            elb-presence,       loaded, app.socket, always,     0
            elb-presence,       loaded, app.path,   no,         0
            elb-presence,       loaded, '',         no,         0
            elb-presence,       masked, app.socket, no,         0
            """)
    void aServiceThatOnlyItsSocketRestartsIsAWarning(
            String template, String state, String trigger, String policy, int warnings) {
        shown.put(
                "app.service",
                Map.of("LoadState", state, "UnitFileState", "enabled", "TriggeredBy", trigger, "Restart", policy));

        assertThat(new RelatedUnits(this, example(template + "@app.service", "")).rows())
                .filteredOn(row -> !row.check().equals("followed service"))
                .hasSize(warnings)
                .allSatisfy(row -> {
                    assertThat(row.check() + " " + row.finding().result()).isEqualTo("restart policy warning");
                    assertThat(row.finding().detail()).contains("app.service has Restart=" + policy, "app.socket");
                    assertThat(row.finding().remedy()).contains("Restart=always", "systemctl edit app.service");
                });
    }

    @ParameterizedTest
    @CsvSource({
        "active, success, announced, SERVING",
        "active, success, absent (spot), NOT_SERVING",
        "activating, success, '', NOT_SERVING",
        "inactive, success, '', NOT_SERVING",
        "activating, exit-code, '', FAILED",
        "deactivating, exit-code, '', FAILED",
        "failed, start-limit-hit, announced, FAILED"
    })
    void onlyAFailedUnitOrServiceIsAWarning(String state, String result, String status, UnitActivity activity) {
        String unit = "lbmanager-announce@nginx.service";
        installedDropIn = "[Service]|EnvironmentFile=";
        for (String name : List.of(unit, "nginx.service")) {
            shown.put(
                    name, Map.of("LoadState", "loaded", "ActiveState", state, "Result", result, "StatusText", status));
        }
        ToolDefaults tool = lbmanager();
        List<String> arguments = new ArrayList<>();

        Report report = UnitCheck.of(unit, tool, this, (command, errors) -> {
            arguments.addAll(command);
            return new Runner.Output(0, output(command, ""));
        });

        assertThat(report.rows())
                .filteredOn(row -> row.finding().result() == Finding.Result.WARNING)
                .extracting(Report.Row::check)
                .isEqualTo(activity == UnitActivity.FAILED ? List.of("unit state", "followed service") : List.of());
        assertThat(report.exit()).isZero();
        assertThat(arguments).contains("--setenv=ROLLCALL_CHECKED_UNIT=" + activity);
    }

    @ParameterizedTest
    @CsvSource({"lbmanager import-v2, 0", "sh -c \"lbmanager -v status\", 0", "lbmanager run --onse, 64"})
    void aSubcommandWithoutACheckIsNoUsageError(String line, int exit) {
        installedDropIn = "[Service]|EnvironmentFile=|ExecStart=|ExecStart=" + line;
        shown.put("lbmanager.service", Map.of("LoadState", "loaded"));
        ToolDefaults tool = lbmanager();

        Report report = UnitCheck.of("lbmanager.service", tool, this, (command, errors) -> new Runner.Output(64, ""));

        assertThat(report.exit()).isEqualTo(exit);
    }

    @ParameterizedTest
    @CsvSource({
        "ExecStartPre=-lbmanager --rejected, 0",
        "ExecStartPre=lbmanager --rejected, 64",
        "ExecStart=|ExecStart=-lbmanager --rejected, 64",
        "ExecStartPre=-lbmanager --rejected|ExecStart=|ExecStart=lbmanager --rejected, 64",
        "EnvironmentFile=-/run/rollcall-missing/env|ExecStart=|ExecStart=lbmanager --rejected, 78",
        "EnvironmentFile=-/run/rollcall-missing/env, 0",
        "EnvironmentFile=-/etc/rollcall-missing/env|ExecStart=|ExecStart=lbmanager --rejected, 64"
    })
    void aUsageErrorMeansThatTheUnitCannotStart(String settings, int exit) {
        installedDropIn = "[Service]|EnvironmentFile=|" + settings;
        shown.put("lbmanager.service", Map.of("LoadState", "loaded"));
        ToolDefaults tool = lbmanager();

        Report report = UnitCheck.of(
                "lbmanager.service",
                tool,
                this,
                (command, errors) -> command.contains("--rejected")
                        ? new Runner.Output(64, "")
                        : new Runner.Output(0, output(command, "")));

        assertThat(report.exit()).isEqualTo(exit);
    }
}
