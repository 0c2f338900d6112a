package io.github.rollcall.install;

import io.github.rollcall.tool.ExitCode;
import io.github.rollcall.tool.Log;
import io.github.rollcall.tool.RollcallException;
import io.github.rollcall.tool.TrainingRun;
import java.io.BufferedReader;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/**
 * What the JVM remembers of the classes of a training run: since JDK 25 an ahead-of-time cache (JEP 483, 514), before that a
 * class data archive (JEP 310). Of an ahead-of-time cache all classes are linked at each start, used or not: those that few runs
 * need are in a layer above it (JEP 350), from which each is loaded once it is asked for. Immutable.
 *
 * @param tool whose command is trained
 * @param folder for the files {@code archive} and, where there is one, {@code layer}
 */
record ClassArchive(String tool, Path folder) {
    /** Whether this JDK makes ahead-of-time caches, which also fit where they are moved to. */
    static final boolean AHEAD_OF_TIME = Runtime.version().feature() >= 25;

    /** Only G1, with some memory, can put objects into an archive; which collector reads them later does not matter. */
    private static final String[] MAKING = {"-XX:-UseSerialGC", "-XX:+UseG1GC", "-Xmx512m"};
    /** Exit codes that show that a tool did what it could. */
    private static final List<Integer> EXPECTED = List.of(ExitCode.OK, ExitCode.UNAVAILABLE, ExitCode.TEMPORARY);
    /** Discard, at which nothing listens. */
    private static final String NOTHING = "127.0.0.1:9";
    /** Where {@link CannedAnswers} are; the word becomes their port, also in command lines. */
    private static final String ANSWERS = "http://127.0.0.1:PORT";

    private static final String AWS = " --endpoint-url " + ANSWERS;

    /**
     * Records a training run and makes the archive of it. Where that fails, a full disk, for example, a warning is logged: without
     * an archive a command is slower, and nothing else.
     *
     * @return the command with the archive, or as it was where there is none
     */
    JavaCommand train(JavaCommand command) throws IOException, InterruptedException {
        Log log = Log.of(tool);
        log.info("recording what it loads", "java", System.getProperty("java.version"));
        try {
            record(command);
            return using(command);
        } catch (IOException e) {
            log.warn("has no class archive, and will start slowly", "cause", RollcallException.reason(e));
            for (String left : List.of("archive", "layer", "archive.config")) {
                Folders.delete(folder.resolve(left));
            }
            return command;
        } finally {
            Folders.delete(folder.resolve("training"));
        }
    }

    private void record(JavaCommand command) throws IOException, InterruptedException {
        String archive = folder + "/archive";
        if (AHEAD_OF_TIME) {
            // Without the profiles of methods, which only C2 would use.
            String[] profiles = {"-XX:+UnlockDiagnosticVMOptions", "-XX:-AOTRecordTraining"};
            practise(command.with("-XX:AOTCacheOutput=" + archive).with(profiles), usualRuns());
            if (!Files.exists(Path.of(archive))) {
                // A JVM of its own puts the cache together; where that fails, the one that records still ends with 0.
                throw new IOException("the JVM could not write it (disk full, for example); -v shows what it logs");
            }
            if (!seldomRuns().isEmpty()) {
                recordLayer(command);
            }
        } else {
            // Not at the exit of the training, in one step: the JVM would crash where such an archive is truncated.
            String notes = folder + "/training/notes";
            List<String> runs = new ArrayList<>(seldomRuns());
            runs.addAll(usualRuns());
            practise(command.with("-XX:DumpLoadedClassList=" + notes), runs);
            String[] dump = {"-Xshare:dump", "-XX:SharedClassListFile=" + notes, "-XX:SharedArchiveFile=" + archive};
            practise(command.with(MAKING).with(dump), List.of());
        }
    }

    /** The archive is of use without it. */
    private void recordLayer(JavaCommand command) throws IOException, InterruptedException {
        try {
            practise(using(command).with("-XX:ArchiveClassesAtExit=" + folder + "/layer"), seldomRuns());
        } catch (IOException e) {
            Log.of(tool).warn("will start slowly with --slot", "cause", RollcallException.reason(e));
            Folders.delete(folder.resolve("layer"));
        }
    }

