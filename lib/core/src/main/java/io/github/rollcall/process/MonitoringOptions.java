package io.github.rollcall.process;

import io.github.rollcall.tool.OptionGroup;
import io.github.rollcall.tool.internal.UnitDefault;
import java.net.InetSocketAddress;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** Where a daemon shows what it does. Part of a command by {@code @Mixin}. */
@Command(
        optionListHeading = "Monitoring:%n",
        footer = "Variables: NOTIFY_SOCKET and WATCHDOG_USEC, which systemd sets.")
public final class MonitoringOptions extends OptionGroup {
    private static final Pattern HOST_PORT = Pattern.compile("(?:\\[([^\\]]+)\\]|([^:\\[\\]]*)):(\\d{1,5})");

    @Spec(Spec.Target.MIXEE)
    private CommandSpec command;

    private InetSocketAddress address;

    @Option(
            names = "--http",
            paramLabel = "HOST:PORT",
            preprocessor = UnitDefault.class,
            description = "Serve the status page at /, and /status.json, /metrics (Prometheus), /healthz and /readyz.")
    void setHttp(String hostPort) {
        Matcher m = HOST_PORT.matcher(hostPort);
        check(
                m.matches() && Integer.parseInt(m.group(3)) <= 65_535,
                "--http is '" + hostPort + "': expected HOST:PORT, such as 127.0.0.1:9102");
        String host = m.group(1) != null ? m.group(1) : m.group(2);
        int port = Integer.parseInt(m.group(3));
        address = host.isEmpty() ? new InetSocketAddress(port) : new InetSocketAddress(host, port);
    }

    /** Monitoring as these options and systemd's variables ask for it; not started yet. */
    public Monitoring monitoring() {
        return new Monitoring(command.root().name(), address, environment());
    }
}
