package io.github.rollcall.tool;

import java.io.FileDescriptor;
import java.io.FileOutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** Standard output in UTF-8 and without a buffer. A thread that is blocked in a write does not delay {@link #checkError} or the exit. */
@NullMarked
final class StandardOutput extends PrintStream {
    StandardOutput() {
        super(new FileOutputStream(FileDescriptor.out), true, StandardCharsets.UTF_8);
    }

    /** There is nothing to flush, and the inherited method would wait for the stream's lock. */
    @Override
    public void flush() {}

    /** In a subclass, the inherited method writes the line's end separately, so a log line could come before it. */
    @Override
    public void println(@Nullable String line) {
        print(line + System.lineSeparator());
    }
}
