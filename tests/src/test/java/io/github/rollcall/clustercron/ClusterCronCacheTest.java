package io.github.rollcall.clustercron;

import static io.github.rollcall.harness.AwsProxy.ALWAYS;
import static io.github.rollcall.harness.AwsProxy.ANY;
import static io.github.rollcall.harness.AwsProxy.instanceHealth;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import io.github.rollcall.harness.AwsProxy;
import io.github.rollcall.harness.InProcess;
import io.github.rollcall.harness.InProcess.Run;
import io.github.rollcall.harness.ToolRunner;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** What is promised of clustercron: {@code -c} and clustercron.ini. */
class ClusterCronCacheTest extends ClusterCronScene {
    private final String web = classic();

    private Path usualFile() {
        return folder.resolve(".cache/rollcall/clustercron_cache.json");
    }

    /** No test depends on the minute in which it runs, unless it says so. */
    @BeforeEach
    void keepForLong() throws IOException {
        ini();
    }

    private void ini(String... lines) throws IOException {
        List<String> all = new ArrayList<>(List.of("[cache]", "expire_time = 600"));
        all.addAll(List.of(lines));
        Files.write(folder.resolve(".clustercron.ini"), all);
    }

    private Run run(String id, String... args) {
        return on(id, "-c").args(args).run();
    }

    /** Runs, and asserts that it is master, how often AWS was asked and whether something was said. */
    private void assertAsks(int calls, String said) {
        int before = aws.calls(ANY);
        Run run = run(first, "elb", web);
        assertThat(run.exit()).as("%s", run).isZero();
        assertThat(aws.calls(ANY) - before).as("%s", run).isEqualTo(calls);
        if (said == null) {
            assertThat(run.err()).isEmpty();
        } else {
            assertThat(run.err()).startsWith("cache: error: ").contains(said).hasLineCount(1);
        }
    }

