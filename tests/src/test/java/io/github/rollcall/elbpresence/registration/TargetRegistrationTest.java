package io.github.rollcall.elbpresence.registration;

import static org.assertj.core.api.Assertions.assertThat;

import io.github.rollcall.ec2.InstanceIdentity;
import io.github.rollcall.elbpresence.targets.Target;
import io.github.rollcall.elbpresence.targets.TimingOptions;
import io.github.rollcall.harness.InProcess;
import io.github.rollcall.harness.Simulation;
import io.github.rollcall.lifecycle.Lifecycle;
import io.github.rollcall.lifecycle.internal.Period;
import io.github.rollcall.lifecycle.internal.ServiceSequence;
import io.github.rollcall.loadbalancer.LoadBalancer;
import io.github.rollcall.loadbalancer.Member;
import io.github.rollcall.loadbalancer.MemberHealth;
import io.github.rollcall.loadbalancer.MemberHealth.State;
import io.github.rollcall.process.ChangeHistory;
import io.github.rollcall.tool.ExitCode;
import io.github.rollcall.tool.RollcallException;
import io.github.rollcall.tool.Shutdown;
import io.github.rollcall.tool.StartupPatience;
import io.github.rollcall.tool.internal.Timeline;
import io.github.rollcall.tool.internal.Wakeup;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import software.amazon.awssdk.awscore.exception.AwsErrorDetails;
import software.amazon.awssdk.awscore.exception.AwsServiceException;

/** One target's registration by a clock of the test's, with a load balancer that answers at once. */
class TargetRegistrationTest {
    private static final Duration MINUTE = Duration.ofMinutes(1);

    private final Simulation clock = new Simulation();
    private final Shutdown shutdown = clock.shutdown();
    private final TimingOptions timing = new TimingOptions();
    private final Timeline timeline = clock.host();
    private final Balancer web = new Balancer();
    private final Target target = new Target(
            "elb/web",
            this::find,
            () -> new InstanceIdentity("i-1", "10.0.0.1", "us-east-1", null),
            (_, _) -> Optional.empty(),
            new ChangeHistory(),
            Map.of(),
            timeline);
    private TargetRegistration registration = new TargetRegistration(target, timing, Period.until(shutdown, timeline));

    private boolean isLookupThrottled;

    private LoadBalancer find() {
        if (isLookupThrottled) {
            throw new RollcallException(ExitCode.TEMPORARY, "throttled");
        }
        web.isDeleted = false;
        return web;
    }

    private void keep(Duration idlePoll, Runnable onRound) {
        registration.keepRegistered(idlePoll, onRound);
    }

    /** Runs {@code --deregister-only} on the target, and returns the exit code. */
    private int leave() {
        TargetRoute route = new TargetRoute(target, new OtherPorts(), TargetRoute.UsedBy.DAEMON);
        return new ServiceSequence(
                        Lifecycle.none(),
                        timing.ofOneStep().policy(timing.stopTimeout, Duration.ZERO, false),
                        shutdown,
                        new Wakeup(timeline),
                        target.log())
                .leaveOnce(found -> found.accept(route));
    }

    private static Exception error(String code) {
        return AwsServiceException.builder()
                .awsErrorDetails(AwsErrorDetails.builder().errorCode(code).build())
                .build();
    }

    @ParameterizedTest
    @ValueSource(strings = {"PT10M", "PT876000H"})
    void whatIsShownIsTrueAlsoAfterAnotherClientRemovedIt(Duration reassertInterval) {
        timing.reassertInterval = reassertInterval;
        keep(MINUTE, () -> {
            if (clock.elapsed().isZero()) {
                web.isRegistered = false;
            } else {
                shutdown.request("the test is over");
            }
        });

        assertThat(target.health().state()).isEqualTo(State.ABSENT);
        assertThat(clock.elapsed()).isLessThanOrEqualTo(MINUTE);
        assertThat(web.registrations).as("a removal stands").isEqualTo(1);
    }

    @Test
    void aRemovalStandsForAsLongAsTheReassertInterval() {
        timing.reassertInterval = MINUTE.multipliedBy(10);
        Duration removal = MINUTE.multipliedBy(60);
        keep(MINUTE, () -> {
            if (web.registrations == 2) {
                shutdown.request("the test is over");
            } else if (clock.elapsed().compareTo(removal) >= 0) {
                web.isRegistered = false;
            }
        });

        assertThat(clock.elapsed()).isEqualTo(removal.plus(timing.reassertInterval));
    }

    @Test
    void whereNobodyCanSeeItAwsIsNotAskedAgain() {
        keep(TimingOptions.NEVER, () -> {
            if (target.isInService()) {
                clock.sleep(MINUTE);
                shutdown.request("the test is over");
            }
        });

        assertThat(web.questions).as("before and after the registration").isEqualTo(2);
    }

