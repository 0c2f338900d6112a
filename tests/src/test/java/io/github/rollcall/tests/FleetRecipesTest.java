package io.github.rollcall.tests;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.bertramlabs.plugins.hcl4j.HCLParser;
import io.github.rollcall.harness.IamPolicy;
import io.github.rollcall.harness.Moto;
import io.github.rollcall.harness.Servers;
import io.github.rollcall.harness.Tier;
import io.github.rollcall.harness.ToolRunner;
import io.github.rollcall.harness.ToolRunner.Run;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import software.amazon.awssdk.services.ec2.model.Subnet;
import software.amazon.awssdk.services.s3.S3Client;

/** {@code examples/terraform} and {@code examples/cloudformation}: a group that founds, joins and leaves an etcd cluster. */
class FleetRecipesTest {
    private static final Path EXAMPLES = ToolRunner.root().resolve("examples");
    private static final Path STACK = EXAMPLES.resolve("cloudformation/etcd-in-group.yaml");
    /** Matches a lifecycle hook's name, transition and default result in either language. */
    private static final String HOOK_VALUES =
            "(?:LifecycleHookName: |_hook \\{\\s+name += \"|:EC2_INSTANCE_|Result: |_result += \")(\\w+)";
    /** Makes a stack in moto, whose group's name it prints. */
    private static final String CREATE = """
            import boto3, sys
            image, subnet, group, file, url = sys.argv[1:]
            stack = boto3.client("cloudformation", endpoint_url=url)
            stack.create_stack(StackName="etcd", TemplateBody=open(file).read(), Capabilities=["CAPABILITY_IAM"], Parameters=[
                {"ParameterKey": "ImageId", "ParameterValue": image}, {"ParameterKey": "SubnetIds", "ParameterValue": subnet},
                {"ParameterKey": "SecurityGroupIds", "ParameterValue": group}])
            print({o["OutputKey"]: o["OutputValue"] for o in stack.describe_stacks()["Stacks"][0]["Outputs"]}["Group"])
            """;

    private static String cloudConfig() throws Exception {
        return Files.readString(EXAMPLES.resolve("cloud-init/etcd-in-group.yaml"));
    }

    @Test
    void terraformParsesAndRefersOnlyToWhatItHas() throws Exception {
        String text = Files.readString(EXAMPLES.resolve("terraform/main.tf"));

        Map<?, ?> parsed = new HCLParser().parse(text, true);

        Map<?, ?> resources = (Map<?, ?>) parsed.get("resource");
        assertThat(resources.keySet().stream().map(String::valueOf).collect(Collectors.toSet()))
                .isEqualTo(Set.of(
                        "aws_s3_bucket",
                        "aws_s3_bucket_public_access_block",
                        "aws_s3_bucket_versioning",
                        "aws_s3_bucket_lifecycle_configuration",
                        "aws_iam_role",
                        "aws_iam_role_policy",
                        "aws_iam_instance_profile",
                        "aws_launch_template",
                        "aws_autoscaling_group"));
        Set<String> variables = ((Map<?, ?>) parsed.get("variable"))
                .keySet().stream().map(String::valueOf).collect(Collectors.toSet());
        assertThat(text.lines()
                        .flatMap(line -> Pattern.compile("var\\.(\\w+)")
                                .matcher(line)
                                .results()
                                .map(found -> found.group(1)))
                        .collect(Collectors.toSet()))
                .isEqualTo(variables);
        assertThat(text.lines()
                        .flatMap(line -> Pattern.compile("\\b(data\\.)?(aws_\\w+)\\.(\\w+)")
                                .matcher(line)
                                .results()
                                .map(found -> (found.group(1) == null ? "resource" : "data") + " \"" + found.group(2)
                                        + "\" \"" + found.group(3) + "\""))
                        .toList())
                .isNotEmpty()
                .allSatisfy(reference -> assertThat(text).contains(reference + " {"));
        assertThat(text).as("China's and GovCloud's ARNs begin otherwise").doesNotContain("arn:aws:");
    }

