package io.github.rollcall.script.internal.traffic;

import io.github.rollcall.loadbalancer.Member;
import io.github.rollcall.loadbalancer.MemberHealth.State;
import io.github.rollcall.script.Registration;
import java.time.Instant;
import org.jspecify.annotations.NullMarked;

/**
 * A registration that a script took out, or was about to take out.
 *
 * @param balancer the {@link Place#name}
 * @param place the {@link Place#key}
 * @param owner the instance or address for which it was taken out
 * @param wasHealthy true if it must be in service again, and false if it only has to be registered
 * @param isDrained true if the end of the drain was observed
 * @param isReturning true if a registration was attempted since the last observed drain
 * @param since the time of the last deregistration
 * @param script the {@link ScriptLife#id} of a run that called {@code takeOut} and is not known to have finished, or an empty string
 * @param job the job of {@code onMaster} in whose block it was taken out, or an empty string
 * @param roll the {@link ScriptLife#id} of an unfinished script that took it out {@linkplain RollDetector in a roll}, or an empty string
 */
@NullMarked
record Deregistration(
        String balancer,
        String place,
        Member member,
        Owner owner,
        Intent intent,
        boolean wasHealthy,
        boolean isDrained,
        boolean isReturning,
        Instant since,
        String script,
        String job,
        String roll) {
    /** Whether the member is expected back. */
    enum Intent {
        /** {@code whileOut} or {@code putBack} has not finished. */
        TEMPORARY,
        /** {@code takeOut(instance)} was called. The member is temporarily out, but only {@code putBack} may register it again. */
        HELD,
        /** {@code takeOut} was called with a list, and the member may be meant to stay out. */
        INDEFINITE
    }

    /**
     * An instance or an address.
     *
     * @param vpc the VPC that was given with an address, or an empty string
     */
    record Owner(String id, String vpc) {}

    static String key(String place, Member member) {
        return place + " " + member;
    }

    String key() {
        return key(place, member);
    }

    boolean belongsTo(Owner other) {
        return (owner.id.equals(other.id) || member.id().equals(other.id))
                && (owner.vpc.isEmpty() || other.vpc.isEmpty() || owner.vpc.equals(other.vpc));
    }

    boolean isTemporary() {
        return intent != Intent.INDEFINITE;
    }

    boolean isHeld() {
        return intent == Intent.HELD;
    }

    Deregistration with(Intent changed) {
        return new Deregistration(
                balancer, place, member, owner, changed, wasHealthy, isDrained, isReturning, since, script, job, roll);
    }

    Deregistration by(String changedScript, String changedJob) {
        return new Deregistration(
                balancer,
                place,
                member,
                owner,
                intent,
                wasHealthy,
                isDrained,
                isReturning,
                since,
                changedScript,
                changedJob,
                roll);
    }

    Deregistration inRoll(String changed) {
        return new Deregistration(
                balancer,
                place,
                member,
                owner,
                intent,
                wasHealthy,
                isDrained,
                isReturning,
                since,
                script,
                job,
                changed);
    }

    Deregistration healthy() {
        return new Deregistration(
                balancer, place, member, owner, intent, true, isDrained, isReturning, since, script, job, roll);
    }

    Deregistration deregisteredAt(Instant time) {
        return new Deregistration(
                balancer, place, member, owner, intent, wasHealthy, false, isReturning, time, script, job, roll);
    }

    Deregistration drained() {
        return new Deregistration(
                balancer, place, member, owner, intent, wasHealthy, true, false, since, script, job, roll);
    }

    Deregistration returning() {
        return new Deregistration(
                balancer, place, member, owner, intent, wasHealthy, isDrained, true, since, script, job, roll);
    }

    Registration asRegistration() {
        String reason = (isHeld() ? "taken" : "left") + " out by a script; " + remedy();
        return new Registration(balancer, member.id(), member.port(), State.ABSENT, reason);
    }

    String remedy() {
        return "when it can serve, run rc.putBack(\"" + owner.id + "\") in the shell";
    }

    @Override
    public String toString() {
        return balancer + " " + member;
    }
}
