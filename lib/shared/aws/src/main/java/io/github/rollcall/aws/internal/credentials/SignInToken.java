package io.github.rollcall.aws.internal.credentials;

import com.google.gson.JsonObject;
import io.github.rollcall.aws.AwsErrors;
import io.github.rollcall.tool.ExitCode;
import io.github.rollcall.tool.Log;
import io.github.rollcall.tool.Printable;
import io.github.rollcall.tool.RollcallException;
import io.github.rollcall.tool.TextFiles;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Instant;
import java.util.Arrays;
import java.util.Optional;
import java.util.function.Function;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.auth.credentials.AnonymousCredentialsProvider;
import software.amazon.awssdk.awscore.client.builder.AwsClientBuilder;
import software.amazon.awssdk.awscore.client.builder.AwsSyncClientBuilder;
import software.amazon.awssdk.core.SdkClient;

/**
 * The file in which the AWS CLI keeps a sign-in. The SDK's providers are not used to read it, because they parse the AWS files
 * themselves, build their own clients, and drop the fields that they do not know. No message quotes the file. Not thread-safe.
 */
@NullMarked
final class SignInToken {
    private final CredentialSource.SignIn source;
    private final JsonObject fields;

    SignInToken(CredentialSource.SignIn source) {
        this.source = source;
        try {
            byte[] content = TextFiles.readBytes(source.tokenFile(), TextFiles.DEFAULT_LIMIT);
            fields = ExpiringCredentials.object(TextFiles.decode(content));
        } catch (NoSuchFileException e) {
            throw ended("you are not signed in", e);
        } catch (IOException e) {
            throw ended("cannot read " + source.tokenFile() + ": " + RollcallException.reason(e), e);
        }
    }

    /** Returns the cache folder that has the file. */
    Path folder() {
        return source.tokenFile().resolveSibling("");
    }

    JsonObject fields() {
        return fields;
    }

    String text(JsonObject object, String name) {
        return ExpiringCredentials.field(object, name).orElseThrow(() -> malformed(name));
    }

    Instant time(JsonObject object, String name) {
        return ExpiringCredentials.time(text(object, name)).orElseThrow(() -> malformed(name));
    }

    RollcallException malformed(String field) {
        return ended(source.tokenFile() + " has no valid " + field, null);
    }

    /**
     * Writes the changed fields back, because a refresh can invalidate the previous refresh token. The file is overwritten in
     * place to keep its owner and mode. Padding replaces truncation, so that a kill cannot leave the file empty.
     */
    void save() {
        byte[] json = fields.toString().getBytes(StandardCharsets.UTF_8);
        try (var out = Files.newOutputStream(source.tokenFile(), StandardOpenOption.WRITE)) {
            // The size is read only now, because another program may have stored a longer token during the refresh.
            byte[] content = Arrays.copyOf(json, Math.max(json.length, (int) Files.size(source.tokenFile())));
            Arrays.fill(content, json.length, content.length, (byte) ' ');
            out.write(content);
        } catch (IOException e) {
            Log.of("credentials")
                    .warn("cannot save the refreshed sign-in in " + source.tokenFile() + ": "
                            + RollcallException.reason(e) + "; you may have to sign in again");
        }
    }

    /**
     * Makes one unsigned call.
     *
     * @param remedy returns the advice for a refusal
     */
    <B extends AwsClientBuilder<B, C> & AwsSyncClientBuilder<B, C>, C extends SdkClient, T> T call(
            StsClients clients,
            B builder,
            Optional<String> region,
            Function<C, T> operation,
            Function<RollcallException, String> remedy) {
        C client = clients.create(builder, region, AnonymousCredentialsProvider.create(), source::origin);
        try (client) {
            return AwsErrors.translate(() -> operation.apply(client));
        } catch (RollcallException e) {
            if (e.isTransient() || AwsErrors.code(e).isEmpty()) {
                throw RollcallException.withRemedy(e.exit(), problem(e.problem()), e.remedy(), e);
            }
            String reason = e.problem().replace("; the credentials came from " + source.origin(), "");
            throw RollcallException.withRemedy(ExitCode.REFUSED, problem(reason), remedy.apply(e), e);
        }
    }

    /** Returns the failure for a sign-in that can no longer be used. */
    RollcallException ended(String reason, @Nullable Throwable cause) {
        return RollcallException.withRemedy(ExitCode.REFUSED, problem(reason), signInAgain(), cause);
    }

    /** Returns the advice to sign in again, with the command. */
    String signInAgain() {
        String command = switch (source.method()) {
            case CredentialSource.SignIn.Console _ -> "aws login";
            case CredentialSource.SignIn.IdentityCenter _ -> "aws sso login";
        };
        return "run: " + command + " --profile " + ShellWords.quote(source.profile());
    }

    private String problem(String reason) {
        return "no AWS credentials: cannot sign in with profile " + Printable.quote(source.profile()) + ": " + reason;
    }
}
