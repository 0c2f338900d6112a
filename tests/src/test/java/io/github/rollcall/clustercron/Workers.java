package io.github.rollcall.clustercron;

import io.github.rollcall.harness.InProcess;
import io.github.rollcall.harness.Moto;
import java.net.URI;
import java.util.List;

/** An Auto Scaling group of two instances that tests share and must not change. */
record Workers(String name, String master, String other) {
    private static Workers shared;

    static synchronized Workers shared() {
        if (shared == null) {
            shared = create();
        }
        return shared;
    }

    static Workers create() {
        String name = Moto.name("workers");
        Moto.shared().loopbackGroup(name, 41, 2);
        List<String> ids = Moto.shared().group(name);
        return new Workers(name, ids.get(0), ids.get(1));
    }

    /** Returns the tool on an instance. */
    static InProcess on(String instance, URI aws) {
        return InProcess.script("ClusterCron")
                .args("--instance-id", instance, "--aws-timeout=30s", "--endpoint-url", aws.toString());
    }
}
