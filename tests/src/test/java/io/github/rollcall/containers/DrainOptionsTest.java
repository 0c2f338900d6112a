package io.github.rollcall.containers;

import static org.assertj.core.api.Assertions.assertThat;

import io.github.rollcall.aws.AwsOptions;
import io.github.rollcall.ec2.IdentityOptions;
import io.github.rollcall.harness.InProcess;
import io.github.rollcall.lifecycle.HookOptions;
import io.github.rollcall.lifecycle.LeaveOptions;
import io.github.rollcall.tool.Tool;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** Tests which options of AWS are reported as having no effect. */
class DrainOptionsTest {
    @Command(name = "plain")
    static class Plain extends Tool {
        @Mixin
        DrainOptions drain;

        @Mixin
        AwsOptions aws = new AwsOptions.WithProfile();

        @Override
        public Integer call() {
            drain.with(new LeaveOptions(), new HookOptions(), aws);
            var _ = drain.draining(new IdentityOptions(), Duration.ofSeconds(10));
            return 0;
        }
    }

    @Command(name = "own")
    static final class Own extends Plain {
        @Option(names = "--profile")
        String profile;

        Own() {
            aws = new AwsOptions();
        }
    }

    @Test
    void aProfileWithoutAHookIsRefusedUnlessTheOptionIsTheToolsOwn() {
        assertThat(InProcess.of(Plain::new).args("--profile=p").run().err()).contains("--profile requires");
        assertThat(InProcess.of(Own::new).args("--profile=p").run().exit()).isZero();
    }
}
