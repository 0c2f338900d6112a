package io.github.rollcall.tool;

import java.io.IOException;
import java.io.OutputStream;
import java.time.Duration;
import java.util.Arrays;
import java.util.HashMap;
import java.util.Map;

/**
 * Runs a tool several times in one JVM, one command line after another, so that the class archive that is recorded meanwhile
 * has what all of them need. Only {@code install} uses it. Ends at once when its standard input does: with the process that
 * started it.
 */
public final class TrainingRun {
    private static final Duration LONGEST_LAST_RUN = Duration.ofSeconds(60);

    private TrainingRun() {}

    /**
     * Ends with the exit code of the last run, or of the first that was wrong: usage, or an internal error.
     *
     * @param args the tool's class, then command lines whose words have single spaces between them. As in a shell, a line
     *     can start with assignments to variables. The last line cannot.
     */
    public static void main(String... args) throws ReflectiveOperationException {
        Thread input = new Thread(TrainingRun::endWithStandardInput);
        input.setDaemon(true);
        input.start();
        Class<?> tool = Class.forName(args[0]);
        var constructor = tool.getDeclaredConstructor();
        constructor.setAccessible(true);
        for (int i = 1; i < args.length - 1; i++) {
            Map<String, String> environment = new HashMap<>(System.getenv());
            String[] words = takeVariables(args[i].split(" "), environment);
            int code = Tool.run((Tool) constructor.newInstance(), environment, Shutdown.byCode(), words);
            if (code == ExitCode.USAGE || code == ExitCode.SOFTWARE) {
                System.exit(code);
            }
        }
        new DaemonThreads("training").newThread(TrainingRun::endLateDaemon).start();
        // As a process, with signals.
        var main = tool.getDeclaredMethod("main", String[].class);
        main.setAccessible(true);
        main.invoke(null, (Object) args[args.length - 1].split(" "));
    }

    /** Moves the assignments at the start of a command line into the environment, and returns the remaining words. */
    private static String[] takeVariables(String[] words, Map<String, String> environment) {
        int first = 0;
        while (first < words.length && words[first].matches("[A-Z_]+=.*")) {
            String[] assignment = words[first].split("=", 2);
            environment.put(assignment[0], assignment[1]);
            first++;
        }
        return Arrays.copyOfRange(words, first, words.length);
    }

    /** Ends a daemon that the installer has not recognized as ready. A normal exit still writes what the JVM recorded. */
    private static void endLateDaemon() {
        Shutdown.byCode().sleep(LONGEST_LAST_RUN);
        System.err.println("training: the tool did not report readiness; ending it");
        System.exit(ExitCode.TEMPORARY);
    }

    private static void endWithStandardInput() {
        try {
            System.in.transferTo(OutputStream.nullOutputStream());
        } catch (IOException e) {
            // An end as well.
        }
        Runtime.getRuntime().halt(ExitCode.UNAVAILABLE);
    }
}
