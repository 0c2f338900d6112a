package io.github.rollcall.etcdcluster.observe;

import io.github.rollcall.check.internal.Finding;
import io.github.rollcall.tool.Log;
import java.util.HashSet;
import java.util.Set;

/** Logs each reason once, not at every observation. Not thread-safe. */
public final class DecisionLog {
    private final Log log;
    private final Set<String> reported = new HashSet<>();

    public DecisionLog(String subject) {
        log = Log.of(subject);
    }

    public void report(String event, String reason) {
        if (reported.add(reason)) {
            log.info(event, "reason", reason);
        }
    }

    /** The same for what is missing, which {@code -q} shows, too. */
    public void warn(String event, String reason) {
        if (reported.add(reason)) {
            log.warn(event, "reason", reason);
        }
    }

    /** Logs a warning that {@code --check} reports too. */
    public void warn(Finding finding) {
        if (reported.add(finding.detail())) {
            log.warn(finding.detail() + "; " + finding.remedy());
        }
    }
}
