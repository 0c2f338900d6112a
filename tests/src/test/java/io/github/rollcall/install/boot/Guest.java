package io.github.rollcall.install.boot;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.github.rollcall.harness.Programs;
import io.github.rollcall.harness.Servers;
import io.github.rollcall.harness.ToolRunner;
import io.github.rollcall.harness.ToolRunner.Run;
import io.github.rollcall.install.GitHubStandIn;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.stream.Stream;
import org.awaitility.core.ConditionTimeoutException;

/**
 * An instance: an overlay on the Debian image of {@code tests/servers guest}, booted by its own systemd in namespaces of its own.
 * Its only network is a {@link Vpc}, and cloud-init reads only a local seed.
 */
final class Guest implements Guide.Machine, AutoCloseable {
    /** The apt repository with the packages that the user data installs. */
    static final Path MIRROR = Servers.cache().resolve("guest/mirror");

    private static final Path IMAGE = Servers.cache().resolve("guest/image");
    private static final String PATH = "PATH=/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin";
    private static final Duration PATIENCE = Duration.ofMinutes(Long.getLong("rollcall.guest.minutes", 10));

    /** Of the kernel's settings, the guest can change only those of its own network namespace. */
    private static final String BOOT = """
            set -e
            image=$1 folder=$2
            shift 2
            root=$folder/root
            mount -t overlay overlay -o "lowerdir=$image,upperdir=$folder/upper,workdir=$folder/work" "$root"
            while [ $# -gt 0 ]; do
              mkdir -p "$root$2"
              mount --bind -o ro "$1" "$root$2"
              shift 2
            done
            mount -t proc proc "$root/proc"
            mount --bind "$root/proc/sys" "$root/proc/sys"
            mount --bind "$root/proc/sys/net" "$root/proc/sys/net"
            mount -o remount,bind,ro "$root/proc/sys"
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
            # In a chroot, systemd could not give a unit its own mounts.
            cd "$root"
            mkdir -p mnt/old
            pivot_root . mnt/old
            umount -l /mnt/old
            # systemd does this only outside a container. LoadCredential= needs it, because it mounts from another namespace.
            mount --make-rshared /
            exec setpriv --bounding-set -sys_module,-sys_time,-sys_rawio,-sys_boot,-mac_admin,-syslog env -i \\
              container=other /lib/systemd/systemd --unit=multi-user.target
            """;

    private final Path folder = GuestFolder.create();
    private final NetworkNamespace network = new NetworkNamespace();
    private final Path group;
    private final String address;
    private final List<String> binds = new ArrayList<>();
    private final List<String> environment = new ArrayList<>();
    private Process process;

    /**
     * Creates a guest that has not been booted.
     *
     * @param mirror the URL at which the guest reaches {@link #MIRROR}
     * @param aws the URL of the stand-in for AWS
     * @param metadata the URL of the stand-in for the metadata service
     */
    Guest(Vpc vpc, String address, URI mirror, URI aws, URI metadata) throws IOException {
        this.address = address;
        for (String part : List.of("root", "upper", "work")) {
            Files.createDirectory(folder.resolve(part));
        }
        group = Files.createDirectory(
                controlGroups().orElseThrow().resolve(folder.getFileName().toString()));
        vpc.attach(network);
        environment.addAll(List.of("AWS_ENDPOINT_URL=" + aws, "AWS_EC2_METADATA_SERVICE_ENDPOINT=" + metadata));
        write("/etc/resolv.conf", "");
        write("/etc/hostname", "guest\n");
        write(
                "/etc/hosts",
                "127.0.0.1 localhost\n" + address + " guest\n" + Vpc.SERVICES + " etcd.example.com "
                        + String.join(" ", GitHubStandIn.HOSTS) + "\n");
        write("/etc/apt/sources.list", "deb [trusted=yes] " + mirror + "/ ./\n");
        write("/etc/dpkg/dpkg.cfg.d/test", "force-unsafe-io\n");
        write("/etc/systemd/system/link.service", linkUnit(address));
        write("/etc/systemd/system/sysinit.target.d/link.conf", "[Unit]\nWants=link.service\nAfter=link.service\n");
        write("/etc/cloud/cloud.cfg.d/99-test.cfg", """
                datasource_list: [NoCloud]
                network: {config: disabled}
                apt: {preserve_sources_list: true}
                locale: false
                growpart: {mode: 'off'}
                resize_rootfs: false
                ssh_genkeytypes: [ed25519]
                """);
        write("/var/lib/cloud/seed/nocloud/meta-data", "instance-id: iid-test\nlocal-hostname: guest\n");
        write("/etc/cloud/cloud-init.disabled", "");
    }

