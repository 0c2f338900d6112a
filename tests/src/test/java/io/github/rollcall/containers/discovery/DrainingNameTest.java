package io.github.rollcall.containers.discovery;

import static org.assertj.core.api.Assertions.assertThat;

import io.github.rollcall.containers.SampleContainer;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class DrainingNameTest {
    private static final String RENAMED = "shop-api-1" + DrainingName.SUFFIX;

    private static SampleContainer replica(String id, String project, String service, String name) {
        return new SampleContainer(id)
                .compose(project, service)
                .name(name)
                .port(80, "0.0.0.0", 21_200)
                .label("rollcall.announce", "alb/us-east-1/api/multiple");
    }

    private static List<Publication> apply(SampleContainer... containers) {
        return DrainingName.apply(Stream.of(containers)
                .map(one -> one.with("--announce", "--dns", "svc.example.com"))
                .toList());
    }

    @ParameterizedTest
    @CsvSource({
        "shop, api, shop-api-2,                   running,    False, false",
        "shop, api, shop-api-2,                   paused,     False, true",
        "shop, api, shop-api-2,                   restarting, False, true",
        "shop, api, shop-api-2,                   running,    True,  true",
        "shop, api, shop-api-2.rollcall-draining, running,    False, true",
        "shop, db,  shop-db-1,                    running,    False, true",
        "blog, api, blog-api-1,                   running,    False, true"
    })
    void theSuffixCountsOnlyWhileAnotherReplicaWorks(
            String project, String service, String name, String state, String oneOff, boolean isPublished) {
        List<Publication> all = apply(
                replica("a", "shop", "api", RENAMED),
                replica("b", project, service, name).state(state).label("com.docker.compose.oneoff", oneOff));

        assertThat(all.get(0).isActive()).isEqualTo(isPublished);
        assertThat(all.get(0).warnings()).hasSize(isPublished ? 1 : 0);
        assertThat(all.get(1).isActive()).isEqualTo(state.equals("running"));
    }

    @Test
    void theSuffixChangesNoKeyOfTheLastReplica() {
        assertThat(apply(replica("a", "shop", "api", RENAMED)))
                .usingRecursiveComparison()
                .ignoringFields("warnings")
                .isEqualTo(apply(replica("a", "shop", "api", "shop-api-1")));
    }

    @Test
    void aRenamedReplicaDoesNotTakeTheNameOfAnotherContainer() {
        assertThat(apply(replica("a", "shop", "api", RENAMED), replica("b", "shop", "api", "shop-api-1")))
                .extracting(one -> one.container().name())
                .containsExactly(RENAMED, "shop-api-1");
    }

    @Test
    void theSuffixMeansNothingOutsideCompose() {
        Publication plain = apply(
                        new SampleContainer("a").name(RENAMED).port(80, "0.0.0.0", 80), new SampleContainer("b"))
                .get(0);

        assertThat(plain.isActive()).isTrue();
        assertThat(plain.container().name()).isEqualTo(RENAMED);
    }
}
