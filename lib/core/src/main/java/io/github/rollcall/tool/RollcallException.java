package io.github.rollcall.tool;

import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.DirectoryNotEmptyException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.FileSystemException;
import java.nio.file.NoSuchFileException;
import java.nio.file.NotDirectoryException;

/** Something that could not be done, in one sentence for the person who has to mend it, without secrets. */
public final class RollcallException extends RuntimeException {
    private static final long serialVersionUID = 1;

    private final int exit;
    private final String remedy;

    /** @param exit one of {@link ExitCode} @param sentence what failed, why, and the way out where there is one; no final dot */
    public RollcallException(int exit, String sentence) {
        this(exit, sentence, null);
    }

    /** @param cause shown only with {@code -vv} */
    public RollcallException(int exit, String sentence, Throwable cause) {
        this(exit, sentence, "", cause);
    }

    private RollcallException(int exit, String problem, String remedy, Throwable cause) {
        super(Printable.withoutCredentials(String.valueOf(problem)) + (remedy.isEmpty() ? "" : "; " + remedy), cause);
        this.exit = exit;
        this.remedy = remedy;
    }

    /**
     * Creates a failure whose message is the problem, a semicolon and the remedy. A caller can replace the remedy with its own.
     *
     * @param cause may be null
     */
    public static RollcallException withRemedy(int exit, String problem, String remedy, Throwable cause) {
        return new RollcallException(exit, problem, remedy, cause);
    }

    /** Returns the message without the remedy that was passed to {@link #withRemedy}. */
    public String problem() {
        String message = String.valueOf(getMessage());
        return remedy.isEmpty() ? message : message.substring(0, message.length() - remedy.length() - "; ".length());
    }

    /** Returns the remedy that was passed to {@link #withRemedy}, or an empty string. */
    public String remedy() {
        return remedy;
    }

    /** A file that could not be read or written. @param sentence to which the file and the operating system's reason are added */
    public static RollcallException of(int exit, String sentence, IOException cause) {
        String file =
                cause instanceof FileSystemException named && named.getFile() != null ? named.getFile() + ": " : "";
        return new RollcallException(exit, sentence + ": " + file + reason(cause), cause);
    }

    /** Why a file could not be read or written, in the operating system's words. */
    public static String reason(IOException e) {
        if (e instanceof NoSuchFileException) {
            return "no such file or directory";
        }
        if (e instanceof AccessDeniedException) {
            return "permission denied";
        }
        if (e instanceof FileSystemException named && named.getReason() != null) {
            return named.getReason();
        }
        if (e instanceof FileAlreadyExistsException) {
            return "file exists";
        }
        if (e instanceof NotDirectoryException) {
            return "not a directory";
        }
        if (e instanceof DirectoryNotEmptyException) {
            return "directory not empty";
        }
        return e.getMessage() == null ? e.toString() : e.getMessage();
    }

    /** The code, one of {@link ExitCode}, that a tool ends with when it gives up because of this. */
    public int exit() {
        return exit;
    }

    /** Whether trying again later may help without anybody changing anything: throttled, or out of reach. */
    public boolean isTransient() {
        return exit == ExitCode.UNAVAILABLE || exit == ExitCode.TEMPORARY;
    }
}
