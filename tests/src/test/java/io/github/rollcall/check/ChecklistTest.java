package io.github.rollcall.check;

import static org.assertj.core.api.Assertions.assertThat;

import io.github.rollcall.check.internal.Checklist;
import io.github.rollcall.check.internal.Fact;
import io.github.rollcall.check.internal.Finding;
import io.github.rollcall.check.internal.Report;
import io.github.rollcall.harness.CheckReport;
import io.github.rollcall.harness.InProcess;
import io.github.rollcall.tool.ExitCode;
import io.github.rollcall.tool.RollcallException;
import io.github.rollcall.tool.Tool;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Test;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

class ChecklistTest {
    private static final Duration PATIENT = Duration.ofSeconds(60);

    private static void sample(Checklist list) {
        Fact<String> group = list.find(
                "group",
                () -> {
                    throw RollcallException.withRemedy(ExitCode.REFUSED, "denied\n\u001b[2J", "allow it", null);
                },
                Finding::ok);
        Fact<String> zone = list.find("zone", group, name -> name, Finding::ok);
        list.add("port", zone, Finding::ok);
        list.group("keys", keys -> {
            keys.add("key a", () -> Finding.failed(ExitCode.TEMPORARY, "throttled", ""));
            keys.add("key b", () -> Finding.ok("100%"));
        });
    }

    @Command(name = "run")
    static final class Checked extends Tool {
        @Mixin
        CheckOptions.WithJson check;

        @Override
        public Integer call() {
            return check.isRequested() ? Checklist.run(check, ChecklistTest::sample) : ExitCode.OK;
        }
    }

    @Command(name = "list")
    static final class OwnJson extends Tool {
        @Option(names = "--json")
        boolean json;

        @Mixin
        CheckOptions check;

        @Override
        public Integer call() {
            return check.isRequested() ? Checklist.run(check, ChecklistTest::sample) : ExitCode.OK;
        }
    }

    @Command(name = "purge")
    static final class Unchecked extends Tool {
        @Override
        public Integer call() {
            return ExitCode.OK;
        }
    }

    @Command(
            name = "tool",
            subcommands = {Checked.class, Unchecked.class})
    static final class Parent extends Tool {
        @Override
        public Integer call() {
            return ExitCode.OK;
        }
    }

    @Test
    void printsEveryCheckAndExitsWithTheHighestCode() {
        InProcess.Run run = InProcess.of(Checked::new).args("--check").run();

        assertThat(run.exit()).isEqualTo(77);
        assertThat(run.out()).isEqualTo("""
                        CHECK  RESULT       DETAIL
                        group  failed       denied\\n\\x1b[2J
                                            remedy: allow it
                        zone   not checked  the check 'group' failed
                        port   not checked  the check 'group' failed
                        key a  failed       throttled
                        key b  ok           100%

                        ok: 1, warning: 0, failed: 2, not checked: 2
                        """);
    }

    @Test
    void printsJsonWithEitherOption() {
        CheckReport mixin = CheckReport.of(
                InProcess.of(Checked::new).args("--check", "--json").run());
        CheckReport own = CheckReport.of(
                InProcess.of(OwnJson::new).args("--check", "--json").run());

        assertThat(mixin).isEqualTo(own);
        assertThat(own.row("group").remedy()).isEqualTo("allow it");
        assertThat(InProcess.of(Checked::new).args("--json").run().exit()).isEqualTo(64);
        assertThat(InProcess.of(OwnJson::new).args("--json").run().exit()).isZero();
    }

    @Test
    void aSubcommandWithoutChecksRejectsTheOption() {
        assertThat(InProcess.of(Parent::new).args("--check").run().exit()).isEqualTo(77);
        assertThat(InProcess.of(Parent::new).args("purge", "--check").run().exit())
                .isEqualTo(64);
    }

    @Test
    void checksRunConcurrentlyAndResourcesAreClosed() {
        CompletableFuture<Finding> later = new CompletableFuture<>();
        AtomicBoolean isClosed = new AtomicBoolean();

        Report report = Checklist.report(PATIENT, list -> {
            list.closeAtEnd(() -> isClosed.set(true));
            list.add("first", later::join);
            list.add("second", () -> Finding.warning("released " + later.complete(Finding.ok("waited")), ""));
        });

        assertThat(report.rows()).extracting(row -> row.finding().detail()).containsExactly("waited", "released true");
        assertThat(report.exit()).isZero();
        assertThat(isClosed).isTrue();
    }

    @Test
    void aCheckThatHangsOrCrashesFails() {
        CompletableFuture<Finding> never = new CompletableFuture<>();
        Report hanging = Checklist.report(Duration.ofMillis(50), list -> list.add("hangs", never::join));
        never.cancel(false);
        Report crashing = Checklist.report(
                PATIENT,
                list -> list.group("crashes", group -> {
                    throw new IllegalStateException("defect");
                }));

        assertThat(hanging.exit()).isEqualTo(69);
        assertThat(crashing.exit()).isEqualTo(70);
    }
}
