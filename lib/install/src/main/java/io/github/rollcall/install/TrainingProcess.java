package io.github.rollcall.install;

import io.github.rollcall.install.internal.TrainingPlan;
import io.github.rollcall.tool.ExitCode;
import io.github.rollcall.tool.Log;
import io.github.rollcall.tool.RollcallException;
import io.github.rollcall.tool.TrainingRun;
import java.io.BufferedReader;
import java.io.IOException;
import java.lang.ProcessBuilder.Redirect;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import javax.net.ssl.SSLContext;
import org.jspecify.annotations.NullMarked;

/**
 * Runs a tool through {@link TrainingRun} against stand-ins for AWS, the metadata service, Docker and etcd. Every address that the
 * tool is given is on loopback and belongs to this object, so training never touches a service of the host. Not thread-safe.
 */
@NullMarked
final class TrainingProcess {
    /** Exit codes that show that the tool ran. A slow machine can cause timeouts, and the archive is still useful then. */
    private static final List<Integer> EXPECTED = List.of(ExitCode.OK, ExitCode.UNAVAILABLE, ExitCode.TEMPORARY);

    /** elb-presence finds its instance registered and would report readiness only 10 s later, so its health counts too. */
    private static final Pattern READY = Pattern.compile(": (ready|health state=healthy)\\b");

    /** An instance without CPU credits can take minutes. */
    private static final Duration LONGEST = Duration.ofMinutes(10);

    private static final List<String> PEM_FILES =
            List.of(TrainingPlan.AUTHORITY_FILE, TrainingPlan.CERTIFICATE_FILE, TrainingPlan.KEY_FILE);

    private final JavaCommand tool;
    private final Path scratch;
    private final Log log = Log.of("training");
    private final Optional<SSLContext> tls;

    /**
     * Prepares the training of a tool.
     *
     * @param tool the command without options for recording; the stand-in for etcd uses its class path
     * @param scratch an existing folder that serves as the working and home directory
     */
    TrainingProcess(JavaCommand tool, Path scratch) throws InterruptedException {
        this.tool = tool;
        this.scratch = scratch;
        this.tls = createCertificates();
    }

    /** The security policy of a host may forbid these keys. An archive without the classes of TLS is still useful then. */
    private Optional<SSLContext> createCertificates() throws InterruptedException {
        try {
            return Optional.of(TrainingCertificates.create(scratch));
        } catch (IOException e) {
            log.warn(
                    "cannot create a certificate for training, so calls over TLS will start more slowly",
                    "cause",
                    RollcallException.reason(e));
            return Optional.empty();
        }
    }

    /**
     * Runs the command lines of a {@link TrainingPlan} in one JVM, and stops a daemon once it is ready.
     *
     * @param command the tool with the options for recording
     * @throws IOException if the JVM exits with an unexpected code
     */
    void run(JavaCommand command, List<String> runs) throws IOException, InterruptedException {
        Files.writeString(scratch.resolve(TrainingPlan.SCRIPT_FILE), Folders.resource(TrainingPlan.SCRIPT_FILE));
        Optional<Process> etcd = Optional.empty();
        try (CannedAnswers answers = new CannedAnswers();
                CannedAnswers aws = tls.isPresent() ? CannedAnswers.withTls(tls.get()) : new CannedAnswers();
                Socket client = reservePort();
                Socket peer = reservePort()) {
            String address = "127.0.0.1:" + answers.port();
            String refusing = "http://127.0.0.1:" + client.getLocalPort();
            if (runs.stream()
                    .anyMatch(run -> run.contains(TrainingPlan.ETCD) || run.contains(TrainingPlan.ETCD_WITH_TLS))) {
                etcd = Optional.of(startEtcd(answers.url()));
            }
            List<String> etcdUrls = etcd.isPresent() ? urlsOf(etcd.get(), refusing) : List.of(refusing);
            List<String> line = command.with(TrainingCertificates.TRUST_OPTION)
                    .line(TrainingRun.class.getName(), command.mainClass());
            runs.forEach(run -> line.add(run.replace(TrainingPlan.ANSWERS, address)
                    .replace(TrainingPlan.AWS, aws.url())
                    .replace(TrainingPlan.ETCD, etcdUrls.get(0))
                    .replace(TrainingPlan.ETCD_WITH_TLS, optionsForTls(etcdUrls))
                    .replace(TrainingPlan.CLIENT_PORT, String.valueOf(client.getLocalPort()))
                    .replace(TrainingPlan.PEER_PORT, String.valueOf(peer.getLocalPort()))));
            ProcessBuilder builder = isolated(line).redirectErrorStream(true);
            builder.environment().put("AWS_EC2_METADATA_SERVICE_ENDPOINT", answers.url());
            builder.environment().put("AWS_ENDPOINT_URL", aws.url());
            builder.environment().put("ETCDCTL_ENDPOINTS", refusing);
            supervise(builder.start());
        } finally {
            etcd.ifPresent(Process::destroyForcibly);
        }
    }

