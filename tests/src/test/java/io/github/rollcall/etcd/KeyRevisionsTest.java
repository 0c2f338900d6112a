package io.github.rollcall.etcd;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.junit.jupiter.api.Test;

class KeyRevisionsTest {
    @Test
    void aKeyInTwoPartsMustBeDividedAfterItsLastSlash() {
        KeyRevisions keys = new KeyRevisions();

        keys.put("/a/", "b", 1);

        assertThatIllegalArgumentException().isThrownBy(() -> keys.put("/", "a/b", 2));
        assertThatIllegalArgumentException().isThrownBy(() -> keys.put("/a/b", "c", 3));
        assertThat(keys).isEqualTo(Map.of("/a/b", 1L));
    }

    @Test
    void behavesLikeAHashMapUnderRandomOperations() {
        Random random = new Random(32);
        List<String> folders = List.of("", "/", "/a/", "/a/b/", "/a//", "/ab/");
        Map<String, Long> expected = new HashMap<>();
        KeyRevisions actual = new KeyRevisions();

        for (long step = 1; step <= 5_000; step++) {
            int name = random.nextInt(12);
            String key = folders.get(random.nextInt(folders.size())) + (name == 0 ? "" : String.valueOf(name));
            if (random.nextBoolean()) {
                assertThat(actual.put(key, step)).isEqualTo(expected.put(key, step));
            } else {
                assertThat(actual.remove(key)).isEqualTo(expected.remove(key));
            }
            assertThat(actual.get(key)).isEqualTo(expected.get(key));
            assertThat(new HashMap<>(actual)).isEqualTo(expected);
            assertThat(actual.size()).isEqualTo(expected.size());
        }
    }
}
