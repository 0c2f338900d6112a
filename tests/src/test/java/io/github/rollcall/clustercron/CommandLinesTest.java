package io.github.rollcall.clustercron;

import static org.assertj.core.api.Assertions.assertThat;

import io.github.rollcall.harness.InProcess.Run;
import io.github.rollcall.harness.Moto;
import io.github.rollcall.harness.Programs;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Runs commands as people write them in a crontab. The word JOB stands for a program that records its arguments. */
class CommandLinesTest {
    private final Workers group = Workers.shared();

    @TempDir
    Path folder;

    @BeforeEach
    void writeTheJob() throws IOException {
        for (String name : new String[] {"job", "job=2"}) {
            Programs.write(folder.resolve(name), "#!/bin/sh\nprintf '[%s]' \"$MODE\" \"$@\" >" + folder + "/ran\n");
        }
        Files.writeString(
                folder.resolve("job.env"),
                "# Settings\nLATEST=$(yes | head -1)\n\nexport LATEST\nyes no | head -1\nA=b\n");
        Files.writeString(folder.resolve("job.profile"), """
                if true; then A=$(yes | head -1); fi
                for n in 1 2; do A=$(yes | head -1); done
                case a in a) A=$(yes | head -1) ;; esac
                B=$(yes b | head -1)
                setup() { C=$(yes c | head -1); D=1; }
                check() { yes ERROR | grep -q ERROR || JOB; }
                E=$(yes e | head -1)
                (cd .)
                export A
                """.replace("JOB", folder + "/job"));
        Files.writeString(folder.resolve("job.check"), "yes ERROR | grep -q ERROR\n");
        Files.writeString(folder.resolve("job.branch"), "yes ERROR | grep -q ERROR || " + folder + "/job\n");
    }

    private Run run(String... command) {
        return Workers.on(group.master(), Moto.shared().url())
                .args("asg", group.name())
                .args(Stream.of(command)
                        .map(word -> word.replace("JOB", folder + "/job"))
                        .toArray(String[]::new))
                .run();
    }

