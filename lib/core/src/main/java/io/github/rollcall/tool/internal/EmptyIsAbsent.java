package io.github.rollcall.tool.internal;

import java.util.Map;
import java.util.Stack;
import org.jspecify.annotations.NullMarked;
import picocli.CommandLine.IParameterPreprocessor;
import picocli.CommandLine.Model.ArgSpec;
import picocli.CommandLine.Model.CommandSpec;

/** Skips an option whose value is empty, because systemd passes a variable that is not set as an empty argument. */
@NullMarked
public final class EmptyIsAbsent implements IParameterPreprocessor {
    @Override
    public boolean preprocess(Stack<String> args, CommandSpec command, ArgSpec argument, Map<String, Object> info) {
        boolean isEmpty = !args.isEmpty() && args.peek().isEmpty();
        if (isEmpty) {
            args.pop();
        }
        return isEmpty;
    }
}
