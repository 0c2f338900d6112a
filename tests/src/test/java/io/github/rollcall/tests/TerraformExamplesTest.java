package io.github.rollcall.tests;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.github.rollcall.harness.IamPolicy;
import io.github.rollcall.harness.InProcess;
import io.github.rollcall.harness.MetadataServer;
import io.github.rollcall.harness.Moto;
import io.github.rollcall.harness.Servers;
import io.github.rollcall.harness.Tier;
import io.github.rollcall.harness.ToolRunner;
import io.github.rollcall.harness.ToolRunner.Run;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import software.amazon.awssdk.services.autoscaling.model.LifecycleHook;
import software.amazon.awssdk.services.ec2.model.Subnet;

/** Applies the Terraform examples to moto with the real AWS provider, using the commands in their headers. */
@Tag(Tier.LONG)
class TerraformExamplesTest {
    private static final Path CONDA = Servers.cache().resolve("conda");
    private static final Path PLUGINS = CONDA.resolve("terraform-provider-aws/plugins");
    private static final String POLICY = """
            import boto3, json, sys
            print(json.dumps(boto3.client("iam").get_role_policy(RoleName=sys.argv[1], PolicyName=sys.argv[2])["PolicyDocument"]))
            """;
    private static final String TOPIC = "arn:aws:sns:us-east-1:123456789012:operations";

    @TempDir
    private Path folder;

    private Moto moto;
    private Path module;

    @BeforeEach
    void copyTheExamples() {
        assumeTrue(Files.isDirectory(PLUGINS), "no Terraform: run tests/servers terraform terraform-provider-aws");
        moto = Moto.start();
        module = folder;
        sh("cp -r '" + ToolRunner.root().resolve("examples") + "'/* .");
    }

    @AfterEach
    void stopMoto() {
        if (moto != null) {
            moto.close();
        }
    }

    @Test
    void theEtcdGroupGetsItsHooksAndABucketThatTheToolAccepts() throws IOException {
        apply("terraform", "etcd-in-group.yaml", "");

        String url = sh("terraform output -raw backup_url");
        assertThat(moto.group(sh("terraform output -raw group"))).hasSize(3);
        assertThat(hooks("etcd")).containsExactlyInAnyOrder("join ABANDON", "leave CONTINUE");
        assertThat(userData("etcd"))
                .contains("\n      ROLLCALL_BACKUP_URL=" + url + "\n", "\n      ROLLCALL_START_OPTIONS=")
                .contains("--launch-hook join --termination-hook leave");
        String objects = url.replace("s3://", "arn:aws:s3:::") + "/backup.db";
        assertThat(policy("etcd", "backups").allows("s3:PutObject", objects, Map.of()))
                .isTrue();
        InProcess.Run list = InProcess.script("etcd-aws-cluster")
                .aws(moto.url())
                .args("--list-backups", "--backup-url", url)
                .run();
        assertThat(list.exit()).as("%s", list).isZero();
    }

    @Test
    void anInstanceOfARenamedWebGroupRegistersInItsTargetGroup() throws IOException {
        String commands = apply("terraform/web", "elb-presence-hooks.yaml", " -var name=shop -var 'alarm_actions=[]'");

        assertThat(hooks("shop")).containsExactlyInAnyOrder("ready ABANDON", "drain CONTINUE");
        assertThat(userData("shop")).contains("TARGET_GROUP=shop\n", "--launch-hook ready --termination-hook drain");
        assertThat(policy("shop", "elb-presence")
                        .allows("elasticloadbalancing:RegisterTargets", moto.arn("shop"), Map.of()))
                .isTrue();
        // moto lacks the CBOR protocol in which the provider calls CloudWatch, so the alarm is only planned.
        String plan =
                sh(commands.replace("terraform apply", "terraform plan") + " -var name=shop -refresh=false -no-color");
        assertThat(plan.replaceAll(" +", " "))
                .contains("healthy_hosts[0] will be created", TOPIC, " threshold = 3")
                .contains("\"LoadBalancer\" = \"app/shop/", "\"TargetGroup\" = \"targetgroup/shop/");
        String id = moto.group("shop").get(0);
        try (MetadataServer metadata = MetadataServer.of(id, moto.privateIp(id))) {
            InProcess.Run run = InProcess.script("elb-presence")
                    .aws(moto.url())
                    .on(metadata)
                    .env("TARGET_GROUP", "shop")
                    .args("--register-only")
                    .run();
            assertThat(run.exit()).as("%s", run).isZero();
        }
        assertThat(moto.targets("shop")).singleElement().asString().startsWith(id);
    }

    /** Runs the header's commands with moto's IDs, and returns them. The user data is copied instead of downloaded. */
    private String apply(String example, String userData, String options) throws IOException {
        module = folder.resolve(example);
        Files.copy(folder.resolve("cloud-init").resolve(userData), module.resolve(userData));
        List<Subnet> subnets = moto.ec2.describeSubnets().subnets();
        String group = moto.ec2.describeSecurityGroups().securityGroups().get(0).groupId();
        String header = Files.readString(module.resolve("main.tf"));
        String commands = header.substring(header.indexOf("#   terraform init"), header.indexOf("\"sg-...\"]'") + 10)
                .replaceAll("(?m)^#", "")
                .replace("terraform init", "terraform init -plugin-dir=" + PLUGINS)
                .replace("ami-...", "ami-12c6146b")
                .replace("vpc-...", subnets.get(0).vpcId())
                .replace("subnet-...", subnets.get(0).subnetId())
                .replace(", ...", ", \"" + subnets.get(1).subnetId() + "\"")
                .replace("arn:aws:sns:...", TOPIC)
                .replace("sg-...", group);

        assertThat(sh(commands + options + " -auto-approve -no-color")).contains("Apply complete!");
        return commands;
    }

    private String sh(String commands) {
        return succeed(ToolRunner.command("sh", "-ec", commands));
    }

    private String succeed(ToolRunner command) {
        Run run = command.aws(moto.url())
                .env("PATH", CONDA.resolve("terraform/bin") + ":" + System.getenv("PATH"))
                .env("HOME", folder.toString())
                .env("TF_CLI_CONFIG_FILE", "/dev/null")
                .env("CHECKPOINT_DISABLE", "1")
                .env("AWS_DEFAULT_REGION", Moto.REGION)
                .env("AWS_EC2_METADATA_DISABLED", "true")
                // The provider puts a prefix before the host name of some endpoints. These requests must also reach
                // only moto.
                .env("HTTP_PROXY", moto.url().toString())
                .env("HTTPS_PROXY", moto.url().toString())
                .env("NO_PROXY", "127.0.0.1")
                .start(module, "");
        assertThat(run.exit(ToolRunner.LONG_PATIENCE)).as("%s", run).isZero();
        return run.out().strip();
    }

    private IamPolicy policy(String role, String name) {
        return IamPolicy.parse(succeed(ToolRunner.command(Servers.pythonOfMoto(), "-c", POLICY, role, name)));
    }

    private List<String> hooks(String group) {
        List<LifecycleHook> hooks = moto.scaling
                .describeLifecycleHooks(r -> r.autoScalingGroupName(group))
                .lifecycleHooks();
        return hooks.stream()
                .map(hook -> hook.lifecycleHookName() + " " + hook.defaultResult())
                .toList();
    }

    private String userData(String template) {
        String encoded = moto.ec2
                .describeLaunchTemplateVersions(r -> r.launchTemplateName(template))
                .launchTemplateVersions()
                .get(0)
                .launchTemplateData()
                .userData();
        return new String(Base64.getDecoder().decode(encoded), UTF_8);
    }
}
