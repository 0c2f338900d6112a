package io.github.rollcall.aws.internal.credentials;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;

/** Gives a command the identity, the region and the endpoint that its script has selected. It makes no request. */
@NullMarked
public record CommandVariables(AwsEnvironment script) {
    /** Version 1 of the AWS CLI prefers the second name in each of these pairs, and most other clients prefer the first. */
    private static final List<String> PROFILE = List.of("AWS_PROFILE", "AWS_DEFAULT_PROFILE");

    private static final List<String> REGION = List.of("AWS_REGION", "AWS_DEFAULT_REGION");

    /** The AWS CLI and the SDKs prefer these to the profile that a variable names. */
    private static final List<String> KEYS = List.of(
            "AWS_ACCESS_KEY_ID",
            "AWS_SECRET_ACCESS_KEY",
            "AWS_SESSION_TOKEN",
            "AWS_SECURITY_TOKEN",
            "AWS_ACCESS_KEY",
            "AWS_SECRET_KEY",
            "AWS_WEB_IDENTITY_TOKEN_FILE",
            "AWS_ROLE_ARN");

    /** Changes the variables that a command would inherit from the process. */
    public void applyTo(Map<String, String> command) {
        Optional<String> profile = script.profileOption();
        if (profile.isPresent()) {
            KEYS.forEach(command::remove);
            PROFILE.forEach(name -> command.put(name, profile.get()));
        } else if (identity().anyMatch(name -> ownValue(name).isPresent())) {
            identity()
                    .forEach(name -> command.compute(
                            name, (key, inherited) -> script.get(name).orElse(null)));
        }
        script.get(AwsEnvironment.REGION_OPTION)
                .or(() -> script.shellOption("region", REGION.toArray(String[]::new)))
                .or(() -> REGION.stream()
                        .flatMap(name -> script.get(name).stream())
                        .findFirst())
                .ifPresent(region -> REGION.forEach(name -> command.put(name, region)));
        script.get(AwsEnvironment.ENDPOINT_OPTION)
                .or(() -> script.get(AwsEnvironment.ENDPOINT))
                .ifPresent(url -> command.put(AwsEnvironment.ENDPOINT, url));
    }

    private static Stream<String> identity() {
        return Stream.concat(PROFILE.stream(), KEYS.stream());
    }

    /** Returns a variable that the script has passed to its entry point in place of that of the process. */
    private Optional<String> ownValue(String name) {
        return script.get(name).filter(value -> !script.isAsInProcess(name));
    }
}