    @Test
    void healthFromBeforeADeregistrationIsFoundOutSoon() {
        web.begins(State.IN_SERVICE, Duration.ofSeconds(5));

        keep(TimingOptions.NEVER, () -> {
            assertThat(registration.isSettled()).as("ready").isEqualTo(web.isRegistered);
            if (web.isRegistered || clock.elapsed().compareTo(MINUTE) > 0) {
                shutdown.request("the test is over");
            }
        });

        assertThat(web.registrations).isEqualTo(1);
        assertThat(clock.elapsed()).isLessThan(MINUTE);
    }

    @Test
    void waitingForServiceDoesNotBelieveHealthFromBefore() {
        web.begins(State.IN_SERVICE, Duration.ofSeconds(5));

        registration.keepUntilInService(MINUTE);

        assertThat(web.registrations).isEqualTo(1);
        assertThat(target.isInService()).isTrue();
    }

    @Test
    void whatIsRegisteredIsCheckedOnceMoreAndNotWritten() {
        web.isRegistered = true;

        keep(TimingOptions.NEVER, () -> {
            if (web.questions == 2) {
                assertThat(clock.elapsed()).isEqualTo(Duration.ofSeconds(10));
            } else if (web.questions > 2) {
                assertThat(clock.elapsed()).isGreaterThan(MINUTE);
                shutdown.request("the test is over");
            }
        });

        assertThat(web.registrations).isZero();
    }

    @Test
    void aRegistrationThatIsNeverShownIsRepeatedEveryHalfMinute() {
        web.shown = State.ABSENT;

        keepFor(MINUTE.multipliedBy(10));

        assertThat(web.registrations).isBetween(13, 21);
    }

    @Test
    void aFirstHealthThatAwsDoesNotKnowIsLogged() {
        web.shown = State.UNKNOWN;

        assertThat(InProcess.logOf(() -> keepFor(MINUTE))).contains("health state=unknown");
    }

    @Test
    void isNotPutBackWhileAnotherClientDrainsIt() {
        timing.reassertInterval = MINUTE;
        keep(MINUTE, () -> {
            if (target.isInService()) {
                web.shown = State.DRAINING;
            } else if (clock.elapsed().compareTo(MINUTE.multipliedBy(10)) >= 0) {
                shutdown.request("the test is over");
            }
        });

        assertThat(web.registrations).isEqualTo(1);
    }

    @Test
    void anAddressIsRegisteredAgainAsSoonAsItsDrainIsOver() {
        Duration drained = Duration.ofSeconds(200);
        web.begins(State.DRAINING, drained);

        registration.keepUntilInService(MINUTE.multipliedBy(10));

        assertThat(target.isInService()).isTrue();
        assertThat(clock.elapsed()).isLessThan(drained.plusSeconds(20));
    }

    @ParameterizedTest
    @CsvSource({"60, IN_SERVICE, 90", "600, UNUSED, 300"})
    void aListenerMayComeAfterItsTargetGroup(int seconds, State last, int waited) {
        web.isRegistered = true;
        web.begins(State.UNUSED, Duration.ofSeconds(seconds));

        registration.keepUntilInService(MINUTE.multipliedBy(5));

        assertThat(target.health().state()).isEqualTo(last);
        assertThat(clock.elapsed()).isLessThanOrEqualTo(Duration.ofSeconds(waited));
    }

    @Test
    void nothingIsRegisteredOnceTheEndWasAskedFor() {
        web.onQuestion = () -> shutdown.request("the command has crashed");

        keepFor(MINUTE);

        assertThat(web.questions).isOne();
        assertThat(web.registrations).isZero();
    }

    /** An earlier run may have left the instance registered: it is to be taken out. */
    @Test
    void aRefusalWhileItStopsIsNotFinal() {
        timing.startupPatience = new StartupPatience(Duration.ZERO);
        web.onQuestion = () -> {
            shutdown.request("the command has ended");
            throw new RollcallException(ExitCode.REFUSED, "refused");
        };

        keepFor(MINUTE);

        assertThat(registration.hasFailedPermanently()).isFalse();
    }

    @Test
    void aGroupDeletedDuringTheDrainIsDrainedAlsoWhenThrottled() {
        timing.drainTimeout = MINUTE;

        web.onQuestion = () -> {
            web.isDeleted = true;
            isLookupThrottled = true;
        };

        assertThat(leave()).isZero();
        assertThat(isLookupThrottled).isTrue();
    }

    @Test
    void aRegistrationThatIsNotVisibleYetIsTakenBack() {
        web.isRegistered = true;
        web.shown = State.ABSENT;

        assertThat(leave()).isZero();

        assertThat(web.isRegistered).isFalse();
    }

    @Test
    void aTargetGroupThatWasMadeAgainIsLeft() {
        keepFor(MINUTE);
        web.isDeleted = true;

        assertThat(leave()).isZero();

        assertThat(web.isRegistered).isFalse();
    }

