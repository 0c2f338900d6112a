package io.github.rollcall.aws.internal.credentials;

import io.github.rollcall.tool.Digests;
import io.github.rollcall.tool.ExitCode;
import io.github.rollcall.tool.IniFile;
import io.github.rollcall.tool.IniFile.Setting;
import io.github.rollcall.tool.Printable;
import io.github.rollcall.tool.RollcallException;
import io.github.rollcall.tool.TextFiles;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;

/**
 * Selects the source of credentials in the order of the AWS CLI. The first source that is configured is selected, whether
 * or not it works. The SDK's default chain is not used, because it moves on to the next source after a failure, which can
 * be an identity in another account. Selecting a source does not use the network.
 */
@NullMarked
public final class CredentialChain {
    private static final String KEY_ID = "aws_access_key_id";
    private static final String SECRET = "aws_secret_access_key";
    private static final String TOKEN_FILE = "web_identity_token_file";
    private static final int LONGEST_ROLE_CHAIN = 20;

    private final AwsEnvironment environment;
    private final AwsFiles files;
    private final BotoFiles boto;

    public CredentialChain(AwsEnvironment environment, AwsFiles files, BotoFiles boto) {
        this.environment = environment;
        this.files = files;
        this.boto = boto;
    }

    /**
     * Returns the configured source, or the instance role if there is none.
     *
     * @throws RollcallException if the first configured source is incomplete or contradictory
     */
    public CredentialSource select() {
        return (usesVariables() ? variableKeys() : Optional.<CredentialSource>empty())
                .or(this::selectedProfile)
                .or(this::ec2CredentialFile)
                .or(this::botoKeys)
                .orElseGet(this::ownRole);
    }

    /** As in the AWS CLI, {@code --profile} overrides the keys and the web identity in variables, and {@code AWS_PROFILE} does not. */
    private boolean usesVariables() {
        return environment.profileOption().isEmpty();
    }

    private Optional<CredentialSource> botoKeys() {
        return keys(boto.credentials()).map(keys -> new CredentialSource.BotoKeys(keys, this::ownRole));
    }

    private CredentialSource ownRole() {
        return container().orElseGet(CredentialSource.InstanceRole::new);
    }

    private Optional<CredentialSource> variableKeys() {
        boolean hasStandardKey = environment.get("AWS_ACCESS_KEY_ID").isPresent();
        if (!hasStandardKey && environment.hasLegacyKeys()) {
            return keys("the variable AWS_ACCESS_KEY", environment::get, "AWS_ACCESS_KEY", "AWS_SECRET_KEY")
                    .map(keys -> keys);
        }
        Optional<CredentialSource> properties = environment.isAsInProcess("AWS_ACCESS_KEY_ID")
                ? keys(
                                "the system property aws.accessKeyId",
                                AwsEnvironment::property,
                                "aws.accessKeyId",
                                "aws.secretAccessKey",
                                "aws.sessionToken")
                        .map(keys -> keys)
                : Optional.empty();
        return properties.or(() -> keys(
                "the variable AWS_ACCESS_KEY_ID",
                environment::get,
                "AWS_ACCESS_KEY_ID",
                "AWS_SECRET_ACCESS_KEY",
                "AWS_SESSION_TOKEN",
                "AWS_SECURITY_TOKEN"));
    }

    private Optional<CredentialSource> selectedProfile() {
        files.requireReadable();
        AwsProfile profile = files.selection().map(this::existing).orElseGet(files::selected);
        if (assumesRole(profile)) {
            return Optional.of(role(profile, new ArrayList<>()));
        }
        // Each variable overrides its setting in the selected profile, but not in a source profile.
        Function<String, Optional<String>> variableOrSetting =
                name -> environment.get(AwsConfiguration.variableName(name)).or(() -> profile.value(name));
        return webIdentity(usesVariables() ? variableOrSetting : profile::value).or(() -> direct(profile));
    }

    /** Returns the source of a profile that does not assume a role. */
    private Optional<CredentialSource> direct(AwsProfile profile) {
        return refusedIfInvalid(() -> identityCenter(profile))
                .or(() -> keys(profile.credentials()))
                .or(() -> refusedIfInvalid(() -> consoleLogin(profile)))
                .or(() -> profile.setting("credential_process")
                        .map(command -> new CredentialSource.Command(profile.name(), commandLine(command))))
                .or(() -> keys(profile.config()));
    }

    /** Joins the lines of a command. A backslash at the end of a continued line is removed, as in a shell. */
    private static String commandLine(Setting command) {
        return String.join("\n", command.lines()).strip().replaceAll("\\\\?\n", " ");
    }

    private static boolean assumesRole(AwsProfile profile) {
        return profile.has("role_arn") && !profile.has(TOKEN_FILE);
    }