    private JavaCommand using(JavaCommand command) {
        String layer = Files.exists(folder.resolve("layer")) ? ":" + folder + "/layer" : "";
        return command.with(
                // At the address it was made for: its pages stay the file's, shared by all processes.
                "-XX:+UnlockDiagnosticVMOptions",
                "-XX:ArchiveRelocationMode=0",
                // By -XX:AOTCache the JVM would look for profiles of methods, too, of which there are none.
                "-XX:SharedArchiveFile=" + folder + "/archive" + layer);
    }

    /**
     * Takes the tool through some of its work, by {@link TrainingRun}, and ends a daemon once it is ready, or waits for etcd.
     * It sees nothing but {@link CannedAnswers}. Neither etcd nor Docker answers.
     *
     * @throws IOException when it does something that was not expected
     */
    void practise(JavaCommand command, List<String> runs) throws IOException, InterruptedException {
        Path scratch = Folders.make(folder.resolve("training"));
        String last = "nothing";
        try (CannedAnswers answers = new CannedAnswers()) {
            List<String> line = command.line(TrainingRun.class.getName(), command.mainClass());
            String port = String.valueOf(answers.port());
            runs.forEach(run -> line.add(run.replace("PORT", port)));
            ProcessBuilder builder =
                    new ProcessBuilder(line).directory(scratch.toFile()).redirectErrorStream(true);
            Map<String, String> environment = builder.environment();
            environment.keySet().retainAll(List.of("PATH"));
            environment.put("HOME", scratch.toString());
            environment.put("LC_CTYPE", "C.UTF-8");
            environment.put("AWS_EC2_METADATA_SERVICE_ENDPOINT", ANSWERS.replace("PORT", port));
            environment.put("ETCDCTL_ENDPOINTS", "http://" + NOTHING);
            environment.put("NOTIFY_SOCKET", scratch + "/no-socket");
            environment.put("JDK_AOT_VM_OPTIONS", String.join(" ", MAKING));
            // A training ends with the pipe that it reads from: with this process, in whatever way that ends.
            Process process = builder.start();
            // Far more than it takes: on an instance without CPU credits a minute is soon over.
            CompletableFuture.delayedExecutor(10, TimeUnit.MINUTES).execute(process::destroyForcibly);
            BufferedReader output = process.inputReader();
            for (String text = output.readLine(); text != null; text = output.readLine()) {
                Log.of("training").debug(text);
                // elb-presence is ready only after 10 s, because it finds its instance registered.
                if (text.matches("etcd: .*retrying|.*: (ready|health state=healthy)\\b.*")) {
                    // Not Process.destroy(), which would close the pipe of what it logs after that.
                    process.toHandle().destroy();
                }
                last = text;
            }
            if (!EXPECTED.contains(process.waitFor())) {
                throw new IOException("exit " + process.exitValue() + " in training, whose last line was: " + last);
            }
        }
    }

    /** Command lines that need what few others do, with single spaces between words. */
    private List<String> seldomRuns() {
        return tool.equals("clustercron") ? List.of("-v --slot 1h --job one" + AWS + " elb web true") : List.of();
    }

    /** All other command lines that are trained; only the last one may be a daemon's. */
    List<String> usualRuns() {
        String both = " --elb web --target-group api" + AWS;
        String http = " --http 127.0.0.1:0";
        return switch (tool) {
            case "elb-presence" -> List.of("--status" + both, "--drain-timeout 1s" + both + http);
            case "clustercron" -> List.of("-v -o" + AWS + " alb api true", "-v -o" + AWS + " elb web true");
            case "lbmanager" -> List.of("run" + AWS + http);
            case "etcd-aws-cluster" ->
                List.of(
                        // Ports that take connections, or nothing of jetcd would be loaded.
                        "--client --asg group --wait 0 --client-port 9 --peer-port PORT --endpoints " + ANSWERS + AWS,
                        // The group is asked for, as on a node.
                        "--data-dir no-data --wait 1s --client-port 9 --peer-port 10" + AWS);
            case "etcd-presence" -> List.of("--all --docker-host tcp://" + NOTHING + http);
            default -> List.of("--version");
        };
    }
}
