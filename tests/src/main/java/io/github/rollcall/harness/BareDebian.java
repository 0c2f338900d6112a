package io.github.rollcall.harness;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.awaitility.core.ConditionTimeoutException;

/**
 * A Debian as it is after installation, with its own systemd and cloud-init and nothing of ours: a copy of the folder that
 * tests/servers has made, booted in mounts, processes and control groups of its own. The network is this machine's, without
 * a resolver and without the right to change it: so nothing but loopback can be reached by what looks up names. It stands
 * in for an instance; where it cannot be had {@link #whyNot()} says so.
 */
public final class BareDebian implements AutoCloseable {
    private static final Path IMAGE = Servers.cache().resolve("bare-debian");
    /** The instance as cloud-init knows it. */
    private static final String INSTANCE = "iid-rollcall";

    /** Of this machine: devices that do no harm. What the kernel lets anybody set is read-only. */
    private static final String BOOT =
            """
            set -e
            image=$1 folder=$2 group=$3
            shift 3
            root=$folder/root
            echo $$ > "$group/cgroup.procs"
            mount -t overlay overlay -o "lowerdir=$image,upperdir=$folder/upper,workdir=$folder/work" "$root"
            while [ $# -gt 0 ]; do
              mkdir -p "$root$2"
              mount --bind -o ro "$1" "$root$2"
              shift 2
            done
            mount -t proc proc "$root/proc"
            mount --bind -o ro "$root/proc/sys" "$root/proc/sys"
            mount -t sysfs -o ro sys "$root/sys"
            mount -t cgroup2 none "$root/sys/fs/cgroup"
            for place in run tmp dev; do mount -t tmpfs -o mode=755 none "$root/$place"; done
            chmod 1777 "$root/tmp"
            mkdir "$root/dev/pts" "$root/dev/shm"
            chmod 1777 "$root/dev/shm"
            for device in null zero full random urandom tty; do
              touch "$root/dev/$device"
              mount --bind "/dev/$device" "$root/dev/$device"
            done
            ln -s /proc/self/fd "$root/dev/fd"
            mount -t devpts -o newinstance,ptmxmode=666 none "$root/dev/pts"
            ln -s pts/ptmx "$root/dev/ptmx"
            # Not chroot, in which systemd could not give a unit mounts of its own.
            cd "$root"
            mkdir -p mnt/old
            pivot_root . mnt/old
            umount -l /mnt/old
            exec setpriv --bounding-set -net_admin,-sys_module,-sys_time env -i \\
              container=other PATH=/usr/local/bin:/usr/bin:/usr/sbin:/bin:/sbin /lib/systemd/systemd --unit=multi-user.target
            """;

    private final Path folder;
    private final Path group;
    private final List<String> binds = new ArrayList<>();
    private Process process;

    /** One that has not been booted yet. */
    public BareDebian() throws IOException {
        folder = Servers.newFolder("debian");
        for (String part : List.of("root", "upper", "work")) {
            Files.createDirectory(folder.resolve(part));
        }
        group = Files.createDirectory(controlGroups().resolve("rollcall-" + folder.getFileName()));
        write("/etc/resolv.conf", "");
        write("/etc/cloud/cloud-init.disabled", "");
    }

    /** Why there is none on this machine; null where there is one. */
    public static String whyNot() {
        if (!System.getProperty("user.name").equals("root")) {
            return "only root can boot a Debian";
        }
        if (!Files.isDirectory(IMAGE.resolve("etc"))) {
            return "there is no " + IMAGE + ": run tests/servers bare_debian";
        }
        return controlGroups() == null ? "there are no control groups of version 2" : null;
    }

