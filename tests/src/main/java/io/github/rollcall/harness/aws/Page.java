package io.github.rollcall.harness.aws;

import java.util.List;

/** One page of a listing. The marker is null on the last page. */
record Page<T>(List<T> items, String nextMarker) {
    static <T> Page<T> of(List<T> all, String marker, Integer size, int defaultSize) {
        int from = marker == null ? 0 : Math.min(all.size(), Integer.parseInt(marker));
        int to = Math.min(all.size(), from + (size == null ? defaultSize : size));
        return new Page<>(all.subList(from, to), to < all.size() ? String.valueOf(to) : null);
    }
}