    @Test
    void runsForOneLoadBalancerAskOnceAndOthersForThemselves() throws IOException {
        String other = classic();
        String api =
                moto.targetGroup(software.amazon.awssdk.services.elasticloadbalancingv2.model.TargetTypeEnum.INSTANCE);
        String arn = moto.arn(api);
        moto.elbv2.registerTargets(r -> r.targetGroupArn(arn).targets(t -> t.id(second)));

        assertAsks(1, null);
        assertAsks(0, null);
        assertThat(run(second, "elb", web).exit()).isEqualTo(1);
        assertThat(run(second, "--explain", "elb", web).out()).contains(third + "  in service");
        assertThat(aws.calls(ANY)).isEqualTo(1);
        assertThat(run(first, "elb", other).exit()).isZero();
        assertThat(aws.calls(ANY)).isEqualTo(2);
        assertThat(run(second, "alb", arn).exit()).isZero();
        assertThat(run(second, "nlb", arn).exit()).isZero();
        assertThat(aws.calls(ANY)).isEqualTo(3);
        assertThat(run(first, "--region", "eu-west-1", "elb", web).exit())
                .as("there is none there")
                .isEqualTo(78);
        assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(usualFile())))
                .isEqualTo("rw-------");
        assertThat(PosixFilePermissions.toString(
                        Files.getPosixFilePermissions(usualFile().getParent())))
                .isEqualTo("rwx------");
    }

    @Test
    void aResponseForAnotherAccountOrEndpointIsNotUsed() {
        aws.answer("DescribeInstanceHealth", 1, instanceHealth(second, "InService", "N/A", "N/A"));
        Run otherAccount = on(first, "-c", "elb", web)
                .env("AWS_ACCESS_KEY_ID", "AKIAOTHERACCOUNT")
                .run();
        assertThat(otherAccount.exit()).isEqualTo(1);
        assertAsks(1, null);

        try (AwsProxy elsewhere = AwsProxy.before(moto)) {
            InProcess.script("ClusterCron")
                    .env("HOME", folder.toString())
                    .env("XDG_CACHE_HOME", null)
                    .args("--endpoint-url", elsewhere.url().toString(), "--aws-timeout=30s")
                    .args("--instance-id", first, "-c", "elb", web)
                    .run();
            assertThat(elsewhere.calls(ANY)).isEqualTo(1);
        }
        assertAsks(0, null);
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "\uFEFF"})
    void anIniFileIsReadAsPeopleSaveIt(String mark) throws IOException {
        String text = "[Cache]\r\nFileName = \"~/my cache.json\" ; quoted\r\nEXPIRE_TIME = 600 # ten minutes\r\n"
                + "[other]\r\nexpire_time = 0\r\n";
        Files.writeString(folder.resolve(".clustercron.ini"), mark + text);

        assertAsks(1, null);
        assertAsks(0, null);
        assertThat(folder.resolve("my cache.json")).exists();
    }

    @Test
    void theSectionHeaderIsOptional() throws IOException {
        Files.writeString(folder.resolve(".clustercron.ini"), "filename = ~/bare.json");

        assertAsks(1, null);

        assertThat(folder.resolve("bare.json")).exists();
    }

    @ParameterizedTest
    @ValueSource(strings = {"---", "some prose", "[cache", "= 5", "! comment", "max_iter 20"})
    void aStrayLineIsLoggedAndTheOtherLinesApply(String stray) throws IOException {
        Files.writeString(folder.resolve(".clustercron.ini"), "[cache]\n" + stray + "\nfilename = ~/after.json\n");

        assertAsks(1, ".clustercron.ini, line 2 is ignored");

        assertThat(folder.resolve("after.json")).exists();
    }

    @ParameterizedTest
    @ValueSource(strings = {"some prose", "<?xml version=\"1.0\"?>\n<cache/>", "{\n\"cache\": {}\n}"})
    void aFileThatIsNotAnIniFileIsRejected(String text) throws IOException {
        Files.writeString(folder.resolve(".clustercron.ini"), text);

        Run run = run(first, "elb", web);

        assertThat(run.exit()).isEqualTo(65);
        assertThat(run.err()).contains(".clustercron.ini is not a valid ini file: line ");
    }

    @Test
    void filesBeyondTheirLimitsAreNamedAndLeftAlone() throws IOException {
        assertAsks(1, null);
        Files.writeString(usualFile(), " ".repeat(5_000_000), StandardOpenOption.APPEND);
        assertAsks(1, "clustercron_cache.json: is larger than the limit of 4 MiB");
        assertThat(Files.size(usualFile())).isGreaterThan(5_000_000);

        ini("#".repeat(2_000_000));
        Run run = run(first, "elb", web);
        assertThat(run.exit()).isEqualTo(65);
        assertThat(run.err()).contains(".clustercron.ini is larger than the limit");
    }

    @Test
    void runsThatStartTogetherAskOnce() {
        aws.delay(ANY, ALWAYS, Duration.ofMillis(1_500));
        List<ToolRunner.Run> runs = new ArrayList<>();
        for (int i = 0; i < 5; i++) {
            runs.add(closedAfterwards(installedOn(first, "-c", "elb", web).start()));
        }

        runs.forEach(run -> assertThat(run.exit()).as("%s", run).isZero());

        assertThat(aws.calls(ANY)).isEqualTo(1);
    }

    @Test
    void theIniFileDecidesOptionByOption() throws IOException {
        Path file = folder.resolve("elsewhere.json");
        ini("# a comment", "; another", "[cache]", "filename: " + file, "expire_time = 0", "");

        assertAsks(1, null);
        assertAsks(1, null);
        assertThat(file).exists();
        assertThat(usualFile()).doesNotExist();

        ini("[cache]", "filename=~/elsewhere.json", "expire_time=3600");
        assertAsks(0, null);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "expire_time = soon | expire_time is invalid: 'soon' is not a duration",
                "filename = | filename is invalid: expected the name of a file",
                "filename = \"/a | filename has a quote that does not enclose",
            })
    void anIniFileThatIsMalformedIsNamedWithTheOption(String line, String said) throws IOException {
        ini("[cache]", line);

        Run run = run(first, "--on-error", "run", "elb", web);

        assertThat(run.exit()).isEqualTo(65);
        assertThat(run.err())
                .contains("/.clustercron.ini, line 4: ")
                .contains(said)
                .hasLineCount(1);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {"{", "[]", "null", "{\"entries\": \"{'ENTRY': {'time': NOW, 'members': [{}]}}\"}", "\0\1\2"})
    void aDamagedFileIsWrittenAnew(String text) throws IOException {
        assertAsks(1, null);
        Files.writeString(
                usualFile(), text.replace("ENTRY", entry()).replace("NOW", String.valueOf(System.currentTimeMillis())));

        assertAsks(1, "is damaged");
        assertAsks(0, null);
    }

    @Test
    void theOriginalReadsItAsAnAnswerThatHasExpired() throws IOException {
        assertAsks(1, null);
        // As the original does: it expects a date in every object.
        String original = """
                import datetime, json, sys
                def dated(o):
                    o["isodate"] = datetime.datetime.strptime(o["isodate"], "%Y-%m-%dT%H:%M:%S.%f")
                    return o
                kept = json.load(open(sys.argv[1]), object_hook=dated)
                print(kept["master"], kept["isodate"])
                """;

        ToolRunner.Run run = ToolRunner.command(
                        "python3", "-c", original, usualFile().toString())
                .run();

        assertThat(run.out()).as("%s", run).isEqualTo("False 1970-01-01 00:00:00\n");
    }

    @Test
    void aSystemUserWithoutAHomeIsNoErrorInAnyLanguage() {
        ToolRunner tool = ToolRunner.withoutJbang("ClusterCron")
                .aws(aws.url())
                .env("HOME", "/dev/null")
                .env("XDG_CACHE_HOME", folder.toString())
                .env("LC_ALL", "C.UTF-8")
                .args("--instance-id", first, "--aws-timeout=30s", "-c", "elb", web);

        for (String language : List.of("en", "de")) {
            ToolRunner.Run run = tool.env("LANGUAGE", language).run();
            assertThat(run.exit()).as("%s", run).isZero();
            assertThat(run.err()).isEmpty();
        }
    }

    /** It is written only once this run has the lock: by then another may have stored an answer. */
    @Test
    void theOriginalCanReadAnEmptyFileBeforeAwsHasAnswered() throws IOException {
        Files.createDirectories(usualFile().getParent());
        Files.createFile(
                usualFile(), PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rw-------")));
        HealthCache cache = new HealthCache(Map.of("HOME", folder.toString()));

        cache.get("web", () -> {
            assertThat(usualFile()).content().startsWith("{\"master\":false,\"isodate\":");
            return List.of();
        });
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "{\"master\": true, \"isodate\": \"2026-01-01T00:00:00.000000\"}",
                "{\"elb/web us-east-1\": {\"time\": 1, \"members\": []}}"
            })
    void aFileOfTheOriginalOrOf010IsReplaced(String text) throws IOException {
        assertAsks(1, null);
        Files.writeString(usualFile(), text);

        assertAsks(1, null);
        assertAsks(0, null);
    }

    @Test
    void aFileThatIsNoCacheIsLeftAlone() throws IOException {
        Path notes = Files.writeString(folder.resolve("notes.txt"), "my notes");
        ini("filename = " + notes);

        assertAsks(1, "is not clustercron's cache");

        assertThat(notes).hasContent("my notes");
    }

    private String entry() throws IOException {
        JsonObject whole = JsonParser.parseString(Files.readString(usualFile())).getAsJsonObject();
        return JsonParser.parseString(whole.get("entries").getAsString())
                .getAsJsonObject()
                .keySet()
                .iterator()
                .next();
    }

    @Test
    void anAnswerThatDoesNotKnowAMembersHealthIsNotKept() throws IOException {
        aws.answer("DescribeInstanceHealth", 1, instanceHealth(first, "Unknown", "ELB", "A transient error."));

        int before = aws.calls(ANY);

        Run run = run(first, "elb", web);

        assertThat(run.exit()).as("%s", run).isZero();
        assertThat(run.err())
                .contains("AWS cannot determine its health right now")
                .hasLineCount(1);
        assertThat(aws.calls(ANY) - before).isEqualTo(2);
        assertAsks(0, null);
    }

    @Test
    void anAnswerFromTheFutureIsNoAnswer() throws IOException {
        assertAsks(1, null);
        String text = Files.readString(usualFile());
        Files.writeString(usualFile(), text.replaceFirst("(time\\W+)\\d+", "$19999999999999"));

        assertAsks(1, null);
    }

    @Test
    void anAnswerOfTheMinuteBeforeIsNoAnswer() throws IOException {
        assertAsks(1, null);
        String text = Files.readString(usualFile());
        long lastMinute = System.currentTimeMillis() / 60_000 * 60_000 - 1;
        Files.writeString(usualFile(), text.replaceFirst("(time\\W+)\\d+", "$1" + lastMinute));
        assertAsks(0, null);

        ini("expire_time = 59");
        assertAsks(1, null);
    }

    // --- other users

    @Test
    void anIniFileThatOthersCanWriteToIsIgnored() throws IOException {
        Files.setAttribute(folder.resolve(".clustercron.ini"), "unix:mode", 0666);

        assertAsks(1, "/.clustercron.ini is ignored: can be written to by others");
    }

    @Test
    void aSymbolicLinkIsNotFollowed() throws IOException {
        Path target = Files.writeString(folder.resolve("precious"), "untouched");
        Files.createDirectories(usualFile().getParent());
        Files.createSymbolicLink(usualFile(), target);

        assertAsks(1, "symbolic links");

        assertThat(target).hasContent("untouched");
        assertThat(usualFile()).isSymbolicLink();
    }

    @Test
    void aFileOfAnotherUserIsNotTrusted() throws IOException {
        assumeTrue(System.getProperty("user.name").equals("root"), "only root can give files away");
        assertAsks(1, null);
        Files.setAttribute(usualFile(), "unix:uid", 65534);

        assertAsks(1, "belongs to another user");

        assertThat(Files.getAttribute(usualFile(), "unix:uid")).isEqualTo(65534);
    }

    @Test
    void aFileThatOthersCanWriteToIsNotTrusted() throws IOException {
        assertAsks(1, null);
        Files.setPosixFilePermissions(usualFile(), PosixFilePermissions.fromString("rw-rw-rw-"));

        assertAsks(1, "can be written to by others");
    }

    @Test
    void aFileThatCannotBeWrittenIsSaidToBe() throws IOException {
        ini("[cache]", "filename = /proc/nowhere/cache.json");
        assertAsks(1, "/proc/nowhere");

        Files.createDirectory(folder.resolve("folder"));
        ini("[cache]", "filename = " + folder.resolve("folder"));
        assertAsks(1, "Is a directory");
    }

    @Test
    void aLockThatIsHeldForTooLongIsNotWaitedFor() throws IOException {
        ini("[cache]", "max_iter = 1");
        assertAsks(1, null);
        String hold = """
                import fcntl, sys, time
                f = open(sys.argv[1], "r+")
                fcntl.lockf(f, fcntl.LOCK_EX)
                print("held", file=sys.stderr, flush=True)
                time.sleep(300)
                """;
        closedAfterwards(ToolRunner.command("python3", "-c", hold, usualFile().toString())
                        .start())
                .says("held");

        assertAsks(1, "is still locked by another run after 1s");
    }
}
