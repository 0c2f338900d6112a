package io.github.rollcall.aws.internal.credentials;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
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

    /** Returns a system property, but never a value that another thread has set temporarily. */
    public static @Nullable String property(String name) {
        synchronized (LOCK) {
            return System.getProperty(name);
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