    private CredentialSource role(AwsProfile profile, List<String> visited) {
        if (visited.contains(profile.name()) || visited.size() >= LONGEST_ROLE_CHAIN) {
            throw invalid(profile, "is part of a source_profile chain that loops or has more than 20 roles");
        }
        visited.add(profile.name());
        if (profile.has("source_profile") == profile.has("credential_source")) {
            throw invalid(profile, "has role_arn, so it needs either source_profile or credential_source");
        }
        if (profile.has("mfa_serial")) {
            throw RollcallException.withRemedy(
                    ExitCode.CONFIG,
                    invalid(profile, "has mfa_serial, but this tool cannot ask for an MFA code")
                            .problem(),
                    secondProfile(),
                    null);
        }
        CredentialSource source = profile.setting("source_profile")
                .map(name -> sourceProfile(existing(Configured.of(name)), visited))
                .orElseGet(() -> namedSource(
                        Configured.of(profile.setting("credential_source").orElseThrow())));
        Optional<Integer> seconds = profile.setting("duration_seconds")
                .map(Configured::of)
                .map(duration -> {
                    if (!duration.value().matches("\\d{1,9}")) {
                        throw duration.invalid("a number of seconds");
                    }
                    return Integer.valueOf(duration.value());
                });
        return new CredentialSource.Role(
                profile.value("role_arn").orElseThrow(() -> invalid(profile, "has an empty role_arn")),
                profile.value("role_session_name"),
                profile.value("external_id"),
                seconds,
                source);
    }

    private CredentialSource sourceProfile(AwsProfile profile, List<String> visited) {
        // Keys take precedence in a source profile, so a profile can be its own source.
        if (assumesRole(profile) && !profile.has(KEY_ID) && !profile.has(SECRET)) {
            return role(profile, visited);
        }
        return webIdentity(profile::value)
                .or(() -> direct(profile))
                .orElseThrow(() -> invalid(profile, "is a source_profile, but has no credentials"));
    }

    private CredentialSource namedSource(Configured name) {
        if (name.value().equalsIgnoreCase("Ec2InstanceMetadata")) {
            return new CredentialSource.InstanceRole();
        }
        if (name.value().equalsIgnoreCase("EcsContainer")) {
            return container()
                    .orElseThrow(() -> invalid(
                            name.source() + " is EcsContainer, but AWS_CONTAINER_CREDENTIALS_RELATIVE_URI is not set"));
        }
        if (name.value().equalsIgnoreCase("Environment")) {
            return variableKeys()
                    .orElseThrow(() -> invalid(name.source() + " is Environment, but AWS_ACCESS_KEY_ID is not set"));
        }
        throw name.invalid("Ec2InstanceMetadata, EcsContainer or Environment");
    }

    private Optional<CredentialSource> webIdentity(Function<String, Optional<String>> settings) {
        return settings.apply(TOKEN_FILE)
                .map(file -> new CredentialSource.WebIdentity(
                        settings.apply("role_arn")
                                .orElseThrow(() -> invalid(
                                        "a web identity token file is configured, but no AWS_ROLE_ARN or role_arn")),
                        settings.apply("role_session_name"),
                        environment.path(TOKEN_FILE, file)));
    }

    /** Reports invalid sign-in settings as missing credentials, so that a check that needs no credentials does not fail. */
    private static Optional<CredentialSource> refusedIfInvalid(Supplier<Optional<CredentialSource>> signIn) {
        try {
            return signIn.get();
        } catch (RollcallException e) {
            throw new RollcallException(ExitCode.REFUSED, "no AWS credentials: " + e.getMessage(), e);
        }
    }

    /** A profile with only a session or a start URL has no role. The AWS CLI uses its other credentials. */
    private Optional<CredentialSource> identityCenter(AwsProfile profile) {
        if (!profile.has("sso_account_id") && !profile.has("sso_role_name")) {
            return Optional.empty();
        }
        Optional<AwsProfile> session = profile.setting("sso_session")
                .map(Configured::of)
                .map(name -> files.ssoSession(name.value())
                        .orElseThrow(() -> name.invalid("the name of an [sso-session NAME] section")));
        String startUrl = ssoSetting(profile, session, "sso_start_url");
        String key = session.map(AwsProfile::name).orElse(startUrl);
        return Optional.of(signIn(
                profile,
                new CredentialSource.SignIn.IdentityCenter(
                        ssoSetting(profile, session, "sso_region"),
                        ssoSetting(profile, session, "sso_account_id"),
                        ssoSetting(profile, session, "sso_role_name"),
                        session.isPresent()),
                environment.path(
                        "HOME",
                        "~/.aws/sso/cache/" + Digests.hex("SHA-1", key.getBytes(StandardCharsets.UTF_8)) + ".json")));
    }