    @ParameterizedTest
    @ValueSource(strings = {"JOB", "JOB=2", "job"})
    void leadingAssignmentsSetVariables(String program) {
        Run run = run("PATH=" + folder, "MODE=full $HOME", program, "a b", "X=*");

        assertThat(run.exit()).as("%s", run).isZero();
        assertThat(folder.resolve("ran")).hasContent("[full $HOME][a b][X=*]");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "nice ls -d /tmp/../etc/ssh; JOB",
                "JOB #nightly",
                "cd /tmp;LANG=C JOB",
                "exec JOB",
                "command JOB",
                "yes | head -1 >/dev/null || true; JOB",
                "yes | head -1 || true && JOB",
                "yes | head -1; JOB",
                "yes | head -1; echo a | cat | cat && JOB",
                "first=$(yes | head -1); echo a | { read a; JOB; }",
                "for n in 1 2; do yes | head -1; done; JOB",
                "echo fine | grep -q ERROR || JOB",
                "false | cat || JOB",
                "seq 200000 | grep 1 >/dev/null && JOB",
                "(sleep 0.1 | cat) & (sleep 0.5; JOB) & wait",
                "{ yes | head -1; echo a | cat; } >/dev/null && JOB",
                "{ yes | head -1 >/dev/null; echo end; } | cat && JOB",
                "f() { yes | head -1; echo b; }; f && JOB",
                "f() { yes | head -1; echo b; }; f; true && JOB",
                "f() { first=$(yes | head -1); echo b; }; f; JOB",
                "(yes | { read a; }; echo b); JOB",
                "set +o pipefail; yes | head -1 && JOB",
                "yes | head -1 || true; echo x | head -1 && JOB",
                "(yes | head -1) || true; JOB",
                "first=$(yes | head -1) || true; JOB",
                "first=$(yes | head -1); echo a | cat && JOB",
                "yes | sh -c 'read a; exit 3' || JOB",
                "trap 'echo alert' ERR; yes | head -1; true && JOB",
                "trap 'echo alert' ERR; v=$(false; echo a | cat); [ $v = a ] && JOB",
                "echo a | cat && [ $LINENO = 1 ] && JOB",
                "[[ ab =~ (b) ]]; yes | head -1 || true; [ ${BASH_REMATCH[1]} = b ] && JOB",
                "set -eu; yes | head -1 || true; JOB",
                "set -eu; echo a | cat; JOB",
                "(first=$(yes | head -1); JOB) || echo alert",
                "{ first=$(yes | head -1); if [ $first = y ]; then JOB; fi; } || echo alert",
                "for n in 1 2; do yes; done | head -1 || true; JOB",
                "{ yes && yes; } | head -1 || true; JOB",
                ". JOB.env && JOB 2>&1 | cat",
                ". JOB.profile && setup && JOB 2>&1 | cat",
                "eval \"$(cat JOB.env)\" && JOB | cat",
                "source <(cat JOB.env) && JOB | cat",
                "{ if true; then A=$(yes | head -1); fi; JOB; } || echo alert",
                "(for n in 1 2; do A=$(yes | head -1); done; JOB) || echo alert",
                "{ A=$(yes | head -1); (cd . && JOB); } || echo alert"
            })
    void aLineRuns(String line) {
        Run run = run(line);

        assertThat(run.exit()).as("%s", run).isZero();
        assertThat(folder.resolve("ran")).hasContent("[]");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "yes ERROR | grep -q ERROR || JOB",
                "yes ERROR | cat | grep -q ERROR || JOB",
                "yes ERROR | grep -q ERROR && JOB; true",
                "if yes ERROR | grep -q ERROR; then :; else JOB; fi",
                "yes ERROR | grep -q ERROR && JOB || true",
                "if yes ERROR | grep -q ERROR; then JOB; else :; fi",
                "if yes ERROR | grep -q ERROR; then JOB; fi",
                "! yes ERROR | grep -q ERROR && JOB",
                "(yes ERROR | grep -q ERROR || JOB); true",
                "(yes ERROR | grep -q ERROR) || JOB",
                "yes ERROR | grep -q ERROR || { true; JOB; }",
                "yes ERROR | grep -q ERROR || (:; JOB)",
                "f() { yes ERROR | grep -q ERROR; }; f || JOB",
                "{ echo a; yes ERROR | grep -q ERROR; } || JOB",
                "(yes ERROR | grep -q ERROR) && JOB || true",
                "until yes ERROR | grep -q ERROR; do JOB; break; done",
                "yes ERROR | grep -q ERROR; yes ERROR | grep -q ERROR || JOB",
                "yes | head -1; yes ERROR | grep -q ERROR || JOB",
                "echo a; (yes ERROR | grep -q ERROR) || JOB",
                "found=$(yes ERROR | grep -m1 ERROR) || JOB",
                "{ first=$(yes | head -1); (yes ERROR | grep -q ERROR) || JOB; } || true",
                ". JOB.check || JOB | cat",
                ". JOB.branch && echo a | cat",
                "if found=$(yes ERROR | grep -m1 ERROR); then :; else JOB; fi",
                "{ found=$(yes ERROR | grep -m1 ERROR); } || JOB",
                "f() { found=$(yes ERROR | grep -m1 ERROR); }; f || JOB",
                "f() { found=$(yes ERROR | grep -m1 ERROR) || JOB; }; f && true",
                ". JOB.profile; check && echo a | cat",
                "eval \"$(cat JOB.env)\"; (yes ERROR | grep -q ERROR) || JOB"
            })
    void aClosedPipeNeverChoosesABranch(String line) {
        Run run = run(line);

        assertThat(run.exit()).as("%s", run).isEqualTo(141);
        assertThat(run.err()).contains("closed pipe");
        assertThat(folder.resolve("ran")).doesNotExist();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "yes | head -1 && JOB",
                "yes ERROR | grep -q ERROR || JOB",
                "if yes ERROR | grep -q ERROR; then JOB; fi",
                "(yes ERROR | grep -q ERROR || JOB); JOB"
            })
    void aLineThatIsStoppedRunsItsOwnTrapOnce(String line) {
        Path cleanups = folder.resolve("cleanups");

        Run run = run("trap 'echo done >>" + cleanups + "' EXIT; " + line);

        assertThat(run.exit()).as("%s", run).isEqualTo(141);
        assertThat(cleanups).hasContent("done");
        assertThat(folder.resolve("ran")).doesNotExist();
    }

    @Test
    void aTraceShowsOnlyTheLine() {
        Path trace = folder.resolve("trace");

        assertThat(run("exec 2>" + trace + "; set -x; echo a | cat && echo b").exit())
                .isZero();

        assertThat(trace).content().contains("+ echo b").doesNotContain("rollcall");
    }

    @Test
    void aFailedDumpFailsItsPipe() {
        assertThat(run("(exit 3) | gzip >/dev/null && JOB").exit()).isEqualTo(3);
        assertThat(folder.resolve("ran")).doesNotExist();
    }
}
