package io.github.rollcall.install.boot;

import static org.assertj.core.api.Assertions.assertThat;

import io.github.rollcall.harness.Tier;
import java.io.IOException;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Gives a unit an AWS key that only root can read, with {@code LoadCredential=}. The instance also has a role. */
@Tag(Tier.LONG)
class CredentialBootTest extends WebScene {
    private static final String KEY = "AKIAFROMSYSTEMD";

    @Test
    void theCheckAndTheDaemonUseTheLoadedKey() throws IOException {
        provideCommands(guest, Map.of("elb-presence", "ElbPresence"));
        provideUnits(guest);
        guest.env("AWS_METADATA_SERVICE_TIMEOUT", "20")
                .write("/etc/systemd/system/nginx.service", "[Service]\nExecStart=sleep infinity\n")
                .write("/etc/default/elb-presence-nginx", "ELB_NAME=" + balancer + "\n")
                .write("/root/key", "[default]\naws_access_key_id=" + KEY + "\naws_secret_access_key=test\n")
                .write("/etc/systemd/system/" + UNIT + ".service.d/key.conf", """
                        [Service]
                        LoadCredential=aws:/root/key
                        Environment=AWS_SHARED_CREDENTIALS_FILE=%d/aws
                        ExecStartPre=-/usr/local/bin/elb-presence --check
                        """)
                .boot()
                .sh("chmod 755 /usr/local/bin/*; chmod 600 /root/key; systemctl start " + UNIT);

        assertStoppingNginxDeregisters();
        assertThat(guest.sh("journalctl --sync; journalctl -o cat -u " + UNIT))
                .contains("/run/credentials/", "failed: ");
        assertThat(aws.accessKeys()).containsOnly(KEY);
    }
}