    private String ssoSetting(AwsProfile profile, Optional<AwsProfile> session, String name) {
        Optional<String> shared = session.flatMap(settings -> settings.value(name));
        if (shared.isPresent() && profile.has(name) && !shared.equals(profile.value(name))) {
            throw invalid(profile, "has another " + name + " than its sso-session");
        }
        return shared.or(() -> profile.value(name))
                .orElseThrow(() -> invalid(profile, "uses IAM Identity Center, but has no " + name));
    }

    private Optional<CredentialSource> consoleLogin(AwsProfile profile) {
        String variable = "AWS_LOGIN_CACHE_DIRECTORY";
        return profile.value("login_session")
                .map(session -> signIn(
                        profile,
                        new CredentialSource.SignIn.Console(session),
                        ExpandedPath.of(
                                        environment,
                                        variable,
                                        environment.get(variable).orElse("~/.aws/login/cache"))
                                .path()
                                .resolve(Digests.of(session, 64) + ".json")));
    }

    private CredentialSource signIn(AwsProfile profile, CredentialSource.SignIn.Method method, Path tokenFile) {
        return new CredentialSource.SignIn(
                profile.name(), method, profile.setting("region"), tokenFile, secondProfile());
    }

    /** Returns the remedy for a profile that only the AWS CLI can use. */
    private String secondProfile() {
        return "select a second profile that has a region and 'credential_process = aws configure export-credentials --profile "
                + ShellWords.quote(files.selectedName()) + " --format process'";
    }

    /** Reads the key file of the first EC2 command-line tools, which the AWS CLI still supports. */
    private Optional<CredentialSource> ec2CredentialFile() {
        return environment.get("AWS_CREDENTIAL_FILE").flatMap(name -> {
            Path file = environment.path("AWS_CREDENTIAL_FILE", name);
            try {
                IniFile ini = IniFile.parse(file.toString(), TextFiles.read(file), "keys");
                return keys(
                        file + " (AWS_CREDENTIAL_FILE)",
                        key -> ini.get("keys", key).map(Setting::value),
                        "AWSAccessKeyId",
                        "AWSSecretKey");
            } catch (IOException e) {
                throw RollcallException.of(ExitCode.CONFIG, "cannot read AWS_CREDENTIAL_FILE", e);
            }
        });
    }

    private Optional<CredentialSource> container() {
        String relative = "AWS_CONTAINER_CREDENTIALS_RELATIVE_URI";
        String full = "AWS_CONTAINER_CREDENTIALS_FULL_URI";
        String tokenFile = "AWS_CONTAINER_AUTHORIZATION_TOKEN_FILE";
        String host = environment.get("AWS_CONTAINER_SERVICE_ENDPOINT").orElse("http://169.254.170.2");
        return environment
                .get(relative)
                .map(path -> AwsEnvironment.url(relative, host + path))
                .or(() -> environment.get(full).map(url -> AwsEnvironment.url(full, url)))
                .map(url -> new CredentialSource.Container(
                        url,
                        environment.get("AWS_CONTAINER_AUTHORIZATION_TOKEN"),
                        environment.get(tokenFile).map(file -> environment.path(tokenFile, file))));
    }

    private static Optional<CredentialSource.Keys> keys(Map<String, Setting> section) {
        Function<String, Optional<String>> values = name ->
                Optional.ofNullable(section.get(name)).map(Setting::value).filter(value -> !value.isEmpty());
        Setting id = section.get(KEY_ID);
        if (id == null) {
            return Optional.empty();
        }
        // An empty key, as a failed template leaves it, must not lead to the next source.
        if (values.apply(KEY_ID).isEmpty()) {
            throw invalid(id.location() + " is empty");
        }
        if (values.apply(SECRET).isEmpty()) {
            throw invalid(id.location() + " is set, but " + SECRET + " is not");
        }
        return keys(String.valueOf(id.file()), values, KEY_ID, SECRET, "aws_session_token", "aws_security_token");
    }

    private static Optional<CredentialSource.Keys> keys(
            String origin, Function<String, Optional<String>> values, String id, String secret, String... tokens) {
        return values.apply(id)
                .map(keyId -> new CredentialSource.Keys(
                        ExpiringCredentials.key(
                                        keyId,
                                        values.apply(secret)
                                                .orElseThrow(() -> invalid(id + " is set, but " + secret + " is not")),
                                        Stream.of(tokens)
                                                .flatMap(name -> values.apply(name).stream())
                                                .findFirst())
                                .orElseThrow(() -> invalid(id
                                        + " or its session token contains a line break or another invalid character")),
                        origin));
    }

    private AwsProfile existing(Configured name) {
        return files.profile(name.value()).orElseThrow(() -> invalid(files.missing(name)));
    }

    private RollcallException invalid(AwsProfile profile, String problem) {
        return invalid("profile " + Printable.quote(profile.name()) + " in " + files.names() + " " + problem);
    }

    private static RollcallException invalid(String message) {
        return new RollcallException(ExitCode.CONFIG, message);
    }
}
