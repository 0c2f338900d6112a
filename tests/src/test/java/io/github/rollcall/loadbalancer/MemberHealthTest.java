package io.github.rollcall.loadbalancer;

import static org.assertj.core.api.Assertions.assertThat;

import io.github.rollcall.loadbalancer.MemberHealth.State;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** What the services' words mean; the words are those of the services' documentation. */
class MemberHealthTest {
    private static final Member MEMBER = new Member("i-1", null);

    @ParameterizedTest
    @CsvSource(
            nullValues = "-",
            value = {
                "InService,N/A,IN_SERVICE,true,false",
                "InService,Instance deregistration currently in progress.,DRAINING,false,false",
                "OutOfService,Instance deregistration currently in progress.,DRAINING,false,false",
                "OutOfService,Instance is not currently registered with the LoadBalancer.,ABSENT,false,true",
                "OutOfService,Instance registration is still in progress.,INITIAL,true,true",
                "OutOfService,Instance has failed at least the UnhealthyThreshold number of health checks.,OUT_OF_SERVICE,true,true",
                "OutOfService,Instance is in the EC2 Availability Zone for which LoadBalancer is not configured to route traffic to.,UNUSED,true,true",
                "OutOfService,Disable Availability Zone is currently in progress.,UNUSED,true,true",
                "OutOfService,Instance is in stopped state.,OUT_OF_SERVICE,true,true",
                "Unknown,A transient error occurred. Please try again later.,UNKNOWN,false,false",
                "Unknown,N/A,ABSENT,false,true",
                "-,-,UNKNOWN,false,false",
                "Strange,N/A,UNKNOWN,false,false"
            })
    void classicWordsMean(String word, String description, State state, boolean registered, boolean drained) {
        MemberHealth health = MemberHealth.of(MEMBER, word, null, description);

        assertThat(health.state()).isEqualTo(state);
        assertThat(health.isRegistered()).isEqualTo(registered);
        assertThat(health.isDrained()).isEqualTo(drained);
        assertThat(health.mayBeRegistered()).isEqualTo(registered || state == State.UNKNOWN);
    }

    @ParameterizedTest
    @CsvSource(
            nullValues = "-",
            value = {
                "healthy,-,IN_SERVICE,true,false",
                "initial,Elb.RegistrationInProgress,INITIAL,true,false",
                "unhealthy,Target.FailedHealthChecks,OUT_OF_SERVICE,true,false",
                "unhealthy.draining,Target.FailedHealthChecks,OUT_OF_SERVICE,true,false",
                "unhealthy.draining,-,OUT_OF_SERVICE,true,false",
                "draining,Target.DeregistrationInProgress,DRAINING,false,false",
                "unused,Target.NotRegistered,ABSENT,false,true",
                "unused,Target.NotInUse,UNUSED,true,true",
                "unused,Target.InvalidState,UNUSED,true,true",
                "unused,Target.IpUnusable,UNUSED,true,true",
                "unused,-,ABSENT,false,true",
                "unavailable,Target.HealthCheckDisabled,UNKNOWN,true,false",
                "strange,-,UNKNOWN,false,false",
                "-,-,UNKNOWN,false,false"
            })
    void targetGroupsWordsMean(String word, String reason, State state, boolean registered, boolean drained) {
        MemberHealth health = MemberHealth.of(MEMBER, word, reason, null);

        assertThat(health.state()).isEqualTo(state);
        assertThat(health.isRegistered()).isEqualTo(registered);
        assertThat(health.isDrained()).isEqualTo(drained);
        assertThat(health.mayBeRegistered()).isEqualTo(registered || state == State.UNKNOWN);
    }

    @ParameterizedTest
    @CsvSource({
        "unavailable, Elb.InternalError,          true",
        "unavailable, Target.HealthCheckDisabled, false",
        "unhealthy,   Target.Timeout,             false"
    })
    void onlyAnUnknownHealthWithChecksIsWorthAnotherRequest(String word, String reason, boolean isTemporary) {
        MemberHealth health = MemberHealth.of(MEMBER, word, reason, null);

        assertThat(health.isTemporarilyUnknown()).isEqualTo(isTemporary);
        assertThat(health.words()).isEqualTo(word + " " + reason);
    }
}
