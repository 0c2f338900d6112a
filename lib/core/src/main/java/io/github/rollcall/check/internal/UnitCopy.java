package io.github.rollcall.check.internal;

import io.github.rollcall.check.internal.UnitFile.Setting;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import org.jspecify.annotations.NullMarked;

/** The settings of a transient unit that has the user, variables and sandbox of an installed unit, and does not disturb it. Pure. */
@NullMarked
final class UnitCopy {
    /** These settings control the life cycle and the streams of the service. All others shape what its process can do. */
    private static final Pattern OMITTED = Pattern.compile(
            "Exec(Start|Stop|Reload|Condition).*|Type|ExitType|NotifyAccess|RemainAfterExit|GuessMainPID"
                    + "|PIDFile|BusName|Sockets|Restart.*|Timeout.*|WatchdogS.*|RuntimeMaxSec|RuntimeRandomizedExtraSec|SuccessExitStatus|ReloadSignal"
                    + "|FileDescriptorStore.*|OpenFile|StartLimit.*|FailureAction|RebootArgument|PermissionsStartOnly|Standard.*|TTY.*|Syslog.*|Utmp.*"
                    + "|Kill.*|RuntimeDirectory.*|User|Group|X-.*");

    private UnitCopy() {}

    /**
     * Returns the arguments of {@code systemd-run --property}.
     *
     * @param shown the properties {@code User} and {@code Group}, as systemd has resolved them
     */
    static List<String> properties(UnitFile unit, Map<String, String> shown) {
        List<String> properties = new ArrayList<>();
        // Units with the same dynamic user name share its ID. With another ID, systemd would change the state folder's
        // owner.
        for (String key : List.of("User", "Group")) {
            if (!shown.getOrDefault(key, "").isEmpty()) {
                properties.add(key + "=" + shown.get(key));
            }
        }
        // systemd would delete the real runtime folder after the check, so the check gets a private, empty one at the
        // same path.
        List<String> folders = unit.values("RuntimeDirectory").stream()
                .flatMap(value -> unit.words(value).stream())
                .map(folder -> "/run/" + folder.replaceFirst(":.*", ""))
                .toList();
        if (!folders.isEmpty()) {
            properties.add("Environment=" + quote("RUNTIME_DIRECTORY=" + String.join(":", folders)));
        }
        for (Setting setting : unit.settings()) {
            if (setting.key().equals("Environment")) {
                // systemd skips a word that is no assignment, but systemd-run would refuse it.
                List<String> assignments = unit.words(setting.value()).stream()
                        .filter(word -> word.matches("(?s)[A-Za-z_]\\w*=.*"))
                        .map(UnitCopy::quote)
                        .toList();
                if (!assignments.isEmpty() || setting.value().isEmpty()) {
                    properties.add("Environment=" + String.join(" ", assignments));
                }
            } else if (!OMITTED.matcher(setting.key()).matches()) {
                properties.add(setting.key() + "=" + unit.expand(setting.value()));
            }
        }
        folders.forEach(folder -> properties.add("TemporaryFileSystem=" + quote(folder + ":mode=1777")));
        return properties;
    }

    private static String quote(String word) {
        return '"' + word.replace("\\", "\\\\").replace("\"", "\\\"").replace("\n", "\\n") + '"';
    }
}
