package io.github.rollcall.maintenance.cordon;

import static org.assertj.core.api.Assertions.assertThat;

import io.github.rollcall.compatibility.Format;
import io.github.rollcall.harness.aws.Balancer;
import io.github.rollcall.harness.aws.StrictAws;
import io.github.rollcall.loadbalancer.internal.cordon.Cordon;
import io.github.rollcall.script.Registration;
import io.github.rollcall.script.SimulatedScripts;
import io.github.rollcall.script.SimulatedScripts.Result;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Converts the files in which earlier releases recorded the members that they took out. */
class RecordFilesTest {
    @TempDir
    private Path state;

    private final SimulatedScripts world = new SimulatedScripts();
    private final StrictAws aws = world.aws;
    private final Balancer web = aws.classic("web").with("i-2");
    private Path folder;

    @BeforeEach
    void start() throws IOException {
        folder = Files.createDirectory(state.resolve(StrictAws.REGION));
        world.useRecordFiles(state);
    }

    @AfterEach
    void stop() {
        world.close();
    }

    private Path record(String... fields) throws IOException {
        return Files.writeString(folder.resolve("a.properties"), """
                place=elb/web
                id=i-1
                port=
                intent=TEMPORARY
                wasHealthy=true
                isReturning=false
                since=2025-12-31T00:00:00Z
                """ + String.join("\n", fields));
    }

    private String list() {
        Result run = world.run(rc -> rc.members("elb/web"));
        assertThat(run.exit()).as("%s", run).isZero();
        return run.err();
    }

    @ParameterizedTest
    @EnumSource(from = "V7", to = "V8")
    void eachOptionalFieldOfTheSampleIsConverted(Format format) throws IOException {
        try (Stream<Path> files = Files.list(format.sample().resolve("members-out-with-fields"))) {
            for (Path file : files.toList()) {
                Files.copy(file, folder.resolve(file.getFileName()));
            }
        }
        Balancer api = aws.ipTargetGroup("api").with("10.0.0.3");
        List.of(1, 2, 4).forEach(n -> aws.instance("i-" + n).addresses("10.0.0." + n));

        assertThat(world.open().leftOut("tg/api")).map(Registration::id).containsExactly("10.0.0.2", "10.0.0.4");

        assertThat(folder).isEmptyDirectory();
        assertThat(aws.instance("i-1").cordons())
                .singleElement()
                .matches(cordon -> cordon.kind() == Cordon.Kind.LASTING && !cordon.coversInstance());
        assertThat(aws.instance("i-2").cordons().getFirst().origin().task()).isEqualTo(new Cordon.Task.Job("patch"));
        List.of("i-1", "i-2", "i-4").forEach(world.open()::putBack);
        assertThat(api.registered()).hasSize(4);
    }

    @Test
    void aFileThatCannotBecomeACordonNamesTheCallAndStays() throws IOException {
        Path file = record();
        aws.deny("CreateTags");
        assertThat(list()).contains(file.toString(), "rc.putBack(List.of(Registration.of(\"elb/web\", \"i-1\"))");
        assertThat(file).exists();
        assertThat(world.run(rc -> rc.putBack("i-1")).exit()).isEqualTo(78);

        world.open().putBack(List.of(Registration.of("elb/web", "i-1")), SimulatedScripts.TIMEOUT);

        assertThat(list()).isEmpty();
        assertThat(file).doesNotExist();
        assertThat(web.state("i-1")).isEqualTo(Balancer.State.HEALTHY);
    }

    @Test
    void theFileOfAnotherAccountIsNeitherUsedNorDeleted() throws IOException {
        aws.foreign("i-1");
        Path classic = record();
        assertThat(list()).contains("no such instance in this account");
        assertThat(classic).exists();

        Path group = record(
                "place=" + aws.targetGroup("api").arn().replace("123456789012", "210987654321"), "id=i-3", "port=8080");
        assertThat(list()).isEmpty();
        assertThat(group).exists();
        assertThat(aws.calls("CreateTags")).isEmpty();
    }

    @Test
    void aRecordThatNoLongerAppliesCordonsNothing() throws IOException {
        aws.instance("i-3").state("terminated");
        for (String fields : List.of("id=i-2", "id=i-3", "intent=INDEFINITE\nsince=2025-11-01T00:00:00Z")) {
            Path file = record(fields);

            assertThat(list()).doesNotContain("warning");

            assertThat(file).doesNotExist();
        }
        assertThat(aws.calls("CreateTags")).isEmpty();
    }

    @Test
    void aDamagedFileIsNamed() throws IOException {
        Path file = record("port=\\u12");

        assertThat(list()).contains("cannot convert " + file);
    }
}
