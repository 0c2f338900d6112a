package io.github.rollcall.check.internal;

import com.google.gson.JsonArray;
import com.google.gson.JsonElement;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HexFormat;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.jspecify.annotations.NullMarked;

/**
 * A transient unit that has the user, the variables and the sandbox of an installed unit, and does not disturb it. It has the
 * settings that decide what a process can read, write and reach. It has none of the unit's life cycle, streams or scheduling. Pure.
 */
@NullMarked
final class UnitCopy {
    private static final List<String> SWITCHES =
            names("DynamicUser NoNewPrivileges PrivateTmp PrivateDevices PrivateNetwork"
                    + " PrivateUsers PrivateMounts PrivateIPC ProtectClock ProtectHostname ProtectKernelTunables ProtectKernelModules"
                    + " ProtectKernelLogs ProtectControlGroups LockPersonality MemoryDenyWriteExecute RestrictRealtime"
                    + " RestrictSUIDSGID MountAPIVFS");

    /** Units with the same dynamic user name share its ID. With another ID, systemd would change the state folder's owner. */
    private static final List<String> TEXTS =
            names("User Group PAMName Slice ProtectHome ProtectSystem ProtectProc ProcSubset"
                    + " DevicePolicy RootDirectory RootImage NetworkNamespacePath IPCNamespacePath");

    private static final List<String> LISTS = names(
            "SupplementaryGroups PassEnvironment UnsetEnvironment ReadWritePaths"
                    + " ReadOnlyPaths InaccessiblePaths ExecPaths NoExecPaths ConfigurationDirectory SystemCallArchitectures");
    private static final List<String> FILTERS =
            names("RestrictAddressFamilies RestrictNetworkInterfaces RestrictFileSystems SystemCallFilter");
    private static final List<String> MODES =
            names("UMask StateDirectoryMode CacheDirectoryMode LogsDirectoryMode ConfigurationDirectoryMode");
    private static final List<String> LIMITS = names("LimitNOFILE LimitNPROC LimitAS LimitDATA LimitFSIZE LimitSTACK");
    private static final long MAX_ERRNO = 4095;

    private final LoadedUnit unit;
    private final String name;
    private final List<String> properties = new ArrayList<>();

    /** Creates the copy of a unit. Its name has no suffix. */
    UnitCopy(LoadedUnit unit, String name) {
        this.unit = unit;
        this.name = name;
        copySandbox();
        copyLimits();
        copyFolders();
        copyCredentials();
    }

    String name() {
        return name;
    }

    /** Returns the command line that runs a command in this copy, and waits for it. */
    List<String> run(List<String> command) {
        List<String> line = new ArrayList<>(List.of(
                "systemd-run",
                "--quiet",
                "--wait",
                "--pipe",
                "--collect",
                "--unit=" + name,
                "--description=Check of " + unit.name()));
        properties.forEach(property -> line.add("--property=" + property));
        if (!runtimeFolders().isEmpty()) {
            line.add("--setenv=RUNTIME_DIRECTORY=" + String.join(":", runtimeFolders()));
        }
        unit.strings("Environment").forEach(variable -> line.add("--setenv=" + withOwnCredentials(variable)));
        line.add("--setenv=" + UnitActivity.of(unit).assignment());
        line.add("--");
        command.forEach(word -> line.add(withOwnCredentials(word)));
        return line;
    }

    /** The specifier {@code %d} names a folder that exists only while the installed unit runs. */
    private String withOwnCredentials(String text) {
        return text.replace("/run/credentials/" + unit.name(), "/run/credentials/" + name + ".service");
    }

    private void copySandbox() {
        SWITCHES.stream().filter(unit::isOn).forEach(key -> set(key, "yes"));
        TEXTS.forEach(key -> set(key, unit.text(key)));
        LISTS.forEach(key -> unit.strings(key).forEach(word -> set(key, quote(word))));
        FILTERS.forEach(this::copyFilter);
        set("ExecSearchPath", String.join(":", unit.strings("ExecSearchPath")));
        unit.environmentFiles()
                .forEach(file -> set("EnvironmentFile", (file.isOptional() ? "-" : "") + file.pattern()));
        unit.entries("DeviceAllow").forEach(entry -> set("DeviceAllow", text(entry, 0) + " " + text(entry, 1)));
        unit.elements("SELinuxContext").stream()
                .skip(1)
                .forEach(context -> set("SELinuxContext", context.getAsString()));
        unit.number("SystemCallErrorNumber")
                .filter(number -> number > 0 && number <= MAX_ERRNO)
                .ifPresent(number -> set("SystemCallErrorNumber", number.toString()));
        for (String key : List.of("IPAddressAllow", "IPAddressDeny")) {
            unit.entries(key).forEach(entry -> set(key, address(entry.get(1)) + "/" + text(entry, 2)));
        }
        for (String key : List.of("CapabilityBoundingSet", "AmbientCapabilities")) {
            // An empty value means that the process has no capability.
            unit.flags(key).ifPresent(mask -> properties.add(key + "=" + numbersOfBits(mask)));
        }
    }

