package io.github.rollcall.lbmanager.check;

import io.github.rollcall.check.internal.Finding;
import io.github.rollcall.etcd.EtcdConnection;
import io.github.rollcall.lbmanager.ChangeRules;
import io.github.rollcall.lbmanager.keys.ManagerRemedies;
import io.github.rollcall.lbmanager.keys.SimilarPaths;
import io.github.rollcall.tool.ExitCode;
import io.github.rollcall.tool.RollcallException;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.NullMarked;

/** Checks lbmanager's keys and records in etcd. */
@NullMarked
final class KeyChecks {
    private static final int MOST_NAMED = 20;

    private KeyChecks() {}

    static Finding count(StoredState state, String path) {
        int balancers = state.keys().balancers().size();
        return balancers == 0
                ? Finding.warning(
                        "there is no valid key below " + path,
                        "the check needs keys to test the permissions for their load balancers; "
                                + ManagerRemedies.KEYS)
                : Finding.ok("load balancers with keys below " + path + ": " + balancers);
    }

    static Finding malformed(StoredState state) {
        int count = state.keys().malformedCount();
        if (count == 0) {
            return Finding.ok("there are none");
        }
        String named = state.keys().malformed(MOST_NAMED).stream()
                .map(entry -> entry.key() + " (" + entry.reason() + ")")
                .collect(Collectors.joining(", "));
        return Finding.failed(
                ExitCode.DATA,
                "ignored: " + named + (count > MOST_NAMED ? " and " + (count - MOST_NAMED) + " more" : ""),
                ManagerRemedies.KEYS);
    }

    static Finding reset(StoredState state, ChangeRules rules) {
        return state.reset()
                .map(reason -> rules.acceptReset()
                        ? Finding.warning(reason + "; removals would resume", ManagerRemedies.RESET)
                        : Finding.warning(reason + "; removals are suspended", ManagerRemedies.RESET))
                .orElseGet(() -> Finding.ok("etcd has no record of another cluster ID"));
    }

    static Finding similarPaths(EtcdConnection etcd, String path) {
        try {
            Set<String> similar = SimilarPaths.find(etcd, path);
            return similar.isEmpty()
                    ? Finding.ok("no nearly identical path has keys")
                    : Finding.warning(SimilarPaths.describe(String.join(" and ", similar), path), ManagerRemedies.KEYS);
        } catch (RollcallException e) {
            return Finding.notChecked("cannot search other paths: " + e.problem());
        }
    }
}
