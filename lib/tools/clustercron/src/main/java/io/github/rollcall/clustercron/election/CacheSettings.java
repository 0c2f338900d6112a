package io.github.rollcall.clustercron.election;

import io.github.rollcall.tool.Durations;
import io.github.rollcall.tool.ExitCode;
import io.github.rollcall.tool.IniFile;
import io.github.rollcall.tool.Log;
import io.github.rollcall.tool.RollcallException;
import io.github.rollcall.tool.TextFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * The {@code [cache]} section of {@code /etc/clustercron.ini} and {@code ~/.clustercron.ini}. The user's file overrides the
 * system's file setting by setting. The section header is optional. Names are case-insensitive, and a value may be quoted or
 * followed by a comment. Any other line than a section, a setting or a comment is logged and ignored. A file may have up to 1 MiB.
 *
 * <p>clustercron logs an error and continues without an ini file or a cache that cannot be read, or that {@link FileTrust} rejects. It
 * does the same if the cache is a symbolic link or larger than 4 MiB. A damaged cache is replaced, unless {@code filename} names a file
 * that does not start with a brace.
 *
 * <p>A cached response is shared only between runs with the same load balancer or group, region, endpoint and AWS identity.
 *
 * @param isNamed true if {@code filename} names the file; such a file is not overwritten unless it looks like a cache
 * @param expiry how long a response is used
 * @param lockTimeout how long to wait for another run that is calling AWS
 */
@NullMarked
public record CacheSettings(Path file, boolean isNamed, Duration expiry, Duration lockTimeout) {

    /** An empty line, a comment, a section header or a setting. */
    private static final Pattern VALID_LINE = Pattern.compile("(?s)|[#;].*|\\[\\s*+[^]]++].*|[^=:\\[][^=:]*+[=:].*");

    private static final Pattern INI_CONTENT = Pattern.compile("\\[[\\w ]++]|\\w++\\s*+[=:]");

    /**
     * Reads the files.
     *
     * @throws RollcallException with {@link ExitCode#DATA} if a file is not an ini file, is too large, or has an invalid value
     */
    public static CacheSettings read(Map<String, String> environment) {
        Path home = absolute(environment.get("HOME")).orElse(Path.of(System.getProperty("user.home")));
        List<IniFile> files = Stream.of(home.resolve(".clustercron.ini"), Path.of("/etc/clustercron.ini"))
                .flatMap(file -> load(file).stream())
                .toList();
        Optional<Path> named = setting(files, "filename", name -> path(home, name));
        Path caches = absolute(environment.get("XDG_CACHE_HOME")).orElse(home.resolve(".cache"));
        return new CacheSettings(
                named.orElse(caches.resolve("rollcall/clustercron_cache.json")),
                named.isPresent(),
                setting(files, "expire_time", Durations::parse).orElse(Duration.ofSeconds(59)),
                // The original clustercron tried to take the lock once per second.
                setting(files, "max_iter", Durations::parse).orElse(Duration.ofSeconds(20)));
    }

    private static Optional<Path> absolute(@Nullable String folder) {
        return folder != null && folder.startsWith("/") ? Optional.of(Path.of(folder)) : Optional.empty();
    }

    private static Path path(Path home, String name) {
        if (name.isEmpty()) {
            throw new IllegalArgumentException("expected the name of a file");
        }
        return home.resolve(name.startsWith("~/") ? name.substring(2) : name);
    }

    private static Optional<IniFile> load(Path file) {
        try {
            FileTrust.check(file);
            return Optional.of(parse(file, TextFiles.read(file)));
        } catch (NoSuchFileException absent) {
            return Optional.empty();
        } catch (IOException e) {
            // A crontab can set HOME to another user's folder, and the job can run without the file. A system user's
            // HOME may be /dev/null, which is not worth a message.
            Path folder = file.resolveSibling("");
            if (Files.isDirectory(folder) || !Files.exists(folder)) {
                Log.of("cache").error(file + " is ignored: " + RollcallException.reason(e));
            }
            return Optional.empty();
        }
    }

    /** Blanks the lines that are not valid, because one stray line must not stop every job of the node. */
    private static IniFile parse(Path file, String text) {
        List<String> lines = text.replace('\u00A0', ' ').lines().toList();
        List<Integer> stray = new ArrayList<>();
        StringBuilder valid = new StringBuilder();
        for (int i = 0; i < lines.size(); i++) {
            if (VALID_LINE.matcher(lines.get(i).strip()).matches()) {
                valid.append(lines.get(i));
            } else {
                stray.add(i + 1);
            }
            valid.append('\n');
        }
        if (stray.isEmpty() || !looksLikeIni(lines)) {
            // The parser reports the first stray line.
            return IniFile.parse(file.toString(), text, "cache");
        }
        String more = stray.size() == 1 ? "" : " (" + stray.size() + " such lines in all)";
        Log.of("cache")
                .error(file + ", line " + stray.get(0) + " is ignored: expected [section] or name = value" + more);
        return IniFile.parse(file.toString(), valid.toString(), "cache");
    }

    /** Returns true for text that has a section or a setting, or else no words outside its comments. */
    private static boolean looksLikeIni(List<String> lines) {
        List<String> content = lines.stream()
                .map(String::strip)
                .filter(line -> !line.startsWith("#") && !line.startsWith(";"))
                .toList();
        return content.stream().anyMatch(line -> INI_CONTENT.matcher(line).lookingAt())
                || content.stream().flatMapToInt(String::chars).noneMatch(Character::isLetterOrDigit);
    }

    private static <T> Optional<T> setting(List<IniFile> files, String name, Function<String, T> parse) {
        return files.stream()
                .flatMap(file -> file.get("cache", name).stream())
                .findFirst()
                .map(setting -> {
                    try {
                        return parse.apply(setting.value());
                    } catch (IllegalArgumentException e) {
                        throw new RollcallException(
                                ExitCode.DATA, setting.location() + " is invalid: " + e.getMessage(), e);
                    }
                });
    }
}
