package io.github.rollcall.containers.status;

import static org.assertj.core.api.Assertions.assertThat;

import io.github.rollcall.containers.SampleContainer;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** Tests the rows of containers that have no member, for which AWS is not called. */
class ContainerTableTest {
    @Test
    void aRestartingContainerIsNotBlamedOnItsLabel() {
        var container =
                new SampleContainer("a").state("restarting").label("rollcall.announce", "alb/us-east-1/admin/multiple");
        var targets = new ContainerTargets(container.with("--announce"), Set.of());

        assertThat(new ContainerTable(null, List.of(targets), List.of()).text())
                .contains("the container is restarting")
                .doesNotContain("label");
    }

    @Test
    void theStatusAsJsonEscapesAnInvisibleCharacter() {
        List<String> names = List.of("api" + Character.toString(0x202e));

        assertThat(new ContainerTable(null, List.of(), names).json()).contains("api\\u202e");
    }
}
