package io.github.rollcall.aws.internal.s3;

import io.github.rollcall.check.internal.Checklist;
import io.github.rollcall.check.internal.Finding;
import java.util.Optional;
import java.util.function.Function;
import org.jspecify.annotations.NullMarked;

/** Lets {@code --check} warn about a lifecycle rule. It needs only {@code s3:GetObject}, and never fails the check. */
@NullMarked
public final class ExpirationCheck {
    private ExpirationCheck() {}

    /**
     * Checks one object.
     *
     * @param problem describes the rule and its consequence
     * @return empty if no expiration is announced. That is not reported as "ok", because some stores never announce one.
     */
    public static Optional<Finding> of(
            Checklist list, S3Bucket bucket, String key, Function<Expiration, String> problem) {
        Finding finding = list.optionally(() -> bucket.head(key)
                .flatMap(S3Bucket.Head::expiration)
                .map(expiration -> Finding.warning(problem.apply(expiration), Expiration.REMEDY))
                .orElseGet(() -> Finding.ok("no expiration is announced")));
        return Optional.of(finding).filter(found -> found.result() != Finding.Result.OK);
    }
}
