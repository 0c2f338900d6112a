package io.github.rollcall.aws.internal;

import io.github.rollcall.tool.ExitCode;
import io.github.rollcall.tool.RollcallException;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.NullMarked;
import software.amazon.awssdk.awscore.exception.AwsServiceException;

/** Reads from AWS's message which permission is missing, and which policy must change. Pure. */
@NullMarked
final class Denial {
    private static final Pattern PERMISSION =
            Pattern.compile("not authorized to perform:? ([a-z0-9-]+:\\w+)(?: on resource:? \"?(arn:[^\\s\"]+))?");
    private static final Pattern EXPLICIT =
            Pattern.compile("explicit deny(?: in an? ([\\w -]{1,40}? (?:policy|boundary)))?");
    private static final Pattern NOT_ALLOWED =
            Pattern.compile("because no ([\\w -]{1,40}? (?:policy|boundary)) allows");

    private Denial() {}

    /** Returns the error with a remedy. Its cause stays the SDK's error, so that AwsErrors can still classify the failure. */
    static RollcallException explain(Permission tested, RollcallException error) {
        // The error's own text is shortened, and the policy is named at the end.
        String message = error.getCause() instanceof AwsServiceException sdk
                ? String.valueOf(sdk.getMessage())
                : error.problem();
        Permission missing = missing(tested, message);
        return RollcallException.withRemedy(
                ExitCode.REFUSED,
                tested.action() + " is denied on " + tested.resource() + ": " + error.problem(),
                remedy(missing, message) + furtherRemedies(error),
                error.getCause());
    }

    /** The first remedy of a denial is general, and is replaced. Those after it come from code that knows the request. */
    private static String furtherRemedies(RollcallException error) {
        int end = error.remedy().indexOf("; ");
        return end < 0 ? "" : error.remedy().substring(end);
    }

    /** A request can need an action of another service, such as KMS for an encrypted object. */
    private static Permission missing(Permission tested, String message) {
        Matcher named = PERMISSION.matcher(message);
        if (!named.find() || named.group(1).equalsIgnoreCase(tested.action())) {
            return tested;
        }
        return new Permission(named.group(1), named.group(2) == null ? "the resource" : named.group(2));
    }

    private static String remedy(Permission missing, String message) {
        String what = missing.action() + " on " + missing.resource();
        Matcher explicit = EXPLICIT.matcher(message);
        if (explicit.find()) {
            String policy = explicit.group(1) == null ? "a policy" : policy(explicit.group(1), missing);
            return "check the conditions of the Deny statement for " + what + " in " + policy;
        }
        Matcher notAllowed = NOT_ALLOWED.matcher(message);
        return "allow " + what + " in "
                + policy(notAllowed.find() ? notAllowed.group(1) : "identity-based policy", missing);
    }

    private static String policy(String type, Permission missing) {
        return switch (type) {
            case "identity-based policy" -> "the IAM policy";
            case "resource-based policy" ->
                missing.action().startsWith("kms:")
                        ? "the key policy"
                        : missing.action().startsWith("s3:") ? "the bucket policy" : "the resource's policy";
            default -> "the " + type;
        };
    }
}
