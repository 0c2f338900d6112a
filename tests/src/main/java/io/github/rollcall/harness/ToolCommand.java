package io.github.rollcall.harness;

import java.net.URI;

/** The command line and the environment of a tool, for a scene that can run it as a process or in this process. Immutable. */
public interface ToolCommand {
    /** A test of a metadata service that does not respond unsets this variable, to get the tool's own timeout. */
    String METADATA_TIMEOUT = "AWS_METADATA_SERVICE_TIMEOUT";

    /** On a busy machine, a response of the simulated metadata service can take longer than the tools' default of 1 s. */
    String METADATA_PATIENCE_SECONDS = "20";

    /** Returns a copy that calls AWS at this endpoint. */
    ToolCommand aws(URI endpoint);

    /** Returns a copy that uses this metadata service, with a long timeout unless a timeout is already set. */
    ToolCommand on(MetadataServer metadata);

    /** Returns a copy with the variable set, or without the variable if the value is null. */
    ToolCommand env(String name, String value);

    /** Returns a copy with more arguments. */
    ToolCommand args(String... more);

    /** Starts the tool. */
    ToolRun start();

    /** Starts the tool and waits until it exits. */
    ToolRun run();
}