    @Test
    void linterFindsNothingWrongWithTheStack() {
        Path linter = Path.of(Servers.pythonOfMoto()).resolveSibling("cfn-lint");
        Run run = ToolRunner.command(Files.isExecutable(linter) ? linter.toString() : "cfn-lint", STACK.toString())
                .start();

        assertThat(run.exit(ToolRunner.LONG_PATIENCE)).as("%s", run).isZero();
    }

    @Test
    void stackMakesAGroupWithTheUserData() throws Exception {
        try (Moto moto = Moto.start()) {
            String subnet = moto.ec2.describeSubnets().subnets().get(0).subnetId();
            String security =
                    moto.ec2.describeSecurityGroups().securityGroups().get(0).groupId();
            Run run = ToolRunner.command(Servers.pythonOfMoto(), "-c", CREATE)
                    .args(
                            "ami-12c6146b",
                            subnet,
                            security,
                            STACK.toString(),
                            moto.url().toString())
                    .env("AWS_DEFAULT_REGION", Moto.REGION)
                    .run();
            assertThat(run.exit()).as("%s", run).isZero();

            String group = run.out().strip();
            assertThat(moto.group(group)).hasSize(3);
            String bucket = moto.client(S3Client.builder())
                    .listBuckets()
                    .buckets()
                    .get(0)
                    .name();
            String template = moto.scaling
                    .describeAutoScalingGroups(r -> r.autoScalingGroupNames(group))
                    .autoScalingGroups()
                    .get(0)
                    .launchTemplate()
                    .launchTemplateId();
            String userData = moto.ec2
                    .describeLaunchTemplateVersions(r -> r.launchTemplateId(template))
                    .launchTemplateVersions()
                    .get(0)
                    .launchTemplateData()
                    .userData();
            assertThat(new String(Base64.getDecoder().decode(userData), StandardCharsets.UTF_8))
                    .isEqualTo(withBackups("s3://" + bucket + "/etcd"))
                    .contains("\n      ROLLCALL_BACKUP_URL=s3://" + bucket, "\n      ROLLCALL_START_OPTIONS=");
        }
    }

    @Test
    @Tag(Tier.LONG)
    void theCommandInTheStacksHeaderCreatesTheGroup(@TempDir Path folder) throws Exception {
        String cli = ToolRunner.command("sh", "-c", "aws --version").run().out();
        assumeTrue(cli.startsWith("aws-cli/"), "the AWS CLI is not on the PATH");
        Files.copy(STACK, folder.resolve("cloudformation-etcd-in-group.yaml"));
        try (Moto moto = Moto.start()) {
            List<Subnet> subnets = moto.ec2.describeSubnets().subnets();
            String security =
                    moto.ec2.describeSecurityGroups().securityGroups().get(0).groupId();
            String command = all("(?s)(aws cloudformation deploy.*?sg-\\.\\.\\.)", Files.readString(STACK))
                    .get(0)
                    .replace("\n#", "\n")
                    .replace("ami-...", "ami-12c6146b")
                    .replaceFirst("subnet-\\.\\.\\.", subnets.get(0).subnetId())
                    .replace("subnet-...", subnets.get(1).subnetId())
                    .replace("sg-...", security);

            // Older versions of the CLI ignore AWS_ENDPOINT_URL.
            Run run = ToolRunner.command("sh", "-c", command + " --endpoint-url " + moto.url())
                    .env("AWS_DEFAULT_REGION", Moto.REGION)
                    .start(folder, "");

            assertThat(run.exit(ToolRunner.LONG_PATIENCE)).as("%s", run).isZero();
            assertThat(moto.scaling.describeAutoScalingInstances().autoScalingInstances())
                    .hasSize(3);
        }
    }