    /** Returns the reason why this machine cannot boot a guest, if there is one. */
    static Optional<String> whyNot() {
        if (!System.getProperty("user.name").equals("root")) {
            return Optional.of("only root can boot a guest");
        }
        if (!Files.isDirectory(IMAGE)) {
            return Optional.of("there is no " + IMAGE + ": run tests/servers guest");
        }
        if (controlGroups().filter(Files::isWritable).isEmpty()) {
            return Optional.of("there are no writable control groups of version 2");
        }
        Run probe = ToolRunner.command("unshare", "--net", "--mount", "--pid", "--fork", "sh", "-c")
                .args("PATH=$PATH:/usr/sbin:/sbin; ip link add br0 type bridge && ip link add type veth")
                .run();
        return probe.exit() == 0 ? Optional.empty() : Optional.of("cannot create a network: " + probe.err());
    }

    private static Optional<Path> controlGroups() {
        try (Stream<String> mounts = Files.lines(Path.of("/proc/self/mounts"))) {
            return mounts.map(line -> line.split(" ", -1))
                    .filter(mount -> mount[2].equals("cgroup2"))
                    .map(mount -> Path.of(mount[1]))
                    .findFirst();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    String address() {
        return address;
    }

    /** Writes a file while the guest is off. */
    Guest write(String path, String text) throws IOException {
        Files.writeString(create(path), text);
        return this;
    }

    /** Writes an executable file while the guest is off. */
    Guest program(String path, String text) throws IOException {
        Programs.write(create(path), text);
        return this;
    }

    /** Creates a symbolic link while the guest is off. */
    Guest link(String path, String target) throws IOException {
        Files.createSymbolicLink(create(path), Path.of(target));
        return this;
    }

    private Path create(String path) throws IOException {
        Path file = folder.resolve("upper" + path);
        Files.createDirectories(file.getParent());
        return file;
    }

    /** Lets the guest read a folder of this machine. */
    Guest bind(Path ours, String path) {
        binds.addAll(List.of(ours.toString(), path));
        return this;
    }

    /** Sets a variable for all services, cron jobs and commands. */
    Guest env(String name, String value) {
        environment.add(name + "=" + value);
        return this;
    }

    /** Removes a variable at the next boot. */
    Guest unsetEnv(String name) {
        environment.removeIf(setting -> setting.startsWith(name + "="));
        return this;
    }

    /** Enables cloud-init with this user data. */
    Guest userData(String text) throws IOException {
        Files.deleteIfExists(create("/etc/cloud/cloud-init.disabled"));
        return write("/var/lib/cloud/seed/nocloud/user-data", text);
    }

    /** Boots the guest, and returns when systemd accepts commands. */
    Guest boot() throws IOException {
        write("/etc/environment", String.join("\n", environment) + "\n");
        write("/etc/systemd/system.conf.d/test.conf", "[Manager]\nDefaultEnvironment=" + String.join(" ", environment));
        List<String> command = new ArrayList<>(List.of("sh", "-c", "echo $$ >\"$0/cgroup.procs\" && exec \"$@\""));
        command.add(Files.createTempDirectory(group, "boot").toString());
        command.addAll(network.enter());
        command.addAll(List.of("unshare --mount --pid --fork --kill-child --uts --ipc --cgroup".split(" ", -1)));
        command.addAll(List.of("sh", "-c", BOOT, "sh", IMAGE.toString(), folder.toString()));
        command.addAll(binds);
        process = new ProcessBuilder(command)
                .redirectErrorStream(true)
                .redirectOutput(folder.resolve("log").toFile())
                .start();
        Process started = process;
        Runtime.getRuntime().addShutdownHook(new Thread(() -> Servers.stop(started)));
        await("a booted guest")
                .atMost(PATIENCE)
                .pollInterval(Duration.ofMillis(500))
                .until(() -> {
                    if (!process.isAlive()) {
                        throw new IllegalStateException("no boot: " + Files.readString(folder.resolve("log")));
                    }
                    return isSystemdRunning()
                            && run("systemctl is-system-running").out().matches("(starting|running|degraded)\\n");
                });
        assertThat(sh("systemctl show-environment")).contains(environment);
        assertThat(sh("ip route show default")).isEmpty();
        return this;
    }

    /** Before systemd starts, the first process still has this machine's root folder, and no command may enter it. */
    private boolean isSystemdRunning() {
        return process.children()
                .anyMatch(first -> first.info().command().orElse("").endsWith("/systemd"));
    }

    /** Waits for cloud-init, and returns its status, such as {@code done} or {@code error}. */
    String cloudInitStatus() {
        eventually(
                "cloud-init has finished",
                () -> run("test -e /run/cloud-init/result.json").exit() == 0);
        return run("cloud-init status").out().replaceFirst("(?s).*status: (\\w+).*", "$1");
    }

    /** Boots the guest and expects its user data to succeed. */
    Guest bootWith(String userData) throws IOException {
        userData(userData).boot();
        assertThat(cloudInitStatus()).as(this::logs).isEqualTo("done");
        return this;
    }

    /** Shuts the guest down in order, and returns when it is off. */
    Guest powerOff() {
        // The command may be killed by the shutdown that it starts.
        run("systemctl --no-block poweroff");
        return awaitOff();
    }

    /** Returns when the guest is off. A reboot also leaves it off until {@link #boot}. */
    Guest awaitOff() {
        await("a guest that is off").atMost(PATIENCE).until(this::isOff);
        return this;
    }

    boolean isOff() {
        return !process.isAlive();
    }

    /** Runs shell commands as root. */
    @Override
    public Run run(String commands) {
        Run run = enter().args("sh", "-c", commands).start();
        run.exit(PATIENCE);
        return run;
    }

    /** Returns the command that runs its further arguments in the guest, as root. */
    ToolRunner enter() {
        long first = process.children().findFirst().orElseThrow().pid();
        return ToolRunner.command("nsenter", "-t", String.valueOf(first), "-m", "-p", "-u", "-i", "-n", "-r", "-w")
                .args("env", "-i", "HOME=/root", PATH)
                .args(environment.toArray(String[]::new));
    }

    /** Runs shell commands that must all succeed, and returns their output. */
    String sh(String commands) {
        Run run = run("set -e; " + commands);
        assertThat(run.exit()).as(() -> run + "\n" + logs()).isZero();
        return run.out();
    }

    /** Waits until a unit is active. For a unit of type notify, this means that it is ready. */
    void awaitActive(String unit) {
        eventually(unit + " is active", () -> run("systemctl is-active " + unit).exit() == 0);
    }

    /** Waits for a condition. The failure shows the guest's logs. */
    void eventually(String what, Callable<Boolean> condition) {
        try {
            await(what).atMost(PATIENCE).pollInterval(Duration.ofMillis(500)).until(condition);
        } catch (ConditionTimeoutException e) {
            throw new AssertionError("timed out waiting until " + what + "\n" + logs(), e);
        }
    }

    /** Returns the end of the logs, for the message of a failure. */
    @Override
    public String logs() {
        if (!process.isAlive()) {
            return "the guest is off";
        }
        return run("tail -n 40 /var/log/cloud-init-output.log; systemctl list-jobs; journalctl -n 70")
                .out();
    }

    @Override
    public void close() {
        if (process != null) {
            Servers.stop(process);
        }
        network.close();
        Servers.delete(group);
        Servers.delete(folder);
    }

    /** The link goes down when the network stops, so a unit that is stopped too late cannot reach AWS. */
    private static String linkUnit(String address) {
        return """
                [Unit]
                DefaultDependencies=no
                Wants=network.target
                Before=network.target network-online.target shutdown.target
                Conflicts=shutdown.target
                [Service]
                Type=oneshot
                RemainAfterExit=yes
                ExecStart=ip address replace %s/24 dev eth0
                ExecStart=ip link set eth0 up
                ExecStopPost=ip link set eth0 down
                """.formatted(address);
    }
}
