package io.github.rollcall.lbmanager.api;

import io.github.rollcall.aws.AwsErrors;
import io.github.rollcall.tool.RollcallException;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.Function;
import java.util.stream.Collectors;

/** Finds many named things by few calls. @param describe those of these names, or all where that is null, a page at a time */
record BulkDescribe<T>(Function<List<String>, Iterable<T>> describe, Function<T, String> nameOf) {
    static final int PAGE = 400;
    private static final int NAMES_PER_CALL = 20;

    /** Tells those of these that exist, as they come: all together may be a million members. */
    void find(Set<LoadBalancerId> ids, BiConsumer<LoadBalancerId, T> each) {
        Map<String, LoadBalancerId> left = ids.stream().collect(Collectors.toMap(LoadBalancerId::name, id -> id));
        try {
            find(ids.size() <= NAMES_PER_CALL ? List.copyOf(left.keySet()) : null, left, each);
        } catch (RollcallException f) {
            if (!AwsErrors.isNotFound(f)) {
                throw f;
            }
            if (ids.size() > 1) {
                // One of them does not exist: the others are found among all.
                find(null, left, each);
            }
        }
    }

    private void find(List<String> names, Map<String, LoadBalancerId> left, BiConsumer<LoadBalancerId, T> each) {
        AwsErrors.translate(() -> {
            for (T thing : describe.apply(names)) {
                // One that is made or deleted meanwhile may move another to the next page: each is told once.
                LoadBalancerId id = left.remove(nameOf.apply(thing));
                if (id != null) {
                    each.accept(id, thing);
                }
            }
            return null;
        });
    }
}
