package io.github.rollcall.etcdcluster.start;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.github.rollcall.ec2.InstanceIdentity;
import io.github.rollcall.etcd.EtcdMember;
import io.github.rollcall.etcd.EtcdMembership;
import io.github.rollcall.etcdcluster.ClusterScene;
import io.github.rollcall.etcdcluster.files.DataDirectory;
import io.github.rollcall.etcdcluster.observe.DecisionLog;
import io.github.rollcall.etcdcluster.start.DependencyRules.Dependency;
import io.github.rollcall.harness.InProcess;
import io.github.rollcall.tool.ExitCode;
import io.github.rollcall.tool.RollcallException;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class DependencyRulesTest extends ClusterScene {
    private static void wrongUrl() {
        throw new RollcallException(ExitCode.USAGE, "wrong URL");
    }

    private final DependencyRules rules =
            new DependencyRules(() -> data, Set.of("10.0.0.1", "fd00::1", "127.0.0.1")::contains);

    private static <T> Supplier<T> failing(String problem) {
        return () -> {
            throw new RollcallException(ExitCode.USAGE, problem);
        };
    }

    private void diskHas(String name, String peer, String client) {
        List<String> clientUrls = client == null ? List.of() : List.of(URLS.client(client));
        EtcdMember member = new EtcdMember(1, name, List.of(URLS.peer(peer)), clientUrls, false);
        data = new DataDirectory(true, 1, 7, new EtcdMembership(7, List.of(member)), true);
    }

    @Test
    void aStartWithoutFailuresNeedsNoData() {
        assertThat(rules.attempt(Dependency.BACKUPS, () -> Optional.of("store")))
                .contains("store");
        assertThat(rules.passes(Dependency.TOKEN, () -> {})).isTrue();
        assertThat(InProcess.logOf(() -> rules.confirm(view(A), new DecisionLog(A))))
                .isEmpty();
    }

    @Test
    void aFailureIsAWarningOnlyWhileTheInstanceHasItsOwnData() {
        diskHas(A, "10.0.0.1", "10.0.0.1");

        assertThat(rules.passes(Dependency.BACKUPS, DependencyRulesTest::wrongUrl))
                .isFalse();

        assertThat(Dependency.values()).filteredOn(rules::hasFailed).containsExactly(Dependency.BACKUPS);
        assertThat(InProcess.logOf(() -> rules.confirm(view(A), new DecisionLog(A))))
                .contains("warning", "continuing without the backup settings", "wrong URL");
        assertThatThrownBy(() -> rules.confirm(view(B), new DecisionLog(B))).hasMessage("wrong URL");
        data = DataDirectory.NO_DATA;
        assertThatThrownBy(() -> rules.confirm(view(A), new DecisionLog(A))).hasMessage("wrong URL");
    }

    @Test
    void aNodeWithoutAStartedMemberFailsImmediately() {
        diskHas(A, "10.0.0.1", null);
        DependencyRules damaged = new DependencyRules(failing("damaged"), address -> true);

        for (DependencyRules each : List.of(rules, damaged, DependencyRules.strict())) {
            assertThatThrownBy(() -> each.passes(Dependency.BACKUPS, DependencyRulesTest::wrongUrl))
                    .hasMessage("wrong URL");
        }
    }

    @ParameterizedTest
    @CsvSource({"10.0.0.1", "fd00::1"})
    void theDataIdentifiesAHostThatStillHasItsAddress(String address) {
        diskHas(A, address, address);
        InstanceIdentity recorded = new InstanceIdentity(A, address, null, null);

        assertThat(rules.identify(() -> new InstanceIdentity(A, null, null, null)))
                .isEqualTo(recorded);
        assertThat(rules.identify(failing("timed out"))).isEqualTo(recorded);
    }

    @ParameterizedTest
    @CsvSource({
        "i-0000000b, 10.0.0.2, 10.0.0.2",
        "i-0000000b, 10.0.0.2, 127.0.0.1",
        "i-0000000b, 10.0.0.1, 10.0.0.2",
        "default, 127.0.0.1, 127.0.0.1"
    })
    void otherDataDoesNotIdentifyTheHost(String name, String peer, String client) {
        diskHas(name, peer, client);

        assertThatThrownBy(() -> rules.identify(failing("timed out"))).hasMessage("timed out");
    }

    @ParameterizedTest
    @CsvSource({"i-0000000a, 10.0.0.9,", "i-0000000a,, fd00::9", "i-0000000b,,"})
    void theDataNeverOverridesTheLookup(String id, String ipv4, String ipv6) {
        diskHas(A, "10.0.0.1", "10.0.0.1");
        InstanceIdentity found = new InstanceIdentity(id, ipv4, null, ipv6);

        assertThat(rules.identify(() -> found)).isEqualTo(found);
    }
}
