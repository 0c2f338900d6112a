package io.github.rollcall.harness;

import static org.assertj.core.api.Assertions.assertThat;

import io.github.rollcall.harness.ToolRunner.Run;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Runs {@code tests/servers} on a PATH with stand-ins, so that it downloads nothing. */
class ServersScriptTest {
    @TempDir
    private Path bin;

    @TempDir
    private Path cache;

    @BeforeEach
    void linkBasicPrograms() throws IOException {
        String link = "for name in bash mkdir mktemp chmod mv rm touch ln; do ln -s $(command -v $name) \"$0\"; done";
        assertThat(ToolRunner.command("sh", "-ec", link, bin.toString()).run().exit())
                .isZero();
        install("apt-get", "dpkg-deb");
    }

    @ParameterizedTest
    @CsvSource({"etcd, etcdctl, etcd-server", "docker, dockerd containerd runc, docker.io"})
    void aProgramIsFetchedOnlyIfItIsMissing(String program, String others, String debianPackage) throws IOException {
        Path unpacked = cache.resolve("rollcall/debian").resolve(debianPackage);
        install(others.split(" ", -1));
        install(program);
        assertThat(servers(program).exit()).isZero();
        assertThat(unpacked).doesNotExist();

        Files.delete(bin.resolve(program));

        assertThat(servers(program).exit()).isZero();
        assertThat(unpacked).isDirectory();
    }

    @Test
    void oneCallOfAptDownloadsTheMissingPackagesOfAServer() throws IOException {
        Path debian = cache.resolve("rollcall/debian");
        Files.createDirectories(debian.resolve("containerd"));
        Programs.write(bin.resolve("apt-get"), "#!/bin/sh\necho \"$@\" >>\"$XDG_CACHE_HOME/calls\"\n");

        assertThat(servers("docker").exit()).isZero();

        assertThat(Files.readAllLines(cache.resolve("calls")))
                .first()
                .isEqualTo("download busybox-static docker.io runc tini libdevmapper1.02.1");
        assertThat(debian.resolve("runc")).isDirectory();
        assertThat(debian.getParent()).isDirectoryNotContaining("glob:**/new.*");
    }

    @Test
    void motoUsesANewerPythonIfTheDefaultIsTooOld() throws IOException {
        installPython("python3", "3.9.25");
        Run refused = servers("moto");
        assertThat(refused.exit()).as("%s", refused).isEqualTo(69);
        assertThat(refused.err()).contains("Python 3.10 or later");

        installPython("python3.10", "3.10.0");
        Run run = servers("moto");

        assertThat(run.exit()).as("%s", run).isZero();
        assertThat(Files.readSymbolicLink(cache.resolve("rollcall/moto/bin/python3")))
                .hasFileName("python3.10");
    }

    private void installPython(String name, String version) throws IOException {
        Programs.write(bin.resolve(name), """
                #!/bin/sh
                case $* in
                  --version) echo Python %s ;;
                  '-m venv '*) mkdir -p "$3/bin" && ln -s "$0" "$3/bin/python3" ;;
                esac
                """.formatted(version));
    }

    private void install(String... programs) throws IOException {
        for (String program : programs) {
            Programs.write(bin.resolve(program), "#!/bin/sh\n");
        }
    }

    private Run servers(String name) {
        return ToolRunner.command(ToolRunner.root().resolve("tests/servers").toString(), name)
                .env("PATH", bin.toString())
                .env("XDG_CACHE_HOME", cache.toString())
                .run();
    }
}
