package io.github.rollcall.script.internal.traffic;

import io.github.rollcall.aws.internal.SingleAttempt;
import io.github.rollcall.tool.Log;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Predicate;
import org.jspecify.annotations.NullMarked;

/**
 * Warns about the members that a loop over {@code instances} skips, because a script has left them out. Each record is checked once
 * per run, so a script that polls repeats neither the requests nor the warning. Thread-safe.
 *
 * <p>A member that {@code takeOut(instance)} holds can be out on purpose for days, and cron mails any output. It is therefore named
 * only if the script goes on to hold another instance, as the second run of a failed loop does.
 */
@NullMarked
final class OmittedMembers {
    private final DeregistrationRecords records;
    private final Predicate<Deregistration> isStillOut;
    private final Set<Deregistration> held = ConcurrentHashMap.newKeySet();
    private final Set<Deregistration> checked = ConcurrentHashMap.newKeySet();

    OmittedMembers(DeregistrationRecords records, Predicate<Deregistration> isStillOut) {
        this.records = records;
        this.isStillOut = isStillOut;
    }

    /** Takes the normalized name of a load balancer, and the IDs that {@code instances} returns for it. */
    void afterListing(String balancer, List<String> ids) {
        List<Deregistration> omitted = records.readable().stream()
                .filter(record -> BalancerName.selects(balancer, record))
                .filter(record -> !ids.contains(record.member().id()))
                .toList();
        omitted.stream().filter(records::isOverdue).forEach(this::warn);
        omitted.stream().filter(Deregistration::isHeld).forEach(held::add);
    }

    void beforeHolding(Deregistration.Owner owner) {
        if (!held.isEmpty()) {
            records.readable().stream()
                    .filter(record -> held.contains(record) && !record.belongsTo(owner))
                    .forEach(this::warn);
        }
    }

    private void warn(Deregistration record) {
        if (checked.add(record) && SingleAttempt.of(() -> isStillOut.test(record))) {
            Log.of(record.balancer())
                    .warn(
                            "instances() omits this member, because a script has left it out of service; "
                                    + record.remedy(),
                            "member",
                            record.member());
        }
    }
}
