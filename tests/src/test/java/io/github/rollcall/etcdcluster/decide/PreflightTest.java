package io.github.rollcall.etcdcluster.decide;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.github.rollcall.check.internal.Finding;
import io.github.rollcall.etcd.EtcdStatus;
import io.github.rollcall.etcdcluster.ClusterScene;
import io.github.rollcall.etcdcluster.check.ProgramChecks;
import io.github.rollcall.etcdcluster.files.DataDirectory;
import io.github.rollcall.etcdcluster.node.EtcdPaths;
import io.github.rollcall.etcdcluster.node.EtcdVersion;
import io.github.rollcall.etcdcluster.node.InstalledEtcd;
import io.github.rollcall.etcdcluster.node.RestoreCommand;
import io.github.rollcall.etcdcluster.observe.Decision.Verdict;
import io.github.rollcall.etcdcluster.observe.DecisionLog;
import io.github.rollcall.harness.InProcess;
import io.github.rollcall.harness.Programs;
import io.github.rollcall.harness.SmallDisk;
import io.github.rollcall.harness.Tier;
import io.github.rollcall.tool.ExitCode;
import io.github.rollcall.tool.RollcallException;
import java.io.IOException;
import java.net.StandardProtocolFamily;
import java.net.UnixDomainSocketAddress;
import java.nio.channels.ServerSocketChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The checks of the installed programs, the quota and the data directory before a start. */
class PreflightTest extends ClusterScene {
    @TempDir
    private Path folder;

    private final Map<String, String> variables = new HashMap<>();
    private long databaseSize = 1000;

    @BeforeEach
    void useTheTemporaryFolder() {
        variables.put("PATH", folder.toString());
        options("--data-dir", folder + "/not/yet", "--wal-dir", folder + "/wal");
    }

    @Test
    void aNodeThatCouldNotWriteItsDataIsNotAdded() throws IOException {
        Path mount = folder.resolve("disk");
        try (SmallDisk disk = new SmallDisk(mount, "1m")) {
            disk.makeReadOnly();
            options("--data-dir", mount + "/not/yet");
            // Without an etcd on the PATH, etcd runs elsewhere, as another user and with other mounts.
            check(Verdict.JOIN);

            install("etcd", "etcd Version: 3.5.16");
            refused(Verdict.JOIN, mount + " is not writable");
            options("--data-dir", "" + folder, "--wal-dir", mount + "/wal");
            refused(Verdict.JOIN, mount + " is not writable");
        }
    }

    /** The read-only disk stands for the unit's sandbox, and a second disk for {@code ReadWritePaths=}. */
    @ParameterizedTest
    @CsvSource({
        "lib/etcd-wal, false, lib/etcd-wal, lib/etcd-wal/wal",
        "lib/etcd-wal, true,  lib/etcd-wal, lib/etcd-wal/wal",
        "wal,          false, wal,          wal/wal",
        "etcd/wal,     false, etcd,         etcd/wal",
        "etcd/wal,     true,  etcd,         etcd/wal"
    })
    void theRemedyForAWalDirectoryOpensNoSharedDirectoryAndWorksOnANewNode(
            String configured, boolean hasData, String opened, String onNewNode) throws IOException {
        Path host = folder.resolve("host");
        DataDirectory member = new DataDirectory(hasData, 1, 1, DataDirectory.NO_DATA.membersOnDisk(), false);
        try (SmallDisk sandbox = new SmallDisk(host, "1m")) {
            Path wal = Files.createDirectories(host.resolve(configured));
            sandbox.makeReadOnly();

            String remedy = EtcdPaths.dataProblems(folder, wal, member).get(0).remedy();

            assertThat(remedy).startsWith("check that its disk is mounted");
            assertThat(pathAfter("ReadWritePaths=", remedy)).contains(host.resolve(opened));
            Path newWal = pathAfter("ETCD_WAL_DIR=", remedy).orElse(wal);
            assertThat(newWal).isEqualTo(host.resolve(onNewNode));
            try (SmallDisk writable = new SmallDisk(host.resolve(opened), "1m")) {
                assertThat(EtcdPaths.dataProblems(folder, hasData ? wal : newWal, member))
                        .isEmpty();
                assertThat(EtcdPaths.dataProblems(folder, newWal, DataDirectory.NO_DATA))
                        .isEmpty();
                assertThat(EtcdPaths.walProblems(newWal, DataDirectory.NO_DATA)).isEmpty();
            }
        }
    }

