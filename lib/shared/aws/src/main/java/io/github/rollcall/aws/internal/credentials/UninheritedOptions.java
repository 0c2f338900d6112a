package io.github.rollcall.aws.internal.credentials;

import io.github.rollcall.tool.Log;
import io.github.rollcall.tool.Printable;
import io.github.rollcall.tool.RollcallException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;

/**
 * Finds the options that select another profile or region for a script than its commands get. It makes no request.
 *
 * @param command the variables that a command inherits
 */
@NullMarked
public record UninheritedOptions(Map<String, String> command) {
    /** Returns a warning for {@code --profile} and for the shell's {@code --region}, unless the command's variables agree. */
    public List<String> warnings(AwsEnvironment script) {
        return Stream.concat(
                        script.profileOption().flatMap(this::profileWarning).stream(),
                        script
                                .shellOption("region", "AWS_REGION", "AWS_DEFAULT_REGION")
                                .flatMap(this::regionWarning)
                                .stream())
                .toList();
    }

    private Optional<String> profileWarning(String selected) {
        String start = "commands do not inherit --profile " + Printable.quote(selected) + ", and use ";
        Optional<String> overriding = Stream.of("AWS_ACCESS_KEY_ID", "AWS_WEB_IDENTITY_TOKEN_FILE")
                .filter(name -> variable(name).isPresent())
                .findFirst();
        if (overriding.isPresent()) {
            return Optional.of(
                    start + overriding.get() + "; to use one account, unset that variable and set AWS_PROFILE");
        }
        return selected.equals(profile())
                ? Optional.empty()
                : Optional.of(
                        start + "the profile " + Printable.quote(profile()) + "; to use one account, set AWS_PROFILE");
    }

    private Optional<String> regionWarning(String selected) {
        Optional<String> region =
                variable("AWS_REGION").or(() -> variable("AWS_DEFAULT_REGION")).or(this::regionOfProfile);
        return region.equals(Optional.of(selected))
                ? Optional.empty()
                : Optional.of("commands do not inherit --region " + Printable.quote(selected)
                        + region.map(name -> ", and use " + Printable.quote(name))
                                .orElse("")
                        + "; to use one region, set AWS_REGION");
    }

    private String profile() {
        return variable("AWS_PROFILE").or(() -> variable("AWS_DEFAULT_PROFILE")).orElse("default");
    }

    private Optional<String> regionOfProfile() {
        try {
            return new AwsFiles(new AwsEnvironment(command)).profile(profile()).flatMap(found -> found.value("region"));
        } catch (RollcallException e) {
            // A malformed file must not prevent a command that does not use AWS.
            Log.of("aws").trace(e);
            return Optional.empty();
        }
    }

    /** {@link AwsEnvironment} would also apply this JVM's system properties, which a command does not get. */
    private Optional<String> variable(String name) {
        return Optional.ofNullable(command.get(name)).map(String::strip).filter(value -> !value.isEmpty());
    }
}
