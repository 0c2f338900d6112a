package io.github.rollcall.command.status;

import com.google.gson.JsonArray;
import io.github.rollcall.tool.ExitCode;
import io.github.rollcall.tool.RollcallException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.NullMarked;

/** What the status says about one subject. One thread fills it, and others read it afterwards. Its texts are not yet escaped. */
@NullMarked
final class StatusSection {
    /** The exit code for a problem, as in {@code clustercron jobs}. */
    static final int PROBLEM = 2;

    /** The labels are printed, and are an interface. */
    enum State {
        OK("ok"),
        PROBLEM("problem"),
        NOT_READ("not read"),
        NOT_CONFIGURED("not configured");

        final String label;

        State(String label) {
            this.label = label;
        }
    }

    /**
     * One line about a load balancer, a job or another part of a subject.
     *
     * @param host an instance ID, an address, or the name of an etcd member
     */
    record Remark(String name, Optional<String> host, String text) {}

    final StatusSubject subject;
    final List<Remark> problems = new ArrayList<>();

    /** These lines are listed, and do not change the exit code. */
    final List<Remark> notes = new ArrayList<>();

    /** Only {@code --all} prints these lines. */
    final List<Remark> members = new ArrayList<>();

    final JsonArray rows = new JsonArray();
    private final List<RollcallException> failures = new ArrayList<>();
    private boolean isConfigured = true;
    private String summary = "";

    StatusSection(StatusSubject subject) {
        this.subject = subject;
    }

    static StatusSection notConfigured(StatusSubject subject, String variable) {
        StatusSection section = new StatusSection(subject);
        section.summary = "set " + variable;
        section.isConfigured = false;
        return section;
    }

    /** Records why the subject, or a part of it, could not be read. */
    void fail(List<RollcallException> causes) {
        failures.addAll(causes);
    }

    void summarize(String text) {
        summary = text;
    }

    String summary() {
        return summary;
    }

    /** Returns why the subject was not read completely. */
    Optional<String> error() {
        List<String> causes = failures.stream()
                .map(e -> String.valueOf(e.getMessage()))
                .distinct()
                .toList();
        return causes.stream()
                .findFirst()
                .map(first ->
                        first + (causes.size() > 1 ? " (and " + count(causes.size() - 1, "other error") + ")" : ""));
    }

    State state() {
        if (!problems.isEmpty()) {
            return State.PROBLEM;
        }
        if (!failures.isEmpty()) {
            return State.NOT_READ;
        }
        return isConfigured ? State.OK : State.NOT_CONFIGURED;
    }

    /** Returns 2 if any subject has a problem, and otherwise the highest exit code of the failures. */
    static int exitCode(List<StatusSection> sections) {
        return sections.stream().anyMatch(section -> section.state() == State.PROBLEM)
                ? PROBLEM
                : sections.stream()
                        .flatMap(section -> section.failures.stream())
                        .mapToInt(RollcallException::exit)
                        .max()
                        .orElse(ExitCode.OK);
    }

    /** Returns a phrase such as {@code 1 job} or {@code 3 jobs}. */
    static String count(long number, String noun) {
        return number + " " + noun + (number == 1 ? "" : "s");
    }
}
