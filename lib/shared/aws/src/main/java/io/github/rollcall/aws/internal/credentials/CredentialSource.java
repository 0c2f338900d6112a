package io.github.rollcall.aws.internal.credentials;

import io.github.rollcall.tool.IniFile.Setting;
import io.github.rollcall.tool.Printable;
import java.net.URI;
import java.nio.file.Path;
import java.util.Optional;
import java.util.function.Supplier;
import org.jspecify.annotations.NullMarked;
import software.amazon.awssdk.auth.credentials.AwsCredentials;

/** The one place from which credentials are obtained. If it fails, no other source is tried. {@link BotoKeys} is the one exception. */
@NullMarked
public sealed interface CredentialSource {
    /** Returns a text that differs between sources that may have different identities. It is not for printing. */
    String identity();

    /** Describes the source for a message, without a secret. */
    String origin();

    /** Obtains current credentials from this source. */
    ExpiringCredentials fetch(CredentialFetcher fetcher);

    /** An access key from variables or from a file. */
    record Keys(AwsCredentials credentials, String origin) implements CredentialSource {
        @Override
        public String identity() {
            return "key " + credentials.accessKeyId();
        }

        @Override
        public ExpiringCredentials fetch(CredentialFetcher fetcher) {
            return ExpiringCredentials.permanent(credentials);
        }
    }

    /**
     * An access key from a boto file. Early releases ignored these files, so a host may have a forgotten key that was revoked.
     *
     * @param fallback selects the role of the container or the instance, which is used if AWS does not know the key
     */
    record BotoKeys(Keys keys, Supplier<CredentialSource> fallback) implements CredentialSource {
        @Override
        public String identity() {
            return keys.identity();
        }

        @Override
        public String origin() {
            return keys.origin();
        }

        @Override
        public ExpiringCredentials fetch(CredentialFetcher fetcher) {
            return keys.fetch(fetcher);
        }
    }

    /** A role that is assumed with the credentials of another source. */
    record Role(
            String arn,
            Optional<String> sessionName,
            Optional<String> externalId,
            Optional<Integer> seconds,
            CredentialSource source)
            implements CredentialSource {
        @Override
        public String identity() {
            return "role " + arn + " " + source.identity();
        }

        @Override
        public String origin() {
            return "the role " + arn + ", assumed with credentials from " + source.origin();
        }

        @Override
        public ExpiringCredentials fetch(CredentialFetcher fetcher) {
            return fetcher.assume(this);
        }
    }

    /** A role that is assumed with an OpenID Connect token, as on Amazon EKS. */
    record WebIdentity(String arn, Optional<String> sessionName, Path tokenFile) implements CredentialSource {
        @Override
        public String identity() {
            return "web " + arn;
        }

        @Override
        public String origin() {
            return "the role " + arn + ", assumed with the web identity token in " + tokenFile;
        }

        @Override
        public ExpiringCredentials fetch(CredentialFetcher fetcher) {
            return fetcher.assume(this);
        }
    }

    /** The {@code credential_process} of a profile. */
    record Command(String profile, String commandLine) implements CredentialSource {
        @Override
        public String identity() {
            return "process " + profile + " " + commandLine;
        }

        @Override
        public String origin() {
            return "the credential_process of profile " + Printable.quote(profile);
        }

        @Override
        public ExpiringCredentials fetch(CredentialFetcher fetcher) {
            return fetcher.run(this);
        }
    }

    /**
     * A profile for which the user signs in with the AWS CLI.
     *
     * @param region the region of this profile, which is not part of the identity
     * @param tokenFile the file in which the AWS CLI keeps the sign-in
     * @param alternative tells the user how to let the AWS CLI obtain the credentials
     */
    record SignIn(String profile, Method method, Optional<Setting> region, Path tokenFile, String alternative)
            implements CredentialSource {
        /** The way of signing in, with the settings that select the account and the role. */
        sealed interface Method {}

        /**
         * {@code aws sso login}.
         *
         * @param isRefreshable true if the profile has an {@code sso_session}
         */
        record IdentityCenter(String region, String account, String role, boolean isRefreshable) implements Method {}

        /** {@code aws login}. */
        record Console(String session) implements Method {}

        @Override
        public String identity() {
            return "sign-in " + profile + " " + method;
        }

        @Override
        public String origin() {
            return "the sign-in of profile " + Printable.quote(profile);
        }

        @Override
        public ExpiringCredentials fetch(CredentialFetcher fetcher) {
            return fetcher.signIn(this);
        }
    }

    /** The credentials endpoint of Amazon ECS or of EKS Pod Identity. */
    record Container(URI url, Optional<String> token, Optional<Path> tokenFile) implements CredentialSource {
        @Override
        public String identity() {
            return "container " + url + " " + token + " " + tokenFile;
        }

        @Override
        public String origin() {
            return "the container credentials endpoint";
        }

        @Override
        public ExpiringCredentials fetch(CredentialFetcher fetcher) {
            return fetcher.request(this);
        }

        @Override
        public String toString() {
            return "Container[" + url + "]";
        }
    }

    /** The role of this EC2 instance. */
    record InstanceRole() implements CredentialSource {
        @Override
        public String identity() {
            return "instance";
        }

        @Override
        public String origin() {
            return "the instance role";
        }

        @Override
        public ExpiringCredentials fetch(CredentialFetcher fetcher) {
            return fetcher.instanceRole();
        }
    }
}
