package io.github.rollcall.aws.internal.credentials;

import io.github.rollcall.tool.ExitCode;
import io.github.rollcall.tool.IniFile;
import io.github.rollcall.tool.IniFile.Section;
import io.github.rollcall.tool.IniFile.Setting;
import io.github.rollcall.tool.Printable;
import io.github.rollcall.tool.RollcallException;
import io.github.rollcall.tool.internal.Diagnosis;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import org.jspecify.annotations.NullMarked;

/**
 * The shared config and credentials files, read as the AWS CLI reads them. The SDK's parser is not used, because it
 * ignores names in upper case and rejects indented lines. Instances are immutable snapshots.
 *
 * <p>{@code AWS_SHARED_CREDENTIALS_FILE} and {@code AWS_CONFIG_FILE} name other files. {@code $NAME} and {@code ~} are expanded
 * in these variables, and in {@code BOTO_CONFIG} and {@code BOTO_PATH}.
 */
@NullMarked
public final class AwsFiles {
    private final AwsEnvironment environment;
    private final List<String> unreadable = new ArrayList<>();
    private final List<String> pathWarnings = new ArrayList<>();
    private final Path configPath;
    private final Path credentialsPath;
    private final List<Section> config;
    private final List<Section> credentials;

    /**
     * Reads both files. A missing file is empty.
     *
     * @throws RollcallException if a file is too large or malformed
     */
    public AwsFiles(AwsEnvironment environment) {
        this.environment = environment;
        configPath = path(environment, "AWS_CONFIG_FILE", "~/.aws/config", pathWarnings);
        credentialsPath = path(environment, "AWS_SHARED_CREDENTIALS_FILE", "~/.aws/credentials", pathWarnings);
        config = read(configPath, unreadable);
        credentials = read(credentialsPath, unreadable);
    }

    /** Returns the name of the profile that an option or a variable selects. */
    Optional<Configured> selection() {
        return environment
                .profileOption()
                .map(name -> new Configured(AwsEnvironment.PROFILE_OPTION, name))
                .or(() -> variable("AWS_PROFILE"))
                .or(() -> variable("AWS_DEFAULT_PROFILE"));
    }

    private Optional<Configured> variable(String name) {
        return environment.get(name).map(value -> new Configured(name, value));
    }

    public String selectedName() {
        return selection().map(Configured::value).orElse("default");
    }

    /** Returns the selected profile, which has no settings if it does not exist. */
    public AwsProfile selected() {
        return profile(selectedName()).orElseGet(() -> new AwsProfile(selectedName(), Map.of(), Map.of()));
    }

    public Optional<AwsProfile> profile(String name) {
        Optional<Map<String, Setting>> inConfig = merged(
                config, header -> isHeader(header, "profile", name) || (name.equals("default") && header.equals(name)));
        Optional<Map<String, Setting>> inCredentials = merged(credentials, name::equals);
        return inConfig.isEmpty() && inCredentials.isEmpty()
                ? Optional.empty()
                : Optional.of(new AwsProfile(name, inConfig.orElse(Map.of()), inCredentials.orElse(Map.of())));
    }

    /** Returns the settings of a section {@code [services NAME]}. */
    public Optional<Map<String, Setting>> services(String name) {
        return merged(config, header -> isHeader(header, "services", name));
    }

    /** Returns the settings of a section {@code [sso-session NAME]}. */
    Optional<AwsProfile> ssoSession(String name) {
        return merged(config, header -> isHeader(header, "sso-session", name))
                .map(settings -> new AwsProfile(name, settings, Map.of()));
    }

    /**
     * Fails if a file exists but could not be read, because it may configure an identity.
     *
     * @throws RollcallException with {@link ExitCode#CONFIG}
     */
    public void requireReadable() {
        if (!unreadable.isEmpty()) {
            throw new RollcallException(ExitCode.CONFIG, unreadable.get(0));
        }
    }

    String missing(Configured name) {
        return name.source() + " is " + Printable.quote(name.value()) + ", and no profile of that name is in "
                + names();
    }

    /** Names the selected profile in a failure to find the region, if that profile does not exist. The exit code stays the same. */
    public RollcallException explainMissingRegion(RollcallException failure) {
        return selection()
                .filter(name -> unreadable.isEmpty() && profile(name.value()).isEmpty())
                .map(name -> Diagnosis.prefixed(missing(name), failure))
                .orElse(failure);
    }

    /** Returns the names of both files, for messages. */
    public String names() {
        return configPath + " or " + credentialsPath;
    }

    /** Returns a message for each setting that may lead to another identity than the user intends. */
    List<String> warnings() {
        List<String> warnings = new ArrayList<>(pathWarnings);
        if (config.size() > 1 && hasTwoDefaultSections() && usesDefaultProfile()) {
            warnings.add(
                    configPath + " has both [default] and [profile default]. This tool merges them, but the AWS CLI"
                            + " and boto3 use only the last one; move the settings into one section");
        }
        return warnings;
    }

    private boolean hasTwoDefaultSections() {
        return config.stream().anyMatch(section -> section.name().equals("default"))
                && config.stream().anyMatch(section -> isHeader(section.name(), "profile", "default"));
    }

    private boolean usesDefaultProfile() {
        Set<String> chain = new HashSet<>();
        Optional<String> name = Optional.of(selectedName());
        while (name.isPresent() && chain.add(name.get())) {
            name = profile(name.get())
                    .flatMap(profile -> profile.setting("source_profile"))
                    .map(source -> String.join("", source.lines()));
        }
        return chain.contains("default");
    }

    private static Path path(AwsEnvironment environment, String variable, String usual, List<String> warnings) {
        ExpandedPath file =
                ExpandedPath.of(environment, variable, environment.get(variable).orElse(usual));
        warnings.addAll(file.warnings());
        return file.path();
    }

    private static List<Section> read(Path file, List<String> unreadable) {
        // The home directory of a service user often does not exist or is not accessible.
        if (!Files.exists(file) || Files.isDirectory(file)) {
            return List.of();
        }
        try {
            return IniFile.read(file).sections();
        } catch (IOException e) {
            unreadable.add("cannot read " + file + ": " + RollcallException.reason(e));
            return List.of();
        }
    }

    /** Merges the matching sections over the {@code [DEFAULT]} section, or returns empty if no section matches. */
    private static Optional<Map<String, Setting>> merged(List<Section> sections, Predicate<String> matches) {
        Map<String, Setting> defaults = new HashMap<>();
        Map<String, Setting> own = new HashMap<>();
        boolean isFound = false;
        for (Section section : sections) {
            if (section.name().equals(IniFile.DEFAULTS)) {
                defaults.putAll(section.settings());
            } else if (matches.test(section.name())) {
                own.putAll(section.settings());
                isFound = true;
            }
        }
        defaults.putAll(own);
        return isFound ? Optional.of(defaults) : Optional.empty();
    }

    /** Matches a header such as {@code profile name}, in which the name is literal or quoted as for a shell. */
    private static boolean isHeader(String header, String kind, String name) {
        String[] words = header.split("\\s+", 2);
        return words.length == 2
                && words[0].equals(kind)
                && (List.of(name, '"' + name + '"', "'" + name + "'").contains(words[1])
                        || ShellWords.split(words[1]).equals(List.of(name)));
    }
}
