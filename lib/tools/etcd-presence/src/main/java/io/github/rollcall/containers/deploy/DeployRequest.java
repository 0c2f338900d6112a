package io.github.rollcall.containers.deploy;

import io.github.rollcall.membership.internal.KeyLinger;
import java.time.Duration;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.NullMarked;

/**
 * The validated options of a deployment. Each component is the option of the same name.
 *
 * @param chosenFiles contains {@code --file}, {@code --env-file} or {@code --project-directory} if the user has named the paths of that kind
 */
@NullMarked
public record DeployRequest(
        String service,
        Set<String> leave,
        Set<String> unverified,
        boolean noTarget,
        boolean adopt,
        Optional<Integer> replicas,
        Set<String> chosenFiles,
        Duration overlap,
        KeyLinger linger,
        Duration timeout) {}
