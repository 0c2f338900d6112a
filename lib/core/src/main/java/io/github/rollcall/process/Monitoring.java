package io.github.rollcall.process;

import io.github.rollcall.tool.DaemonThreads;
import io.github.rollcall.tool.ExitCode;
import io.github.rollcall.tool.Log;
import io.github.rollcall.tool.OutageLog;
import io.github.rollcall.tool.RollcallException;
import io.github.rollcall.tool.Shutdown;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;

/** What a daemon shows of itself while it runs: over HTTP, see {@link StatusServer}, and to systemd, by sd_notify(3). Thread-safe. */
public final class Monitoring implements AutoCloseable {
    private final String tool;
    private final InetSocketAddress address;
    private final Map<String, String> environment;
    private final OutageLog outage = new OutageLog(Log.of("systemd"));
    private StatusServer server;
    private ScheduledExecutorService watchdog;

    /** @param address where HTTP is served, or null for nowhere @param environment the variables that systemd has set for the service */
    Monitoring(String tool, InetSocketAddress address, Map<String, String> environment) {
        this.tool = tool;
        this.address = address;
        this.environment = environment;
    }

    /** Shows nothing to anyone. */
    public static Monitoring none() {
        return new Monitoring("", null, Map.of());
    }

    /** Starts what options and systemd ask for. @throws RollcallException configuration when the address cannot be listened on */
    public synchronized void start(Monitored daemon) {
        ProcessName.takeFrom(tool);
        String self = String.valueOf(ProcessHandle.current().pid());
        String micros = environment.getOrDefault("WATCHDOG_USEC", "");
        if (environment.getOrDefault("WATCHDOG_PID", self).equals(self) && micros.matches("\\d{4,15}")) {
            // Half of its time-out, as sd_watchdog_enabled(3) advises.
            long every = Long.parseLong(micros) / 2;
            watchdog = Executors.newSingleThreadScheduledExecutor(new DaemonThreads("watchdog"));
            watchdog.scheduleAtFixedRate(() -> tellSystemd("WATCHDOG=1"), 0, every, TimeUnit.MICROSECONDS);
        }
        if (address != null) {
            try {
                server = new StatusServer(address, tool, daemon);
            } catch (IOException | IllegalArgumentException e) {
                String host = address.getHostString();
                String where = (host.contains(":") ? "[" + host + "]" : host) + ":" + address.getPort();
                String why = address.isUnresolved() ? "unknown host" : e.getMessage();
                throw new RollcallException(ExitCode.CONFIG, "cannot listen on --http " + where + ": " + why, e);
            }
        }
    }

    /** Whether somebody may ask over HTTP. */
    public boolean isServed() {
        return address != null;
    }

    /** The daemon does what it is for. @param status a line for systemctl status */
    public void ready(String status) {
        tellSystemd("READY=1\nSTATUS=" + status);
    }

    /** Waits until the end is asked for, logs that and notifies systemd. @return why, such as {@code SIGTERM} */
    public String awaitStop(Shutdown shutdown, Log log) {
        String reason = shutdown.await();
        log.info("stopping", "reason", reason);
        tellSystemd("STOPPING=1\nSTATUS=" + reason);
        return reason;
    }

    @Override
    public synchronized void close() {
        if (server != null) {
            server.close();
        }
        if (watchdog != null) {
            watchdog.shutdownNow();
        }
    }

    /** Sends the assignments of sd_notify(3), if systemd expects notifications. */
    public void tellSystemd(String message) {
        String socket = environment.getOrDefault("NOTIFY_SOCKET", "");
        if (socket.isEmpty()) {
            return;
        }
        try {
            SystemdSocket.send(socket, message.getBytes(StandardCharsets.UTF_8));
            outage.recovered();
        } catch (IOException | LinkageError e) {
            String sentence = "notification failed: NOTIFY_SOCKET=" + socket + ": " + e.getMessage();
            outage.failed(new RollcallException(ExitCode.UNAVAILABLE, sentence, e), null);
        }
    }
}
