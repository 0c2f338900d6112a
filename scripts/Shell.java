///usr/bin/env true; exec jbang "$0" "$@"
//JAVA 25+
// In a checkout, first run ./jbang --version once to build these libraries.
//DEPS io.github.rollcall:rollcall-parent:0.22.0@pom
//DEPS io.github.rollcall:rollcall-all:0.22.0

import io.github.rollcall.script.Rollcall;
import io.github.rollcall.script.ScriptShell;
import io.github.rollcall.tool.Tool;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@NullMarked
@Command(
        name = "shell",
        header = "Starts JShell with Rollcall's entry point, or runs a .jsh script.",
        customSynopsis = "shell [OPTIONS] [SCRIPT.jsh [ARGUMENT...]]",
        description = {
            "",
            "The variable rc is the entry point. A script has its arguments in args, and stops at its first error."
                    + " Without a script, standard input is run as one unless it is a terminal.",
            "",
            "--profile and --region apply to rc, rc.client and the commands of rc.run. To include other SDK clients, set"
                    + " AWS_PROFILE and AWS_REGION instead."
        },
        exitCodeList = {
            "0:success, unless /exit gives another code",
            "64:unknown option or malformed value",
            "65:the script does not compile",
            "69:AWS, etcd or the metadata service is unreachable",
            "70:the script threw an exception of its own",
            "75:throttled, or a wait timed out",
            "77:the credentials or a permission were refused",
            "78:the script or a resource is missing, or the configuration is invalid"
        },
        footer = "  ./jbang shell unhealthy.jsh tg/api")
class Shell extends Tool {
    @Option(names = "--profile", paramLabel = "NAME", description = "AWS profile (default: AWS_PROFILE).")
    private @Nullable String profile;

    @Option(
            names = "--region",
            paramLabel = "REGION",
            description = "AWS region (default: AWS_REGION, then the profile).")
    private @Nullable String region;

    @Parameters(paramLabel = COMMAND, hidden = true)
    private List<String> script = List.of();

    public static void main(String... args) {
        Tool.main(new Shell(), args);
    }

    @Override
    public Integer call() throws Exception {
        select("profile", profile);
        select("region", region);
        return ScriptShell.run(script);
    }

    private static void select(String name, @Nullable String value) {
        if (value == null) {
            return;
        }
        // This rejects an invalid value before the script starts.
        Rollcall.open(Map.of(), "--" + name + "=" + value).close();
        System.setProperty("rollcall.shell." + name, value);
    }
}

// These options make the JVM start faster and use less memory. See docs/java.md#the-options-in-the-scripts.
//RUNTIME_OPTIONS -XX:+UseSerialGC -XX:TieredStopAtLevel=1
//RUNTIME_OPTIONS -XX:-UseG1GC -XX:-UseParallelGC -XX:-UseZGC -XX:-UseShenandoahGC
//COMPILE_OPTIONS --release 25 -XDstringConcat=inline -J-XX:TieredStopAtLevel=1
