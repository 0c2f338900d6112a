package io.github.rollcall.install.images;

import static org.assertj.core.api.Assertions.assertThat;

import io.github.rollcall.harness.DockerServer;
import io.github.rollcall.harness.Servers;
import io.github.rollcall.harness.ToolRunner;
import io.github.rollcall.harness.ToolRunner.Run;
import io.github.rollcall.tests.Packed;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.regex.Pattern;

/** Builds the images of {@code examples/docker} in one Docker daemon, and runs the manual's commands there. Thread-safe. */
public final class Images {
    /**
     * Makes an image of some of this machine's programs, with the folders of Debian. Its shell is the machine's own. BusyBox's shell
     * would hide a missing program, because it has {@code rm} and {@code sleep} built in.
     */
    private static final String IMPORT = """
            set -e
            name=$1; shift
            root=$(mktemp -d); trap 'rm -rf "$root"' EXIT
            chmod 755 "$root"; cd "$root"; umask 022
            mkdir -p usr/bin usr/lib usr/lib64 usr/local/bin var; mkdir -m 1777 tmp var/tmp
            ln -s usr/bin usr/lib usr/lib64 .
            for file in "$@"; do
              case $file in
                *.so) ;;
                /*) cp -L "$file" usr/local/bin/ ;;
                *) file=$(type -P "$file"); cp -L "$file" usr/bin/ ;;
              esac
              ldd "$file" | sed -n 's/.*\\(=> \\|^\\t\\)\\(\\/[^ ]*\\) (.*/\\2/p' |
                while read -r library; do cp -L --parents "$library" .; done
            done
            tar -c . | docker import --change 'ENV PATH=/usr/local/bin:/usr/bin:/bin' - "$name"
            """;

    /**
     * Defines the command {@code docker}. A container gets the test's stand-ins for AWS, the metadata service and etcd, and the options
     * in {@code RUN_OPTIONS}. A variable without a value is not passed on.
     */
    private static final String DOCKER = """
            docker() {
              case $1 in
                run)
                  shift
                  for name in $(compgen -e AWS_) ETCDCTL_ENDPOINTS; do set -- -e "$name" "$@"; done
                  set -- run --pull never $RUN_OPTIONS "$@" ;;
                build) shift; set -- build --network none "$@" ;;
              esac
              command docker "$@"
            }
            set -e
            """;

    private static final String PUBLISHED = "ghcr\\.io/OWNER/REPO/([a-z-]+):VERSION";

    private final DockerServer docker;
    private final Map<String, Boolean> built = new ConcurrentHashMap<>();

    public Images(DockerServer docker) {
        this.docker = docker;
    }

    /**
     * Returns the option of a daemon that builds images. The driver vfs works everywhere, but copies a whole image for each build
     * step and each container.
     */
    public static String storageOption() {
        try {
            Path temporary = Path.of(System.getProperty("java.io.tmpdir"));
            boolean hasOverlay = Files.getFileStore(temporary).type().matches("ext4|xfs")
                    && Files.readString(Path.of("/proc/filesystems")).contains("\toverlay\n");
            return "--storage-driver=" + (hasOverlay ? "overlay2" : "vfs");
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Builds a tool's image with the manual's command, unless it exists. The image has the tool's name. */
    public String of(String tool) {
        String java = ToolRunner.NEWEST_JDK + "/lib/";
        importPrograms(
                "base",
                "sh base64 chmod cp ln mkdir readlink rm sed setsid sleep sort %slibjli.so %sserver/libjvm.so"
                        .formatted(java, java)
                        .split(" "));
        return once(tool, folder -> {
            Path bundle = Packed.bundle(tool, ".tar.gz");
            String name = bundle.getFileName().toString();
            Path bundles = Files.createDirectories(folder.resolve("site/bundles"));
            Files.copy(bundle, bundles.resolve(name));
            // A published folder also has other processors and versions. As text, 0.9.0 comes after 0.10.0.
            Files.createFile(bundles.resolve(name.replace(ToolRunner.version(), "0.9.0")));
            Files.createFile(bundles.resolve(tool + "-" + ToolRunner.version() + "-linux-riscv64.tar.gz"));
            Files.createSymbolicLink(
                    folder.resolve("examples"), ToolRunner.root().resolve("examples"));
            String command = line("docker build -t etcd-presence ")
                    .replace("etcd-presence-VERSION-linux-amd64", name.replace(".tar.gz", ""))
                    .replace("-t etcd-presence", "--build-arg BASE=base -t " + tool);
            succeeds(shell(command).start(folder, ""));
        });
    }

    /** Makes an image of programs. A name is looked up on the PATH, and a file with a path goes into {@code /usr/local/bin}. */
    public String importPrograms(String image, String... programs) {
        return once(
                image,
                folder -> succeeds(shell(IMPORT).args(image).args(programs).start()));
    }

    /** Builds an image from the text of a Dockerfile, unless it exists. Published images are replaced with those of this checkout. */
    String build(String image, String dockerfile) {
        String local = Pattern.compile(PUBLISHED).matcher(dockerfile).replaceAll(found -> of(found.group(1)));
        return once(image, folder -> {
            Files.writeString(folder.resolve("Dockerfile"), local);
            succeeds(shell("docker build -t " + image + " .").start(folder, ""));
        });
    }

    /** Returns a script that uses this daemon. Published images are replaced with those of this checkout. */
    ToolRunner shell(String script) {
        String local = Pattern.compile(PUBLISHED).matcher(script).replaceAll(found -> of(found.group(1)));
        return ToolRunner.command("bash", "-c", DOCKER + local, "bash")
                .env("PATH", DockerServer.path())
                .env("DOCKER_HOST", docker.host());
    }

    /** Returns the code block of {@code docs/install-reference.md} that starts with this text. */
    static String block(String start) {
        return find("^```\\w+\\n(" + Pattern.quote(start) + "(?s:.*?))\\n```");
    }

    /** Returns the line of {@code docs/install-reference.md} that starts with this text. */
    static String line(String start) {
        return find("^(" + Pattern.quote(start) + ".*)");
    }

    /** Returns the code in the text of {@code docs/install-reference.md} that starts with this text. */
    static String inline(String start) {
        return find("`(" + Pattern.quote(start) + "[^`]*)`");
    }

    private static String find(String pattern) {
        try {
            return Pattern.compile(pattern, Pattern.MULTILINE)
                    .matcher(Files.readString(ToolRunner.root().resolve("docs/install-reference.md")))
                    .results()
                    .findFirst()
                    .orElseThrow(() -> new AssertionError("docs/install-reference.md has no " + pattern))
                    .group(1);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    static Run succeeds(Run run) {
        assertThat(run.exit(ToolRunner.LONG_PATIENCE)).as("%s", run).isZero();
        return run;
    }

    private interface Build {
        void in(Path folder) throws IOException;
    }

    private String once(String image, Build build) {
        built.computeIfAbsent(image, name -> {
            try {
                Path folder = Files.createTempDirectory("rollcall-image");
                try {
                    build.in(folder);
                } finally {
                    Servers.delete(folder);
                }
                return true;
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        });
        return image;
    }
}
