package io.github.rollcall.aws.internal.credentials;

import io.github.rollcall.aws.ProxyVariables;
import io.github.rollcall.tool.ExitCode;
import io.github.rollcall.tool.Printable;
import io.github.rollcall.tool.RollcallException;
import java.net.URI;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;

/**
 * The environment variables that configure calls to AWS. Values are stripped of white space, and a blank variable counts
 * as not set. Instances are immutable.
 */
@NullMarked
public final class AwsEnvironment {
    public static final String ENDPOINT = "AWS_ENDPOINT_URL";

    /** The value of this option is kept among the variables. */
    public static final String PROFILE_OPTION = "--profile";

    /** The value of this option is kept among the variables too, for the commands of a script. */
    public static final String REGION_OPTION = "--region";

    /** The value of this option is kept among the variables for the same reason. */
    public static final String ENDPOINT_OPTION = "--endpoint-url";

    /** The system properties with which the AWS SDK for Java overrides variables of the process. */
    private static final Map<String, String> PROPERTIES = Map.ofEntries(
            Map.entry("AWS_PROFILE", "aws.profile"),
            Map.entry("AWS_CONFIG_FILE", "aws.configFile"),
            Map.entry("AWS_SHARED_CREDENTIALS_FILE", "aws.sharedCredentialsFile"),
            Map.entry("AWS_WEB_IDENTITY_TOKEN_FILE", "aws.webIdentityTokenFile"),
            Map.entry("AWS_ROLE_ARN", "aws.roleArn"),
            Map.entry("AWS_ROLE_SESSION_NAME", "aws.roleSessionName"),
            Map.entry("AWS_CONTAINER_CREDENTIALS_RELATIVE_URI", "aws.containerCredentialsPath"),
            Map.entry("AWS_CONTAINER_CREDENTIALS_FULL_URI", "aws.containerCredentialsFullUri"),
            Map.entry("AWS_CONTAINER_AUTHORIZATION_TOKEN", "aws.containerAuthorizationToken"),
            Map.entry("AWS_CONTAINER_AUTHORIZATION_TOKEN_FILE", "aws.containerAuthorizationTokenFile"),
            Map.entry("AWS_EC2_METADATA_SERVICE_ENDPOINT", "aws.ec2MetadataServiceEndpoint"),
            Map.entry("AWS_EC2_METADATA_DISABLED", "aws.disableEc2Metadata"),
            Map.entry("AWS_USE_FIPS_ENDPOINT", "aws.useFipsEndpoint"),
            Map.entry("AWS_USE_DUALSTACK_ENDPOINT", "aws.useDualstackEndpoint"));

    private final Map<String, String> variables;

    public AwsEnvironment(Map<String, String> variables) {
        this.variables = Map.copyOf(variables);
    }

    /**
     * Completes the variables that a library user passed with the AWS variables of the process. The credentials of the
     * process are added only if the given variables do not select an identity. Regions and endpoints are not added.
     */
    public static AwsEnvironment withProcessDefaults(Map<String, String> variables) {
        AwsEnvironment given = new AwsEnvironment(variables);
        boolean selectsIdentity = given.hasLegacyKeys()
                || Stream.of(
                                "AWS_ACCESS_KEY_ID",
                                "AWS_PROFILE",
                                "AWS_WEB_IDENTITY_TOKEN_FILE",
                                "AWS_CONTAINER_CREDENTIALS_RELATIVE_URI",
                                "AWS_CONTAINER_CREDENTIALS_FULL_URI")
                        .anyMatch(name -> given.variable(name).isPresent());
        Map<String, String> all = new HashMap<>(variables);
        System.getenv().forEach((name, value) -> {
            boolean isKey = name.matches("AWS_(ACCESS_KEY_ID|SECRET_ACCESS_KEY|SESSION_TOKEN)");
            if (isKey ? !selectsIdentity : PROPERTIES.containsKey(name) || name.equals("HOME")) {
                all.putIfAbsent(name, value);
            }
        });
        return new AwsEnvironment(all);
    }

    public ProxyVariables proxies() {
        return new ProxyVariables(variables);
    }

