package io.github.rollcall.clustercron.store;

import io.github.rollcall.aws.internal.s3.S3Location;
import io.github.rollcall.clustercron.history.JobNames;
import io.github.rollcall.clustercron.slot.Slot;
import java.util.Optional;
import org.jspecify.annotations.NullMarked;

/** The keys of the objects of a job store in S3. */
@NullMarked
record StoreLayout(S3Location location) {
    String bucket() {
        return location.bucket();
    }

    String prefix() {
        return location.prefix();
    }

    String slots() {
        return prefix() + "slots/";
    }

    String slots(String job) {
        return slots() + segment(job) + "/";
    }

    String slot(Slot slot) {
        return slots(slot.job()) + segment(slot.name());
    }

    /** This key has the form of a claim, so that every release deletes it when it has expired. */
    String handover(Slot slot) {
        return slot(slot) + ".handover";
    }

    /** Returns true if a key has the form of a claim, a status or a pause. */
    boolean isOfJob(String key) {
        return key.startsWith(slots())
                ? key.substring(slots().length()).matches("[^/]+/\\d{4}-\\d\\d-\\d\\dT[^/]+")
                : jobOf(key).isPresent();
    }

    String jobs() {
        return prefix() + "jobs/";
    }

    String job(String job) {
        return jobs() + segment(job) + "/";
    }

    String status(String job) {
        return job(job) + "status";
    }

    String paused(String job) {
        return job(job) + "paused";
    }

    String lock(String job) {
        return job(job) + "lock";
    }

    String outputs(String job) {
        return prefix() + "output/" + segment(job) + "/";
    }

    /** Returns the job whose status or pause this key is. */
    Optional<String> jobOf(String key) {
        int end = key.indexOf('/', jobs().length());
        return Optional.of(key)
                .filter(any -> end > jobs().length())
                .map(any ->
                        JobNames.unescape(key.substring(jobs().length(), end).replace("%2E", ".")))
                .filter(job -> key.equals(status(job)) || key.equals(paused(job)));
    }

    /** Proxies and some stores resolve the path segments {@code .} and {@code ..}, so these names are escaped too. */
    private static String segment(String name) {
        return name.equals(".") || name.equals("..") ? name.replace(".", "%2E") : JobNames.escape(name);
    }

    String url(String key) {
        return S3Location.withoutQuery("s3://" + bucket() + "/" + key);
    }

    @Override
    public String toString() {
        return url(prefix());
    }
}
