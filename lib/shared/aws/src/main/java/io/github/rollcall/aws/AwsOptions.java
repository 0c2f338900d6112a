package io.github.rollcall.aws;

import io.github.rollcall.aws.internal.credentials.AwsEnvironment;
import io.github.rollcall.aws.internal.credentials.BotoFiles;
import io.github.rollcall.ec2.InstanceMetadataClient;
import io.github.rollcall.tool.OptionGroup;
import io.github.rollcall.tool.Printable;
import java.net.URI;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.function.Function;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** The options for calls to AWS. Add them to a command with {@code @Mixin}, or create an instance for the defaults. */
@NullMarked
@Command(
        optionListHeading = "AWS:%n",
        footer =
                "Variables: AWS_REGION, AWS_PROFILE, AWS_ACCESS_KEY_ID, AWS_SECRET_ACCESS_KEY and others, as in the AWS"
                        + " CLI.")
public sealed class AwsOptions extends OptionGroup {
    /** Also has {@code --profile}. It is a separate class, because a command can have its own option or arguments of that name. */
    public static final class WithProfile extends AwsOptions {
        /** Creates the options with their defaults. */
        public WithProfile() {}

        @Option(
                names = AwsEnvironment.PROFILE_OPTION,
                order = 0,
                paramLabel = "NAME",
                description = "AWS profile, which also overrides keys in variables (default: AWS_PROFILE).")
        void setProfile(String name) {
            // An empty name usually comes from an unset shell variable, and must not select another account.
            check(!name.isBlank(), "--profile is empty: expected the name of a profile");
            super.profile = name;
            // The entry point of a script finds the option there, without creating clients.
            readEnvironment(super.variablesWithProfile());
        }
    }

    private static final int MOST_RETRIES = 100;
    private static final int DEFAULT_RETRIES = 2;
    private static final Duration DEFAULT_TIMEOUT = Duration.ofSeconds(5);

    static {
        // The JDK reads this setting at its first connection, which may be one to the metadata service.
        ProxyVariables.allowLogin();
    }

    @Spec(Spec.Target.MIXEE)
    private @Nullable CommandSpec command;

    private String profile = "";
    private @Nullable String region;
    private @Nullable URI endpoint;
    private Duration timeout = DEFAULT_TIMEOUT;
    private int retries = DEFAULT_RETRIES;
    private Function<AwsEnvironment, BotoFiles> botoFiles = environment -> BotoFiles.NONE;

    @Option(
            names = "--region",
            order = 1,
            paramLabel = "REGION",
            description = "AWS region (default: AWS_REGION, the profile, then the metadata service).")
    void setRegion(String name) {
        check(
                name.isBlank() || RegionNames.isPlausible(name.strip()),
                "--region is " + Printable.quote(name) + ": expected " + RegionNames.expectation(name));
        region = name;
        keepForCommands(AwsEnvironment.REGION_OPTION, name);
    }

    private void keepForCommands(String option, String value) {
        Map<String, String> variables = new HashMap<>(environment());
        variables.put(option, value);
        readEnvironment(Map.copyOf(variables));
    }

    @Option(
            names = "--endpoint-url",
            order = 2,
            paramLabel = "URL",
            description = "Send AWS calls to this URL (default: AWS_ENDPOINT_URL, else the region's endpoints).")
    void setEndpoint(String url) {
        endpoint = AwsEnvironment.url("--endpoint-url", url);
        keepForCommands(AwsEnvironment.ENDPOINT_OPTION, url);
    }

    @Option(
            names = "--aws-timeout",
            order = 3,
            paramLabel = "DURATION",
            description = "Timeout for each attempt of an AWS call (default: ${DEFAULT-VALUE}).",
            defaultValue = "5s")
    void setTimeout(Duration time) {
        check(!time.isZero(), "--aws-timeout is 0: expected more than 0");
        timeout = time;
    }

    @Option(
            names = "--aws-retries",
            order = 4,
            paramLabel = "N",
            description = "Number of immediate retries of a failed AWS call (default: ${DEFAULT-VALUE}).",
            defaultValue = "2")
    void setRetries(int times) {
        check(times >= 0 && times <= MOST_RETRIES, "--aws-retries is " + times + ": expected 0 to " + MOST_RETRIES);
        retries = times;
    }

    /**
     * Makes {@link #clients} also read {@code /etc/boto.cfg} and {@code ~/.boto}. The settings are the keys in
     * {@code [Credentials]}, and {@code elb_region_name}, {@code elb_region_endpoint}, {@code http_socket_timeout} and
     * {@code num_retries} in {@code [Boto]}. They rank below options, variables and the AWS files, and above defaults
     * and the metadata service.
     *
     * @return this object
     */
    public AwsOptions withBotoFiles() {
        botoFiles = BotoFiles::read;
        return this;
    }

    /** Returns clients with these options, for a tool that does not need the identity of its instance. */
    public AwsClients clients() {
        return clients(new InstanceMetadataClient(environment()));
    }

    /**
     * Returns clients with these options.
     *
     * @param metadata supplies the region and the instance role if nothing else does
     */
    public AwsClients clients(InstanceMetadataClient metadata) {
        AwsEnvironment environment = new AwsEnvironment(variablesWithProfile());
        return AwsErrors.configuring(() -> {
            BotoFiles boto = botoFiles.apply(environment);
            AwsClients.Settings settings = new AwsClients.Settings(
                    region,
                    endpoint,
                    isGiven("--aws-timeout") ? timeout : boto.timeout().orElse(timeout),
                    isGiven("--aws-retries")
                            ? retries
                            : boto.retries(MOST_RETRIES).orElse(retries));
            return new AwsClients(settings, chosenIn(settings), metadata, environment, boto);
        });
    }

    /** A value from a boto file or from a tool's own defaults also counts as chosen. */
    private ChosenLimits chosenIn(AwsClients.Settings settings) {
        if (isGiven("--aws-timeout") || !settings.attemptTimeout().equals(DEFAULT_TIMEOUT)) {
            return ChosenLimits.TIMEOUT_AND_RETRIES;
        }
        return isGiven("--aws-retries") || settings.retries() != DEFAULT_RETRIES
                ? ChosenLimits.RETRIES
                : ChosenLimits.NONE;
    }

    private Map<String, String> variablesWithProfile() {
        Map<String, String> variables = new HashMap<>(environment());
        variables.put(AwsEnvironment.PROFILE_OPTION, profile);
        return Map.copyOf(variables);
    }

    private boolean isGiven(String option) {
        CommandLine line = command == null ? null : command.commandLine();
        return line != null
                && line.getParseResult() != null
                && line.getParseResult().hasMatchedOption(option);
    }
}
