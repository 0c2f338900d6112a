package io.github.rollcall.elbpresence.targets;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.github.rollcall.elbpresence.targets.StopRule.Choice;
import io.github.rollcall.elbpresence.targets.StopRule.Given;
import io.github.rollcall.elbpresence.targets.StopRule.Role;
import io.github.rollcall.tool.Durations;
import io.github.rollcall.tool.internal.ProcessEntry;
import io.github.rollcall.tool.internal.ProcessEntry.OnSigterm;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import picocli.CommandLine;

class StopRuleTest {
    private static Optional<Duration> duration(String text) {
        return Optional.ofNullable(text).map(Durations::parse);
    }

    /** The column "limit" is the unit's stop timeout, and "150s" says whether a Network Load Balancer gets its default linger. */
    @ParameterizedTest
    @CsvSource(textBlock = """
            # role,          manager, limit, soft,    turns,   drain, linger, soft wait, 150s,  turns, after the extension
            RUNS_COMMAND,    other,      ,      DEFAULT, DEFAULT, ,      ,       5s,        false, false,
            RUNS_COMMAND,    systemd,    90s,   DEFAULT, DEFAULT, ,      ,       30s,       false, false,
            RUNS_COMMAND,    systemd,    15s,   DEFAULT, DEFAULT, ,      ,       7500ms,    false, false,
            RUNS_COMMAND,    systemd,    ,      DEFAULT, DEFAULT, ,      ,       5s,        false, false,
            RUNS_COMMAND,    notify,     15s,   DEFAULT, DEFAULT, ,      ,       30s,       true,  false, 15s
            RUNS_COMMAND,    notify,     ,      DEFAULT, DEFAULT, ,      ,       30s,       true,  false, 90s

            # An explicit time replaces only its own part.
            RUNS_COMMAND,    other,      ,      DEFAULT, DEFAULT, 60s,   ,       60s,       false, false,
            RUNS_COMMAND,    other,      ,      DEFAULT, DEFAULT, ,      20s,    5s,        false, false,
            RUNS_COMMAND,    other,      ,      DEFAULT, DEFAULT, 0,     ,       ,          false, false,
            RUNS_COMMAND,    systemd,    15s,   DEFAULT, DEFAULT, 60s,   ,       60s,       false, false,
            RUNS_COMMAND,    notify,     3m,    DEFAULT, DEFAULT, 60s,   ,       60s,       true,  false, 3m
            RUNS_COMMAND,    notify,     3m,    DEFAULT, DEFAULT, ,      0,      30s,       false, false, 3m
            RUNS_COMMAND,    notify,     3m,    DEFAULT, DEFAULT, 0,     ,       ,          true,  false, 3m

            RUNS_COMMAND,    other,      ,      ON,      DEFAULT, ,      ,       30s,       false, false,
            RUNS_COMMAND,    other,      ,      DEFAULT, ON,      0,     ,       30s,       false, true,
            RUNS_COMMAND,    notify,     90s,   OFF,     DEFAULT, 60s,   ,       ,          false, false,

            FOLLOWS_SERVICE, notify,     ,      DEFAULT, DEFAULT, 60s,   ,       60s,       true,  true,  90s
            FOLLOWS_SERVICE, notify,     ,      DEFAULT, ON,      60s,   ,       60s,       true,  true,  90s
            FOLLOWS_SERVICE, notify,     ,      DEFAULT, OFF,     60s,   ,       60s,       true,  false, 90s
            FOLLOWS_SERVICE, notify,     ,      OFF,     DEFAULT, 60s,   ,       ,          false, false,
            FOLLOWS_SERVICE, other,      ,      DEFAULT, DEFAULT, ,      ,       30s,       false, true,

            ALONE,           notify,     ,      DEFAULT, DEFAULT, ,      ,       ,          false, false,
            ALONE,           notify,     ,      DEFAULT, DEFAULT, 60s,   ,       ,          false, false,
            ALONE,           notify,     ,      ON,      DEFAULT, ,      ,       30s,       false, false, 90s
            """)
    void theWaitsFollowTheOptionsAndTheManager(
            Role role,
            String manager,
            String limit,
            Choice soft,
            Choice turns,
            String drain,
            String linger,
            String softWait,
            boolean hasDefaultLinger,
            boolean takesTurns,
            String afterExtension) {
        StopWaits waits = StopRule.choose(
                new Given(soft, turns, duration(drain), duration(linger), Optional.empty()),
                role,
                manager(manager, limit));

        assertThat(waits.softDrain().map(StopWaits.SoftDrain::timeout)).isEqualTo(duration(softWait));
        assertThat(waits.drainTimeout()).isEqualTo(duration(drain).orElse(Duration.ZERO));
        assertThat(waits.linger()).isEqualTo(duration(linger).orElse(Duration.ZERO));
        assertThat(waits.hasDefaultLinger()).isEqualTo(hasDefaultLinger);
        assertThat(waits.takesTurns()).isEqualTo(takesTurns);
        assertThat(waits.afterExtension()).isEqualTo(duration(afterExtension));
    }