    /** Returns true if a proxy may be configured for calls to AWS. */
    boolean hasProxy() {
        return variable("https_proxy")
                .or(() -> variable("HTTPS_PROXY"))
                .or(() -> property("https.proxyHost"))
                .isPresent();
    }

    /** Returns a variable, or the system property of the SDK that overrides it. */
    public Optional<String> get(String name) {
        String property = PROPERTIES.get(name);
        return property != null && isAsInProcess(name) ? property(property).or(() -> variable(name)) : variable(name);
    }

    /** Returns the profile that {@code --profile} selects. */
    Optional<String> profileOption() {
        return variable(PROFILE_OPTION)
                .or(() -> shellOption("profile", "AWS_PROFILE", "AWS_DEFAULT_PROFILE", "AWS_ACCESS_KEY_ID"));
    }

    /**
     * Returns an option of {@code shell}. It applies to every client of the process, so that a script that opens another entry
     * point stays in the selected account.
     *
     * @param overriding the variables that override the option if a script passes its own value for one of them
     */
    Optional<String> shellOption(String name, String... overriding) {
        return property("rollcall.shell." + name)
                .filter(value ->
                        Stream.of(overriding).allMatch(other -> variable(other).isEmpty() || isAsInProcess(other)));
    }

    /** Returns false if the caller replaced this variable of the process. System properties do not override it then. */
    public boolean isAsInProcess(String name) {
        return variable(name).equals(filled(Optional.ofNullable(System.getenv(name))));
    }

    /** Returns a variable that the value of another variable refers to. It comes from the process if that value does. */
    Optional<String> usedIn(String variable, String name) {
        return Optional.ofNullable(variables.get(name))
                .or(() -> Optional.ofNullable(isAsInProcess(variable) ? System.getenv(name) : null));
    }

    public static Optional<String> property(String name) {
        return filled(Optional.ofNullable(SdkProfileGuard.property(name)));
    }

    /** Returns true if the key variables of the original tools are both set. */
    public boolean hasLegacyKeys() {
        return get("AWS_ACCESS_KEY").isPresent() && get("AWS_SECRET_KEY").isPresent();
    }

    /** Returns {@code AWS_ENDPOINT_URL} and the variables for single services, including blank ones. */
    public SortedMap<String, String> endpointVariables() {
        SortedMap<String, String> found = new TreeMap<>();
        variables.forEach((name, value) -> {
            if (name.equals(ENDPOINT) || name.startsWith(ENDPOINT + "_")) {
                found.put(name, value.strip());
            }
        });
        return found;
    }

    /**
     * Returns the path of a file, with a leading {@code ~/} expanded.
     *
     * @param source the variable or setting that names the file, for the error message
     */
    public Path path(String source, String text) {
        try {
            String home = get("HOME").orElseGet(() -> System.getProperty("user.home", "/"));
            return text.startsWith("~/") ? Path.of(home, text.substring(2)) : Path.of(text);
        } catch (InvalidPathException e) {
            throw new RollcallException(
                    ExitCode.CONFIG, source + " is " + Printable.quote(text) + ": expected a file name", e);
        }
    }

    /**
     * Parses an endpoint URL.
     *
     * @param source the option, variable or setting that holds the URL, for the error message
     * @throws RollcallException with {@link ExitCode#CONFIG} if the text is not an http or https URL
     */
    public static URI url(String source, String text) {
        try {
            URI url = URI.create(text);
            if (url.getHost() != null
                    && url.getPort() <= 65_535
                    && String.valueOf(url.getScheme()).matches("https?")) {
                return url;
            }
        } catch (IllegalArgumentException e) {
            // This is reported below, like any other invalid URL.
        }
        // The text before an @ may be a password.
        throw new RollcallException(
                ExitCode.CONFIG,
                source + (text.contains("@") ? " is not a URL" : " is " + Printable.quote(text))
                        + ": expected an http or https URL, whose host has no underscore");
    }

    private Optional<String> variable(String name) {
        return filled(Optional.ofNullable(variables.get(name)));
    }

    private static Optional<String> filled(Optional<String> value) {
        return value.map(String::strip).filter(text -> !text.isEmpty());
    }
}
