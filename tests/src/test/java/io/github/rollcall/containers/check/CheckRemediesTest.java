package io.github.rollcall.containers.check;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import io.github.rollcall.check.internal.Checklist;
import io.github.rollcall.check.internal.Fact;
import io.github.rollcall.check.internal.Finding;
import io.github.rollcall.containers.SampleContainer;
import io.github.rollcall.containers.discovery.Publication;
import io.github.rollcall.etcd.EtcdConnection;
import io.github.rollcall.harness.EtcdServer;
import io.github.rollcall.harness.MemoryEtcd;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.BiConsumer;
import org.junit.jupiter.api.Test;

/** Follows the conditional remedies of {@code etcd-presence --check} for each of their causes. */
class CheckRemediesTest {
    private static final String[] OPTIONS = {"--announce", "--dns", "x"};
    private static final String API = "alb/us-east-1/api/multiple";

    private final SampleContainer shop =
            new SampleContainer("a").port(80, "", 8080).compose("shop", "db");
    private final SampleContainer blog =
            new SampleContainer("b").port(80, "", 8081).compose("blog", "db");

    /** Returns the last row of a check of these containers. */
    private static Finding check(
            List<SampleContainer> containers, BiConsumer<Checklist, Fact<List<Publication>>> rows) {
        List<Publication> all =
                containers.stream().map(one -> one.with(OPTIONS)).toList();
        var report = Checklist.report(
                Duration.ofMinutes(1),
                list -> rows.accept(list, list.find("Docker", () -> all, found -> Finding.ok("responds"))));
        return report.rows().get(report.rows().size() - 1).finding();
    }

    private Finding dnsNames() throws IOException {
        try (MemoryEtcd etcd = new MemoryEtcd(System::nanoTime, () -> false);
                EtcdConnection connection = EtcdServer.connect(etcd.url())) {
            return check(
                    List.of(shop, blog),
                    (list, all) -> ContainerChecks.dnsNames(
                            list,
                            SampleContainer.discovery(OPTIONS).dns().orElseThrow(),
                            list.find("etcd", () -> connection, found -> Finding.ok("responds")),
                            all));
        }
    }

    @Test
    void aNameThatIsSharedOnPurposeKeepsAllRecords() throws IOException {
        var records = shop.with(OPTIONS).dns().keys();
        assertThat(dnsNames().remedy()).endsWith("#shared-names");

        shop.label("rollcall.service", "db");
        blog.label("rollcall.service", "db");

        assertThat(dnsNames().result()).isEqualTo(Finding.Result.OK);
        assertThat(shop.with(OPTIONS).dns().keys()).isEqualTo(records);
    }

    @Test
    void theClientsOfAnAccidentallySharedNameAreSentToANameThatStays() throws IOException {
        Finding finding = dnsNames();
        assertThat(finding.detail()).contains("db.shop.compose.x resolves only to this project");
        assertThat(shop.with(OPTIONS).dns().names()).contains("db.shop.compose.x");
        assertThat(blog.with(OPTIONS).dns().names()).doesNotContain("db.shop.compose.x");

        // A label also changes the name in the project, so it must not be the next step.
        assertThat(shop.label("rollcall.service", "orders").with(OPTIONS).dns().names())
                .containsExactly("orders.shop.compose.x", "orders.x");
        assertThat(finding.detail() + finding.remedy()).doesNotContain("label");
    }

    @Test
    void aPrivatePortStaysPrivate() {
        SampleContainer admin = new SampleContainer("c").port(80, "127.0.0.1", 8080);
        Finding finding = check(
                List.of(admin.label("rollcall.announce", API)),
                (list, all) -> ContainerChecks.add(list, all, List.of()));
        assertThat(finding.detail()).endsWith("only on 127.0.0.1, which other hosts cannot reach");
        assertThat(finding.remedy()).startsWith("correct the labels");

        Publication corrected = admin.label("rollcall.announce", "").with(OPTIONS);

        assertThat(corrected.problems()).isEmpty();
        assertThat(corrected.ports()).hasToString("{80=127.0.0.1:8080}");
    }

    @Test
    void aRetiredContainerNeedNotBeStarted() {
        assertThat(check(List.of(), (list, all) -> ContainerChecks.add(list, all, List.of("retired")))
                        .remedy())
                .isEqualTo("correct --container, or repeat the check while the container runs");

        Finding corrected = check(List.of(shop), (list, all) -> ContainerChecks.add(list, all, List.of("shop-db-1")));

        assertThat(corrected.result()).isEqualTo(Finding.Result.OK);
    }

    @Test
    void aFixedPortStaysWhileTheOtherServiceMoves() {
        shop.label("rollcall.announce", API);
        assertThat(portReuse("8000-8099").remedy()).endsWith("#announced-ports");

        assertThat(portReuse("21200-21299").result()).isEqualTo(Finding.Result.OK);
    }

    private Finding portReuse(String otherRange) {
        Publication fixed = shop.with(OPTIONS);
        return PortReuseCheck.of(
                List.of(fixed),
                List.of(
                        fixed.container().listed(),
                        blog.with(OPTIONS).container().listed()),
                id -> {
                    var bindings = JsonNodeFactory.instance.objectNode();
                    bindings.putArray("80/tcp")
                            .addObject()
                            .put("HostPort", id.equals(fixed.id()) ? "8080" : otherRange);
                    return Optional.of(bindings);
                });
    }
}
