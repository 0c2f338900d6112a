package io.github.rollcall.aws.internal.credentials;

import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Supplier;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.profiles.ProfileFile;

/**
 * Keeps the SDK from failing on AWS files that are valid for the AWS CLI.
 *
 * <p>The SDK parses the default files whenever a client is built, even if the client has been given another profile.
 * Only system properties can redirect it. They affect the whole process, so they are set only while a client is built,
 * and only if the SDK cannot parse the files anyway.
 */
@NullMarked
public final class SdkProfileGuard {
    private static final List<String> FILE_PROPERTIES = List.of("aws.configFile", "aws.sharedCredentialsFile");
    private static final Object LOCK = new Object();

    /** The properties that {@link #disableInSdk} has set. Access requires {@link #LOCK}. */
    private static final Set<String> DISABLED = new HashSet<>();

    private SdkProfileGuard() {}

    /** Runs code that builds a client. */
    public static <T> T build(Supplier<T> builder) {
        synchronized (LOCK) {
            if (!canSdkParseFiles()) {
                return withoutFiles(builder);
            }
        }
        return builder.get();
    }

    /** Sets a system property to false unless it has a value. {@link #property} hides it, so it does not override the profile. */
    static void disableInSdk(String name) {
        synchronized (LOCK) {
            if (System.getProperty(name) == null) {
                System.setProperty(name, "false");
                DISABLED.add(name);
            }
        }
    }

    /** Returns a system property, but never a value that this class has set for the SDK. */
    public static @Nullable String property(String name) {
        synchronized (LOCK) {
            String value = System.getProperty(name);
            return DISABLED.contains(name) && "false".equals(value) ? null : value;
        }
    }

    private static boolean canSdkParseFiles() {
        try {
            ProfileFile.defaultProfileFile();
            return true;
        } catch (RuntimeException e) {
            return false;
        }
    }

    private static <T> T withoutFiles(Supplier<T> builder) {
        Map<String, @Nullable String> before = new HashMap<>();
        FILE_PROPERTIES.forEach(name -> before.put(name, System.setProperty(name, "/dev/null")));
        try {
            return builder.get();
        } finally {
            for (String name : FILE_PROPERTIES) {
                String value = before.get(name);
                if (value == null) {
                    System.clearProperty(name);
                } else {
                    System.setProperty(name, value);
                }
            }
        }
    }
}
