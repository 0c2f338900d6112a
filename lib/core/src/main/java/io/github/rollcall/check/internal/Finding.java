package io.github.rollcall.check.internal;

import io.github.rollcall.tool.ExitCode;
import io.github.rollcall.tool.Printable;
import io.github.rollcall.tool.RollcallException;
import org.jspecify.annotations.NullMarked;

/**
 * The outcome of one check.
 *
 * @param detail what was observed
 * @param remedy what the operator should do, or an empty string
 * @param exit the exit code that this finding causes, which is 0 unless the check failed
 */
@NullMarked
public record Finding(Result result, String detail, String remedy, int exit) {
    /** Removes the credentials from any URL. */
    public Finding {
        detail = Printable.withoutCredentials(detail);
        remedy = Printable.withoutCredentials(remedy);
    }

    /** The values of the report's result column. */
    public enum Result {
        OK("ok"),
        WARNING("warning"),
        FAILED("failed"),
        NOT_CHECKED("not checked");

        private final String label;

        Result(String label) {
            this.label = label;
        }

        @Override
        public String toString() {
            return label;
        }
    }

    /** Reports something that was tested and works. */
    public static Finding ok(String detail) {
        return new Finding(Result.OK, detail, "", ExitCode.OK);
    }

    /** Reports something that does not stop the tool, but is probably not intended. */
    public static Finding warning(String detail, String remedy) {
        return new Finding(Result.WARNING, detail, remedy, ExitCode.OK);
    }

    /** Reports something that could not be tested, and why. */
    public static Finding notChecked(String reason) {
        return notChecked(reason, "");
    }

    /** Reports something that could not be tested, and how to make it testable. */
    public static Finding notChecked(String reason, String remedy) {
        return new Finding(Result.NOT_CHECKED, reason, remedy, ExitCode.OK);
    }

    /**
     * Reports something that will not work.
     *
     * @param exit the code of the real run. A temporary failure counts as 69, and malformed data as 78.
     */
    public static Finding failed(int exit, String detail, String remedy) {
        int code = switch (exit) {
            case ExitCode.TEMPORARY -> ExitCode.UNAVAILABLE;
            case ExitCode.DATA, ExitCode.OK -> ExitCode.CONFIG;
            default -> exit;
        };
        return new Finding(Result.FAILED, detail, remedy, code);
    }

    /** Reports an error, with the remedy that the error names. */
    public static Finding failed(RollcallException error) {
        return failed(error, Remedies.general(error));
    }

    /**
     * Reports an error.
     *
     * @param fallback the remedy if the error names none
     */
    public static Finding failed(RollcallException error, String fallback) {
        RollcallException split = Remedies.separate(error, fallback);
        return failed(error.exit(), split.problem(), split.remedy());
    }

    /** Returns true if the check failed. */
    public boolean isFailed() {
        return result == Result.FAILED;
    }

    /** Turns a failure into a warning, for something that the tool can do without. Other findings are returned unchanged. */
    public Finding orWarning(String consequence) {
        return isFailed() ? warning(detail + "; " + consequence, remedy) : this;
    }

    /** Turns a failure into "not checked", for a request that only the check needs. Other findings are returned unchanged. */
    public Finding orNotChecked() {
        return isFailed() ? notChecked(detail, remedy) : this;
    }
}
