package io.github.rollcall.aws.internal.credentials;

import io.github.rollcall.tool.ExitCode;
import io.github.rollcall.tool.IniFile;
import io.github.rollcall.tool.IniFile.Setting;
import io.github.rollcall.tool.Log;
import io.github.rollcall.tool.RollcallException;
import io.github.rollcall.tool.TextFiles;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.NullMarked;

/**
 * The configuration files of boto 2, which the original clustercron and elb-presence used. Instances are immutable.
 *
 * <p>A malformed file is an error only when the region or the credentials would be taken from these files. A host that
 * is configured in other ways therefore keeps working.
 */
@NullMarked
public final class BotoFiles {
    /** The configuration of a tool that does not read boto files. */
    public static final BotoFiles NONE = new BotoFiles(List.of(), List.of(), List.of());

    private static final Pattern AWS_ENDPOINT =
            Pattern.compile("elasticloadbalancing\\.([a-z0-9-]{1,63})\\.amazonaws\\.com(?:\\.cn)?");

    private static final Pattern KEY_OR_REGION = Pattern.compile("(?i)access_key|elb_region");

    /**
     * A file that cannot be parsed.
     *
     * @param mayConfigure false if the file certainly has neither a key nor a region
     */
    private record Problem(String message, boolean mayConfigure) {}

    private final List<ExpandedPath> paths;

    /** The files, with the one of the highest priority first. */
    private final List<IniFile> files;

    private final List<Problem> problems;

    private BotoFiles(List<ExpandedPath> paths, List<IniFile> files, List<Problem> problems) {
        this.paths = paths;
        this.files = files;
        this.problems = problems;
    }

    /** Reads {@code BOTO_CONFIG}, else the files in {@code BOTO_PATH}, else {@code /etc/boto.cfg} and {@code ~/.boto}. */
    public static BotoFiles read(AwsEnvironment environment) {
        Optional<String> single = environment.get("BOTO_CONFIG");
        String variable = single.isPresent() ? "BOTO_CONFIG" : "BOTO_PATH";
        List<String> names = single.isPresent()
                ? List.of(single.get())
                : List.of(environment
                        .get(variable)
                        .orElse("/etc/boto.cfg:~/.boto")
                        .split(":", -1));
        List<ExpandedPath> paths = new ArrayList<>();
        for (String name : names) {
            paths.add(ExpandedPath.of(environment, variable, name));
        }
        BotoFiles boto = read(paths);
        for (Problem problem : boto.problems) {
            Log.of("boto").warn(problem.message());
        }
        return boto;
    }

    private static BotoFiles read(List<ExpandedPath> paths) {
        List<IniFile> files = new ArrayList<>();
        List<Problem> problems = new ArrayList<>();
        for (ExpandedPath expanded : paths) {
            Path path = expanded.path();
            try {
                if (Files.isRegularFile(path)) {
                    files.add(0, IniFile.read(path));
                }
            } catch (IOException e) {
                // As in boto, a file that only another user may read does not apply to this user.
                Log.of("boto").warn("ignoring " + path + ": " + RollcallException.reason(e));
            } catch (RollcallException e) {
                problems.add(new Problem(String.valueOf(e.getMessage()), mayConfigure(path)));
            }
        }
        return new BotoFiles(paths, files, problems);
    }

    /** Returns false only if no line of the file, other than a comment, mentions a key or a region. */
    private static boolean mayConfigure(Path malformed) {
        try {
            return TextFiles.read(malformed)
                    .lines()
                    .map(String::strip)
                    .filter(line -> !line.startsWith("#") && !line.startsWith(";"))
                    .anyMatch(line -> KEY_OR_REGION.matcher(line).find());
        } catch (IOException | RollcallException unknown) {
            return true;
        }
    }

    /** Returns a message for each file whose name could not be expanded. */
    List<String> warnings() {
        List<String> warnings = new ArrayList<>();
        for (ExpandedPath path : paths) {
            warnings.addAll(path.warnings());
        }
        return warnings;
    }

    /** Reads the same files again, to find rotated keys. */
    public BotoFiles reread() {
        return read(paths);
    }

    /** Returns the settings of {@code [Credentials]} that make up a key. */
    public Map<String, Setting> credentials() {
        requireWellFormed();
        Map<String, Setting> settings = new HashMap<>();
        for (String name :
                List.of("aws_access_key_id", "aws_secret_access_key", "aws_session_token", "aws_security_token")) {
            get("Credentials", name).ifPresent(setting -> settings.put(name, setting));
        }
        return settings;
    }

    /** Returns {@code elb_region_name}, or else the region in the host name of {@code elb_region_endpoint}. */
    public Optional<Configured> region() {
        requireWellFormed();
        return ownRegion();
    }

    /**
     * Returns {@code elb_region_endpoint}, unless it belongs to a region other than the given one. boto expects a host
     * name there, and a URL is accepted too.
     */
    public Optional<URI> loadBalancingEndpoint(String region) {
        boolean isOtherRegion =
                ownRegion().filter(own -> !own.value().equals(region)).isPresent();
        String scheme = get("Boto", "is_secure").map(Setting::value).orElse("").equalsIgnoreCase("false")
                ? "http://"
                : "https://";
        return endpoint()
                // The SDK finds the standard endpoints itself, including their FIPS and dual-stack variants.
                .filter(host ->
                        !isOtherRegion && !AWS_ENDPOINT.matcher(host.value()).matches())
                .map(host -> AwsEnvironment.url(
                        host.source(), host.value().contains("://") ? host.value() : scheme + host.value()));
    }

    /** Returns {@code elb_region_endpoint} as written. */
    public Optional<Configured> endpoint() {
        return get("Boto", "elb_region_endpoint").map(Configured::of);
    }

    public Optional<Duration> timeout() {
        return get("Boto", "http_socket_timeout").map(setting -> {
            String text = setting.value();
            long millis = text.matches("\\d{1,6}(\\.\\d{1,3})?") ? Math.round(Double.parseDouble(text) * 1_000) : 0;
            if (millis == 0) {
                throw Configured.of(setting).invalid("a number of seconds greater than 0");
            }
            return Duration.ofMillis(millis);
        });
    }

    public Optional<Integer> retries(int most) {
        return get("Boto", "num_retries").map(setting -> {
            if (!setting.value().matches("\\d{1,9}")) {
                throw Configured.of(setting).invalid("a whole number");
            }
            return Math.min(Integer.parseInt(setting.value()), most);
        });
    }

    private Optional<Configured> ownRegion() {
        return get("Boto", "elb_region_name")
                .map(Configured::of)
                .or(() -> endpoint().flatMap(host -> {
                    Matcher aws = AWS_ENDPOINT.matcher(host.value());
                    return aws.matches() ? Optional.of(new Configured(host.source(), aws.group(1))) : Optional.empty();
                }));
    }

    private Optional<Setting> get(String section, String name) {
        return files.stream()
                .flatMap(file -> file.get(section, name).stream())
                .findFirst()
                .filter(setting -> !setting.value().isEmpty());
    }

    private void requireWellFormed() {
        for (Problem problem : problems) {
            if (problem.mayConfigure()) {
                throw new RollcallException(ExitCode.CONFIG, problem.message());
            }
        }
    }
}