    private void keepFor(Duration time) {
        keep(TimingOptions.NEVER, () -> {
            if (clock.elapsed().compareTo(time) >= 0) {
                shutdown.request("the test is over");
            }
        });
    }

    @Test
    void deregistrationIsRetriedUntilItsTimeIsOver() {
        timing.stopTimeout = Duration.ofSeconds(30);
        target.refreshHealth();
        web.isRegistered = true;
        web.throttledUntil = Duration.ofSeconds(29);

        int result = leave();

        assertThat(result).isZero();
        assertThat(web.isRegistered).isFalse();
    }

    @ParameterizedTest
    @CsvSource({"69,75", "77,77"})
    void deregisterOnlyGivesUpAfterTheStopTimeoutAndNamesARefusal(int failure, int code) {
        web.onDeregistration = () -> {
            clock.sleep(timing.stopTimeout);
            throw new RollcallException(failure, "failed slowly");
        };

        assertThat(leave()).isEqualTo(code);
        assertThat(clock.elapsed()).as("the first attempt's time counts").isEqualTo(timing.stopTimeout);
    }

    @Test
    void aThrottledDeregistrationIsRetriedWithoutOtherCalls() {
        web.isRegistered = true;
        web.throttledUntil = Duration.ofSeconds(20);

        leave();

        assertThat(web.isRegistered).isFalse();
        assertThat(web.questions).isZero();
    }

    @Test
    void aHealthThatMayNotBeSeenIsSeldomAskedForAndNeverReady() {
        web.isHidden = true;
        keep(TimingOptions.NEVER, () -> {
            assertThat(registration.isSettled()).isFalse();
            if (clock.elapsed().compareTo(MINUTE.multipliedBy(60)) >= 0) {
                shutdown.request("the test is over");
            }
        });
        int questions = web.questions;

        assertThat(leave()).isZero();

        assertThat(web.registrations).isEqualTo(1);
        assertThat(web.isRegistered).isFalse();
        // Often in the two minutes of --startup-patience, then every five.
        assertThat(questions).isLessThan(100);
    }

    @Test
    void aQuickReturnSurvivesADeregistrationThatShowsLate() {
        web.isRegistered = true;
        target.refreshHealth();
        leave();
        registration = new TargetRegistration(target, timing, Period.until(shutdown, timeline));

        keep(TimingOptions.NEVER, () -> {
            if (clock.elapsed().isZero()) {
                // AWS has ignored the registration of an address that it is still draining.
                web.isRegistered = false;
                web.begins(State.DRAINING, MINUTE);
            } else if (web.isRegistered || clock.elapsed().compareTo(MINUTE.multipliedBy(2)) > 0) {
                shutdown.request("the test is over");
            }
        });

        assertThat(web.isRegistered).isTrue();
    }

    private final class Balancer implements LoadBalancer {
        private boolean isRegistered;
        private int registrations;
        private int questions;
        private Runnable onQuestion = () -> {};
        private Runnable onDeregistration = () -> {};
        private boolean isHidden;
        /** Where it is registered. */
        private State shown = State.IN_SERVICE;

        private boolean isDeleted;
        /** What is shown at first, such as a deregistration from before the start. */
        private State first;

        private Duration firstUntil = Duration.ZERO;
        private Duration throttledUntil = Duration.ZERO;

        private void begins(State state, Duration until) {
            first = state;
            firstUntil = until;
        }

        private State atFirst() {
            return clock.elapsed().compareTo(firstUntil) < 0 ? first : null;
        }

        @Override
        public Member member(InstanceIdentity instance) {
            return new Member(instance.id(), null);
        }

        @Override
        public MemberHealth health(Member member) {
            questions++;
            onQuestion.run();
            throwIfDeleted();
            if (isHidden) {
                throw new RollcallException(ExitCode.REFUSED, "refused", error("AccessDenied"));
            }
            State state = atFirst() != null ? atFirst() : isRegistered ? shown : State.ABSENT;
            return new MemberHealth(member, state, state.words(), "");
        }

        @Override
        public List<MemberHealth> health() {
            throw new UnsupportedOperationException();
        }

        @Override
        public void register(List<Member> members) {
            registrations++;
            isRegistered = atFirst() != State.DRAINING;
        }

        @Override
        public void deregister(List<Member> members) {
            onDeregistration.run();
            if (clock.elapsed().compareTo(throttledUntil) < 0) {
                throw new RollcallException(ExitCode.TEMPORARY, "throttled");
            }
            throwIfDeleted();
            isRegistered = false;
        }

        private void throwIfDeleted() {
            if (isDeleted) {
                throw new RollcallException(ExitCode.CONFIG, "not found", error("TargetGroupNotFound"));
            }
        }
    }
}
