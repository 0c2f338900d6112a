package io.github.rollcall.install;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

/** Runs the watchers of a unit of elb-presence. {@link StandInHost} explains the scenes. */
record WatchedHost(StandInHost host) {
    /** A restart waits for its turn, and systemd holds back the start of the backend {@code app}. */
    private static final String HELD_BACKEND = "followed Job=2 restart waiting, own Job=1 restart running,"
            + " followed ActiveState=active, followed After=app.service, followed RuntimeDirectoryPreserve=no,"
            + " app Job=3 start waiting, app Type=simple, app SubState=dead, app Restart=no, app Result=success,"
            + " app ExecMainCode=0, app ExecMainStatus=0";

    /**
     * What the watcher has done.
     *
     * @param starts has the second, the kind and the unit of each start, separated by commas
     * @param marks names the files that report a restart or a stop to elb-presence
     * @param pauses is the number of seconds for which the watcher has slept
     */
    record Result(String starts, String marks, int pauses) {}

    static WatchedHost following(Path parent) throws IOException {
        return new WatchedHost(new StandInHost(
                parent.resolve("following"),
                UnitFile.shipped("elb-presence@.service"),
                "elb-presence@nginx.service",
                "nginx.service"));
    }

    static WatchedHost serving(Path parent) throws IOException {
        String unit = "server-with-presence.service";
        return new WatchedHost(new StandInHost(parent.resolve("serving"), UnitFile.serverTakeTurns(), unit, unit));
    }

    String own() {
        return host.own();
    }

    /** Records that elb-presence takes no turns in this run of the unit. The current run is {@code a1}. */
    WatchedHost withoutTurnsIn(String invocation) throws IOException {
        host.write("state/second/.takes-no-turns", invocation + "\n");
        return this;
    }

    /** Runs the watcher of a turn. */
    Result watch(String scene) throws IOException {
        host.prepare("elb-presence", HELD_BACKEND + "," + scene);
        host.run(host.lastScript("ExecStop"));
        return result();
    }

    /** Starts the unit while these files exist, and runs the watcher of the start if the unit has launched it. */
    Result watchStart(String scene, String... files) throws IOException {
        host.prepare(
                "elb-presence", HELD_BACKEND + ", own InvocationID=a1, own SubState=start, own MainPID=42," + scene);
        host.addStopCommand("/bin/true");
        for (String file : files) {
            host.write(file, "");
        }
        host.run(host.lastScript("ExecStartPre"));
        if (!host.lines("temporary").isEmpty()) {
            host.runTemporaryUnit();
        }
        return result();
    }

    private Result result() throws IOException {
        try (Stream<Path> files = Files.list(host.folder().resolve("run"))) {
            List<String> names = files.map(
                            mark -> mark.getFileName().toString().replaceFirst("^rollcall-(\\w+)-a1$", "$1"))
                    .sorted()
                    .toList();
            return new Result(String.join(", ", host.lines("starts")), String.join(" ", names), host.pauses());
        }
    }
}
