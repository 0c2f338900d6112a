package io.github.rollcall.etcdcluster.model;

import static org.assertj.core.api.Assertions.assertThat;

import io.github.rollcall.compatibility.Release;
import io.github.rollcall.etcdcluster.backup.ModelProduct;
import io.github.rollcall.etcdcluster.model.ModelRelease.Member;
import io.github.rollcall.etcdcluster.model.ModelRelease.Site;
import io.github.rollcall.etcdcluster.model.StoreLife.Event;
import io.github.rollcall.etcdcluster.model.StoreLife.Fault;
import io.github.rollcall.etcdcluster.model.StoreLife.Version;
import io.github.rollcall.harness.Tier;
import io.github.rollcall.harness.ToolRunner;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Path;
import java.util.List;
import java.util.OptionalInt;
import java.util.Set;
import java.util.spi.ToolProvider;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/** Runs the model with the real library of version 0.4.0: as the writer of a store, and to prove that the model finds its faults. */
@Tag(Tier.SLOW)
class ReleaseModelTest {
    private static ModelRelease release040;

    @BeforeAll
    static void loadRelease(@TempDir Path classes) throws Exception {
        Path library = Release.V0_4_0.library();
        Path testClasses = Path.of(ModelBucket.class
                .getProtectionDomain()
                .getCodeSource()
                .getLocation()
                .toURI());
        Path source = ToolRunner.root().resolve("tests/src/test/resources/model/Model040.java");
        StringWriter messages = new StringWriter();
        PrintWriter out = new PrintWriter(messages, true);
        String path = library + ":" + testClasses;
        int exit = ToolProvider.findFirst("javac")
                .orElseThrow()
                .run(out, out, "-proc:none", "-cp", path, "-d", classes.toString(), source.toString());
        assertThat(exit).as("%s", messages).isZero();
        ClassLoader shared = new ClassLoader(ModelBucket.class.getClassLoader()) {
            @Override
            protected Class<?> loadClass(String name, boolean resolve) throws ClassNotFoundException {
                if (name.startsWith("io.github.rollcall.") && !name.startsWith(ModelBucket.class.getPackageName())) {
                    throw new ClassNotFoundException(name);
                }
                return super.loadClass(name, resolve);
            }
        };
        URL[] urls = {
            classes.toUri().toURL(),
            library.toUri().toURL(),
            testClasses.toUri().toURL()
        };
        release040 = new URLClassLoader(urls, shared)
                .loadClass("io.github.rollcall.etcdcluster.backup.Model040")
                .asSubclass(ModelRelease.class)
                .getConstructor()
                .newInstance();
    }

    @ParameterizedTest
    @EnumSource(names = {"V0_3_0", "V0_4_0"})
    void storesThatVersion040WroteGiveTheRightData(Version first) {
        StoreModelTest.assertNoFaults(first, release040);
    }

    @Test
    void aMixedFleetRestoresItsNewestBackup() {
        ModelRelease product = ModelProduct.current();
        Site group = new Site("prod", "us-east-1", "1");
        ModelBucket bucket = new ModelBucket();
        String newest = StoreModelTest.backUp(product, bucket, group, 1, 5);
        release040.recordRestore(bucket, group, new Member(2, 5, "i-2"), newest);
        for (int revision = 6; revision <= 11; revision++) {
            newest = StoreModelTest.backUp(revision == 7 ? product : release040, bucket, group, 2, revision);
        }

        assertThat(release040.restore(bucket, group, Set.of())).isEqualTo(newest);
        assertThat(product.restore(bucket, group, Set.of())).isEqualTo(newest);
        assertThat(product.drillAndCheck(bucket, group, Set.of())).containsOnly(newest);
    }

    @ParameterizedTest
    @CsvSource({
        "PRODUCT, BACK_UP NAMESAKE,                WRONG_DATA",
        "V0_3_0,  BACK_UP LOSE_EVERYTHING UPGRADE, PRUNING_CHANGES_THE_ANSWER",
        "PRODUCT, BACK_UP RENAME COPY_STORE,       COPYING_CHANGES_THE_ANSWER",
        "PRODUCT, BACK_UP MOVE_INSTANCES,          FALSE_WARNING"
    })
    void theModelFindsTheFaultsOfVersion040(Version first, String names, Fault fault) {
        List<Event> events = Stream.of(names.split(" ")).map(Event::valueOf).toList();

        OptionalInt seed = IntStream.range(0, 50)
                .filter(tried -> new StoreLife(tried, first, release040, release040)
                        .run(events)
                        .containsKey(fault))
                .findFirst();

        assertThat(seed).as("a life with this fault").isPresent();
        assertThat(new StoreLife(seed.getAsInt(), first, release040, ModelProduct.current()).run(events))
                .isEmpty();
    }
}
