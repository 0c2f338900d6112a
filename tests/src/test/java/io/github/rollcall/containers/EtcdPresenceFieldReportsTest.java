package io.github.rollcall.containers;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.gson.JsonObject;
import io.github.rollcall.harness.DockerProxy;
import io.github.rollcall.harness.EtcdServer;
import io.github.rollcall.harness.InProcess.Run;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** Ordinary conditions of Docker and etcd that are easy to get wrong. */
class EtcdPresenceFieldReportsTest extends EtcdPresenceScene {
    @Test
    void aMovedPortIsWithdrawnWhileEtcdHasNoSpace() {
        EtcdServer full = closed(EtcdServer.start());
        DockerProxy proxy = closed(DockerProxy.before(docker()));
        proxy.answerLists(listed(32_768));
        Run run = started(
                "--container",
                web,
                "--endpoints",
                full.url().toString(),
                "--docker-host",
                proxy.host(),
                "--interval",
                "1s",
                "--ttl",
                "1h");
        run.says("ready");
        alarm(full, "ACTIVATE");

        proxy.answerLists(listed(32_769));
        await().until(() -> full.all(root + "/").isEmpty());

        alarm(full, "DEACTIVATE");
        await().until(() -> full.all(root + "/").containsValue("32769"));
    }

    private static void alarm(EtcdServer etcd, String action) {
        JsonObject alarm = new JsonObject();
        alarm.addProperty("action", action);
        alarm.addProperty("alarm", "NOSPACE");
        alarm.add(
                "memberID",
                etcd.ask("maintenance/status", new JsonObject())
                        .getAsJsonObject("header")
                        .get("member_id"));
        etcd.ask("maintenance/alarm", alarm);
    }

    /** Returns a list with empty strings where Docker 29 sends them, and with unexpected types in fields that are not needed. */
    private String listed(int port) {
        return """
                [{"Id":"c0","Names":["/%s"],"State":"running","Status":"Up 1 minute","Created":"","Mounts":7,"Labels":null,
                  "Ports":[{"IP":"","PrivatePort":80,"PublicPort":%d,"Type":"tcp"}],
                  "NetworkSettings":{"Networks":{"bridge":{"IPAddress":"","Gateway":"","Links":{}}}}}]
                """.formatted(web, port);
    }

    @Test
    void emptyFieldsOfDocker29CountAsMissing() {
        DockerProxy proxy = closed(DockerProxy.before(docker()));
        proxy.answerBridge(
                "{\"IPAM\":{\"Config\":[{\"Subnet\":\"172.30.0.0/16\",\"IPRange\":\"\",\"Gateway\":\"\"}]}}");
        proxy.answerLists(listed(8080));

        started("--container", web, "--docker-host", proxy.host(), "--network", "bridge");

        awaitKeys(Map.of(root + "/" + web + "/80/host", "172.30.0.1", root + "/" + web + "/80/port", "8080"));
    }

    @Test
    void aRelabelledVolumeDoesNotMakeAContainerUnhealthy() {
        DockerProxy proxy = closed(DockerProxy.before(docker()));
        container(db, "-v", "/data");
        String id = container(web, "--volumes-from", db + ":z", "--health-cmd", "true", "--health-interval", "1h");
        String list = listed(8080).replace("c0", id);
        proxy.answerLists(list.replace("1 minute", "1 minute (healthy)"));
        Run run = started("--container", web, "--docker-host", proxy.host(), "--interval", "1s")
                .says("ready published=" + web);

        proxy.answerLists(list.replace("running", "paused"));
        run.says("withdrawn reason=paused");
        // After a pause Docker lists a container as unhealthy until its next check.
        proxy.answerLists(list.replace("1 minute", "1 minute (unhealthy)"));

        run.says(web + ": published", 2);
    }

    @Test
    void theOriginalsFlagsWithOneDashWork() {
        container(web, "-p", "80");

        started("-container", web, "-prefix", "eu").says("ready");

        assertThat(etcd().all(root + "/eu/" + web + "/")).hasSize(2);
    }
}