    @Test
    void anUnmountedDataDiskIsMountedInsteadOfReplacedByANewDirectory() throws IOException {
        Path host = folder.resolve("host");
        try (SmallDisk sandbox = new SmallDisk(host, "1m")) {
            Path mountPoint = Files.createDirectory(host.resolve("data"));
            Path dataDir = mountPoint.resolve("etcd");
            sandbox.makeReadOnly();

            assertThat(EtcdPaths.dataProblems(dataDir, null, DataDirectory.NO_DATA)
                            .get(0)
                            .remedy())
                    .startsWith("check that its disk is mounted. Then make sure that " + dataDir);
            try (SmallDisk disk = new SmallDisk(mountPoint, "1m")) {
                assertThat(EtcdPaths.dataProblems(dataDir, null, DataDirectory.NO_DATA))
                        .isEmpty();
            }
        }
    }

    @Test
    void theRemedyForAMissingLogDirectoryLeavesItToOtherPrograms() throws IOException {
        Path shared = folder.resolve("logs");
        EtcdVersion version = new EtcdVersion(3, 5, 0);
        variables.put("ETCD_LOG_OUTPUTS", shared + "/etcd.log");

        String remedy = EtcdPaths.logWarnings(variables, version).get(0).remedy();

        Path own = Files.createDirectories(pathAfter("ReadWritePaths=", remedy).orElseThrow());
        variables.put("ETCD_LOG_OUTPUTS", "" + pathAfter("file to ", remedy).orElseThrow());
        assertThat(own).hasParent(shared);
        assertThat(EtcdPaths.logWarnings(variables, version)).isEmpty();
    }

    @Test
    void theRemedyForARotatedLogOpensNoSharedDirectory() throws IOException {
        Path shared = folder.resolve("log");
        EtcdVersion version = new EtcdVersion(3, 5, 0);
        variables.put("ETCD_ENABLE_LOG_ROTATION", "true");
        variables.put("ETCD_LOG_OUTPUTS", shared + "/etcd.log");
        try (SmallDisk sandbox = new SmallDisk(shared, "1m")) {
            Path own = Files.createDirectory(shared.resolve("etcd"));
            sandbox.makeReadOnly();

            String remedy = EtcdPaths.logWarnings(variables, version).get(0).remedy();

            assertThat(pathAfter("ReadWritePaths=", remedy)).contains(own);
            try (SmallDisk writable = new SmallDisk(own, "1m")) {
                variables.put(
                        "ETCD_LOG_OUTPUTS", "" + pathAfter("file to ", remedy).orElseThrow());
                assertThat(EtcdPaths.logWarnings(variables, version)).isEmpty();
            }
        }
    }

    private static Optional<Path> pathAfter(String text, String remedy) {
        return Pattern.compile(text + "(\\S+)")
                .matcher(remedy)
                .results()
                .findFirst()
                .map(found -> Path.of(found.group(1)));
    }

    @Test
    void aReadOnlyLogPreventsOnlyAnAdditionThatWouldFail() throws IOException {
        Path mount = folder.resolve("disk");
        try (SmallDisk disk = new SmallDisk(mount, "1m")) {
            Files.createFile(mount.resolve("old.log"));
            disk.makeReadOnly();
            install("etcd", "etcd Version: 3.5.16");
            for (String file : List.of(mount + "/old.log", mount + "/new.log")) {
                variables.put("ETCD_LOG_OUTPUTS", "stderr," + file);
                isRefusedOnlyInOurUnit("add ReadWritePaths=" + file);
            }
            List.of(Verdict.NEW, Verdict.REJOIN, Verdict.RESTART).forEach(this::check);

            variables.put("ETCD_ENABLE_LOG_ROTATION", "true");
            check(Verdict.JOIN);
            assertThat(InProcess.logOf(() -> check(Verdict.JOIN))).contains("add ReadWritePaths=" + mount);
        }
    }

