package io.github.rollcall.aws.internal;

import java.time.Instant;
import java.util.Map;
import org.jspecify.annotations.NullMarked;

/** Sends requests in EC2's query protocol to one region. Thread-safe. */
@NullMarked
public interface Ec2Calls {
    /**
     * Returns the root element of the operation's response.
     *
     * @param parameters the parameters, such as {@code Filter.1.Name}, without URL encoding
     */
    XmlNode call(String operation, Map<String, String> parameters);

    /** Returns the present time by the clock of AWS. Before the first response, it returns the time of this host. */
    Instant now();
}
