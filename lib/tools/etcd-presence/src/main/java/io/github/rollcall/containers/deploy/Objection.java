package io.github.rollcall.containers.deploy;

import io.github.rollcall.check.internal.Finding;
import io.github.rollcall.check.internal.Report;
import io.github.rollcall.tool.ExitCode;
import org.jspecify.annotations.NullMarked;

/**
 * A refusal of a release, or a warning about it. A deployment logs it, and {@code --check} prints it as a row.
 *
 * @param subject the name of that row
 */
@NullMarked
record Objection(String subject, Finding finding) {
    /** The remedy of a refusal whose cause is unknown, or whose steps can cost traffic. That section has each step with its condition. */
    static final String SEE_MANUAL = "see docs/etcd-presence-reference.md#if-a-deployment-is-refused";

    static Objection refusal(String subject, String problem, String remedy) {
        return new Objection(subject, Finding.failed(ExitCode.CONFIG, problem, remedy));
    }

    static Objection warning(String subject, String problem, String remedy) {
        return new Objection(subject, Finding.warning(problem, remedy));
    }

    boolean isRefusal() {
        return finding.isFailed();
    }

    String sentence() {
        return finding.detail() + (finding.remedy().isEmpty() ? "" : "; " + finding.remedy());
    }

    Report.Row row() {
        return new Report.Row(subject, finding);
    }
}
