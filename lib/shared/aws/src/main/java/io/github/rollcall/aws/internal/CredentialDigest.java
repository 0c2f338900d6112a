package io.github.rollcall.aws.internal;

import io.github.rollcall.aws.AwsClients;
import io.github.rollcall.tool.Digests;
import org.jspecify.annotations.NullMarked;

/** Identifies the access key and the endpoints in use, without revealing them. */
@NullMarked
public final class CredentialDigest {
    private CredentialDigest() {}

    /** Equal digests prove that two clients reach the same account. Different digests prove nothing, because keys rotate. */
    public static String of(AwsClients aws) {
        return Digests.of(aws.cacheScope() + " " + aws.credentials(aws.region()).accessKeyId(), 24);
    }
}
