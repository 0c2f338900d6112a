package io.github.rollcall.harness.aws;

/** One request limit of an account. */
final class TokenBucket {
    private final double capacity;
    private final double perSecond;
    private double tokens;
    private long refilledAt;

    TokenBucket(int capacity, int perSecond) {
        this.capacity = capacity;
        this.perSecond = perSecond;
        this.tokens = capacity;
    }

    boolean hasToken(long now) {
        tokens = Math.min(capacity, tokens + (now - refilledAt) / 1e9 * perSecond);
        refilledAt = now;
        return tokens >= 1;
    }

    void take() {
        tokens--;
    }
}
