package io.github.rollcall.install.boot;

import static org.assertj.core.api.Assertions.assertThat;

import io.github.rollcall.harness.EtcdLab;
import io.github.rollcall.harness.Moto;
import io.github.rollcall.harness.Programs;
import io.github.rollcall.harness.Tier;
import io.github.rollcall.harness.ToolRunner;
import io.github.rollcall.harness.ToolRunner.Run;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Tag;

/** An operator who follows a {@link Runbook} on one instance and on a workstation. */
@Tag(Tier.LONG)
abstract class RunbookScene extends BootScene {
    @Override
    Moto account() {
        return closedAfterwards(Moto.start());
    }

    /** Boots a guest with one tool from this build, the shipped units, and a service named {@code app}. */
    Guest boot(Guest guest, String command, String script) throws IOException {
        provideCommands(guest, Map.of(command, script));
        provideUnits(guest);
        guest.env("AWS_METADATA_SERVICE_TIMEOUT", "20")
                .write(
                        "/etc/systemd/system/app.service",
                        "[Service]\nExecStart=sleep infinity\n[Install]\nWantedBy=multi-user.target\n")
                .boot()
                .sh("systemctl enable --now app");
        return guest;
    }

    /** Returns the workstation's folder, which is on its PATH. */
    Path workstation() {
        return folder.resolve("workstation");
    }

    /** Runs commands on a workstation that has the AWS CLI, etcdctl and elb-presence, and reaches only the stand-ins. */
    Run typeOnWorkstation(String commands) throws IOException {
        Path home = workstation();
        if (!Files.exists(home.resolve("elb-presence"))) {
            String tool =
                    String.join("' '", ToolRunner.withoutJbang("ElbPresence").words());
            Programs.write(home.resolve("elb-presence"), "#!/bin/sh\nexec '" + tool + "' \"$@\"\n");
        }
        Run run = ToolRunner.command("sh", "-c", commands)
                .aws(moto.url())
                .env("AWS_DEFAULT_REGION", Moto.REGION)
                .env("AWS_PAGER", "")
                .env("PATH", home + ":" + EtcdLab.pathWithEtcd())
                .start(home, "");
        run.exit(ToolRunner.LONG_PATIENCE);
        return run;
    }

    /** Runs commands on the workstation that must succeed, and returns their output. */
    String onWorkstation(String commands) throws IOException {
        Run run = typeOnWorkstation(commands);
        assertThat(run.exit()).as("%s", run).isZero();
        return run.out();
    }
}
