package io.github.rollcall.etcd;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.github.rollcall.etcd.internal.EtcdRefusal;
import io.github.rollcall.tool.ExitCode;
import io.github.rollcall.tool.RollcallException;
import io.grpc.Status;
import java.net.PasswordAuthentication;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The responses are taken from the source of etcd 3.4.23, 3.5.30 and 3.6. */
class EtcdRefusalTest {
    private final RollcallException noUser = failure(Status.Code.INVALID_ARGUMENT, "etcdserver: user name is empty");

    private final AtomicInteger logins = new AtomicInteger();

    private static RollcallException failure(Status.Code code, String text) {
        return EtcdErrors.of(
                code.toStatus().withDescription(text).asRuntimeException(), "http://e:2379", Duration.ofSeconds(5));
    }

    private EtcdLogin login(Supplier<String> response) {
        return new EtcdLogin(new PasswordAuthentication("user", new char[0]), (request, refusal) -> {
            logins.incrementAndGet();
            return response.get();
        });
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            # status            | text                                       | refusal           | login without, with a token
            INVALID_ARGUMENT    | etcdserver: user name is empty             | NO_USER           | true  | false
            UNKNOWN             | auth: user name is empty                   | NO_USER           | true  | false
            FAILED_PRECONDITION | etcdserver: user name not found            | UNKNOWN_USER      | true  | false
            UNKNOWN             | auth: user not found                       | UNKNOWN_USER      | true  | false
            PERMISSION_DENIED   | etcdserver: permission denied              | PERMISSION_DENIED | true  | false
            UNKNOWN             | auth: permission denied                    | PERMISSION_DENIED | true  | false
            UNAUTHENTICATED     | etcdserver: invalid auth token             | STALE_TOKEN       | true  | true
            UNKNOWN             | auth: invalid auth token                   | STALE_TOKEN       | true  | true
            INVALID_ARGUMENT    | etcdserver: revision of auth store is old  | STALE_TOKEN       | true  | true
            UNKNOWN             | auth: revision in header is old            | STALE_TOKEN       | true  | true
            INVALID_ARGUMENT    | etcdserver: authentication failed, invalid user ID or password       | LOGIN_FAILED | false | false
            UNKNOWN             | auth: authentication failed, password was given for no password user | LOGIN_FAILED | false | false
            # etcd gives this text as the reason for cancelling a watch.
            FAILED_PRECONDITION | rpc error: code = PermissionDenied desc = etcdserver: permission denied | PERMISSION_DENIED | true | false
            """)
    void aRefusalExitsWith77AndCausesALoginIfThatCanHelp(
            Status.Code code, String text, EtcdRefusal refusal, boolean withoutToken, boolean withToken) {
        // grpc-proxy keeps the text, but replaces the status.
        for (Status.Code status : List.of(code, Status.Code.UNKNOWN)) {
            RollcallException failure = failure(status, text);
            assertThat(failure.exit()).isEqualTo(ExitCode.REFUSED);
            assertThat(refusal.caused(failure)).isTrue();

            assertThat(login(() -> "token").renewAfter(failure, Optional.empty()))
                    .isEqualTo(withoutToken);
            EtcdLogin loggedIn = login(() -> "token");
            loggedIn.renewAfter(noUser, Optional.empty());
            logins.set(0);
            assertThat(loggedIn.renewAfter(failure, loggedIn.token())).isEqualTo(withToken);
            assertThat(logins).hasValue(withToken ? 1 : 0);
        }
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            DEADLINE_EXCEEDED   | deadline exceeded after 30s
            UNAVAILABLE         | etcdserver: request timed out
            UNAVAILABLE         | etcdserver: no leader
            UNAVAILABLE         | etcdserver: rpc not supported for learner
            FAILED_PRECONDITION | etcdserver: rpc not supported for learner
            FAILED_PRECONDITION | etcdserver: authentication is not enabled
            UNKNOWN             | open /var/lib/etcd/member/snap/db.tmp: permission denied
            """)
    void aLoginThatFailsForAnotherReasonIsTemporaryAndIsTriedAgain(Status.Code code, String text) {
        RollcallException failure = failure(code, text);
        EtcdLogin login = login(() -> {
            throw failure;
        });

        assertThat(failure.isTransient()).isTrue();
        assertThat(login.renewAfter(failure, Optional.empty())).isFalse();
        assertThatThrownBy(() -> login.renewAfter(noUser, Optional.empty())).isSameAs(failure);
        assertThatThrownBy(() -> login.renewAfter(noUser, Optional.empty())).isSameAs(failure);
        assertThat(logins).hasValue(2);
    }

    @Test
    void callsThatWereRefusedTogetherShareOneLogin() {
        EtcdLogin login = login(() -> "token");

        assertThat(login.renewAfter(noUser, Optional.empty())).isTrue();
        assertThat(login.renewAfter(noUser, Optional.empty())).isTrue();

        assertThat(logins).hasValue(1);
    }
}
