package io.github.rollcall.elbpresence.daemon;

import static org.assertj.core.api.Assertions.assertThat;

import io.github.rollcall.elbpresence.daemon.DescendantRule.Remaining;
import io.github.rollcall.tool.internal.ProcessEntry;
import io.github.rollcall.tool.internal.ProcessEntry.OnSigterm;
import java.time.Duration;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class DescendantRuleTest {
    private static final long TOOL = 10;
    private static final long COMMAND = 20;
    private static final long SESSION = 5;

    private static ProcessEntry process(long pid, long parent, long session, OnSigterm onSigterm) {
        return new ProcessEntry(pid, "server", parent, pid, session, 1000 + pid, onSigterm);
    }

    @Test
    void theTreeHasTheKnownProcessesAndTheirDescendantsWithParentsFirst() {
        ProcessEntry command = process(COMMAND, TOOL, SESSION, OnSigterm.DEFAULT);
        ProcessEntry orphan = process(25, COMMAND, SESSION, OnSigterm.DEFAULT);
        List<ProcessEntry> all = List.of(
                process(3, 22, SESSION, OnSigterm.CAUGHT),
                process(TOOL, 1, 4, OnSigterm.CAUGHT),
                process(11, TOOL, SESSION, OnSigterm.CAUGHT),
                command,
                process(22, COMMAND, SESSION, OnSigterm.IGNORED),
                process(25, 1, SESSION, OnSigterm.CAUGHT),
                process(26, 25, SESSION, OnSigterm.CAUGHT),
                process(27, 1, SESSION, OnSigterm.CAUGHT));

        assertThat(DescendantRule.tree(List.of(command, orphan), all))
                .extracting(ProcessEntry::pid)
                .containsExactly(COMMAND, 25L, 22L, 26L, 3L);
    }

    @Test
    void aReusedIdCountsAsExited() {
        ProcessEntry listed = process(21, COMMAND, SESSION, OnSigterm.CAUGHT);
        ProcessEntry reused =
                new ProcessEntry(21, "server", COMMAND, 21, SESSION, listed.start() + 1, OnSigterm.CAUGHT);
        ProcessEntry itsChild = process(22, 21, SESSION, OnSigterm.DEFAULT);

        assertThat(DescendantRule.tree(List.of(listed), List.of(reused, itsChild)))
                .isEmpty();
    }

    @ParameterizedTest
    @CsvSource({
        "CAUGHT, IGNORED, 5, true",
        "DEFAULT, DEFAULT, 5, true",
        "IGNORED, IGNORED, 5, false",
        "CAUGHT, CAUGHT, 21, false"
    })
    void aProcessThatIgnoredTheSignalOrHasLeftTheSessionIsLeftAlone(
            OnSigterm listed, OnSigterm present, long session, boolean isStopped) {
        assertThat(DescendantRule.isToBeStopped(
                        process(21, COMMAND, SESSION, listed),
                        process(21, 1, session, present),
                        process(COMMAND, TOOL, SESSION, OnSigterm.DEFAULT)))
                .isEqualTo(isStopped);
    }

    /** A process is written as its ID, its parent's ID, and what it did with SIGTERM in the list and does now. A star marks a request. */
    @ParameterizedTest(name = "{0}")
    @CsvSource(textBlock = """
            # set-up,                       processes,                                       since the exit, only last for, only last, due
            a signal may be on its way,     2 1 CAUGHT CAUGHT,                               4999, 0,    false, ''
            an orphaned server,             2 1 CAUGHT CAUGHT,                               5000, 0,    false, 2
            a master stops its workers,     2 1 CAUGHT CAUGHT; 3 2 CAUGHT CAUGHT,            5000, 0,    false, 2
            a shell waits for the handlers, 2 1 DEFAULT DEFAULT; 3 2 CAUGHT CAUGHT,          4999, 0,    false, ''
            a shell precedes its server,    2 1 DEFAULT DEFAULT; 3 2 CAUGHT CAUGHT,          5000, 0,    false, 2
            no handler needs no wait,       2 1 DEFAULT DEFAULT; 3 2 DEFAULT DEFAULT,        0,    0,    false, 2
            a server is already stopping,   2 1 CAUGHT DEFAULT; 3 2 CAUGHT CAUGHT,           9000, 0,    false, ''
            it ignores a second signal,     2 1 CAUGHT IGNORED; 3 1 DEFAULT DEFAULT,         9000, 0,    false, ''
            a logger outlives its server,   2 1 CAUGHT CAUGHT; 3 1 DEFAULT DEFAULT,          5000, 0,    false, 2
            a server has just started,      2 1 DEFAULT CAUGHT; 3 1 DEFAULT DEFAULT,         0,    0,    false, 2
            a logger writes its last lines, 3 1 DEFAULT DEFAULT,                             9000, 999,  true,  ''
            a child finishes its request,   3 1 DEFAULT DEFAULT *; 4 1 DEFAULT DEFAULT,      29999, 0,   false, ''
            so does a child with a handler, 3 1 CAUGHT CAUGHT *,                             29999, 0,   false, ''
            so does the child's helper,     3 1 DEFAULT DEFAULT *; 4 3 DEFAULT DEFAULT,      29999, 0,   false, ''
            its server is stopped at once,  2 1 DEFAULT DEFAULT; 3 2 DEFAULT DEFAULT *,      0,    0,    false, 2
            a request has a limit,          3 1 DEFAULT DEFAULT *; 4 1 DEFAULT DEFAULT,      30000, 0,   false, 3
            the last processes are stopped, 3 1 DEFAULT DEFAULT; 4 1 DEFAULT DEFAULT,        9000, 1000, true,  3 4
            """)
    void theRuleChoosesTheProcesses(
            String setUp, String processes, long sinceExit, long onlyLastFor, boolean onlyLast, String due) {
        List<Remaining> remaining = Stream.of(processes.split("; ", -1))
                .map(process -> process.split(" ", -1))
                .map(words -> new Remaining(
                        process(
                                Long.parseLong(words[0]),
                                Long.parseLong(words[1]),
                                SESSION,
                                OnSigterm.valueOf(words[3])),
                        words[2].equals("CAUGHT"),
                        words.length > 4))
                .toList();

        assertThat(DescendantRule.onlyLastRemain(remaining)).as(setUp).isEqualTo(onlyLast);
        assertThat(DescendantRule.due(remaining, Duration.ofMillis(sinceExit), Duration.ofMillis(onlyLastFor)).stream()
                        .map(process -> String.valueOf(process.pid()))
                        .collect(Collectors.joining(" ")))
                .as(setUp)
                .isEqualTo(due);
    }
}
