package io.github.rollcall.aws.internal.credentials;

import io.github.rollcall.tool.ExitCode;
import io.github.rollcall.tool.IniFile.Setting;
import io.github.rollcall.tool.Printable;
import io.github.rollcall.tool.RollcallException;
import org.jspecify.annotations.NullMarked;

/**
 * A configured value that is not a secret.
 *
 * @param source the option, variable or setting that holds the value
 */
@NullMarked
public record Configured(String source, String value) {
    public static Configured of(Setting setting) {
        return new Configured(setting.location(), setting.value());
    }

    /** Returns the error for this value, which names its source. */
    public RollcallException invalid(String expected) {
        return new RollcallException(
                ExitCode.CONFIG, source + " is " + Printable.quote(value) + ": expected " + expected);
    }
}