    /** This test reads the stack's text, because moto does not create a stack's hooks. */
    @Test
    void bothRecipesAbandonAFailedJoinAndContinueAfterAFailedLeave() throws Exception {
        for (Path recipe : List.of(STACK, EXAMPLES.resolve("terraform/main.tf"))) {
            assertThat(all(HOOK_VALUES, withoutComments(recipe)))
                    .as("%s", recipe)
                    .containsExactly("join", "LAUNCHING", "ABANDON", "leave", "TERMINATING", "CONTINUE");
        }
    }

    @Test
    void terraformGrantsTheInstancesExactlyTheActionsOfTheIamExamples() throws Exception {
        String terraform = withoutComments(EXAMPLES.resolve("terraform/main.tf"));
        List<String> policies = new ArrayList<>();
        for (String policy : all("(?s)resource \"aws_iam_role_policy\" (.*?)\n}", terraform)) {
            assertThat(policy).containsPattern("role += aws_iam_role.etcd.id");
            policies.add(policy);
            for (String file : all("file\\(\"\\$\\{path.module}/([^\"]+)", policy)) {
                policies.add(Files.readString(EXAMPLES.resolve("terraform").resolve(file)));
            }
        }

        assertGrantsTheExamples(String.join("\n", policies));
        assertThat(terraform).contains("= aws_iam_role.etcd.name", "= aws_iam_instance_profile.etcd.arn");
    }

    @Test
    void stackGrantsTheInstancesExactlyTheActionsOfTheIamExamples() throws Exception {
        String stack = withoutComments(STACK);

        assertGrantsTheExamples(String.join("\n", all("(?s)\n +Policies:\n(.*?)\n  \\w", stack)));
        assertThat(stack).contains("- !Ref Role\n", "Arn: !GetAtt Profile.Arn\n");
    }

    /** {@code WebGroupRecipeTest} compares the policy's actions with the tool's requests. */
    @Test
    void webGroupWritesOnlyToItsOwnResourcesAndAbandonsAFailedLaunch() throws Exception {
        String terraform = withoutComments(EXAMPLES.resolve("terraform/web/main.tf"));
        IamPolicy policy = IamPolicy.parse(Files.readString(EXAMPLES.resolve("terraform/web/policy.json")));

        assertThat(policy.actions())
                .filteredOn(action -> !action.contains(":Describe"))
                .isNotEmpty()
                .allMatch(action -> policy.allows(
                        action, action.startsWith("autoscaling:") ? "${group_arn}" : "${target_group_arn}", Map.of()))
                .noneMatch(action -> policy.allows(action, "another", Map.of()));
        assertThat(terraform)
                .contains("= aws_iam_role.web.id", "= aws_iam_role.web.name", "= aws_iam_instance_profile.web.arn");
        assertThat(all(HOOK_VALUES, terraform))
                .containsExactly("ready", "LAUNCHING", "ABANDON", "drain", "TERMINATING", "CONTINUE");
    }

    private static void assertGrantsTheExamples(String policies) {
        assertThat(all("Effect\\W+(\\w+)", policies)).containsOnly("Allow");
        assertThat(all("[\" ](\\w+:[A-Z*][\\w*]*)", policies))
                .hasSameElementsAs(IamPolicy.of("etcd-aws-cluster", "etcd-backups", "lifecycle-hooks")
                        .actions());
    }

    private static String withoutComments(Path file) throws Exception {
        return Files.readString(file).replaceAll("(?m)^ *#.*\n", "");
    }

    private static List<String> all(String regex, String text) {
        return Pattern.compile(regex)
                .matcher(text)
                .results()
                .map(found -> found.group(1))
                .toList();
    }

    /** Returns the user data with the changes that the Terraform example makes to it. */
    private static String withBackups(String url) throws Exception {
        return cloudConfig().replace("#ROLLCALL_", "ROLLCALL_").replace("s3://BUCKET/PREFIX", url);
    }
}
