package io.github.rollcall.check.internal;

import io.github.rollcall.check.internal.UnitFile.Setting;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import org.jspecify.annotations.NullMarked;

/**
 * The values of a unit that systemd ignores, such as a number with a comment after it. systemd skips a whole line, or only the invalid
 * words of a list, and starts the unit. Pure.
 *
 * @param log the output of {@code systemd-analyze verify} for the unit
 */
@NullMarked
record RejectedValues(UnitFile unit, String log) {
    /** Returns the unit as systemd applies it. */
    UnitFile accepted() {
        return new UnitFile(
                unit.name(),
                unit.all().stream().flatMap(setting -> accept(setting).stream()).toList());
    }

    /** Returns a warning if whole lines have no effect. */
    Optional<Finding> warning() {
        List<String> labels = unit.settings().stream()
                .filter(setting -> accept(setting).isEmpty())
                .map(Setting::label)
                .distinct()
                .toList();
        return labels.isEmpty()
                ? Optional.empty()
                : Optional.of(Finding.warning(
                        "systemd ignores " + String.join(", ", labels) + ", because the name or the value is invalid",
                        "systemd-analyze verify " + unit.name() + " shows the reason; a comment needs its own line"));
    }

    private Optional<Setting> accept(Setting setting) {
        String place = setting.file() + ":" + setting.line() + ": ";
        // systemd keeps the indentation of a continued line, and UnitFile does not.
        String whole = setting.value().replaceAll("\\s+", " ");
        List<String> reasons = log.lines()
                .filter(line -> line.startsWith(place) && line.contains(", ignoring"))
                .map(line -> line.substring(place.length()))
                // This reason quotes the whole list, although the words before the error apply.
                .filter(reason -> !reason.startsWith("Invalid syntax"))
                .toList();
        String value = setting.value();
        for (String reason : reasons) {
            boolean isAboutKey = reason.startsWith("Unknown key") && reason.contains("'" + setting.key() + "'");
            if (isAboutKey || reason.replaceAll("\\s+", " ").contains(whole)) {
                return Optional.empty();
            }
            String word = reason.replaceFirst(".*?, ignoring:? ?", "");
            value = value.replaceAll("(^|\\s+)" + Pattern.quote(word) + "(?!\\S)", "")
                    .strip();
        }
        // An empty value would reset the list.
        return value.isEmpty() && !reasons.isEmpty()
                ? Optional.empty()
                : Optional.of(new Setting(setting.file(), setting.line(), setting.section(), setting.key(), value));
    }
}
