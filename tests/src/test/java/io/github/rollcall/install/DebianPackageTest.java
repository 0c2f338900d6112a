package io.github.rollcall.install;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.github.rollcall.harness.Programs;
import io.github.rollcall.harness.ToolRunner;
import io.github.rollcall.harness.ToolRunner.Run;
import io.github.rollcall.install.internal.PackageContact;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipOutputStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** What is in a Debian package beside its bundle. */
class DebianPackageTest {
    @TempDir
    private Path folder;

    /** The package of a bundle that has nothing but what the package is made of, unpacked. */
    private Path unpacked(String tool) throws Exception {
        return unpacked(tool, PackageContact.UNKNOWN);
    }

    private Path unpacked(String tool, PackageContact contact) throws Exception {
        Path root = folder.resolve("bundle");
        Files.createDirectories(root.resolve("lib"));
        Path packed = folder.resolve("packed.deb");
        new DebianPackage(tool, contact).make(root, packed);
        Path unpacked = folder.resolve("unpacked");
        assertThat(run("dpkg-deb", "-R", packed.toString(), unpacked.toString()))
                .isEmpty();
        return unpacked;
    }

    /** The release is built on a newer system than the oldest one that it supports. */
    @ParameterizedTest
    @CsvSource({"GLIBC_2.28, GLIBC_2.3.4, 2.28", "GLIBC_2.9, GLIBC_2.31, 2.31", "GLIBC_ABI_DT_RELR, GLIBC_2.17, 2.36"})
    void thePackageNeedsTheCLibraryThatItsFilesNeed(String runtime, String inJar, String needed) throws Exception {
        assumeTrue(Files.isExecutable(Path.of("/usr/bin/dpkg-deb")), "this is no Debian");
        Path lib = Files.createDirectories(folder.resolve("bundle/lib"));
        Files.write(lib.resolve("libjvm.so"), ElfSample.needing("GLIBC_2.2.5", runtime));
        Files.writeString(lib.resolve("notes"), "\0GLIBC_2.99\0");
        try (ZipOutputStream jar = new ZipOutputStream(Files.newOutputStream(lib.resolve("native.jar")))) {
            for (String architecture : List.of("x86-64", "aarch64", "loongarch64")) {
                jar.putNextEntry(new ZipEntry("linux-" + architecture + "/libjnidispatch.so"));
                String symbol = architecture.equals("loongarch64") ? "GLIBC_2.99" : inJar;
                jar.write(ElfSample.needing(symbol));
            }
        }

        assertThat(unpacked("lbmanager").resolve("DEBIAN/control")).content().contains("libc6 (>= " + needed + ")");
    }

    private static String run(String... command) {
        Run run = ToolRunner.command(command).run();
        assertThat(run.exit()).as("%s", run).isZero();
        return run.out();
    }

    @ParameterizedTest
    @CsvSource({
        "clustercron, cron job",
        "elb-presence, load balancers",
        "etcd-aws-cluster, Auto Scaling group",
        "etcd-presence, Docker containers",
        "lbmanager, keys in etcd",
        "rollcall, fleet"
    })
    void eachPackageIsDescribedAndInventsNoContact(String tool, String subject) throws Exception {
        assumeTrue(Files.isExecutable(Path.of("/usr/bin/dpkg-deb")), "this is no Debian");

        Path unpacked = unpacked(tool);

        assertThat(unpacked.resolve("DEBIAN/control"))
                .content()
                .containsPattern("(?m)^Description: .*" + subject)
                .contains("Maintainer: unknown\n")
                .doesNotContain("Homepage");
        assertThat(unpacked.resolve("usr/share/doc/" + tool + "/copyright"))
                .content()
                .contains("/usr/lib/rollcall/" + tool + "/lib/runtime/legal/");
    }

    @Test
    void theContactComesFromAnOptionOrElseFromTheCheckout() throws Exception {
        assumeTrue(Files.isExecutable(Path.of("/usr/bin/dpkg-deb")), "this is no Debian");
        GitScene.sh(folder, """
                git init -q
                git config user.name Test
                git config user.email test@example.com
                git remote add origin https://user:token@git.example.com/tools.git
                """);

        Path unpacked = unpacked("clustercron", PackageContact.UNKNOWN.completedFrom(folder));

        assertThat(unpacked.resolve("DEBIAN/control"))
                .content()
                .contains("Maintainer: Test <test@example.com>\nHomepage: https://git.example.com/tools\n");
        PackageContact given = new PackageContact("Ops <ops@example.com>", "https://example.com");
        assertThat(given.completedFrom(folder)).isEqualTo(given);
        assertThatThrownBy(() -> new PackageContact("Ops\nDepends: x <a@b>", null))
                .hasMessageContaining("--maintainer");
    }

