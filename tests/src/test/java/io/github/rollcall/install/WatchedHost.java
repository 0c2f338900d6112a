package io.github.rollcall.install;

import static org.assertj.core.api.Assertions.assertThat;

import io.github.rollcall.harness.Programs;
import io.github.rollcall.harness.ToolRunner;
import io.github.rollcall.harness.ToolRunner.Run;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

/**
 * Runs the watcher of a unit, which is its last {@code ExecStop=}, against stand-ins for {@code systemctl} and {@code sleep}.
 * Only the script's {@code PATH} and its paths below {@code /run} and {@code /proc} are changed, so it needs no root.
 *
 * <p>A scene lists properties, such as {@code app SubState=failed, app Job=}. The word {@code then} begins the next second.
 * The unit {@code own} runs elb-presence, and {@code followed} is the service that restarts. Some values are special:
 *
 * <ul>
 *   <li>{@code Job} has the ID, the type and the state of the job.
 *   <li>{@code NewJob} is the ID of a job that has replaced {@code Job} since it was listed.
 *   <li>{@code FAIL} makes the query fail. As the value of {@code Start}, it makes the start fail.
 * </ul>
 *
 * @param folder takes the place of the host's file system
 */
record WatchedHost(Path folder, UnitFile file, String own, String followed) {
    /** A restart waits for its turn, and systemd holds back the start of the backend {@code app}. */
    private static final String HELD_BACKEND = "followed Job=2 restart waiting, own Job=1 restart running,"
            + " followed ActiveState=active, followed After=app.service, followed RuntimeDirectoryPreserve=no,"
            + " app Job=3 start waiting, app Type=simple, app SubState=dead, app Restart=no, app Result=success,"
            + " app ExecMainCode=0, app ExecMainStatus=0";

    private static final String SYSTEMCTL =
            """
            #!/bin/sh
            get() {
              value=
              [ ! -e "units/$1/$2" ] || read -r value < "units/$1/$2"
              [ "$value" != FAIL ] || exit 1
            }
            start() {
              read -r second < second
              printf '%s\\n' "$second $1 ${2%.service}" >> starts
              get "$2" Start
            }
            list_jobs() {
              [ $# != 0 ] || set -- '*'
              for path in units/*; do
                for pattern; do
                  case ${path#*/} in $pattern) ;; *) continue ;; esac
                  get "${path#*/}" Job
                  [ -z "$value" ] || printf '%s\\n' "${value%% *} ${path#*/} ${value#* }"
                  break
                done
              done
            }
            case $* in
              'show --value -p Job -- '*) get "$6" NewJob; [ -n "$value" ] || get "$6" Job; echo "${value%% *}" ;;
              'show --value -p '*' -- '*) IFS=,; for name in $4; do get "$6" "$name"; printf '%s\\n' "$value"; done ;;
              'list-jobs --no-legend --full --'*) shift 4; list_jobs "$@" ;;
              'list-jobs --no-legend '*) shift 2; list_jobs "$@" ;;
              'start --no-block --job-mode=ignore-dependencies -- '*) start early "$5" ;;
              'start --no-block --job-mode=ignore-requirements -- '*) start queued "$5" ;;
              *) echo "unexpected: $*" >> starts; exit 1 ;;
            esac
            """;

    /** Begins the next second, or lets elb-presence exit. Like systemd, it also sends SIGTERM to the watcher. */
    private static final String SLEEP =
            """
            #!/bin/sh
            read -r second < second
            second=$((second + 1))
            echo $second > second
            if [ -d "scene/$second" ]; then cp -R "scene/$second/." units; else rm -r proc/42 || kill -KILL $PPID; fi
            kill -TERM $PPID
            """;

    /**
     * What the watcher has done.
     *
     * @param starts has the second, the kind and the unit of each start, separated by commas
     * @param marks names the files that report a restart or a stop to elb-presence
     * @param pauses is the number of seconds for which the watcher has slept
     */
    record Result(String starts, String marks, int pauses) {}

    static WatchedHost following(Path parent) throws IOException {
        return new WatchedHost(
                parent.resolve("following"),
                UnitFile.shipped("elb-presence@.service"),
                "elb-presence@nginx.service",
                "nginx.service");
    }

    static WatchedHost serving(Path parent) throws IOException {
        String unit = "server-with-presence.service";
        return new WatchedHost(parent.resolve("serving"), UnitFile.serverTakeTurns(), unit, unit);
    }

    /** Plays a scene and one further second, in which nothing changes. elb-presence has this option, and then exits. */
    Result watch(String option, String scene) throws IOException {
        set("units", HELD_BACKEND);
        String[] seconds = (scene + " then").split("\\bthen\\b", -1);
        for (int i = 0; i < seconds.length; i++) {
            set(i == 0 ? "units" : "scene/" + (i + 1), seconds[i]);
        }
        write("second", "1\n");
        write("starts", "");
        write("proc/42/cmdline", "elb-presence\0" + option + "\0");
        Path marks = Files.createDirectories(folder.resolve("run"));
        Programs.write(folder.resolve("bin/systemctl"), SYSTEMCTL);
        Programs.write(folder.resolve("bin/sleep"), SLEEP);

        Run run = ToolRunner.command("/bin/sh", "-c", script() + "\nwait")
                .env("MAINPID", "42")
                .env("INVOCATION_ID", "a1")
                .start(folder, "");

        assertThat(run.exit()).as("%s", run).isZero();
        assertThat(run.err().lines()).allMatch(line -> line.startsWith("starting "));
        try (Stream<Path> files = Files.list(marks)) {
            List<String> names = files.map(
                            mark -> mark.getFileName().toString().replaceFirst("^rollcall-(\\w+)-a1$", "$1"))
                    .sorted()
                    .toList();
            return new Result(
                    String.join(", ", Files.readAllLines(folder.resolve("starts"))),
                    String.join(" ", names),
                    Integer.parseInt(Files.readString(folder.resolve("second")).strip()) - 1);
        }
    }

    private String script() {
        String script = file.lastStopScript();
        assertThat(script)
                .as("the script cannot reach this machine's systemctl")
                .startsWith("PATH=/usr/bin:/bin;")
                .containsOnlyOnce("PATH=")
                .doesNotContain("/systemctl");
        return script.replace("PATH=", "PATH=$PWD/bin:")
                .replace("\"/run/", "\"run/")
                .replace("\"/proc/", "\"proc/")
                .replace("%i", "nginx")
                .replace("%n", own);
    }

    private void set(String units, String properties) throws IOException {
        Files.createDirectories(folder.resolve(units));
        for (String property : properties.split(",", -1)) {
            if (!property.isBlank()) {
                String[] parts = property.strip().split("[ =]", 3);
                write(units + "/" + fullName(parts[0]) + "/" + parts[1], parts[2] + "\n");
            }
        }
    }

    private String fullName(String unit) {
        return switch (unit) {
            case "own" -> own;
            case "followed" -> followed;
            default -> unit.contains(".") ? unit : unit + ".service";
        };
    }

    private void write(String name, String text) throws IOException {
        Path path = folder.resolve(name);
        Files.createDirectories(path.getParent());
        Files.writeString(path, text);
    }
}