    @Test
    void aMissingLogDirectoryPreventsAnAdditionUnlessAWrapperCanCreateIt() throws IOException {
        install("etcd", "etcd Version: 3.5.16");
        Path mount = folder.resolve("disk");
        variables.put("ETCD_LOG_OUTPUTS", mount + "/logs/etcd/etcd.log");
        variables.put("ROLLCALL_UNIT_RUNS_ETCD", "1");
        try (SmallDisk disk = new SmallDisk(mount, "1m")) {
            check(Verdict.JOIN);
            assertThat(InProcess.logOf(() -> check(Verdict.JOIN))).contains("there is no directory");

            disk.makeReadOnly();
            isRefusedOnlyInOurUnit("there is no directory");
        }
    }

    /** Under systemd, {@code /dev/stdout} is a link to a socket. */
    @Test
    void aLogThatIsASocketPreventsAnAddition() throws IOException {
        install("etcd", "etcd Version: 3.5.16");
        try (ServerSocketChannel journal = ServerSocketChannel.open(StandardProtocolFamily.UNIX)) {
            journal.bind(UnixDomainSocketAddress.of(folder.resolve("journal")));
            Path link = Files.createSymbolicLink(folder.resolve("stdout"), folder.resolve("journal"));
            variables.put("ETCD_LOG_OUTPUTS", link.toString());

            isRefusedOnlyInOurUnit("is a socket");
        }
    }

    @Test
    void aWalDirectoryThatIsAMountPointPreventsAnAddition() throws IOException {
        install("etcd", "etcd Version: 3.5.16");
        Path mount = folder.resolve("wal");
        try (SmallDisk disk = new SmallDisk(mount, "1m")) {
            isRefusedOnlyInOurUnit(mount + " is a mount point");

            options("--data-dir", "" + folder, "--wal-dir", mount + "/wal");
            check(Verdict.JOIN);
        }
    }

    /** In a user's own unit, etcd can have other mounts than the tool, and a later command can prepare a path. */
    private void isRefusedOnlyInOurUnit(String reason) {
        variables.put("NOTIFY_SOCKET", folder.resolve("notify").toString());
        variables.remove("ROLLCALL_UNIT_RUNS_ETCD");
        check(Verdict.JOIN);
        assertThat(InProcess.logOf(() -> check(Verdict.JOIN))).contains(reason);

        variables.put("ROLLCALL_UNIT_RUNS_ETCD", "1");
        refused(Verdict.JOIN, reason);
    }

    @Test
    void anOlderEtcdDoesNotJoinAndMayRestart() throws IOException {
        servingAt(B, 2);
        for (String version : List.of("3.6.1", "3.5.16")) {
            install("etcd", "etcd Version: " + version);
            check(Verdict.JOIN);
        }

        install("etcd", "etcd Version: 3.4.34");

        check(Verdict.RESTART);
        refused(Verdict.JOIN, "; install etcd 3.5 on this node");
    }

    @ParameterizedTest
    @CsvSource({"3.3.27", "2.3.8"})
    void anEtcdBefore34StartsNoNewMember(String version) throws IOException {
        install("etcd", "etcd Version: " + version);

        for (Verdict verdict : List.of(Verdict.NEW, Verdict.RESTORE, Verdict.JOIN, Verdict.REJOIN)) {
            refused(verdict, "the etcd on the PATH is " + version + "; install etcd 3.4 or later");
        }
        check(Verdict.RESTART);
    }

