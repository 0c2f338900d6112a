package io.github.rollcall.aws.internal.credentials;

import io.github.rollcall.tool.IniFile.Setting;
import io.github.rollcall.tool.RollcallException;
import io.github.rollcall.tool.internal.HostNetwork;
import java.net.URI;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import software.amazon.awssdk.core.SdkSystemSetting;
import software.amazon.awssdk.profiles.ProfileFile;

/**
 * Resolves the region and the endpoints. Variables come first, then the selected profile, then the boto files. Every
 * method throws {@link RollcallException} for an invalid value, and only {@link #needsDualStack} uses the network. Instances are immutable.
 */
@NullMarked
public final class AwsConfiguration {
    private static final String ENDPOINT_SETTING = "endpoint_url";
    private static final String DUAL_STACK = "use_dualstack_endpoint";

    /** The settings of a profile that the SDK interprets itself. */
    private static final List<String> SDK_SETTINGS = List.of(
            "defaults_mode",
            "sdk_ua_app_id",
            "auth_scheme_preference",
            "sigv4a_signing_region_set",
            "request_checksum_calculation",
            "response_checksum_validation");

    private final AwsEnvironment environment;
    private final BotoFiles boto;
    private final AwsFiles files;
    private final AwsProfile profile;

    /** Reads the AWS files. */
    public AwsConfiguration(AwsEnvironment environment, BotoFiles boto) {
        this.environment = environment;
        this.boto = boto;
        files = new AwsFiles(environment);
        profile = files.selected();
    }

    public AwsFiles files() {
        return files;
    }

    /** Returns a message for each setting that may lead to another identity than the user intends. */
    public List<String> warnings() {
        List<String> warnings = new ArrayList<>(files.warnings());
        warnings.addAll(boto.warnings());
        return warnings;
    }

    public Optional<Configured> region() {
        return environment
                .shellOption("region", "AWS_REGION", "AWS_DEFAULT_REGION")
                .map(name -> new Configured("--region", name))
                .or(() -> variable("AWS_REGION"))
                .or(() -> variable("AWS_DEFAULT_REGION"))
                .or(() -> setting("region"))
                .or(boto::region);
    }

    /**
     * Returns the endpoint that replaces the standard one of a service.
     *
     * @param service the name without spaces, such as {@code ElasticLoadBalancingV2}
     */
    public Optional<URI> endpoint(String service, String region) {
        if (ignoresEndpoints()) {
            return Optional.empty();
        }
        Optional<URI> configured = environment.endpointVariables().keySet().stream()
                .filter(name -> isName(name, AwsEnvironment.ENDPOINT + service))
                .flatMap(name -> variable(name).stream())
                .findFirst()
                .or(() -> variable(AwsEnvironment.ENDPOINT))
                .or(() -> services().entrySet().stream()
                        .filter(entry -> isName(entry.getKey(), service))
                        .flatMap(entry -> nestedEndpoint(entry.getValue()).stream())
                        .findFirst())
                .or(() -> setting(ENDPOINT_SETTING))
                .map(url -> AwsEnvironment.url(url.source(), url.value()));
        return configured.isEmpty() && service.startsWith("ElasticLoadBalancing")
                ? boto.loadBalancingEndpoint(region)
                : configured;
    }

    /** Lists the custom endpoints of all services, in a stable order. */
    public List<String> customEndpoints() {
        List<String> all = new ArrayList<>();
        if (!ignoresEndpoints()) {
            environment
                    .endpointVariables()
                    .keySet()
                    .forEach(name -> variable(name).ifPresent(url -> all.add(name + "=" + url.value())));
            services()
                    .forEach((name, setting) ->
                            nestedEndpoint(setting).ifPresent(url -> all.add(name + "=" + url.value())));
            setting(ENDPOINT_SETTING).ifPresent(url -> all.add("profile=" + url.value()));
            boto.endpoint().ifPresent(url -> all.add("boto=" + url.value()));
        }
        return all.stream().sorted().toList();
    }

    public boolean usesFips() {
        return flag("use_fips_endpoint");
    }

    /** Returns true if the user has selected the dual-stack endpoints. */
    public boolean usesDualStack() {
        return flag(DUAL_STACK);
    }

    /** Returns true if the user has made no choice, and this host can reach a service only at its dual-stack endpoint. */
    public boolean needsDualStack(String service, String region) {
        HostNetwork network = HostNetwork.current();
        return network.isIpv6Only()
                && variableOrSetting(DUAL_STACK).isEmpty()
                && !environment.hasProxy()
                && !StandardEndpoints.isReachable(
                        StandardEndpoints.host(service, region), network, StandardEndpoints::resolve);
    }

