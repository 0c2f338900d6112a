package io.github.rollcall.lbmanager.replica;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

class HeapTrimmerTest {
    @Test
    void collectsOnlyAfterSubstantialGrowth() {
        long live = 4 * HeapTrimmer.SLACK;
        long limit = live + live / 4 + HeapTrimmer.SLACK;
        AtomicLong used = new AtomicLong(live + 1);
        HeapTrimmer trimmer = new HeapTrimmer(used::get, () -> used.set(live));

        trimmer.trimIfGrown();
        assertThat(used).hasValue(live);

        used.set(limit);
        trimmer.trimIfGrown();
        assertThat(used).hasValue(limit);

        used.incrementAndGet();
        trimmer.trimIfGrown();
        assertThat(used).hasValue(live);
    }
}
