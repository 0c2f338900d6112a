package io.github.rollcall.tool.internal;

import java.io.IOException;
import org.jspecify.annotations.NullMarked;

/** Thrown if the body of a successful response exceeds the size limit of the request. */
@NullMarked
public final class ResponseTooLargeException extends IOException {
    private static final long serialVersionUID = 1;

    ResponseTooLargeException(int limit) {
        super("the response is larger than " + limit + " bytes");
    }
}
