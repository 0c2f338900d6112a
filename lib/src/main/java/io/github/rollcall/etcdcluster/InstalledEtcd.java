package io.github.rollcall.etcdcluster;

import io.github.rollcall.tool.ExitCode;
import io.github.rollcall.tool.RollcallException;
import java.io.IOException;
import java.lang.ProcessBuilder.Redirect;
import java.nio.charset.StandardCharsets;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** The etcd on the PATH, which is started after this tool, as the same user. Without one, as with containers, nothing is checked. */
record InstalledEtcd(String command) {
    private static final Pattern VERSION = Pattern.compile("etcd Version: (3\\.\\d+\\.\\d+)");

    /**
     * A cluster is upgraded one minor version at a time: an etcd 3.6 writes to the common log what ends every member of 3.4, at each
     * start again; 3.7 ends itself beside 3.5. A new member has to write its data, too, and refuses to where it is older than the cluster.
     * @throws RollcallException configuration when it may not be started
     */
    void check(ClusterView view, boolean isNew) {
        int oldest = view.probes().stream()
                .filter(x -> x.status() != null && x.status().version().startsWith("3."))
                .mapToInt(x -> minor(x.status().version()))
                .min()
                .orElse(-1);
        String installed = isNew || oldest >= 0 ? version() : null;
        if (installed == null) {
            return;
        }
        if (isNew) {
            DataDirectory.checkWritable(view.options().dataDir(), view.options().walDir());
        }
        if (oldest >= 0 && (minor(installed) > oldest + 1 || isNew && minor(installed) < oldest)) {
            throw new RollcallException(
                    ExitCode.CONFIG,
                    "the etcd on the PATH is " + installed + ", and the cluster has a member of 3." + oldest
                            + ": an older one cannot join, and one that skips a minor version can end the others for"
                            + " good; install etcd 3." + oldest + ", or 3." + (oldest + 1) + " to upgrade");
        }
    }

    private static int minor(String version) {
        return Integer.parseInt(version.split("\\.")[1]);
    }

    private String version() {
        try {
            Process etcd = new ProcessBuilder("timeout", "5", command, "--version")
                    .redirectError(Redirect.DISCARD)
                    .start();
            Matcher version = VERSION.matcher(new String(etcd.getInputStream().readAllBytes(), StandardCharsets.UTF_8));
            return version.find() ? version.group(1) : null;
        } catch (IOException notToBeRun) {
            return null;
        }
    }
}
