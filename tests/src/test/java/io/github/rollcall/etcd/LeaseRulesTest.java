package io.github.rollcall.etcd;

import static io.github.rollcall.harness.MemoryEtcd.TIMED_OUT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.github.rollcall.tool.RollcallException;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests how long a lease is trusted. */
class LeaseRulesTest extends SimulatedEtcd {
    @Test
    void aLeaseIsTrustedForTwoThirdsOfItsTtl() {
        Lease lease = Lease.grant(etcd, TTL);
        for (int renewals = 0; renewals < 2; renewals++) {
            pass(20);
            assertThat(lease.isValid()).isTrue();
            pass(0.001);
            assertThat(lease.isValid()).isFalse();
            lease.renew();
        }
    }

    @Test
    void theAgeCountsFromTheRequestAndNotFromTheResponse() {
        server.afterNext("LeaseGrant", () -> pass(21));
        Lease lease = Lease.grant(etcd, TTL);
        assertThat(lease.isValid()).isFalse();
        server.afterNext("LeaseKeepAlive", () -> pass(21));
        lease.renew();
        assertThat(lease.isValid()).isFalse();
    }

    @Test
    void aFailedRenewalNeitherEndsNorExtendsTheLease() {
        Lease lease = Lease.grant(etcd, TTL);
        pass(15);
        server.refuse("LeaseKeepAlive", TIMED_OUT);
        assertThatThrownBy(lease::renew).isInstanceOf(RollcallException.class);
        assertThat(lease.isValid()).isTrue();
        pass(6);
        assertThat(lease.isValid()).isFalse();
    }

    @Test
    void aLeaseThatEtcdHasEndedIsLostAndCanBeRevoked() {
        Lease lease = Lease.grant(etcd, TTL);
        server.loseLeases();
        assertThatThrownBy(lease::renew).isInstanceOf(RollcallException.class);
        assertThat(lease.isValid()).isFalse();
        lease.revoke();
    }

    @Test
    void aFailedRevocationIsReportedAndEndsTheTrust() {
        Lease lease = Lease.grant(etcd, TTL);
        server.refuse("LeaseRevoke", TIMED_OUT);
        assertThatThrownBy(lease::revoke).isInstanceOf(RollcallException.class);
        assertThat(lease.isValid()).isFalse();
        server.recover();
        lease.revoke();
        assertThat(server.leases()).isEmpty();
    }

    @ParameterizedTest(name = "{0} ms")
    @CsvSource({"0, 1", "2000, 2", "2001, 3"})
    void theTtlIsRoundedUpToSeconds(long millis, int seconds) {
        Lease lease = Lease.grant(etcd, Duration.ofMillis(millis));
        pass(seconds - 0.001);
        assertThat(server.leases()).containsExactly(lease.id());
        pass(0.001);
        assertThat(server.leases()).isEmpty();
    }
}