    /** Returns the variables of the metadata service that the profile or a system property supplies. */
    public Map<String, String> metadataDefaults() {
        Map<String, String> defaults = new HashMap<>();
        Stream.of(
                        "ec2_metadata_service_endpoint",
                        "ec2_metadata_service_endpoint_mode",
                        "metadata_service_timeout",
                        "metadata_service_num_attempts")
                .forEach(name ->
                        variableOrSetting(name).ifPresent(found -> defaults.put(variableName(name), found.value())));
        variable("AWS_EC2_METADATA_DISABLED").ifPresent(found -> defaults.put(found.source(), found.value()));
        return defaults;
    }

    /** Overrides the variables that the SDK also reads, if it would reject a value that the AWS CLI accepts. */
    public void overrideSdkVariables() {
        if (environment.endpointVariables().containsValue("")) {
            // The SDK would take the blank value for a URL. All endpoints are resolved here anyway.
            System.setProperty(SdkSystemSetting.AWS_IGNORE_CONFIGURED_ENDPOINT_URLS.property(), "true");
        }
        for (SdkSystemSetting flag : List.of(
                SdkSystemSetting.AWS_USE_FIPS_ENDPOINT,
                SdkSystemSetting.AWS_USE_DUALSTACK_ENDPOINT,
                SdkSystemSetting.AWS_DISABLE_REQUEST_COMPRESSION,
                SdkSystemSetting.AWS_IGNORE_CONFIGURED_ENDPOINT_URLS)) {
            String value = System.getenv(flag.environmentVariable());
            if (value != null && (value.isBlank() || isOtherWordForFalse(value))) {
                SdkProfileGuard.disableInSdk(flag.property());
            }
        }
    }

    /** Returns true if all services are called without TLS, as emulators are. */
    public static boolean usesPlainHttp(AwsEnvironment environment) {
        return environment.get(AwsEnvironment.ENDPOINT).orElse("").startsWith("http://");
    }

    /** Returns a file with one profile, {@code default}, which the SDK reads instead of the real files. */
    public ProfileFile sdkProfile() {
        StringBuilder text = new StringBuilder();
        SDK_SETTINGS.forEach(name -> profile.value(name).ifPresent(value -> text.append(name + " = " + value + "\n")));
        return sdkProfile(text.toString());
    }

    public static ProfileFile sdkProfile(String settings) {
        return ProfileFile.builder()
                .type(ProfileFile.Type.CONFIGURATION)
                .content("[default]\n" + settings)
                .build();
    }

    private boolean ignoresEndpoints() {
        return flag("ignore_configured_endpoint_urls");
    }

    private Map<String, Setting> services() {
        return setting("services")
                .map(name -> files.services(name.value())
                        .orElseThrow(() -> name.invalid("the name of a [services NAME] section")))
                .orElse(Map.of());
    }

    /** Finds {@code endpoint_url} among the indented lines below a service's name. */
    private static Optional<Configured> nestedEndpoint(Setting service) {
        return service.lines().stream()
                .map(line -> line.split("=", 2))
                .filter(parts -> parts.length == 2 && parts[0].strip().equalsIgnoreCase(ENDPOINT_SETTING))
                .map(parts -> new Setting(service.file(), service.line(), service.name(), List.of(parts[1].strip())))
                .map(Configured::of)
                .findFirst();
    }

    private boolean flag(String name) {
        return variableOrSetting(name)
                .map(flag -> switch (flag.value().toLowerCase(Locale.ROOT)) {
                    case "true" -> true;
                    case "false" -> false;
                    default -> {
                        // boto3 also takes "yes" for false, which is the opposite of what the user means.
                        if (!isOtherWordForFalse(flag.value())) {
                            throw flag.invalid("true or false");
                        }
                        yield false;
                    }
                })
                .orElse(false);
    }

    private static boolean isOtherWordForFalse(String value) {
        return value.strip().matches("(?i)no?|off|0|disabled?");
    }

    private Optional<Configured> variableOrSetting(String name) {
        return variable(variableName(name)).or(() -> setting(name));
    }

    private Optional<Configured> variable(String name) {
        return environment.get(name).map(value -> new Configured(name, value));
    }

    private Optional<Configured> setting(String name) {
        return profile.setting(name)
                .map(Configured::of)
                .filter(found -> !found.value().isEmpty());
    }

    public static String variableName(String setting) {
        return "AWS_" + setting.toUpperCase(Locale.ROOT);
    }

    /** Compares names such as {@code route_53} and {@code Route53}. */
    private static boolean isName(String a, String b) {
        return a.replace("_", "").equalsIgnoreCase(b.replace("_", ""));
    }
}