    /** Binds a port without listening. It refuses connections, and the system assigns it to no other process. */
    private static Socket reservePort() throws IOException {
        Socket socket = new Socket();
        socket.setReuseAddress(true);
        socket.bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0));
        return socket;
    }

    /** Both processes exit when their standard input ends, so neither outlives the installer. */
    private ProcessBuilder isolated(List<String> line) {
        ProcessBuilder builder = new ProcessBuilder(line).directory(scratch.toFile());
        Map<String, String> environment = builder.environment();
        environment.clear();
        // etcd-aws-cluster would refuse to join the canned cluster if it found an etcd of another version.
        environment.put("PATH", scratch + "/no-programs");
        environment.put("HOME", scratch.toString());
        // Without this, the host's /etc/boto.cfg could name an endpoint or credentials.
        environment.put("BOTO_CONFIG", scratch + "/no-boto-config");
        environment.put("LC_CTYPE", "C.UTF-8");
        environment.put("NOTIFY_SOCKET", scratch + "/no-socket");
        environment.put("JDK_AOT_VM_OPTIONS", String.join(" ", ClassArchive.MAKING));
        return builder;
    }

    private Process startEtcd(String peerUrl) throws IOException {
        List<String> line = tool.line("io.github.rollcall.etcd.CannedEtcd", peerUrl);
        line.add(tls.isPresent() ? String.join(",", PEM_FILES) : "");
        line.addAll(TrainingPlan.KEYS);
        Process etcd = isolated(line).redirectError(Redirect.DISCARD).start();
        after(LONGEST, etcd::destroyForcibly);
        return etcd;
    }

    /** Returns the URLs that the stand-in prints. If it did not start, the tool is trained with an etcd that is unreachable. */
    private List<String> urlsOf(Process etcd, String refusing) throws IOException {
        BufferedReader output = etcd.inputReader();
        // The JVM can print warnings on standard output.
        for (String text = output.readLine(); text != null; text = output.readLine()) {
            if (text.startsWith("http://127.0.0.1:")) {
                return List.of(text.split(" ", -1));
            }
        }
        log.warn("the simulated etcd did not start, so calls to etcd will start more slowly");
        return List.of(refusing);
    }

    /** Returns the options for the stand-in's second URL, or for its plain URL if it has no second one. */
    private static String optionsForTls(List<String> urls) {
        return urls.size() == 1
                ? "--endpoints " + urls.get(0)
                : "--endpoints " + urls.get(1) + " --cacert %s --cert %s --key %s".formatted(PEM_FILES.toArray());
    }

    private void supervise(Process process) throws IOException, InterruptedException {
        after(LONGEST, process::destroyForcibly);
        boolean isStopping = false;
        String last = "nothing";
        BufferedReader output = process.inputReader();
        for (String text = output.readLine(); text != null; text = output.readLine()) {
            log.debug(text);
            last = text;
            if (!isStopping && READY.matcher(text).find()) {
                // A second signal would end the JVM before it has written what it recorded.
                isStopping = true;
                // Process.destroy() would also close the pipe, and the rest of the log would be lost.
                process.toHandle().destroy();
            }
        }
        if (!EXPECTED.contains(process.waitFor())) {
            throw new IOException(
                    "the training run exited with " + process.exitValue() + "; its last line was: " + last);
        }
    }

    private static void after(Duration time, Runnable action) {
        CompletableFuture.delayedExecutor(time.toMillis(), TimeUnit.MILLISECONDS)
                .execute(action);
    }
}
