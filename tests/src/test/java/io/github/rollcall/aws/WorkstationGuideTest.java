package io.github.rollcall.aws;

import static org.assertj.core.api.Assertions.assertThat;

import io.github.rollcall.harness.InProcess;
import io.github.rollcall.harness.Moto;
import io.github.rollcall.harness.Programs;
import io.github.rollcall.harness.ToolRunner;
import java.io.IOException;
import java.nio.file.Files;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Queue;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import software.amazon.awssdk.services.elasticloadbalancingv2.model.TargetTypeEnum;
import software.amazon.awssdk.services.s3.S3Client;

/**
 * Runs every block of the guide in order. A stand-in for JBang's installer provides a {@code jbang} that starts this checkout's tools.
 * {@code PublishTest} runs a real catalog.
 */
class WorkstationGuideTest extends SignInScene {
    /** The lines that have changed the variables of the reader's terminal. */
    private final StringBuilder variables = new StringBuilder();

    private static String start(String script) {
        return Stream.of(ToolRunner.withoutJbang(script).words())
                .map(word -> "'" + word.replace("'", "'\\''") + "'")
                .collect(Collectors.joining(" ", "exec ", " \"$@\""));
    }

    private void standInForDownloads() throws IOException {
        Programs.write(
                home.resolve("jbang"),
                "#!/bin/sh\ntool=$1\nshift\ncase $tool in\nshell@OWNER/REPO/catalog) %s ;;\nrollcall@OWNER/REPO/catalog) %s ;;\nesac\nexit 2\n"
                        .formatted(start("Shell"), start("RollcallCommand")));
        Programs.write(home.resolve("bin/curl"), "#!/bin/sh\necho '[ \"$*\" = \"app setup\" ] && mv ~/jbang ~/bin'\n");
        if (!hasCli(true)) {
            signIn("session", VALID);
            Programs.write(home.resolve("bin/aws"), "#!/bin/sh\n[ \"$AWS_PROFILE $*\" = 'prod sso login' ]\n");
        }
    }

    private String run(Moto moto, String block) throws IOException {
        String command = block.startsWith("$ ") ? block.substring(2, block.indexOf('\n')) : block;
        ToolRunner.Run run = here(ToolRunner.command(
                        "bash", "-o", "pipefail", "-c", "PATH=~/bin:$PATH; " + variables + command))
                .aws(moto.url())
                .env("XDG_STATE_HOME", home.toString())
                .env("BROWSER", browser())
                .run();
        assertThat(run.exit()).as("%s", run).isZero();
        command.lines()
                .filter(line -> line.matches("(export|unset) .*"))
                .forEach(line -> variables.append(line + "\n"));
        return run.out();
    }

    @Test
    void theCommandsWorkAsTheyArePrinted() throws IOException {
        write(".aws/config", config + "[profile prod]|sso_session = corp|" + SSO);
        standInForDownloads();
        try (Moto moto = Moto.start()) {
            moto.targetGroup("api", TargetTypeEnum.INSTANCE);
            List<String> ids = Stream.generate(() -> moto.instance().instanceId())
                    .limit(2)
                    .sorted()
                    .toList();
            ids.forEach(id -> moto.elbv2.registerTargets(
                    request -> request.targetGroupArn(moto.arn("api")).targets(target -> target.id(id))));
            moto.ec2.createTags(request ->
                    request.resources(ids.get(0)).tags(tag -> tag.key("Name").value("web-3")));
            moto.client(S3Client.builder().forcePathStyle(true)).createBucket(request -> request.bucket("jobs"));
            InProcess.Run job = InProcess.script("ClusterCron")
                    .aws(moto.url())
                    .args(
                            "--aws-timeout=60s",
                            "--instance-id",
                            ids.get(0),
                            "--job=backup",
                            "--store=s3://jobs/cron",
                            "alb",
                            "api",
                            "true")
                    .run();
            assertThat(job.exit()).as("%s", job).isZero();
            String guide = Files.readString(ToolRunner.root().resolve("docs/guides/workstation.md"))
                    .replace("i-0123456789abcdef0", ids.get(0))
                    .replace("i-0fedcba9876543210", ids.get(1))
                    .replace("BUCKET/PREFIX", "jobs/cron");
            Queue<String> blocks = Pattern.compile("(?s)```\\w+\n(.*?)```")
                    .matcher(guide)
                    .results()
                    .map(block -> block.group(1))
                    .collect(Collectors.toCollection(ArrayDeque::new));

            run(moto, blocks.remove());
            assertThat(run(moto, blocks.remove())).startsWith("rollcall ");
            run(moto, blocks.remove());
            assertThat(run(moto, blocks.remove())).containsPattern("jobs +ok +1 job");
            run(moto, blocks.remove());
            assertThat(moto.targets("api")).containsExactly(ids.get(1) + ":8080");
            run(moto, blocks.remove());
            assertThat(moto.targets("api")).hasSize(2);
            String members = blocks.remove();
            assertThat(run(moto, members)).isEqualTo(members.substring(members.indexOf('\n') + 1));
            assertThat(blocks).isEmpty();
            assertThat(services.paths())
                    .filteredOn("/federation/credentials"::equals)
                    .hasSize(4);
        }
    }
}
