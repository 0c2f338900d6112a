package io.github.rollcall.aws.internal.credentials;

import io.github.rollcall.tool.IniFile.Setting;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.NullMarked;

/**
 * One profile. The two files are kept apart, because keys in them have different priorities and are never combined.
 *
 * @param config the settings from the config file
 * @param credentials the settings from the credentials file, which override those from the config file
 */
@NullMarked
public record AwsProfile(String name, Map<String, Setting> config, Map<String, Setting> credentials) {
    /** Returns a setting from either file, unless it is missing or blank. */
    public Optional<Setting> setting(String key) {
        return Optional.ofNullable(credentials.getOrDefault(key, config.get(key)))
                .filter(setting -> !String.join("", setting.lines()).isEmpty());
    }

    public Optional<String> value(String key) {
        return setting(key).map(Setting::value).filter(value -> !value.isEmpty());
    }

    public boolean has(String key) {
        return setting(key).isPresent();
    }
}
