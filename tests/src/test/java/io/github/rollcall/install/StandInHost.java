package io.github.rollcall.install;

import static org.assertj.core.api.Assertions.assertThat;

import io.github.rollcall.harness.Programs;
import io.github.rollcall.harness.ToolRunner;
import io.github.rollcall.harness.ToolRunner.Run;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/**
 * Runs the scripts of a unit against stand-ins for systemd's programs, {@code sleep} and {@code kill}.
 * Only a script's {@code PATH} and its paths below {@code /run} and {@code /proc} are changed, so it needs no root.
 *
 * <p>A scene lists properties, such as {@code app SubState=failed, app Job=}. The word {@code then} begins the next second.
 * The unit {@code own} runs the tool, and {@code followed} is its service. Some values are special:
 *
 * <ul>
 *   <li>{@code Job} has the ID, the type and the state of the job.
 *   <li>{@code NewJob} is the ID of a job that has replaced {@code Job} since it was listed.
 *   <li>{@code FAIL} makes the query fail. As the value of {@code Start}, it makes the start fail.
 *   <li>The unit {@code temporary} stands for the unit that {@code systemd-run} starts.
 *   <li>{@code temporary Expired=yes} moves the time of the handover's file into the past.
 * </ul>
 *
 * @param folder takes the place of the host's file system
 */
record StandInHost(Path folder, UnitFile file, String own, String followed) {
    private static final String SYSTEMCTL = """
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
              'show --value -p ExecStop '*) cat "units/$5/ExecStop" ;;
              'show -p ExecStop '*) sed 's/^/ExecStop=/' "units/$4/ExecStop" ;;
              'show --value -p '*) get "$5" "$4"; printf '%s\\n' "$value" ;;
              'show -p '*' -p '*) for name in $3 $5; do get "$6" "$name"; echo "$name=$value"; done ;;
              'is-active --quiet '*) get "$3" ActiveState; [ "$value" = active ] ;;
              'list-jobs --no-legend --full --'*) shift 4; list_jobs "$@" ;;
              'list-jobs --no-legend '*) shift 2; list_jobs "$@" ;;
              'start --no-block --job-mode=ignore-dependencies -- '*) start early "$5" ;;
              'start --no-block --job-mode=ignore-requirements -- '*) start queued "$5" ;;
              'start --no-block --job-mode=ignore-dependencies '*) start early "$4.service" ;;
              *) echo "systemctl $*" >> unexpected; exit 1 ;;
            esac
            """;

    /**
     * Begins the next second. After the last second the tool exits, and a script that still waits is killed. Like systemd, it also
     * sends SIGTERM to the watcher of a turn.
     */
    private static final String SLEEP = """
            #!/bin/sh
            read -r second < second
            second=$((second + 1))
            echo $second > second
            if [ -d "scene/$second" ]; then cp -R "scene/$second/." units; else rm -r proc/42 || kill -KILL $PPID; fi
            [ ! -e units/temporary.service/Expired ] || touch -c -d @1 run/rollcall-handover-*
            [ ! -e run/rollcall-restart-a1 ] || kill -TERM $PPID
            """;

    /** Records its arguments for {@link #runTemporaryUnit}. */
    private static final String SYSTEMD_RUN = """
            #!/bin/sh
            ! grep -qs FAIL units/temporary.service/Start && printf '%s\\n' "$@" > temporary
            """;

    /** Prints the durations that the tests use in the format of systemd 252. */
    private static final String SYSTEMD_ANALYZE = """
            #!/bin/sh
            case $* in
              'timespan infinity') micros=18446744073709551615 ;;
              'timespan '*[0-9]s) micros=$((${2%s} * 1000000)) ;;
              'timespan '*[0-9]m | 'timespan '*[0-9]min) micros=$((${2%m*} * 60000000)) ;;
              *) exit 1 ;;
            esac
            printf 'Original: %s\\n      us: %s\\n   Human: %s\\n' "$2" "$micros" "$2"
            """;

    /** A function replaces the shell's own command, so that no real process gets the signal. */
    private static final String KILL = "kill() { echo \"$*\" >> signals; }\n";

