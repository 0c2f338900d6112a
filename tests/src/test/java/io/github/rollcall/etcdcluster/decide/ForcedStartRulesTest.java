package io.github.rollcall.etcdcluster.decide;

import static org.assertj.core.api.Assertions.assertThat;

import io.github.rollcall.etcdcluster.ClusterScene;
import io.github.rollcall.etcdcluster.files.DataDirectory;
import io.github.rollcall.etcdcluster.observe.Decision.Verdict;
import io.github.rollcall.harness.ToolRunner;
import java.io.IOException;
import java.nio.file.Files;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests a start of member 1 of three with {@code ETCD_FORCE_NEW_CLUSTER}. */
class ForcedStartRulesTest extends ClusterScene {
    private static final String VARIABLE = "ETCD_FORCE_NEW_CLUSTER";

    @BeforeEach
    void aMemberHasTheVariable() {
        options.readEnvironment(Map.of(VARIABLE, "true"));
        group(A, B, C);
        dataOf(1);
        members(started(1, A), started(2, B), started(3, C));
    }

    @ParameterizedTest
    @ValueSource(strings = {"1", "t", "T", "true", "True", "TRUE"})
    void everyTrueValueIsRefused(String value) {
        options.readEnvironment(Map.of(VARIABLE, value));
        servingAt(B, 2);
        servingAt(C, 3);

        isRefused();
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "0", "f", "false", "FALSE", "yes", "tRUE"})
    void otherValuesForceNothing(String value) {
        options.readEnvironment(Map.of(VARIABLE, value));
        servingAt(B, 2);
        servingAt(C, 3);

        decides(Verdict.RESTART);
        assertThat(EtcdVariables.conflicts(view(A))).isEmpty();
    }

    @Test
    void aConfigurationFileDisablesTheVariable() {
        options.readEnvironment(Map.of(VARIABLE, "true", "ETCD_CONFIG_FILE", "etcd.yml"));
        servingAt(B, 2);
        servingAt(C, 3);

        decides(Verdict.RESTART);
        assertThat(StartRules.ignoredOutput(view(A))).isEmpty();
    }

    @Test
    void theUnitDoesNotRetryTheRefusal() throws IOException {
        servingAt(B, 2);
        servingAt(C, 3);

        assertThat(Files.readString(ToolRunner.root().resolve("examples/systemd/etcd-in-group.service")))
                .containsPattern("\nRestartPreventExitStatus=.*\\b" + decision().exit() + "\\b");
    }

    @Test
    void aMajorityThatIsElectingOrStartingIsProtected() {
        leaderlessAt(B, 2);
        memberAt(C, null, membership());

        isRefused();
    }

    @Test
    void oneServingMemberProvesAQuorumWhileThisMemberIsStopped() {
        servingAt(B, 2);

        isRefused();
    }

    @Test
    void aCheckDoesNotCountThisMember() {
        servingAt(A, 1);
        servingAt(B, 2);
        warnsAndDecides(Verdict.RESTART);

        servingAt(C, 3);
        isRefused();
    }

    @Test
    void theRefusalPrecedesAChangeOfThePeerUrlAndARefusalThatIsRetried() {
        listed.set(0, started(1, A, "http://10.9.9.9:2380"));
        servingAt(B, 2);
        servingAt(C, 3);
        isRefused();

        probes.clear();
        listed.remove(0);
        servingAt(B, 2);
        isRefused();
    }

    @Test
    void theSurvivorOfALostQuorumStarts() {
        warnsAndDecides(Verdict.RESTART);

        members(learner(4, D));
        leaderlessAt(B, 2);
        memberAt(D, status(4, 7, false, true), membership());
        warnsAndDecides(Verdict.RESTART);
    }

    @Test
    void aNodeWithoutDataJoins() {
        data = DataDirectory.NO_DATA;
        listed.clear();
        othersServe();

        warnsAndDecides(Verdict.JOIN);
    }

    private void isRefused() {
        decides(Verdict.REFUSE);
        assertThat(decision().reason()).contains(VARIABLE);
        assertThat(decision().exit()).isEqualTo(64);
    }

    private void warnsAndDecides(Verdict verdict) {
        decides(verdict);
        assertThat(EtcdVariables.conflicts(view(A)))
                .singleElement()
                .satisfies(warning -> assertThat(warning.detail()).contains(VARIABLE));
    }
}
