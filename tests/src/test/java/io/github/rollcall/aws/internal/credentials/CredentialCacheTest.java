package io.github.rollcall.aws.internal.credentials;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.github.rollcall.tool.ExitCode;
import io.github.rollcall.tool.RollcallException;
import java.time.Duration;
import java.time.Instant;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import software.amazon.awssdk.auth.credentials.AwsBasicCredentials;

/** Renewal in a daemon, with a source that issues credentials for one hour. */
class CredentialCacheTest {
    private Instant now = Instant.parse("2026-01-01T00:00:00Z");
    private CredentialSource source = new CredentialSource.Command("default", "true");
    private boolean isFailing;
    private int fetches;
    private final CredentialCache cache = new CredentialCache(() -> source, () -> now);

    private String keyAfter(Duration time) {
        now = now.plus(time);
        return cache.get(selected -> {
                    fetches++;
                    if (isFailing) {
                        throw new RollcallException(ExitCode.TEMPORARY, "throttled");
                    }
                    return new ExpiringCredentials(
                            AwsBasicCredentials.create("key" + fetches, "secret"), now.plus(Duration.ofHours(1)));
                })
                .accessKeyId();
    }

    @Test
    void credentialsAreRenewedBeforeTheyExpire() {
        assertThat(keyAfter(Duration.ZERO)).isEqualTo("key1");
        assertThat(keyAfter(Duration.ofMinutes(54))).isEqualTo("key1");
        assertThat(keyAfter(Duration.ofMinutes(2))).isEqualTo("key2");
    }

    @Test
    void aFailedRenewalKeepsValidCredentialsOnly() {
        keyAfter(Duration.ZERO);
        isFailing = true;

        assertThat(keyAfter(Duration.ofMinutes(56))).isEqualTo("key1");
        assertThat(keyAfter(Duration.ofSeconds(1))).isEqualTo("key1");
        assertThat(fetches).as("not every call repeats the renewal").isEqualTo(2);
        assertThatThrownBy(() -> keyAfter(Duration.ofMinutes(5))).hasMessage("throttled");

        isFailing = false;
        assertThat(keyAfter(Duration.ZERO)).isEqualTo("key4");
    }

    @Test
    void anInstanceRoleOutlastsAnOutageUntilAwsRejectsIt() {
        source = new CredentialSource.InstanceRole();
        keyAfter(Duration.ZERO);
        isFailing = true;

        assertThat(keyAfter(Duration.ofHours(2))).isEqualTo("key1");

        cache.invalidate();
        assertThatThrownBy(() -> keyAfter(Duration.ZERO)).hasMessage("throttled");
    }

    @Test
    void aDaemonSurvivesTheRemovalOfARevokedBotoKey() {
        source = new CredentialSource.BotoKeys(
                new CredentialSource.Keys(AwsBasicCredentials.create("revoked", "secret"), "~/.boto"),
                CredentialSource.InstanceRole::new);
        keyAfter(Duration.ZERO);

        assertThat(cache.replaceUnknownKey("another")).isFalse();
        assertThat(cache.replaceUnknownKey("revoked")).isTrue();
        keyAfter(Duration.ZERO);
        keyAfter(Duration.ofHours(1));
        assertThat(cache.origin()).isEqualTo("the instance role");

        source = new CredentialSource.InstanceRole();
        assertThat(keyAfter(Duration.ofHours(1))).isEqualTo("key4");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "2026-01-01T00:00:00UTC",
                "2026-01-01 00:00:00 UTC",
                "2026-01-01 00:00:00.000 +0000 UTC",
                "2026-01-01T02:00:00+0200",
                "2026-01-01T00:00:00Z",
                "20260101T000000Z",
                "20260101T020000+0200",
                "20260101T000000",
                "20260101T0000Z",
                "20260101T0530+0530",
                "20260101T053000,0+0530",
                "2026-01-01T00:00:00,000000000+00:00",
                "2026-01-01t00:00:00z",
                "2026-01-01T02:00:00+02",
                "2026-01-01T00:00Z",
                "Thu, 01 Jan 2026 00:00:00 GMT",
                "Thu Jan  1 00:00:00 UTC 2026",
                "2026-01-01T00:00:00"
            })
    void anExpirationIsReadAsTheAwsCliReadsIt(String time) {
        String json = "{\"AccessKeyId\": \"a\", \"SecretAccessKey\": \"b\", \"Expiration\": \"" + time + "\"}";

        assertThat(ExpiringCredentials.parse(json, problem -> new RollcallException(77, problem))
                        .expiry())
                .isEqualTo(now);
    }

    @Test
    void aProfileThatVanishesIsNotReplacedByTheInstance() {
        keyAfter(Duration.ZERO);
        source = new CredentialSource.InstanceRole();
        cache.invalidate();

        assertThatThrownBy(() -> keyAfter(Duration.ZERO)).hasMessageContaining("configured AWS credentials");
        assertThat(fetches).isOne();
    }
}