    private static Path controlGroups() {
        try (Stream<String> mounts = Files.lines(Path.of("/proc/self/mounts"))) {
            return mounts.map(line -> line.split(" "))
                    .filter(mount -> mount[2].equals("cgroup2"))
                    .map(mount -> Path.of(mount[1]))
                    .findFirst()
                    .orElse(null);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** A file of it, also while it runs. @param path an absolute one */
    public Path file(String path) {
        Path written = folder.resolve("upper" + path);
        return Files.exists(written) ? written : IMAGE.resolve(path.substring(1));
    }

    /** Writes a file into it. */
    public BareDebian write(String path, String text) throws IOException {
        Path file = folder.resolve("upper" + path);
        Files.createDirectories(file.getParent());
        Files.writeString(file, text);
        return this;
    }

    /** Lets it read a folder of this machine. */
    public BareDebian bind(Path ours, String path) {
        binds.addAll(List.of(ours.toString(), path));
        return this;
    }

    /** Boots it without cloud-init. */
    public BareDebian boot() throws IOException {
        List<String> command = new ArrayList<>(List.of(
                "unshare",
                "--mount",
                "--propagation",
                "private",
                "--pid",
                "--fork",
                "--kill-child",
                "--uts",
                "--ipc",
                "--cgroup",
                "sh",
                "-c",
                BOOT,
                "sh",
                IMAGE.toString(),
                folder.toString(),
                group.toString()));
        command.addAll(binds);
        process = new ProcessBuilder(command)
                .redirectErrorStream(true)
                .redirectOutput(folder.resolve("log").toFile())
                .start();
        Servers.endWithThisProcess(process);
        Awaitility.await("a booted Debian").until(() -> {
            if (!process.isAlive()) {
                throw new IllegalStateException("it does not boot: " + Files.readString(folder.resolve("log")));
            }
            return run("systemctl", "is-system-running").out().matches("(starting|running|degraded)\\n");
        });
        return this;
    }

    /**
     * Boots it with user data, and waits until cloud-init is through. What would fetch packages is left out.
     *
     * @return what the user data's commands have printed
     */
    public String bootWith(String userData) throws IOException {
        Files.delete(file("/etc/cloud/cloud-init.disabled"));
        write(
                "/etc/cloud/cloud.cfg.d/99-rollcall.cfg",
                """
                datasource_list: [NoCloud]
                network: {config: disabled}
                cloud_init_modules: [write-files]
                cloud_config_modules: [runcmd]
                cloud_final_modules: [scripts-user, final-message]
                """);
        write("/var/lib/cloud/seed/nocloud/meta-data", "instance-id: " + INSTANCE + "\n");
        write("/var/lib/cloud/seed/nocloud/user-data", userData);
        boot();
        try {
            Awaitility.await("cloud-init")
                    .atMost(ToolRunner.LONG_PATIENCE)
                    .until(() -> Files.exists(file("/var/lib/cloud/instances/" + INSTANCE + "/boot-finished")));
        } catch (ConditionTimeoutException e) {
            ToolRunner.Run state =
                    run("sh", "-c", "cat /var/log/cloud-init-output.log; systemctl list-jobs; systemctl status");
            throw new IllegalStateException("cloud-init did not finish:\n" + state.out(), e);
        }
        return Files.readString(file("/var/log/cloud-init-output.log"));
    }

    /** Runs a command in it, as root, in the environment of a login. */
    public ToolRunner.Run run(String... command) {
        long first = process.children().findFirst().orElseThrow().pid();
        ToolRunner.Run run = ToolRunner.command(
                        "nsenter", "-t", String.valueOf(first), "-m", "-p", "-u", "-i", "-r", "-w")
                .args("env", "-i", "HOME=/root", "PATH=/usr/local/bin:/usr/bin:/usr/sbin:/bin:/sbin")
                .args(command)
                .start();
        // Ansible takes some 10 seconds of a processor, which all other tests use, too.
        run.exit(ToolRunner.LONG_PATIENCE);
        return run;
    }

    @Override
    public void close() {
        if (process != null) {
            Servers.stop(process);
        }
        Servers.delete(group);
        Servers.delete(folder);
    }
}
