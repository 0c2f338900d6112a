package io.github.rollcall.script.internal;

import io.github.rollcall.maintenance.turn.BlockCommands;
import io.github.rollcall.process.ChildProcess;
import io.github.rollcall.tool.ExitCode;
import io.github.rollcall.tool.RollcallException;
import java.util.List;
import java.util.concurrent.Callable;
import org.jspecify.annotations.NullMarked;

/** Runs the commands and the blocks of a script. */
@NullMarked
public final class Commands {
    private Commands() {}

    /** Runs a block. A checked exception becomes a {@link RollcallException}, so that a script needs no throws clause. */
    public static void call(Callable<?> block) {
        try {
            block.call();
        } catch (RuntimeException e) {
            throw e;
        } catch (InterruptedException e) {
            throw interrupted(e);
        } catch (Exception e) {
            throw new RollcallException(ExitCode.SOFTWARE, "the block failed: " + e, e);
        }
    }

    /** Runs a command to its end, and throws its exit code unless that is 0. An interrupt sends TERM to the command. */
    public static void run(List<String> command, ScriptOptions options) {
        if (command.isEmpty()) {
            throw new RollcallException(ExitCode.USAGE, "the command is empty");
        }
        System.out.flush();
        Process process = BlockCommands.start(
                () -> ChildProcess.start(command, options::passOn).process());
        try {
            int code = process.waitFor();
            if (code != 0) {
                throw new RollcallException(code, command.get(0) + " exited with " + code);
            }
        } catch (InterruptedException e) {
            process.destroy();
            throw interrupted(e);
        }
    }

    private static RollcallException interrupted(InterruptedException cause) {
        Thread.currentThread().interrupt();
        return new RollcallException(ExitCode.TEMPORARY, "interrupted", cause);
    }
}
