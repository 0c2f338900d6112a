package io.github.rollcall.tests;

import io.github.rollcall.etcd.EtcdConnection;
import io.github.rollcall.etcd.EtcdEntry;
import io.github.rollcall.harness.EtcdLab;
import java.util.ArrayList;
import java.util.List;

/** Puts keys, one after the other, and remembers which were acknowledged; from the start until it is closed. */
public final class EtcdWriter implements AutoCloseable {
    private final EtcdLab lab;
    private final List<String> acknowledged = new ArrayList<>();
    private final Thread thread = new Thread(this::write, "writer");
    private volatile boolean stopped;

    public EtcdWriter(EtcdLab lab) {
        this.lab = lab;
        thread.start();
    }

    private void write() {
        for (int i = 0; !stopped; ) {
            // The nodes change: a client knows those that there were when it was made.
            try (EtcdConnection client = lab.client()) {
                for (int n = 0; n < 50 && !stopped; n++, i++) {
                    client.transaction().put("/w/" + i, "v").commit();
                    acknowledged.add("/w/" + i);
                    Thread.sleep(20);
                }
            } catch (RuntimeException notAcknowledged) {
                i++;
            } catch (InterruptedException e) {
                return;
            }
        }
    }

    @Override
    public void close() throws InterruptedException {
        stopped = true;
        thread.join();
    }

    /** The keys of all writes that etcd has acknowledged. */
    public List<String> acknowledged() {
        return acknowledged;
    }

    /** The keys that are there. */
    public List<String> found() {
        try (EtcdConnection client = lab.client()) {
            return client.all("/w/").stream().map(EtcdEntry::key).toList();
        }
    }
}