    @ParameterizedTest
    @CsvSource({
        "3.5.16, 3.6.14, 3.5.26",
        "3.5.25, 3.6.0,  3.5.26",
        "3.6.10, 3.7.1,  3.6.11",
        "3.5.26, 3.6.14, ",
        "3.6.11, 3.7.1,  ",
        "3.5.16, 3.5.30, ",
        "3.4.23, 3.5.16, "
    })
    void anUpgradeWarnsIfAMemberLacksTheRequiredPatch(String member, String installed, String required)
            throws IOException {
        memberAt(B, new EtcdStatus(7, 2, installed, 2, 0, false), membership());
        memberAt(C, new EtcdStatus(7, 3, member, 2, 0, false), membership());
        install("etcd", "etcd Version: " + installed);

        for (Verdict verdict : List.of(Verdict.JOIN, Verdict.REJOIN, Verdict.RESTART)) {
            String log = InProcess.logOf(() -> check(verdict));
            if (required == null) {
                assertThat(log).isEmpty();
            } else {
                assertThat(log).contains("a member with etcd " + member, "needs etcd " + required);
            }
        }
    }

    @Test
    void noNodeJoinsAClusterBefore34() {
        memberAt(B, new EtcdStatus(7, 2, "3.3.27", 2, 0, false), membership());

        refused(Verdict.JOIN, "the cluster has a member with etcd 3.3.27");
    }

    @Test
    void aQuotaBelowTheDatabaseIsRefused() {
        servingAt(B, 2);
        for (String enough : List.of("1000", "0x1000", "0", "-1", "")) {
            variables.put("ETCD_QUOTA_BACKEND_BYTES", enough);
            check(Verdict.JOIN);
        }

        variables.put("ETCD_QUOTA_BACKEND_BYTES", "999");
        refused(Verdict.JOIN, "ETCD_QUOTA_BACKEND_BYTES is 999, but the cluster's database has 1000 bytes");
        refused(Verdict.REJOIN, "read-only");

        variables.put("ETCD_QUOTA_BACKEND_BYTES", "8GB");
        refused(Verdict.JOIN, "ETCD_QUOTA_BACKEND_BYTES is '8GB'");
    }

    @Test
    void anUnknownQuotaIsOnlyAWarning() {
        servingAt(B, 2);
        databaseSize = 3L << 30;

        assertThat(InProcess.logOf(() -> check(Verdict.JOIN))).contains("exceeds etcd's default quota");
    }

    @Test
    void aQuotaOfZeroIsEtcdsDefault() {
        servingAt(B, 2);
        databaseSize = 3L << 30;
        variables.put("ETCD_QUOTA_BACKEND_BYTES", "0");

        refused(Verdict.JOIN, "ETCD_QUOTA_BACKEND_BYTES is 0, which means 2 GiB");
    }

    @ParameterizedTest
    @CsvSource({
        "3.4.23,       , 3.4.23, etcdctl, 0",
        "3.4.27,       , 3.4.27, etcdctl, 1000000000",
        "3.4.30, 3.5.16, 3.4.30, etcdctl, 1000000000",
        "3.5.9,   3.5.9,  3.5.9, etcdutl, 0",
        "3.5.10,       , 3.5.10, etcdctl, 1000000000",
        "3.6.0,   3.6.0,  3.6.0, etcdutl, 1000000000",
        "      ,  3.7.1,       , etcdutl, 1000000000"
    })
    void theRestoreCommandMatchesEtcd(String etcd, String etcdutl, String etcdctl, String program, long bump)
            throws IOException {
        installAll(etcd, etcdutl, etcdctl);

        RestoreCommand command = RestoreCommand.find(new InstalledEtcd(variables));

        assertThat(command.program()).isEqualTo(program);
        assertThat(command.bump()).isEqualTo(bump);
    }

    @ParameterizedTest
    @CsvSource({"3.6.0, , 3.6.0, etcdutl 3.6", "3.4.23, 3.5.16, , etcdctl 3.4", ", , , etcdutl (or etcdctl"})
    void aMissingRestoreCommandIsNamed(String etcd, String etcdutl, String etcdctl, String needed) throws IOException {
        installAll(etcd, etcdutl, etcdctl);

        assertThatThrownBy(() -> RestoreCommand.find(new InstalledEtcd(variables)))
                .hasMessageContaining("a restore needs " + needed);
    }