    /** {@code UpgradeBootTest} makes the real systemd refuse. */
    @ParameterizedTest
    @CsvSource({"postinst, configure", "postrm, upgrade", "postrm, failed-upgrade", "postrm, remove"})
    void aFailedReloadIsOnlyAWarning(String name, String action) throws Exception {
        assumeTrue(Files.isExecutable(Path.of("/usr/bin/dpkg-deb")), "this is no Debian");
        Programs.write(folder.resolve("systemctl"), "#!/bin/sh\necho \"refused: $*\" >&2\nexit 1\n");
        String script = Files.readString(unpacked("elb-presence").resolve("DEBIAN/" + name))
                .replace("/run/systemd/system", folder.toString());

        Run run = ToolRunner.command("sh", "-c", script, name, action)
                .env("PATH", folder + ":/usr/bin:/bin")
                .run();

        assertThat(run.exit()).as("%s", run).isZero();
        assertThat(run.err()).contains("refused: daemon-reload", "warning: systemd did not reload");
    }

    /** {@code OtherMethodsBootTest} removes a package under the real systemd. */
    @ParameterizedTest
    @CsvSource({
        "elb-presence, elb-presence@nginx.service, aws elbv2 register-targets",
        "elb-presence, server-with-presence.service, start the server",
        "lbmanager, lbmanager-announce@nginx.service, lbmanager deregisters",
        "lbmanager, lbmanager.service, keep their members",
        "etcd-presence, etcd-presence.service, containers",
        "etcd-aws-cluster, etcd-in-group.service, etcd member",
        "etcd-aws-cluster, etcd-watch.service, backups",
        "clustercron, clustercron@report.timer, can still be the master"
    })
    void aRemovalReportsOnlyTheUnitsThatWereRunning(String tool, String unit, String effect) throws Exception {
        assumeTrue(Files.isExecutable(Path.of("/usr/bin/dpkg-deb")), "this is no Debian");
        Programs.write(folder.resolve("systemctl"), """
                #!/bin/sh
                for pattern; do :; done
                case $RUNNING in $pattern) ;; *) exit 0 ;; esac
                [ "$1" != stop ] || touch "$0.stopped"
                [ -e "$0.stopped" ] || echo "$RUNNING loaded active running A unit"
                """);
        String script = Files.readString(unpacked(tool).resolve("DEBIAN/prerm"))
                .replaceAll("/(run|etc)/systemd/system", folder.toString());

        assertThat(prerm(script, "upgrade", unit)).isEmpty();
        assertThat(prerm(script, "remove", unit))
                .containsOnlyOnce("warning")
                .contains("stopped " + unit, effect, "#removing-rollcall");
        assertThat(prerm(script, "remove", unit)).as("the unit has stopped").isEmpty();
    }

    private String prerm(String script, String action, String runningUnit) {
        Run run = ToolRunner.command("sh", "-c", script, "prerm", action)
                .env("PATH", folder + ":/usr/bin:/bin")
                .env("RUNNING", runningUnit)
                .run();
        assertThat(run.exit()).as("%s", run).isZero();
        return run.err();
    }

    @Test
    void needrestartLeavesTheUnitsAlone() throws Exception {
        assumeTrue(Files.isExecutable(Path.of("/usr/bin/dpkg-deb")), "this is no Debian");
        String file = "/etc/needrestart/conf.d/rollcall-elb-presence.conf";

        Path unpacked = unpacked("elb-presence");

        assertThat(unpacked.resolve("DEBIAN/conffiles")).hasContent(file);
        // As needrestart reads it, and asks it for a service.
        List<String> units = Stream.of("elb-presence", "etcd-presence", "lbmanager", "etcd-aws-cluster")
                .flatMap(tool -> SystemdUnits.of(tool).stream())
                .map(unit -> unit.replace("@", "@nginx"))
                .toList();
        List<String> line = new ArrayList<>(List.of("perl", "-we", """
                use strict;
                our %nrconf = (override_rc => { qr(^dbus) => 0 });
                eval do { local(@ARGV, $/) = shift; <> };
                die $@ if $@;
                for my $unit (@ARGV) {
                  print "$unit\\n" if grep { $unit =~ /$_/ } keys %{$nrconf{override_rc}};
                }
                """, unpacked + file, "nginx.service"));
        line.addAll(units);
        assertThat(run(line.toArray(String[]::new)).lines()).hasSize(8).isEqualTo(units);
    }
}
