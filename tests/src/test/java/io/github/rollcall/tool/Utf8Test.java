package io.github.rollcall.tool;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.HashMap;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** That arguments which may be garbled are refused is what {@code ClusterCronCommandTest} shows. */
class Utf8Test {
    private static Map<String, String> restored(Map<String, String> environment) {
        Map<String, String> restored = new HashMap<>(environment);
        Utf8.restoreLocale(restored);
        return restored;
    }

    @Test
    void aGarbledArgumentIsNamedOnlyByItsPosition() {
        assertThatThrownBy(() -> Utf8.check("-v", "--secret-key=abc\uFFFD"))
                .hasMessageStartingWith("argument 2 may have lost characters")
                .hasMessageNotContaining("abc");
    }

    @Test
    void aCommandGetsTheLocaleThatWasSet() {
        assertThat(restored(Map.of("LC_ALL", "C.UTF-8", "ROLLCALL_LC_ALL", "C")))
                .isEqualTo(Map.of("LC_ALL", "C"));
        assertThat(restored(Map.of("LC_ALL", "C.UTF-8", "ROLLCALL_LC_ALL", "", "LANG", "C")))
                .isEqualTo(Map.of("LANG", "C"));
        assertThat(restored(Map.of("LC_ALL", "de_DE.UTF-8"))).isEqualTo(Map.of("LC_ALL", "de_DE.UTF-8"));
    }
}