    /** Prepares a scene and one further second, in which nothing changes. The tool has the process ID 42 and this command line. */
    void prepare(String commandLine, String scene) throws IOException {
        String[] seconds = (scene + " then").split("\\bthen\\b", -1);
        for (int i = 0; i < seconds.length; i++) {
            set(i == 0 ? "units" : "scene/" + (i + 1), seconds[i]);
        }
        write("second", "1\n");
        write("proc/42/cmdline", commandLine.replace(' ', '\0') + "\0");
        Files.createDirectories(folder.resolve("run"));
        Programs.write(folder.resolve("bin/systemctl"), SYSTEMCTL);
        Programs.write(folder.resolve("bin/systemd-run"), SYSTEMD_RUN);
        Programs.write(folder.resolve("bin/systemd-analyze"), SYSTEMD_ANALYZE);
        Programs.write(folder.resolve("bin/sleep"), SLEEP);
        for (String tool : List.of("elb-presence", "lbmanager")) {
            for (Map.Entry<Path, String> script : UnitFile.scriptsOf(tool).entrySet()) {
                Programs.write(
                        folder.resolve("libexec").resolve(script.getKey().getFileName()), adapted(script.getValue()));
            }
        }
        addStopCommand("/libexec/" + String.join(" ", lastScript("ExecStop")));
    }

    /** Adds a command to the property {@code ExecStop}, in the format of {@code systemctl show}. */
    void addStopCommand(String command) throws IOException {
        String property = "units/" + own + "/ExecStop";
        List<String> commands = new ArrayList<>(lines(property));
        commands.add("{ path=" + command.split(" ", 2)[0] + " ; argv[]=" + command
                + " ; ignore_errors=yes ; pid=0 ; status=0/0 }");
        write(property, String.join("\n", commands) + "\n");
    }

    /** Returns the name and the arguments of the last script that a setting calls. */
    List<String> lastScript(String setting) {
        return file.lastScript(setting).stream()
                .map(word -> word.replace("%i", "nginx").replace("%n", own))
                .toList();
    }

    private static String adapted(String script) {
        assertThat(script)
                .as("the script cannot reach this machine's systemd")
                .doesNotContain("/systemctl", "/systemd-", "/kill");
        return script.replace("#!/bin/sh\n", "#!/bin/sh\n" + KILL)
                .replace("PATH=", "PATH=$PWD/bin:")
                .replace("\"/run/", "\"run/")
                .replace("\"/proc/", "\"proc/");
    }

    /** Runs a script and its background jobs with the variables of the unit. It must succeed. */
    Run run(List<String> command) throws IOException {
        Path script = folder.resolve("libexec").resolve(command.get(0));
        assertThat(Files.readString(script).replaceAll("(?m)^(#.*)?\n", ""))
                .as("root must not use the PATH of the unit's file")
                .startsWith(KILL + "PATH=$PWD/bin:/usr/bin:/bin");
        return succeed(ToolRunner.command("/bin/sh", "-c", ". \"$0\" && wait", script.toString())
                .args(command.stream().skip(1).toArray(String[]::new))
                .env("MAINPID", "42")
                .env("INVOCATION_ID", "a1")
                .env("STATE_DIRECTORY", "state/first:state/second"));
    }

    /** Runs the command that {@code systemd-run} has received, with only the variables that it has passed on. It must succeed. */
    void runTemporaryUnit() throws IOException {
        List<String> words = lines("temporary");
        ToolRunner shell = ToolRunner.command(words.stream()
                .dropWhile(word -> !word.startsWith("/"))
                .map(word -> UnitFile.expand(word, Map.of()))
                .toArray(String[]::new));
        if (words.contains("--setenv")) {
            String[] variable = words.get(words.indexOf("--setenv") + 1).split("=", 2);
            shell = shell.env(variable[0], variable[1]);
        }
        succeed(shell);
    }

    private Run succeed(ToolRunner shell) throws IOException {
        Run run = shell.env("PATH", folder.resolve("bin") + ":/usr/bin:/bin").start(folder, "");
        assertThat(run.exit()).as("%s", run).isZero();
        assertThat(run.err().lines()).allMatch(line -> line.startsWith("starting "));
        assertThat(lines("unexpected")).isEmpty();
        return run;
    }

    /** Returns the number of seconds for which the scripts have slept. */
    int pauses() throws IOException {
        return Integer.parseInt(lines("second").get(0)) - 1;
    }

    /** Returns the lines of a file, if it exists. The stand-ins write {@code starts}, {@code signals} and {@code temporary}. */
    List<String> lines(String name) throws IOException {
        return Files.exists(folder.resolve(name)) ? Files.readAllLines(folder.resolve(name)) : List.of();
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

    void write(String name, String text) throws IOException {
        Path path = folder.resolve(name);
        Files.createDirectories(path.getParent());
        Files.writeString(path, text);
    }
}