    @ParameterizedTest
    @CsvSource({"NEW, latest", "JOIN, latest", "REJOIN, etcd/old.db", "RESTART, latest"})
    void aStartThatNeedsNoRestoreWarnsIfItCouldNotRestore(Verdict verdict, String choice) throws IOException {
        options("--data-dir", folder + "/data", "--restore", choice);

        assertThat(InProcess.logOf(() -> check(verdict)))
                .contains("--restore would fail after a total loss", "a restore needs etcdutl");

        install("etcdutl", "etcdutl version: 3.5.16");
        assertThat(InProcess.logOf(() -> check(verdict))).doesNotContain("--restore");
    }

    @ParameterizedTest
    @CsvSource({"NEW, never", "NEW, ''", "LEAVE, latest", "RESTORE, latest"})
    void theRestoreCommandIsNotMissedOtherwise(Verdict verdict, String choice) {
        options("--data-dir", folder + "/data", "--restore", choice);

        assertThat(InProcess.logOf(() -> check(verdict))).doesNotContain("--restore");
    }

    @Test
    void anEtcdWithoutAVersionIsReportedAndMayStart() throws IOException {
        servingAt(B, 2);
        Path etcd = Programs.write(folder.resolve("etcd"), "#!/bin/sh\nexit 3\n");

        assertThat(InProcess.logOf(() -> check(Verdict.JOIN)))
                .contains("skipping the checks of etcd", etcd + " exited with 3 and did not print its version");

        ProgramChecks checks = new ProgramChecks(variables);
        Finding atStart = checks.etcd(Finding.notChecked("there is no etcd"));
        assertThat(atStart.result()).isEqualTo(Finding.Result.WARNING);
        assertThat(atStart.detail()).contains(etcd + " exited with 3");
        Finding inADrill = checks.etcd(Finding.failed(ExitCode.CONFIG, "there is no etcd", "install etcd"));
        assertThat(inADrill.isFailed()).isTrue();
        assertThat(inADrill.detail()).contains(etcd + " exited with 3");
    }

    @Test
    void aMissingEtcdIsNoWarning() {
        servingAt(B, 2);

        assertThat(InProcess.logOf(() -> check(Verdict.JOIN))).doesNotContain("skipping");
    }

    /** systemd does not restart the unit after exit code 78, so a slow disk must not look like a missing command. */
    @Tag(Tier.SLOW)
    @ParameterizedTest
    @CsvSource({
        "'#!/no/shell',   true,               78, cannot be run",
        "'#!/bin/sh',     echo usage,         78, exited with 0 and did not print its version",
        "'#!/bin/sh',     exec /bin/sleep 60, 75, did not print its version within 5 seconds"
    })
    void aBrokenRestoreCommandIsNotCalledMissing(String first, String second, int exit, String reason)
            throws IOException {
        Path etcdutl = Programs.write(folder.resolve("etcdutl"), first + "\n" + second + "\n");

        assertThatThrownBy(() -> RestoreCommand.find(new InstalledEtcd(variables)))
                .isInstanceOfSatisfying(
                        RollcallException.class, e -> assertThat(e.exit()).isEqualTo(exit))
                .hasMessageContainingAll("a restore needs etcdutl", etcdutl + " " + reason);
    }

    private void installAll(String etcd, String etcdutl, String etcdctl) throws IOException {
        String[][] programs = {{"etcd", etcd}, {"etcdutl", etcdutl}, {"etcdctl", etcdctl}};
        for (String[] program : programs) {
            if (program[1] != null) {
                install(program[0], program[0] + " version: " + program[1]);
            }
        }
    }

    private void install(String program, String output) throws IOException {
        Programs.write(folder.resolve(program), "#!/bin/sh\necho " + output + "\n");
    }

    private void check(Verdict verdict) {
        Preflight preflight =
                new Preflight(new InstalledEtcd(variables), variables, url -> databaseSize, new DecisionLog(A));
        preflight.warn(view(A), verdict);
        preflight.check(view(A), verdict);
    }

    private void refused(Verdict verdict, String message) {
        assertThatThrownBy(() -> check(verdict))
                .isInstanceOfSatisfying(
                        RollcallException.class, f -> assertThat(f.exit()).isEqualTo(ExitCode.CONFIG))
                .hasMessageContaining(message);
    }
}
