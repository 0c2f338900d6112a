package io.github.rollcall.aws;

import io.github.rollcall.ec2.InstanceMetadataClient;
import io.github.rollcall.tool.OptionGroup;
import java.net.URI;
import java.time.Duration;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** The options that say how AWS is called. Part of a command by {@code @Mixin}, or by itself with the defaults. */
@Command(
        optionListHeading = "AWS:%n",
        footer =
                "Variables: AWS_REGION, AWS_PROFILE, AWS_ACCESS_KEY_ID, AWS_SECRET_ACCESS_KEY and others of the AWS SDK.")
public final class AwsOptions extends OptionGroup {
    private static final int MOST_RETRIES = 100;

    static {
        // Tools ask the metadata service before they have clients.
        ProxyVariables.allowLogin();
    }

    @Option(
            names = "--region",
            paramLabel = "REGION",
            description = "AWS region (default: the SDK's chain, then the metadata service).")
    private String region;

    private URI endpoint;
    private Duration timeout = Duration.ofSeconds(5);
    private int retries = 2;

    @Option(
            names = "--aws-timeout",
            paramLabel = "DURATION",
            description = "How long one attempt of an AWS call waits for AWS (default: ${DEFAULT-VALUE}).",
            defaultValue = "5s")
    void setTimeout(Duration time) {
        check(!time.isZero(), "--aws-timeout is 0: expected more");
        timeout = time;
    }

    @Option(
            names = "--aws-retries",
            paramLabel = "N",
            description = "How often a failed AWS call is retried at once (default: ${DEFAULT-VALUE}).",
            defaultValue = "2")
    void setRetries(int times) {
        check(times >= 0 && times <= MOST_RETRIES, "--aws-retries is " + times + ": expected 0 to " + MOST_RETRIES);
        retries = times;
    }

    @Option(
            names = "--endpoint-url",
            paramLabel = "URL",
            description = "Send AWS calls here (default: AWS_ENDPOINT_URL, else the region's endpoints).")
    void setEndpoint(String url) {
        endpoint = AwsEnvironment.url("--endpoint-url", url);
    }

    /** AWS, called as these options say. For a tool that does not ask which instance it runs on. */
    public AwsClients clients() {
        return clients(new InstanceMetadataClient(environment()));
    }

    /** AWS, called as these options say. @param metadata asked for the region where nothing else names one */
    public AwsClients clients(InstanceMetadataClient metadata) {
        return new AwsClients(new AwsClients.Settings(region, endpoint, timeout, retries), metadata, environment());
    }
}
