package io.github.rollcall.lifecycle;

import static org.assertj.core.api.Assertions.assertThat;

import io.github.rollcall.ec2.IdentityOptions;
import io.github.rollcall.harness.InProcess;
import io.github.rollcall.lifecycle.internal.HookNotices;
import io.github.rollcall.lifecycle.internal.NoticePaths;
import io.github.rollcall.tool.Durations;
import io.github.rollcall.tool.ExitCode;
import io.github.rollcall.tool.RollcallException;
import io.github.rollcall.tool.internal.Timeline;
import java.time.Duration;
import java.util.Optional;
import java.util.StringJoiner;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import picocli.CommandLine;
import picocli.CommandLine.Model.CommandSpec;

/** Tests the notices that a daemon follows without {@code --leave-on}. */
class DaemonDefaultTest {
    private final LeaveOptions leave = new LeaveOptions();
    private final HookOptions hooks = new HookOptions();
    private final IdentityOptions identity = new IdentityOptions();
    private String state = "missing";

    private void parse(String options) {
        new CommandLine(CommandSpec.create())
                .addMixin("leave", leave)
                .addMixin("hooks", hooks)
                .addMixin("identity", identity)
                .registerConverter(Duration.class, Durations::parse)
                .parseArgs(options.isEmpty() ? new String[0] : options.split(" "));
    }

    private Optional<String> read(String path) {
        if (state.equals("failing")) {
            throw new RollcallException(ExitCode.UNAVAILABLE, "unreachable");
        }
        return Optional.of(state)
                .filter(text -> path.equals(NoticePaths.of(Reason.SCALE_IN)) && !text.equals("missing"));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            ''                                  | [spot, scale-in]
            --private-ip 10.0.0.1               | [spot, scale-in]
            --instance-id i-2                   | []
            --leave-on none                     | []
            --leave-on rebalance                | [rebalance]
            --instance-id i-2 --leave-on spot   | [spot]
            """)
    void theDefaultAppliesOnlyToThisInstanceAndWithoutTheOption(String options, String expected) {
        parse(options);
        leave.useDaemonDefault(identity);

        assertThat(leave.reasons().stream().sorted().toList()).hasToString(expected);
    }

    @Test
    void aScriptThatDoesNotAskForTheDefaultFollowsNoNotice() {
        parse("");

        assertThat(leave.reasons()).isEmpty();
    }

    @Test
    void optionsWithoutACommandLineGetNoDefault() {
        leave.useDaemonDefault(identity);

        assertThat(leave.reasons()).isEmpty();
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            ''                       | Detached Detached failing missing | in in in in  | 1
            ''                       | failing Detached Detached         | in in in     | 1
            ''                       | Detached InService Detached       | in in out    | 1
            ''                       | Detached Terminated               | in out       | 1
            ''                       | InService Detached                | in out       | 0
            ''                       | missing Detached                  | in out       | 0
            ''                       | Standby Detached InService        | out out in   | 0
            --launch-hook ready      | Detached                          | in           | 1
            --termination-hook drain | Detached                          | out          | 0
            --leave-on spot,scale-in | Detached                          | out          | 0
            --leave-on none          | Detached                          | in           | 0
            """)
    void onlyTheDefaultIgnoresADetachmentFromBeforeTheStart(
            String options, String states, String expected, int warnings) {
        parse(options);
        leave.useDaemonDefault(identity);
        HookNotices implied = HookNotices.of(hooks.launchHook(), hooks.terminationHook());
        NoticeReader reader = leave.reader(this::read, implied.leaveOn(), implied.read(), Timeline.system());
        StringJoiner presences = new StringJoiner(" ");

        String log = InProcess.logOf(() -> {
            for (String next : states.split(" ", -1)) {
                state = next;
                reader.poll(reading -> {});
                presences.add(reader.reading().presence() instanceof Presence.Present ? "in" : "out");
            }
        });

        assertThat(presences).hasToString(expected);
        assertThat(log.lines().filter(line -> line.contains("stays in service")))
                .hasSize(warnings);
    }
}
