package io.github.rollcall.tool;

import static org.assertj.core.api.Assertions.assertThat;

import io.github.rollcall.harness.InProcess;
import io.github.rollcall.harness.InProcess.Run;
import io.github.rollcall.harness.ToolRun;
import io.github.rollcall.harness.ToolRunner;
import java.io.PrintStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** What is promised of every tool. */
class ToolTest {
    static final class Variables extends OptionGroup {
        @Option(names = "--unused")
        private boolean unused;
    }

    @Command(name = "broken")
    static final class Broken extends Tool {
        @Mixin
        private Variables variables;

        @Option(names = "--by")
        private String by = "";

        public static void main(String... args) {
            Tool.main(new Broken(), args);
        }

        @Override
        public Integer call() {
            switch (by) {
                case "memory" -> throw new OutOfMemoryError("Java heap space");
                case "no-memory" -> {
                    System.setErr(new PrintStream(System.err) {
                        @Override
                        public void print(String line) {
                            throw new OutOfMemoryError("Java heap space");
                        }
                    });
                    throw new OutOfMemoryError("Java heap space");
                }
                case "error" -> throw new StackOverflowError("on purpose");
                case "exception" -> throw new IllegalStateException("on purpose");
                case "thread" -> endInAThread(new IllegalStateException("on purpose"));
                case "thread-error" -> {
                    endInAThread(new StackOverflowError("on purpose"));
                    throw new RollcallException(
                            ExitCode.TEMPORARY, "stopped by " + stopOnSignals().await());
                }
                case "name" -> throw new RollcallException(ExitCode.CONFIG, "no büro");
                case "signal" -> {
                    Shutdown shutdown = stopOnSignals();
                    Log.of("broken").info("waiting");
                    System.out.println(shutdown.await());
                }
                default ->
                    System.out.println(
                            environment().get("X") + variables.environment().get("X"));
            }
            Log.of("broken").debug("a detail");
            return ExitCode.OK;
        }
    }

    private static void endInAThread(Throwable by) {
        Thread thread = new Thread(() -> {
            Shutdown failed = Shutdown.byCode();
            failed.fail(by);
            failed.throwFailure();
        });
        thread.start();
        try {
            thread.join();
        } catch (InterruptedException e) {
            throw new IllegalStateException(e);
        }
    }

    private final InProcess broken = InProcess.of(Broken::new);

    @Test
    void internalErrorIs70() {
        for (String by : new String[] {"error", "exception"}) {
            Run run = broken.args("--by", by).run();
            assertThat(run.exit()).isEqualTo(ExitCode.SOFTWARE);
            assertThat(run.err())
                    .startsWith("broken: error: internal error: ")
                    .endsWith("on purpose; run with -vv for a stack trace\n");
        }
    }

    @Test
    void outOfMemoryIs70AndOneSentence() {
        Run run = broken.args("--by", "memory").run();

        assertThat(run.exit()).isEqualTo(ExitCode.SOFTWARE);
        assertThat(run.err().lines()).hasSize(1);
        assertThat(run.err()).startsWith("broken: error: out of memory: ").contains("ROLLCALL_JAVA_OPTIONS");
    }

    @Test
    void aRefusedThreadIs70AndNamesTheLimit() {
        String log = InProcess.logOf(() -> assertThat(Tool.internalError(
                        Log.of("tool"),
                        new IllegalStateException(new OutOfMemoryError("unable to create native thread"))))
                .isEqualTo(ExitCode.SOFTWARE));

        assertThat(log).hasLineCount(1).contains("limit on threads", "TasksMax").doesNotContain("-Xmx");
    }

    @Test
    void variablesAreThoseOfTheRun() {
        assertThat(broken.env("X", "one ").run().out()).isEqualTo("one one \n");
        assertThat(broken.env("X", "two ").run().out()).isEqualTo("two two \n");
    }

    @Test
    void aSignalEndsTheRunThatItWasSentTo() {
        Run stays = broken.args("--by", "signal").start().says("waiting");
        Run goes = broken.args("--by", "signal").start().says("waiting");

        assertThat(goes.signal("TERM").exit()).isZero();

        assertThat(goes.out()).isEqualTo("SIGTERM\n");
        assertThat(stays.isAlive()).isTrue();
        stays.close();
        assertThat(stays.exit()).isZero();
    }

    private static ToolRunner process(String... args) {
        return ToolRunner.command(System.getProperty("java.home") + "/bin/java", "-cp")
                .args(System.getProperty("surefire.test.class.path", System.getProperty("java.class.path")))
                .args(Broken.class.getName())
                .args(args);
    }

    @Test
    void memoryThatDoesNotSufficeForTheLogIs70AndASentence() {
        ToolRun run = process("--by", "no-memory").run();

        assertThat(run.exit()).as("%s", run).isEqualTo(ExitCode.SOFTWARE);
        assertThat(run.err()).startsWith("error: out of memory: ");
    }

    @Test
    void aHangupOfTheProcessAsksForAnOrderlyEnd() {
        ToolRunner.Run run = process("--by", "signal").start().says("waiting").signal("HUP");

        assertThat(run.exit()).as("%s", run).isZero();
        assertThat(run.out()).isEqualTo("SIGHUP\n");
    }

    @Test
    @Tag("each-jdk")
    void whatIsLoggedIsUtf8InEveryLocale() {
        ToolRun run = process("--by", "name").env("LC_ALL", "C").run();

        assertThat(run.err()).isEqualTo("broken: error: no büro\n");
    }

    @Test
    void whatEndsAnyThreadIsOneLineOfTheLog() {
        ToolRun run = process("--by", "thread", "--log-format", "json").run();

        assertThat(run.err()).hasLineCount(1).startsWith("{\"time\":").contains("internal error: ", "on purpose");
    }

    @Test
    void anErrorOnAnyThreadIsLoggedAtOnceAndIs70() {
        ToolRun run = process("--by", "thread-error").run();

        assertThat(run.exit()).isEqualTo(ExitCode.SOFTWARE);
        assertThat(run.err()).hasLineCount(2).containsSubsequence("internal error: ", "on purpose", "stopped by");
    }

    @Test
    void runsInOneProcessLogAsTheirOwnOptionsSay() {
        Run waiting = broken.args("--by", "signal", "-v", "--log-format", "json")
                .start()
                .says("waiting");
        Run quiet = broken.args("-q", "--by", "exception").run();
        waiting.signal("INT").exit();

        assertThat(quiet.err()).startsWith("broken: error: ");
        assertThat(waiting.err().lines()).hasSize(2).allMatch(line -> line.startsWith("{\"time\":"));
        assertThat(waiting.err()).contains("a detail");
    }
}
