package io.github.rollcall.etcd.secured;

import static org.assertj.core.api.Assertions.assertThat;

import io.github.rollcall.etcd.secured.SetUp.Identity;
import io.github.rollcall.etcd.secured.SetUp.Role;
import io.github.rollcall.etcd.secured.SetUp.Route;
import io.github.rollcall.etcd.secured.SetUp.Version;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class SetUpTest {
    @Test
    void theTableHasEveryPairOfValuesThatCanWork() {
        List<Enum<?>> values = Stream.<Enum<?>[]>of(Identity.values(), Role.values(), Version.values(), Route.values())
                .flatMap(Stream::of)
                .toList();
        List<List<Enum<?>>> missing = new ArrayList<>();
        for (Enum<?> one : values) {
            for (Enum<?> other : values.subList(values.indexOf(one), values.size())) {
                List<Enum<?>> pair = List.of(one, other);
                if (!one.getDeclaringClass().equals(other.getDeclaringClass())
                        && SetUp.ALL.stream()
                                .noneMatch(row -> List.of(row.identity(), row.role(), row.version(), row.route())
                                        .containsAll(pair))) {
                    missing.add(pair);
                }
            }
        }

        assertThat(missing).containsExactly(List.of(Identity.CERTIFICATE, Route.GRPC_PROXY));
    }
}