    @ParameterizedTest
    @CsvSource(textBlock = """
            # role,       manager, limit, soft,    turns,   drain, linger, stop, deadline
            RUNS_COMMAND, other,   ,      DEFAULT, DEFAULT, ,      ,       ,     5s
            RUNS_COMMAND, other,   ,      DEFAULT, DEFAULT, ,      20s,    ,     25s
            RUNS_COMMAND, systemd, 90s,   DEFAULT, DEFAULT, ,      ,       ,     45s
            RUNS_COMMAND, systemd, ,      DEFAULT, DEFAULT, ,      ,       ,     5s
            RUNS_COMMAND, notify,  90s,   DEFAULT, DEFAULT, ,      ,       ,
            RUNS_COMMAND, other,   ,      DEFAULT, DEFAULT, 60s,   ,       ,
            RUNS_COMMAND, other,   ,      DEFAULT, DEFAULT, ,      ,       90s,
            RUNS_COMMAND, other,   ,      ON,      DEFAULT, ,      ,       ,
            RUNS_COMMAND, other,   ,      OFF,     DEFAULT, ,      ,       ,
            RUNS_COMMAND, other,   ,      DEFAULT, ON,      ,      ,       ,
            ALONE,        other,   ,      DEFAULT, DEFAULT, ,      ,       ,
            """)
    void onlyADefaultStopWithoutAnExtensionHasADeadline(
            Role role,
            String manager,
            String limit,
            Choice soft,
            Choice turns,
            String drain,
            String linger,
            String stop,
            String deadline) {
        StopWaits waits = StopRule.choose(
                new Given(soft, turns, duration(drain), duration(linger), duration(stop)),
                role,
                manager(manager, limit));

        assertThat(waits.commandDeadline()).isEqualTo(duration(deadline));
    }

    private static ServiceManager manager(String kind, String limit) {
        return kind.equals("other")
                ? new ServiceManager.Other()
                : new ServiceManager.Systemd(kind.equals("notify"), duration(limit));
    }

    @ParameterizedTest
    @CsvSource(textBlock = """
            # SYSTEMD_EXEC_PID, session, parent, started by systemd
            42, 7,  sh,      true
            41, 42, systemd, false
            ,   42, systemd, true
            ,   41, systemd, false
            ,   42, sh,      false
            ,   42, ,        false
            """)
    void inheritedVariablesDoNotCount(String variable, long session, String parent, boolean isDirect) {
        assertThat(ServiceManager.isStartedBySystemd(
                        variable == null ? Map.of() : Map.of("SYSTEMD_EXEC_PID", variable),
                        new ProcessEntry(42, "java", 1, 42, session, 9, OnSigterm.CAUGHT),
                        Optional.ofNullable(parent)
                                .map(name -> new ProcessEntry(1, name, 0, 1, 1, 1, OnSigterm.CAUGHT))))
                .isEqualTo(isDirect);
    }

    @ParameterizedTest
    @CsvSource({"180s, 3m", "soon,", ","})
    void aUnitCanDeclareItsTimeout(String value, String timeout) {
        assertThat(ServiceManager.declaredStopTimeout(
                        value == null ? Map.of() : Map.of("ROLLCALL_UNIT_STOP_TIMEOUT", value)))
                .isEqualTo(duration(timeout));
    }

    @ParameterizedTest
    @CsvSource({"t 90000000, 90s", "t 18446744073709551615, 36500d", "'',", "s infinity,"})
    void theTimeoutIsReadFromBusctl(String output, String timeout) {
        assertThat(ServiceManager.parseTimeout(output + "\n")).isEqualTo(duration(timeout));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {"--soft-drain --no-soft-drain", "--take-turns --no-soft-drain", "--take-turns --no-take-turns"})
    void contradictingOptionsAreRefused(String options) {
        TimingOptions timing = new TimingOptions();
        new CommandLine(timing)
                .registerConverter(Duration.class, Durations::parse)
                .parseArgs(options.split(" ", -1));

        assertThatThrownBy(() -> timing.ofDaemon(List.of())).hasMessageContaining("cannot be combined");
    }
}