    /** The property consists of a list, and of a flag that is true if the list names what is allowed. */
    private void copyFilter(String key) {
        List<JsonElement> fields = unit.elements(key);
        if (fields.size() == 2 && !fields.get(1).getAsJsonArray().isEmpty()) {
            set(key, (fields.get(0).getAsBoolean() ? "" : "~") + String.join(" ", LoadedUnit.strings(fields.get(1))));
        }
    }

    private void copyLimits() {
        LIMITS.stream()
                .filter(key -> unit.number(key + "Soft").isPresent())
                .forEach(key -> set(key, limit(key + "Soft") + ":" + limit(key)));
        for (String key : List.of("MemoryMax", "TasksMax")) {
            unit.number(key).ifPresent(number -> set(key, number.toString()));
        }
    }

    private String limit(String key) {
        return unit.number(key).map(String::valueOf).orElse("infinity");
    }

    private void copyFolders() {
        MODES.forEach(key -> unit.number(key).ifPresent(mode -> set(key, "0" + Long.toOctalString(mode))));
        // The property marks an optional folder with an exclamation mark.
        set("WorkingDirectory", unit.text("WorkingDirectory").replaceFirst("^!", "-"));
        for (String key : List.of("StateDirectory", "CacheDirectory", "LogsDirectory")) {
            // If systemd supports SOURCE:LINK in these settings, it removes two levels of escapes.
            boolean isPair = unit.properties().containsKey(key + "Symlink");
            unit.strings(key).forEach(folder -> set(key, quote(isPair ? field(folder) : folder)));
        }
        for (String key : List.of("BindPaths", "BindReadOnlyPaths")) {
            unit.entries(key)
                    .forEach(entry -> set(
                            key,
                            quote((entry.get(2).getAsBoolean() ? "-" : "") + text(entry, 0)) + ":"
                                    + quote(text(entry, 1)) + (entry.get(3).getAsLong() == 0 ? ":norbind" : ":rbind")));
        }
        unit.entries("TemporaryFileSystem").forEach(entry -> addTemporaryFolder(text(entry, 0), text(entry, 1)));
        // systemd would delete the real runtime folder after the check, so the check gets an empty one at its path.
        runtimeFolders().forEach(folder -> addTemporaryFolder(folder, "mode=1777"));
    }

    private void addTemporaryFolder(String folder, String options) {
        set("TemporaryFileSystem", quote(field(folder) + ":" + options));
    }

    private List<String> runtimeFolders() {
        return unit.strings("RuntimeDirectory").stream()
                .map(folder -> "/run/" + folder)
                .toList();
    }

    private void copyCredentials() {
        unit.strings("ImportCredential").forEach(pattern -> set("ImportCredential", pattern));
        for (String key : List.of("LoadCredential", "LoadCredentialEncrypted")) {
            unit.entries(key).forEach(entry -> set(key, text(entry, 0) + ":" + text(entry, 1)));
        }
        HexFormat escapes = HexFormat.of().withPrefix("\\x");
        unit.entries("SetCredential")
                .forEach(entry -> set("SetCredential", text(entry, 0) + ":" + escapes.formatHex(bytes(entry.get(1)))));
        unit.entries("SetCredentialEncrypted")
                .forEach(entry -> set(
                        "SetCredentialEncrypted",
                        text(entry, 0) + ":" + Base64.getEncoder().encodeToString(bytes(entry.get(1)))));
    }

    private void set(String key, String value) {
        if (!value.isEmpty()) {
            properties.add(key + "=" + value);
        }
    }

    private static String text(JsonArray entry, int field) {
        return entry.get(field).getAsString();
    }

    private static byte[] bytes(JsonElement list) {
        JsonArray numbers = list.getAsJsonArray();
        byte[] bytes = new byte[numbers.size()];
        for (int i = 0; i < bytes.length; i++) {
            bytes[i] = (byte) numbers.get(i).getAsInt();
        }
        return bytes;
    }

    private static String address(JsonElement bytes) {
        try {
            return InetAddress.getByAddress(bytes(bytes)).getHostAddress();
        } catch (UnknownHostException e) {
            throw new IllegalStateException("systemd has reported an address of an invalid length", e);
        }
    }

    private static String numbersOfBits(long mask) {
        return IntStream.range(0, Long.SIZE - 1)
                .filter(bit -> (mask >> bit & 1) == 1)
                .mapToObj(String::valueOf)
                .collect(Collectors.joining(" "));
    }

    /** Escapes one of the fields of a word, which colons separate. */
    private static String field(String text) {
        return text.replaceAll("[\\\\:'\"]", "\\\\$0");
    }

    private static String quote(String word) {
        return '"' + word.replaceAll("[\\\\\"]", "\\\\$0") + '"';
    }

    private static List<String> names(String list) {
        return List.of(list.split(" ", -1));
    }
}
